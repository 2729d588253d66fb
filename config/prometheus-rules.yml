# Alert rules for AkkaHa. Scrape all nodes of one cluster in a job whose name begins with "akkaha".
groups:
  - name: akkaha
    rules:
      - alert: AkkaHaCritical
        expr: max by (job, kind, subject) (akkaha_problem{severity="critical", muted="false"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.subject }}: {{ $labels.kind }}. Run: akkaha problems"
      # A planned reboot causes warnings for some minutes.
      - alert: AkkaHaWarning
        expr: max by (job, kind, subject) (akkaha_problem{severity="warning", muted="false"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.subject }}: {{ $labels.kind }}. Run: akkaha problems"
      - alert: AkkaHaUnreachable
        expr: max by (job) (up{job=~"akkaha.*"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No node of {{ $labels.job }} answers."
