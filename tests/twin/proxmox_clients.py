"""The calls that Proxmox's API clients make for HA guests, and the answers that they wait for."""
import json
import shlex
import time
from typing import Any

from proxmox_cluster import Guest, ProxmoxCluster, add_all
from proxmox_commands import expect, expect_view, running, stopped
from proxmox_hosts import NODES

PVE1, PVE2, PVE3 = NODES
RESOURCES = "/cluster/ha/resources"
LIVE = {"online": 1, "with-local-disks": 1}


class Clients:
    def __init__(self, lab: ProxmoxCluster) -> None:
        self.lab = lab
        create = f"pveum user token add root@pam test{time.time_ns()} --privsep 0 --output-format json"
        token = json.loads(lab.run(PVE1, create, check=True).stdout)
        self.authorization = f"Authorization: PVEAPIToken={token['full-tokenid']}={token['value']}"

    def panel(self) -> None:
        """The GUI's HA panel and tree. The exporter reads the same 'hastate'."""
        guest = Guest(self.lab, "qm", PVE2)
        self._call("POST", RESOURCES, sid=guest.id, state="started", max_restart=2, comment="from the panel")
        expect("the panel's row", (PVE2, "started", "started"), lambda: self._row(
            f"service:{guest.id}", "node", "state", "crm_state"))
        expect("the tree", ("started", "running"), lambda: self._in_tree(guest, "hastate", "status"))
        expect("the manager is alive", True, lambda: "(active" in self._row("master", "status")[0])
        self._call("POST", "/cluster/ha/status/disarm-ha", **{"resource-mode": "freeze"})
        expect("after Disarm", ("disarmed", "freeze"), lambda: self._row("fencing", "armed-state", "resource_mode"))
        self._call("POST", "/cluster/ha/status/arm-ha")
        expect("after Arm", ("armed",), lambda: self._row("fencing", "armed-state"))
        expect_view("after Arm", guest, running(PVE2, 1))
        self._call("PUT", f"{RESOURCES}/{guest.id}", state="stopped")
        expect("the tree", ("stopped", "stopped"), lambda: self._in_tree(guest, "hastate", "status"))
        self._call("DELETE", f"{RESOURCES}/{guest.id}")
        expect("the removed row", (None,), lambda: self._row(f"service:{guest.id}", "state"))
        guest.remove()

    def terraform(self) -> None:
        """bpg's provider, with 'migrate = true'."""
        guest = Guest(self.lab, "qm")
        config = guest.config()[1]
        self._call("POST", RESOURCES, sid=guest.id, state="started", max_relocate=2)
        expect("the start", ("running", None), lambda: self._status(guest, PVE1))
        self._call("POST", f"{RESOURCES}/{guest.id}/migrate", node=PVE2)
        expect("the move of a running guest", (PVE2,), lambda: self._in_tree(guest, "node"))
        expect("the end of the move", ("running", None), lambda: self._status(guest, PVE2))
        # The stock CRM drops a stop that arrives before it has seen the end of a migration.
        if self.lab.is_stock():
            expect_view("after the move", guest, running(PVE2, 1))
        self._task(f"/nodes/{PVE2}/qemu/{guest.number}/status/shutdown", forceStop=1, timeout=1800)
        expect("the shutdown", ("stopped", None), lambda: self._status(guest, PVE2))

        # It moves a stopped guest outside HA, and waits for nothing between these calls.
        entry = self._call("GET", f"{RESOURCES}/{guest.id}")
        self._call("DELETE", f"{RESOURCES}/{guest.id}")
        self._task(f"/nodes/{PVE2}/qemu/{guest.number}/migrate", target=PVE3, **LIVE)
        self._call("POST", RESOURCES, sid=guest.id, state=entry["state"], max_relocate=entry["max_relocate"])
        expect_view("after the move of a stopped guest", guest, stopped(PVE3, 1))

        self._task(f"/nodes/{PVE3}/qemu/{guest.number}/status/start")
        expect_view("after the start", guest, running(PVE3, 2))
        expect("the configuration, in which any change is drift", (PVE3, config), guest.config, seconds=0)
        guest.remove()

    def proxlb(self) -> None:
        guest = Guest(self.lab, "qm")
        add_all(self.lab, [guest])
        self._call("POST", f"/nodes/{PVE1}/qemu/{guest.number}/migrate", target=PVE2, **LIVE)
        # ProxLB follows the task 'qmigrate' on the source.
        expect("the migration's task", ["OK"], lambda: [task.get("status") for task in self._call(
            "GET", f"/nodes/{PVE1}/tasks?typefilter=qmigrate&vmid={guest.number}&source=all&limit=1")])
        expect_view("after the migration", guest, running(PVE2, 1))
        for switch in ("enable", "disable"):
            self.lab.run(PVE1, f"ha-manager crm-command node-maintenance {switch} {PVE3}", check=True)
            expect(f"the maintenance after '{switch}'", switch == "enable",
                   lambda: "maintenance mode" in self._row(f"lrm:{PVE3}", "status")[0])
        guest.remove()

    def _row(self, name: str, *keys: str) -> tuple[Any, ...]:
        return self._pick(self._call("GET", "/cluster/ha/status/current"), name, keys)

    def _in_tree(self, guest: Guest, *keys: str) -> tuple[Any, ...]:
        return self._pick(self._call("GET", "/cluster/resources?type=vm"), f"qemu/{guest.number}", keys)

    @staticmethod
    def _pick(rows: list[dict[str, Any]], name: str, keys: tuple[str, ...]) -> tuple[Any, ...]:
        row: dict[str, Any] = next((each for each in rows if each["id"] == name), {})
        return tuple(row.get(key) for key in keys)

    def _status(self, guest: Guest, node: str) -> tuple[Any, ...]:
        status = self._call("GET", f"/nodes/{node}/qemu/{guest.number}/status/current")
        return status["status"], status.get("lock")

    def _task(self, route: str, **parameters: object) -> None:
        upid = self._call("POST", route, **parameters)
        status = f"/nodes/{upid.split(':')[1]}/tasks/{upid}/status"
        expect(f"the task of {route}", "OK", lambda: self._call("GET", status).get("exitstatus"))

    def _call(self, method: str, route: str, **parameters: object) -> Any:
        command = ["curl", "--silent", "--show-error", "--fail-with-body", "--cacert", "/etc/pve/pve-root-ca.pem",
                   "--request", method, "--header", self.authorization, f"https://{PVE1}:8006/api2/json{route}"]
        for name, value in parameters.items():
            command += ["--data-urlencode", f"{name}={value}"]
        return json.loads(self.lab.run(PVE1, shlex.join(command), check=True).stdout)["data"]
