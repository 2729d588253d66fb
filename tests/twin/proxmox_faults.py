"""The faults of the fault twin. A seed draws one, and it is the same under either manager."""
import os
import random
import shlex
import time
from dataclasses import dataclass
from enum import StrEnum

from proxmox_cluster import ProxmoxCluster
from proxmox_hosts import NODES
from runner import in_parallel

STORAGE_SERVERS = ", ".join(os.environ.get("PROXMOX_STORAGE_SERVERS", "").split())
MANAGER = "the HA manager"
SERVICES = ("corosync", "pve-cluster", MANAGER)
# The order to begin a gap must be answered before the gap.
LEAD_SECONDS = 2


class Kind(StrEnum):
    POWER_CUT = "power-cut"
    NODE_GAP = "node-gap"
    SWITCH_GAP = "switch-gap"
    STORAGE_STALL = "storage-stall"
    SERVICE_STOP = "service-stop"
    REBOOT = "reboot"


@dataclass(frozen=True)
class Fault:
    kind: Kind
    hits_manager: bool
    seconds: int = 0
    service: str = ""

    @staticmethod
    def draw(seed: int) -> "Fault":
        """Consecutive seeds go through all kinds, both roles of a node, and all services."""
        chance = random.Random(seed)
        turn, index = divmod(seed, len(Kind))
        kind, hits_manager = [*Kind][index], (turn + index) % 2 == 1
        match kind:
            case Kind.POWER_CUT | Kind.REBOOT:
                return Fault(kind, hits_manager)
            case Kind.STORAGE_STALL:
                return Fault(kind, hits_manager, chance.randint(30, 120))
            case Kind.SERVICE_STOP:
                return Fault(kind, hits_manager, chance.randint(10, 50), SERVICES[turn % len(SERVICES)])
            case _:
                return Fault(kind, hits_manager, chance.randint(10, 50))

    def __str__(self) -> str:
        service = f" of {self.service}" if self.service else ""
        duration = f" for {self.seconds} s" if self.seconds else ""
        node = "the manager's node" if self.hits_manager else "another node"
        return f"{self.kind}{service}{duration}, with the guests on {node}"

    def apply(self, lab: ProxmoxCluster, victim: str) -> float:
        """Returns when the fault is over, except for a power cut, and tells when it began."""
        begun = time.monotonic()
        match self.kind:
            case Kind.POWER_CUT:
                lab.switch_off(victim)
            case Kind.REBOOT:
                lab.reboot(victim)
            case Kind.SERVICE_STOP:
                manager = "pve-ha-lrm pve-ha-crm" if lab.is_stock() else "akkaha"
                units = manager if self.service == MANAGER else self.service
                return self._for_a_while(lab, [victim], f"systemctl stop {units}", f"systemctl start {units}")
            case Kind.NODE_GAP:
                return self._drop(lab, [victim], "iif != lo", "oif != lo")
            case Kind.SWITCH_GAP:
                return self._drop(lab, [*NODES], "iif != lo", "oif != lo")
            case Kind.STORAGE_STALL:
                servers = f"{{ {STORAGE_SERVERS} }}"
                return self._drop(lab, [*lab.members], f"ip saddr {servers}", f"ip daddr {servers}")
        return begun

    def _drop(self, lab: ProxmoxCluster, hosts: list[str], incoming: str, outgoing: str) -> float:
        rules = f"""table inet twin_fault {{
            chain incoming {{ type filter hook prerouting priority -400; {incoming} drop; }}
            chain outgoing {{ type filter hook postrouting priority 400; {outgoing} drop; }}
        }}"""
        return self._for_a_while(lab, hosts, f"nft '{rules}'", "nft delete table inet twin_fault")

    def _for_a_while(self, lab: ProxmoxCluster, hosts: list[str], begin: str, end: str) -> float:
        """The host ends the fault by itself, since nobody may reach it."""
        script = f"set -e; sleep {LEAD_SECONDS}; {begin}; touch /run/twin-fault; sleep {self.seconds}; {end}"
        order = f"rm -f /run/twin-fault; systemd-run --quiet --collect bash -c {shlex.quote(script)}"
        boots = {host: lab.boot(host) for host in hosts}
        in_parallel(lambda host: lab.run(host, order, check=True), hosts)
        begun = time.monotonic() + LEAD_SECONDS
        for host in hosts:
            lab.log_out(host)
        time.sleep(LEAD_SECONDS + self.seconds)
        for host in hosts:
            if lab.run(host, "test -e /run/twin-fault").returncode == 1 and lab.boot(host) == boots[host]:
                raise RuntimeError(f"{host} has not run: {begin}")
        return begun
