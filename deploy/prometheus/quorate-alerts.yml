# Prometheus alert rules for Quorate. Add this file to rule_files, and scrape every process of a cluster in one job.
# A rule pages for an outage. While a scheduler can judge that, the rule takes the severity of its finding.
# The rules need no adjustment to the lease time or the size of the cluster. See monitoring.md and runbooks.md in the manual.
groups:
  - name: quorate-services
    rules:
      - alert: ServiceDown
        expr: >-
          max by (job, service) (label_replace(
          quorate_finding{code=~"service-.+",code!="service-failed",severity="critical"}, "service", "$1", "subject", "(.+)"))
        for: 15s
        labels: {severity: page}
        annotations: {summary: "{{ $labels.service }} is down and not being recovered. See `quorate why {{ $labels.service }}`."}
      - alert: ServiceDegraded
        expr: >-
          max by (job, service) (label_replace(quorate_finding{code=~"service-.+",severity="warning"}, "service", "$1", "subject", "(.+)"))
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.service }} needs attention. See `quorate why {{ $labels.service }}`."}
      - alert: ServiceFailed
        expr: max by (job) (quorate_services{state="failed"}) > 0
        for: 30s
        labels: {severity: page}
        annotations: {summary: "The stop of a service was not verified. See `quorate status` and `quorate why SERVICE`."}
      - alert: ServiceFlaps
        expr: sum by (job, service) (increase(quorate_transitions_total{to="recoverable"}[15m])) > 3
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.service }} fails repeatedly. See `quorate history {{ $labels.service }}`."}
      - alert: AgentTimesOut
        expr: sum by (job, type, action) (increase(quorate_agent_duration_seconds_count{outcome=~"timed_out|signalled"}[10m])) > 0
        labels: {severity: ticket}
        annotations: {summary: "A resource of type {{ $labels.type }} hangs, or the timeout of {{ $labels.action }} is too short."}

  - name: quorate-nodes
    rules:
      - alert: ClusterNotQuorate
        expr: max by (job) (quorate_quorate) == 0
        for: 20s
        labels: {severity: page}
        annotations: {summary: "Quorum is lost, and services stop. See `quorate status`."}
      - alert: NodeLostAndNotFenced
        expr: max by (job) (quorate_finding{code="node-lost",severity="critical"})
        for: 15s
        labels: {severity: page}
        annotations: {summary: "The services of a lost node wait for fencing. See `quorate fence log`."}
      - alert: NodeFlapping
        expr: max by (job, node) (quorate_node_flapping) > 0
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.node }} is lost repeatedly. See `quorate events`, and check its network, power and load."}
      - alert: FenceDeviceDown
        expr: max by (job) (quorate_fence_warnings) > 0
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "A fence device fails its check, so a recovery may stall. `quorate status` shows the error."}
      # Heartbeats keep about four fifths of a lease in reserve.
      - alert: LeaseRunsLow
        expr: >-
          min by (job, node) (quorate_lease_margin_seconds)
          < on (job) group_left () min by (job) (quorate_lease_time_seconds) / 3
        for: 20s
        labels: {severity: ticket}
        annotations: {summary: "Heartbeats of {{ $labels.node }} are late, and its services may stop. Check the network and its load."}

  - name: quorate-control-plane
    rules:
      # The first part of these two rules names the cluster; the second remains when no cluster is scraped at all.
      - alert: QuorumUnknown
        expr: >-
          (max by (job) (max_over_time(quorate_quorate[1d])) unless max by (job) (quorate_quorate))
          or on () absent(quorate_quorate)
        for: 30s
        labels: {severity: page}
        annotations: {summary: "No quorum replica can be scraped, or none can use the database. See `quorate status`."}
      - alert: SchedulersDown
        expr: >-
          (max by (job) (max_over_time(quorate_status_freshness[1d])) unless max by (job) (quorate_status_freshness))
          or on () absent(quorate_status_freshness)
        for: 30s
        labels: {severity: page}
        annotations: {summary: "No scheduler can be scraped. Without one, no service is recovered."}
      - alert: StatusUnconfirmed
        expr: max by (job) (quorate_status_freshness{state="fresh"}) == 0
        for: 30s
        labels: {severity: page}
        annotations: {summary: "The health of all services is unknown. `quorate status` shows the control plane."}
      - alert: SchedulerWithoutConfirmation
        expr: quorate_status_age_seconds > 300
        labels: {severity: ticket}
        annotations: {summary: "Check the connections of {{ $labels.instance }} to the broker and the database."}
      - alert: RedundancyLost
        expr: max by (job, code, subject) (quorate_finding{code=~"control-plane-.+|node-(lost|offline|drained)",severity="warning"})
        for: 1m
        labels: {severity: ticket}
        annotations: {summary: "One more failure may stop recovery. `quorate status` names the cause."}
      - alert: ServerNeedsAttention
        expr: max by (job, server, kind) (quorate_server_problem{severity="warning"}) == 1
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "A server has a problem such as low disk space or an expiring certificate. See `quorate status`."}
      - alert: FailsafeIsActive
        expr: max by (job) (quorate_failsafe) == 1
        for: 1m
        labels: {severity: page}
        annotations: {summary: "Lease renewals are not committed. Services keep running, but recovery needs the database."}
      # A cluster with a single quorum replica cannot have two. Remove this rule if you turn failsafe off.
      - alert: FailsafeLacksReplicas
        expr: >-
          min by (job, node) (quorate_failsafe_replicas)
          < on (job) group_left () clamp_max(count by (job) (max_over_time(quorate_lease_time_seconds[1d])), 2)
        for: 10m
        labels: {severity: ticket}
        annotations: {summary: "Few replicas can extend the lease of {{ $labels.node }}. With none, a database outage stops its services."}
      # Two copies of a service, or lost commits.
      - alert: UrgentMessage
        expr: sum by (job, number, component) (increase(quorate_messages_raised_total{number=~"1124|1125|1130|1230"}[5m])) > 0
        labels: {severity: page}
        annotations: {summary: "See `quorate explain {{ $labels.number }}`."}
      - alert: OutboxStandsStill
        expr: max by (job, outbox) (quorate_outbox_age_seconds) > 30
        for: 30s
        labels: {severity: page}
        annotations: {summary: "Operations do not reach the nodes. Check the broker."}
      - alert: OutboxGrows
        expr: max by (job, outbox) (quorate_outbox_waiting) > 1000
        for: 2m
        labels: {severity: ticket}
        annotations: {summary: "A backlog of unsent messages delays recovery. Check the broker."}
      - alert: QueueIsNotRead
        expr: max by (job, queue) (quorate_queue_depth) > 500
        for: 1m
        labels: {severity: ticket}
        annotations: {summary: "Check the process that consumes {{ $labels.queue }}. See `quorate queues`."}
      - alert: MessagesParked
        expr: max by (job, queue) (quorate_messages_parked) > 0
        for: 1m
        labels: {severity: ticket}
        annotations: {summary: "Messages could not be processed. Running services are not affected. See `quorate queues`."}
