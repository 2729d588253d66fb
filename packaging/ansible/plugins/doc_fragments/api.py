class ModuleDocFragment:
    DOCUMENTATION = """
options:
  socket:
    description: The API socket of the node on which the task runs.
    type: path
    default: /run/akkaha/api.sock
notes:
  - Run the task as root on any one node.
  - It supports check mode and diff. Check mode does not show whether the cluster would accept the change.
"""
