# promtool test rules: each alert fires when it should, when it should, and not otherwise.
rule_files: [../../../share/prometheus-rules.yml]
evaluation_interval: 30s
tests:
  - name: nobody exports anything
    interval: 1m
    input_series: []
    alert_rule_test:
      - {eval_time: 4m, alertname: RabbitmqUnmonitored}
      - eval_time: 6m
        alertname: RabbitmqUnmonitored
        exp_alerts: [{exp_labels: {severity: critical}, exp_annotations: {
            summary: rmqha monitors no RabbitMQ cluster,
            description: "Prometheus has no metrics from rmqha. Check that \"rmqha monitor serve\" is running and is scraped."}}]

  - name: a healthy cluster has no alert
    interval: 1m
    input_series:
      - {series: 'rmqha_up{cluster="a"}', values: 1x400}
      - {series: 'rmqha_status{cluster="a"}', values: 0x400}
      - {series: 'rmqha_last_run_timestamp_seconds{cluster="a"}', values: 0+60x400}
      - {series: 'rmqha_node_state{cluster="a",node="r1",state="running"}', values: 1x400}
      - {series: 'rmqha_node_state{cluster="a",node="r1",state="down"}', values: 0x400}
      - {series: 'rmqha_node_state{cluster="a",node="r1",state="draining"}', values: 0x400}
      - {series: 'rmqha_node_state{cluster="a",node="r1",state="unreachable"}', values: 0x400}
      - {series: 'rmqha_node_uptime_seconds{cluster="a",node="r1"}', values: 0+60x400}
      - {series: 'rmqha_node_memory_alarm{cluster="a",node="r1"}', values: 0x400}
      - {series: 'rmqha_node_disk_alarm{cluster="a",node="r1"}', values: 0x400}
      - {series: 'rmqha_node_memory_used_bytes{cluster="a",node="r1"}', values: 84x400}
      - {series: 'rmqha_node_memory_limit_bytes{cluster="a",node="r1"}', values: 100x400}
      - {series: 'rmqha_node_disk_free_bytes{cluster="a",node="r1"}', values: 1000x400}
      - {series: 'rmqha_node_disk_limit_bytes{cluster="a",node="r1"}', values: 50x400}
      - {series: 'rmqha_node_file_descriptors_used{cluster="a",node="r1"}', values: 84x400}
      - {series: 'rmqha_node_file_descriptors_limit{cluster="a",node="r1"}', values: 100x400}
      - {series: 'rmqha_node_certificate_days_left{cluster="a",node="r1",protocol="amqp"}', values: 30x400}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 5h, exp_samples: []}

  - name: the exporter collects no more
    interval: 1m
    input_series: [{series: 'rmqha_last_run_timestamp_seconds{cluster="a"}', values: 0x20}]
    alert_rule_test:
      - {eval_time: 5m, alertname: RabbitmqMonitoringStuck}
      - eval_time: 6m
        alertname: RabbitmqMonitoringStuck
        exp_alerts: [{exp_labels: {severity: warning, cluster: a}, exp_annotations: {
            summary: rmqha has not checked a for 6m 0s, description: The exporter returns metrics that old. Check its log.}}]

  - name: a cluster out of reach has one alert, and none for each node
    interval: 30s
    input_series:
      - {series: 'rmqha_up{cluster="a"}', values: 0x20}
      - {series: 'rmqha_status{cluster="a"}', values: 3x20}
      - {series: 'rmqha_node_state{cluster="a",node="r1",state="down"}', values: 1x20}
      - {series: 'rmqha_node_state{cluster="a",node="r2",state="unreachable"}', values: 1x20}
      - {series: 'rmqha_node_memory_alarm{cluster="a",node="r1"}', values: 1x20}
      - {series: 'rmqha_node_disk_alarm{cluster="a",node="r1"}', values: 1x20}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 30s, exp_samples: []}
      - expr: count by (alertname, cluster, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="RabbitmqClusterUnreachable",cluster="a",severity="critical"}', value: 1}]

  - name: one of the clusters is not wholly known
    interval: 1m
    input_series:
      - {series: 'rmqha_up{cluster="a"}', values: 1x20}
      - {series: 'rmqha_status{cluster="a"}', values: 3x20}
      - {series: 'rmqha_up{cluster="b"}', values: 1x20}
      - {series: 'rmqha_status{cluster="b"}', values: 2x20}
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{labels: '{alertname="RabbitmqNotFullyKnown",cluster="a"}', value: 1}]

  - name: nodes go down, fall silent, are cut off, are left in maintenance
    interval: 1m
    input_series:
      - {series: 'rmqha_up{cluster="a"}', values: 1x100}
      - {series: 'rmqha_node_state{cluster="a",node="r1",state="down"}', values: 0x4 1x5 0x90}
      - {series: 'rmqha_node_state{cluster="a",node="r2",state="silent"}', values: 0x4 1x94}
      - {series: 'rmqha_node_state{cluster="a",node="r3",state="unreachable"}', values: 1x100}
      - {series: 'rmqha_node_state{cluster="a",node="r4",state="draining"}', values: 1x100}
    alert_rule_test:
      - {eval_time: 5m, alertname: RabbitmqNodeDown}
      - eval_time: 6m30s
        alertname: RabbitmqNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a, node: r1, state: down}
            exp_annotations: {summary: r1 of a is down, description: "Down means not running; silent means running but not answering, as when frozen or overloaded. Check its log, then run \"rmqha failover recover r1\"."}
          - exp_labels: {severity: critical, cluster: a, node: r2, state: silent}
            exp_annotations: {summary: r2 of a is silent, description: "Down means not running; silent means running but not answering, as when frozen or overloaded. Check its log, then run \"rmqha failover recover r2\"."}
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="RabbitmqNodeDown",node="r2"}', value: 1}
          - {labels: '{alertname="RabbitmqNodeUnreachable",node="r3"}', value: 1}
      - {expr: 'count(ALERTS{alertname="RabbitmqNodeLeftInMaintenance",alertstate="firing"})', eval_time: 59m, exp_samples: []}
      - expr: count(ALERTS{alertname="RabbitmqNodeLeftInMaintenance",alertstate="firing"})
        eval_time: 61m
        exp_samples: [{value: 1}]

  - name: a node that restarts twice in half an hour
    interval: 1m
    input_series:
      - {series: 'rmqha_node_uptime_seconds{cluster="a",node="r1"}', values: 1000+60x9 0+60x9 0+60x40}
      - {series: 'rmqha_node_uptime_seconds{cluster="a",node="r2"}', values: 1000+60x9 0+60x50}
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="RabbitmqNodeFlapping"})
        eval_time: 25m
        exp_samples: [{labels: '{node="r1"}', value: 1}]
      - {expr: 'ALERTS{alertname="RabbitmqNodeFlapping"}', eval_time: 55m, exp_samples: []}

  - name: figures at their levels
    interval: 1m
    input_series:
      - {series: 'rmqha_up{cluster="a"}', values: 1x100}
      - {series: 'rmqha_node_memory_alarm{cluster="a",node="r1"}', values: 1x100}
      - {series: 'rmqha_node_disk_alarm{cluster="a",node="r1"}', values: 1x100}
      - {series: 'rmqha_node_memory_used_bytes{cluster="a",node="r1"}', values: 85x100}
      - {series: 'rmqha_node_memory_limit_bytes{cluster="a",node="r1"}', values: 100x100}
      - {series: 'rmqha_node_memory_hard_limit_bytes{cluster="a",node="r1"}', values: 90x100}
      - {series: 'rmqha_node_disk_free_bytes{cluster="a",node="r1"}', values: 100x100}
      - {series: 'rmqha_node_disk_limit_bytes{cluster="a",node="r1"}', values: 90x100}
      - {series: 'rmqha_node_disk_free_bytes{cluster="a",node="r2"}', values: 100000-100x100}
      - {series: 'rmqha_node_disk_limit_bytes{cluster="a",node="r2"}', values: 76000x100}
      - {series: 'rmqha_node_file_descriptors_used{cluster="a",node="r1"}', values: 85x100}
      - {series: 'rmqha_node_file_descriptors_limit{cluster="a",node="r1"}', values: 100x100}
      - {series: 'rmqha_node_certificate_days_left{cluster="a",node="r1",protocol="amqp"}', values: 29x100}
      - {series: 'rmqha_node_certificate_days_left{cluster="a",node="r2",protocol="management"}', values: -1x100}
    alert_rule_test:
      - eval_time: 0
        alertname: RabbitmqMemoryAlarm
        exp_alerts: [{exp_labels: {severity: critical, cluster: a, node: r1}, exp_annotations: {
            summary: "r1 has a memory alarm: publishers of a are blocked",
            description: "All publishers in the cluster wait until it clears. Drain or purge the longest queues; to see what uses the memory, run \"rabbitmq-diagnostics memory_breakdown\" on the node."}}]
      - eval_time: 20m
        alertname: RabbitmqMemoryHigh
        exp_alerts: [{exp_labels: {severity: warning, cluster: a, node: r1}, exp_annotations: {
            summary: r1 uses 85% of the memory at which it blocks publishers,
            description: "Usual causes are long queues, many connections or streams. Act before the alarm fires."}}]
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RabbitmqMemoryAlarm",node="r1"}', value: 1}
          - {labels: '{alertname="RabbitmqDiskAlarm",node="r1"}', value: 1}
          - {labels: '{alertname="RabbitmqMemoryHigh",node="r1"}', value: 1}
          - {labels: '{alertname="RabbitmqMemoryNearHardLimit",node="r1"}', value: 1}
          - {labels: '{alertname="RabbitmqDiskLow",node="r1"}', value: 1}
          - {labels: '{alertname="RabbitmqDiskFilling",node="r2"}', value: 1}
          - {labels: '{alertname="RabbitmqFileDescriptorsHigh",node="r1"}', value: 1}
          - {labels: '{alertname="RabbitmqCertificateExpires",node="r1"}', value: 1}
          - {labels: '{alertname="RabbitmqCertificateExpires",node="r2"}', value: 1}
          - {labels: '{alertname="RabbitmqCertificateExpiresSoon",node="r2"}', value: 1}

  - name: findings, each with its alert; what could not be asked is none
    interval: 1m
    input_series:
      - {series: 'rmqha_up{cluster="a"}', values: 1x400}
      - {series: 'rmqha_last_run_timestamp_seconds{cluster="a"}', values: 0+60x400}
      - {series: 'rmqha_findings{cluster="a",code="NODE-NOT-READY",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="SOCKETS-HIGH",severity="WARNING"}', values: 2x400}
      - {series: 'rmqha_findings{cluster="a",code="CERTIFICATE-REJECTED",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="LISTENER-MISSING",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="VIEWS-DISAGREE",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="PARTITION",severity="CRITICAL"}', values: 2x400}
      - {series: 'rmqha_findings{cluster="a",code="VHOST-DOWN",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="METADATA-NO-MAJORITY",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="STREAM-COORDINATOR-MISSING",severity="WARNING"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="END-TO-END",severity="CRITICAL"}', values: 3x400}
      - {series: 'rmqha_findings{cluster="a",code="SCORE-LOW",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="LEADERS-SKEWED",severity="WARNING"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="VERSIONS-MIXED",severity="WARNING"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="QUEUE-DOWN",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="QUEUE-CRITICAL",severity="WARNING"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="QUEUE-UNDER-REPLICATED",severity="WARNING"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="MIRROR-UNSYNCED",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="MIRROR-UNSYNCED",severity="WARNING"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="QUEUE-BACKLOG",severity="WARNING"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="QUEUE-BACKLOG",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="QUEUE-DEAD-LETTERS",severity="CRITICAL"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="a",code="QUEUE-NO-CONSUMER",severity="WARNING"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="b",code="QUEUE-DOWN",severity="UNKNOWN"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="b",code="PARTITION",severity="UNKNOWN"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="b",code="VHOST-DOWN",severity="UNKNOWN"}', values: 1x400}
      - {series: 'rmqha_findings{cluster="b",code="QUEUE-BACKLOG",severity="SKIPPED"}', values: 1x400}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5h
        exp_samples:
          - {labels: '{alertname="RabbitmqNodeNotReady"}', value: 1}
          - {labels: '{alertname="RabbitmqSocketsHigh"}', value: 1}
          - {labels: '{alertname="RabbitmqListenerMissing"}', value: 1}
          - {labels: '{alertname="RabbitmqCertificateRejected"}', value: 1}
          - {labels: '{alertname="RabbitmqPartition"}', value: 2}
          - {labels: '{alertname="RabbitmqVhostDown"}', value: 1}
          - {labels: '{alertname="RabbitmqMetadataNoMajority"}', value: 1}
          - {labels: '{alertname="RabbitmqStreamCoordinatorMissing"}', value: 1}
          - {labels: '{alertname="RabbitmqEndToEnd"}', value: 1}
          - {labels: '{alertname="RabbitmqScoreLow"}', value: 1}
          - {labels: '{alertname="RabbitmqLeadersSkewed"}', value: 1}
          - {labels: '{alertname="RabbitmqUpgradeUnfinished"}', value: 1}
          - {labels: '{alertname="RabbitmqQueueDown"}', value: 1}
          - {labels: '{alertname="RabbitmqQueueCritical"}', value: 1}
          - {labels: '{alertname="RabbitmqQueueUnderReplicated"}', value: 1}
          - {labels: '{alertname="RabbitmqMirrorsUnsynchronised"}', value: 1}
          - {labels: '{alertname="RabbitmqQueueBacklog"}', value: 1}
          - {labels: '{alertname="RabbitmqDeadLettersStuck"}', value: 1}
          - {labels: '{alertname="RabbitmqQueueWithoutConsumer"}', value: 1}
      - {expr: 'ALERTS{cluster="b"}', eval_time: 5h, exp_samples: []}

  - name: lost messages alert at once, other trouble with the flow when it lasts
    interval: 1m
    input_series:
      - {series: 'rmqha_up{cluster="a"}', values: 1x10}
      - {series: 'rmqha_flow_problem{cluster="a",code="CONSUMER-STUCK",object="o",cause="c"}', values: 1x10}
      - {series: 'rmqha_flow_problem{cluster="a",code="MESSAGES-DROPPED",object="o",cause="c"}', values: 1x10}
      - {series: 'rmqha_flow_problem{cluster="a",code="LINK-DOWN",object="o",cause="c"}', values: 1x10}
      - {series: 'rmqha_flow_problem{cluster="a",code="STREAM-LAG",object="o",cause="c"}', values: 1x10}
      - {series: 'rmqha_flow_problem{cluster="a",code="QUEUE-FILLS-DISK",object="o",cause="c"}', values: 1x10}
      - {series: 'rmqha_flow_problem{cluster="a",code="LOGINS-FAILING",object="o",cause="c"}', values: 1x10}
      - {series: 'rmqha_flow_problem{cluster="a",code="LIMIT-REACHED",object="o",cause="c"}', values: 1x10}
      - {series: 'rmqha_findings{cluster="a",code="QUEUE-POISON",severity="SKIPPED"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: [{labels: '{alertname="RabbitmqMessagesLost"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="RabbitmqMessagesStuck"}', value: 1}
          - {labels: '{alertname="RabbitmqMessagesLost"}', value: 1}
          - {labels: '{alertname="RabbitmqLinkDown"}', value: 1}
          - {labels: '{alertname="RabbitmqConsumersBehind"}', value: 1}
          - {labels: '{alertname="RabbitmqQueueFillsDisk"}', value: 1}
          - {labels: '{alertname="RabbitmqLimitReached"}', value: 1}
          - {labels: '{alertname="RabbitmqLoginsFailing"}', value: 1}

  - name: a backlog of half an hour alerts, though every third collection lacks the queues
    interval: 1m
    input_series:
      - {series: 'rmqha_up{cluster="a"}', values: 1x40}
      - series: 'rmqha_findings{cluster="a",code="QUEUE-BACKLOG",severity="WARNING"}'
        values: 2 2 stale 2 2 stale 2 2 stale 2 2 stale 2 2 stale 2 2 stale 2 2 stale 2 2 stale 2 2 stale 2 2 stale stale stale stale stale stale stale
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 14m, exp_samples: []}
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples: [{labels: '{alertname="RabbitmqQueueBacklog",cluster="a"}', value: 1}]
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples: [{labels: '{alertname="RabbitmqQueueBacklog",cluster="a"}', value: 1}]
      - {expr: 'ALERTS', eval_time: 35m, exp_samples: []}

  - name: one of two exporters ends, of another cluster or of the same
    interval: 1m
    input_series:
      - {series: 'rmqha_up{cluster="a",instance="1"}', values: 1x40}
      - {series: 'rmqha_up{cluster="a",instance="2"}', values: 1x10 stale}
      - {series: 'rmqha_up{cluster="b",instance="3"}', values: 1x10 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 15m, exp_samples: []}
      - expr: count by (alertname, cluster, instance, severity) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="RabbitmqClusterUnmonitored",cluster="b",severity="critical"}', value: 1}
          - {labels: '{alertname="RabbitmqExporterGone",cluster="a",instance="2",severity="warning"}', value: 1}

  - name: pairs of sites that are fine, behind, broken, and no longer checked
    interval: 1m
    input_series:
      - {series: 'rmqha_site_state{cluster="fine"}', values: 0x30}
      - {series: 'rmqha_site_check_timestamp_seconds{cluster="fine"}', values: 0+60x30}
      - {series: 'rmqha_site_state{cluster="behind"}', values: 1x30}
      - {series: 'rmqha_site_state{cluster="broken"}', values: 2x30}
      - {series: 'rmqha_site_check_timestamp_seconds{cluster="stale"}', values: 0x30}
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing",alertname=~"RabbitmqStandby.*"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="RabbitmqStandbyBehind",cluster="behind"}', value: 1}
          - {labels: '{alertname="RabbitmqStandbyUnusable",cluster="broken"}', value: 1}
          - {labels: '{alertname="RabbitmqStandbyUnusable",cluster="stale"}', value: 1}
