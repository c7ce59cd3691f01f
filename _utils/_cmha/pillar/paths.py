"""
Where pillar says something: at a pair, at its role, or for all of the site; what stands nearest counts.

Pure functions, for the paths in messages.
"""

from _cmha.pillar import validators as pillar_values


def of_fencing(checked, role, name, *keys):
    """
    Where pillar says something below ``fencing``, or would say it.

    checked
        The pillar, as ``cmha_pillar.checked`` returns it.
    role, name
        A pair's.
    keys
        Those below ``fencing``.
    """
    # the place that says most of it; of several the nearest
    nearest = max(
        _nearest_first(role, name),
        key=lambda place: _depth(checked, *place, "fencing", *keys) - len(place),
    )
    return ":".join(("cmha", *nearest, "fencing", *map(str, keys)))


def of_device(checked, pair, device):
    """
    Where pillar declares a fence device.

    checked
        See ``of_fencing``.
    pair
        A pair of a site's model.
    device
        The device's name.
    """
    if device in pair["fencing"]["devices"]:
        return of_fencing(checked, pair["role"], pair["pair"], "nodes")
    return of_pacemaker(checked, pair)("primitives", device)


def of_pacemaker(checked, pair):
    """
    Where pillar says something below ``pacemaker``, or would say it for one pair. A parameter of a device in
    short stands below ``fencing``.

    checked
        See ``of_fencing``.
    pair
        A pair of a site's model.

    Returns a function, which is called with keys and gives the pillar path.
    """
    places = _nearest_first(pair["role"], pair["pair"])
    of_device = {
        device: node["id"] for device, node in zip(pair["fencing"]["devices"], pair["nodes"])
    }

    def at(*keys):
        ways = [("pacemaker", *keys)]
        if keys[:1] == ("primitives",) and keys[1] in of_device and len(keys) > 3:
            ways += [
                ("fencing", "nodes", of_device[keys[1]], keys[3]),
                ("fencing", "params", keys[3]),
            ]
        for way in ways:
            for place in places:
                if _depth(checked, *place, *way) == len(place) + len(way):
                    return ":".join(("cmha", *place, *map(str, way)))
        # what is missing is missing where its section stands
        place = next(
            (each for each in places if _depth(checked, *each, *ways[0]) > len(each) + 2), places[0]
        )
        return ":".join(("cmha", *place, *map(str, ways[0])))

    return at


def of_setting(checked, pair, key):
    """
    Where pillar says a setting of a pair, or would say it.

    checked, pair
        See ``of_pacemaker``.
    key
        The name of the setting.
    """
    places = _nearest_first(pair["role"], pair["pair"])
    place = next((each for each in places if _depth(checked, *each, key) > len(each)), places[0])
    return ":".join(("cmha", *place, key))


def _nearest_first(role, name):
    return [("pairs", name), ("roles", role), ()]


def _depth(place, *keys):
    """How many of the keys are there, one below the other."""
    for number, key in enumerate(keys):
        if not isinstance(place, dict) or key not in place:
            return number
        place = place[key]
    return len(keys)


def of_corosync(checked, role, name):
    """
    Where pillar says what of Corosync: ``{'totem:token': 'cmha:pairs:cms:corosync:totem:token'}``.

    checked, role, name
        See ``of_fencing``.
    """
    places = {}
    for place in reversed(_nearest_first(role, name)):
        layer = checked
        for key in place:
            layer = layer.get(key, {})
        path = ":".join(("cmha", *place, "corosync"))
        places.update({key: f"{path}:{key}" for key in _leaves(layer.get("corosync", {}), "")})
    return places


def _leaves(mapping, path):
    for key, value in mapping.items():
        here = pillar_values.below(path, key) if path else str(key)
        if isinstance(value, dict):
            yield from _leaves(value, here)
        else:
            yield here


def place_of(places, pair, path):
    """
    Where pillar says something of Corosync, or would say it for one pair.

    places
        The ``places`` of what ``site`` returned for the pair.
    pair
        The pair's name.
    path
        What is looked for, below ``corosync``: ``totem:token``, or a section, ``quorum:device``.
    """
    for key, place in places.items():
        if key == path or key.startswith(f"{path}:"):
            return place.removesuffix(key) + path
    section, _, key = path.rpartition(":")
    return (
        f"{place_of(places, pair, section)}:{key}"
        if section
        else f"cmha:pairs:{pair}:corosync:{key}"
    )
