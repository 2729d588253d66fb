"""The guests of the fault twin, and what a fault has done to each."""
import json
import os
import re
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from proxmox_cluster import Guest, ProxmoxCluster, add_all
from runner import Mismatch, in_parallel

STORAGES = os.environ.get("PROXMOX_STORAGES", "").split()
# Two such guests exceed a node's memory. They use none of it.
LARGE_SHARE = 0.6
PROCESS = re.compile(r"^\s*(\d+) (?:\S*/kvm .*/qemu-server/(\d+)\.pid|\S*/lxc-start .*-n (\d+))", re.MULTILINE)


@dataclass(frozen=True)
class Process:
    node: str
    # On this host's monotonic clock.
    started: float


class Site:
    """Each kind of guest runs on the node that the fault hits. A neighbor has those that show a wider loss."""

    def __init__(self, lab: ProxmoxCluster) -> None:
        self.lab = lab
        self.guests: dict[str, Guest] = {}
        on_storages = {f"VM on {storage}": partial(self._on_storage, storage) for storage in STORAGES}
        self.neighbors: dict[str, Callable[[str], Guest]] = {"large VM": self._large, **on_storages}
        self.victims: dict[str, Callable[[str], Guest]] = {
            "VM with USB": self._with_usb, "container with bind mount": self._container, **self.neighbors}

    def title(self) -> str:
        nodes = "three nodes" if len(self.lab.members) == 3 else "two nodes and a QDevice"
        return ", ".join([nodes, *STORAGES])

    def arrange(self, victim: str) -> None:
        """Replaces the guests that do not run where they belong."""
        neighbor = next(node for node in self.lab.members if node != victim)
        plan = {kind: (create, victim) for kind, create in self.victims.items()}
        plan |= {f"neighbor's {kind}": (create, neighbor) for kind, create in self.neighbors.items()}
        processes = self.processes()
        missing = [kind for kind, (_, node) in plan.items() if kind not in processes or processes[kind].node != node]
        self.remove(missing)
        in_parallel(lambda kind: self.guests.update({kind: plan[kind][0](plan[kind][1])}), missing)
        created = [self.guests[kind] for kind in missing]
        in_parallel(Guest.start, created)
        add_all(self.lab, created)

    def remove(self, kinds: list[str]) -> None:
        in_parallel(Guest.remove, [self.guests.pop(kind) for kind in kinds if kind in self.guests])

    def processes(self) -> dict[str, Process]:
        """Those on the nodes that answer."""
        kinds = {guest.number: kind for kind, guest in self.guests.items()}
        found: dict[str, Process] = {}
        for node in self.lab.members:
            listing = self.lab.run(node, "ps -ww -eo etimes,args").stdout if node in self.lab.powered else ""
            for age, vm, container in PROCESS.findall(listing):
                if kind := kinds.get(int(vm or container)):
                    if found.setdefault(kind, Process(node, time.monotonic() - int(age))).node != node:
                        raise Mismatch(f"the {kind} has a process on {found[kind].node} and on {node}")
        return found

    def executes(self, kind: str, node: str) -> bool:
        """A process that is paused or frozen serves nobody."""
        guest = self.guests[kind]
        if guest.tool == "pct":
            return "RUNNING" in self.lab.run(node, f"lxc-info --name {guest.number} --state").stdout
        size = f"$(wc -c </mnt/vm/{guest.number}.boots)"
        return self.lab.run(node, f"before={size}; sleep 2; [ {size} != $before ]").returncode == 0

    def _large(self, node: str) -> Guest:
        kibibytes = int(self.lab.read_once("/proc/meminfo", node).split()[1])
        return self._configure(Guest(self.lab, "qm", node), node, "memory", f"{kibibytes * LARGE_SHARE / 1024:.0f}")

    def _with_usb(self, node: str) -> Guest:
        return self._configure(Guest(self.lab, "qm", node), node, "usb0", "host=ffff:ffff")

    def _container(self, node: str) -> Guest:
        self.lab.run(node, "mkdir -p /mnt/vm/folder", check=True)
        return self._configure(Guest(self.lab, "pct", node), node, "mp0", "/mnt/vm/folder,mp=/tmp")

    def _on_storage(self, storage: str, node: str) -> Guest:
        guest = Guest(self.lab, "qm", node)
        guest.has_volumes = True
        self.lab.run(node, f"""set -e; sed -i /^virtio0:/d {guest.path(node)}
            qm set {guest.number} --virtio0 {storage}:0,import-from=/mnt/vm/boot""", check=True)
        if f"zfspool: {storage}\n" in self.lab.read("/etc/pve/storage.cfg"):
            self._replicate(guest, storage, node)
        return guest

    def _replicate(self, guest: Guest, storage: str, node: str) -> None:
        settings = self.lab.run(node, f"pvesh get /storage/{storage} --output-format json", check=True).stdout
        nodes = json.loads(settings).get("nodes", ",".join(self.lab.members)).split(",")
        for index, target in enumerate(each for each in nodes if each != node):
            job = f"{guest.number}-{index}"
            self.lab.run(node, f"pvesr create-local-job {job} {target} && pvesr run --id {job}", check=True)

    def _configure(self, guest: Guest, node: str, key: str, value: str) -> Guest:
        self.lab.run(node, f"sed -i /^{key}:/d {guest.path(node)} && echo '{key}: {value}' >>{guest.path(node)}",
                     check=True)
        return guest
