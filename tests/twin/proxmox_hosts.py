"""The three hosts of a Proxmox test cluster, by SSH and a command that switches their power. See docs/twin-test.md."""
import json
import os
import select
import shlex
import subprocess
import sys
import threading
from pathlib import Path

from labs import COMMAND_SECONDS, SKIPPED, until

# The exit code of ssh.
UNREACHABLE = 255
NAMES = os.environ.get("PROXMOX_HOSTS", "").split()
NODES = tuple(NAMES[:3]) if len(NAMES) >= 3 else ("", "", "")
SSH = [*shlex.split(os.environ.get("PROXMOX_SSH", "ssh")), "-l", "root", "-o", "BatchMode=yes",
       "-o", "ConnectTimeout=5", "-o", "ServerAliveInterval=5"]
POWER = shlex.split(os.environ.get("PROXMOX_POWER", ""))

# The tests read files several times a second, and a login for each read would load the hosts.
SERVER = """
import json, subprocess, sys
for line in sys.stdin:
    done = subprocess.run(["bash", "-c", json.loads(line)], stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, errors="replace")
    print(json.dumps([done.returncode, done.stdout, done.stderr]), flush=True)
"""


class Session:
    """A login that runs one script after the other."""

    def __init__(self, host: str) -> None:
        self.ssh = subprocess.Popen([*SSH, host, f"LC_ALL=C.UTF-8 python3 -c {shlex.quote(SERVER)}"], bufsize=0,
                                    stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def run(self, script: str) -> subprocess.CompletedProcess[str]:
        assert self.ssh.stdin and self.ssh.stdout
        said = b""
        try:
            self.ssh.stdin.write(json.dumps(script).encode() + b"\n")
        except BrokenPipeError:
            pass
        # Other lines are those of ssh, or of the host's login scripts.
        while not (said.endswith(b'"]\n') and said.splitlines()[-1].startswith(b"[")):
            if not select.select([self.ssh.stdout], [], [], COMMAND_SECONDS)[0]:
                self.close()
                raise subprocess.TimeoutExpired(script, COMMAND_SECONDS)
            if not (more := self.ssh.stdout.read(1 << 16)):
                self.close()
                return subprocess.CompletedProcess(script, UNREACHABLE, "", said.decode(errors="replace"))
            said += more
        return subprocess.CompletedProcess(script, *json.loads(said.splitlines()[-1]))

    def is_open(self) -> bool:
        return self.ssh.poll() is None

    def close(self) -> None:
        self.ssh.kill()
        self.ssh.communicate()


class Hosts:
    def __init__(self) -> None:
        if len(NAMES) < 3 or not POWER:
            print("needs a Proxmox test cluster in PROXMOX_HOSTS and PROXMOX_POWER: see docs/twin-test.md")
            sys.exit(SKIPPED)
        # Those that the test has not switched off.
        self.powered = [*NODES]
        self._idle: dict[str, list[Session]] = {name: [] for name in NAMES}
        self._lock = threading.Lock()

    def run(self, host: str, script: str, check: bool = False) -> subprocess.CompletedProcess[str]:
        with self._lock:
            idle = self._idle[host] = [session for session in self._idle[host] if session.is_open()]
            session = idle.pop() if idle else Session(host)
        result = session.run(script)
        with self._lock:
            self._idle[host].append(session)
        if check and result.returncode:
            raise RuntimeError(f"{host}: {script[-200:]}\n{result.stdout}{result.stderr}")
        return result

    def copy(self, source: Path, host: str, target: str) -> None:
        with source.open("rb") as content:
            subprocess.run([*SSH, host, f"cat >{target}"], stdin=content, check=True)

    def log_out(self, host: str) -> None:
        """A login would otherwise notice the loss of its host only when it is next used."""
        with self._lock:
            sessions, self._idle[host] = self._idle[host], []
        for session in sessions:
            session.close()

    def boot(self, host: str) -> str:
        """What identifies its present boot; empty if it does not answer."""
        return self.run(host, "cat /proc/sys/kernel/random/boot_id").stdout

    def switch_off(self, host: str) -> None:
        self.powered.remove(host)
        subprocess.run([*POWER, "off", host], stdin=subprocess.DEVNULL, check=True)
        self.log_out(host)

    def switch_on(self, host: str) -> None:
        # A fence may have switched it on already, or may switch it off once more.
        until(lambda: self._boot_after_power_on(host), f"{host} to boot")
        self.powered = [node for node in NODES if node in (*self.powered, host)]

    def reboot(self, host: str) -> None:
        before = self.boot(host)
        self.powered.remove(host)
        self.run(host, "systemctl reboot")
        # A container stays down after its reboot. A paused VM takes its whole stop timeout before that.
        until(lambda: self._boot_after_power_on(host) not in ("", before), f"{host} to reboot")
        self.switch_on(host)

    def _boot_after_power_on(self, host: str) -> str:
        subprocess.run([*POWER, "on", host], stdin=subprocess.DEVNULL, check=True)
        self.log_out(host)
        return self.boot(host)
