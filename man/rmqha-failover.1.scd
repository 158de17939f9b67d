rmqha-failover(1)

# NAME

rmqha-failover - detect failed nodes, route traffic around them, recover them, and test failover

# SYNOPSIS

*rmqha failover detect* [_options_]++
*rmqha failover can-stop* [_options_] [_NODE_...]++
*rmqha failover run* [_options_]++
*rmqha failover drill* [_options_]++
*rmqha failover recover* [_options_] _NODE_|*--cluster*|*--lost* _NODE..._++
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

If a node is down now, follow the guide _/usr/share/doc/rmqha/incidents.md_.

These commands query the nodes as *rmqha-monitor*(1) does, and also use what the nodes report about each other.

*can-stop* must see the queues of all vhosts, which requires a permission in
each vhost; an empty permission is enough.

Give a _NODE_ by its Erlang name, or by its address as configured (host:port). The part before or after the _@_, or
the host without the port, is enough if only one node matches. For *recover* in a local cluster, the node's number
works too.

# COMMANDS

## detect

Shows which nodes have failed and how, since when, and what to do. A node is in one of these states:

*running*
	The node accepts AMQP logins. It also counts as running if all nodes refuse this user.

*draining*
	The node is in maintenance mode (_rabbitmq-upgrade drain_); RabbitMQ 3.13 and later report this.

*unreachable*
	The node's peers see it running, but this host cannot log in. Up to RabbitMQ 3.12, a node in maintenance looks the
	same, because all its ports are closed.

*partitioned*
	The node and a peer are both running, but one of them does not see the other, or reports a partition. A node that
	runs as a separate cluster, with a different cluster ID, also has this state.

*refusing*
	The node refuses logins that other nodes accept, so no client can connect: its metadata store has stopped, or does
	not answer. Or clients reject the certificate of one of its TLS listeners.

*not_ready*
	The node runs, but Kubernetes does not call its pod ready, or Docker its container healthy.

*app_stopped*
	RabbitMQ is stopped but Erlang is running: after _rabbitmqctl stop_app_, in a minority that has paused
	itself, or while the node is starting. Without the metrics of a peer (_rabbitmq_prometheus_), this is
	reported as _down_.

*silent*
	The node accepts connections but does not answer in time: it is frozen or badly overloaded. Its peers take a
	minute to notice.

*down*
	None of the above applies.

_partitioned_, _refusing_, _not_ready_, _app_stopped_, _silent_ and _down_ count as failed.

The output warns you if this host is probably the one that is cut off. That is the case when most nodes do not respond
at all, not even by refusing the connection, and no reachable node reports them as down.

SINCE is how long the node has been in this state, as far as rmqha's checks have seen. Between two calls of *detect*,
the only checks are those of a *run* by the same user. SINCE is reset when such a check sees the node up, and when the
node restarts. For a running node, SINCE is the uptime of the Erlang VM. The output also shows the last check that
found a different state.

In a partition, a remedy is shown only for the nodes on the smaller side. _NO MAJORITY_ means that the metadata store
(RabbitMQ 4.3 and later) has lost its majority: declaring queues, and changing users, permissions or policies, times
out until more nodes are back.

*--explain*
	@help.

## can-stop

Checks whether nodes can be stopped now, all of them together. Without a _NODE_, it checks each node on its
own.

The answer is yes unless there is an objection. CRITICAL means that the node must not be stopped. UNKNOWN means that
something could not be checked. Other objections are warnings. Each objection has a code and says what to do.
An objection that can cost messages is critical, unless *--accept* names its key: see *OTHER CLIENTS' MESSAGES* in *rmqha*(1).

A replica counts if it is online or synchronised, and its node is running and is not one of those to be stopped. Nodes
in maintenance do not count, because they may stop at any moment. RabbitMQ up to 3.12 does not report maintenance, so
there a running node whose ports are all closed is assumed to be in maintenance. Quorum queue members do not count
either if they have crashed on a running node, or are non-voters.

*STOP-QUEUE-MAJORITY*
	A quorum queue or stream would lose its majority, or has already lost it.

*STOP-QUEUE-CATCHING-UP*
	The queue would have a majority only by counting members that lag more than *--replica-lag-max*: new messages
	would wait for them.

*STOP-LAST-MIRROR*
	A mirrored queue (RabbitMQ 3) would lose its last synchronised replica.

*STOP-QUEUE-OFFLINE*
	An unreplicated durable queue is on the node: it is unavailable until the node is back, and keeps its persistent
	messages. A warning unless *--strict*.

*STOP-QUEUE-DELETED*
	A transient queue is on the node: it is deleted with its messages. If it is empty, a warning unless *--strict*.

*STOP-MESSAGES-TRANSIENT*, *STOP-MESSAGES-UNSYNCHRONISED*, *STOP-MESSAGES-UNROUTABLE*
	A classic queue would lose messages: those that are not persistent; all, because no synchronised mirror is left; or,
	without their publisher noticing, those that are published while it is unavailable.
	The broker does not count the publishers of AMQP 1.0, MQTT and STOMP. In a
	vhost with such clients, the last code also names a queue that gets more than was counted, or that such a client consumes.

*STOP-MESSAGES-DELAYED*
	Messages wait on the node in a delayed exchange, and come late if they are due while it is down. A warning unless
	*--strict*.

*STOP-MESSAGES-UNCONFIRMED*
	Only for a kill, so only among the losses of a drill: a classic queue may not have written the messages that it has
	just received without confirms.

*STOP-QUEUE-EXCLUSIVE*, *STOP-QUEUE-AUTO-DELETE*, *STOP-DELIVERY-LIMIT*, *STOP-CONSUMER-AUTO-ACK*
	The node's clients would be disconnected, and a queue would be deleted with them, or drop messages that they hold; or
	one of them consumes without acknowledgements.
	Without a loss of messages, these are warnings.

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
	There is a memory or disk alarm on a node that would keep running. An alarm on a node to be stopped is only a
	warning.

*STOP-PARTITION*
	Nodes are partitioned, or disagree about who is running.

*STOP-NODE-DOWN*, *STOP-NODE-DRAINING*, *STOP-NODE-UNREACHABLE*
	Warnings: another node is already down, in maintenance, or cannot be reached from here.

*STOP-DATA-LOST*
	The node's data would be deleted with its pod or container, or nothing would create its pod again.

*STOP-NODE-NOT-READY*
	Another node's pod is not ready, or its container not healthy. This is a reason not to stop a ready node if the ready
	ones that are left would be no majority of the nodes. Otherwise it is a warning.

*STOP-NOT-KNOWN*
	UNKNOWN, for one of these reasons: queues, members, alarms, readiness or the nodes' views of each other could not be queried;
	a quorum queue has no leader; this user may not see some vhosts; a node that may be running has no known Erlang
	name; or a node does not answer, but its peers do not report it as down. A warning for a queue that holds messages
	and is of a type that rmqha does not know.

Empty exclusive queues are counted in the table, but raise no objection. A node that is already down, according to its peers, can be stopped.

The last line shows whether the cluster would now survive the loss of any one running node: that is, whether the
queues, the metadata store and the remaining nodes would all stay available. Alarms do not matter for this.

*--zone* _ZONE_
	@help. They are added to any _NODE_. While the zone of a node is not known, the answer is never yes. See *ZONES*
	in *rmqha*(1).

*--strict*
	@help.

*--replica-lag-max* _N_
	@help. Members of busy queues always seem to lag by the messages that arrive between two measurements. A member
	that lags by 100 entries or more and does not catch up at all within 7 seconds counts as offline. If the broker
	does not report the lag (before RabbitMQ 3.10, or without _rabbitmq_prometheus_), members that are online count,
	and the output says so.

*--environment* _FILE_
	@help. This output contains the partition handling, which the management API does not report. It is not needed for
	clusters of *rmqha cluster up*, or if the context has runner settings: rmqha then asks a node.

*--limit* _N_
	@help.

*--accept* _KEY_
	@help.

## run

Runs the failover controller, which checks all nodes at each interval until you stop it. A check fails if the node is
down or silent, refuses logins that other nodes accept, or cannot be reached from here. After *--down-after* failed
checks in a row, the node counts as failed, and

- its HAProxy servers go into maintenance and their connections are closed, so that clients connect to other
  nodes,
- other rmqha commands of this user avoid the node (quarantine),
- the *--on-down* commands run, and Alertmanager is notified.

After *--up-after* successful checks, the node's HAProxy servers are set to drain until its replicas have caught up.
Then they are set to ready, and the *--on-up* commands run. If no other node can serve clients, a node that is back
gets traffic at once. Once all nodes are back and all mirrors are synchronised, the controller asks the broker to
rebalance queue leaders. It waits until then because the broker might otherwise promote a mirror that lacks messages.
It moves no leader if a mirrored queue with manual synchronisation holds messages (STOP-MANUAL-SYNC), because that queue
would be left without a synchronised mirror; *rmqha queue rebalance* moves such leaders, and synchronises their mirrors.

*Maintenance.* A node in maintenance (*rabbitmq-upgrade drain*) is drained at once, and returned to service
when it is revived. This is not a failure. Before RabbitMQ 3.13, maintenance is not reported, and such a node
counts as failed, because all its ports are closed.

*HAProxy.* At each check, the controller corrects the state of the servers. After a restart or reload, HAProxy
therefore sends clients to failed nodes only until the next check. If someone enables a server by hand while its node
is down, the controller disables it again. The controller never changes the servers of nodes that have not failed,
even if those servers are in maintenance. When a failed node is back, its servers are set to ready, whatever their
state before the failure.

*When nothing is done.* If at least half of the nodes do not answer at all, this host may be the one that is cut off.
The controller then says so, and waits until a majority answers. In a cluster of two nodes, it therefore never acts on
a failure, even with *--alone*: leave that to the load balancer's own checks, or add a third node. It also does
nothing if no node accepts a login, because clients would be left without any node. A node that has reached its
connection limit does not count as failed.

*Quarantine* affects commands that are given the same nodes and use the same state directory, _rmqha_ in
_XDG\_STATE\_HOME_. The installed service runs as its own user and keeps its state in _/var/lib/rmqha_. Other users
cannot read that directory, so their commands detect failed nodes on their own. To share the quarantine, run the
service as the user who runs those commands, and set _XDG\_STATE\_HOME=/var/lib_ for the commands. To change the
service's user, run *systemctl edit rmqha-failover*, and add _DynamicUser=no_ and _User=_ with that user under
_[Service]_.

*Permissions.* The user needs permissions for the queue _rmqha.failover_ and for _amq\.default_. Rebalancing
requires the tag _administrator_; otherwise use *--no-rebalance*. To see whether replicas have caught up, the
user needs that tag or a permission in each vhost.

*Password changes.* See *PASSWORDS* in *rmqha*(1). If a controller loses its connection, and its login is then refused for 15
seconds without any node accepting it, the controller exits with 77. Controllers connect to any node that accepts them, whatever the *--strategy*.

*Output.* Events are recorded in the history, and written to standard error. With *--format* _json_ or _ndjson_, they
are written to standard output instead, as lines of JSON. If standard output cannot be written, as on a full disk,
this is reported once, and the controller continues.

*Several controllers* can run on different hosts. They elect an active controller through RabbitMQ, and only that one
acts. Every controller must be able to reach HAProxy's sockets. Controllers may use different addresses for the same
nodes, provided that they can query the management API or the metrics, which report the node names. See *SEVERAL CONTROLLERS*.

*--interval* _DURATION_
	@help. With *--interval 1s --down-after 2*, the controller reacts to a killed node within three seconds and to a
	frozen one within five; for exceptions, see *SEVERAL CONTROLLERS*. A login may take as long as the interval, but
	at least 1.5 and at most 5 seconds; a slower node counts as silent.

*--down-after* _N_
	@help.

*--up-after* _N_
	@help.

*--no-wait-for-replicas*
	@help.

*--catch-up* _DURATION_
	@help. After that, the node returns to service anyway. If the user may not see the queues of all vhosts, the
	controller always waits the full time. Once all nodes are back, mirrors get the same time to synchronise. If they
	take longer, or if some queues cannot be seen, leaders are not rebalanced, and a message says so. *--once* does
	not wait for mirrors.

*--no-rebalance*
	@help.

*--alone*
	@help. The controller then acts even when queues have no majority. It records its actions on this host, so that it
	does not repeat them after a restart. The record is keyed by the nodes' addresses, so change addresses only while
	no node is down.

*--once*
	@help. The exit code is 1 if a node is not healthy. Only changes and problems are printed. The quarantine of a
	failed node lasts a minute, so run the command at least once a minute.

*--haproxy* _SOCKET_
	@help. The
	socket needs _level admin_. Servers are found by the AMQP addresses of the nodes.

*--haproxy-backend* _NAME_
	@help. Default: all backends.

*--haproxy-weights*
	@help. Scores from 1 to 100 are percentages of the configured weight, rounded up. The default weight is 1, which
	makes all scores equal: set *weight 100* for each server. Weights are updated when a score has changed by 5; after
	a restart of HAProxy, the configured weight applies until the next such update.

*--on-down* _COMMAND_
	@help. _RMQHA\_NODE\_NAME_ and _RMQHA\_NODE\_ADDRESS_ are in its environment.

*--on-up* _COMMAND_
	@help.

*--hook-timeout* _DURATION_
	@help.

*--no-quarantine*
	@help.

*--alertmanager* _URL_
	@help. The alerts cover nodes, partitions and alarms, like those of *rmqha monitor serve*. If there are several
	controllers, only the active one sends alerts. While none can become active, they all do.

*--alertmanager-cacert* _FILE_
	@help.

*--alertmanager-token-file* _FILE_
	@help.

*--alert-lifetime* _DURATION_
	@help.

*--exec* _COMMAND_
	@help. With *--once*, the command runs for every finding.

*--exec-timeout* _DURATION_
	@help.

## drill

Breaks nodes on purpose, under load, and measures the cost. Each round declares a queue, runs a publisher and a
consumer through each node, breaks a node, repairs it, and then accounts for every message. The clients reconnect like
*rmqha publish* and *rmqha consume*; the node failures that they see do not affect other rmqha commands.

The cluster is repaired before the drill ends, even if it fails, is interrupted, or its terminal is closed. This can
take minutes. After a second SIGINT or SIGTERM, the drill exits at once and lists what it leaves behind.

The drill leaves other clients' messages alone: see *OTHER CLIENTS' MESSAGES* in *rmqha*(1). It chooses a harmless node
with *--on* _leader_, _follower_ or _random_, and checks before it asks and again right before each fault. Queues that are
only unavailable during the fault are named, but are no reason to refuse. *--exec* is judged as a kill, and a pause with a *--hold* of more than 30 seconds as a partition.

No fault is injected if a node is already down. Before it asks for confirmation, and before each round, the drill
waits up to 30 seconds for all nodes to run and see each other. If they do not, it exits with 69.

After the *--deadline*, no new round starts, and the current round is stopped unless it is already counting its
messages; the exit code is 75. Repairs still take the time they need. Completed rounds are reported, but the drill has
not passed.

*--fault* _all|kill|pause|stop-app|restart|partition|close-connections|memory-alarm|drain_
	@help. _all_ uses every fault. Faults are injected on the node's host: see *NODE HOSTS* in *rmqha*(1). Unless the
	cluster was created by *rmqha cluster up*, the drill asks first, and shows the node and the effect on its clients.
	The drill warns if systemd restarts a killed node first. A pause lasts at most 30 seconds unless *--hold* is
	longer, because peers consider a node down once it has been silent for a minute.

*--exec* _COMMAND_
	@help. The command is run by /bin/sh, and must exit with 0 within three minutes.

*--exec-mend* _COMMAND_
	@help. With or without this option, the cluster must be healthy again within three minutes.

*--on* _leader|follower|random|NODE_
	@help.

*--zone* _ZONE_
	@help. A partition cuts the zone off from the other nodes. *--exec* and *--exec-mend* run once for each node, at the
	same time. The test queue is declared on a node of the zone and, as a quorum queue, has a member on every node: the
	drill shows what the loss costs clients, and *can-stop --zone* whether your own queues survive it. The drill exits
	with 1 before any fault if the zone has half of the nodes or more, or if the zone of a node is not known. In JSON, a
	round has the _zone_, and its _node_ lists the nodes, separated by commas. See *ZONES* in *rmqha*(1).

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
	@help. While a durable classic queue's node is down, RabbitMQ before 3.13 can confirm and drop messages for it.

*--confirm-timeout* _DURATION_
	@help.

*--max-downtime* _DURATION_
	@help. Applies to each round. Cannot be combined
	with *--no-confirm*.

*--max-lost* _N_
	@help. Counts all rounds together.

*--max-duplicates* _N_
	@help. Counts all rounds together.

*--accept* _KEY_
	@help. See *OTHER CLIENTS' MESSAGES* in *rmqha*(1).

*--report* _HTML_
	@help. If the file cannot be written, the drill does not start.

The tables have these columns:

*DETECTED*
	Time from the fault until the first publisher noticed its lost connection. For faults injected with the broker's
	own tools, this includes the second or two that the tool takes to start.

*BACK*
	Time from the fault until that publisher's next confirm.

*DOWNTIME*
	Longest time that a publisher waited for confirms while the node was broken; less than 50 ms is ignored.

*BROKER*
	Longest downtime of publishers that kept their connection: the time the broker itself needed.

*IN REPAIR*
	Longest wait for confirms that began while the node was being repaired.

*LOST*
	Messages that were confirmed (or sent, without confirms), were never received, and are not in the queue either. While
	the queue still holds messages, the drill keeps reading for the time of *--patience*. What is left then, or missing
	from a queue that cannot be counted, is reported separately, and the drill has not passed.

*TWICE*
	Messages received more than once: sent again needlessly, or redelivered.

*LATE*
	Messages received once, but out of order: the same consumer had already received a newer message from the same
	publisher.

If the broken node led the queue, the longest time to elect another leader is shown below the tables. It is an upper
bound: the time until another leader was seen, or the shortest downtime of a publisher if that is less. The values
of each round are in the *--report* and in JSON (_leader\_moved\_ms_). Losses, duplicates and late messages are also
shown per publisher: in a table if there was only one round, otherwise in the report and in JSON.

## recover

Brings a failed node back into its cluster, or a whole cluster back. It works on the nodes' hosts, with their
processes, files, logs and RabbitMQ's own tools; see *NODE HOSTS* in *rmqha*(1). It checks the nodes, takes the next
step, waits for its effect, and checks again.

A cluster has recovered when its nodes see each other, and it can spare a node as it could before: quorum queues,
streams, the metadata store and the broker's other Raft groups have their members, and these take part; each durable classic
queue answers, and has the mirrors that its policy asks for. The queues are compared with those before the first step:
see *QUEUES BEFORE AND AFTER*. *recover* waits for
members that are catching up. It then checks the cluster as *rmqha monitor check* does, if it can log in. A member that
stays missing, or a critical finding about nodes, partitions, alarms, listeners, vhosts or a queue that is down, is
reported after a minute, and the exit code is 1. So is a certificate that clients reject, and a login of the context
that the nodes refuse. Other findings are shown as warnings; the cluster then "needs no recovery", but is not called healthy.

A booting node deletes a damaged index file of a classic queue, with its messages. For a day after that boot, *recover* names such
queues and exits with 3. RabbitMQ 3 logs nothing of it for queues of version 1.

Name all nodes of the cluster, in the context or by *--node*. With *--cluster*, a node in maintenance also
ends in exit code 1; *recover* does not revive that node, because the maintenance may be intended. These are the
possible steps:

*start*, *resume*, *restart*
	The node is not running, is frozen, or only RabbitMQ is stopped. A restart also ends a partition;
	changes made on that node alone are lost. The largest side goes on. With *--cluster*, all other nodes stop, also any
	that was started during the partition, and only then start again.

*kill*
	The node has not answered for three minutes, and neither its peers nor clients reach it. It is killed after a question, and started again.

*revive*
	The node that you named is in maintenance: it is revived, and accepts clients again.

*cookie*
	The node's Erlang cookie differs or is missing: it is replaced by that of the other nodes.

*replace*
	The node has no data, its database is corrupt, the cluster has removed it, or it has the data of a separate cluster
	and cannot simply *join*. The cluster forgets the node. Then its data directory is renamed and kept, it gets the
	cluster's cookie, and it starts as a new member. Queues whose only replica was there lose their messages. If the data
	is missing because a volume is not mounted, answer no, and mount it.

	Without peer discovery, the empty node serves alone until *join*. Keep clients away from it meanwhile.

	This step is refused while another member is down, because messages that only these two nodes have confirmed would
	be lost. It is also refused if some nodes are down and each running node forms a cluster of its own, because the
	running nodes may have been reset. If a queue has no majority without the node, use *--lost*.

*join*
	The node runs as a cluster of its own, for example after a reset: it joins again and loses its own data. This step
	is refused while another member is down. Save its queues beforehand with *rmqha queue dump*.

*reset-khepri*
	RabbitMQ 3.13 with Mnesia does not boot after a later release has opened its data: it waits for a Khepri store that
	it does not use. That store is deleted, and the node restarts with all its queues.

*force-boot*
	With *--force-boot* or *--lost*, or for the newest of nodes that were restored from snapshots: see *--cluster*.

*restore*
	The node runs without its member of a quorum queue, the stream coordinator or another Raft group. It is started, or
	replaced if its data is gone. A member that was removed from the coordinator but still runs is also replaced,
	unless it may know of a stream that the coordinator does not; the node's log then names the stream.

*renew*
	The member of a quorum queue does not start, for example because a file is corrupt. If the queue works without it, the member is
	deleted and added again. No message is lost. If the others are no majority, the queue first goes on from its leader, or from
	the only member that runs; rmqha asks, because the damaged member may have had later messages.

*grow*
	Quorum queues and streams get a member on this node if they have fewer than they were declared with, or an even
	number that was not declared. Those with a single member and no declared size grow only if the node has lost its
	data, or with *--cluster*. A stream without a declared size also grows if only nodes that have lost their data lack it.

*declare*
	Queues that an earlier step has deleted are declared again, with their bindings.

*mirror*
	On RabbitMQ 3, queues get the mirrors that their policies ask for.

*sync*
	On RabbitMQ 3, mirrors that are not synchronised get the messages of their queue, in all vhosts, if that has at most
	10,000 messages and 100 MiB. A queue accepts no messages meanwhile, so a longer one is left to you: if it has no
	synchronised mirror, *recover* names it and exits with 1.

*reload*
	A vhost or a classic queue has been down for a minute on a running node. That node restarts, and loads it from disk.
	So does a node that still reports a partition after the other side has restarted.

*readmit*
	Removes a node from the list of given-up nodes once it has rejoined empty (see *--lost*).

*rebalance*
	Leaders of quorum queues are spread over all nodes. Leaders of mirrored queues and streams stay,
	because an unsynchronised mirror would lose messages as leader. Once all mirrors are synchronised,
	*rmqha queue rebalance* moves these too.

Steps that lose data name the queues and ask first. With *--yes*, a step that loses queues or their messages needs
*--accept lost-queues*, unless *--replace*, *--lost* or *--force-boot* has asked for it. *--dry-run* shows the steps as far
as they are known, with the commands to run them by hand, and what it would wait for. At a terminal, long Erlang expressions need *--verbose*. A step that depends on a boot
says what it assumes. Problems that need an operator are reported with a remedy, and the exit code is 1: a full disk, a
port used by another process, an unreachable host, a read-only volume, files that belong to root, or a host that was renamed.

A wait lasts as long as it makes progress: the node logs something new, or reads or writes data. After 30 seconds without, the nodes
that do not see each other try to resolve each other's names and to connect; if that fails, *recover* says so and exits with 1. So does a
dry run. After three minutes, or ten for a pod that has not started, it ends with what the node's log shows.

A running node whose tools do not answer may only be busy, so *recover* waits for it. *recover* first asks the brokers
which nodes serve clients. Those nodes never count as lost, whatever their hosts report.

All steps are recorded in the history. If a recovery was interrupted, or its *--deadline* (default 30m) has passed,
run the same command again within an hour to continue. The deadline does not cut short a step that has begun. Only one
procedure works on a node at a time; another exits with 69. It locks a directory in _/tmp_ on the node's host with _flock_. In
containers and pods, only the same user's commands on the same host notice each other.

*recover* does not start a member whose data directory it cannot find or read, since that may be empty.
Never start an empty node by hand while the cluster counts it as a member. On RabbitMQ 4.2.0 to 4.2.6, its first boot can
make the other nodes erase their classic queues; so can that of 4.0 or 4.1, if new nodes enable Khepri at their first
boot. With Khepri, empty nodes can join
only a cluster that has a majority without them; if the majority has lost its data, use *--lost* first. If that majority
needs a member that is down, bring it back first, or name it in *--lost* together with the empty nodes.

A service or container that is restarted again and again counts as a node that failed to boot. Under systemd, rmqha
judges by the next boot, since the cause may have been mended just now. A sound pod can fail its first
boots, for example while its name does not resolve yet, so *recover* waits for up to four restarts, depending on the
error. With Docker, steps work on the files of a stopped container through a temporary one. Kubernetes cannot keep a
pod stopped: instead of *replace*, *recover* has the cluster *forget* the node and says which volume claim to delete.
Instead of *cookie*, it says to correct
the Secret.

*recover* reads the pods' StatefulSet, claims and Services, and changes none of them. Where Kubernetes is the obstacle, it
prints the _kubectl_ commands and exits with 1: for a set that was scaled down, for an OrderedReady set whose first pod waits
for the others, for a pod that cannot start, for preStop hooks that wait for each other, and for the way to a single
survivor and back. *monitor status*, *detect* and *diagnose* name the same obstacles. The Cluster Operator would undo most of
those changes, so the commands pause it first, by the label _rabbitmq.com/pauseReconciliation_.

If the nodes run as separate clusters, the one that still counts the other's nodes is kept, or else the one with the older
data (by more than 20 s), however few its nodes are; after *--lost*, it is the one that went on. In Kubernetes, the age of
the claims decides. Elsewhere, age counts only if the younger cluster has no queues or another cluster ID;
otherwise it may just have removed its oldest node, and rmqha leaves the choice to you.
If clients have left queues or messages in the other one, *--cluster* stops, and says how to save them.
If the other one is the majority, keep clients away from all nodes until it is stopped: a survivor may pass their messages to
a quorum queue of the same name there.
With Khepri, a node that came back empty can be a member and still have other users and queues; its cluster ID differs then,
and it counts as a separate cluster.
Outside Kubernetes, rmqha reads the cluster ID of a node that does not serve clients from its data directory. If that
fails and the running cluster has queues, rmqha may offer to replace that node: first make sure that it does not have your data.

A step that fails in the same way twice, at least 10 seconds apart, is not tried again. Nor is one that did not help: *recover* takes
a stronger one, or ends with its error. Only steps that add members or mirrors get three tries, because a queue takes one such change at
a time. *recover* also ends before a step that would discard the side of a partition that it has kept, and stops no further node once a
queue has disappeared unannounced.

*--cluster*
	@help. If no node is running, those that stopped
	last are started first, because the others need their data.

	*recover* also compares when each node last wrote data, by the times of its files; restore backups with these (_cp -a_). If the
	nodes differ, as after a restore from snapshots, the newest start first and the others follow one by one. With Mnesia, nodes that seem
	to have stopped together and differ by more than five minutes need a *force-boot* of the newest, which asks. *recover* also
	asks before it goes on without a newer node that cannot start. It cannot compare pods, or a host that it does not reach; and
	keep restored nodes from starting by themselves.

*--force-boot*
	If the node that stopped last does not come back, force-boot the node that stopped most recently among those
	available. Later changes are lost, and messages that only the missing nodes have are unavailable.

	rmqha reads the list of members from the nodes' disks, and refuses to force-boot if it could not check one of
	them, because that member may be running, or may have stopped last. A member cannot be checked if its host is
	unreachable, if its files cannot be read, or if you did not name it. Use *--lost* to confirm that such a member is
	permanently lost. If the node to be started has no list of members, the prompt and *--dry-run* say so; you must
	then make sure yourself that you have named all members.

	If the recovery is interrupted during this step, the file _force\_load_ may remain in the node's data directory.
	The node's next start is then a forced boot, without any question.

	This option works for Mnesia only, and forces only the metadata store. For Khepri, or if queues have lost their
	majority, use *--lost* without *--cluster*.

*--lost* _NODE..._
	The cluster goes on without these nodes, even if they were its majority. They need not be reachable, or named in the
	context. Every other member must be both. The command refuses if a lost node is running, as far as its host, its
	peers or its ports show: if you are wrong about an unreachable node, you end up with two clusters.
	A node whose data directory is missing or empty is not a survivor, and rmqha does not start it: name it here, too.
	The same goes for a node whose data is damaged, or that the cluster had removed.
	Outside Kubernetes, the command refuses if it cannot check the data directory of a stopped survivor, which may have the
	most recent data.

	rmqha starts the survivors, compares their replicas, says what becomes of each queue and stream, and asks:

	- With a majority left, it loses nothing.
	- With a minority left, it goes on from the most recent surviving replica. rmqha shows how many messages that
	  replica has; after a crash, its last log entries are not counted yet, and rmqha says how many those are.
	  Messages that had not reached it are lost, and only the lost nodes knew how many those are. Messages
	  that were consumed without its knowledge are delivered again. Old releases, such as 3.8.9 and 3.10.8, cannot do
	  this for a quorum queue, and the command stops there.
	  If a quorum queue's only surviving replica is stopped, rmqha starts it and goes on from it.
	  A survivor's replica also counts if RabbitMQ no longer lists it as a member, and lists none on another survivor.
	- With no replica left, it is deleted, and declared again empty. So is a mirrored queue
	  whose leader is still on a lost node.
	- If a surviving replica cannot be read, it stays unavailable, and the exit code is 1.

	A survivor that was stopped may not boot without the lost nodes, and cannot list its queues until it does. Then there
	is an earlier question, for the step *force-boot*: it gives up later changes to queues, bindings, users and policies.
	With _pause_minority_, that step is repeated if the node pauses because another survivor stops.
	On RabbitMQ 3, a node that boots erases its mirrors of other nodes' queues. So the mirrors of stopped survivors are
	promoted first, by *force-boot* or by the step *promote-mirrors*.

	Before it forces anything, rmqha copies each survivor's data directory to _DIRECTORY.TIME_; delete these copies when
	you no longer need them. Running survivors are not stopped for this, so the copy of a classic queue in use may be
	inconsistent. The steps *force-metadata*, *force-queues*, *force-coordinator*, *force-services*, *shrink-streams*,
	*delete-queues* and *forget* follow, as far as needed. Services are the broker's other Raft groups, such as that for
	the sole connections of AMQP 1.0. The steps call internal functions of RabbitMQ; if a release lacks one of them,
	the command refuses before the first of these steps.

	The lost nodes must never run with their old data again: together they are still a majority, and can overwrite what
	the survivors have. If a lost node's host can be reached, its data directory is renamed. Otherwise it is up to you to
	keep it from starting. The survivors record the names in the file _rmqha-given-up_ in their data directories. From
	then on, *recover* _NODE_ and *recover --cluster* bring such a node back only empty, and give the queues their
	members there; *--cluster* skips it while its host is unreachable. Add other nodes with *rmqha cluster join*.
	With Mnesia, such a node can rejoin by itself with its old data, and split the stream coordinator. *recover* notices
	that its database is older than the record, and replaces it.

	With *--cluster*, the option only means that these members are not waited for, also by *--force-boot*. Nothing is
	removed: the recovery does everything else, reports the missing members, and exits with 1.

*--replace*
	@help. Use it for a node whose data is beyond repair. The step *replace* asks first, and is refused in the same cases
	as without this option.

*--no-backup*
	@help. Without it, *--lost* refuses if a copy would not fit on the disk.

*--no-rebalance*
	@help.

*--accept* _KEY_
	@help.

## history

Shows the events of all clusters that *run*, *recover* and *detect* have recorded for this user, oldest first. It
includes the steps of *rmqha cluster* commands and of site switches, and those of *rmqha queue migrate* as "migration _VHOST_".

*--since* _TIME|DURATION_
	@help. For example 2026-01-31T12:00:00Z or 2h.

*--about* _NODE_
	@help.

*--limit* _N_
	@help.

*--columns* _A,B_
	@help.

*--no-headers*
	@help. See *LISTS* in *rmqha*(1).

## diagnose

Finds out from the logs of the nodes what happened, why, and what to do. It reads logs of RabbitMQ 3.8 to 4.4,
combines them by time, and shows

- a timeline of important events with the node that logged them; similar events within a minute are combined into one
  row with a count,
- errors that no rule knows, grouped by their text and counted; with these it never says "no incident",
- the causes, root causes first, each with its evidence, the next step, and how certain it is. _certain_: a
  node reports it, and the present state of the nodes agrees; _probable_: nothing else fits as well; _possible_: one of several explanations,
- a summary of what was read.

Use the logs of all nodes: only a lost node's own log shows whether it was stopped, died, hung or was cut off.
The clocks of the nodes should agree.

Without a _LOG_, the logs of the context's nodes are read on their hosts (see *NODE HOSTS* in *rmqha*(1)): each
node's log file with the rotated ones of the last day, or the journal if it logs there, and what its failed starts have
printed. rmqha also checks the current state of each node, unless *--until* is in the past.

"No incident" means that all logs were read and cover the time, that all nodes are running, and that none reports an alarm. If any of that could not be
seen, the summary begins with "not known", and the exit code is 3.

Kubernetes keeps the output of a pod's previous container, but of no earlier one; rmqha warns when there were more,
and when the output begins after *--since*.

A _LOG_ is a file, a pipe, or - for standard input, in any of these forms:

- RabbitMQ's own text, with any time and level format, also with _log.file.formatter.single_line_, and JSON,
  also with renamed fields (_ts_, _lvl_, _message_),
- output of *journalctl -u rabbitmq-server* (short, short-iso, json), and syslog files,
- output of *docker logs*, *docker compose logs* and *kubectl logs* (also with \-\-prefix and \-\-timestamps),
  and the files that docker and containerd keep on the host,
- any of these compressed with gzip, or in UTF-16, as written by PowerShell,
- an archive of *rmqha monitor bundle*.

Memory use stays low, however long the logs are.

If one _LOG_ covers several nodes, they are distinguished by the host, pod or service at the start of each line. A
node's name is taken from the file name (_rabbit@host.log_, also _rabbit@host.log.1_) or from its startup banner.
Failing that, rmqha uses the name that other nodes use for that host, or the name of the host, pod, service or file.

RabbitMQ 3.8 and syslog write local times without a time zone. These are read in the time zone of this
machine; set _TZ_ for another one.

*--since* _WHEN_
	@help. If a log begins after this time although its node was already running, rmqha warns you to add the rotated
	log. Without a _LOG_, it reads the rotated logs itself, also those compressed with gzip.

*--until* _WHEN_
	@help.

*--limit* _N_
	@help. The search for causes always covers all rows.

The causes have these codes:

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

*PLUGIN-SKIPPED*
	A node started without a plugin that is enabled, such as one that was built for another release.

*RELEASE-DOWNGRADED*
	A node did not finish starting an older release series than the one that it last served with.

*NODE-RENAMED*
	A node came back with another host name and an empty database, such as a new container.

*CLUSTER-DISAGREES*
	A node that was removed, or whose peer was reset, tries to come back as a member.

*PEER-UNREACHABLE*
	A booting node cannot resolve the name of a peer that is running, or connect to its port. Only without _FILE_.

*PEERS-MISSING*
	A node waits for others that stopped after it, or for a majority of the metadata store (Khepri). From RabbitMQ 4.2
	on it logs nothing meanwhile, so a log that has ended early in the boot for a minute counts as such a wait.

*COOKIE-PERMISSIONS*
	Others may access the node's cookie file, so Erlang does not start.

*BOOT-FAILED*
	A node could not start for another reason. A setting that it does not accept is named.

*BOOT-UNFINISHED*
	A node began to start RabbitMQ a minute ago or more, and has not finished.

*NODE-HUNG*
	A node froze and later resumed: the other nodes timed out waiting for it, and it noticed only afterwards.

*NETWORK-PARTITION*, *PARTIAL-PARTITION*
	Running nodes lost contact with each other. The output shows the sides, and how they reacted.

*STARTED-APART*
	Nodes started with metadata that had diverged, for example after a forced boot.

*NODE-DIED*
	A node started again without having stopped, or systemd or the kernel reports that it was killed.

*NODE-DOWN*
	A node does not serve now. The output shows what systemd, Docker or Kubernetes reports of it.

*NODE-NOT-READY*
	A node serves, but its pod is not ready now, and so gets no clients.

*NODE-SILENT*
	A node's log ends at the time when the other nodes lost contact with it.

*NODE-LOST*
	Other nodes lost contact with a node whose log is missing, or does not mention the event.

*CONTAINER-REPLACED*
	The same, but the node has a new pod or container since then. The log of the old one is gone.

*POD-BLOCKED*
	Kubernetes will not run a node's pod by itself; see *recover*.

*NODE-STOPPED*
	Other nodes lost contact with a node because it was shut down cleanly.

*MINORITY-PAUSED*
	A node paused because too many others were gone.

*METADATA-NO-MAJORITY*
	Queues could not be declared: the metadata store (Khepri) had no majority.

*LINK-SATURATED*
	Nodes had more to send each other than their connection could carry.

*MEMORY-ALARM*, *DISK-ALARM*
	Publishers were blocked. The output shows for how long.

*FILE-DESCRIPTORS*
	A node ran out of file descriptors.

*MESSAGES-LOST*
	Messages were lost in an unclean stop.

*MIRRORS-UNSYNCHRONISED*, *MIRROR-PROMOTED*
	A mirrored queue stopped, or a mirror was promoted and the queue continued with that mirror's messages.

*QUEUE-NOT-REPLICATED*
	Clients requested queues of a node that was down.

*ELECTIONS*
	Ten or more leaders were elected in quick succession, although no node was lost.

*CONSUMER-TIMEOUT*
	Consumers did not acknowledge messages within _consumer_timeout_.

*CLIENTS-NOT-READING*
	The broker dropped clients that did not read from their sockets, as happens to a busy consumer without a prefetch limit.

*HEARTBEAT-STORM*, *HEARTBEATS-MISSED*
	Clients missed heartbeats. It is a storm if this happened at least ten times, on at least three hosts at once.

*CLIENTS-VANISH*, *HANDSHAKES-UNFINISHED*, *LOGINS-REFUSED*
	At least ten times, clients dropped their connections without closing them, did not finish the handshake, or were
	refused at login, by any protocol.

*CLIENTS-REFUSED*
	The broker closed channels or connections with an error, or TLS handshakes failed. There is one cause for each reason,
	with the objects, users and hosts. A passive declaration of something that is missing counts from the tenth time.
	With TLS 1.3 the log does not say why a client rejects the broker's certificate; *rmqha cluster tls check* does.
	From RabbitMQ 4.3.1 on, handshakes that fail at the management and Prometheus listeners are not logged at all.

*NEGOTIATION-REFUSED*
	Clients could not connect because their _frame_max_ or _channel_max_ is outside the node's limits. From RabbitMQ
	4.1 on, the smallest frame size is 8192.

*TOOL-COOKIE*
	A command-line tool used another Erlang cookie.

RabbitMQ does not log which connections an alarm blocks, or how often queues or connections are opened and closed; see
*rmqha monitor status* for these. A killed process logs nothing either: its death becomes visible when it starts
again, or in the journal.

# QUEUES BEFORE AND AFTER

Before its first step, *recover* takes an inventory: each durable queue and stream that is not exclusive, with its
type, replicas, bindings and length. So do *rolling-restart*, *rolling-upgrade*, *forget* and *join* of
*rmqha-cluster*(1). It needs a node's host, and no login to RabbitMQ. If no node runs, only the names of classic and
quorum queues can be read from the disks; the rest is added when the first node serves. The inventory is kept until
the command succeeds, for up to a day after the last step, so the same user's next run on this host continues it. It is
given up if the nodes that were down have all served since, and a node has failed again.

A queue that a step deletes is named in the question and in the dry run. Except by *forget*, it is declared again
through a running node, empty, with its arguments and bindings, and with the auto-delete exchanges that went with it.
Restart consumers that have given up meanwhile. A classic queue usually stays on that node. The queues
of a separate cluster are declared again only if it was running, and their vhost exists. *recover* removes no node
while the queues cannot be listed. A running node's queues are listed again once it has stopped. If a client has
declared another one meanwhile, *recover* and *forget* ask again; if you answer no, the node stays a stopped member.
A binding that was added meanwhile is declared again like the others.

At the end, the queues are compared with the inventory (in JSON: _comparison_):

[[ *Change*
:[ *Meaning*
:[ *Exit code*
|  missing
:  It is gone, and was neither auto-delete nor expiring
:  3
|  down
:  It does not answer after a minute
:  3; *recover*: 1
|  weaker
:  It has fewer working replicas after a minute
:  3; *recover*: 1
|  shorter
:  It had no consumers, and has fewer messages
:  0
|  unbound
:  It lacks bindings
:  0
|  lost
:  A step has deleted it, as announced
:  0

Clients can cause these changes, too: they delete queues, unbind them, and fetch messages without a consumer. What
could not be compared is listed, such as the length of a queue that had consumers, or whose node was down. So rmqha
cannot tell what a crash or an old snapshot has cost a classic queue.

# SEVERAL CONTROLLERS

All controllers of *run* consume from the quorum queue _rmqha.failover_ (in the vhost of *--vhost*; declared if needed), which
has a single active consumer. The controller that holds the token message in this queue is the active one. Before each
action, it records the action in the token, and waits until a majority of the queue's members has confirmed the token
and it has been delivered back. So each failure is handled once, even if the active controller is killed, cut off, or
frozen for a while.

This has two costs. If a controller dies or is replaced after recording an action and before running it, the next
controller corrects the traffic, but does not run the hooks for that action. And while the queue has no majority, no
controller acts.

During a memory or disk alarm, the broker blocks publishers. The controllers then publish the token through the
management API. If that refuses it, as it does from RabbitMQ 4.3.8 and 4.4.1 on, they publish it as a message without a
body, on a new connection. Either way, it still has to be confirmed and delivered back. Each controller has two AMQP
connections, so that the one that consumes is never blocked.

The active controller renews the token every few seconds. If that controller dies, or the node it is connected to
dies, another controller takes over. This takes as long as detecting a failed node (*--interval* times *--down-after*,
but between 2 and 15 seconds). If the node freezes or loses its network instead, what happens depends on the RabbitMQ
version:

*RabbitMQ 4.3 and later*
	Another controller takes over, in the same time.

*RabbitMQ 4.0 to 4.2*
	The same controller continues through another node. If the controller was lost too, another one takes over once
	the cluster has detected the node's failure (_net\_ticktime_, a minute).

*RabbitMQ 3.8 to 3.13*
	Another controller takes over once the cluster has detected the node's failure.

If the frozen node led the queue _rmqha.failover_, add ten seconds: RabbitMQ needs this long to elect another
leader.

# EXIT STATUS

*0*
	*detect*: no node has failed, and no data is missing. *can-stop*: yes. *drill*: passed. *run*: stopped by SIGTERM,
	SIGINT or SIGHUP; with *--once*, all nodes are healthy. *diagnose*: only informational events were found, and no
	cause.

*1*
	*detect*: a node has failed. *can-stop*: no. *drill*: a limit was exceeded, a publisher did not
	recover, or a fault would lose other clients' messages. *run --once*: a node is not healthy. *recover*: a problem remains. *diagnose*: a problem was
	found.

*3*
	*detect*, *can-stop*: no problem is known, but some data is missing. *detect*: also if a node is unreachable but
	its peers see it running. *diagnose*: no problem was found, but a log could not be read or
	begins after *--since*, or the state of a node is not known. *drill*: some messages
	were neither received nor seen to be lost. *recover*: a queue is missing, or the leaders were not rebalanced.

*65*
	*can-stop*, *recover*, *drill --on*: no such node, or several nodes of that name. *can-stop*: no such
	*--environment* file. *drill*: this broker does not support queues of that type. *diagnose*: all logs are missing,
	empty, directories, or not from RabbitMQ.

*69*
	*detect*, *can-stop*: no node could be reached; *detect* still shows what it found. *drill*: the cluster was not
	healthy before, the fault could not be injected, the cluster did not recover in time, or *--report* could not be
	written. *diagnose*: no log could be read, because of permissions or a disk error.

*75*
	*detect*, *can-stop*: no node answered in time. *drill*: some publishers got no confirms before the fault was
	injected, or the *--deadline* passed. *diagnose*: a log from a pipe did not end by the *--deadline* (default:
	none).

*129*, *130*, *143*
	*drill*: interrupted; the cluster was repaired, unless it was interrupted twice.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# FILES

_~/.local/state/rmqha/failover/events.ndjson_
	The history. The file and its predecessor, _events.ndjson.1_, take at most 16 MiB.

_~/.local/state/rmqha/failover/\*.inventory.json_
	The queues before an unfinished command; one file for each cluster and command.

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

Go on with the one node that is left of three, and see first what that costs:

	*rmqha failover recover --lost rabbit2 rabbit3 --dry-run*

	*rmqha failover recover --lost rabbit2 rabbit3*

Run the controller as a service, with the installed unit: *systemctl enable --now rmqha-failover*.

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
