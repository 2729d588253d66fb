# Run with: promtool test rules tests/config/prometheus-rules.yml
rule_files: [../../config/prometheus-rules.yml]
tests:
  - interval: 1m
    input_series:
      - series: akkaha_problem{job="akkaha", instance="a", kind="guest-paused", severity="critical", subject="vm:1", muted="false"}
        values: 1+0x15
      - series: akkaha_problem{job="akkaha", instance="b", kind="guest-paused", severity="critical", subject="vm:1", muted="false"}
        values: 1+0x15
      - series: akkaha_problem{job="akkaha", instance="a", kind="guest-paused", severity="critical", subject="vm:2", muted="true"}
        values: 1+0x15
      - series: akkaha_problem{job="akkaha", instance="a", kind="node-down", severity="warning", subject="pve3", muted="false"}
        values: 1+0x15
      - series: up{job="akkaha", instance="a"}
        values: 1+0x15 0+0x5
      - series: up{job="akkaha", instance="c"}
        values: 0+0x21
    alert_rule_test:
      - eval_time: 2m
        alertname: AkkaHaCritical
        exp_alerts:
          - exp_labels: { job: akkaha, kind: guest-paused, subject: "vm:1", severity: critical }
            exp_annotations: { summary: "vm:1: guest-paused. Run: akkaha problems" }
      - { eval_time: 9m, alertname: AkkaHaWarning, exp_alerts: [] }
      - eval_time: 11m
        alertname: AkkaHaWarning
        exp_alerts:
          - exp_labels: { job: akkaha, kind: node-down, subject: pve3, severity: warning }
            exp_annotations: { summary: "pve3: node-down. Run: akkaha problems" }
      - { eval_time: 15m, alertname: AkkaHaUnreachable, exp_alerts: [] }
      - eval_time: 18m
        alertname: AkkaHaUnreachable
        exp_alerts:
          - exp_labels: { job: akkaha, severity: critical }
            exp_annotations: { summary: No node of akkaha answers. }
