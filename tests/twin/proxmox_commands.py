"""Proxmox's commands for HA guests, and what each does. The expectations hold under either manager."""
import re
import time
from collections.abc import Callable
from functools import partial

from proxmox_cluster import Guest, ProxmoxCluster, View, add_all
from proxmox_hosts import NODES
from runner import TIMEOUT_SECONDS, Mismatch

PVE1, PVE2, PVE3 = NODES


def running(node: str, boots: int, requested: str = "started") -> View:
    return View(node, requested, "started" if requested == "started" else "", node, boots)


def stopped(node: str, boots: int, requested: str = "stopped") -> View:
    return View(node, requested, "" if requested in ("", "ignored") else "stopped", "", boots)


def expect(what: str, expected: object, observe: Callable[[], object], seconds: float = TIMEOUT_SECONDS) -> None:
    end = time.monotonic() + seconds
    while (observed := observe()) != expected:
        if time.monotonic() > end:
            raise Mismatch(f"{what}: expected {expected}, got {observed}")
        time.sleep(0.2)


def expect_view(what: str, guest: Guest, expected: View) -> None:
    expect(what, (expected, True), lambda: (guest.view(), guest.is_settled()))


class Commands:
    def __init__(self, lab: ProxmoxCluster) -> None:
        self.lab = lab
        # From the end of each command until the manager began a task for the guest, or published a change of it.
        self.delays: dict[str, float] = {}

    def states(self, tool: str) -> None:
        self._walk(tool, [
            ("ha-manager add $ID", running, PVE1, 1),
            (f"{tool} shutdown $G", stopped, PVE1, 0),
            (f"{tool} start $G", running, PVE1, 1),
            (f"{tool} reboot $G", running, PVE1, 1),
            (f"{tool} stop $G", stopped, PVE1, 0),
            (f"{tool} migrate $G {PVE2}", stopped, PVE2, 0),
            ("ha-manager set $ID --state started", running, PVE2, 1),
            ("ha-manager set $ID --state stopped", stopped, PVE2, 0),
            (f"{tool} start $G", running, PVE2, 1),
            ("ha-manager set $ID --state disabled", partial(stopped, requested="disabled"), PVE2, 0),
            ("ha-manager set $ID --state started --max_restart 3", running, PVE2, 1),
            ("ha-manager set $ID --state ignored", partial(running, requested="ignored"), PVE2, 0),
            (f"{tool} stop $G", partial(stopped, requested="ignored"), PVE2, 0),
            ("ha-manager set $ID --state started --comment back", running, PVE2, 1),
            ("ha-manager remove $ID", partial(running, requested=""), PVE2, 0),
        ])

    def moves(self, tool: str) -> None:
        # A container restarts to move.
        option, boots = ("--online", 0) if tool == "qm" else ("--restart", 1)
        self._walk(tool, [
            ("ha-manager add $ID", running, PVE1, 1),
            (f"{tool} migrate $G {PVE2} {option}", running, PVE2, boots),
            (f"ha-manager migrate $ID {PVE3}", running, PVE3, boots),
            (f"ha-manager relocate $ID {PVE2}", running, PVE2, 1),
        ])

    def maintenance(self) -> None:
        guest = Guest(self.lab, "qm", PVE3)
        add_all(self.lab, [guest])
        self._status_shows("quorum OK", r"master pve. \(active", rf"service {guest.id} \({PVE3}, started\)",
                           rf"lrm {PVE3} \(active")
        self._order(guest, f"ha-manager crm-command node-maintenance enable {PVE3}")
        expect("the guest has left", True, lambda: guest.is_settled() and guest.view().node != PVE3)
        self._status_shows(rf"lrm {PVE3} \(maintenance mode")
        self._order(guest, f"ha-manager crm-command node-maintenance disable {PVE3}")
        expect_view("after the maintenance", guest, running(PVE3, 1))
        guest.remove()

    def node_rules(self) -> None:
        guest = Guest(self.lab, "qm")
        add_all(self.lab, [guest])
        self._order(guest, f"ha-manager rules add node-affinity home --resources $ID --nodes {PVE2} --strict 1")
        expect_view("with a strict rule", guest, running(PVE2, 1))
        self._order(guest, f"ha-manager rules set node-affinity home --nodes {PVE1}:2,{PVE2}:1")
        expect_view("with a preferred node", guest, running(PVE1, 1))
        self.lab.run(PVE1, "ha-manager rules remove home", check=True)
        guest.remove()

    def guest_rules(self) -> None:
        guest, other = guests = [Guest(self.lab, "qm"), Guest(self.lab, "qm")]
        add_all(self.lab, guests)
        add = f"ha-manager rules add resource-affinity pair --resources {guest.id},{other.id} --affinity"
        self.lab.run(PVE1, f"{add} positive", check=True)
        self._order(guest, f"ha-manager migrate $ID {PVE2}")
        for each in guests:
            expect_view("after one of a pair was migrated", each, running(PVE2, 1))
        self.lab.run(PVE1, f"ha-manager rules remove pair && {add} negative", check=True)
        expect("the nodes and boots of guests that are kept apart", (2, [1, 1]), lambda: (
            len({each.view().node for each in guests if each.is_settled()}), [each.boots() for each in guests]))
        self.lab.run(PVE1, "ha-manager rules remove pair", check=True)
        for each in guests:
            each.remove()

    def own_commands(self) -> None:
        """AkkaHa's commands change Proxmox's files."""
        guest = Guest(self.lab, "qm")
        self.lab.run(PVE1, f"qm start {guest.number}", check=True)
        for command, view in [
            ("add $ID", running(PVE1, 1)),
            ("set $ID --state stopped", stopped(PVE1, 1)),
            ("set $ID --state started --max-restart 4", running(PVE1, 2)),
            (f"prefer $ID {PVE2}", running(PVE2, 2)),
        ]:
            self.lab.run(PVE1, f"akkaha {command.replace('$ID', guest.id)}", check=True)
            expect_view(f"after 'akkaha {command}'", guest, view)
        for name, pattern in (("resources", rf"{guest.number}\n(\s+\S.*\n)*\s+max_restart 4"), ("rules", guest.id)):
            expect(f"{pattern} in {name}.cfg", True,
                   lambda: bool(re.search(pattern, self.lab.read(f"/etc/pve/ha/{name}.cfg"))), seconds=0)
        self.lab.run(PVE1, f"akkaha remove {guest.id}", check=True)
        expect_view("after 'akkaha remove'", guest, running(PVE2, 2, requested=""))
        guest.remove()

    def _walk(self, tool: str, steps: list[tuple[str, Callable[[str, int], View], str, int]]) -> None:
        """A step is a command, the state and the node that must follow, and how often the guest boots for it."""
        guest, boots = Guest(self.lab, tool), 0
        for command, view, node, new_boots in steps:
            boots += new_boots
            self._order(guest, command)
            expect_view(f"{guest.id} after '{command}'", guest, view(node, boots))
        guest.remove()

    def _status_shows(self, *patterns: str) -> None:
        def missing() -> object:
            status = self.lab.run(PVE2, "ha-manager status").stdout
            return [each for each in patterns if not re.search(each, status)] and status

        expect(f"what 'ha-manager status' lacks of {patterns}", [], missing)

    def _order(self, guest: Guest, command: str) -> None:
        def published() -> object:
            service = self.lab.manager_status().get("service_status", {}).get(guest.id, {})
            return service.get("state"), service.get("node"), service.get("cmd")

        before, tasks = published(), guest.tasks().keys()
        command = command.replace("$G", str(guest.number)).replace("$ID", guest.id)
        self.lab.run(guest.view().node, command, check=True)
        ended = time.monotonic()
        while published() == before and guest.tasks().keys() <= tasks:
            if time.monotonic() > ended + TIMEOUT_SECONDS:
                raise Mismatch(f"nothing has happened after '{command}': {guest.view()}")
            time.sleep(0.05)
        self.delays[f"{len(self.delays) + 1}: {command}"] = delay = time.monotonic() - ended
        print(f"  {delay:4.1f} s  {command}", flush=True)
