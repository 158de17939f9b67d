rmqha-failover(1)

# NAME

rmqha-failover - detect failed nodes, route traffic around them, recover them, and test failover

# SYNOPSIS

*rmqha failover detect* [_options_]++
*rmqha failover can-stop* [_options_] [_NODE_...]++
*rmqha failover run* [_options_]++
*rmqha failover drill* [_options_]++
*rmqha failover recover* [_options_] _NODE_|*--cluster*++
*rmqha failover history* [_options_]++
*rmqha failover diagnose* [_options_] [_LOG..._]

# DESCRIPTION

[[ *Question*
:[ *Command*
|  Which nodes have failed?
:  *detect*
|  Can I stop this node now?
:  *can-stop*
|  How do I bring a node or the cluster back?
:  *recover*
|  Why did it fail?
:  *diagnose*, *history*
|  How do I keep clients away from failed nodes?
:  *run*
|  What does a failure cost my clients?
:  *drill*

These commands query all nodes at once, each over AMQP, its management API and its metrics, and also use what
the nodes report about each other. A node that is down, frozen or cut off only affects its own row.

The user needs the tag _monitoring_. *can-stop* must also see the queues of all vhosts, which takes a
permission in each; an empty one is enough.

A _NODE_ can be given by its Erlang name, its address as configured (host:port) or, if only one matches, the
part before or after the _@_, or before the port.

# COMMANDS

## detect

Shows which nodes have failed and how, since when, and what to do.

*running*
	It accepts AMQP logins, or refuses this user as all nodes do.

*draining*
	It is in maintenance mode (_rabbitmq-upgrade drain_); RabbitMQ 3.13 and later report this.

*unreachable*
	Its peers see it running, but this host cannot log in. Up to RabbitMQ 3.12, a node in maintenance
	looks the same, because all its ports are closed.

*partitioned*
	It runs, and so does a peer, but one does not see the other, or reports a partition; or it runs as a
	cluster of its own, with another cluster ID.

*refusing*
	It refuses logins that other nodes accept, and so all clients: its metadata store has stopped, or does
	not answer.

*app_stopped*
	RabbitMQ is stopped but Erlang is running: after _rabbitmqctl stop_app_, in a minority that has paused
	itself, or while the node is starting. Without the metrics of a peer (_rabbitmq_prometheus_), this is
	reported as _down_.

*silent*
	It accepts connections but does not answer in time: frozen or badly overloaded. Its peers take a
	minute to notice.

*down*
	None of these.

The last five have failed. If most nodes show no sign of life, not even a refused connection, and no node that
answers says that they are down, this host is probably the one that is cut off, and the page says so.

SINCE is how long every check has seen the node in this state. Between two calls, only *run* by the same user
checks. SINCE starts again when such a check saw the node up, and when the node was restarted. For a running
node, it is the uptime of Erlang. The last check with another state is shown too.

In a partition, only the smaller side gets a remedy. _NO MAJORITY_ means that the metadata store (RabbitMQ 4.3
and later) has lost its majority: declaring queues, and changing users, permissions or policies, times out
until more nodes are back.

*--explain*
	@help.

## can-stop

Checks whether nodes can be stopped now, all of them together. Without a _NODE_, it checks each node on its
own.

The answer is yes unless there is an objection. A CRITICAL objection means no, an UNKNOWN one that yes is not
certain; others are for information. Each has a code and says what to do.

Replicas count if they are online or synchronised, on nodes that run and stay. Nodes in maintenance do not
count, because they may stop at any moment; up to RabbitMQ 3.12, which does not report maintenance, this
includes running nodes whose ports are all closed. Members of quorum queues that have died on a running
node, or have no vote, do not count either.

*STOP-QUEUE-MAJORITY*
	A quorum queue or stream would lose its majority, or has already lost it.

*STOP-QUEUE-CATCHING-UP*
	It would have a majority only with members that lag more than *--replica-lag-max*: new messages would
	wait for them.

*STOP-LAST-MIRROR*
	A mirrored queue (RabbitMQ 3) would lose its last synchronised copy.

*STOP-QUEUE-OFFLINE*
	A durable queue without replicas is on the node: its messages are unavailable until the node is back.
	A warning; with *--strict* a no.

*STOP-QUEUE-DELETED*
	A transient queue is on the node: it is deleted with its messages. A warning; with *--strict* a no.

*STOP-NO-NODE-LEFT*
	No running node would be left; UNKNOWN if the others cannot be reached from here.

*STOP-METADATA-MAJORITY*
	Khepri would lose its majority, and nothing could be declared or changed.

*STOP-PARTITION-HANDLING*
	With Mnesia, only a minority would be left, and _pause_minority_ would pause it too. UNKNOWN if the
	partition handling is not known.

*STOP-STREAM-COORDINATOR*
	There are streams, and their coordinator would lose its majority: too few nodes would be left, or too
	few of its members are running (reported by RabbitMQ 4.0 and later).

*STOP-ALARM*
	There is a memory or disk alarm on a node that stays; a warning if it is on a node to be stopped.

*STOP-PARTITION*
	Nodes are partitioned, or disagree about who is running.

*STOP-NODE-DOWN*, *STOP-NODE-DRAINING*, *STOP-NODE-UNREACHABLE*
	Warnings: another node is already down, in maintenance, or cannot be reached from here.

*STOP-NOT-KNOWN*
	UNKNOWN: queues, members, alarms or views could not be queried, a quorum queue has no leader, this
	user may not see some vhosts, the Erlang name of a node that may be running is not known, or a node
	does not answer while its peers do not report it as down.

Exclusive queues are counted in the table, but are no objection: they end with their connections. A node that
is already down, according to its peers, can be stopped.

The last line shows whether the cluster would now survive the loss of any one running node: whether queues,
the metadata store and the nodes would always keep what they need. Alarms do not matter for this.

*--strict*
	@help.

*--replica-lag-max* _N_
	@help. Members of busy
	queues always seem to lag by the messages that arrive between two measurements. A member that lags by 100
	entries or more and does not catch up at all within 7 seconds counts as offline. If the broker does not
	report the lag (before RabbitMQ 3.10, or without _rabbitmq_prometheus_), members that are online
	count, and the page says so.

*--environment* _FILE_
	@help. It contains the partition handling, which the management API does not report. Clusters
	made by *rmqha cluster up* are queried directly.

*--limit* _N_
	@help.

## run

The controller: checks all nodes at each interval, until it is stopped. A node has failed if it is down,
silent, refuses logins that others accept, or cannot be reached from here, in *--down-after* checks in a row.
Then

- its HAProxy servers go into maintenance and their connections are closed, so that clients connect to other
  nodes,
- other rmqha commands of this user avoid the node (quarantine),
- the *--on-down* commands run, and Alertmanager is notified.

After *--up-after* good checks, its servers drain until its replicas have caught up. Then they are ready, and
the *--on-up* commands run. Once all nodes are back and all mirrors are synchronised, the broker is asked to
rebalance queue leaders; earlier, it might choose a mirror that lacks messages. If there is no other node for
clients, nodes that are back get them at once.

*Maintenance.* A node in maintenance (*rabbitmq-upgrade drain*) is drained at once, and returned to service
when it is revived. This is not a failure. Before RabbitMQ 3.13, maintenance is not reported, and such a node
counts as failed, because all its ports are closed.

*HAProxy.* Servers get the right state again at each check, for example after HAProxy was restarted or
reloaded; until then it lets failed nodes in. A server that someone enables by hand while its node is down is
disabled again. Servers of nodes that have not failed are never changed, even if they are in maintenance.
After a failure, the servers of a node become ready, whatever they were before.

*When nothing is done.* If half of the nodes or more do not answer at all, this host may be the one that is
cut off. The controller then says so, and waits until a majority answers. In a cluster of two nodes, it
therefore never acts on a failure, even with *--alone*: leave that to the load balancer's own checks, or add a
third node. It also does nothing if no node accepts a login, because clients would be left without any node. A
node that has reached its connection limit has not failed.

*Quarantine* reaches commands that are given the same nodes and use the same state folder, _rmqha_ in
_XDG\_STATE\_HOME_. The installed service runs as its own user and keeps its state in _/var/lib/rmqha_, which
others cannot read: their commands find failed nodes themselves. To share it, run the service as the user of
those commands (*systemctl edit rmqha-failover*, then under _[Service]_ the lines _DynamicUser=no_ and _User=_
with that user), and set _XDG\_STATE\_HOME=/var/lib_ for them.

*Permissions.* The user needs permissions for the queue _rmqha.failover_ and for _amq\.default_. Rebalancing
requires the tag _administrator_; otherwise use *--no-rebalance*. To see whether replicas have caught up, the
user needs that tag or a permission in each vhost.

*Password changes.* The password is read at the start. After changing it, restart the controllers; until then
they report that access is denied on all nodes. A controller that has lost its connection and is refused for
15 seconds, with no node accepting it, ends with 77. The installed service then restarts with the new
password. Controllers join through any node that accepts them, whatever the *--strategy*.

*Output.* Events go to standard error or, with *--format* _json_ or _ndjson_, as lines of JSON to standard
output; and to the history. If standard output cannot be written, as on a full disk, this is reported once,
and the controller continues.

*Several controllers* can run on different hosts; one is active. They elect it through RabbitMQ: all consume
from the quorum queue _rmqha.failover_ (in the vhost of *--vhost*; declared if needed), which has a single
active consumer. The one that holds the token in this queue acts. It writes each action into the token first,
and waits until a majority of the queue's members has confirmed it and the token has come back. So each
failure is handled once, even if the active controller is killed, cut off, or frozen for a while. The price:
if a controller dies or is replaced just between the two, the next one does not run its hooks, but does
correct the traffic. Without a majority, no controller acts. Every controller must be able to reach HAProxy's
sockets. They may use different addresses for the nodes if the management API or the metrics can be queried,
because these report the names.

The active controller renews the token every few seconds. If it dies, or the node it is connected to does,
another one takes over as soon as it would count a node as down (*--interval* times *--down-after*, between 2
and 15 seconds). If that node freezes or loses its network, it depends on the broker:

*RabbitMQ 4.3 and later*
	Another controller takes over, in the same time.

*RabbitMQ 4.0 to 4.2*
	The same controller continues through another node. If it was lost too, another one takes over when the
	cluster has noticed (_net\_ticktime_, a minute).

*RabbitMQ 3.8 to 3.13*
	Another controller takes over when the cluster has noticed.

If the frozen node led the queue _rmqha.failover_, add ten seconds: RabbitMQ needs this long to elect another
leader.

*--interval* _DURATION_
	@help. With *--interval 1s --down-after 2*, it reacts to a killed node
	within three seconds and to a frozen one within five, with the exceptions above. A login may take as
	long as the interval, but at least 1.5 and at most 5 seconds; a slower node counts as silent.

*--down-after* _N_
	@help.

*--up-after* _N_
	@help.

*--no-wait-for-replicas*
	@help.

*--catch-up* _DURATION_
	@help. After that, the node returns to service anyway.
	It also takes this long if the user may not see the queues of all vhosts. Mirrors have the same time
	to synchronise once all nodes are back; after that, or if not all queues can be seen, leaders are not
	rebalanced, and a message says so. *--once* does not wait for mirrors.

*--no-rebalance*
	@help.

*--alone*
	@help. It then also acts
	when queues have no majority. It remembers its actions on this host, by the addresses of the nodes,
	and does not repeat them after a restart: change addresses only while no node is down.

*--once*
	@help. It exits with 1 if a node is not
	healthy, and prints something only if something has changed or is wrong. The quarantine of a failed
	node lasts a minute: run it at least that often.

*--haproxy* _SOCKET_
	@help. The
	socket needs _level admin_. Servers are found by the AMQP addresses of the nodes.

*--haproxy-backend* _NAME_
	@help. Default: all backends.

*--haproxy-weights*
	@help. Scores from 1 to 100 are percentages of the
	configured weight, rounded up. The default weight is 1, which makes all scores equal: set *weight 100*
	for each server. Weights are updated when a score has changed by 5; after a restart of HAProxy, the
	configured weight applies until then.

*--on-down* _COMMAND_
	@help. _RMQHA\_NODE\_NAME_ and _RMQHA\_NODE\_ADDRESS_ are in its environment.

*--on-up* _COMMAND_
	@help.

*--hook-timeout* _DURATION_
	@help.

*--no-quarantine*
	@help.

*--alertmanager* _URL_
	@help. It gets
	alerts about nodes, partitions and alarms, as from *rmqha monitor serve*. Of several controllers, only
	the active one sends them, or each of them while none can be active.

*--alertmanager-cacert* _FILE_
	@help.

*--alertmanager-token-file* _FILE_
	@help.

*--alert-lifetime* _DURATION_
	@help.

*--exec* _COMMAND_
	@help. With *--once*, it runs for each finding.

*--exec-timeout* _DURATION_
	@help.

## drill

Breaks nodes on purpose, under load, and measures the cost. Each round declares a queue, runs a publisher and
a consumer through each node, breaks a node, repairs it, and then accounts for every message. The clients
reconnect like *rmqha publish* and *rmqha consume*; other commands are not affected by what they learn about
the nodes.

The cluster is repaired before the drill ends, even if it fails, is interrupted, or its terminal is closed.
This can take minutes. A second SIGINT or SIGTERM ends it at once, and it lists what it leaves behind.

Nothing is broken if a node is missing already. Before asking, and before each round, all nodes must run and
see each other within 30 seconds; otherwise the drill ends with 69.

After the *--deadline*, no new round starts, and a running one is stopped unless only counting is left; the
exit code is 75. Repairs still take the time they need. Completed rounds are reported, but the drill has not
passed.

*--fault* _all|kill|pause|stop-app|restart|partition|close-connections|memory-alarm|drain_
	@help. _all_ uses every fault. They are
	carried out on the node's host: see *NODE HOSTS* in *rmqha*(1). Unless the cluster was made by *rmqha
	cluster up*, the drill asks first, and shows the node and the effect on its clients. systemd may
	restart a killed node before the drill does. A pause lasts at most 30 seconds unless *--hold* is
	longer, because peers give up a node that is silent for a minute.

*--exec* _COMMAND_
	@help. It is run by /bin/sh, has
	three minutes, and must exit with 0.

*--exec-mend* _COMMAND_
	@help. With or without it, the cluster must be healthy
	three minutes later.

*--on* _leader|follower|random|NODE_
	@help.

*--rounds* _N_
	@help.

*--hold* _DURATION_
	@help.

*--patience* _DURATION_
	@help. After the repair,
	publishers have the same time to resume, unless an alarm blocks them.

*--queue-type* _quorum|classic|mirrored_
	@help. _mirrored_ is a classic queue with its own
	policy, _ha-mode: all_, on RabbitMQ 3.

*--transient*
	@help.

*--transient-messages*
	@help.

*--late-consumers*
	@help.

*--rate* _N_
	@help.

*--size* _N_
	@help.

*--window* _N_
	@help.

*--no-confirm*
	@help. Messages in flight when a connection is lost are then
	lost, and counted. Downtimes and other times that depend on confirms are not known.

*--no-mandatory*
	@help. RabbitMQ 3 confirms and drops messages to a durable classic
	queue while its node is down.

*--confirm-timeout* _DURATION_
	@help.

*--max-downtime* _DURATION_
	@help. Applies to each round. Cannot be combined
	with *--no-confirm*.

*--max-lost* _N_
	@help. Counts all rounds together.

*--max-duplicates* _N_
	@help. Counts all rounds together.

*--report* _HTML_
	@help. If it cannot be written, nothing is broken.

*DETECTED*
	Time from the fault until the first publisher noticed its lost connection. For faults made by the
	broker's own tools, it includes starting the tool, a second or two.

*BACK*
	Time from the fault until that publisher's next confirm.

*DOWNTIME*
	Longest time that a publisher waited for confirms while the node was broken; less than 50 ms is ignored.

*BROKER*
	Longest downtime of publishers that kept their connection: the time the broker itself needed.

*IN REPAIR*
	Longest such time during the repair.

*LOST*
	Messages that were confirmed (or sent, without confirms) but never received.

*TWICE*
	Messages received more than once: sent again needlessly, or redelivered.

*LATE*
	Messages received once, but after a newer one of the same publisher by the same consumer.

If the broken node led the queue, the longest time until another leader was seen is shown below the tables.
The values of each round are in the *--report* and in JSON (_leader\_moved\_ms_). Losses, duplicates and late
messages are also shown per publisher: in a table if there was one round, else in the report and in JSON.

## recover

Brings a failed node back into its cluster, or a whole cluster back. It uses what the nodes have on their
hosts: processes, files, logs and RabbitMQ's own tools; see *NODE HOSTS* in *rmqha*(1). It checks the nodes,
takes the next step, waits for its effect, and checks again, until all running nodes of the cluster see each
other.

Name all nodes of the cluster, in the context or by *--node*. The result is not healthy while another member
is down, or while a memory or disk alarm blocks publishers: it then reports the problem and exits with 1.
*--cluster* does the same if a node is in maintenance, which may be intended.

*start*, *resume*, *restart*
	The node is not running, is frozen, or only RabbitMQ is stopped. A restart also ends a partition;
	changes made on that node alone are lost.

*revive*
	The node is in maintenance and was named: it accepts clients again.

*cookie*
	Its Erlang cookie differs: it gets the cookie of the others.

*replace*
	The cluster has removed the node, or its database is corrupt: the cluster forgets it, its data folder
	is renamed and kept, and it joins as a new member. Queues with their only copy there are lost to the
	cluster. Not done while another member is down, because messages that only these two have confirmed
	would be lost; nor while the only running nodes are clusters of their own and others are down, because
	those may have been reset.

*join*
	The node runs as a cluster of its own, for example after a reset: it joins again and loses its own
	data. Not done while another member is down.

*force-boot*
	Only with *--force-boot*.

*grow*
	Quorum queues that lost their member there get one again.

*rebalance*
	Leaders of quorum queues are spread over all nodes. Leaders of mirrored queues and streams stay,
	because an unsynchronised mirror would lose messages as leader. Once all mirrors are synchronised,
	*rmqha queue rebalance* moves these too.

Steps that lose data say what is lost and ask first; *--yes* accepts all of them. *--dry-run* shows the steps
as far as they are known, with the commands to run them by hand, and what it would wait for. Problems that
need a person, such as a full disk, a port used by another process or an unreachable host, are reported with a
remedy, and the exit code is 1.

A running node whose tools do not answer may only be busy, so it waits for it. The brokers are asked first
which nodes serve clients: these never count as lost, whatever their hosts report.

All steps are recorded in the history. If a recovery was interrupted, or its *--deadline* (default 30m) has
passed, run the same command again within an hour to continue. Of several recoveries by the same user on the
same host, only one works on a node at a time.

On RabbitMQ 4, streams have no replica on a replaced node until you add one (_rabbitmq-streams add\_replica_);
*rmqha queue list* shows which lack one.

*--cluster*
	@help. If no node is running, those that stopped
	last are started first, because the others need their data. With Khepri, all are started at once.

*--force-boot*
	If a node that stopped last does not come back, start the one that stopped before it without it. Later
	changes are lost, and messages that only the missing nodes have are unavailable.
	This is refused if any member of the cluster, according to the lists on the nodes' disks, has not been
	checked, because its host cannot be reached, its files cannot be read, or it was not named: it may be
	running, or have stopped last. Confirm with *--lost* that such a member is permanently lost. If the
	node to start has no such list, the question and *--dry-run* say so: make sure yourself that all
	members are named.
	If it is interrupted at this step, the next start of the node may go ahead without asking, because of
	the file _force\_load_ in its data folder.
	This works for Mnesia only. If a majority of a Khepri cluster is permanently lost, start one of the
	remaining nodes and, while it waits for the others, run _rabbitmqctl force\_standalone\_khepri\_boot_
	there: it continues alone, without what only the others had.

*--lost* _NODE_
	With *--force-boot*: give up this member, by its Erlang name, as permanently lost; it need not be
	reachable or named. Repeat for more. If it can be reached, it is checked all the same. Remove it from
	the cluster afterwards with *rmqha cluster forget*. Until then, the recovery does
	everything else, reports this, and exits with 1.

*--no-rebalance*
	@help.

## history

Shows the events of all clusters that *run*, *recover* and *detect* have recorded for this user, the latest
last. It includes the steps of *rmqha cluster* commands, and of *rmqha queue migrate* as "migration _VHOST_".

*--since* _TIME|DURATION_
	@help. For example 2026-01-31T12:00:00Z or 2h.

*--about* _NODE_
	@help.

*--limit* _N_
	@help.

## diagnose

Finds out from the logs of the nodes what happened, why, and what to do. It reads logs of RabbitMQ 3.8 to 4.3,
combines them by time, and shows

- a timeline of important events with the node that logged them; similar events within a minute are one row
  with their number,
- the causes, root causes first, each with its evidence, the next step, and how certain it is. _certain_: a
  node reports it; _probable_: nothing else fits as well; _possible_: one of several explanations,
- a summary of what was read.

Use the logs of all nodes: only a lost node's own log shows whether it was stopped, died, hung or was cut off.
The clocks of the nodes should agree.

Without a _LOG_, the logs of the context's nodes are read on their hosts (see *NODE HOSTS* in *rmqha*(1)): for
rabbit@mq1, _rabbit@mq1.log_ in *--runner-log-folder*. A node without a name in the context is assumed to be
rabbit@ and its host.

A _LOG_ is a file, a pipe, or - for standard input, in any of these forms:

- RabbitMQ's own text, with any time and level format, also with _log.file.formatter.single_line_, and JSON,
  also with renamed fields (_ts_, _lvl_, _message_),
- output of *journalctl -u rabbitmq-server* (short, short-iso, json), and syslog files,
- output of *docker logs*, *docker compose logs* and *kubectl logs* (also with \-\-prefix and \-\-timestamps),
  and the files that docker and containerd keep on the host,
- any of these compressed with gzip, or in UTF-16, as written by PowerShell.

Logs of any length need little memory.

Several nodes in one _LOG_ are told apart by the host, pod or service before each line. The name of a node
comes from the file name (_rabbit@host.log_, also _rabbit@host.log.1_) or from its startup banner; else it is
the name that other nodes use for that host, or that of the host, pod, service or file.

RabbitMQ 3.8 and syslog write local times without a time zone. These are read in the time zone of this
machine; set _TZ_ for another one.

*--since* _WHEN_
	@help. If a log begins later although its node ran before, there
	is a warning: add the rotated log. Without a _LOG_, the previous one (_.log.1_, _.log.0_) is then read
	as well.

*--until* _WHEN_
	@help.

*--limit* _N_
	@help. Causes are
	found in all rows in any case.

*DATABASE-CORRUPT*
	A node cannot read files of its own database.

*DISK-FULL*
	A write failed because the disk was full.

*PORT-TAKEN*, *NODE-NAME-TAKEN*, *HOST-NAME*
	A node could not start: another process uses its port or name, or its host name cannot be resolved.

*COOKIE-MISMATCH*
	A node with another Erlang cookie was refused.

*FEATURE-FLAG-MISSING*
	A node does not start after an upgrade, because a required feature flag was not enabled before.

*NODE-RENAMED*
	A node came back with another host name and an empty database, such as a new container.

*CLUSTER-DISAGREES*
	A node that was removed, or whose peer was reset, tries to come back as a member.

*PEERS-MISSING*
	A node waits for others that stopped after it.

*BOOT-FAILED*
	A node could not start for another reason.

*NODE-HUNG*
	A node froze and continued: the others lost it, it noticed much later.

*NETWORK-PARTITION*, *PARTIAL-PARTITION*
	Running nodes lost each other; with the sides, and how they reacted.

*STARTED-APART*
	Nodes started with metadata that had diverged, for example after a forced boot.

*NODE-DIED*
	A node started again without having stopped, or systemd or the kernel reports that it was killed.

*NODE-SILENT*
	A node's log ends when the others lost it.

*NODE-LOST*
	Others lost a node whose log is missing, or does not mention it.

*NODE-STOPPED*
	A node that others lost was shut down properly.

*MINORITY-PAUSED*
	A node paused because too many others were gone.

*METADATA-NO-MAJORITY*
	Queues could not be declared: the metadata store (Khepri) had no majority.

*LINK-SATURATED*
	Nodes had more to send each other than their connection could carry.

*MEMORY-ALARM*, *DISK-ALARM*
	Publishers were blocked; with the duration.

*FILE-DESCRIPTORS*
	A node ran out of file descriptors.

*MESSAGES-LOST*
	Messages were lost in an unclean stop.

*MIRRORS-UNSYNCHRONISED*, *MIRROR-PROMOTED*
	A mirrored queue stopped, or continued with what a mirror had.

*QUEUE-NOT-REPLICATED*
	Clients requested queues of a node that was down.

*ELECTIONS*
	Ten or more leaders were elected in quick succession, although no node was lost.

*CONSUMER-TIMEOUT*
	Consumers did not acknowledge messages within _consumer_timeout_.

*HEARTBEAT-STORM*, *HEARTBEATS-MISSED*
	Clients missed heartbeats: at least ten times, on at least three hosts at once; or fewer.

*CLIENTS-VANISH*, *HANDSHAKES-UNFINISHED*, *LOGINS-REFUSED*
	This happened at least ten times.

*TOOL-COOKIE*
	A command-line tool used another Erlang cookie.

RabbitMQ does not log which connections an alarm blocks, or how often queues or connections are opened and
closed; see *rmqha monitor status* for these. A killed process logs nothing either: its end shows when it
starts again, or in the journal.

# EXIT STATUS

*0*
	*detect*: no node has failed, and all data is there. *can-stop*: yes. *drill*: passed. *run*: stopped
	by SIGTERM, SIGINT or SIGHUP; with *--once*, all nodes are healthy. *diagnose*: nothing worse than
	informational events, and no cause.

*1*
	*detect*: a node has failed. *can-stop*: no. *drill*: a limit was exceeded, or a publisher did not
	recover. *run --once*: a node is not healthy. *recover*: a problem remains. *diagnose*: a problem was
	found.

*3*
	*detect*, *can-stop*: no problem is known, but some data is missing; *detect* also if a node runs only
	according to its peers. *diagnose*: no problem was found, but a log could not be read.

*64*
	Wrong usage, or confirmation is needed but there is no terminal and no *--yes*.

*65*
	*can-stop*: no such node, several nodes of that name, or no such *--environment* file. *drill*: this
	broker does not have queues of that type. *diagnose*: all logs are missing, empty, folders, or not
	from RabbitMQ.

*69*
	*detect*, *can-stop*: no node could be reached; *detect* still shows what it found. *drill*: the
	cluster was not healthy before, the fault failed, the cluster did not recover in time, or *--report*
	could not be written. *diagnose*: no log could be read, because of permissions or a disk error.

*75*
	*detect*, *can-stop*: no node answered in time. *drill*: some publishers got no confirms before
	anything was broken, or the *--deadline* passed. *diagnose*: a log from a pipe did not end by the
	*--deadline* (default: none).

*77*
	*detect*, *can-stop*: access denied on all nodes. *run*: the same, so that it cannot join the other
	controllers.

*129*, *130*, *143*
	*drill*: interrupted; the cluster was repaired, unless it was interrupted twice.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# FILES

_~/.local/state/rmqha/failover/events.ndjson_
	The history. The file and its predecessor, _events.ndjson.1_, take at most 16 MiB.

_~/.local/state/rmqha/failover/seen-\*.json_
	The states that *detect* has seen, and since when; one file for each set of nodes.

# EXAMPLES

Show what is wrong, with the evidence:

	*rmqha failover detect --explain*

List the failed nodes in a script:

	*rmqha failover detect --format json | jq -r '.nodes[] | select(.failed).name'*

During a rolling restart, wait until the next node can be stopped:

	*until rmqha failover can-stop rabbit@b >/dev/null; do sleep 10; done*

Check two nodes together, with the configuration of one of them:

	*rabbitmqctl environment --formatter json | rmqha failover can-stop b c --environment -*

Bring a node back, and show the steps first:

	*rmqha failover recover rabbit2 --dry-run*

	*rmqha failover recover rabbit2*

Show what a controller would do, until it is stopped:

	*rmqha failover run --dry-run*

Move traffic away from failed nodes; HAProxy's configuration needs _stats socket /run/haproxy/admin.sock mode
600 level admin_:

	*rmqha failover run --haproxy /run/haproxy/admin.sock*

Run the controller as a service, with the installed unit: *systemctl enable --now rmqha-failover*.

Kill the node that leads a quorum queue, in a cluster made by *rmqha cluster up*:

	*rmqha failover drill*

Use every fault several times, with a limit:

	*rmqha failover drill --fault all --rounds 48 --max-downtime 30s*

Show what clients lose with transient classic queues:

	*rmqha failover drill --queue-type classic --transient --late-consumers*

Break a remote node with your own commands; asks first:

	*rmqha failover drill --on rabbit2 --exec 'ssh $RMQHA\_DRILL\_NODE systemctl kill -s KILL
	rabbitmq-server' --exec-mend 'ssh $RMQHA\_DRILL\_NODE systemctl start rabbitmq-server'*

Show what happened on this host in the last two hours:

	*rmqha failover diagnose --since 2h /var/log/rabbitmq/\*.log*

Combine the logs of three nodes, one of them read by ssh:

	*rmqha failover diagnose rabbit@a.log rabbit@b.log <(ssh c cat /var/log/rabbitmq/rabbit@c.log)*

List only the causes, in a script:

	*rmqha failover diagnose --format json \*.log | jq -r '.causes[].code'*

# SEE ALSO

*rmqha*(1), *rmqha-cluster*(1), *rmqha-monitor*(1), *rmqha-queue*(1), *rmqha-publish*(1),
*rabbitmq-upgrade*(8)
