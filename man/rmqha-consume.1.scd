rmqha-consume(1)

# NAME

rmqha-consume - consume messages from a queue or stream

# SYNOPSIS

*rmqha consume* [_options_] _QUEUE_

*rmqha consume* [_options_] _QUEUE_ *--* _COMMAND_ [_argument_...]

*rmqha consume* [_options_] *--exchange* _NAME_

# DESCRIPTION

Writes messages to standard output as they arrive, or runs _COMMAND_ for each. A message is acknowledged once
it is written, or _COMMAND_ has exited with 0. If rmqha ends or the connection is lost before that, the
message returns to the queue and is delivered again.

After the loss of a node, rmqha continues on another one. A classic queue is unavailable while its node is
down: rmqha waits for it for at least two minutes.

Without *--count* and *--idle-timeout*, it runs until interrupted.

# OPTIONS

*-c*, *--count* _N_
	@help. Requeued messages do not count.

*--idle-timeout* _DURATION_
	@help. The timer is paused while a _COMMAND_ is running. See *WHEN IS A QUEUE EMPTY?*

*--prefetch* _N_
	@help. A higher value helps very short commands, which then need not wait for the next message. But prefetched
	messages that wait for a _COMMAND_ are not available to other consumers, and their waiting time counts towards the
	broker's limit: see *--command-timeout*.

*--peek*
	@help. The messages return to the queue when rmqha exits: after *--count* messages, or after *--idle-timeout*
	without a message. Until then, other consumers do not get them; afterwards, they are marked as redelivered.
	Peeking does not delete an auto-delete queue.

	A quorum queue may count a peek as a failed delivery: see *DELIVERY LIMITS* in *rmqha-queue*(1).
	The order of a quorum queue may change if you read only some of its messages, or more than 65,535.

*-e*, *--exchange* _NAME_
	@help. See *EXCHANGES*.

*--exchanges* _A,B_
	Watch several exchanges at once. A message that passes more than one of them is shown once. Give a name that has a comma
	with *--exchange*.

*--where* _CONDITION_
	With *--exchange* or *--exchanges*: show only messages that meet this condition, such as _header.tenant=acme_ or
	_body~timeout_; repeat for more. The conditions are those of *rmqha-queue*(1). *--count* and *--idle-timeout* count only
	the messages that are shown.

*--literal*
	@help.

*--binding-key* _KEY_
	@help.

*--accept* _KEY_
	@help. The keys are _delivery-limit_, _delayed-retry_ and _unsaved-messages_; only with *--peek*.

*--offset* _OFFSET_
	@help. See *STREAMS*.

*--auto-ack*
	@help. After an interrupt, messages that cannot be written to standard output within 3 seconds are lost too; rmqha
	reports them. With *--count*, rmqha still uses acknowledgements, because the broker would otherwise drop those
	sent beyond the count.

*--exclusive*
	@help. On a classic queue, this keeps other consumers out. Quorum queues and streams still accept later consumers;
	for one consumer at a time, declare the queue with *x-single-active-consumer*.

*--consumer-priority* _N_
	@help.

*--format* _body|ndjson|TEMPLATE_
	@help. See *FORMATS*.

*-0*, *--null*
	@help.

*--no-separator*
	@help.

*--on-failure* _stop|requeue|reject_
	What to do when _COMMAND_ fails. *stop* (default): start no more commands, let running ones finish,
	and exit with 1; the message stays in the queue. *requeue*: return the message to the queue and try
	again later. *reject*: dead-letter the message, or drop it if the queue has no dead-letter exchange.
	See *COMMANDS*.

*--parallel* _N_
	@help.

*--command-timeout* _DURATION_
	@help. Its child processes are killed too. The broker also has a limit, usually 30 minutes, after which it takes
	the message back (*consumer_timeout*). If the timeout expires while no node can be reached, the command is killed
	only once the outage is over.

*--pass-login*
	@help. By default these variables are removed, because they may contain a password. RMQHA_PASS_LOGIN=true does the
	same for all commands that rmqha runs.

# FORMATS

*--format* _body_ writes the message bodies. *--format* _ndjson_ writes one line per message: a JSON envelope with all
properties, which *rmqha publish --ndjson* can read. You can also give *--format* before the command: json and ndjson
then select envelopes, and table selects bodies.

Anything else is a template, for example _'{routing\_key}: {body}'_. Its fields are {body}, {exchange},
{routing_key}, {redelivered}, the properties by name, such as {message_id} or {content_type}, {headers.NAME},
and {body.FIELD} for a field of a JSON body. Fields that a message does not have are empty. \\n, \\t, \\r, \\0
and \\\\ work as in C; {{ and }} are braces.

# COMMANDS

_COMMAND_ is run directly, not by a shell, and found through PATH. It gets the message body on standard input, and
succeeds if it exits with 0. It shares rmqha's standard error. Its standard output is written in one piece before the
message is acknowledged, and is written even if the command failed. No separator is added between the outputs of
commands.

The message is also described in the environment: MESSAGE_QUEUE, MESSAGE_EXCHANGE, MESSAGE_ROUTING_KEY,
MESSAGE_REDELIVERED (true or false); the properties it has, as MESSAGE_ID, MESSAGE_CONTENT_TYPE,
MESSAGE_CONTENT_ENCODING, MESSAGE_DELIVERY_MODE, MESSAGE_PRIORITY, MESSAGE_CORRELATION_ID, MESSAGE_REPLY_TO,
MESSAGE_EXPIRATION, MESSAGE_TIMESTAMP (seconds since 1970), MESSAGE_TYPE, MESSAGE_USER_ID, MESSAGE_APP_ID; and
its headers as MESSAGE_HEADER_NAME, in upper case, with "_" for everything except letters and digits. Arrays
and tables are JSON. Values with a NUL byte, or of about 128 KiB and more, are omitted. Other variables that
begin with MESSAGE_ are removed.

*Requeue.* The pause before a message returns to the queue starts with *--retry-delay*, and doubles with each further
failure up to a minute; a success resets it. Other messages are processed meanwhile, until 100 messages are waiting to
be requeued. To requeue, rmqha subscribes again; on a queue with *x-single-active-consumer*, this makes the next
consumer the active one. With *--exclusive*, processing pauses as soon as *--prefetch* messages are waiting, so set
*--prefetch* higher than *--parallel*. Each requeue counts towards the queue's delivery limit.

*Interrupts.* When rmqha is interrupted, it starts no more commands. Running commands have 5 seconds to finish
and have their messages acknowledged. Then they get SIGTERM, and a second later SIGKILL, and their messages
return to the queue.

*Lost connections.* Running commands continue, but their messages can no longer be acknowledged and are
delivered again. Unless interrupted, rmqha waits for running commands before it ends: use *--command-timeout*
if one may hang.

# STREAMS

A stream keeps messages after they are read, so readers must remember their position. *--offset* sets where to
start:

*first*
	The oldest message that still exists.

*last*
	The latest chunk, a group of messages that were written together.

*next*
	The next new message (default).

_12345_
	This offset.

_1h_, _2026-01-31T12:00:00Z_, _2026-01-31_
	The first chunk with messages from this time or later; some of its messages may be older.

At the end, rmqha reports the offset to resume from: all messages before it have been processed. After the loss of a
node, rmqha resumes from that offset itself. No message is missed, but some may arrive twice.

There is one exception. Without *--offset*, if the node is lost before the first message has arrived, messages
published during the outage are skipped. Give *--offset next* to get these too.

*--peek* and *--auto-ack* do not work with streams. *--on-failure reject* skips the message; *requeue* is refused,
because messages cannot return to a stream. RabbitMQ serves a stream only on nodes that have a replica of it; if rmqha
is connected to any other node, it switches nodes.

# EXCHANGES

*--exchange* binds a temporary queue, _rmqha.tap.\*_, which goes with the command. The other queues get their messages
as before. The user needs the management API, and permission to declare that queue, to read the exchange, and to write
to the queue and to _amq.default_.

The queue holds 10,000 messages or 256 MiB, and then drops the oldest, so publishers never wait for it. If that
happens, or the connection is lost, rmqha says so, and exits with 3.

It shows the messages that match one of the exchange's bindings, and reads those again every second; for a direct
exchange without an alternate exchange, only at its start. *--binding-key* narrows that down.

A message that only the temporary queue matches would count as routed, and would not be returned to a publisher that has
set _mandatory_. So it needs *--accept unroutable-messages* to see such messages too, to watch a key that no binding
matches, or to watch an exchange that has no bindings or more than 1,000. Nor would the message go to an alternate exchange.
That can happen whenever another binding is removed, so it needs *--accept route* to watch an exchange that has one. The same
goes for the unroutable dead letters that a queue with _dead-letter-strategy at-least-once_ would keep.

The default exchange cannot be watched. Nor can types such as _x-consistent-hash_, which would give the temporary queue
a share of the messages instead of copies.

# WHEN IS A QUEUE EMPTY?

*--idle-timeout* ends the command only when the queue is really empty, and not when it is silent for another
reason.

The queue may have no leader, for example. So before exiting, rmqha queries the queue and waits up to 15 seconds for
the answer, while it keeps consuming. If the queue has not answered after *--connection-attempts* attempts, the exit
code is 75.

After a lost connection, rmqha first waits up to 75 seconds for messages that the broker had sent over that
connection: quorum queues of RabbitMQ 4.3 hold them for 60 seconds (*consumer-disconnected-timeout*). If some are
still missing and there is no other consumer, the exit code is 1.

# GUARANTEES

*At least once.* No message is acknowledged before it is processed, and none is lost when rmqha or a node ends.
Messages may come twice, marked as redelivered, after a lost connection, an interrupt or a closed output. _COMMAND_
should therefore do no harm when it runs twice for the same message; with *--parallel*, the two runs can even overlap.
A classic queue on another node can also miss the last acknowledgements of a run. Given several nodes, rmqha asks the
management API until they have arrived, which it can tell only while no other consumer holds messages.

*Pipes.* Messages written to a pipe are acknowledged once the reader has read them, however long it pauses; what it leaves
in the pipe returns to the queue. Without *--count*, the first 10 messages are written one at a time: before each, rmqha
checks that the reader has read the previous one and is still running. So _head_ and _head -n 1_ lose nothing. A reader
that buffers its input loses what it has read but not used; to avoid this, process each message with a _COMMAND_. When
rmqha ends with an error, unwritten messages return to the queue, and the last line may be incomplete.

*Delivery limits.* Messages that rmqha has prefetched and not used return to the queue, and a quorum queue counts that
as a failed delivery: so use *--count* rather than _head_. Those that the queue then drops are kept in a file, as are
those for which _COMMAND_ has failed too often: see *SAFETY COPIES* in *rmqha-queue*(1). Here a file that cannot be
written does not stop the command, and a limit of 0 is not noticed.

*Deleted queues.* Before RabbitMQ 4.0, a quorum queue that is deleted and declared again at once may send
messages to an old subscription, where they wait until that connection ends. Restart consumers afterwards.

*Order.* Messages are written, and commands started, in the order in which the broker sends them. With
*--parallel* 1, each command ends before the next one starts. Requeued and redelivered messages are out of
order.

*Memory.* rmqha holds at most about 64 MiB of messages, or a single message if that is larger. If the reader of
standard output pauses, heartbeats continue and messages stay unacknowledged. But the broker closes a connection if it
cannot send for 30 seconds, and then redelivers the messages. If messages are large and the reader may pause for that
long, choose *--prefetch* so that the prefetched messages total less than 64 MiB.

# EXIT STATUS

*0*
	The requested number of messages arrived, *--idle-timeout* passed without *--count*, or the reader of
	standard output has closed it.

*1*
	*--idle-timeout* passed before *--count* messages had arrived, or before the messages from a lost connection were
	redelivered; _COMMAND_ failed with *--on-failure* stop; or *--peek* was refused because of the delivery limit.

*3*
	Some messages were rejected, or the queue has dropped messages at its delivery limit.

*64*
	Wrong usage, or _COMMAND_ cannot be run.

*65*
	The queue does not exist, or was deleted.

*75*
	The queue did not answer, for example because most of its members are down; or the *--deadline* passed.

*77*
	No permission to read from the queue, or another consumer has exclusive access.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Print messages as they arrive:

	*rmqha consume jobs*

Read one message, or exit with 1:

	*rmqha consume jobs -c 1 --idle-timeout 5s*

# SEE ALSO

*rmqha*(1), *rmqha-publish*(1), *rmqha-queue*(1)
