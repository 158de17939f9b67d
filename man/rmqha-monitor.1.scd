rmqha-monitor(1)

# NAME

rmqha-monitor - check the health of a cluster

# SYNOPSIS

*rmqha monitor status* [_options_]++
*rmqha monitor check* [_options_] [_CHECK_...]++
*rmqha monitor watch* [_options_]++
*rmqha monitor serve* [_options_]++
*rmqha monitor views* [_options_]++
*rmqha monitor audit* [_options_]++
*rmqha monitor usage* [_options_]++
*rmqha monitor bundle* [_options_] [_FILE_]++
*rmqha monitor record* [_options_]++
*rmqha monitor diff* [_options_] _FILE_ [_FILE_]

# DESCRIPTION

Start with *status*; see *HOW IS MY CLUSTER?* in *rmqha*(1), and the guide _/usr/share/doc/rmqha/monitoring.md_.

These commands query all nodes at once, each over AMQP, its management API and its metrics. A node that is down,
frozen or cut off only affects its own row: the answer comes within the deadline (*--deadline*; by default 10s plus
one millisecond per queue). Anything that could not be determined is reported as unknown, never as healthy.

To see the whole cluster, the user needs the tag _monitoring_ and a permission in each vhost.
Without the permission, the queues of that
vhost are hidden, and checks about queues are UNKNOWN at best.

# FINDINGS

All commands report problems by the same codes. *check* can be limited to topics, given here in brackets, or to codes.
"Critical" marks findings that make the cluster unhealthy. The others are warnings; those with a two-level threshold
become critical at the second level.

*NODE-DOWN* (nodes)
	Critical: the node is not running.

*NODE-SILENT* (nodes)
	Critical: the node accepts connections but does not answer, because it is frozen or overloaded.

*NODE-UNREACHABLE* (nodes)
	The other nodes see the node running, but it cannot be reached from here.

*NODE-NOT-READY* (nodes)
	The node runs, but its pod is not ready: critical, because its Service sends it no clients. Or its container is not
	healthy: a warning. The finding names the probe and its last failure. It is also reported for a pod that no Service
	selects, as during a recovery. This needs a context that reaches Kubernetes or
	Docker; see NODE HOSTS in *rmqha*(1).

*NODE-MAINTENANCE* (nodes)
	The node is in maintenance mode.

*NODE-RESTARTED* (nodes)
	The node was restarted since the last run; reported once; needs *--state-file*.

*STATE-FILE*
	Unknown: the file of *--state-file* cannot be read or written.

*BASELINE*
	Unknown: the baseline is missing or damaged. The finding names the line.

*METADATA-NO-MAJORITY* (nodes)
	Critical: the metadata store is Khepri, and no majority of the nodes is connected. Queues cannot be declared, and
	users, permissions and policies cannot be changed.

*PARTITION* (partitions)
	Critical: the node is partitioned from others. A partition of Mnesia outlasts the network failure. Quorum queues
	and streams work again as soon as the network does, and are reported accordingly.

*VIEWS-DISAGREE* (views)
	Critical: nodes disagree about who is running, or belong to different clusters.

*ALARM-MEMORY*, *ALARM-DISK* (alarms)
	Critical: an alarm blocks publishers in the whole cluster. The finding names a connection that is blocked.

*LISTENER-MISSING* (listeners)
	Critical: the node does not listen on the configured port.

*CERTIFICATE-EXPIRES* (certificates)
	The certificate of a TLS listener, or a CA of its chain, expires soon or has expired. *check* and *status* shake hands with all TLS listeners
	of the configured nodes, also if the context uses the plain ports. Those behind a tunnel or a port mapping are listed as
	not checked. *serve* and *watch* see only the certificates of their own connections.

*CERTIFICATE-REJECTED* (certificates)
	Critical: no handshake succeeds, as with a key that is missing, or does not belong to the certificate; or the certificate is for
	another name than the node's host or *--server-name*, or does not lead to a trusted CA. Name and CA are checked if the
	context uses TLS, or has a _cacert_ beside _tls = false_.

*VHOST-DOWN* (vhosts)
	Critical: the vhost is down on a node, and its queues there are unavailable.

*QUEUE-DOWN* (queues)
	Critical: the queue is unavailable: its majority, leader or node is missing. A stream is also unavailable if all
	its replicas are on nodes in maintenance mode, or if the stream coordinator has lost its majority. Before
	RabbitMQ 3.12, nodes do not report whether they run a member of the coordinator. Streams are then UNKNOWN when one
	more missing member would cost the coordinator its majority.

*QUEUE-CRITICAL* (queues)
	The queue would be unavailable after the loss of one more node.

*QUEUE-UNDER-REPLICATED* (replicas)
	The queue has fewer replicas than configured, or than *--replicas*. A quorum queue without a group size of its own wants
	three, as far as the cluster has nodes.

*MIRROR-UNSYNCED* (replicas)
	A mirror is not synchronised; critical after *--mirror-sync-delay-max*.

*STREAM-ONE-REPLICA* (replicas)
	A stream has a single replica left, although it was declared with more.

*STREAM-COORDINATOR-MISSING* (replicas)
	A running node is missing from the stream coordinator, for example because it lost its data. A node
	that has just joined gets its member within a minute. Asking costs a node time for each of its Erlang processes, so
	one with more than 20,000 is asked only if a node's quorum check names the coordinator, or gives no answer.

*REPLICA-LAGGING* (replicas)
	A member is too far behind its leader; needs *--replica-lag-max*. RabbitMQ 4.2 and later have no Raft metrics for
	queues that an older version declared. Up to 200 of these are asked one by one; the lag of the rest is UNKNOWN.

*CLIENT-CONNECTIONS*, *CLIENT-CHANNELS* (clients)
	A client has too many connections, or too many channels on one connection: it probably leaks them. More than
	20,000 connections are not listed: that is UNKNOWN, unless *--client-connections-max* is above their number.

*CLIENT-CHURN* (clients)
	Clients keep opening new connections, perhaps one per message. A client is named only if it was seen to open most of them.

*LOGINS-FAILING* (logins, logs)
	Five or more logins have failed, each less than a minute or one run after the last. A single run without the logs waits
	up to 3s for the next failure, but only while connections keep ending before they are open; so it can miss a client
	that tries less often. The logs name the users and
	hosts.

*CLIENTS-REFUSED* (logs)
	The broker keeps refusing clients, closing their channels, or timing out their consumers, for one reason: five
	times or more in the last five minutes, and the next time is not overdue. See *LOGS*.

*LIMIT-REACHED* (limits)
	A vhost or user has as many connections, channels or queues as its limit allows, so new ones are refused. A limit of
	0 is taken to be intended. From RabbitMQ 4.2.9 on, only administrators see the limits of users.

*CLIENT-REDELIVERIES* (clients)
	Most deliveries are redeliveries: a consumer keeps requeuing messages. Its connection and queue are named.

*CLIENT-UNROUTABLE* (clients)
	Messages reach no queue; needs *--unroutable-max*.

*MEMORY-HIGH* (memory)
	Memory use is close to the limit that the node will reach first: the high watermark, or the limit of its container or
	systemd unit, at which it is killed. Those two are read if the context says how to reach the nodes' hosts. If Docker
	or a host does not answer, the latter within three seconds, only the watermark is checked. The topic includes ALARM-MEMORY.

*DISK-LOW* (disk)
	Free disk space is close to the alarm's limit; the topic includes ALARM-DISK.

*FDS-HIGH*, *SOCKETS-HIGH* (descriptors)
	The node is running out of file descriptors or sockets.

*QUEUE-BACKLOG* (backlog)
	The queue has too many messages.

*QUEUE-DEAD-LETTERS* (backlog)
	A quorum queue with dead-letter-strategy at-least-once is holding dead letters that their target does not accept,
	and they take up more than half of its max-length or max-length-bytes. Critical: the queue is full and rejects
	publishers. Also: it holds dead letters that its dead-letter exchange does not route. Their size in bytes is
	known only if management statistics are enabled.

*QUEUE-NO-CONSUMER* (consumers)
	Messages are waiting and there is no consumer. Workers that poll, delay queues and MQTT sessions are exempt: see *MESSAGE FLOW*.
	A queue that has consumers in the baseline is reported even while it is empty.

*QUEUE-LEAK* (consumers)
	A thousand or more queues whose names differ only from a number or random word on have no consumers.
	_needs\_consumers = false_ exempts them.

*CONSUMER-STUCK* (flow)
	A consumer has held messages for _stuck\_after_ without acknowledging or rejecting any. Critical: messages are
	waiting, and no other consumer takes them. A consumer whose connection an alarm has blocked is reported at once.

*CONSUMER-FAILING* (flow)
	For 25 seconds or more, messages have been delivered and none acknowledged: the consumers reject them, requeue them,
	or lose their connection. Messages that are fetched with basic.get do not count, because somebody may be looking at them.

*QUEUE-FULL* (flow)
	The queue is at its max-length or max-length-bytes, and rejects or drops messages. Delayed messages count towards the
	limit. Critical: it rejects what is being published, and nothing is consumed.

*CONSUMER-PREFETCH* (flow)
	One consumer without a prefetch limit holds all messages, and needs more than two minutes for them, while others are idle.

*QUEUE-POISON* (flow)
	A consumer keeps requeueing the same messages. Critical: the messages behind them are not consumed.

*MESSAGE-OLD* (flow)
	The message at the head is older than _message\_age\_max_. The broker reports this only for classic queues, from
	the timestamp property that the publisher has set.

*MESSAGES-UNROUTABLE* (flow)
	All messages of a channel, or all that an exchange gets, are dropped because they reach no queue. Messages that are
	returned to their publisher do not count. Critical if the publisher is a shovel, which removes them from its source
	queue. With *--unroutable-max*, reported only above that rate. RabbitMQ 3.8 counts these messages only with the feature flag drop_unroutable_metric.

*MESSAGES-DROPPED* (flow)
	Critical: quorum queues without a dead-letter exchange have dropped messages at their delivery limit. The broker
	counts these by node; the queue named is the one with redeliveries. It is reported for a minute, or by the next run.
	Also critical: messages wait in a delay queue whose dead letters reach no queue, or only expire in a cycle. A warning:
	in the last minute, dead letters of the queue have reached no queue.

*STREAM-LAG* (flow)
	For _stuck\_after_, a consumer over the stream protocol has read nothing and given no credit, or has been falling
	behind by more than _queue\_backlog\_max_. Needs the plugin rabbitmq\_stream\_management.

*QUEUE-FILLS-DISK* (flow)
	A node is short of disk space, and this is one of its largest queues or streams, or a quorum queue whose log cannot
	be cut because a consumer holds a message (RabbitMQ 3.13 to 4.2).

*LINK-DOWN* (links)
	Critical: a shovel or federation link is not running, or is missing. On an upstream cluster: the queue of a
	federation link has messages and no consumer. Needs the plugins rabbitmq\_shovel\_management and
	rabbitmq\_federation\_management. A missing shovel, and the queue of one that is down, are known only to users with
	the tag _policymaker_ or _administrator_.

*LINK-STALLED* (links)
	A shovel is blocked by its destination, or a link has not forwarded the messages of a local queue for
	_stuck\_after_.

*LEADERS-SKEWED* (leaders)
	One node leads too many of the replicated queues.

*VERSIONS-MIXED* (versions)
	Nodes run different versions.

*FEATURE-FLAGS-OFF* (versions)
	Stable feature flags are disabled. Up to RabbitMQ 3.12, only administrators can see this.

*END-TO-END* (end-to-end)
	A test message sent through the node did not come back; checked only when named, or with *--end-to-end*.

*SCORE-LOW* (score)
	Critical: the score is below _cluster\_health\_min_.

*UNREACHABLE*, *NOT-CHECKED*
	Reported by *check* for any topic: no node answered, or the check itself could not run, as when its tunnel has
	failed.

The *score* goes from 0 to 100. It starts from the weighted share of nodes that are up, and loses points for each
cause. With a critical finding it is at most 79. *status --explain* shows the calculation.

For example, to check only for queues that are unavailable, or close to it:

	*rmqha monitor check queues*

# WHAT COMES FIRST

All commands list findings in one order, which needs no state file. The most severe come first. Within one severity, trouble
of nodes comes first, then queues that have lost their consumers in the last five minutes, other trouble that is going on,
backlogs that grow (the newest first), conditions that can last for months, and resting queues. Findings with the same
next step share it, and a list that is cut keeps a line for each code. JSON has all findings.

A queue with waiting messages has a _role_ and a _trend_, which decide its place and its advice:

*work*
	It has been consumed since its node started, or nothing else is known.

*batch*
	Its messages waited, and were then taken within two minutes.

*dead_letters*, *errors*
	It gets the dead letters of a queue that has consumers, or its name has a word such as dlq, dead, parking, error,
	failed or skipped.

*buffer*
	It is not consumed, and a length limit or a TTL drops its oldest messages.

*abandoned*
	Nobody has consumed it since its node started.

The trend is _deserted_ (it has just lost its consumers), _growing_, _steady_ or _resting_ (it does not grow, and nobody is expected
to read it). More than three resting queues fold into a count for each role; *status --explain* shows their advice, and JSON their names. The trend comes from the
broker's samples of the last ten minutes, for up to 150 queues, or 1,000 in *status*: the longest first, and dead-letter, error and delay queues last.
It is _unknown_ for the other queues, without management statistics, and for up to 150 seconds after a node has started.

# BASELINE

Old dead letters and forgotten queues keep *check* at WARNING for ever. *check --write-baseline* _FILE_ accepts today's warnings about
queues, and says which. With *--baseline* _FILE_, or _baseline_ in the context, *status*, *check*, *watch* and *serve* count them as
known: they cost no points, change no exit code and send no alert. The output says how many there are; so does the metric
_rmqha\_findings\_known_. A warning is reported again when it is worse than its entry allows.

A baseline never accepts a critical finding, the trouble of a node, or a queue that has only just lost its consumers. It also records
which durable queues have consumers, so that a dead worker shows while its queue is still empty. Use *--for 3* to let deploys pass.

The file is TOML, to be edited and kept in version control:

```
version = 1

[[queues]]
vhost = "shop"
name = "order.paid.dlq"
codes = ["QUEUE-NO-CONSUMER"]
messages = 212          # one more is a warning

[[queues]]
vhost = "shop"
name = "dwh.nightly"
codes = ["QUEUE-NO-CONSUMER"]
messages_max = 50000    # yours; it also covers QUEUE-BACKLOG
reason = "emptied each night"

[[consumed]]
vhost = "shop"
names = ["order.created", "order.paid"]

[[audit]]
code = "AUDIT-NODES-EVEN"   # without objects: all of them
```

A queue that has become shorter than its _messages_ is also reported while it grows again, and a full dead-letter queue while it
drops new dead letters. An entry about replicas has their number, _replicas_;
fewer are reported. Writing the file again replaces the entries, but keeps _messages\_max_, _reason_, the entries of queues that
were not checked, and the queues under _consumed_ that still exist: remove one yourself when you retire its workers. Comments are lost. A file that is damaged, or is no baseline, is never replaced.

Write the baseline again after you have emptied a queue: a burst of new messages can hide below its old length. *check* has a note
on such queues, and on those under _consumed_ that do not exist.

*audit --write-baseline* does the same for the warnings of the audit, object by object. Both can use one file.

If the file is missing or damaged, the finding BASELINE takes the place of the warnings that it might have accepted. The result is
UNKNOWN, unless there is other trouble. *serve*
reads the file for each query, *watch* only when it starts.

# MESSAGE FLOW

The topics _flow_ and _links_ find the places where messages stop while all nodes are up. *rmqha queue why* explains one
queue; the guide _/usr/share/doc/rmqha/messages-do-not-flow.md_ has an example.

A queue's *balance* says where the messages of the last five minutes have gone: they were acknowledged, still wait, were
dead-lettered, dropped or refused, or are not accounted for. The broker counts no rejected or expired message of a queue,
so these are what is left over, and the figures say "at least". Fewer than five, or under 5 % of the acknowledged, can go
unseen. Losses are not counted while a node is down, nor while a consumer uses AMQP 1.0 or MQTT, or is a local shovel; what
such a consumer has taken before it left is not accounted for.

A symptom is a finding only if no healthy workload shows it. Expiry, overflow, rejections, some unroutable messages and a growing
number of held ones may be intended, so they are *notes*: they have no code, cost no points and change no exit code. JSON has them under _observations_.

CONSUMER-STUCK, STREAM-LAG and most of LINK-STALLED compare counters over time. *watch*, *serve* and
*check --state-file* do this by themselves; a single run needs *--observe*. Without either, these are SKIPPED, which
leaves the result OK, and a line names how many queues may be affected. A consumer is reported _stuck\_after_ after the
first run that saw it stand still. For a short test, use *--stuck-after 20s* or
*RMQHA\_THRESHOLDS\_STUCK\_AFTER=20s*. The least is 15s; use at least three times the broker's
collect\_statistics\_interval.

One cause is one finding. A stuck consumer, a poison message, a broken link or a full queue takes the place of the
findings that it explains, such as QUEUE-BACKLOG, and has the worst of their severities. In JSON, _covers_ lists their
codes, and _rmqha\_findings_ still counts them. The metric _rmqha\_flow\_problem_ names up to 100 of these findings.

These harmless cases are recognised. An MQTT session keeps messages while its client is offline. A Celery worker holds
tasks until their ETA, as does a Dramatiq worker in _NAME.DQ_, so it is stuck only if other tasks wait. A worker that
polls with basic.get counts as a consumer if it has taken a message in the last minute.

A queue with a message TTL, a dead-letter exchange and no consumers is a delay queue, and has neither QUEUE-NO-CONSUMER
nor QUEUE-BACKLOG, unless most of its messages were consumed. If only its messages have a TTL, it looks like a queue whose consumers have not started. It then
counts as a delay queue if nobody has acknowledged a message of it since its node started, and either more have left
it than were delivered, or it forms a retry loop with a queue that has consumers. It can still have QUEUE-BACKLOG, because one long TTL at the
head holds back all others. rmqha asks this of the queues whose trend it samples, and follows dead letters in up to 20 vhosts of at most
5,000 queues each.

A queue that drops its oldest messages is QUEUE-FULL only
if it has consumers, no dead-letter exchange, and a limit from a policy that does not set _overflow_. Describe other
cases in the context:

```
[[contexts.prod.queues]]
pattern = "^batch[.]"        # a regular expression, as in policies
vhost = "reports"            # default: any
stuck_after = "2h"           # longer than the longest job
message_age_max = "1d"
queue_backlog_max = 500000
needs_consumers = false      # no QUEUE-NO-CONSUMER
may_drop = true              # may be full, and drop messages; no notes
```

Each key comes from the first matching entry that sets it, or else from the options and the thresholds of the context.
_may\_drop = false_ reports any full queue that drops messages. For an exchange whose name matches, _may\_drop = true_
allows unroutable messages.

The counters of all queues are listed only if the cluster's totals do not add up, or messages wait for the consumers of a
queue that can drop them. The 30 queues whose counters add up least then get a balance. Otherwise a single run asks about
single queues only if one is at its limit, holds delayed messages, a _message\_age\_max_ applies, messages are being
redelivered, or a disk is running out. A run with a history also asks
about the queues that have both messages and consumers. At most 100 queues and 200 channels are asked in one run, those
with waiting messages first; the others take turns in later runs.

Without management statistics, only QUEUE-FULL, LINK-DOWN and LIMIT-REACHED are checked. Consumers that have no channel (MQTT from
RabbitMQ 3.12, AMQP 1.0 from 4.0) cannot be seen to be stuck. Before RabbitMQ 4.2, what a consumer sends to the default
exchange is not checked, as direct replies count as dropped. *check* has a line "not checked" for each such case. *record* and *diff* do not check the flow.

# LOGS

Only the log shows why the broker has refused a client or closed a channel. *status* and *rmqha queue why* read the last five
minutes of each node's log if the context says how to reach the hosts: a local cluster, Docker, Kubernetes, or a setting of
*NODE HOSTS* in *rmqha*(1), such as _runner.user_. They read at most 1 MiB of each, for 3s or a third of a longer *--deadline*. A log that cannot be read
is listed as not checked, and changes no exit code. *check* reads the logs only with *--logs* or the topic _logs_; a log that
cannot be read is then UNKNOWN.

An error that goes on is a finding. One that is over is a note for two minutes. So are, while they go on, the errors that healthy
clients cause too: a passive declaration, a wait for an exclusive queue, missed heartbeats and closed sockets. For a longer
time and for all causes, use *rmqha failover diagnose*.

# COMMANDS

## status

Shows the score and the reasons for it, nodes, alarms, queues at risk and notes. An OK says how many messages were acknowledged
in the last minute, and what was not checked; JSON has that list as _not\_checked_.

*--format* _table|json|ndjson|prometheus_
	Output format (default: table, *RMQHA\_FORMAT*, or the _[output]_ table of the configuration file).
	_prometheus_ prints the same as *check --format prometheus*.

*--explain*
	@help.

*--observe* _DURATION_
	@help. It must be at least _stuck\_after_, and is added to the default deadline.

*--no-queues*
	@help.

*--no-logs*
	@help.

*--only-vhost* _VHOST_
	@help. Nodes and alarms are still shown, and no logs are read. What this user cannot see of the rest of the cluster
	does not make the result UNKNOWN. *watch* and *serve* take it too.

## check

For Nagios and cron. It has the exit codes of Nagios, and finishes within 9s (*--deadline*).

_CHECK_ is one or more topics or codes from *FINDINGS* (default: all but _end-to-end_ and _logs_). Queues are queried only if a check
needs them. After an OK, the last line names what was skipped, if anything.

*--only-vhost* _VHOST_
	@help. Without _CHECK_, a limited check has the topics _alarms_, _vhosts_, _queues_, _replicas_, _backlog_, _consumers_,
	_flow_ and _links_, and for whole vhosts _limits_. Its performance data and metrics count only these queues. A vhost or
	queue that does not exist is UNKNOWN, and so is a pattern that matches none. *--vhost* alone does not limit the check.

*--queue* _QUEUE_
	@help. It is in the vhost of *--only-vhost*, or else of *--vhost*. The messages and consumers of up to 10 queues
	are counted; all else comes from the statistics.

*--pattern* _PATTERN_
	@help.

*--format* _nagios|json|prometheus_
	@help. _nagios_ first prints a line of at most 80 characters with the worst finding, the number of other findings,
	and the reason. Performance data follows, and then each finding with the next step. JSON findings have _vhost_,
	_queue_ and _node_ if they are about one, and _since_ with *--state-file*; _score\_value_ is the score as a
	number. A sum such as _messages_ is U, null or missing while some queue cannot be queried. *RMQHA\_FORMAT* and the
	_[output]_ table do not apply here; use *RMQHA\_MONITOR\_CHECK\_FORMAT* or _[monitor.check]_.

*--unreachable-as* _critical|unknown_
	@help. Refused logins, wrong options and invalid
	configuration are always UNKNOWN.

*--textfile* _FILE_
	@help. The file is world-readable (0644), for the textfile collector of node_exporter, which reads files whose
	names end in _.prom_. The file is written even when the cluster cannot be reached. Set an alert on the age of
	_rmqha_last_run_timestamp_seconds_ too.

*--state-file* _FILE_
	@help. *--for*, *--changes-only*, NODE-RESTARTED and *--mirror-sync-delay-max* need it. Several processes,
	clusters and checks can share a file. A run is compared only with earlier runs that had the same cluster, checks
	and options (such as thresholds, *--for*, *--changes-only*, *--alertmanager* and *--exec*). A cluster counts as
	the same even if a node was added or removed. So a manual check does not affect what cron reports unless you run
	exactly the same command, and changing an option starts a new history. A damaged file is reported and replaced; a
	file with other content is left alone. If the file cannot be used, problems are reported at once, and the result
	is at least UNKNOWN.

*--observe* _DURATION_
	@help. It must be at least _stuck\_after_, and is added to the default deadline. *--state-file* does the same without
	waiting.

*--for* _N_
	@help. Until then, the problem is listed as not counted yet. It is resolved by the first run that does not see it.
	If a run cannot check a problem, its state does not change; this includes the backlog of a queue whose node is
	down. The very first run reports at once anything that it could not check.

*--changes-only*
	@help. The lines "new:" and "resolved:" come first, and then the older problems. The exit code is not affected.

*--logs*
	@help: see *LOGS*.

*--write-baseline* _FILE_
	@help: see *BASELINE*. The check then runs with the new baseline. It takes no _CHECK_; with *--only-vhost*, *--queue* or
	*--pattern*, the entries of other queues stay.

## watch

Shows the status live on a terminal: the score, message rates, nodes, findings, queues at risk, the longest queues,
and recent events (findings that appeared or were resolved since the start). The age of the data is shown next to the
score. Queries run in the background, so keys work even while a node hangs. *--deadline* (6s) limits each query. If no
node answers, the last data stays on the screen, with its age.

Rates cover all nodes and protocols: messages published, delivered and acknowledged between two queries. ≥ means that
a node did not answer. RabbitMQ 3.8 does not report these rates; only the number of messages is shown. CHANGE/s, and
the number next to _messages_, is the growth of queues over ten seconds.

*--interval* _DURATION_
	@help. If a query takes longer, the next one waits.

*--no-queues*
	@help.

Keys:

*q*, *Ctrl-C*
	Quit.

*? or h*
	Show the list of keys; any key closes it.

*1 2 3 4 5*
	Overview, nodes, queues, findings with the next step, events.

*Tab*, *Shift-Tab*
	Next view, previous view; also → and ←.

*s*
	Sort by the next column. The nodes view sorts nodes; the others sort queues by risk, messages, growth,
	consumers, name, type or leader.

*r*
	Reverse the order.

*m*
	Sort queues by messages, longest first.

*a*
	Show only queues at risk, or all.

*/*
	Filter by a substring, ignoring case. It is matched against a queue's name, leader or type, the object of a
	finding or event, and, in the nodes view, the node's name. Enter keeps the filter, Escape drops it.

*↑ ↓*, *PgUp PgDn*
	Scroll; also k and j, g for the top, G for the end.

*Escape*
	Clear the filter, show all queues, go to the overview.

*Ctrl-L*
	Redraw.

*Ctrl-Z*
	Suspend; *fg* resumes.

The terminal is restored at the end, except after SIGKILL (run *reset*(1) then). *watch* needs a terminal for
input and output. For scripts, use *status --format ndjson*.

## serve

Serves metrics to Prometheus and agent checks to HAProxy. It queries the cluster once per interval, however
many clients ask, until it is stopped. *--deadline* (10s) limits each query.

*--listen* _ADDRESS:PORT_
	@help. Use 0.0.0.0 or [::] for all addresses. With port 0, the
	system chooses a port.

*--agent-listen* _ADDRESS:PORT[=NODE]_
	@help. A node is named by its Erlang name or host:port.

*--interval* _DURATION_
	@help. If a query takes longer, the next one waits.

*--top-queues* _N_
	@help.

*--no-queues*
	@help.

*--tls-cert* _FILE_
	@help. TLS 1.2 and 1.3 are supported.

*--tls-key* _FILE_
	@help. The key must not have a passphrase.

*--bearer-token-file* _FILE_
	@help. The certificate, key and token files are read once, at the start.

*serve* answers GET and HEAD requests:

*/metrics*
	Metrics in Prometheus format, labelled with the context or, without one, the first node's address.

*/healthz*
	200 while the exporter is working.

*/readyz*
	200 if the exporter has reached the cluster within two intervals plus the time of a query.

/nodes/_NAME_
	200 if the node is running and accepts logins, or if it may be refusing only rmqha's login (see below). Otherwise
	503, with the reason. _NAME_ is the node's Erlang name or host:port.

*/*
	A list of these paths.

If no node answers, _rmqha_up_ is 0, nodes are reported as down, and other metrics keep their last values:
_rmqha_snapshot_stale_ is 1, and _rmqha_snapshot_age_seconds_ is their age. _rmqha_collections_total_ counts
queries, _rmqha_scrapes_total_ scrapes. The metrics include those of *check --format prometheus*.

*Agent checks.* Each request gets one line, then the connection is closed. HAProxy applies the percentage to
the weight of the server. The default weight is 1, and 80% of 1 is 0, which means no traffic: set *weight 100*
for each server.

*up 80%*
	The node is running; the percentage is its score, as explained by *connect* and *status --format json*.

*up 80% ready*
	The same, for ten minutes after maintenance: only _ready_ ends the effect of _drain_. At other times _ready_ is
	omitted, so that servers disabled by hand stay disabled.

*drain*
	The node is in maintenance mode.

*down #* _reason_
	The node is down, silent, or refuses logins that others accept.

*#* _reason_
	The state is unknown, and HAProxy leaves the server as it is. This has one of these reasons: there is no such
	node; there is no data yet; packets to all nodes are lost or the tunnel has failed, so the fault may be in the
	network; or the node may be refusing only rmqha's login, because a connection limit is reached or because all nodes refuse that login.

Maintenance is remembered only while *serve* runs. If a node was revived while *serve* was not running, or before its
first query, HAProxy keeps the server drained. Then run _set server BACKEND/SERVER state ready_ on HAProxy's admin
socket.

*serve* logs to standard error when the cluster becomes
unreachable, and when it is reachable again.

## Probes and thresholds of status, check, watch and serve

_LEVELS_ is one number, for a warning, or two, such as 80,90, for warning and critical. For values that are
worse when lower, the second number is the lower one.

*--end-to-end*
	@help. The test logs in, declares a classic queue, publishes, waits for the confirm, consumes, and deletes the
	queue. The queue is exclusive, so nothing is left behind. Its name is _rmqha.end-to-end._ followed by 16 digits,
	in the vhost of *--vhost*. The user needs configure, write and read permissions that match this name and
	_amq.default_. While publishers are blocked, the test takes half of the deadline. Cannot be combined with
	*--dry-run*.

*--cluster-health-min* _N_
	@help.

*--memory-usage-max* _LEVELS_
	@help.

*--disk-usage-max* _LEVELS_
	@help.

*--descriptor-usage-max* _N_
	@help. Sockets are checked only if the broker
	limits them.

*--queue-backlog-max* _LEVELS_
	@help. Ready and unacknowledged messages count, and so do dead letters that the queue is holding.

*--stuck-after* _DURATION_
	@help. See *MESSAGE FLOW*.

*--message-age-max* _DURATION_
	@help.

*--certificate-days-min* _LEVELS_
	@help.

*--replica-lag-max* _N_
	@help. This queries every node, and takes longer with more queues. On RabbitMQ 3.x, the values from different
	nodes may have been measured up to 5 seconds apart: allow for the messages published in that time.

*--end-to-end-max* _DURATION_
	@help.

*--replicas* _N_
	@help.

*--client-connections-max* _N_
	@help.

*--connection-channels-max* _N_
	@help.

*--connection-churn-max* _N_
	@help.

*--redelivery-max* _N_
	@help.

*--unroutable-max* _N_
	@help.

*--leader-skew-max* _N_
	@help. This avoids needless warnings on small clusters.

*--mirror-sync-delay-max* _DURATION_
	Longest time a mirror may be unsynchronised before it is critical; needs --state-file (default 300s).
	An option of *check* only; *watch* and *serve* use the value of the context.

## Known findings in status, check and serve

*--baseline* _FILE_
	@help: see *BASELINE*. Default: _baseline_ of the context. *watch* and *audit* take it too.

*--no-baseline*
	@help.

*--silence* _CODE[:OBJECT]_
	@help. _OBJECT_ is a queue, also as _VHOST/QUEUE_, a node, its host, or the object as the finding names it.
	It may have the wildcards of a shell: _QUEUE-BACKLOG:shop/\*_ means all queues of the vhost shop. Codes that are joined
	by commas share the one object. The list _silence_ of the context, or else _RMQHA\_SILENCE_, counts too; *context set*
	replaces that whole list.

A silenced finding costs no points, changes no exit code and sends no alert. The output says how many there are; so does
the metric _rmqha\_findings\_silenced_. What could not be checked stays UNKNOWN, and a node that is down still lowers the
score. A finding that explains others, as CONSUMER-STUCK explains QUEUE-BACKLOG, is silenced by its own code, and takes
those along. *watch*, *bundle* and the commands outside *monitor* show all findings.

## Alerts of check and serve

*--alertmanager* _URL_
	@help. rmqha uses API v2. _user:password@_ in the URL is used but never printed. The name of an alert is the code
	of the finding. Its labels are _cluster_ (the context or, without one, the first node's address), _object_ and
	_severity_ (critical, warning, unknown); evidence and remedy are annotations. Queues with the same problem and
	cause share one alert: its _object_ is the node that caused the problem, or _queues_ if there is no such node. The
	annotations have the _count_ and the first few queue names.

	A response from a proxy or a login page does not count as acceptance. If an Alertmanager does not accept the
	alerts, *check* is at least UNKNOWN, and *serve* reports it in its log and metrics. One second of the deadline is
	reserved for sending alerts.

*--alert-per-queue*
	@help. Without it, a queue that joins an alert which is already firing causes no new notification. Queues that one node has taken
	down still share an alert.

*--alertmanager-cacert* _FILE_
	@help. Default: the system's.

*--alertmanager-token-file* _FILE_
	@help. The file has one line, sent as _Authorization: Bearer_.

*--alert-lifetime* _DURATION_
	@help. The lifetime must be longer than the time between two runs of *check*, or two intervals of *serve*.
	*serve*, and *check* with *--state-file*, also report resolved alerts at once; otherwise they expire after this
	time. An alert whose severity has changed also expires, because Alertmanager treats it as a new one.

*--exec* _COMMAND_
	@help. The command also runs when a finding's severity changes. The JSON line has _status_ (firing or resolved),
	_time_, _cluster_, _context_ and _finding_. A _finding_ has _code_, _severity_ and _object_; it also has
	_evidence_ and _remedy_ when firing, and _since_ when resolved. Queues with the same problem and cause share one
	call: _finding_ describes the first queue, _count_ is the number of queues, and _objects_ lists them all. *check*
	needs *--state-file* to know what is new; without it, every finding is new in each run, and none is ever resolved.

	Up to eight commands run at once, critical findings first. Their output is dropped. If a command fails or is
	killed, *check* is at least UNKNOWN for ten minutes, and *serve* reports it in its log and metrics. Later runs
	retry the command for up to a day, until it succeeds or the state of the problem changes. A command may therefore
	get the same finding twice. A check that starts while an earlier one is still running its commands runs none, and
	leaves its news to the next.

*--exec-timeout* _DURATION_
	@help. *check* reserves this much of its deadline for the commands. *serve* does not query the cluster while
	commands run, so this limit must not exceed *--interval*. Findings that are left over are handled after the next
	query.

## views

Compares which nodes each node considers to be running: a row for each node that answers, a column for each
node it reports on. Differences are marked with an exclamation mark: the cluster is partitioned, or a node is
just joining or leaving.

Answers from the management API (is RabbitMQ running?) and from metrics (is Erlang connected?) are not
compared with each other. If no two nodes give the same kind of answer, _agree_ in JSON is null.

## audit

Checks the configuration for availability risks, by the rules below. The totals come first. Each finding has its evidence, and a
remedy, as a command if there is one. If many queues, connections or users have the same problem, five are
named and all are counted.

A rule is UNKNOWN if this user may not see the data it needs, and SKIPPED if this broker does not report that data.
The rules about clients are also UNKNOWN or SKIPPED when management statistics are disabled. The rules about users
need the tag _administrator_; for all others, the tag _monitoring_ and a permission in each vhost are enough. The
deadline is 20s, or 1m with zones (*--deadline*).

If the nodes have zones (see *ZONES* in *rmqha*(1)), the output shows what would keep serving if each zone were
lost now, by the rules of *rmqha failover can-stop --strict*. It lists up to 20 queues and streams that may not survive
every zone. JSON has all, under _zones_, _zone\_queues_ and _round\_trips_; _survives_ is "yes", "no" or "unknown".
Exclusive queues are left out. Without zones, the rules AUDIT-ZONE-\* are not applied.

*--only-vhost* _VHOST_
	@help.

*--skip* _CODE_
	@help.

*--environment* _FILE_
	@help. Some rules need this file. It contains the configured values, not those set at run time.

*--baseline* _FILE_, *--no-baseline*, *--write-baseline* _FILE_
	Accept today's warnings, and report only new ones: see *BASELINE*.

Rules:

*AUDIT-SINGLE-NODE*
	The cluster has only one node.

*AUDIT-NODES-EVEN*
	The cluster has an even number of nodes.

*AUDIT-PARTITION-IGNORE*
	Critical: cluster_partition_handling is _ignore_, with several nodes and without Khepri; needs
	*--environment*, or a context that says how to reach the nodes' hosts.

*AUDIT-VERSION-EOL*
	Community support for the version of a node has ended; UNKNOWN for versions newer than this rmqha.

*AUDIT-MEMORY-LIMIT*
	vm_memory_high_watermark is above 0.7 of the machine's memory; needs *--environment*.

*AUDIT-DISK-LIMIT*
	disk_free_limit is not above the default of 50 MB.

*AUDIT-NODE-CORES*
	A node has a single CPU core.

*AUDIT-CONTAINER-ORDER*
	The StatefulSet is OrderedReady, and its readiness probe needs a booted node: after all pods have stopped, the first
	waits for the others, which are not created. The rules on containers need *--runner-kind* _kubectl_ or _docker_.

*AUDIT-CONTAINER-HOST-NAME*
	A Docker container has no fixed host name, so its replacement would be a new, empty node.

*AUDIT-CONTAINER-VOLUME*
	A node's data is deleted with its pod or container, or its pod has no controller.

*AUDIT-CONTAINER-MEMORY*
	A node's memory watermark is not below the memory limit of its container.

*AUDIT-ZONE-UNKNOWN*
	UNKNOWN: a node has no zone, or its sources disagree. SKIPPED if Kubernetes could not be asked.

*AUDIT-ZONE-CLUSTER*
	Without a zone, no node would be left, Khepri would have no majority, or the other nodes would pause.

*AUDIT-ZONE-QUEUES*
	Quorum queues, streams or mirrored queues would be unavailable without a zone.

*AUDIT-ZONE-UNREPLICATED*
	Classic queues without mirrors would be unavailable without a zone.

*AUDIT-ZONE-ROUND-TRIP*
	A round trip between two nodes takes 10 ms or more; critical above 100 ms. It is the median of 11 calls over their
	Erlang connection, so it includes their load, and shows neither rare delays nor packet loss. *rabbitmqctl eval*
	measures all pairs from one host. SKIPPED unless the cluster is local, a node has _ssh_, or *--runner-kind*,
	*--runner-user*, *--runner-ssh-config* or *--runner-sudo* is set.

*AUDIT-HA-ALL*
	A policy has _ha-mode: all_ on three or more nodes, where two replicas are enough.

*AUDIT-HA-SYNC*
	A mirroring policy lacks _ha-sync-mode: automatic_.

*AUDIT-MIRRORING-REMOVED*
	Critical: a policy has ha-\* keys, but this broker has no mirrored queues.

*AUDIT-POLICY-KEYS*
	A policy has keys that matching queues do not support, or that have no effect on them.

*AUDIT-POLICY-LINT*
	*rmqha policy lint* finds another problem, such as policies with the same priority.

*AUDIT-QUORUM-MEMBERS*
	A quorum queue has only one or two members.

*AUDIT-NOT-DURABLE*
	A mirrored queue is not durable.

*AUDIT-MIGRATION-UNFINISHED*
	*rmqha queue migrate --in-place* was interrupted, and a spare queue holds the messages.

*AUDIT-DELIVERY-LIMIT*
	A quorum queue has no delivery limit, or one below 5. Critical: the limit is below 0 on a version before RabbitMQ
	4, where the queue then drops every requeued message.

*AUDIT-OVERFLOW*
	A quorum queue has _overflow: reject-publish-dlx_, and so drops confirmed messages when full.

*AUDIT-DEAD-LETTERS*
	Dead letters are routed to a target that does not receive them. Critical: the queue keeps them until it is full.

*AUDIT-LENGTH-LIMIT*
	A queue has neither max-length nor max-length-bytes, or a stream neither max-length-bytes nor max-age;
	exclusive queues are exempt.

*AUDIT-POISON-DROPPED*
	A quorum queue has a delivery limit (20 by default from RabbitMQ 4.0 on) but no dead-letter exchange, so it drops
	poison messages. A limit below 5 is reported as AUDIT-DELIVERY-LIMIT.

*AUDIT-STREAM-SEGMENT*
	The max-length-bytes of a stream is less than half of its segment size (500 MB by default). Only whole segments
	are removed, so the stream grows far beyond its limit.

*AUDIT-TRANSIENT-MESSAGES*
	A durable classic queue without a mirror holds messages that are not persistent. A restart of its node deletes them.

*AUDIT-TRANSIENT-EXCHANGE*
	An exchange that is not durable is bound to a durable queue. After a restart of the cluster the queue receives
	nothing. Not with Khepri, which stores every exchange on disk.

*AUDIT-LEADERS-ONE-NODE*
	One node leads all replicated queues, if there are at least five.

*AUDIT-GUEST-USER*
	The default user _guest_ exists.

*AUDIT-DEFAULT-PASSWORD*
	Critical: the password of a user is its name, empty, or a well-known default. This is checked against the password
	hash, without logging in. It is unknown for a plugin's hash, and for PBKDF2, which makes guessing too slow.

*AUDIT-ADMIN-TAG*
	A user with the tag _administrator_ has client connections other than those of *rmqha monitor*.

*AUDIT-AMQP-PLAIN*
	AMQP without TLS is open to other machines.

*AUDIT-MANAGEMENT-PLAIN*
	The management API without TLS is open to other machines.

*AUDIT-CONNECTIONS-ONE-NODE*
	All client connections are on one node, if there are at least five.

*AUDIT-HEARTBEAT-OFF*
	An AMQP connection has no heartbeat, or a node suggests none (*--environment*).

*AUDIT-PREFETCH*
	A consumer with acknowledgements has no prefetch limit, on a queue with more messages than
	queue_backlog_max of the context.

JSON has _rules_, each with its _state_, and _findings_ with _code_, _severity_, _objects_ (the first few),
_count_, _evidence_ and _remedy_. ndjson has a line for each finding.

## usage

Shows for each node what takes its memory, by category, and which causes are behind that and behind its file descriptors.
Then come the largest and busiest queues and clients, and the families of twenty or more queues without consumers.
Memory and descriptor findings of *status* and *check* name the same first cause, with its remedy.

The causes are _backlog_, _unacknowledged_, _connections_, _queues_, _write-ahead-log_ (up to RabbitMQ 4.0) and _binaries_. Their sizes are
estimates: the request that would show who owns binaries can take down a node that is short of memory, so it is never sent.
Nor are more than 20,000 queues or connections listed. The disk use of a queue is the size of its bodies, and that of a
stream assumes segments of 500 MB. It needs only the management API.

*--limit* _N_
	@help.

## bundle

Writes one archive (tar and gzip) for a colleague or for support: *status* with its findings, *audit* and *usage*, each as
text and JSON, the definitions, and the settings and recent logs of each node. Settings and logs come from the hosts: see
*NODE HOSTS* in *rmqha*(1). Each part has a share of *--deadline*, by default two minutes. What cannot be collected, as from
a cluster that is down, is listed on the screen and in the README.txt of the bundle. *rmqha failover diagnose* _FILE_ reads
its logs without the cluster. _advanced.config_, included files and definitions that are imported at boot are left out, and
listed in the same places.

Secrets, as *rmqha*(1) defines them, are replaced by three asterisks, and so is binary data in logs. No queue and no environment
is read. But logs can quote messages, and all files name hosts, users and queues, so check the bundle before you share it.

*--log-size* _SIZE_
	@help. If the current log is smaller, rotated logs are added up to that size; README.txt shows the period that each log
	covers. Each node's startup output and systemd's messages about it are included in addition.

## record

Records snapshots of the cluster, each as a line of JSON: nodes, versions, uptimes, alarms, findings (except skipped
ones), policies and operator policies, and the type, leader and members of each queue. It continues while no
node answers, and records that too. *--deadline* (10s) limits each snapshot. Queues refer to nodes by their
position in _names_, from 0.

*--interval* _DURATION_
	@help.

*--count* _N_
	@help.

*--duration* _DURATION_
	@help.

*--output* _FILE_
	@help. Each line is flushed to disk before the next is written. If a crash has truncated the last line, the next
	snapshot still starts on a new line.

*--no-queues*
	@help.

*--only-vhost* _VHOST_
	@help. Give *diff* the same option to compare such a recording with now.

## diff

Shows what changed between two snapshots: nodes, restarts, versions, alarms, findings that are new, gone, better or worse, moved
leaders, members, queues that were added, deleted or declared again with another type, and policies. Numbers such as
messages are not compared. Anything that one of the snapshots lacks is reported as not compared.

_FILE_ is written by *rmqha monitor record*, or by *rmqha monitor status --format json*, which has no queues
and policies. Without a second _FILE_, the first is compared with the cluster now. Damaged lines are skipped,
with a warning.

*--from* _WHEN_
	@help. A time or an age selects the last snapshot before that point.

*--to* _WHEN_
	@help.

# EXIT STATUS

*check*
	0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN; never any other code, even after wrong usage.

*watch*
	0 after q; 64 without a terminal; 129, 130 and 143 after SIGHUP, SIGINT and SIGTERM.

*serve*
	0 after SIGTERM, SIGINT or SIGHUP; 69 if it cannot listen; 78 if a certificate, key or token is invalid.

All others:

*0*
	*status*: the cluster is healthy. *views*: the nodes agree. *audit*: all rules pass. *diff*: there is no
	difference. *record*: the snapshots were recorded. *usage*, *bundle*: nothing is missing.

*1*
	*status*: there is a critical finding, or the score is below its threshold. *views*: the nodes disagree. *audit*:
	a rule failed. *diff*: there is a difference.

*3*
	No problem is known, but some data is missing or could not be compared.

*65*
	A file given to *diff* or *--environment* is missing, empty or damaged.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Show the status, and how the score is calculated:

	*rmqha monitor status --explain*

Get the score in a script:

	*rmqha monitor status --format json | jq .score_value*

Define a Nagios command, and one for NRPE:

```
define command {
    command_name  check_rabbitmq
    command_line  /usr/bin/rmqha --context $ARG1$ monitor check $ARG2$
}
command[check_rabbitmq]=/usr/bin/rmqha --context prod monitor check
```

From cron, every minute: write metrics for node_exporter, and send a mail when a problem was seen three times
in a row, and when it is resolved:

```
* * * * * rmqha monitor check --textfile /var/lib/node_exporter/rmqha.prom >/dev/null
* * * * * rmqha monitor check --state-file /var/lib/rmqha/check --for 3 --changes-only
```

Answer HAProxy's agent checks; /usr/share/rmqha/haproxy.cfg has a full example:

```
rmqha monitor serve --agent-listen 127.0.0.1:15694

server rabbit1 rabbit1:5672 weight 100 check agent-check agent-addr 127.0.0.1 agent-port 15694 agent-send "rabbit@rabbit1\n"
```

Scrape it with Prometheus, here with TLS and a token:

```
scrape_configs:
  - job_name: rmqha
    scheme: https
    authorization: {credentials_file: /etc/prometheus/rmqha.token}
    static_configs: [{targets: ['monitor.example.org:15693']}]
rule_files: [/usr/share/rmqha/prometheus-rules.yml]
```

These rules cover all findings, disks that fill up, and nodes that keep restarting. To show the metrics in
Grafana, import /usr/share/rmqha/grafana-dashboard.json (Dashboards, New, Import).

Run the exporter as a service, with the installed unit: *systemctl enable --now rmqha-monitor*.

Audit the configuration, include the output of _rabbitmqctl environment_, and skip one rule:

	*rabbitmqctl environment --formatter json | rmqha monitor audit --environment - --skip AUDIT-LENGTH-LIMIT*

Record a snapshot every minute, from cron, and show what changed since yesterday evening:

```
* * * * * rmqha monitor record --count 1 --output /var/lib/rmqha/prod.ndjson
rmqha monitor diff /var/lib/rmqha/prod.ndjson --from 2026-01-30T18:00:00Z
```

# SEE ALSO

*rmqha*(1), *rmqha-connect*(1), *rmqha-failover*(1), *rmqha-cluster*(1)
