"""Finds the places in libvirt's schema of a domain that can name something on the host."""
import re
import xml.etree.ElementTree as ElementTree
from collections.abc import Iterator
from pathlib import Path

RNG = "{http://relaxng.org/ns/structure/1.0}"
# A number names something on the host only under these names.
NUMBERED = re.compile(r"address$|port$|Port$|service$|websocket$")
TEXT_TYPES = ("string", "NCName", "anyURI", "token")
NUMBER_PATTERN = re.compile(r"(a-fA-F|0x|\\\.|[-\d\[\](){}|?+*,])+")


def places(directory: Path) -> set[str]:
    """Each element and attribute that takes free text or a port, such as devices/disk/source/@file."""
    defines: dict[str, list[ElementTree.Element]] = {}

    def load(file: str) -> None:
        grammar = ElementTree.parse(directory / file)
        for define in grammar.iter(f"{RNG}define"):
            defines.setdefault(define.attrib["name"], []).append(define)
        for include in grammar.iter(f"{RNG}include"):
            load(include.attrib["href"])

    def walk(node: ElementTree.Element, path: str, within: frozenset[str]) -> Iterator[str]:
        kind, name = node.tag.removeprefix(RNG), node.get("name", "*")
        if kind in ("element", "attribute"):
            path += f"/{name}" if kind == "element" else f"/@{name}"
        if kind == "ref":
            for define in [] if name in within else defines[name]:
                yield from walk(define, path, within | {name})
        elif kind == "data":
            is_text = node.get("type") in TEXT_TYPES and not NUMBER_PATTERN.fullmatch(node.findtext("*") or "")
            if is_text or NUMBERED.search(path):
                yield path
        elif kind == "text" or (kind == "attribute" and len(node) == 0):
            yield path
        else:
            for child in node:
                yield from walk(child, path, within)

    load("domain.rng")
    return {path.removeprefix("/domain/") for path in walk(defines["domain"][0], "", frozenset())}
