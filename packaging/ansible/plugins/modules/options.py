#!/usr/bin/python
DOCUMENTATION = """
module: options
author: The AkkaHa authors
extends_documentation_fragment: akkaha.cluster.api
short_description: Turn admission control and automatic protection on or off
description: Omitted options are kept.
options:
  admission_control: {description: Refuse changes that leave a guest without a failover target., type: bool}
  auto_protect: {description: Add suitable guests automatically., type: bool}
  auto_protect_after_seconds: {description: How long such a guest must have been running., type: int}
"""

EXAMPLES = """
- name: Keep the spare capacity
  akkaha.cluster.options:
    admission_control: true
"""

from ansible_collections.akkaha.cluster.plugins.module_utils.api import camel_case, run

OPTIONS = {"admission_control": {"type": "bool"}, "auto_protect": {"type": "bool"}, "auto_protect_after_seconds": {"type": "int"}}


def task(cluster):
    after = camel_case({name: cluster.params[name] for name in OPTIONS if cluster.params[name] is not None})
    current = cluster.get("cluster", "options")
    before = {name: current[name] for name in after}
    cluster.converge(before, after, lambda: cluster.request("PATCH", "cluster", "options", body=after))


def main():
    run(task, OPTIONS, required_one_of=[list(OPTIONS)])


if __name__ == "__main__":
    main()
