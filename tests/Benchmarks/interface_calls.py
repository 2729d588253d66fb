"""What 'interfaces' times. Each list leaves the lab as it has found it. LAB is the lab's directory, and OTHER a
node that does not run vm:100."""

COMMANDS = """
status
status --json
problems
events
explain vm:100
plan --fail pve2
storage status
resource list
resource show vm:100
doctor
certificate list
api token create bench --role viewer --for 1h
api token list
api token revoke bench
problems mute no-room --for 1h
problems unmute no-room
add
add vm:99999 --disk lab:LAB/shared/spare.raw --memory-mib 16 --state stopped
set vm:99999 --name spare
prefer vm:99999 pve2
remove vm:99999
stop vm:100 --wait
start vm:100 --wait
restart vm:100 --wait
relocate vm:100 OTHER --wait
group add bench pve1 pve2
group set bench pve1 pve3
group list
group remove bench
affinity add bench apart vm:101 vm:102 --soft
affinity list
affinity remove bench
rebalance
rolling status
node check
cluster show
cluster set --admission-control off
cluster shutdown --dry-run
shutdown-policy migrate
fence status
fence test
fence history
quorum status
state backup LAB/backup
state verify LAB/backup
drill times
drill list
drill schedule
drill export LAB/reports
""".strip().splitlines()

ROUTES = """
GET /health
GET /metrics
GET /v1/session
GET /v1/status
GET /v1/nodes
GET /v1/resources
GET /v1/resources/vm:100
GET /v1/resources/vm:100/explain
GET /v1/definitions
GET /v1/found
GET /v1/unmanaged
GET /v1/plan?fail=pve2
GET /v1/history
GET /v1/events
GET /v1/outages
GET /v1/recovery-times
GET /v1/recovery-times/markdown
GET /v1/storages
GET /v1/quorum
GET /v1/activity
GET /v1/protection
GET /v1/problems
GET /v1/checklist
GET /v1/rebalance
GET /v1/rolling
GET /v1/certificates
GET /v1/fencing/test
POST /v1/fencing/test {}
PUT /v1/shutdown-policy {"policy": "migrate"}
GET /v1/cluster/options
PATCH /v1/cluster/options {"admissionControl": false}
GET /v1/cluster/shutdown
POST /v1/cluster/shutdown/plan {}
POST /v1/resources {"id": "vm:99998", "requested": "stopped", "guest": {"memoryMib": 16, "disks": [SPARE]}}
PATCH /v1/resources/vm:99998 {"name": "spare"}
PUT /v1/resources/vm:99998/state {"requested": "disabled"}
DELETE /v1/resources/vm:99998
POST /v1/resources/vm:100/relocate {"target": "OTHER"}
POST /v1/resources/vm:100/restart {}
PUT /v1/groups/bench {"nodes": {"pve1": 1}}
GET /v1/groups
DELETE /v1/groups/bench
PUT /v1/affinity/bench {"kind": "apart", "strict": false, "resources": ["vm:101", "vm:102"]}
GET /v1/affinity
DELETE /v1/affinity/bench
GET /v1/drills
PUT /v1/drills/schedules/power-off/pve2 {"cron": "0 3 1 1 *"}
GET /v1/drills/schedules
DELETE /v1/drills/schedules/power-off/pve2
GET /v1/rehearsals
GET /v1/rehearsals/schedules
POST /v1/problems/mute {"kind": "no-room", "seconds": 1}
POST /v1/tokens {"name": "bench", "role": "viewer", "seconds": 3600}
GET /v1/tokens
DELETE /v1/tokens/bench
""".replace("SPARE", '{"storage": "lab", "path": "LAB/shared/spare.raw"}').strip().splitlines()

VIEWS = "protection nodes rules what-if drills rehearsals history guest/vm:100 edit/vm:100 add overview".split()

# The other commands and routes, by the reason why they are not timed here. A command stands for its subcommands too.
NOT_TIMED = {
    "acts on one host or on files, whatever the cluster's size": """
        setup, guard, proxmox watchdog, import, certificate authority, certificate issue, api user, alerts test,
        storage format-heartbeat, console, node run, config, completion, shell, lab, simulate""",
    "needs another manager": "assess, proxmox, pacemaker",
    "changes nodes, votes or keys, and lasts as long as their timeouts and moves": """
        certificate renew, certificate revoke, maintenance, rolling, node, cluster, disarm, arm, fence, voter,
        quorum expected, state restore, PUT /v1/armed, POST /v1/cluster/shutdown, DELETE /v1/cluster/shutdown,
        PUT /v1/nodes/{name}/maintenance, POST /v1/nodes/{name}/leave, POST /v1/nodes/{name}/stay,
        POST /v1/nodes/{name}/release, POST /v1/nodes/{name}/replace, PUT /v1/nodes/{name}/power,
        POST /v1/nodes/{name}/approve-fencing, POST /v1/nodes/{name}/confirm-off, POST /v1/quorum/init,
        POST /v1/quorum/expected, PUT /v1/quorum/voters/{name}, DELETE /v1/quorum/voters/{name},
        POST /v1/quorum/voters/{name}/replace, POST /v1/rebalance, POST /v1/rolling, POST /v1/rolling/stop,
        POST /v1/certificates/revoke""",
    "needs QEMU, and has the benchmark 'migration'": "migrate, POST /v1/resources/{id}/migrate",
    "needs a failure": "clear, thaw, POST /v1/resources/{id}/clear, POST /v1/resources/{id}/thaw",
    "runs or needs a drill, which reports its own times": """
        drill, GET /v1/drills/{drill}, GET /v1/drills/{drill}/markdown, POST /v1/drills, POST /v1/drills/canary,
        POST /v1/drills/stop, POST /v1/rehearsals, GET /v1/rehearsals/{drill}/screenshots/{node}/{id},
        POST /v1/rehearsals/schedules, DELETE /v1/rehearsals/schedules/{id}""",
    "does not end": "GET /v1/events/stream",
}
