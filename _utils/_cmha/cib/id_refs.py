"""
What an object of a CIB has from another one: an element with ``id-ref`` stands for the one of that id.

Pure functions. Source: Pacemaker Explained, "Reusing Rules and Options".
"""

import copy
from xml.etree import ElementTree

from _cmha.cib.document import NO_IDS, Document


def copied(element, source, renamed):
    """
    Make an element that stands for another one a copy of that.

    element
        The one with ``id-ref``.
    source
        The one that it stands for.
    renamed
        Called with each id of the source; gives the copy's.
    """
    source = copy.deepcopy(source)
    for each in source.iter():
        if each.get("id") and each.tag not in NO_IDS:
            each.set("id", renamed(each.get("id")))
    del element.attrib["id-ref"]
    element.attrib.update({**source.attrib, **element.attrib})
    element.extend(source)


def apart(xml, edited, declared):
    """
    Let objects that an edit isn't about keep what they have from those that it changes or removes.

    xml
        Text of the CIB before the edit.
    edited
        The ``cib_document.Document`` after it.
    declared
        All sections, as ``cib_declared.check`` returns them: what is shared there stays so.

    Returns the text of the CIB before the edit, in which these objects have copies, for another edit; or
    ``None`` where there are none.
    """
    document = Document(xml)
    shared = set(_shared_by(declared))
    found = [
        each
        for each in document.configuration.iter()
        if each.get("id-ref") not in (None, *shared)
        and _is_there(each, document, edited)
        and _differs(each.get("id-ref"), document, edited)
    ]
    for each in found:
        _own(each, document)
    return document.text() if found else None


def _shared_by(value):
    if isinstance(value, dict):
        for key, each in value.items():
            if each == "id-ref":
                yield key
            yield from _shared_by(each)
    elif isinstance(value, list):
        for each in value:
            yield from _shared_by(each)


def _is_there(element, document, edited):
    """Whether what stands for another element does so after the edit, too."""
    holder = document.parent(element)
    now = edited.with_id(holder.get("id")) if holder.get("id") else edited.section(holder.tag)
    return now is not None and any(
        each.get("id-ref") == element.get("id-ref") for each in now.findall(element.tag)
    )


def _differs(identifier, document, edited):
    before, now = document.with_id(identifier), edited.with_id(identifier)
    return before is not None and (now is None or _text(before) != _text(now))


def _text(element):
    return ElementTree.tostring(element, encoding="unicode").strip()


def _own(element, document):
    source = document.with_id(element.get("id-ref"))
    of_source = source.get("id")
    own = document.free_id(f"{document.parent(element).get('id') or 'cib'}-{element.tag}")

    def renamed(identifier):
        rest = identifier.removeprefix(of_source) if identifier != of_source else ""
        return own + (rest if rest.startswith("-") or not rest else f"-{rest}")

    copied(element, source, renamed)
