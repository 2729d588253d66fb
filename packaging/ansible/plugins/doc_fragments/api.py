class ModuleDocFragment:
    DOCUMENTATION = """
options:
  socket:
    description: The API socket of the node on which the task runs.
    type: path
    default: /run/akkaha/api.sock
  url:
    description: The API of any node, such as C(https://10.0.0.1:4480), instead of the socket.
    type: str
  token:
    description: An API token from C(akkaha api token create). Required with I(url).
    type: str
  ca_path:
    description: The cluster's C(ca.pem), on the host that runs the task. By default the system's authorities are used.
    type: path
notes:
  - Run the task as root on any one node, or anywhere with I(url) and I(token).
  - It supports check mode and diff. Check mode does not show whether the cluster would accept the change.
"""
