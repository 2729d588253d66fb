---
# The variables of the play's hosts that were configured before this run.
akkaha_nodes: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('akkaha_was_member', 'defined') | list }}"

# Both describe the last result in akkaha_status.
akkaha_cluster: "{{ akkaha_status.stdout | default('{}', true) | from_json }}"
akkaha_has_joined: >-
  {{ not akkaha_cluster.stale | default(true)
     and (akkaha_cluster.nodes | items2dict('name', 'condition'))[akkaha_cluster.answeredBy]
     not in ['unknown', 'lost', 'offline'] }}
