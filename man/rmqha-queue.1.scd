rmqha-queue(1)

# NAME

rmqha-queue - declare, list and delete queues, move their messages, and repair their replication

# SYNOPSIS

*rmqha queue declare* [_options_] _NAME_++
*rmqha queue list* [_options_] [_PATTERN_]++
*rmqha queue status* [_options_] _QUEUE_...++
*rmqha queue delete* [_options_] _QUEUE_...++
*rmqha queue purge* [_options_] _QUEUE_...++
*rmqha queue sync* [_options_] _QUEUE_...++
*rmqha queue rebalance* [_options_]++
*rmqha queue repair* [_options_] _QUEUE_...++
*rmqha queue move* [_options_] _FROM_ [_TO_]++
*rmqha queue copy* [_options_] _FROM_ [_TO_]++
*rmqha queue migrate* [_options_] _QUEUE_...

# DESCRIPTION

The type of a queue is fixed when it is declared. Quorum queues and streams (RabbitMQ 3.9 and later) are
replicated, and stay available while most of their members run; streams also keep messages after they are
read. Classic queues live on a single node. Up to RabbitMQ 3.13, a policy can mirror them to other nodes.

*declare*, *move* and *copy* work over AMQP; they use the management API if they may, but do not need it. All other commands query the management API
and the Prometheus endpoints of the nodes, like *rmqha monitor status*, and keep their deadline even if a node
hangs. The broker updates the numbers of messages and consumers every five seconds; "-" means not known.

Commands work on the queues of one vhost (*--vhost*). Commands that change something ask first, or need
*--yes*; *--dry-run* shows what they would do.

*status*, *delete*, *purge*, *sync*, *repair* and *migrate* take one or more _QUEUE_ names, or *--pattern*, a regular
expression as in policies. It may match any part of a name: use ^ and $ to match the whole name.

# COMMANDS

## declare

Declares a queue, or checks that it exists with the same arguments. With *--dry-run*, it compares an existing
queue through the management API.

*--type* _quorum|classic|stream_
	@help.

*--group-size* _N_
	@help.

*--leader-locator* _client-local|balanced_
	@help.

*--delivery-limit* _N_
	@help.

*--max-length* _N_
	@help. Not for streams.

*--max-length-bytes* _SIZE_
	@help.

*--overflow* _drop-head|reject-publish|reject-publish-dlx_
	@help. _reject-publish-dlx_,
	for classic queues, also dead-letters the refused messages.

*--message-ttl* _DURATION_
	@help. Not for streams.

*--expires* _DURATION_
	@help. Not for streams.

*--dead-letter-exchange* _NAME_
	@help. '' is the default exchange.

*--dead-letter-routing-key* _KEY_
	@help.

*--dead-letter-strategy* _at-most-once|at-least-once_
	@help. It also needs
	*--overflow* reject-publish and *--dead-letter-exchange*, or a policy that sets them.

*--single-active-consumer*
	@help.

*--max-priority* _N_
	@help.

*--max-age* _DURATION_
	@help.

*--segment-size* _SIZE_
	@help.

*--argument* _ARGUMENT_
	@help.

*--transient*
	@help.

*--if-compatible*
	@help. The differences are shown; without
	this option they are an error. Comparing needs the management API and a user with the tag management.
	Otherwise no existing queue with other arguments is accepted.

## list

Lists the queues of a vhost with their replicas and problems. COPIES shows how many of all replicas are
usable: on running nodes, and online or synchronised. A member of a quorum queue that has stopped on a running
node, or has no vote, is not online. RabbitMQ 3.13 and later detect this with health checks, and rmqha then
checks the members of the queues concerned.

Up to RabbitMQ 3.10, the list does not contain the members of streams, and COPIES is "-". The options
*--on-node*, *--at-risk*, *--leaderless* and *--under-replicated* query each stream if they need its members.
What remains unknown, for example because a node hangs, is reported. Without these options, a stream counts as
at risk ("unknown") while a node is down.

A cluster of 50,000 queues needs about 100 MB of memory, in every format.

_PATTERN_
	Show only queues whose name matches this regular expression, anywhere in the name.

*--all-vhosts*
	@help.

*--type* _quorum|classic|stream_
	@help.

*--on-node* _NODE_
	@help.

*--at-risk*
	@help. A queue that is meant to have a single copy is listed only while it is unavailable. A queue that is full of dead
	letters, and so rejects publishers, counts as unavailable.

*--leaderless*
	@help.

*--under-replicated*
	@help. The number comes from policies or arguments.

*--unsynchronised*
	@help.

*--backlog* _N_
	@help. The number of queues whose message count is not
	known is reported.

*--sort* _name|type|leader|messages|consumers|risk_
	@help.

*--reverse*
	@help.

*--columns* _A,B_
	@help.

## status

Shows where a queue's replicas are, and whether they are healthy.

From RabbitMQ 3.13.7 on, and while the nodes of all members run, it also shows what each member of a quorum
queue reports, and how many log entries it still has to apply. This reveals members that have died although
their node runs, and queues without a leader. Up to RabbitMQ 3.10, the members of a new stream are not known
for some seconds, and the stream does not count as healthy; *--wait* waits for them.

*--pattern* _PATTERN_
	@help. If none matches,
	the exit code is 1.

*--wait* _healthy_
	@help. A queue of two members,
	which cannot lose either, still counts as healthy here. A queue that is full of dead letters does not.

## delete

Deletes queues with all their messages; asks first.

Before asking, *delete* and *purge* count the messages anew; for *delete*, this includes the unacknowledged ones.
A quorum queue reports those only every 5 seconds, so rmqha may wait that long. Where the count may be older, as
for streams and for quorum queues with consumers, the question says so. After your answer each queue is counted
again, and left alone if it has more messages than you agreed to. *--yes* agrees to any number.

*delete* also shows what happens to later messages: which routing keys no longer reach a queue, and whose dead
letters are dropped. In JSON these are listed under _differences_. It needs *--accept* for a queue that belongs
to a plugin, such as an MQTT session, and for a queue that is bound to an exchange of a type that rmqha does not
know; without it, the exit code is 1, also with *--dry-run*.

Both send a single request per queue, because a second one would also remove messages that have arrived since.
If no answer comes, they report that the result is not known, and continue with the next queue.

RabbitMQ 3.8 and 3.10 cannot delete a classic queue whose node is down. This is reported as a failure, because
the queue comes back with its node. The management API cannot address queues named "." or "..": use
rabbitmqctl(8) for those.

*--if-empty*
	@help. For classic queues only: RabbitMQ does not check this
	for other types.

*--if-unused*
	@help. For classic queues only.

*--accept* _KEY_
	@help.

## purge

Drops all ready messages of queues; asks first. Unacknowledged messages stay. Streams cannot be purged.

## sync

Synchronises the mirrors of classic queues, up to RabbitMQ 3.13, one queue after the other, and shows the
progress. A queue accepts no messages meanwhile. If one queue fails, it continues with the next. If you
interrupt it, the broker still completes the current queue.

*--all*
	@help.

*--cancel*
	@help.

## rebalance

Spreads the leaders of replicated queues in all vhosts evenly over the nodes; asks first. It shows how many
queues each node leads and about how many would move, starts the broker's rebalance, and waits until the
leaders are balanced or none has moved for 10 seconds. If they are still not balanced, the exit code is 3.

It requires a user with the tag administrator. For *--dry-run*, permission to see all queues is enough.

Two cases are refused. If leaders are already moving, the broker would silently ignore a second rebalance. If
a mirror is not synchronised, RabbitMQ 3 may make it the leader, which loses the messages that it lacks: run
*sync* first.

## repair

Adds missing members to quorum queues, and removes those on nodes that left the cluster; asks first. It adds
members before it removes any, one at a time, and waits until each has caught up: it has a vote, and all
entries that were committed when it came online. Up to RabbitMQ 3.13.6, and while the node of another member
is down, the broker does not report this, and online is enough. If the command is interrupted, run it again to
continue. If one queue fails, it continues with the next.

A member on a node that is only down counts and stays. A node that was reset and has not joined again has left
the cluster. Nodes in maintenance get no new members (RabbitMQ 3.13 and later). A queue without a leader and
an online majority is not changed. A member that has stopped although its node runs is reported; it comes back
when that node restarts.

Before RabbitMQ 3.13, only RabbitMQ's own tools can change members. They are run on the leader's host (see
*NODE HOSTS* in *rmqha*(1)) or, if that is not possible, printed.

*--all*
	@help.

*--target* _N_
	@help.

## move

Moves messages to another queue, vhost or cluster. A message is acknowledged at the source only after the
target has confirmed it. Whatever happens on the way, no message is lost: if a node fails, *move* continues over
another one, and if rmqha itself is killed, run the same command again. After such a failure, up to a window of
messages can be in both queues.

It takes as many messages as the source holds at the start. If more have arrived by the end, it says so and exits
with 3; *--idle-timeout* and *--follow* keep it going.

*What a consumer can tell apart.* Messages keep their order, routing key and body, and their properties and
headers byte for byte. Only this differs:

- The exchange. It is the default exchange or a temporary one, _rmqha.move._ and a number.
- The redelivered flag and the delivery count start again, and so does the time of a message TTL.
- The broker may reorder headers, and rewrite x-death, x-first-death-\* and x-last-death-\*. From RabbitMQ 4.0 on,
  the counts in x-death start again when the message is next dead-lettered.
- The user-id of another user is removed, unless the publishing user has the tag _impersonator_.
- Messages that were published over AMQP 1.0 lose what AMQP 0-9-1 does not have: subject, to, group-sequence,
  absolute-expiry-time and the types of their IDs. rmqha warns when it sees such clients or messages, but not every
  such message can be recognised. A shovel with the protocol _amqp10_ on both sides keeps these fields.
- A stream as target stores messages in another format, which can change the types of headers.

The temporary exchange is a fanout exchange that is bound to the target only. It is removed at the end, or by the
next run if rmqha was killed; so do not run two moves between the same two queues at once. It needs the configure,
write and read permissions on _^rmqha\\.move\\._ and write on the target queue. Without them the messages go through the
default exchange: then the header CC is removed, and a routing key that is, or may be, the name of another queue is
replaced by the name of the target. rmqha says so before it starts, and counts these messages.

*What the target would do.* Before the first delivery, rmqha compares both queues, with their arguments and policies.
*--dry-run* shows the result. If messages would be lost, or a setting is not known, it exits with 1 and names a key
for *--accept*:

_max-length_, _max-length-bytes_
	The target would drop or dead-letter its oldest messages. With a byte limit, *move* stops at the limit. If
	the target's own publishers fill it during the move, rmqha can only warn of that afterwards.

_message-ttl_
	Messages would expire in the target and reach no other queue, which they would not in the source.

_expires_, _max-age_
	The target, or its old messages, would be deleted sooner.

_dead-letter-cycle_
	Before RabbitMQ 4.0: a dead letter would expire in the target, and be dropped on its way to a queue that its
	x-death header already names.

_routing-key_
	A key that cannot be kept decides where the target dead-letters the message.

Some of these depend on the message. *move* then stops at the first such message, leaves it in the source, and exits
with 3. So it does when the target refuses a message.

A target with the overflow _reject-publish_ or _reject-publish-dlx_ gets no more than it has room for; the rest stays
in the source, and the exit code is 3. A refused message is sent again for up to a minute if the target has no leader,
or has _reject-publish_ and consumers; never if each attempt could add a dead letter.

*Without the management API* the settings of the target are not known, and rmqha says so. As long as the target has no
consumers, it checks that the target has grown before it acknowledges each window, and otherwise stops with 3. What
the target dropped of earlier windows, or of its own messages, is lost by then. *--accept unknown-target* turns this
check off.

An auto-delete queue is read with basic.get, so that it is not deleted when rmqha leaves; without the management API,
so is every classic queue. A queue with a single active consumer gives rmqha nothing while it has consumers: exit
code 3.

_FROM_
	Queue to take the messages from.

_TO_
	Queue to send them to. It must exist. With *--to-vhost* or *--to-context*, the default is the same name.

*--to-vhost* _VHOST_
	@help.

*--to-context* _CONTEXT_
	@help. *--vhost* applies to both clusters. For the login, see PASSWORDS in *rmqha*(1). If both contexts lead to the
	same queue, nothing is done. Where the user cannot find that out, *--follow* and *--idle-timeout* need *--accept
	same-queue*.

*--to-origin*
	Republish each dead letter with the exchange and routing key that it had before it was last dead-lettered (header
	x-death). The exchange routes it to all queues that are bound now. A message that had come by CC, by BCC or by
	an earlier move goes only to the queue in which it died, and so does one whose binding is gone. Messages stay in the
	queue if they have no usable x-death header, or if a queue that they would reach is full and would drop its oldest
	messages. BCC, bindings and limits are only known with the management API.

*--accept* _KEY_
	@help.

*-c*, *--count* _N_
	@help.

*--rate* _N_
	@help.

*--window* _N_
	@help.

*--idle-timeout* _DURATION_
	@help.

*--verify*
	Read the target queue afterwards, and check that it holds every message that was moved, unchanged apart from the
	list above. Skipped with a warning if the target has consumers or is a stream, or if reading could use up its
	delivery limit: that is low or not known, or the target held messages before. See *copy*.

*--follow*
	@help.

## copy

Copies messages like *move*, with the same options except *--to-origin* and *--follow*, and leaves them in the
source. A stream is copied from its beginning.

All messages return to the source queue at the end, and are marked as redelivered.

Before RabbitMQ 4.3, a quorum queue counts that as a failed delivery, and drops or dead-letters a message after its
delivery limit (default 20 from RabbitMQ 4.0 on). So *copy* does not start if the limit is below 10, and stops when it
finds a message within three deliveries of the limit. rmqha notes that in its state directory, and does not read the
queue again. If the limit is not known, one earlier failed delivery is enough for this note. *--accept delivery-limit*
overrides all this; a run that finds no such message removes the note. A message that is at the limit already cannot be seen without losing it: *copy* puts it in the target, says that the
source has dropped it, and exits with 3. From RabbitMQ 4.3 on, copying does not count.

## migrate

Replaces classic queues, mirrored or not, by quorum queues. RabbitMQ 4.0 removed mirrored queues, and a classic queue
there lives on a single node. See *FROM MIRRORED TO QUORUM QUEUES* for the full procedure.

*migrate* first compares what happens to a message now with what would happen afterwards: limits, TTLs, overflow,
dead-lettering and routes, from arguments, policies, operator policies and the broker's defaults. It starts only if
every difference is accepted, and if nothing is involved that rmqha does not know, such as a plugin's argument or
exchange type. Messages are moved as by *move*, which lists what a consumer can tell apart.

*--all*
	@help. Those that have to stay classic are skipped.

*--plan*
	@help. Add the options that the migration will have. The exit code is 0 if it can start. Verdicts:

	*ready*: can be migrated now.++
*ready after a setting*: the brokers need a setting, or the vhost a policy; the plan shows it.++
*not known*: the broker did not answer a question, or rmqha does not know an argument or a policy key.++
*clients must change*: the programs concerned are listed by user, address and connection name.++
*would behave differently*: for example, quorum queues have other priorities before RabbitMQ 4.3.++
*stays classic*: the queue is exclusive, auto-delete, transient or named by the broker, or it belongs to MQTT, STOMP
	or a federation link.++
*not classic*: there is nothing to migrate.

	A queue whose node is down is skipped, and the others are migrated; the exit code is then 3.

*--to-version* _VERSION_
	With *--plan*: plan for a cluster with this RabbitMQ version. Without *--in-place*, *--to-vhost* or *--to-context*,
	that is a new, empty cluster. Default: the version of this cluster, or of *--to-context*.

*--delivery-limit* _N|unlimited_
	@help. RabbitMQ 4 drops a message that
	was requeued more than 20 times, so a queue is not ready without this option, a limit by policy, a dead-letter
	exchange that leads to a queue, or *--accept* x-delivery-limit. The limit becomes the argument x-delivery-limit (-1 for
	unlimited), which clients that declare a quorum queue must repeat. On RabbitMQ 3, unlimited is the default and adds no
	argument: set a limit by policy before you upgrade.

*--relaxed*
	All nodes already accept declares with other arguments
	(quorum_queue.property_equivalence.relaxed_checks_on_redeclaration, from RabbitMQ 3.11.16 on). This helps programs
	that declare with x-queue-type classic. It helps those that declare without a type only if classic is the default
	queue type: that is so on RabbitMQ 4, and has to be set for the vhost on RabbitMQ 3. For another vhost or cluster,
	refused declares are named but are no objection, as the clients have to be changed anyway.

*--accept* _KEY_
	@help. The plan shows the keys.

*--in-place*
	Replace each queue under its name: see *In place*.

*--to-vhost* _VHOST_, *--to-context* _CONTEXT_
	Declare quorum queues of the same names in another vhost, which must exist, or in another cluster, and move the
	messages there: see *In another vhost or cluster*.

*--prepare*
	@help.

*--verify*
	@help. See *move* for the limits.

*--rollback*
	@help. With *--in-place*, this is for a migration that was interrupted:
	a classic queue that is deleted already is declared again, with its arguments and bindings. Stop consumers
	first, and publishers that use the default exchange. A complete migration in place cannot be rolled back.

*--resume*
	@help.

If a migration is interrupted, run the same command again: it reads from the broker where it stopped. *rmqha failover history*
lists the steps that were taken. A user can run one migration per vhost at a time.

*Policies.* A policy with a key that quorum queues do not accept, such as ha-mode, does not apply to them at all. They
would lose its limits and its dead-letter exchange, and a policy that it outranked would take over. The plan shows
the policies that prevent both. One that only has to outrank another has the key max-in-memory-length, which has no
effect. *--to-vhost* and *--to-context* add these policies to the target; *--in-place* refuses until you have set them.

*Bindings* are copied with the exact types of their arguments. A queue with a binding that cannot be reproduced is not
migrated. Behind a consistent-hash exchange, keys may go to other queues afterwards, because the broker does not report
the order of the bindings. RabbitMQ cannot list a binding that has both arguments and a "~" in its routing key: in such a
vhost *migrate* stops with HTTP status 500, before anything is changed.

*Messages.* To keep their routing keys, the user needs the permissions for the temporary exchange of *move*. AMQP 1.0
clients in the vhost are an objection, because their messages lose fields.

*In place.* The messages go to a spare queue, _QUEUE_.rmqha, and back. Publishers to exchanges can continue: bindings
overlap, so that no message is lost, but those published during an overlap arrive twice, and some out of order.

- Consumers must be stopped. *migrate* waits 15 seconds for unacknowledged messages, then refuses and names the clients that
  hold some. A queue is deleted only when it has no messages, acknowledged or not.
- Messages sent through the default exchange cannot be redirected, and those sent at the moment of the replacement are
  lost. Unless the broker's statistics show that nobody in the vhost has used the default exchange, pause those
  publishers and add *--accept* default-exchange. The key for dead letters that arrive that way is dead-letters.
- The spare queue has no limits. Where a policy would give it some, a policy rmqha-spare-_QUEUE_ overrides it for the
  time; that needs the tag policymaker. A message whose own expiration ends there is dead-lettered as the old queue
  would have done, and its x-death header names the spare queue.
- If the old queue cannot be emptied, it is put back into service, and the exit code is 69. If the new queue is full and refuses messages, the
  rest waits in the spare queue, and the exit code is 3: start the consumers, and run the command again.

*In another vhost or cluster.* The classic queues stay, with their bindings.

- All that a message can reach from the queues and their exchanges comes along: other exchanges, alternate and
  dead-letter exchanges, bindings and policies. Quorum queues and streams on the way are declared without their
  messages. A classic queue on the way that is not migrated is an objection. What the target has already stays as it is.
- Users, permissions, shovels and federation upstreams are not copied; the plan names the last two.
- A run moves what each queue holds when its turn comes, and no more than the target has room for. The exit code is 3
  while messages remain, unacknowledged ones included.

# FROM MIRRORED TO QUORUM QUEUES

A new cluster beside the old one is the safest way to RabbitMQ 4. Name both with *rmqha context set*, as old and new,
and create the vhost and its users in the new one: see *rmqha-setup*(1). Then, for each vhost:

*1. Plan*, and change the clients and settings that the plan names:

```
$ rmqha --context old queue migrate --all --to-context new --delivery-limit unlimited --plan
```

*2. Declare* the quorum queues in the new cluster, with their policies, exchanges and bindings:

```
$ rmqha --context old queue migrate --all --to-context new --delivery-limit unlimited --prepare
```

*3. Switch* the consumers to the new cluster, then the publishers.

*4. Move the messages.* Repeat this until no publisher is left in the old cluster, and it exits with 0:

```
$ rmqha --context old queue migrate --all --to-context new --delivery-limit unlimited
```

*5. Check* the new cluster:

```
$ rmqha --context new queue list
$ rmqha --context new monitor audit
```

*To go back*, switch the clients back, and move the messages:

```
$ rmqha --context old queue migrate --all --to-context new --rollback
```

Without a second cluster, *--to-vhost* does the same with another vhost, and *--in-place* needs no change of the clients
if their declares are accepted.

# EXIT STATUS

*0*
	Success, or nothing to do. *status*: all replicas are there.

*1*
	No such queue, or you declined. *migrate*: not all queues are ready. *status*: no queue matches, a queue is at risk, or a replica is
	missing or not known. *repair*: nothing could be done.

*3*
	Some queues failed or are incomplete; each is reported. *rebalance*: the leaders are still not balanced.
	*migrate*: some messages remain, or a queue was skipped.
	*move*, *copy*: some messages could not be delivered, or the source queue is not empty at the end.

*64*
	Wrong usage, or confirmation is needed but there is no terminal and no *--yes*.

*65*
	*declare*: the queue exists with other arguments, or the arguments are invalid. *sync*: this broker
	has no mirrored queues. *delete*: the broker refused all.

*69*
	No node could be reached. *migrate*: a queue could not be emptied. *delete*, *purge*: no answer came, and the result is not known.

*75*
	The deadline passed.

*77*
	The user lacks a permission, or may not see the queues of the vhost (*rebalance*: of some vhost). All
	commands except *declare*, *delete* and *purge* also need the tag monitoring, to know which nodes are
	running.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Declare a quorum queue that refuses messages above a limit:

	*rmqha queue declare jobs --max-length 100000 --overflow reject-publish*

Declare a stream:

	*rmqha queue declare events --type stream --max-age 7d*

Set any other argument:

	*rmqha queue declare jobs --argument x-max-in-memory-length:int=0*

List the queues that need attention:

	*rmqha queue list --at-risk --all-vhosts*

After a node restart, wait until all queues of the vhost are healthy, then spread the leaders:

	*rmqha queue status --pattern . --wait healthy --deadline 5m && rmqha queue rebalance --yes*

After replacing a node, add the missing members:

	*rmqha queue repair --all --target 3 --yes*

Find out which classic queues can become quorum queues:

	*rmqha queue migrate --all --plan*

Send dead letters back to the queues they came from:

	*rmqha queue move dead --to-origin*

Move the messages of a queue to another cluster, 500 per second:

	*rmqha queue move orders --to-context new --rate 500*

# SEE ALSO

*rmqha*(1), *rmqha-policy*(1), *rmqha-monitor*(1), *rmqha-publish*(1), *rmqha-consume*(1)
