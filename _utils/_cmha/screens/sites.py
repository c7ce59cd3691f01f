"""What a person reads of ``cmha.sites``: a row for each pair. Pure."""

from _cmha.screens import layout


def to_lines(data):
    rows = [
        (
            f"{site['site']} {pair['pair']}",
            pair["resource"],
            f"cluster {pair['cluster_name']}",
            ", ".join(f"{node['id']} ({node['address']})" for node in pair["nodes"]),
        )
        for site in data["sites"]
        for pair in site["pairs"]
    ]
    return [(row, None) for row in layout.columns(rows)]
