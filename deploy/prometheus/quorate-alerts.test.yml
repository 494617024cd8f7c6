# Run by scripts/lint with: promtool test rules quorate-alerts.test.yml
# Each test lists every alert that fires within its hour. The end-to-end tests add series scraped from real clusters.
rule_files: [quorate-alerts.yml]
evaluation_interval: 30s
tests:
  - name: a healthy cluster with one quorum replica and the lease that init writes
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_lease_time_seconds{job="a",instance="q1"}', values: 3x60}
      - {series: 'quorate_lease_margin_seconds{job="a",node="n1"}', values: 2.2x60}
      - {series: 'quorate_failsafe_replicas{job="a",node="n1"}', values: 1x60}
      - {series: 'quorate_service_health{job="a",instance="s1",service="web",health="ok"}', values: 1x60}
      - {series: 'quorate_service_health{job="a",instance="s1",service="spare",health="ok"}', values: 0x60}
      - {series: 'quorate_service_health{job="a",instance="s1",service="spare",health="off"}', values: 1x60}
      - {series: 'quorate_services{job="a",state="stopped"}', values: 1x60}
      - {series: 'quorate_server_problem{job="a",severity="note"}', values: 1x60}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples: []

  - name: clusters with the shortest and the longest lease
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_lease_time_seconds{job="a"}', values: 0.2x60}
      - {series: 'quorate_lease_margin_seconds{job="a",node="n1"}', values: 0.15x60}
      - {series: 'quorate_lease_time_seconds{job="b"}', values: 600x60}
      - {series: 'quorate_lease_margin_seconds{job="b",node="n1"}', values: 480x60}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples: []

  - name: relocations, a planned reboot and one quick failover
    interval: 1m
    input_series:
      - {series: 'quorate_server_problem{job="a",severity="down"}', values: _x20 1x4 stale}
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_transitions_total{job="a",service="web",to="starting"}', values: 0+1x60}
      - {series: 'quorate_nodes{job="a",state="lost"}', values: 0x10 1 0x48}
      - {series: 'quorate_service_health{job="a",instance="s1",service="web",health="ok"}', values: 1x10 0 1x48}
      - {series: 'quorate_service_health{job="a",instance="s1",service="web",health="unknown"}', values: 0x10 1 0x48}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples: []

  - name: one scheduler without the database
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_service_health{job="a",instance="s1",service="web",health="ok"}', values: 1x60}
      - {series: 'quorate_service_health{job="a",instance="s2",service="web",health="ok"}', values: 0x60}
      - {series: 'quorate_service_health{job="a",instance="s2",service="web",health="unknown"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s2",state="fresh"}', values: 0x60}
      - {series: 'quorate_status_age_seconds{job="a",instance="s2"}', values: 0+60x60}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="SchedulerWithoutConfirmation",job="a"}', value: 1}

  - name: a lost owner whose fencing fails
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_service_health{job="a",instance="s1",service="web",health="ok"}', values: 1x10 0x49}
      - {series: 'quorate_service_health{job="a",instance="s1",service="web",health="unknown"}', values: 0x10 1x49}
      - {series: 'quorate_service_health{job="a",instance="s1",service="mail",health="ok"}', values: 1x60}
      - {series: 'quorate_finding{job="a",code="service-unknown",subject="web",severity="critical"}', values: _x10 1x49}
      - {series: 'quorate_finding{job="a",code="node-lost",subject="n1",severity="critical"}', values: _x10 1x49}
      - {series: 'quorate_fence_warnings{job="a"}', values: 1x60}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="ServiceDown",job="a",service="web"}', value: 1}
          - {labels: '{alertname="NodeLostAndNotFenced",job="a"}', value: 1}
          - {labels: '{alertname="FenceDeviceDown",job="a"}', value: 1}

  - name: broken services
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_service_health{job="a",instance="s1",service="web",health="ok"}', values: 0x60}
      - {series: 'quorate_service_health{job="a",instance="s1",service="web",health="down"}', values: 1x60}
      - {series: 'quorate_finding{job="a",code="service-down",subject="web",severity="critical"}', values: 1x60}
      - {series: 'quorate_finding{job="a",code="service-degraded",subject="mail",severity="warning"}', values: 1x60}
      - {series: 'quorate_services{job="a",state="failed"}', values: 1x60}
      - {series: 'quorate_transitions_total{job="a",service="batch",to="recoverable"}', values: 0+1x60}
      - {series: 'quorate_agent_duration_seconds_count{job="a",outcome="timed_out"}', values: 0x10 1x49}
      - {series: 'quorate_messages_raised_total{job="a",number="1230"}', values: 0x10 1x49}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="ServiceDown",job="a",service="web"}', value: 1}
          - {labels: '{alertname="ServiceDegraded",job="a",service="mail"}', value: 1}
          - {labels: '{alertname="ServiceFailed",job="a"}', value: 1}
          - {labels: '{alertname="ServiceFlaps",job="a",service="batch"}', value: 1}
          - {labels: '{alertname="AgentTimesOut",job="a"}', value: 1}
          - {labels: '{alertname="UrgentMessage",job="a"}', value: 1}

  - name: late heartbeats
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_lease_time_seconds{job="a"}', values: 3x60}
      - {series: 'quorate_lease_margin_seconds{job="a",node="n1"}', values: 0.9x60}
      - {series: 'quorate_lease_margin_seconds{job="a",node="n2"}', values: 2.4x60}
      - {series: 'quorate_node_flapping{job="a",node="n1"}', values: 1x60}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="LeaseRunsLow",job="a",node="n1"}', value: 1}
          - {labels: '{alertname="NodeFlapping",job="a",node="n1"}', value: 1}

  - name: lost quorum beside a healthy cluster
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_quorate{job="b"}', values: 1x10 0x49}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="ClusterNotQuorate",job="b"}', value: 1}

  - name: a cluster that disappears beside a healthy one
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_quorate{job="b"}', values: 1x10 stale}
      - {series: 'quorate_status_freshness{job="b",state="fresh"}', values: 1x10 stale}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QuorumUnknown",job="b"}', value: 1}
          - {labels: '{alertname="SchedulersDown",job="b"}', value: 1}

  - name: nothing is scraped
    interval: 1m
    input_series:
      - {series: 'up{job="a"}', values: 0x60}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QuorumUnknown"}', value: 1}
          - {labels: '{alertname="SchedulersDown"}', value: 1}

  - name: a database outage
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a"}', values: 1x10 stale}
      - {series: 'quorate_status_freshness{job="a",state="fresh"}', values: 1x10 0x49}
      - {series: 'quorate_failsafe{job="a"}', values: 0x10 1x49}
      - {series: 'quorate_service_health{job="a",instance="s1",service="web",health="ok"}', values: 1x10 0x49}
      - {series: 'quorate_service_health{job="a",instance="s1",service="web",health="unknown"}', values: 0x10 1x49}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QuorumUnknown",job="a"}', value: 1}
          - {labels: '{alertname="StatusUnconfirmed",job="a"}', value: 1}
          - {labels: '{alertname="FailsafeIsActive",job="a"}', value: 1}

  - name: a lost server
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_finding{job="a",code="control-plane-silent",subject="n2",severity="warning"}', values: 1x60}
      - {series: 'quorate_server_problem{job="a",severity="warning"}', values: 1x60}
      - {series: 'quorate_lease_time_seconds{job="a",instance="q1"}', values: 3x60}
      - {series: 'quorate_lease_time_seconds{job="a",instance="q2"}', values: 3x10 stale}
      - {series: 'quorate_failsafe_replicas{job="a",node="n1"}', values: 2x10 1x49}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="RedundancyLost",job="a"}', value: 1}
          - {labels: '{alertname="ServerNeedsAttention",job="a"}', value: 1}
          - {labels: '{alertname="FailsafeLacksReplicas",job="a",node="n1"}', value: 1}

  - name: a stalled bus
    interval: 1m
    input_series:
      - {series: 'quorate_quorate{job="a",instance="q1"}', values: 1x60}
      - {series: 'quorate_status_freshness{job="a",instance="s1",state="fresh"}', values: 1x60}
      - {series: 'quorate_outbox_age_seconds{job="a"}', values: 0+60x60}
      - {series: 'quorate_outbox_waiting{job="a"}', values: 0+100x60}
      - {series: 'quorate_queue_depth{job="a"}', values: 0+50x60}
      - {series: 'quorate_messages_parked{job="a"}', values: 0x10 1x49}
    promql_expr_test:
      - expr: group by (alertname, job, service, node) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="OutboxStandsStill",job="a"}', value: 1}
          - {labels: '{alertname="OutboxGrows",job="a"}', value: 1}
          - {labels: '{alertname="QueueIsNotRead",job="a"}', value: 1}
          - {labels: '{alertname="MessagesParked",job="a"}', value: 1}
