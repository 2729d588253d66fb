"""A Proxmox test cluster, and its guests as any HA manager shows them."""
import json
import os
import re
import shlex
import subprocess
import tempfile
import time
import uuid
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from labs import HERE, until
from proxmox_hosts import NAMES, NODES, Hosts
from runner import Mismatch, in_parallel

FIRST_NUMBER = 1000
# The firmware shares a VM's serial port, and prints "SeaBIOS", "Ctrl-B" and "Booting".
BOOT = re.compile(r"(?<![A-Za-z0-9-])B(?![A-Za-z0-9])")

# 'qm create' would cost seconds of CPU time for each guest.
CREATE = {
    "qm": r"""qemu-img convert -O qcow2 /mnt/vm/boot vm-$G-disk-0.qcow2
        printf '%s\n' "boot: order=virtio0" "kvm: 0" "memory: 32" "name: guest$G" "smbios1: uuid=$UUID" "tablet: 0" \
            "args: -boot menu=off -chardev file,id=log,path=/mnt/vm/$G.boots,append=on -device isa-serial,chardev=log" \
            "vga: none" "virtio0: shared:$G/vm-$G-disk-0.qcow2,size=1M" | sort >/etc/pve/qemu-server/$G.conf""",
    "pct": r"""mkdir subvol-$G-disk-0.subvol; cd subvol-$G-disk-0.subvol; mkdir bin sbin etc dev proc sys tmp
        cp /usr/bin/busybox bin; ln -s busybox bin/sh; ln -s busybox bin/echo; ln -s ../bin/busybox sbin/init
        echo '::sysinit:/bin/sh -c "echo B >>/boots"' >etc/inittab
        printf '%s\n' "arch: amd64" "hostname: guest$G" "memory: 32" "ostype: unmanaged" \
            "rootfs: shared:$G/subvol-$G-disk-0.subvol,size=0T" >/etc/pve/lxc/$G.conf""",
}
INSTALL = "apt-get install -qq --no-install-recommends /tmp/akkaha.deb"
UNPACKED = "/tmp/unpacked/usr/lib/akkaha/akkaha"
BMC_OPTIONS = os.environ.get("PROXMOX_BMC", "")


class ProxmoxCluster(Hosts):
    """Three nodes, or two and the host of their QDevice. See docs/twin-test.md."""

    # The node whose /etc/pve is read; empty for any.
    reader = ""

    def __init__(self, package: Path | None) -> None:
        super().__init__()
        self.package = package
        self.members = NODES

    def up(self) -> None:
        for host in NODES:
            self.switch_on(host)
        until(lambda: self.read("/etc/pve/corosync.conf"), f"the cluster's configuration on {NODES[0]}")
        names = re.findall(r"^\s*name: (\S+)", self.read("/etc/pve/corosync.conf"), re.MULTILINE)
        self.members = tuple(host for host in NODES if host in names)
        if self.members[:2] != NODES[:2]:
            raise RuntimeError(f"PROXMOX_HOSTS must begin with the names of nodes, which are {', '.join(names)}")
        for node in self.members:
            self.await_ready(node)
        with tempfile.NamedTemporaryFile() as boot:
            subprocess.run(["nasm", HERE / "guest.asm", "-o", boot.name], check=True)
            os.truncate(boot.name, 1 << 20)
            self.copy(Path(boot.name), NODES[0], "/mnt/vm/boot")
        # An aborted run leaves its guests.
        numbers = [int(each) for each in self.run(NODES[0], "ls /mnt/vm/images").stdout.split() if each.isdigit()]
        self.numbers = iter(range(max([FIRST_NUMBER - 1, *numbers]) + 1, 2 * FIRST_NUMBER))

    def down(self) -> None:
        for host in NAMES:
            self.log_out(host)

    def any_node(self) -> str:
        return self.powered[0]

    def restart(self, node: str, daemon: str) -> None:
        self.run(node, f"systemctl restart {daemon}", check=True)

    def api(self, route: str, node: str = "") -> Any:
        """The answer of AkkaHa's API; None if there is none, or if it is a refusal."""
        request = f"curl --silent --fail --unix-socket /run/akkaha/api.sock {shlex.quote(f'http://node{route}')}"
        return json.loads(self.run(node or self.any_node(), request).stdout or "null")

    def await_ready(self, node: str) -> None:
        def is_online() -> bool:
            status = self.api("/v1/status", node)
            return status is not None and not status["stale"] and all(
                each["condition"] in ("online", "arbiter") for each in status["nodes"])

        if self.has_akkaha():
            until(is_online, f"{node} to see all nodes online")
        # pmxcfs refuses to mount over a file.
        is_writable = "mountpoint -q /etc/pve && touch /etc/pve/twin && systemctl is-active pve-guests"
        until(lambda: self.run(node, is_writable).returncode == 0, f"Proxmox on {node}")

    def read(self, path: str, node: str = "") -> str:
        """pmxcfs hides a file while it is replaced, and can join the ends of two versions. So two reads must agree."""
        text = self.read_once(path, node)
        while (again := self.read_once(path, node)) != text:
            text = again
        return text

    def read_once(self, path: str, node: str) -> str:
        return self.run(node or self.reader or self.any_node(), f"cat {path}").stdout

    def exists(self, node: str, path: str) -> bool:
        return self.run(node, f"test -e {path}").returncode == 0

    def manager_status(self) -> Any:
        return json.loads(self.read("/etc/pve/ha/manager_status") or "{}")

    def tasks(self) -> dict[str, bool]:
        """The UPIDs of the recent tasks, and whether each still runs."""
        tasks = {}
        for node in [*self.powered]:
            for upid, _, *end in map(str.split, self.read("/var/log/pve/tasks/active", node).splitlines()):
                # Proxmox notes the end of a task that was killed only when it next lists them.
                tasks[upid] = not end and self.exists(node, f"/proc/{int(upid.split(':')[2], 16)}")
        return tasks

    def has_akkaha(self) -> bool:
        return self.exists(self.any_node(), "/etc/akkaha/node.conf")

    def is_stock(self) -> bool:
        return not self.read("/etc/pve/priv/lock/ha_manager_lock/akkaha")

    def switch_over(self, has_bmcs: bool = False) -> None:
        if not self.has_akkaha():
            self._set_up(has_bmcs)
        if self.is_stock():
            self.run(NODES[0], "akkaha proxmox switch-over --yes", check=True)

    def switch_back(self) -> None:
        if not self.is_stock():
            self.run(NODES[0], "akkaha proxmox switch-back --yes", check=True)

    def unpack(self) -> None:
        """Gives the first node the program, without installing it."""
        self._copy_package(NODES[0])
        self.run(NODES[0], "dpkg-deb --extract /tmp/akkaha.deb /tmp/unpacked", check=True)

    def _copy_package(self, host: str) -> None:
        if not self.package:
            raise RuntimeError(f"{host} needs AkkaHa: give --package")
        self.copy(self.package, host, "/tmp/akkaha.deb")

    def _set_up(self, has_bmcs: bool) -> None:
        in_parallel(self._copy_package, NODES)
        in_parallel(lambda host: self.run(host, INSTALL, check=True), NODES)
        # If Proxmox's HA has guests, AkkaHa relies on the same watchdog without being told to.
        has_guests = self.read("/etc/pve/ha/resources.cfg").strip()
        first = BMC_OPTIONS if has_bmcs and BMC_OPTIONS else "" if has_guests else "--softdog --virtual-host"
        arbiters = [host for host in NODES if host not in self.members]
        for host in arbiters:
            addresses = (f"{each}=$(getent ahosts {each} | awk 'NR == 1 {{ print $1 }}')" for each in NODES)
            first += f" --arbiter {host} --nodes {','.join(addresses)}"
        # The last node switches over.
        for host in (NODES[0], *arbiters, *self.members[1:]):
            options = first if host == NODES[0] else f"--join {NODES[0]}"
            warnings = self.run(host, f"akkaha setup {options} --start", check=True).stderr
            if "Nothing can prove" in warnings:
                raise Mismatch(f"setup on {host} warns of a gap that the switch closes: {warnings}")
        for node in self.members:
            self.await_ready(node)


@dataclass(frozen=True)
class View:
    """A guest in resources.cfg, in manager_status and in fact. A state is empty where the guest is not listed."""

    node: str
    requested: str
    published: str
    runs_on: str
    boots: int


class Guest:
    # It has disks outside /mnt/vm.
    has_volumes = False

    def __init__(self, lab: ProxmoxCluster, tool: str, node: str = NODES[0]) -> None:
        self.lab, self.tool, self.number = lab, tool, next(lab.numbers)
        self.id = f"{'vm' if tool == 'qm' else 'ct'}:{self.number}"
        lab.run(node, f"""set -e; G={self.number} UUID={uuid.uuid4()}; mkdir -p /mnt/vm/images/$G; cd /mnt/vm/images/$G
            {CREATE[tool]}""", check=True)

    def path(self, node: str) -> str:
        return f"/etc/pve/nodes/{node}/{'qemu-server' if self.tool == 'qm' else 'lxc'}/{self.number}.conf"

    def config(self) -> tuple[str, str]:
        """Its node and its text, without the identity that Proxmox adds when it first writes the file."""
        for node in NODES:
            if text := self.lab.read(self.path(node)):
                return node, re.sub(r"^meta: .*\n", "", text, flags=re.MULTILINE)
        return "", ""

    def view(self) -> View:
        resources = self.lab.read("/etc/pve/ha/resources.cfg")
        section = re.search(rf"^\w+: {self.number}\n((?:\s+\S.*\n)*)", resources, re.MULTILINE)
        state = section and re.search(r"^\s+state (\w+)", section[1], re.MULTILINE)
        requested = state[1] if state else "started" if section else ""
        node, published = self.config()[0], ""
        if service := self.lab.manager_status().get("service_status", {}).get(self.id):
            published = "starting" if service["state"] == "started" and not service.get("running") else service["state"]
            published += " with an order" if "cmd" in service else ""
            published += f" on {service['node']}" if service["node"] != node else ""
        runs_on = " and ".join(host for host in [*self.lab.powered] if self.instance_on(host))
        return View(node, requested, published, runs_on, self.boots())

    def boots(self) -> int:
        logs = f"/mnt/vm/{self.number}.boots /mnt/vm/images/{self.number}/*/boots"
        return len(BOOT.findall(self.lab.read_once(logs, "")))

    def tasks(self) -> dict[str, bool]:
        """Those that do the work. A task such as 'hastart' only writes a request."""
        own = re.compile(rf":(?!ha)[\w-]+:{self.number}:")
        return {upid: is_running for upid, is_running in self.lab.tasks().items() if own.search(upid)}

    def instance_on(self, node: str) -> str:
        """What identifies its process there; empty if it has none."""
        if self.tool == "pct":
            own = rf"(\d+) @/var/lib/lxc/{self.number}/command"
            return min(re.findall(own, self.lab.read_once("/proc/1/net/unix", node)), key=int, default="")
        pid = self.lab.read(f"/run/qemu-server/{self.number}.pid", node).strip()
        return pid if pid and f"/{self.number}.pid" in self.lab.read(f"/proc/{pid}/cmdline", node) else ""

    def is_settled(self) -> bool:
        if self.id in self.lab.read("/etc/pve/ha/crm_commands") or any(self.tasks().values()):
            return False
        view = self.view()
        if view.requested in ("", "ignored"):
            return not view.published
        settled = ("started", view.node) if view.requested == "started" else ("stopped", "")
        return (view.published, view.runs_on) == settled

    def start(self) -> None:
        """On the node of its configuration. AkkaHa would avoid one that has just failed twice."""
        self.lab.run(self.config()[0], f"{self.tool} start {self.number}", check=True)

    def crash(self) -> None:
        self.lab.run(self.view().runs_on, self._kill(), check=True)

    def remove(self) -> None:
        """Its directory stays, so that its number is not used again."""
        self.lab.run(self.lab.any_node(), f"ha-manager remove {self.id}")
        until(lambda: not self.view().published and not any(self.tasks().values()), f"the removal of {self.id}")
        for node in [*self.lab.powered]:
            self.lab.run(node, f"{self._kill()}; umount -R /var/lib/lxc/{self.number}/rootfs")
        if self.has_volumes:
            self.lab.run(self.config()[0], f"qm destroy {self.number} --purge")
        self.lab.run(self.lab.any_node(), f"""G={self.number}
            rm -rf /etc/pve/nodes/*/*/$G.conf /mnt/vm/{{,second/}}images/$G/* /mnt/vm/{{$G.boots,backups-$G}}""")

    def _kill(self) -> str:
        if self.tool == "qm":
            return f"pkill -KILL --pidfile /run/qemu-server/{self.number}.pid kvm\\|qemu"
        return f"kill -KILL $(lxc-info --name {self.number} --pid --no-humanize)"


def add_all(lab: ProxmoxCluster, guests: list[Guest], settings: str = "") -> None:
    """Lists them in resources.cfg with one write, and waits until they run."""
    sections = "".join(f"\n{guest.id.replace(':', ': ')}\n\tstate started\n{settings}" for guest in guests)
    lab.run(lab.any_node(), f"mkdir -p /etc/pve/ha; printf '{sections}' >>/etc/pve/ha/resources.cfg", check=True)
    for guest in guests:
        until(lambda: guest.is_settled() and guest.boots(), f"{guest.id} to start")


def await_round(lab: ProxmoxCluster) -> None:
    """Until the stock CRM has begun and ended a round. Before that, it may not have seen the last request."""
    begun = time.time()
    until(lambda: lab.manager_status().get("timestamp", 0) > begun + 1, "a round of the stock CRM")
