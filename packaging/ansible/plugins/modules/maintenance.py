#!/usr/bin/python
DOCUMENTATION = """
module: maintenance
author: The AkkaHa authors
extends_documentation_fragment: akkaha.cluster.api
short_description: Drain a node, or return it to service
description: A node in maintenance gets no guests, and its own migrate away.
options:
  node: {description: The node., type: str, required: true}
  enabled: {description: Whether it is in maintenance., type: bool, default: true}
  allow_downtime: {description: Restart guests that must move and cannot migrate live., type: bool, default: false}
  wait: {description: "Wait until it is empty, or online again.", type: bool, default: true}
  timeout: {description: The longest wait in seconds., type: int, default: 3600}
"""

EXAMPLES = """
- name: Drain this host
  akkaha.cluster.maintenance:
    node: "{{ inventory_hostname_short }}"
"""

from ansible_collections.akkaha.cluster.plugins.module_utils.api import WAIT_OPTIONS, Failure, run


def find_node(status, name):
    nodes = {node["name"]: node for node in status["nodes"]}
    if name not in nodes:
        raise Failure(f"{name} is not a cluster node; expected one of {', '.join(nodes)}.")
    return nodes[name]


def guests_left(cluster, status, name):
    # A migrating guest belongs to its target before it has left the source.
    def is_there(guest):
        return guest["node"] == name or (guest["actual"] == "migrating" and name in cluster.get("resources", guest["id"])["mayRunOn"])
    left = [guest["id"] for guest in status["resources"] if is_there(guest)]
    return left and f"{name} still has {', '.join(left)}. See: akkaha explain {left[0]}"


def task(cluster):
    name, after = cluster.params["node"], {"enabled": cluster.params["enabled"]}
    # A node that has just rebooted shows its maintenance only once it has rejoined.
    if not after["enabled"]:
        cluster.wait(lambda status: find_node(status, name)["condition"] in ("unknown", "lost", "offline") and f"{name} is not online")
    before = {"enabled": find_node(cluster.status(), name)["condition"] == "maintenance"}
    cluster.converge(before, after, lambda: cluster.request("PUT", "nodes", name, "maintenance", body=cluster.with_downtime(after)))
    if after["enabled"]:
        cluster.wait(lambda status: guests_left(cluster, status, name))


def main():
    run(task, {
        "node": {"required": True},
        "enabled": {"type": "bool", "default": True},
        "allow_downtime": {"type": "bool", "default": False},
        **WAIT_OPTIONS,
    })


if __name__ == "__main__":
    main()
