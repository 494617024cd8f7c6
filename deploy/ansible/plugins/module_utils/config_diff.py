"""Shows two versions of cluster.conf in one layout, without secrets."""

from __future__ import annotations

import re
from collections.abc import Iterator
from xml.etree import ElementTree
from xml.sax.saxutils import quoteattr

# Any option of a fence agent can be a secret, and a misspelled element can be a fence device. So values outside <rm> are hidden,
# except those of these elements and attributes.
PUBLIC_ELEMENTS = {"cluster", "cman", "totem", "quorumd", "clusternode", "fence_daemon"}
PUBLIC_ATTRIBUTES = {"name", "agent"}
FENCE_ELEMENT = re.compile(r"(?!fence_daemon$).*(fence|device)", re.IGNORECASE)
SECRET_NAME = re.compile(r"pass|secret|token|credential|community|key|pw|psk|(^|[_-])(pin|kg)$", re.IGNORECASE)
EMBEDDED_SECRET = re.compile(r"pass|secret|token|key|pwd|authorization|://[^/]*:.*@|user(name)?=\S+%", re.IGNORECASE)

Place = tuple[str, ...]


def masked_diff(before: str, after: str) -> dict[str, str]:
    """Returns Ansible's `diff`. It omits comments, which can hold old passwords, and config_version, which the cluster assigns."""
    old_secrets: set[Place] = set()
    return {"before": _render(before, old_secrets, None), "after": _render(after, set(), old_secrets if before else None)}


def _render(text: str, secrets: set[Place], old_secrets: set[Place] | None) -> str:
    """Adds each hidden value with its place to `secrets`, and marks those that `old_secrets` lacks."""

    def show(element: ElementTree.Element, place: Place, name: str, is_resource: bool) -> str:
        value = element.attrib[name]
        if not _is_secret(element.tag, name, value, is_resource):
            return f" {name}={quoteattr(value)}"
        secret = (*place, name, value)
        secrets.add(secret)
        return f' {name}="***"' if old_secrets is None or secret in old_secrets else f' {name}="*** (new value)"'

    def lines(element: ElementTree.Element, parent: Place, is_resource: bool) -> Iterator[str]:
        place, indent = (*parent, f"{element.tag} {element.get('name')}"), "  " * len(parent)
        is_resource = (is_resource or element.tag == "rm") and not FENCE_ELEMENT.match(element.tag)
        names = sorted(element.attrib.keys() - {"config_version"}, key=lambda name: (name != "name", name))
        attributes = "".join(show(element, place, name, is_resource) for name in names)
        yield f"{indent}<{element.tag}{attributes}{'' if len(element) else '/'}>\n"
        for child in element:
            yield from lines(child, place, is_resource)
        if len(element):
            yield f"{indent}</{element.tag}>\n"

    try:
        return "".join(lines(ElementTree.fromstring(text.lstrip("\ufeff \t\r\n")), (), False)) if text else ""
    except (ElementTree.ParseError, RecursionError):
        return "(not shown, because it cannot be parsed)\n"


def _is_secret(tag: str, name: str, value: str, is_resource: bool) -> bool:
    if name in PUBLIC_ATTRIBUTES or (tag, name) == ("totem", "token"):
        return False
    return not (is_resource or tag in PUBLIC_ELEMENTS) or bool(SECRET_NAME.search(name) or EMBEDDED_SECRET.search(value))
