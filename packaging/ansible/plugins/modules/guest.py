#!/usr/bin/python
DOCUMENTATION = """
module: guest
author: The AkkaHa authors
extends_documentation_fragment: akkaha.cluster.api
short_description: Add, change or remove a highly available guest
description: An existing domain or Proxmox guest is adopted while it runs. Otherwise the settings define a new guest.
options:
  name: {description: "The guest's name, or an id such as vm:100.", type: str, required: true}
  state:
    description: The requested state. C(present) keeps it. C(absent) stops managing the guest, which keeps running.
    type: str
    choices: [present, absent, started, stopped, disabled, ignored]
    default: present
  settings:
    description: Properties of the API's guest, in snake case. Omitted ones are kept, and null resets one.
    type: dict
    default: {}
  node: {description: The home of a guest that is added. It does not move a managed one., type: str}
  replicated: {description: Accept that a failover to a ZFS replica loses data., type: bool, default: false}
  force: {description: Override admission control., type: bool, default: false}
  allow_downtime: {description: Restart guests that must move and cannot migrate live., type: bool, default: false}
  wait: {description: Wait until the guest has started or stopped., type: bool, default: true}
  timeout: {description: The longest wait in seconds., type: int, default: 3600}
"""

EXAMPLES = """
- name: Protect the web server
  akkaha.cluster.guest:
    name: web01
    state: started
    settings: {priority: 10, boot_order: 2, after: [db01]}
"""

RETURN = """
id: {description: The guest's id., type: str, returned: if the guest is managed}
"""

import re
from itertools import count

from ansible_collections.akkaha.cluster.plugins.module_utils.api import WAIT_OPTIONS, Failure, camel_case, run

FIRST_NUMBER = 100

# The API omits these while they have their defaults.
OMITTED = {
    "priority": 0, "expendable": False, "rebalance": True, "onShutdown": "restart",
    "startTimeoutSeconds": None, "stopTimeoutSeconds": None, "rpoSeconds": None,
}


def merged(current, wanted):
    if isinstance(current, dict) and isinstance(wanted, dict):
        return {**current, **{key: merged(current.get(key), value) for key, value in wanted.items()}}
    if isinstance(current, list) and isinstance(wanted, list) and len(current) == len(wanted):
        kept = [merged(*pair) for pair in zip(current, wanted)]
        # A replaced disk must not inherit the format of the old one.
        return kept if kept == current else wanted
    return wanted


def view(resource):
    guest = resource["guest"]
    return {**OMITTED, **guest, "after": sorted(guest["after"]), "state": resource["requested"]}


def find_unmanaged(cluster, unmanaged):
    name, node = cluster.params["name"], cluster.params["node"]
    copies = [each for each in unmanaged if name in (each["found"]["name"], each["found"]["id"])]
    chosen = [each for each in copies if each["running"]] or [each for each in copies if node in (None, each["found"]["node"])]
    if len(chosen) != 1:
        where = ", ".join(each["found"]["node"] for each in copies) or "no node"
        raise Failure(f"{name} was found on {where}. Choose one with 'node', or define a new guest with 'settings.disks'.")
    if chosen[0]["found"]["obstacle"]:
        raise Failure(f"{name} cannot be added. {chosen[0]['found']['obstacle']}")
    if not chosen[0]["running"] and not node and not all(each["reachable"] for each in cluster.status()["nodes"]):
        raise Failure(f"An unreachable node may run {name}. If you are sure that none does, set 'node'.")
    return chosen[0]["found"], chosen[0]["running"]


def free_id(cluster, unmanaged):
    guests = cluster.status()["resources"] + [each["found"] for each in unmanaged]
    taken = {int(guest["id"].partition(":")[2]) for guest in guests if guest["id"]}
    return f"vm:{next(number for number in count(FIRST_NUMBER) if number not in taken)}"


def add(cluster, settings):
    params, unmanaged = cluster.params, cluster.get("unmanaged")
    if "disks" in settings:
        is_id = re.fullmatch(r"(vm|ct):\d+", params["name"])
        body = {"id": params["name"] if is_id else None, "guest": {"name": "" if is_id else params["name"]},
                "node": params["node"], "requested": "started"}
    else:
        found, is_running = find_unmanaged(cluster, unmanaged)
        body = {"id": found["id"], "guest": found["guest"], "node": found["node"], "takeOver": True,
                "requested": "started" if is_running else "stopped"}
    body.update(id=body["id"] or free_id(cluster, unmanaged), force=params["force"], replicated=params["replicated"])
    body["guest"].update({key: value for key, value in settings.items() if value is not None})
    if params["state"] != "present":
        body["requested"] = params["state"]
    after = {**body["guest"], "state": body["requested"]}
    cluster.converge(None, after, lambda: cluster.request("POST", "resources", body=body))
    return body["id"]


def update(cluster, guest_id, settings):
    state, force = cluster.params["state"], cluster.params["force"]
    resource = cluster.get("resources", guest_id)
    before = view(resource)
    after = merged(before, settings if state == "present" else {**settings, "state": state})
    patch = {key: value for key, value in settings.items() if key not in before or after[key] != before[key]}

    def change():
        if patch:
            body = cluster.with_downtime(patch)
            cluster.request("PATCH", "resources", guest_id, body=body, digest=resource["digest"], force=force)
            cluster.result["changed"] = True
        if state not in ("present", before["state"]):
            cluster.request("PUT", "resources", guest_id, "state", body={"requested": state, "force": force})
        # The cluster fills in defaults and completes paths, so the result may equal what it had.
        after.update(view(cluster.get("resources", guest_id)))

    cluster.converge(before, after, change)


def pending(status, guest_id, state):
    for guest in status["resources"]:
        if guest["id"] == guest_id and guest["actual"] == "error":
            raise Failure(f"{guest_id} is in error: {guest['reason']}. Fix the cause, then run: akkaha clear {guest_id}")
        if guest["id"] == guest_id and guest["actual"] != state:
            return f"{guest_id} is in the state {guest['actual']}. See: akkaha explain {guest_id}"
    return None


def task(cluster):
    state, settings = cluster.params["state"], camel_case(cluster.params["settings"])
    guest_id = cluster.find_guest(cluster.params["name"])
    if state == "absent":
        before = guest_id and view(cluster.get("resources", guest_id))
        cluster.converge(before, None, lambda: cluster.request("DELETE", "resources", guest_id))
        return
    if settings.get("after"):
        settings["after"] = cluster.guest_ids(settings["after"])
    if guest_id:
        update(cluster, guest_id, settings)
    else:
        guest_id = add(cluster, settings)
    cluster.result["id"] = guest_id
    if state in ("started", "stopped"):
        cluster.wait(lambda status: pending(status, guest_id, state))


def main():
    run(task, {
        "name": {"required": True},
        "state": {"choices": ["present", "absent", "started", "stopped", "disabled", "ignored"], "default": "present"},
        "settings": {"type": "dict", "default": {}},
        "node": {},
        "replicated": {"type": "bool", "default": False},
        "force": {"type": "bool", "default": False},
        "allow_downtime": {"type": "bool", "default": False},
        **WAIT_OPTIONS,
    })


if __name__ == "__main__":
    main()
