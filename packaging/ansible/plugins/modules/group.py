#!/usr/bin/python
DOCUMENTATION = """
module: group
author: The AkkaHa authors
extends_documentation_fragment: akkaha.cluster.api
short_description: Manage a group of nodes
description: Guests prefer the nodes of their group, are restricted to them, or avoid them.
options:
  name: {description: The group's name., type: str, required: true}
  state: {description: Whether it exists., type: str, choices: [present, absent], default: present}
  nodes: {description: Its nodes with their priorities. The lowest number is preferred., type: dict}
  avoid: {description: Whether its guests prefer all other nodes instead., type: bool, default: false}
  restricted: {description: Whether its guests run only where they prefer to., type: bool, default: false}
  failback: {description: Whether its guests return to a preferred node., type: bool, default: false}
  allow_downtime: {description: Restart guests that must move and cannot migrate live., type: bool, default: false}
"""

EXAMPLES = """
- name: Prefer the fast hosts
  akkaha.cluster.group:
    name: fast
    nodes: {pve1: 1, pve2: 2}
"""

from ansible_collections.akkaha.cluster.plugins.module_utils.api import Failure, run


def task(cluster):
    params, name = cluster.params, cluster.params["name"]
    before = cluster.get("groups").get(name)
    if params["state"] == "absent":
        cluster.converge(before, None, lambda: cluster.request("DELETE", "groups", name))
        return
    try:
        # A template yields text.
        nodes = {node: int(str(priority)) for node, priority in params["nodes"].items()}
    except ValueError as error:
        raise Failure(f"The priorities of group {name} must be whole numbers.") from error
    after = {"nodes": nodes, "restricted": params["restricted"], "failback": params["failback"]}
    # The API omits the default.
    if params["avoid"]:
        after["avoid"] = True
    cluster.converge(before, after, lambda: cluster.request("PUT", "groups", name, body=cluster.with_downtime(after)))


def main():
    run(task, {
        "name": {"required": True},
        "state": {"choices": ["present", "absent"], "default": "present"},
        "nodes": {"type": "dict"},
        "avoid": {"type": "bool", "default": False},
        "restricted": {"type": "bool", "default": False},
        "failback": {"type": "bool", "default": False},
        "allow_downtime": {"type": "bool", "default": False},
    }, required_if=[("state", "present", ["nodes"])])


if __name__ == "__main__":
    main()
