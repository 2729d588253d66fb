"""The domain with which a twin restarts: its persistent XML, with the changes that were made to it while it ran."""
import re
import xml.etree.ElementTree as ElementTree
from collections.abc import Mapping

SIZE = "size"
SIZE_ELEMENTS = ("vcpu", "vcpus", "memory", "currentMemory", "numatune", "cpu/numa", "cputune/vcpupin",
                 "devices/memory")
# ElementTree would rename its namespaces.
METADATA = re.compile(r"<metadata>.*</metadata>", re.DOTALL)


def key(device: ElementTree.Element) -> str:
    return "".join(part.get("dev" if device.tag == "disk" else "address", "")
                   for part in device.findall("target" if device.tag == "disk" else "mac"))


def devices_of(domain: ElementTree.Element) -> dict[str, ElementTree.Element]:
    return {key(device): device for device in domain.findall("devices/*") if device.tag in ("disk", "interface")}


def files(device: ElementTree.Element) -> list[str | None]:
    return [source.get("file") for source in device.findall("source[@file]")]


def parts(xml: str) -> dict[str, object]:
    """What the guest sees of its size and of each device."""
    domain = ElementTree.fromstring(xml)
    cpus = [vcpu.get("current", vcpu.text) for vcpu in domain.findall("vcpu")]
    return {SIZE: (cpus, domain.findtext("memory"))} | {
        name: ([source.get("bridge") for source in device.findall("source[@bridge]")],
               device.find("link[@state='down']") is None)
        for name, device in devices_of(domain).items()}


def changed_parts(live_before: str | None, now: Mapping[str, str], changed: set[str]) -> set[str]:
    """The parts that have left the persistent XML. If that XML has left them instead, it counts at the next start."""
    live, before = parts(now["live"]), parts(live_before or now["live"])
    return {part for part, defined in parts(now["persistent"]).items()
            if live.get(part) != defined and (part in changed or live.get(part) != before.get(part))}


def with_live_changes(persistent: str, live_xml: str, changed: set[str]) -> str:
    domain = ElementTree.fromstring(METADATA.sub("<metadata/>", persistent))
    live = ElementTree.fromstring(live_xml)
    for path in SIZE_ELEMENTS if SIZE in changed else ():
        parent, _, name = path.rpartition("/")
        if (target := domain.find(parent or ".")) is None:
            target = ElementTree.SubElement(domain, parent)
        target[:] = [child for child in target if child.tag != name] + live.findall(path)

    devices, defined, running = domain.findall("devices")[0], devices_of(domain), devices_of(live)
    for name in changed & defined.keys() - running.keys():
        devices.remove(defined[name])
    for name, device in running.items():
        same = defined.get(name)
        if same is not None and name not in changed and files(same) == files(device):
            continue
        device[:] = [child for child in device if child.tag != "mirror"]
        slots = [address.attrib for address in device.findall("address[@type='pci']")]
        for other in devices:
            other[:] = [child for child in other if child.tag != "address" or child.attrib not in slots]
        if same is None:
            devices.append(device)
        else:
            devices[list(devices).index(same)] = device
    metadata = "".join(METADATA.findall(persistent))
    return ElementTree.tostring(domain, encoding="unicode").replace("<metadata />", metadata)
