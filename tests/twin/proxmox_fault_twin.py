"""Runs a fault under whichever manager the cluster has, and compares what became of the guests under both."""
import json
import time
from dataclasses import dataclass
from typing import Any

from labs import until
from proxmox_cluster import UNPACKED, ProxmoxCluster
from proxmox_faults import Fault, Kind
from proxmox_hosts import NODES
from proxmox_site import Process, Site
from runner import in_parallel

# Either manager's watchdog has acted by then.
VERDICT_SECONDS = 75
# What a manager does when a node returns takes a round or two.
AFTERMATH_SECONDS = 20
PATIENCE_SECONDS = 300
# Proxmox's HA works in rounds of 10 s, so two of its own runs differ by that much.
NOISE_SECONDS = 10
KEPT, DOWN = "kept its process", "stayed down"


@dataclass(frozen=True)
class Outcome:
    """What became of a guest."""

    is_down: bool = False
    # From the beginning of the fault until its last start; None if it had none.
    back_after: int | None = None

    @staticmethod
    def read(recorded: Any) -> "Outcome":
        return Outcome(back_after=recorded) if isinstance(recorded, int) else Outcome(is_down=recorded == DOWN)

    def recorded(self) -> int | str:
        return str(self) if self.back_after is None else self.back_after

    def is_worse_than(self, other: "Outcome") -> bool:
        if self.is_down or other.is_down:
            return not other.is_down
        if self.back_after is None or other.back_after is None:
            return self.back_after is not None
        return self.back_after > other.back_after + NOISE_SECONDS

    def predicts(self, real: "Outcome") -> bool:
        if self.back_after is None or real.back_after is None:
            return self == real
        return abs(self.back_after - real.back_after) <= 2 * NOISE_SECONDS

    def __str__(self) -> str:
        if self.is_down:
            return DOWN
        return KEPT if self.back_after is None else f"was back after {self.back_after} s"


class FaultTwin:
    def __init__(self, lab: ProxmoxCluster) -> None:
        self.lab, self.site = lab, Site(lab)

    def run(self, fault: Fault) -> dict[str, Outcome]:
        victim = self._arrange(fault)
        begun = fault.apply(self.lab, victim)
        if fault.seconds:
            time.sleep(max(AFTERMATH_SECONDS, begun + VERDICT_SECONDS - time.monotonic()))
            for host in NODES:
                self.lab.log_out(host)
        returned = self._await_guests(begun + fault.seconds + PATIENCE_SECONDS)

        for host in NODES:
            self.lab.switch_on(host)
        for node in self.lab.members:
            self.lab.await_ready(node)
        if fault.kind == Kind.POWER_CUT:
            time.sleep(AFTERMATH_SECONDS)
        working = self._working()
        return {kind: self._outcome(working.get(kind) if kind in returned else None, begun)
                for kind in sorted(self.site.guests)}

    def assess(self, fault: Fault) -> dict[str, Outcome]:
        """What 'akkaha assess' expects of a power cut."""
        victim = self._arrange(fault)
        report = json.loads(self.lab.run(NODES[0], f"{UNPACKED} assess --json --fail {victim}").stdout)
        fates = {each["name"]: each for each in report["failures"][0]["guests"]}

        def outcome(fate: Any) -> Outcome:
            if fate is None:
                return Outcome()
            return Outcome(back_after=fate["afterSeconds"]) if fate["fate"] == "returns" else Outcome(is_down=True)

        return {kind: outcome(fates.get(guest.id)) for kind, guest in sorted(self.site.guests.items())}

    def clean_up(self) -> None:
        self.site.remove([*self.site.guests])

    def _arrange(self, fault: Fault) -> str:
        # Proxmox's HA elects a manager only once it has a guest.
        if not self.site.guests:
            self.site.arrange(self.lab.members[-1])
        until(lambda: self._manager() in self.lab.members, "a manager")
        manager = self._manager()
        victim = manager if fault.hits_manager else next(node for node in self.lab.members[::-1] if node != manager)
        self.site.arrange(victim)
        until(lambda: self._working().keys() == self.site.guests.keys(), "all guests to execute")
        return victim

    def _manager(self) -> str:
        return str(self.lab.manager_status().get("master_node"))

    def _await_guests(self, end: float) -> set[str]:
        while (working := self._working()).keys() != self.site.guests.keys() and time.monotonic() < end:
            time.sleep(2)
        return {*working}

    def _working(self) -> dict[str, Process]:
        processes, executes = self.site.processes(), {}
        in_parallel(lambda kind: executes.update({kind: self.site.executes(kind, processes[kind].node)}), processes)
        return {kind: process for kind, process in processes.items() if executes[kind]}

    @staticmethod
    def _outcome(process: Process | None, begun: float) -> Outcome:
        if process is None:
            return Outcome(is_down=True)
        return Outcome(back_after=round(process.started - begun) if process.started > begun else None)
