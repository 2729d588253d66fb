"""Running machines of tests/machines that have Proxmox, and their guests as any HA manager shows them."""
import json
import re
import shutil
import subprocess
import time
import uuid
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from labs import HERE, NODES, PLAIN, Containers, until
from runner import Mismatch, in_parallel

FIRST_NUMBER = 1000
# The firmware shares a VM's serial port, and prints "SeaBIOS", "Ctrl-B" and "Booting".
BOOT = re.compile(rb"(?<![A-Za-z0-9-])B(?![A-Za-z0-9])")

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
INSTALL = """echo secret | install -m 600 /dev/stdin /root/bmc
    apt-get install -qq --no-install-recommends /mnt/vm/akkaha.deb"""
BMC_OPTIONS = "--bmc pve1=10.78.0.11,pve2=10.78.0.12,pve3=10.78.0.13 --bmc-user fence --bmc-password-file /root/bmc"


class ProxmoxCluster(Containers):
    """The machines in $MACHINES. See docs/twin-test.md."""

    # The node whose /etc/pve is read; empty for any.
    reader = ""

    def up(self) -> None:
        for node in NODES:
            self._find(node)
        for node in NODES:
            self.await_ready(node)
        boot = subprocess.check_output(["nasm", HERE / "guest.asm", "-o", "/dev/stdout"])
        self.shared("boot").write_bytes(boot.ljust(1 << 20, b"\0"))
        # An aborted run leaves its guests.
        numbers = [int(each.name) for each in self.shared("images").glob("[0-9]*")]
        self.numbers = iter(range(max([FIRST_NUMBER - 1, *numbers]) + 1, 2 * FIRST_NUMBER))

    def down(self) -> None:
        """They are the caller's."""

    def find_fourth(self) -> str:
        """The name of a fourth machine; empty if there is none."""
        if not (self.directory / f"{PLAIN}.pid").exists():
            return ""
        self._find(PLAIN)
        return PLAIN

    def reboot(self, host: str) -> None:
        machine = Path("/proc", (self.directory / f"{host}.pid").read_text().strip(), "exe")
        self.run(host, "systemctl reboot")
        del self.inits[host]
        # A container stays down after its reboot. A paused VM takes its whole stop timeout before that.
        until(lambda: not machine.exists(), f"{host} to shut down")
        self._stop_watchdog(host)
        self.switch_on(host)

    def switch_off(self, host: str) -> None:
        super().switch_off(host)
        self._stop_watchdog(host)

    def await_ready(self, node: str) -> None:
        # pmxcfs refuses to mount over a file.
        self.platform_check = "mountpoint -q /etc/pve && touch /etc/pve/twin && systemctl is-active pve-guests"
        if self.has_akkaha():
            super().await_ready(node)
        else:
            until(lambda: self.run(node, self.platform_check).returncode == 0, f"Proxmox on {node}")

    def shared(self, path: str) -> Path:
        return self.path(self.any_node(), f"/mnt/vm/{path}")

    def read(self, path: str, node: str = "") -> str:
        """pmxcfs hides a file while it is replaced, and can join the ends of two versions. So two reads must agree."""
        text = self.read_once(path, node)
        while (again := self.read_once(path, node)) != text:
            text = again
        return text

    def read_once(self, path: str, node: str) -> str:
        try:
            return self.path(node or self.reader or self.any_node(), path).read_text()
        except OSError:
            return ""

    def manager_status(self) -> Any:
        return json.loads(self.read("/etc/pve/ha/manager_status") or "{}")

    def tasks(self) -> dict[str, bool]:
        """The UPIDs of the recent tasks, and whether each still runs."""
        tasks = {}
        for node in [*self.inits]:
            for upid, _, *end in map(str.split, self.read("/var/log/pve/tasks/active", node).splitlines()):
                # Proxmox notes the end of a task that was killed only when it next lists them.
                tasks[upid] = not end and self.path(node, f"/proc/{int(upid.split(':')[2], 16)}").exists()
        return tasks

    def has_akkaha(self) -> bool:
        return self.path(self.any_node(), "/etc/akkaha/node.conf").exists()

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

    def _stop_watchdog(self, host: str) -> None:
        """It runs outside the machine, so it would outlast a power cut and then boot the machine."""
        def is_stopped() -> bool:
            with suppress(OSError), (self.directory / f"{host}.watchdog/watchdog").open("r+b", buffering=0) as device:
                return device.write(b"V") == 1
            return False

        until(is_stopped, f"the watchdog of {host} to be closed")

    def _set_up(self, has_bmcs: bool) -> None:
        if not self.package:
            raise RuntimeError("AkkaHa is not set up on the machines: give --package")
        shutil.copy(self.package, self.shared("akkaha.deb"))
        in_parallel(lambda node: self.run(node, INSTALL, check=True), NODES)
        # If Proxmox's HA has guests, AkkaHa relies on the same watchdog without being told to.
        has_guests = self.read("/etc/pve/ha/resources.cfg").strip()
        fencing = BMC_OPTIONS if has_bmcs else "" if has_guests else "--softdog --virtual-host"
        for node in NODES:
            options = fencing if node == NODES[0] else f"--join {NODES[0]}"
            warnings = self.run(node, f"akkaha setup {options} --start", check=True).stderr
            if "Nothing can prove" in warnings:
                raise Mismatch(f"setup on {node} warns of a gap that the switch closes: {warnings}")
        for node in NODES:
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
    def __init__(self, lab: ProxmoxCluster, tool: str, node: str = NODES[0]) -> None:
        self.lab, self.tool, self.number = lab, tool, next(lab.numbers)
        self.id = f"{'vm' if tool == 'qm' else 'ct'}:{self.number}"
        lab.run(node, f"""set -e; G={self.number} UUID={uuid.uuid4()}; mkdir -p /mnt/vm/images/$G; cd /mnt/vm/images/$G
            {CREATE[tool]}""", check=True)

    def config(self) -> tuple[str, str]:
        """Its node and its text, without the identity that Proxmox adds when it first writes the file."""
        for node in NODES:
            directory = "qemu-server" if self.tool == "qm" else "lxc"
            if text := self.lab.read(f"/etc/pve/nodes/{node}/{directory}/{self.number}.conf"):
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
        runs_on = " and ".join(host for host in [*self.lab.inits] if self.instance_on(host))
        return View(node, requested, published, runs_on, self.boots())

    def boots(self) -> int:
        logs = [self.lab.shared(f"{self.number}.boots"), *self.lab.shared(f"images/{self.number}").glob("*/boots")]
        return sum(len(BOOT.findall(log.read_bytes())) for log in logs if log.exists())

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

    def crash(self) -> None:
        self.lab.run(self.view().runs_on, self._kill(), check=True)

    def remove(self) -> None:
        """Its directory stays, so that its number is not used again."""
        self.lab.run(self.lab.any_node(), f"ha-manager remove {self.id}")
        until(lambda: not self.view().published and not any(self.tasks().values()), f"the removal of {self.id}")
        for node in [*self.lab.inits]:
            self.lab.run(node, f"{self._kill()}; umount -R /var/lib/lxc/{self.number}/rootfs")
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
