rmqha-queue(1)

# NAME

rmqha-queue - declare, list and delete queues, move their messages, and repair their replication

# SYNOPSIS

*rmqha queue declare* [_options_] _NAME_++
*rmqha queue list* [_options_] [_PATTERN_]++
*rmqha queue status* [_options_] _QUEUE_...++
*rmqha queue why* [_options_] _QUEUE_++
*rmqha queue delete* [_options_] _QUEUE_...++
*rmqha queue purge* [_options_] _QUEUE_...++
*rmqha queue sync* [_options_] _QUEUE_...++
*rmqha queue rebalance* [_options_]++
*rmqha queue repair* [_options_] _QUEUE_...++
*rmqha queue move* [_options_] _FROM_ [_TO_]++
*rmqha queue copy* [_options_] _FROM_ [_TO_]++
*rmqha queue retry* [_options_] _QUEUE_++
*rmqha queue inspect* [_options_] _QUEUE_|*--file* _FILE_++
*rmqha queue dump* [_options_] _QUEUE_ *-o* _FILE_++
*rmqha queue load* [_options_] _FILE_ [_QUEUE_]++
*rmqha queue migrate* [_options_] _QUEUE_...

# DESCRIPTION

The type of a queue is fixed when it is declared. Quorum queues and streams (RabbitMQ 3.9 and later) are replicated,
and stay available while a majority of their members is running; streams also keep messages after they are read.
Classic queues live on a single node. Up to RabbitMQ 3.13, a policy can mirror them to other nodes.

*declare*, *move*, *copy*, *retry*, *inspect*, *dump* and *load* work over AMQP;
they use the management API if the user has access to it, but do not need
it. All other commands query the management API and the Prometheus endpoints of the nodes, like *rmqha monitor
status*, and finish within their deadline even if a node hangs. The broker updates the numbers of messages and
consumers every five seconds; "-" means not known.

Commands work on the queues of one vhost (*--vhost*). *delete*, *purge*, *rebalance*, *repair* and *migrate* ask
before they change anything; without a terminal, they need *--yes*. The other commands do not ask.
With *--dry-run*, all of them show what they would do.

*status*, *delete*, *purge*, *sync*, *repair* and *migrate* take one or more _QUEUE_ names, or *--pattern*, a regular
expression as in policies. It may match any part of a name: use ^ and $ to match the whole name. *delete* and *purge*
refuse a pattern that has neither, or nothing else; for all queues, write _^.\*_.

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
	@help. It must exist, unless you add *--accept dead-letters*.

*--dead-letter-routing-key* _KEY_
	@help.

*--dead-letter-strategy* _at-most-once|at-least-once_
	@help. It also needs
	*--overflow* reject-publish and *--dead-letter-exchange*, or a policy that sets them; else a new queue is refused.

*--single-active-consumer*
	@help.

*--max-priority* _N_
	@help.

*--max-age* _DURATION_
	@help.

*--segment-size* _SIZE_
	@help.

*--argument* _ARGUMENT_
	@help. A value without a type is text, except for RabbitMQ's own numeric arguments, such as _x-delayed-retry-min_.

*--transient*
	@help.

*--if-compatible*
	@help. The differences are shown; without this option they are an error. The comparison needs the management API
	and a user with the tag management. Without those, an existing queue with different arguments is never accepted.

*--allow-unknown*
	@help.

*--accept* _KEY_
	@help. The refusal shows the key.

## list

Lists the queues of a vhost with their replicas and problems. COPIES shows how many of a queue's replicas are usable,
that is, on a running node and online or synchronised. A quorum queue member does not count as online if it has
stopped on a running node, or is a non-voter. RabbitMQ 3.13 and later detect this with health checks, and rmqha then
checks the members of the queues concerned.

Up to RabbitMQ 3.10, the list does not contain the members of streams, and COPIES is "-". The options *--on-node*,
*--at-risk*, *--leaderless* and *--under-replicated* query each stream if they need its members. Anything that remains
unknown, for example because a node hangs, is reported. Without these options, a stream counts as at risk ("unknown")
while a node is down.

Listing 50,000 queues takes about 100 MB of memory, in every format.

_PATTERN_
	Show only queues whose name matches this regular expression, anywhere in the name. If at most 10 queues of the
	vhost match, their messages and consumers are counted instead of taken from the statistics. A quorum queue reports
	what its consumers hold only every 5 seconds; if one looks empty and the output is no terminal, rmqha waits for that.

*--all-vhosts*
	@help.

*--only-vhost* _VHOST_
	@help.

*--type* _quorum|classic|stream_
	@help.

*--on-node* _NODE_
	@help.

*--at-risk*
	@help. A queue that is meant to have a single replica is listed only while it is unavailable. A queue that is full
	of dead letters, and so rejects publishers, counts as unavailable.

*--leaderless*
	@help.

*--under-replicated*
	@help. The expected number of replicas comes from policies or arguments.

*--unsynchronised*
	@help.

*--backlog* _N_
	@help. The output says how many queues have an unknown message count.

*--unused*
	@help. The output says for how many queues that is not known.

*--sort* _COLUMN_
	@help. The usual table then has that column too. Queues without the figure come last.

*--reverse*
	@help.

*--limit* _N_
	@help.

*--columns* _A,B_
	@help. Rates are messages per second over the last minute, _memory_ is that of the queue's process on its leader's
	node, and _bytes_ is the size of the message bodies. These five come from the broker's statistics, which lag by some
	seconds, and are fetched only when named. "-" means that the broker did not report the figure.

*--no-headers*
	@help. See *LISTS* in *rmqha*(1).

## status

Shows where a queue's replicas are, whether they are healthy, and what stops its messages: see *MESSAGE FLOW* in
*rmqha-monitor*(1). It also shows its sizes, rates and balance, the settings in force with their origin (an argument, a policy or the
broker's default), its bindings and its consumers. Of bindings and consumers it lists the first 20, or all with *--verbose*.
Of a durable classic queue without a mirror, it shows how many messages are not persistent: a restart of its node deletes them.
*--wait* leaves these parts out.

A queue that is named is counted; *--pattern* and long lists show the broker's statistics, which are up to ten seconds old. So is the
length of a quorum queue, if the queue has an expiry, or the user has the tag monitoring and is no administrator.

From RabbitMQ 3.13.7 on, it also shows the state of each quorum queue member, and how many log entries the member
still has to apply. This requires the nodes of all members to be running. It reveals members that have crashed on a
running node, and queues without a leader. Up to RabbitMQ 3.10, the members of a new stream are not known for some
seconds, and the stream does not count as healthy; *--wait* waits for them.

*--pattern* _PATTERN_
	@help. If none matches,
	the exit code is 1.

*--wait* _healthy|empty|consumers_
	@help. At the deadline, the exit code is 75. The flow of messages is not checked.

	_healthy_: a queue with two members counts as healthy here, although it would not survive the loss of either. A queue
	that is full of dead letters does not.

	_empty_: the queues are counted, and so is each queue without consumers that dead-letters into them, since its
	messages may have a TTL; also one that is declared during the wait. Stop the publishers first. A quorum queue with consumers reports its unacknowledged messages only every 5 seconds, so the answer can take
	that much longer. A message is gone once it is acknowledged, or delivered without acknowledgements, even if its
	consumer still works on it. A pattern leaves out
	streams.

	_consumers_: a queue that does not exist yet is waited for. With a pattern, at least one must match. The consumers of a
	stream, those of a queue on which the user has no permission, and those that wait behind the single active consumer of
	a quorum queue come from the statistics.

*--min-consumers* _N_
	@help.

*--observe* _DURATION_
	@help.

*--stuck-after* _DURATION_
	@help.

*--message-age-max* _DURATION_
	@help.

## why

Shows the way of a queue's messages on one page: publishers, bindings, limits, consumers, shovels and federation links, its
balance, and the errors of its clients in the logs; see *MESSAGE FLOW* and *LOGS* in *rmqha-monitor*(1). It ends with the place where the messages stop, and the next command. Rates are from the broker's samples of the last
minute; the time until the queue is empty or full is from the last 20 seconds. The broker does not report which queue a
connection publishes to, so the busiest publishers of the vhost are shown. The broker takes seconds to list thousands of
channels, so with more than 1,000 they are shown only if some messages are unroutable.

Before *why* or *status* call a queue fine, they run the rules of *monitor check*, and those of *monitor audit* and *policy
lint* that are about lost or stranded messages. If messages flow despite such a finding, *why* says "At risk", and exits with 0.

"Messages flow" means that acknowledgements were seen in the last minute. The broker does not count those of AMQP 1.0, MQTT and
local shovels, so the answer is then "Not known". If messages flow while others are dropped, missing, redelivered or held in growing
numbers, the answer begins with "Loses messages", "Does not add up", "Repeats messages" or "Holds messages". That may be intended, so
the exit code is 0.

An empty queue that nothing is sent to is idle, which is no fault, unless a publisher in its vhost never commits its transaction. A consumer that holds messages may be stuck, or at a long job. Without *--observe*, the answer is then "may stop". JSON
has _verdict_ (flowing, idle, stopped, unknown), _stops\_at_, _reason_, _next_, _balance_ and _log_.

*--no-logs*
	@help.

*--observe* _DURATION_
	@help. It must be at least _stuck\_after_.

*--stuck-after* _DURATION_
	@help.

*--message-age-max* _DURATION_
	@help.

## delete

Deletes queues with all their messages; asks first.

Before asking, *delete* and *purge* count the messages. For *delete*, the count includes unacknowledged messages; for
both, those that wait for a delayed retry, a delivery time or a dead-letter queue. Quorum queues and streams report some of these
only every 5 seconds, so rmqha may wait that long. The prompt says if a count is a lower bound, or not known. After
your answer each queue is counted again. It is left alone if it has more messages than you agreed to, or if that count
fails. *--yes* agrees to any number.

*delete* also shows what happens to later messages: which routing keys no longer reach a queue, and which queues' dead
letters would be dropped. In JSON these are listed under _differences_. *delete* needs *--accept* for a queue that
takes dead letters, unroutable messages or those of a shovel; for one that belongs to a plugin, such as an MQTT session; for one
that is bound to an exchange of a type that rmqha does not know; and if the broker does not report the routes in time.
Without *--accept*, the exit code is 1, even with *--dry-run*.

*delete* and *purge* never retry a request, because a retry would also remove messages that have arrived since. If no
answer comes, they report that the result is not known, and continue with the next queue.

RabbitMQ 3.8 and 3.10 cannot delete a classic queue whose node is down. This is reported as a failure, because
the queue comes back with its node. The management API cannot address queues named "." or "..": use
rabbitmqctl(8) for those.

*--if-exists*
	@help. The other queues are still deleted.

*--if-empty*
	@help. Queues that do not meet a condition are listed, and the others are deleted (exit code 3). RabbitMQ checks
	the conditions of a classic queue as it deletes it. A quorum queue is counted just before, so a message that
	arrives in between is lost, like those that arrive later. Streams do not meet either condition.

*--if-unused*
	@help. See *--if-empty*.

*--only-empty*
	@help. Exclusive queues are skipped too; *--verbose* says why each is kept. A queue whose messages cannot be counted is still an error.

*--only-unused*
	@help.

*--save* _FILE_
	@help. The messages are taken out as by *purge --save*; a stream is copied. A queue with consumers is left alone.
	When the file is complete, each queue is counted again, and deleted only if it is empty. Stop its publishers
	first: a quorum queue or stream cannot be checked and deleted in one step. If a queue stays, the messages that were
	saved are only in the file; *load* puts them back. The file has no bindings; see *rmqha setup backup*.

	A stream is deleted only if the file has as many messages as the broker counts. AMQP 0-9-1 does not deliver
	compressed batches, and the broker also counts the offsets that consumers have stored. If the difference is
	expected, add *--accept unreadable-messages*.

*--accept* _KEY_
	@help.

## purge

Drops all ready messages of queues; asks first. Unacknowledged messages stay. Streams cannot be purged.

*--where* _CONDITION_
	Drop only the messages that meet this condition; see *CONDITIONS*. The others are read and requeued as by
	*inspect*. Without *--yes*, the queue is read twice: first to count the selected messages for the question.

*--literal*
	@help.

*--save* _FILE_
	@help. Each message is removed only when it is on disk, and messages that arrive later stay in the queue. After an
	interruption, _FILE_.part has the only copy of the removed messages: run the same command again to finish it. The
	last 4,000 messages of the interrupted run may then be in the file twice. Only the same command for the same
	cluster, vhost and queues continues _FILE_.part. Any other exits with 65, and says what the file holds and which
	command finishes it. If that queue is gone, *load* _FILE_.part *--accept damaged* publishes the messages.

	The file holds messages as AMQP 0-9-1 delivers them, without the subject, annotations and other fields of AMQP 1.0.
	If the vhost has AMQP 1.0 clients (for a stream, also stream clients), or a message is marked as coming from one,
	the command needs *--accept amqp-1.0*. Messages of clients that have disconnected cannot always be recognised.

*--accept* _KEY_
	@help.

*--if-exists*
	@help.

## sync

Synchronises the mirrors of classic queues, up to RabbitMQ 3.13, one queue after the other, and shows the progress. A
queue accepts no messages while it is being synchronised. If one queue fails, the command continues with the next. If
you interrupt the command, the broker still finishes synchronising the current queue.

*--all*
	@help.

*--cancel*
	@help.

## rebalance

Spreads the leaders of replicated queues in all vhosts evenly over the nodes; asks first. It shows how many
queues each node leads and about how many would move, starts the broker's rebalance, and waits until the
leaders are balanced or none has moved for 10 seconds. The broker may stop when no node leads more than one queue
above its share; the result is then "nearly balanced". If it stops earlier, the exit code is 3. Nodes that are down or in
maintenance mode are left out.

For *--dry-run*, the tag administrator is not needed: permission to see all queues is enough.

The command refuses while leaders are already moving, because the broker would silently ignore a second rebalance. It
also refuses if a mirror is not synchronised, because RabbitMQ 3 might promote that mirror and lose the messages that
it lacks: run *sync* first. A mirrored queue whose leader has moved gets new, empty mirrors. The command synchronises
them before it reports success, and exits with 69 if that takes more than 10 minutes.

If the nodes have zones (see *ZONES* in *rmqha*(1)), each zone should lead its share: with two of five running nodes,
two fifths of the queues, rounded up or down. Where the broker's rebalance does not achieve that, rmqha moves leaders of
quorum queues itself, with RabbitMQ's tools (see *NODE HOSTS* in *rmqha*(1)); the default deadline is then 10 minutes.
A leader can only move to a member, so run *repair* first. The exit code is 3 if a zone does not have its share in the
end, or if the zone of a node is not known.

*--ignore-zones*
	@help.

*--all-vhosts*
	@help.

## repair

Adds missing members to quorum queues and streams, and removes those on nodes that left the cluster; asks first. It adds
members before it removes any, one at a time, and waits until each new member has caught up. A member has caught up when
it is a voter and has all entries that were committed when it came online. Up to RabbitMQ 3.13.6, or while another
member's node is down, progress is not reported, so rmqha only waits until the member is online. If the command is
interrupted, run it again to continue. If one queue fails, the command continues with the others. It works on up to 100
queues at once, as long as they hold no more than 256 MiB together; a larger queue, and each stream, is copied by itself.
A run that is killed can leave a Raft server that is not a member, and that keeps the broker from adding one on that
node. The next run removes it with *rabbitmqctl*, or prints the command if it cannot reach the host.

A member on a node that is merely down is not removed, and still counts as a member. A node that was reset and has not
rejoined counts as having left the cluster. Nodes in maintenance get no new members (RabbitMQ 3.13 and later). A queue
is changed only if it has a leader and a majority of its members is online. A member that has stopped although its
node runs is reported; it comes back when that node restarts.

A new replica of a stream has caught up when it has all messages that the leader had when it came online. RabbitMQ
restarts a stream whenever its replicas change, which interrupts its clients briefly. AMQP clients can only consume
from a stream on a node that has a replica, so those on a node that loses one must connect to another.

Up to RabbitMQ 3.12, the management API can list a stream's removed replica for some minutes, and *repair* then finds
nothing missing.

Only RabbitMQ's own tools can change the members of a stream, and before RabbitMQ 3.13 those of a quorum queue. rmqha
runs them on the leader's host (see *NODE HOSTS* in *rmqha*(1)). If it cannot, it prints the commands for you to run.

If the nodes have zones (see *ZONES* in *rmqha*(1)), a new member goes to the zone that has the fewest. If the majority
of a queue depends on one zone, members are moved: one is added in another zone, and then a follower is removed. Before
each of these steps, all members must be online and have caught up; for quorum queues, RabbitMQ reports that from
3.13.7, and older versions move none. Replicas of streams are moved only if the tools can be run.
An interrupted move leaves an even number of members. The next run removes one if
that protects the queue, but never goes below *--target* or the group size in the queue's arguments.

With three zones or more, a queue that still depends on one counts as not repaired; in JSON, _critical\_zones_ names
the zones. If the zone of a node is not known, missing members are added as without zones, none is moved, and the exit
code is 3.

*--ignore-zones*
	@help.

*--all*
	@help. Other vhosts that need a repair are named.

*--target* _N_
	@help.

## move

Moves messages to another queue, vhost or cluster. A message is acknowledged at the source only after the target has
confirmed it. A failure during the move loses no message. If a node fails, *move* continues through another one. If
rmqha itself is killed, run the same command again. After such a failure, up to a window of messages can be in both
queues.

*move* takes as many messages as the source holds at the start. If more have arrived by the end, it says so and exits
with 3; *--idle-timeout* and *--follow* keep it going. See also *ACCOUNT* and *TWO RUNS AT ONCE*.

*What changes for consumers.* Messages keep their order and body, and their properties and headers byte for byte.
Only the following changes:

- The exchange or the routing key, if both cannot be kept: see *Exchange and routing key*.
- The redelivered flag and the delivery count are reset, and a message TTL starts again.
- The broker may reorder headers, and rewrite x-death, x-first-death-\* and x-last-death-\*. From RabbitMQ 4.0 on,
  the counts in x-death start again when the message is next dead-lettered.
- A user-id that names another user is removed, unless the publishing user has the tag _impersonator_. *move* and *retry*
  need *--accept user-id* for that.
- Messages that were published over AMQP 1.0 lose the fields that AMQP 0-9-1 does not have: subject, to,
  group-sequence, absolute-expiry-time and the types of their IDs. *move* and *retry* need *--accept amqp-1.0* when
  they see such clients or messages, but not every such message can be recognised. A shovel with the protocol _amqp10_ on both sides keeps these fields.
- If the target is a stream, it stores messages in another format, which can change the types of headers.

*Exchange and routing key.* Consumers dispatch by the routing key, and queues dead-letter by it. Some consumers also
publish a message again to the exchange and key that it came with, as Celery does to retry a task. So rmqha takes the
first of these ways that applies:

. A message that was sent to the source by name, through the default exchange, is sent to the target by name, unless
  the target dead-letters by the old key.
. It goes through its own exchange, or another direct, topic or fanout exchange, if that routes its key to the target
  and to no other queue. This needs the management API, and read and write permission on the exchange.
. A Celery task, or a message whose key is the target's name, is sent to the target by name. To publish it again, the
  consumer needs write permission on _amq.default_.
. Any other message keeps its key, and shows an exchange named _rmqha.move._ followed by a number.

That is a fanout exchange which is bound to the target only. It stays until the target is deleted, so that a consumer
can publish a message there again; *rmqha setup* leaves it alone. With *--accept temporary-exchange* it is removed at
the end, and such a message is then lost.

The user needs the configure, write and read permissions on _^rmqha\\.move\\._, and write permission on the target queue.
Without them, messages go through the default exchange, and cannot be published there again under their key: *move* and
*retry* then need *--replace-key* or *--accept exchange*. The CC header is removed, and if a routing key is (or may be)
the name of another queue, it is replaced by the name of the target.

*What the target would do.* Before the first delivery, rmqha compares both queues, with their arguments and policies.
*--dry-run* shows the result. If messages would be lost, or a setting is not known, it exits with 1 and names a key
for *--accept*:

_max-length_, _max-length-bytes_
	The target would drop or dead-letter its oldest messages. With a byte limit, *move* stops at the limit. If the
	target's own publishers fill it during the move, rmqha says so afterwards, and exits with 3.

_message-ttl_
	Messages would expire in the target without being dead-lettered to another queue. This would not happen to them in
	the source.

_expires_, _max-age_
	The target, or its old messages, would be deleted sooner. Publishing does not count as use of a queue, so rmqha
	keeps a classic target alive by declaring it until the end. It cannot do that for a quorum queue without consumers.

_auto-delete_, _durable_
	The target goes with its last consumer, or with a restart, and the source does not.

_delay-queue_
	Messages would begin a delay of more than an hour again.

_dead-letter-cycle_
	Before RabbitMQ 4.0: a dead letter would expire in the target, and be dropped on its way to a queue that its
	x-death header already names.

_routing-key_
	The routing key cannot be preserved, and the target would use it to route the message as a dead letter.

Some of these objections apply only to certain messages. *move* stops at the first such message, leaves it in the
source, and exits with 3. It does the same when the target refuses a message.

A target with the overflow _reject-publish_ or _reject-publish-dlx_ gets no more than it has room for; the rest stays
in the source, and the exit code is 3. A refused message is sent again for up to a minute if the target has no leader,
or if it has both _reject-publish_ and consumers. The message is never sent again if each attempt could create another
dead letter.

*Without the management API* the settings of the target are not known, and rmqha says so. If the target has no
consumers, rmqha checks that the target has grown before acknowledging each window of messages. If it has not, rmqha
stops and exits with 3. By then, any messages that the target has dropped are lost, whether they came from earlier
windows or were there before. *--accept unknown-target* turns this check off.

An auto-delete queue is read with basic.get, so that it is not deleted when rmqha disconnects. Without the management
API, every classic queue is read that way. A queue with a single active consumer delivers nothing to rmqha while it
has other consumers; the exit code is then 3.

_TO_
	Queue to send them to. It must exist. With *--to-vhost* or *--to-context*, it defaults to the name of _FROM_.

*--to-vhost* _VHOST_
	@help.

*--to-context* _CONTEXT_
	@help. *--vhost* applies to both clusters. For the login, see PASSWORDS in *rmqha*(1). If both contexts lead to
	the same queue, nothing is done. If rmqha cannot check that with this user's permissions, *--follow* and
	*--idle-timeout* need *--accept same-queue*.

*--to-origin*
	Republish each dead letter with the exchange and routing key that it had before it was last dead-lettered (header
	x-death). The exchange routes the message to all queues that are bound now. A message goes only to the queue that
	dead-lettered it if it had arrived there by CC, by BCC or by an earlier move, or if its binding no longer exists.
	A message stays in the source if it has no usable x-death header, or if it would reach a full queue that drops its
	oldest messages. BCC, bindings and limits are only known with the management API.

*--replace-key*
	@help.

*--accept* _KEY_
	@help.

*--where* _CONDITION_
	Only messages that meet this condition; see *CONDITIONS*. Other messages are requeued at the end; see
	*SAFETY COPIES*. *--count* then counts the selected messages.

*--literal*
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
	list above. The check is skipped, with exit code 3, if the target has consumers or is a stream. It is also skipped
	if reading could exhaust the target's delivery limit: when that limit is low or unknown, or when the
	target already held messages. A target that is too busy to deliver its messages is not verified either.

*--follow*
	@help.

## copy

Copies messages like *move*, with the same options except *--to-origin* and *--follow*, and leaves them in the
source. A stream is copied from its beginning.

All messages return to the source queue at the end, and are marked as redelivered. That can count as a failed delivery, or delay them: see *DELIVERY LIMITS*.

## retry

Sends each dead letter back to the one queue where it last died, with the routing key that it had there. Other queues
that are bound to its exchange get no copy, unlike with *move --to-origin*. Messages are moved as by *move*; see there
for what changes for consumers. The expiration that dead-lettering has removed is not restored.

*retry* also reads the error queues of frameworks. Their headers take precedence over x-death:

[[ *Framework*
:[ *Headers*
|  Spring AMQP
:  x-original-exchange and x-original-routingKey, if they lead to one queue, apart from those bound by _#_
|  MassTransit
:  MT-Fault-InputAddress
|  NServiceBus
:  NServiceBus.FailedQ

A message that an application has parked may have last expired in a delay queue, where it would now stay for ever. It
goes where that queue would have sent it. If that is not known, it stays, unless you add *--accept delay-queue*. If
the delay queue is gone, as happens with Symfony Messenger, it goes to the queue that its routing key names.

A message stays, and the exit code is 3, if it is no dead letter, if its queue no longer exists, or if that queue is
full. Messages that die again during the run are left for the next one.

*--where* _CONDITION_
	As for *move*.

*--literal*
	@help.

*--origin-header* _NAME_
	@help.

*--replace-key*
	@help.

*-c*, *--count* _N_
	@help.

*--rate* _N_
	@help.

*--window* _N_
	@help.

*--accept* _KEY_
	@help.

## inspect

Counts the messages of a queue or stream by origin, reason and age, and shows samples from different groups. The table
shows the 20 largest groups, JSON up to 1,000. Among more than 20,000 values, the number of a rare one can be too low.
Samples have the first 1,024 bytes of the body.

*inspect* and *dump* read the messages that are ready at the start, and hold them until the end: consumers cannot get
them meanwhile. Then the messages return to the queue, marked as redelivered. That can count as a failed delivery, or delay them: see
*DELIVERY LIMITS*.

*--where* _CONDITION_
	Only messages that meet this condition; see *CONDITIONS*.

*--literal*
	@help.

*--file* _FILE_
	@help.

*--by* _FIELD_
	@help.

*--samples* _N_
	@help.

*-c*, *--count* _N_
	@help.

*--accept* _KEY_
	@help.

## dump

Copies the messages of a queue or stream into a compressed file, exact to the byte, and leaves them where they are.
They are read as by *inspect*. The file is readable by its owner only, and is called _FILE_.part until it is
complete.

*A queue in use has no point in time.* Messages that consumers hold or take are not in the file, nor are those that
arrive after the start; see *ACCOUNT*. A stream is read up to the end that it had at the start.

Some messages cannot be read: those that wait for a delayed retry, for their delivery time (_x-opt-delivery-time_) or for a
dead-letter queue, and compressed batches in a stream. rmqha compares what it has read with the broker's count, says how many the file lacks (in JSON:
_unreadable_), and exits with 3 unless you add *--accept unreadable-messages*. So do *move* and *copy* if they leave
delayed messages behind. From RabbitMQ 4.3 on, any quorum queue can withhold messages, and reports them only every 5
seconds. So a dump, move, copy or selective purge of one first waits up to 6 seconds, unless the queue has what *--count* asks for. So do
the counts before a deletion, and *status --wait empty*; *inspect* does not. Without the management API, the result counts as incomplete.

The broker also counts the offsets that consumers store in a stream. They are neither dumped nor copied. To tell them
from compressed batches, rmqha reads the stream again over the stream protocol, at the same hosts and with the same
login. Where it reaches no stream listener, it counts them as unreadable.

*-o*, *--output* _FILE_
	@help.

*--where* _CONDITION_
	Only messages that meet this condition; see *CONDITIONS*. The others are read too.

*--literal*
	@help.

*-c*, *--count* _N_
	@help.

*--verify*
	@help.

*--resume*
	@help. A stream continues at the next offset. A queue is read again, and only the messages that the file lacks
	are added; this takes 12 bytes of memory for each message in the file.

*--accept* _KEY_
	@help.

## load

Publishes the messages of a dump file to a queue, in their order. It first checks the whole file. If that is cut short
or damaged, *load* names the place, publishes nothing, and exits with 65. See *move* for what changes for consumers,
and for the objections to a target that would drop messages. *load* stops at a message that the queue does not take,
and exits with 3. Loading a file twice publishes its messages twice.
A file from another vhost is loaded only if *--vhost* is on the command line.

If the queue does not exist, the hint declares it with the arguments that it had. *load* objects to putting the dump of
a delay queue into a queue of that name without a message TTL (_delay-queue_).

*--from* _NAME_
	@help. By default, each is loaded into the queue of its name.

*--verify*
	@help. See *move* for the limits. This takes 12 bytes of memory for each message.

*--resume*
	@help. Progress is kept in rmqha's state directory. If rmqha is killed, unconfirmed messages may arrive twice.

*--restart*
	@help.

*--replace-key*
	@help.

*--check*
	@help.

*--rate* _N_
	@help.

*--window* _N_
	@help.

*--accept* _KEY_
	@help. _damaged_ loads the messages before the damage of a file, or those of a _FILE_.part.

## migrate

Replaces classic queues, mirrored or not, by quorum queues. RabbitMQ 4.0 removed mirrored queues, so from that version
on, a classic queue lives on a single node. For the full procedure, see the guide
_/usr/share/doc/rmqha/migrate-to-quorum-queues.md_.

The safest way to RabbitMQ 4 is a new cluster next to the old one (*--to-context*). Without a second cluster,
*--to-vhost* does the same with another vhost. *--in-place* needs no change to the clients, provided that their
declarations are accepted.

*migrate* first compares what happens to a message now with what would happen afterwards: limits, TTLs, overflow,
dead-lettering and routes, from arguments, policies, operator policies and the broker's defaults. It starts only if
every difference is accepted, and if nothing is involved that rmqha does not know, such as a plugin's argument or
exchange type. Messages are moved as by *move*; see there for what changes for consumers.

*--all*
	@help. Queues that have to stay classic are skipped.

*--plan*
	@help. Give the same options as for the migration itself. The exit code is 0 if the migration can start. The plan
	begins with the totals and the decisions to take, and ends with the queues, grouped by verdict:

	*ready*: can be migrated now.++
*needs a configuration change*: the brokers need a setting, or the vhost needs a policy; the plan shows which.++
*not known*: the broker did not answer a question, or rmqha does not know an argument or a policy key.++
*clients must change*: the programs concerned are listed by user, address and connection name.++
*would behave differently*: for example, quorum queues have fewer priorities before RabbitMQ 4.3, and from then on
	a message without a priority counts as 4.++
*stays classic*: the queue is exclusive, auto-delete, transient or named by the broker, or it belongs to MQTT, STOMP
	or a federation link.++
*not classic*: there is nothing to migrate.

	A queue whose node is down is skipped, and the others are migrated; the exit code is then 3.

	The plan estimates how long the migration takes, which in place is how long the consumers are stopped. It goes by
	the numbers of queues, bindings, messages and nodes, and by the round trip to the cluster. It assumes messages of a few
	kilobytes, and brokers that are not overloaded.

*--all-vhosts*
	@help. It plans for all their classic queues, or for those of *--pattern*. With *--to-context*, each vhost goes to
	the vhost of the same name there. If a vhost cannot be read, the others are planned, and the exit code is 3. The
	migration itself takes one vhost at a time.

*--only-vhost* _VHOST_
	@help.

*--to-version* _VERSION_
	With *--plan*: plan for a cluster with this RabbitMQ version. Without *--in-place*, *--to-vhost* or
	*--to-context*, the plan assumes a new, empty cluster. Default: the version of this cluster, or of *--to-context*.

*--delivery-limit* _N|unlimited_
	@help. Because of the default limit of RabbitMQ 4, a queue is ready only with one
	of these: this option, a limit set by policy, a dead-letter exchange that leads to a queue, or *--accept*
	x-delivery-limit. A number becomes the argument x-delivery-limit, which clients that declare the quorum queue must
	give too. For _unlimited_, the migration adds a policy, so that plain declarations work. On RabbitMQ 3 its limit is
	1,000,000,000, which keeps the default of RabbitMQ 4 away after an upgrade. The policy needs RabbitMQ 3.12 and the
	tag policymaker. Without it, a queue gets the argument x-delivery-limit=-1 on RabbitMQ 4, and needs none on RabbitMQ 3.

*--relaxed*
	State that all nodes already accept redeclarations with different arguments
	(quorum_queue.property_equivalence.relaxed_checks_on_redeclaration, from RabbitMQ 3.11.16 on). This helps programs
	that declare with x-queue-type classic. For programs that declare without a type, it helps only if classic is the
	default queue type. That is the case on RabbitMQ 4; on RabbitMQ 3, you have to set it for the vhost. When
	migrating to another vhost or cluster, declarations that would be refused are listed but raise no objection,
	because the clients have to be changed anyway.

*--accept* _KEY_
	@help. The plan shows the keys.

*--in-place*
	Replace each queue by a quorum queue of the same name: see *In place*.

*--to-vhost* _VHOST_, *--to-context* _CONTEXT_
	Declare quorum queues of the same names in another vhost, which must exist, or in another cluster, and move the
	messages there: see *In another vhost or cluster*.

*--prepare*
	@help.

*--verify*
	@help. See *move* for the limits.

*--save* _FILE_
	@help. The ready messages of all chosen queues are copied as by *dump*. An interrupted migration keeps the file
	of its first run.

*--rollback*
	@help. With *--in-place*, the classic queue is declared again, with its arguments and bindings. First stop the
	consumers, and any publishers that use the default exchange. *--all* and *--pattern* undo only interrupted
	migrations; to undo a finished one, name its queues. If the quorum queue had to drop an argument, such as
	x-max-priority, it has kept it in the argument x-rmqha-classic.

*--resume*
	@help.

If a migration is interrupted, run the same command again: it finds out from the broker where it stopped. *rmqha
failover history* lists the steps that were taken. A user can run one migration per vhost at a time.

*Delay queues* that have _x-expires_, as those of Symfony Messenger do, stay classic. Their clients keep them alive by
declaring them again, which does not renew the expiry of a quorum queue. So the default queue type of a target vhost must be classic.

*Policies.* A policy with a key that quorum queues do not accept, such as ha-mode, does not apply to them at all. The
migrated queues would lose that policy's limits and dead-letter exchange, and a lower-priority policy would take over.
The plan shows which policies to add to prevent both. A policy whose only purpose is to outrank another one has the
key max-in-memory-length, which has no effect. *--to-vhost* and *--to-context* add these policies to the target;
*--in-place* refuses until you have set them.

*Applications.* The plan recognises Celery, OpenStack, MQTT, Spring, MassTransit and NServiceBus by their queues,
exchanges and connections, and names the setting or client version that each needs. It can check only the consumers
that are connected, and says so if a queue has none: plan while they run.

*Bindings* are copied with the exact types of their arguments. A queue with a binding that cannot be reproduced is not
migrated. Behind a consistent-hash exchange, the queues are bound in the order of their names, with q2 before q10. If
they were first bound in another order, which the broker does not report, routing keys map to different queues
afterwards; the plan says so, and needs no *--accept* for it. RabbitMQ cannot list a binding that has both arguments and a "~" in its
routing key: in such a vhost *migrate* stops with HTTP status 500, before anything is changed.

*Permissions.* The user needs all permissions on the queue and on its spare queue, and read on the exchanges that it is bound
to. *--in-place --plan* checks that. A user without the tag administrator cannot read its permissions, so rmqha sends
invalid declarations, which change nothing, and which the broker logs as errors.

*Messages.* For messages to keep their routing keys, the user needs permissions on the exchange of *move*, which stays as it does there.
AMQP 1.0 clients in the vhost raise an objection, because their messages lose fields. RabbitMQ 4 refuses messages over
16 MiB by default; the plan says if a queue of RabbitMQ 3 holds some, or may.

*In place.* The messages go to a spare queue, _QUEUE_.rmqha, and back. Programs that publish to exchanges can keep
running. Both queues are briefly bound at the same time, so no message is lost, but messages published during that
overlap arrive twice, and some arrive out of order.

Up to 200 queues take each step together, so that they share its waits; with max-queues, at most half as many as it
leaves room for. The broker does not report cluster\_queue\_limit: at its first refusal, the new spare queues are deleted, and
batches take half of the room that was found. Eight queues are worked on at once, over up to 30 connections. With max-connections
of the vhost or user, it takes half of the free connections, or the four that one queue needs; without the tag monitoring, it cannot
count them, and takes one queue at a time. Queues with more than 1,000 messages take turns.
A queue that fails does not hold up the rest of its batch, but
no further batch begins. If rmqha is killed, the messages that were in flight may arrive twice: at most 1,000 for each
of those eight queues. Until the command is run again, the messages of the batch may wait in the spare queues, so do
not start the consumers. A rollback waits 6 seconds for each batch, because a quorum queue reports unacknowledged
messages only that often.

- Consumers must be stopped. *migrate* waits 15 seconds for unacknowledged messages, then refuses and names the
  clients that still hold any. A queue is deleted only when it has neither ready nor unacknowledged messages. A quorum
  queue goes on counting a consumer whose node is down: start that node before a rollback.
- Messages sent through the default exchange cannot be redirected, and those sent at the moment of the replacement are
  lost. Unless the broker's statistics show that nobody in the vhost has sent a message to a queue that way, other than
  this user's migrations, pause those publishers and add *--accept* default-exchange. If dead letters arrive through the
  default exchange, add *--accept* dead-letters. For one hour, an unfinished migration goes on with the result of its
  own check.
- Messages keep their exchange only if nothing is published during the migration. Otherwise their order comes first.
- The spare queue has no limits. If a policy would set limits on it, rmqha overrides that policy with a temporary one,
  rmqha-spare-_QUEUE_; this needs the tag policymaker. A message that reaches its own expiration in the spare queue is
  dead-lettered just as in the old queue, and its x-death header names the spare queue.
- If the old queue cannot be emptied, it is put back into service, and the exit code is 69. If the new queue is full and refuses messages, the
  rest waits in the spare queue, and the exit code is 3: start the consumers, and run the command again.

*In another vhost or cluster.* The classic queues stay, with their bindings.

- Everything that a message can reach from the queues and their exchanges is created in the target too: other
  exchanges, alternate and dead-letter exchanges, bindings and policies. Quorum queues and streams on these routes are
  declared, but their messages are not moved. A classic queue on these routes raises an objection unless it is
  migrated too. Objects that already exist in the target are not changed.
- Other quorum queues and streams stay behind with their messages, and so do exchanges that lead to no migrated queue.
  The plan and the run name them.
- Users, permissions, shovels and federation upstreams are not copied; the plan lists the shovels and upstreams.
- Each run moves the messages that a queue holds when rmqha gets to it, but no more than the target has room for. The
  exit code is 3 while messages remain, unacknowledged ones included. Repeat the command until no publisher uses the
  old queues and it exits with 0.
- Messages in delay queues that will still expire into the old queues are counted, and the exit code is 3 until they
  have arrived and been moved. The same holds for the other side with *--rollback*.
- Messages in queues that stay classic are counted, and the exit code is 3 for them too. Those of a transient queue,
  as OpenStack has by default, are moved once its clients have declared it in the target.

# ACCOUNT

*move*, *copy*, *retry*, *inspect*, *dump*, *load*, and *purge* with *--where* or *--save* account for each message that
was there at the start, or has arrived since. JSON has the figures as _account_. The exit code is 0 only if all
messages are of the first two kinds, and 3 otherwise.

_handled_
	Moved, copied, read, loaded or purged. A message that was delivered twice counts once.

_left_
	Left on purpose: not selected, beyond *--count*, or new. Only a *move* of all messages wants new ones too. A purge
	without *--where* also leaves those that consumers hold.

_remaining_
	Wanted, and still in the source.

_undecided_
	*--where* could not judge them: see *CONDITIONS*.

_unreadable_
	AMQP 0-9-1 does not deliver them: see *dump*.

_held_
	Other clients held them at the start, and may give them back. It is null if the queue has consumers, and that could not be
	counted. For a quorum queue with consumers, the count can take six seconds.

_unknown_
	Neither seen nor still there: they have expired, or another client has taken them.

_lost_
	Dropped at a delivery limit (see *SAFETY COPIES*), or not found by *--verify*.

# TWO RUNS AT ONCE

*move*, *copy*, *retry*, *load* and *migrate* hold a lock on the broker. A second run, from any host, exits with 69 and
names the host and process of the first. For *migrate* that is any other migration or *rmqha setup --replace* in the
vhost; for the others, a run with the same source and target.

The lock is an exclusive queue named _rmqha.move.lock.\*_, so it ends with its process, or with its connection after two missed
heartbeats. It takes one connection, one place under _max-queues_, and the configure permission on that name. If the broker
refuses it, *migrate --in-place* needs *--accept no-lock*, and the other commands go ahead.

# DELIVERY LIMITS

A quorum queue drops or dead-letters a message that is requeued once more than its delivery limit allows (20 by default
from RabbitMQ 4.0 on). Before RabbitMQ 4.3, that includes each message that is read and left in the queue: by *copy*,
*inspect*, *dump*, *--where* and *rmqha consume --peek*. On those versions:

- *inspect* and *dump* say so before they read, and *--dry-run* shows it.
- rmqha does not start if the limit is below 10.
- If it finds a message within three deliveries of the limit, it records that in its state directory, and refuses to
  read the queue again; *copy* also stops there. If the limit is unknown, one earlier failed delivery is enough.

*--accept delivery-limit* overrides these precautions, and a run that finds no such message removes the record. So do
*delete*, and a *purge* that leaves no unacknowledged message.

From RabbitMQ 4.3 on, such reading does not count. But a queue with _delayed-retry-type_ _all_ or _returned_ withholds
each returned message for its retry delay. If that can be longer than 10 seconds, these commands need
*--accept delayed-retry*.

# SAFETY COPIES

How often a message has been delivered shows only when it is read. So before requeueing a
message that is at its delivery limit, rmqha saves it to a dump file that only you can read, in
_~/.local/state/rmqha/safety-copies_. If the limit is not known, it saves every message. All commands that may requeue do
this, including *move*, *retry*, *--save* and *rmqha consume*.

If the queue drops messages, rmqha publishes them to it again, with a warning: they are then behind the others, and their
delivery count starts again. It does not do so for *rmqha consume* without *--peek*, if the queue has dead-lettered them, or if
the limit is not known. Then, or if publishing fails, it keeps the file, prints the *load* command that puts them back, and exits
with 3; JSON has the file as _safety\_copy_. If rmqha is killed, the next run for that queue reports the file.

If there is no room for the file, the queue is not read, and the exit code is 69. Set _XDG\_STATE\_HOME_ to another
directory, or add *--accept unsaved-messages* to read without a copy.

# CONDITIONS

A condition of *--where* is a field, an operator and a value; quote it for the shell. A message must meet all
conditions. *=* and *!=* compare exactly, *~* and *!~* search for a regular expression, and *<*, *<=*, *>* and *>=*
compare numbers. A message that lacks the field meets only *!=* and *!~*.

A value is taken literally, and letter case matters. One that is empty, or looks like syntax, such as _"invoice"_, _a and b_,
_(a,b)_, _inv%_, _inv\*_ or _~inv_, is refused with the spelling that you probably meant. *purge*, *move* and *retry* also refuse
*!=* and *!~* for a field that no message has; to find out, they first read up to a message that has it. *--literal* turns
off both checks.

If a regular expression takes too long on a message, as a leading _.\*_ can on a large body, that message is not selected,
and the exit code is 3. *--dry-run* takes no message, so it counts the matches only in a stream; *inspect --where* counts
those of a queue.

_origin_, _reason_, _deaths_, _original-routing-key_
	From the newest entry of the header x-death: the queue where the message died, why (rejected, expired, maxlen or
	delivery_limit), how often, and its routing key there. In the error queue of a framework (see *retry*), they are
	from its headers, and the reason is failed.

_age_
	The time since the message died, as x-death records it; for other messages, since their timestamp. Compared with
	a duration such as 2h. Messages without such a time are not selected, and are counted in a warning.

_body_, _size_, _exchange_, _routing-key_
	The size is that of the body, such as 64KiB. A condition on _body_ sees through gzip and zlib. A message with
	another compression is not selected, and the exit code is 3.

header._NAME_
	A header. Without an operator: the message has this header.

_content-type_, _message-id_, _type_, _priority_, _timestamp_ and the other properties
	A timestamp is compared with a time such as 2026-01-31T12:00:00Z.

# DUMP FILES

A dump file is a series of gzip members (RFC 1952), called blocks, so *zcat*(1) reads it. Each block holds whole
records, about 1 MiB of them. The content begins with the line "rmqha-dump 1". A record is a letter, the length of its
content in 4 bytes, and the content. Lengths are big-endian. The records are F, then Q, M... and E for each queue, then
Z:

*F*
	JSON: id, created, command, cluster, vhost, where, queues (all that were to be saved) and nodes.

*Q*
	JSON: name, type, durable, auto_delete, arguments and rabbitmq_version.

*M*
	A message: one byte of flags (1: redelivered); the exchange and the routing key, each after a length of 1 byte;
	the properties after a length of 4 bytes; and the body. The properties are the bytes of the AMQP 0-9-1 content
	header as delivered, from the property flags on.

*E*
	JSON: messages, body_bytes, crc32 (of all bytes of this queue's M records), in_use and complete.

*Z*
	JSON: the numbers of queues and messages.

# EXIT STATUS

*0*
	Success, or nothing to do. *status*: no replica is missing.

*1*
	No such queue, a change needs *--accept*, or you declined. *list*: no such vhost, or node for *--on-node*. *migrate*: not
	all queues are ready. *status*: no queue matches, a queue is at risk, or a replica is missing or not known.
	*status*, *why*: messages stop. *repair*: nothing could be done.

*3*
	Some queues failed or are incomplete; each is reported. *rebalance*: the leaders are still not balanced.
	*migrate*: some messages remain, or a queue or vhost was skipped. *why*: it is not known whether messages flow.
	*move*, *copy*, *retry*, *inspect*, *dump*, *load*, *purge*: see *ACCOUNT*.

*65*
	*declare*: the queue exists with other arguments, or the arguments are invalid. *sync*: this broker does not
	support mirrored queues. *delete*: every deletion was refused, as by *--if-empty*. *load*: the file is damaged.
	*dump*, *--save*: _FILE_.part is left from a run for other queues, or from another command.

*69*
	Another run holds the lock. *rebalance*: refused, because a mirror is not synchronised or leaders are already
	moving. *migrate*: a queue could not be emptied. *delete*, *purge*: no answer came, and the result is not known.
	*dump*, *--save*: the file could not be written, for example because its disk is full.

*77*
	The user lacks a permission, or may not see the queues of the vhost (*rebalance*: of some vhost). See
	*RIGHTS* in *rmqha*(1).

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Declare a quorum queue that refuses messages above a limit:

	*rmqha queue declare jobs --max-length 100000 --overflow reject-publish*

Declare a stream:

	*rmqha queue declare events --type stream --max-age 7d*

After a node restart, wait until all queues of the vhost are healthy, then spread the leaders:

	*rmqha queue status --pattern . --wait healthy --deadline 5m && rmqha queue rebalance --yes*

# SEE ALSO

*rmqha*(1), *rmqha-policy*(1), *rmqha-monitor*(1), *rmqha-publish*(1), *rmqha-consume*(1)
