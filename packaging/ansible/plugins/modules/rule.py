#!/usr/bin/python
DOCUMENTATION = """
module: rule
author: The AkkaHa authors
extends_documentation_fragment: akkaha.cluster.api
short_description: Manage an affinity rule
description: A rule keeps guests on one node, or on different nodes.
options:
  name: {description: The rule's name., type: str, required: true}
  state: {description: Whether it exists., type: str, choices: [present, absent], default: present}
  kind: {description: How the guests are placed., type: str, choices: [together, apart]}
  guests: {description: The names or ids of at least two managed guests., type: list, elements: str}
  strict: {description: Whether the rule holds even if a guest then cannot run., type: bool, default: true}
  allow_downtime: {description: Restart guests that must move and cannot migrate live., type: bool, default: false}
"""

EXAMPLES = """
- name: Keep the web servers apart
  akkaha.cluster.rule:
    name: web-apart
    kind: apart
    guests: [web01, web02]
"""

from ansible_collections.akkaha.cluster.plugins.module_utils.api import Failure, run


def replace(cluster, name, before, after):
    """The API does not overwrite a rule, so the old one is put back if the new one is refused."""
    if before:
        cluster.request("DELETE", "affinity", name)
    try:
        if after:
            cluster.request("PUT", "affinity", name, body=cluster.with_downtime(after))
    except Failure:
        if before:
            cluster.request("PUT", "affinity", name, body=cluster.with_downtime(before))
        raise


def task(cluster):
    params, name = cluster.params, cluster.params["name"]
    before, after = cluster.get("affinity").get(name), None
    if before:
        before["resources"].sort()
    if params["state"] == "present":
        after = {"kind": params["kind"], "strict": params["strict"], "resources": cluster.guest_ids(params["guests"])}
    cluster.converge(before, after, lambda: replace(cluster, name, before, after))


def main():
    run(task, {
        "name": {"required": True},
        "state": {"choices": ["present", "absent"], "default": "present"},
        "kind": {"choices": ["together", "apart"]},
        "guests": {"type": "list", "elements": "str"},
        "strict": {"type": "bool", "default": True},
        "allow_downtime": {"type": "bool", "default": False},
    }, required_if=[("state", "present", ["kind", "guests"])])


if __name__ == "__main__":
    main()
