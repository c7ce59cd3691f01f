"""
An edit of a CIB, and the account of what it changes. What a change leaves hollow, or pointing to nothing, is
refused or goes too.
"""

import contextlib

from _cmha.cib.document import Document
from _cmha.cib.sections import SECTIONS
from _cmha.pacemaker import fence_agents
from _cmha.pacemaker import values as cib_values
from _cmha.pacemaker.values import InvalidCib, at
from _cmha.util.key_path import parts_of

_CONSTRAINED = ("rsc", "with-rsc", "first", "then")
_MAY_BE_EMPTY = ("acl_permission", "role")
_KINDS = {tag: section for section in SECTIONS for tag in getattr(section, "tags", ())}


class Edit:
    """Changes to one document, and the account of them."""

    def __init__(self, xml):
        self.document = Document(xml)
        self.changes = {}
        self.changed_objects = set()  # section and id
        self.purged_resources = []
        self.touched = []  # collections out of which a resource was taken
        self._referrers = None  # by section and id
        self._references = {}  # by the object that lists them, and id
        self._shortened = {}  # by object: the key of its list, and the object as it was

    def record(self, path, name, old, new):
        """Note a change; a value's secrecy goes by its name."""
        self.changed_objects.add(parts_of(path)[:2])
        self.changes[str(path)] = {
            "old": cib_values.masked(old, name),
            "new": cib_values.masked(new, name),
        }

    @contextlib.contextmanager
    def one_change(self, path, name):
        """What happens inside is recorded as one addition; the caller says of what."""
        account, self.changes = self.changes, {}
        change = {}
        yield change
        self.changes = account
        self.record(path, name, None, change["new"])

    def need_free(self, path, identifier):
        taken_by = self.document.with_id(identifier)
        if taken_by is not None:
            raise InvalidCib(
                path, f"this id is already used by a {taken_by.tag} element in the CIB"
            )

    def refuse_hollow_collections(self):
        for each in self.touched:
            if self.document.with_id(each.get("id")) is each and _is_hollow(each):
                raise InvalidCib(
                    _kind(each).path_of(each),
                    "would be left without any resource",
                    advice="list it under absent, or declare its members",
                )

    def remove_if_hollow(self, collection):
        """Remove what only wraps a resource when that is gone."""
        if _is_hollow(collection):
            parent = self.document.parent(collection)
            _kind(collection).remove_one(self, collection)
            self.remove_if_hollow(parent)

    def forget(self, identifier):
        """Remove what refers to an object that is gone: the schema allows no reference to nothing."""
        for constraint in self._referring("constraints", identifier):
            if identifier in [constraint.get(name) for name in _CONSTRAINED]:
                _kind(constraint).remove_one(self, constraint)
            else:
                self._forget_in(constraint, "sets", "resource_ref", "id", identifier)
        for level in self._referring("fencing-topology", identifier):
            self._forget_device(level, identifier)
        for tag in self._referring("tags", identifier):
            self._forget_in(tag, "references", "obj_ref", "id", identifier)
        for each in self._referring("acls", identifier):
            if each.tag == "acl_role":
                self._forget_in(each, "permissions", "acl_permission", "reference", identifier)
            else:
                self._forget_in(each, "roles", "role", "id", identifier)

    def _forget_device(self, level, identifier):
        devices = fence_agents.of_level(level)
        if identifier not in devices:
            return
        kind = _kind(level)
        if devices == [identifier]:
            kind.remove_one(self, level)
            return
        # a level needs all of its devices: with one less it may leave a power supply on
        raise InvalidCib(
            at(kind.path_of(level), "devices"),
            f"{identifier} is listed under absent, but this fencing level uses it together with other "
            "devices",
            advice="declare the level with the remaining devices",
        )

    def index_references(self):
        """From now on things are only removed: ``forget`` needn't search the whole CIB for each of them.
        ``record_shortened`` has to follow."""
        self._referrers = {}

    def _referring(self, section, identifier):
        """The objects of a section that may refer to an id."""
        if self._referrers is None:
            return self._known(section)
        if section not in self._referrers:
            self._referrers[section] = index = {}
            for element in self._known(section):
                for name in _mentioned(element):
                    index.setdefault(name, []).append(element)
        return list(filter(self.document.has, self._referrers[section].get(identifier, ())))

    def _known(self, section):
        return [each for each in self.document.section(section) if each.tag in _KINDS]

    def _forget_in(self, element, key, tag, attribute, identifier):
        """Take what refers to the object out of one field of another object."""
        gone = self._references_in(element, tag, attribute).pop(identifier, ())
        if not gone:
            return
        kind = _kind(element)
        if element not in self._shortened:
            self._shortened[element] = key, kind.read_one(self.document, element)
        for each in gone:
            collection = self.document.parent(each)
            self.document.remove(each)
            if collection is not element and collection.find(tag) is None:
                self.document.remove(collection)
        if tag not in _MAY_BE_EMPTY and next(element.iter(tag), None) is None:
            kind.remove_one(self, element)
        if self._referrers is None:
            self.record_shortened()

    def _references_in(self, element, tag, attribute):
        """By the id that they refer to."""
        if self._referrers is None or element not in self._references:
            self._references[element] = index = {}
            for each in element.iter(tag):
                index.setdefault(each.get(attribute), []).append(each)
        return self._references[element]

    def record_shortened(self):
        """Note what ``forget`` took out of lists: once for each list, however many of its items went."""
        for element, (key, before) in self._shortened.items():
            kind = _kind(element)
            if self.document.has(element):
                after = kind.read_one(self.document, element)
                self.record(at(kind.path_of(element), key), key, before[key], after.get(key))
            else:
                self.record(kind.path_of(element), element.get("id"), before, None)
        self._shortened, self._references = {}, {}


def _mentioned(element):
    values = {value for each in element.iter() for value in each.attrib.values()}
    return values | set(fence_agents.of_level(element) if element.tag == "fencing-level" else ())


def _kind(element):
    return _KINDS[element.tag]


def _is_hollow(element):
    if element.tag not in ("group", "clone", "master"):
        return False
    return element.find("primitive") is None and element.find("group") is None
