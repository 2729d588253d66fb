"""A node's HTTP API, and the steps that all modules share."""
import json
import re
import socket
import ssl
import time
from contextlib import closing
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from urllib.parse import quote, urlencode, urlsplit

from ansible.module_utils.basic import AnsibleModule

# Adopting a guest waits for its hypervisor.
REQUEST_TIMEOUT = 130

WAIT_OPTIONS = {"wait": {"type": "bool", "default": True}, "timeout": {"type": "int", "default": 3600}}

CONNECTION_OPTIONS = {
    "socket": {"type": "path", "default": "/run/akkaha/api.sock"},
    "url": {"type": "str"},
    "token": {"type": "str", "no_log": True},
    "ca_path": {"type": "path"},
}


class Failure(Exception):
    """Fails the task with this message."""


class Cluster:
    def __init__(self, module):
        self.module = module
        self.params = module.params
        self.result = {"changed": False}

    def connect(self):
        """A connection, and the headers that authenticate on it."""
        if not self.params["url"]:
            connection = HTTPConnection("localhost")
            connection.sock = socket.socket(socket.AF_UNIX)
            connection.sock.settimeout(REQUEST_TIMEOUT)
            connection.sock.connect(self.params["socket"])
            return connection, {}
        node = urlsplit(self.params["url"])
        if node.scheme != "https" or not node.hostname:
            raise Failure("url must be an address such as https://10.0.0.1:4480.")
        token = self.params["token"].lstrip("\ufeff").strip()
        if not re.fullmatch(r"\w+", token, re.ASCII):
            raise Failure("token must be the one line that 'akkaha api token create' prints.")
        try:
            context = ssl.create_default_context(cafile=self.params["ca_path"])
        except OSError as error:
            raise Failure(f"ca_path {self.params['ca_path']} cannot be used: {error}") from error
        connection = HTTPSConnection(node.hostname, node.port, timeout=REQUEST_TIMEOUT, context=context)
        return connection, {"Authorization": f"Bearer {token}"}

    def with_downtime(self, body):
        """Adds the task's permission to restart guests. A node of an earlier version refuses the unknown key."""
        return {**body, "allowDowntime": True} if self.params["allow_downtime"] else body

    def request(self, method, *path, body=None, **query):
        url = "/v1/" + "/".join(quote(part, safe=":") for part in path) + "?" + urlencode(query)
        place = self.params["url"] or self.params["socket"]
        try:
            connection, headers = self.connect()
            with closing(connection):
                content = None if body is None else json.dumps(body)
                connection.request(method, url, content, {"Content-Type": "application/json", **headers})
                response = connection.getresponse()
                answer = json.loads(response.read() or "{}")
        except ssl.SSLCertVerificationError as error:
            raise Failure(f"{place} is not trusted: {error.verify_message}. Check url and ca_path.") from error
        except (OSError, HTTPException, ValueError) as error:
            raise Failure(f"No answer on {place}: {error}. See: systemctl status akkaha") from error
        if response.status >= 400:
            raise Failure(answer.get("reason", f"{method} {url}: {response.status} {response.reason}"))
        return answer

    def get(self, *path):
        return self.request("GET", *path)

    def status(self):
        status = self.get("status")
        if status["stale"]:
            raise Failure(f"{status['answeredBy']} has no current status. See: akkaha quorum status")
        return status

    def find_guest(self, name):
        """The id of the managed guest with this id or name, or None."""
        found = [guest["id"] for guest in self.status()["resources"] if name in (guest["id"], guest["name"])]
        if len(found) > 1:
            raise Failure(f"Several guests are named {name}. Give one of the ids {', '.join(found)}.")
        return found[0] if found else None

    def guest_ids(self, names):
        ids = {name: self.find_guest(name) for name in names}
        missing = [name for name, found in ids.items() if found is None]
        # In check mode, an earlier task has not really added its guest.
        if missing and not self.module.check_mode:
            raise Failure(f"There is no managed guest {', '.join(missing)}. See: akkaha resource list")
        return sorted({found or name for name, found in ids.items()})

    def converge(self, before, after, change):
        """Calls change if the two states differ, except in check mode. None stands for an absent object."""
        if before != after and not self.module.check_mode:
            change()
        self.result.update(changed=before != after, diff={"before": before or {}, "after": after or {}})

    def wait(self, pending):
        """Polls until pending(status) has nothing left to report."""
        deadline = time.monotonic() + self.params["timeout"]
        while self.params["wait"] and not self.module.check_mode:
            status = self.get("status")
            left = "the cluster has no current status" if status["stale"] else pending(status)
            if not left:
                return
            if time.monotonic() > deadline:
                raise Failure(f"Timed out after {self.params['timeout']} s: {left}")
            time.sleep(1)


def camel_case(value):
    """Converts the keys of a nested value from Ansible's style to the API's."""
    if isinstance(value, list):
        return [camel_case(item) for item in value]
    if not isinstance(value, dict):
        return value
    names = {key: key.split("_") for key in value}
    return {first + "".join(map(str.title, rest)): camel_case(value[key]) for key, (first, *rest) in names.items()}


def run(task, options, **checks):
    options = {**CONNECTION_OPTIONS, **options}
    cluster = Cluster(AnsibleModule(options, supports_check_mode=True, required_together=[("url", "token")], **checks))
    try:
        task(cluster)
    except Failure as failure:
        cluster.module.fail_json(msg=str(failure), **cluster.result)
    cluster.module.exit_json(**cluster.result)
