"""What holds only under AkkaHa: what it shows in Proxmox, and what it checks and refuses."""
import json

from proxmox_cluster import Guest, ProxmoxCluster, add_all
from proxmox_commands import expect, expect_view, running
from proxmox_hosts import NODES

PVE1, PVE2, PVE3 = NODES
API = "/usr/share/perl5/PVE/API2/HA/Resources.pm"
# Two polls of a minute, and the alert's delay.
PORT_SECONDS = 200


class Additions:
    def __init__(self, lab: ProxmoxCluster) -> None:
        self.lab = lab

    def options(self) -> None:
        """A VM with a local device moves as under Proxmox's HA, and a request with options is carried out."""
        guest = Guest(self.lab, "qm")
        self.lab.run(PVE1, f"qm set {guest.number} --ivshmem size=1", check=True)
        add_all(self.lab, [guest])
        self.lab.run(PVE1, f"ha-manager relocate {guest.id} {PVE2}", check=True)
        expect_view("the relocation", guest, running(PVE2, 2))
        guest.remove()
        guest = Guest(self.lab, "qm")
        add_all(self.lab, [guest])
        self.lab.run(PVE1, f"qm migrate {guest.number} {PVE2} --online --with-conntrack-state 1", check=True)
        expect_view("the migration", guest, running(PVE2, 1))
        guest.remove()

    def panel(self) -> None:
        guest = Guest(self.lab, "qm", PVE2)
        self.lab.run(PVE2, f"qm set {guest.number} --usb0 host=1-2", check=True)
        self.lab.run(PVE2, f"ha-manager add {guest.id}", check=True)
        expect("the panel", True, lambda: f"UNPROTECTED {guest.id}" in self.lab.run(PVE1, "ha-manager status").stdout)
        self.lab.run(PVE1, f"ha-manager migrate {guest.id} {PVE1}", check=True)
        expect("the cluster log", True, lambda: f"migrate {guest.id} {PVE1}' was dropped" in self.lab.read(
            "/etc/pve/.clusterlog"))
        guest.remove()

    def upgrade(self) -> None:
        expect("the problems", False, lambda: self._has("platform-changed"), seconds=0)
        self.lab.run(PVE2, f"""sed -i.real 's/"relocate [$]/"displace $/' {API}""", check=True)
        try:
            expect("the planted format", True, lambda: self._has("platform-changed"))
        finally:
            self.lab.run(PVE2, f"mv {API}.real {API}", check=True)
        expect("the real format", False, lambda: self._has("platform-changed"))

    def firewall(self) -> None:
        rule = "INPUT -p tcp --dport 4400 --syn -j DROP"
        expect("the rules", 2, lambda: self.lab.read("/etc/pve/firewall/cluster.fw").count("-dport 4400"), seconds=0)
        self.lab.run(PVE3, f"iptables -I {rule}", check=True)
        try:
            expect("a blocked port", True, lambda: self._has("port-blocked"), seconds=PORT_SECONDS)
        finally:
            self.lab.run(PVE3, f"iptables -D {rule}", check=True)
        expect("the open port", False, lambda: self._has("port-blocked"), seconds=PORT_SECONDS)

    def removal(self) -> None:
        self.lab.run(PVE3, "systemctl stop akkaha", check=True)
        try:
            removal = self.lab.run(PVE1, "dpkg --remove akkaha")
            self.lab.run(PVE1, "echo akkaha install | dpkg --set-selections", check=True)
        finally:
            self.lab.run(PVE3, "systemctl start akkaha", check=True)
        expect("the refusal", (True, True), lambda: (removal.returncode != 0, "switch-back" in removal.stderr), 0)
        self.lab.await_ready(PVE3)

    def loss(self) -> None:
        """Under Proxmox's HA, the container would come back on an empty folder."""
        self.lab.switch_back()
        guest = Guest(self.lab, "pct")
        for node in NODES:
            self.lab.run(node, "mkdir -p /srv/twin", check=True)
        self.lab.run(PVE1, f"pct set {guest.number} --mp0 /srv/twin,mp=/tmp", check=True)
        add_all(self.lab, [guest])
        switch = self.lab.run(PVE1, "akkaha proxmox switch-over --yes")
        expect("the refusal", (True, True), lambda: (
            f"{guest.id} would stay down if {PVE1} failed" in switch.stderr, self.lab.is_stock()), seconds=0)
        guest.remove()

    def _has(self, kind: str) -> bool:
        return f'"{kind}"' in json.dumps(self.lab.api("/v1/status"))
