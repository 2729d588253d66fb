"""
Four libvirt hosts at 10.78.0.1 to 4. The first three are a cluster that shares /mnt/vm. The fourth has no AkkaHa, and
another directory at that path, so that a twin can have the name, UUID and XML of its managed guest.
"""
import http.client
import json
import os
import shutil
import socket
import subprocess
import tempfile
import time
from abc import ABC, abstractmethod
from collections.abc import Callable
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
NODES = ("pve1", "pve2", "pve3")
PLAIN = "pve4"
SKIPPED = 77
# A hung command holds up its whole batch.
COMMAND_SECONDS = 240
ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C", "HOME": "/root"} | {
    name: value for name, value in os.environ.items() if name.startswith("DOTNET_")}


def until(is_done: Callable[[], object], what: str) -> None:
    end = time.monotonic() + 300
    while not is_done():
        if time.monotonic() > end:
            raise TimeoutError(f"timed out waiting for {what}")
        time.sleep(0.5)


def child_of(process: int) -> int:
    children = Path(f"/proc/{process}/task/{process}/children")
    until(children.read_text, f"a child of process {process}")
    return int(children.read_text().split()[0])


class Lab(ABC):
    migration_uri: str

    def __init__(self) -> None:
        self.inits: dict[str, int] = {}

    @abstractmethod
    def up(self) -> None: ...

    @abstractmethod
    def down(self) -> None: ...

    @abstractmethod
    def restart(self, host: str, daemon: str) -> None: ...

    @abstractmethod
    def switch_on(self, host: str) -> None: ...

    @abstractmethod
    def switch_off(self, host: str) -> None: ...

    def run(self, host: str, script: str, check: bool = False) -> subprocess.CompletedProcess[str]:
        command = ["nsenter", "--target", str(self.inits.get(host, 0)), "--mount", "--uts", "--net", "--pid"]
        result = subprocess.run([*command, "bash", "-c", script], env=ENVIRONMENT, stdin=subprocess.DEVNULL,
                                capture_output=True, text=True, check=False, timeout=COMMAND_SECONDS)
        if check and result.returncode:
            raise RuntimeError(f"{host}: {script[-200:]}\n{result.stdout}{result.stderr}")
        return result

    def path(self, host: str, path: str) -> Path:
        return Path(f"/proc/{self.inits.get(host, 0)}/root{path}")

    def any_node(self) -> str:
        return next(node for node in NODES if node in self.inits)

    def api(self, route: str, node: str = "", method: str = "GET", body: object = None) -> Any:
        """The answer of AkkaHa's API; None if there is none, or if it is a refusal."""
        connection = http.client.HTTPConnection("node")
        try:
            connection.sock = socket.socket(socket.AF_UNIX)
            connection.sock.connect(str(self.path(node or self.any_node(), "/run/akkaha/api.sock")))
            content = None if body is None else json.dumps(body)
            connection.request(method, route, content, {"Content-Type": "application/json"})
            response = connection.getresponse()
            return json.load(response) if response.status < 300 else None
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()

    def await_ready(self, node: str) -> None:
        def is_online() -> bool:
            status = self.api("/v1/status", node)
            return status is not None and not status["stale"] and all(
                each["condition"] == "online" for each in status["nodes"])

        until(is_online, f"{node} to see all nodes online")
        until(lambda: self.run(node, "virsh uri").returncode == 0, f"libvirt on {node}")


class Containers(Lab):
    """The machines of tests/machines, with the package and systemd."""

    migration_uri = "qemu+ssh://{}/system"

    def __init__(self, package: Path | None) -> None:
        super().__init__()
        self.package = package
        self.directory = Path(os.environ.get("MACHINES", "/var/tmp/akkaha-libvirt"))

    def up(self) -> None:
        self._script("libvirt", *([] if self.package else ["package"]), "machines", "install", "form")
        for host in (*NODES, PLAIN):
            self._find(host)
        self.run(PLAIN, "umount /mnt/vm", check=True)

    def down(self) -> None:
        self._script("machine", "down")

    def restart(self, host: str, daemon: str) -> None:
        self.run(host, f"systemctl restart {daemon}", check=True)

    def switch_on(self, host: str) -> None:
        # The cluster may have powered it on already.
        self._script("machine", "on", host)
        until(lambda: self._script("machine", "ssh", host, "true", check=False) == 0, f"{host} to boot")
        self._find(host)

    def switch_off(self, host: str) -> None:
        del self.inits[host]
        self._script("machine", "off", host)

    def _find(self, host: str) -> None:
        self.inits[host] = child_of(int((self.directory / f"{host}.pid").read_text()))

    def _script(self, name: str, *arguments: str, check: bool = True) -> int:
        settings = {"MACHINES": str(self.directory), "COUNT": "4", "PATIENT": "1", "RELEASED": str(self.package or "")}
        return subprocess.run([HERE.parent / "machines" / name, *arguments], env=os.environ | settings, check=check,
                              stdin=subprocess.DEVNULL, stderr=None if check else subprocess.DEVNULL).returncode


class Namespaces(Lab):
    """This host's libvirt and a build of the source tree. The caller has a mount and network namespace of its own."""

    migration_uri = "qemu+tcp://{}/system"

    def __init__(self, program: Path, has_second_share: bool = False) -> None:
        super().__init__()
        self.program = program
        self.shares = ["shared", "nas"] if has_second_share else ["shared"]
        self.directory = Path(tempfile.mkdtemp(prefix="akkaha-twin-"))
        self.machines: dict[str, subprocess.Popen[bytes]] = {}

    def up(self) -> None:
        subprocess.run([HERE / "host", "prepare", self.directory, *self.shares], check=True)
        for host in (*NODES, PLAIN):
            self.switch_on(host)

    def down(self) -> None:
        for host in list(self.machines):
            self.switch_off(host)
        subprocess.run(["umount", "--lazy", *(self.directory / share for share in self.shares)], check=False)
        shutil.rmtree(self.directory)

    def restart(self, host: str, daemon: str) -> None:
        self.run(host, f"pid=$(cat /run/{daemon}.service); kill $pid; while kill -0 $pid; do sleep 0.1; done")

    def switch_on(self, host: str) -> None:
        namespaces = ["unshare", "--fork", "--kill-child", "--pid", "--mount-proc", "--uts", "--net"]
        with (self.directory / f"{host}.log").open("a") as log:
            self.machines[host] = machine = subprocess.Popen(
                [*namespaces, HERE / "host", "boot", self.directory, host, self.program],
                env=ENVIRONMENT, stdin=subprocess.PIPE, stdout=log, stderr=log)
        self.inits[host] = child_of(machine.pid)
        subprocess.run([HERE / "host", "connect", self.directory, host, str(self.inits[host])], check=True)
        until(self.path(host, "/run/libvirtd.service").exists, f"{host} to boot")

    def switch_off(self, host: str) -> None:
        # When the first process of the namespace exits, the kernel kills the others and waits for them.
        del self.inits[host]
        self.machines.pop(host).communicate()
        (self.directory / f"{host}.on").unlink(missing_ok=True)
