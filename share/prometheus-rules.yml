# Alerts for what "rmqha monitor serve" exports:
#
#     rule_files: [/usr/share/rmqha/prometheus-rules.yml]
#
# rmqha weighs every figure against its thresholds (rmqha-monitor(1)) and counts what it finds by code. Alerts that name a
# node or a queue rest on figures, where there are some; the others on the codes, and "rmqha monitor status" against the
# cluster names the objects and what to do. A cluster that cannot be reached has one alert, not one for each of its nodes.
#
# Now and then an answer is late, and a series is missing for a moment. What waits 5 minutes or more before it fires goes by
# the last value of the minutes before, so that a gap does not start the wait again; it ends as many minutes later.
groups:
  - name: rmqha-exporter
    rules:
      - alert: RabbitmqUnmonitored
        expr: absent(rmqha_up)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: rmqha monitors no RabbitMQ cluster
          description: Prometheus has no metrics from rmqha. Check that "rmqha monitor serve" is running and is scraped.
      - alert: RabbitmqClusterUnmonitored
        expr: max by (cluster) (last_over_time(rmqha_up[1d])) unless on (cluster) rmqha_up and on () rmqha_up
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} is no longer monitored by rmqha"
          description: Its exporter is gone, others still answer. Check that its "rmqha monitor serve" is running and is scraped.
      - alert: RabbitmqExporterGone
        expr: last_over_time(rmqha_up[1h]) unless rmqha_up and on (cluster) rmqha_up
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One of the exporters of {{ $labels.cluster }} is gone"
          description: Another one still monitors the cluster. Check that "rmqha monitor serve" is running there and is scraped.
      - alert: RabbitmqMonitoringStuck
        expr: time() - rmqha_last_run_timestamp_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: "rmqha has not checked {{ $labels.cluster }} for {{ $value | humanizeDuration }}"
          description: The exporter returns metrics that old. Check its log.
      - alert: RabbitmqClusterUnreachable
        expr: rmqha_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.cluster }} can be reached"
          description: Every node is down, or rmqha is cut off from all of them. Run "rmqha connect --all".
      - alert: RabbitmqNotFullyKnown
        expr: rmqha_status == 3 and on (cluster) rmqha_up == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Not everything about {{ $labels.cluster }} can be checked"
          description: >-
            No problem is known, but a node did not answer in time or a permission is missing. For details, run "rmqha monitor
            status --explain".

  - name: rmqha-nodes
    rules:
      - alert: RabbitmqNodeDown
        expr: rmqha_node_state{state=~"down|silent"} == 1 and on (cluster) rmqha_up == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} is {{ $labels.state }}"
          description: >-
            Down means not running; silent means running but not answering, as when frozen or overloaded. Check its log,
            then run "rmqha failover recover {{ $labels.node }}".
      - alert: RabbitmqNodeNotReady
        expr: rmqha_findings{code="NODE-NOT-READY", severity=~"WARNING|CRITICAL"} > 0 and on (cluster) rmqha_up == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A node of {{ $labels.cluster }} runs, but its pod or container is not ready"
          description: A pod that is not ready gets no clients. For the probe and its last failure, run "rmqha monitor status".
      - alert: RabbitmqNodeUnreachable
        expr: rmqha_node_state{state="unreachable"} == 1 and on (cluster) rmqha_up == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} cannot be reached from the exporter"
          description: Its peers report it as running. Check the network and the firewall between the exporter and the node.
      - alert: RabbitmqNodeLeftInMaintenance
        expr: rmqha_node_state{state="draining"} == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has been in maintenance mode for an hour"
          description: It leads no queues and accepts no clients. To end maintenance, run "rmqha failover recover {{ $labels.node }}".
      - alert: RabbitmqNodeFlapping
        expr: resets(rmqha_node_uptime_seconds[30m]) >= 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has restarted {{ $value }} times in 30 minutes"
          description: Check its log, and the system log for killed processes.
      - alert: RabbitmqMemoryAlarm
        expr: rmqha_node_memory_alarm == 1 and on (cluster) rmqha_up == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} has a memory alarm: publishers of {{ $labels.cluster }} are blocked"
          description: >-
            All publishers in the cluster wait until it clears. Drain or purge the longest queues; to see what uses the memory,
            run "rabbitmq-diagnostics memory_breakdown" on the node.
      - alert: RabbitmqDiskAlarm
        expr: rmqha_node_disk_alarm == 1 and on (cluster) rmqha_up == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} has a disk alarm: publishers of {{ $labels.cluster }} are blocked"
          description: All publishers in the cluster wait until free disk space is above the node's limit.
      - alert: RabbitmqMemoryHigh
        expr: last_over_time(rmqha_node_memory_used_bytes[5m]) / last_over_time(rmqha_node_memory_limit_bytes[5m]) >= 0.85
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} uses {{ $value | humanizePercentage }} of the memory at which it blocks publishers"
          description: Usual causes are long queues, many connections or streams. Act before the alarm fires.
      - alert: RabbitmqMemoryNearHardLimit
        expr: rmqha_node_memory_used_bytes / rmqha_node_memory_hard_limit_bytes >= 0.85
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} uses {{ $value | humanizePercentage }} of the memory at which it is killed"
          description: Raise the limit of its container or unit, and set the memory watermark to 60 % of it.
      - alert: RabbitmqDiskLow
        expr: last_over_time(rmqha_node_disk_limit_bytes[5m]) / last_over_time(rmqha_node_disk_free_bytes[5m]) >= 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Free disk space of {{ $labels.node }} is close to the limit at which it blocks publishers"
          description: "The limit is {{ $value | humanizePercentage }} of the free space."
      - alert: RabbitmqDiskFilling
        expr: predict_linear(rmqha_node_disk_free_bytes[1h], 4 * 3600) < rmqha_node_disk_limit_bytes
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The disk alarm of {{ $labels.node }} will fire within four hours"
          description: This follows from the trend of the last hour. Check for growing queues.
      - alert: RabbitmqFileDescriptorsHigh
        expr: last_over_time(rmqha_node_file_descriptors_used[3m]) / last_over_time(rmqha_node_file_descriptors_limit[3m]) >= 0.85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} uses {{ $value | humanizePercentage }} of its file descriptors"
          description: At the limit it accepts no more connections. Raise the limit of its service, or find out which clients connect.
      - alert: RabbitmqSocketsHigh
        expr: last_over_time(rmqha_findings{code="SOCKETS-HIGH",severity=~"WARNING|CRITICAL"}[3m:]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes of {{ $labels.cluster }} are short of sockets"
          description: At the limit they accept no more connections. To raise it, raise the limit of file descriptors.
      - alert: RabbitmqListenerMissing
        expr: rmqha_findings{code="LISTENER-MISSING",severity=~"WARNING|CRITICAL"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A node of {{ $labels.cluster }} does not listen on the expected port"
          description: Run "rmqha monitor status"; it names the port.
      - alert: RabbitmqCertificateRejected
        expr: rmqha_findings{code="CERTIFICATE-REJECTED",severity="CRITICAL"} > 0
        labels: {severity: critical}
        annotations:
          summary: "Clients reject the TLS certificate of a node of {{ $labels.cluster }}"
          description: Run "rmqha cluster tls check"; it names the listener and the remedy.
      - alert: RabbitmqCertificateExpires
        expr: rmqha_node_certificate_days_left < 30
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.protocol }} certificate of {{ $labels.node }} expires in {{ $value }} days"
          description: Clients that verify it cannot connect after that.
      - alert: RabbitmqCertificateExpiresSoon
        expr: rmqha_node_certificate_days_left < 7
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.protocol }} certificate of {{ $labels.node }} expires in {{ $value }} days"
          description: Clients that verify it cannot connect after that.

  - name: rmqha-cluster
    rules:
      - alert: RabbitmqPartition
        expr: sum by (cluster, code) (rmqha_findings{code=~"PARTITION|VIEWS-DISAGREE",severity=~"WARNING|CRITICAL"}) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The nodes of {{ $labels.cluster }} disagree on which nodes are running"
          description: >-
            Each side may accept messages that the other does not have. Run "rmqha monitor views" to compare the nodes, repair
            the network, then restart one side with "rmqha failover recover --cluster".
      - alert: RabbitmqMetadataNoMajority
        expr: rmqha_findings{code="METADATA-NO-MAJORITY",severity=~"WARNING|CRITICAL"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The metadata store of {{ $labels.cluster }} has no majority"
          description: Clients cannot declare queues. Run "rmqha failover detect" to find the missing nodes, and start them.
      - alert: RabbitmqVhostDown
        expr: rmqha_findings{code="VHOST-DOWN",severity=~"WARNING|CRITICAL"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A vhost of {{ $labels.cluster }} is not running on some node"
          description: Run "rmqha monitor status"; it names the vhost. There, "rabbitmqctl restart_vhost" starts it again.
      - alert: RabbitmqEndToEnd
        expr: rmqha_findings{code="END-TO-END",severity=~"WARNING|CRITICAL"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Test messages through {{ $value }} nodes of {{ $labels.cluster }} fail or are late"
          description: A test message was not confirmed, not delivered, or took too long.
      - alert: RabbitmqScoreLow
        expr: last_over_time(rmqha_findings{code="SCORE-LOW",severity=~"WARNING|CRITICAL"}[3m:]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The health score of {{ $labels.cluster }} is below its threshold"
          description: Run "rmqha monitor status --explain" for the reasons.
      - alert: RabbitmqLeadersSkewed
        expr: last_over_time(rmqha_findings{code="LEADERS-SKEWED",severity=~"WARNING|CRITICAL"}[5m:]) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "One node of {{ $labels.cluster }} leads more than its share of the queues"
          description: Run "rmqha queue rebalance" to spread them.
      - alert: RabbitmqClientTrouble
        expr: last_over_time(rmqha_findings{code=~"CLIENT-CONNECTIONS|CLIENT-CHANNELS|CLIENT-CHURN|CLIENT-REDELIVERIES|CLIENT-UNROUTABLE",severity=~"WARNING|CRITICAL"}[5m:]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A client wears {{ $labels.cluster }} down: {{ $labels.code }}"
          description: Run "rmqha monitor check clients" to see which one.
      - alert: RabbitmqUpgradeUnfinished
        expr: last_over_time(rmqha_findings{code=~"VERSIONS-MIXED|FEATURE-FLAGS-OFF",severity=~"WARNING|CRITICAL"}[5m:]) > 0
        for: 4h
        labels: {severity: info}
        annotations:
          summary: "An upgrade of {{ $labels.cluster }} is not finished: {{ $labels.code }}"
          description: Mixed versions or disabled feature flags can make the next upgrade fail.

  - name: rmqha-queues
    rules:
      - alert: RabbitmqQueueDown
        expr: rmqha_findings{code="QUEUE-DOWN",severity=~"WARNING|CRITICAL"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Queues of {{ $labels.cluster }} are down"
          description: They have no leader or too few members. Run "rmqha queue list --at-risk" to list them.
      - alert: RabbitmqQueueCritical
        expr: last_over_time(rmqha_findings{code="QUEUE-CRITICAL",severity=~"WARNING|CRITICAL"}[3m:]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Queues of {{ $labels.cluster }} would not survive the loss of one more node"
          description: Start the missing node, or add members on other nodes with "rmqha queue repair".
      - alert: RabbitmqQueueUnderReplicated
        expr: last_over_time(rmqha_findings{code=~"QUEUE-UNDER-REPLICATED|REPLICA-LAGGING|STREAM-ONE-REPLICA",severity=~"WARNING|CRITICAL"}[5m:]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Queues of {{ $labels.cluster }} have fewer current copies than they should"
          description: Run "rmqha queue list --under-replicated" to list them, and "rmqha queue repair" to add members.
      - alert: RabbitmqStreamCoordinatorMissing
        expr: last_over_time(rmqha_findings{code="STREAM-COORDINATOR-MISSING",severity=~"WARNING|CRITICAL"}[5m:]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A node of {{ $labels.cluster }} runs no member of the stream coordinator"
          description: The loss of another node may stop all streams. Run "rmqha failover recover --cluster" to restore it.
      - alert: RabbitmqMirrorsUnsynchronised
        expr: last_over_time(sum by (cluster, code) (rmqha_findings{code="MIRROR-UNSYNCED",severity=~"WARNING|CRITICAL"})[5m:]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Mirrors of {{ $labels.cluster }} are not synchronised"
          description: If the leader's node is lost, so are their messages. Run "rmqha queue sync" to synchronise them.
      - alert: RabbitmqQueueBacklog
        expr: last_over_time(sum by (cluster, code) (rmqha_findings{code="QUEUE-BACKLOG",severity=~"WARNING|CRITICAL"})[5m:]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} queues of {{ $labels.cluster }} are long"
          description: Consumers do not keep up. Run "rmqha queue list --sort messages" to list the queues.
      - alert: RabbitmqDeadLettersStuck
        expr: last_over_time(sum by (cluster, code) (rmqha_findings{code="QUEUE-DEAD-LETTERS",severity=~"WARNING|CRITICAL"})[3m:]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Dead letters fill {{ $value }} queues of {{ $labels.cluster }}"
          description: Their target does not accept them, and a full queue rejects publishers. Run "rmqha monitor status"; it names the queues.
      - alert: RabbitmqQueueWithoutConsumer
        expr: last_over_time(rmqha_findings{code=~"QUEUE-NO-CONSUMER|QUEUE-LEAK",severity=~"WARNING|CRITICAL"}[5m:]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Queues of {{ $labels.cluster }} have no consumers, and hold messages or pile up"
          description: Run "rmqha monitor status"; it names the queues.

  - name: rmqha-flow
    rules:
      - alert: RabbitmqMessagesStuck
        expr: rmqha_flow_problem{code=~"CONSUMER-STUCK|CONSUMER-FAILING|CONSUMER-PREFETCH|QUEUE-POISON|QUEUE-FULL"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Messages stop in {{ $labels.object }} of {{ $labels.cluster }}: {{ $labels.code }}"
          description: 'The cause: {{ $labels.cause }}. Run "rmqha queue why" on the queue.'
      - alert: RabbitmqMessagesLost
        expr: rmqha_flow_problem{code=~"MESSAGES-UNROUTABLE|MESSAGES-DROPPED"}
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} drops messages at {{ $labels.object }}: {{ $labels.code }}"
          description: They reach no queue, or their delivery limit. Run "rmqha monitor check flow --observe 20s".
      - alert: RabbitmqLinkDown
        expr: rmqha_flow_problem{code=~"LINK-DOWN|LINK-STALLED"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A link of {{ $labels.cluster }} moves nothing: {{ $labels.object }}"
          description: Run "rmqha monitor check links", or "rmqha queue why" on its queue.
      - alert: RabbitmqConsumersBehind
        expr: last_over_time(rmqha_flow_problem{code=~"STREAM-LAG|MESSAGE-OLD"}[3m])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Consumers of {{ $labels.object }} of {{ $labels.cluster }} are behind: {{ $labels.code }}"
          description: Run "rmqha queue why" on the queue or stream.
      - alert: RabbitmqQueueFillsDisk
        expr: rmqha_flow_problem{code="QUEUE-FILLS-DISK"}
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.object }} takes the disk space that a node of {{ $labels.cluster }} is short of"
          description: Run "rmqha monitor check flow" for the remedy.
      - alert: RabbitmqLimitReached
        expr: rmqha_flow_problem{code="LIMIT-REACHED"}
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.object }} of {{ $labels.cluster }} has reached a limit"
          description: New connections, channels or queues are refused. Run "rmqha monitor check limits".
      - alert: RabbitmqLoginsFailing
        expr: last_over_time(rmqha_flow_problem{code="LOGINS-FAILING"}[3m])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Logins to {{ $labels.cluster }} keep failing"
          description: Run "rmqha failover diagnose"; it names the users and hosts.

  # From "rmqha site status --textfile", run at least every five minutes.
  - name: rmqha-sites
    rules:
      - alert: RabbitmqStandbyUnusable
        expr: rmqha_site_state >= 2 or time() - rmqha_site_check_timestamp_seconds > 900
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The sites {{ $labels.cluster }} are not known to protect each other"
          description: Run "rmqha site status".
      - alert: RabbitmqStandbyBehind
        expr: rmqha_site_state == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The standby of {{ $labels.cluster }} lags, has drifted, or is not trimmed"
          description: Run "rmqha site status".
