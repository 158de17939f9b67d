rmqha-publish(1)

# NAME

rmqha-publish - publish messages and wait until the broker has confirmed each one

# SYNOPSIS

*rmqha publish* [_options_] [_BODY_]

# DESCRIPTION

Publishes messages from the argument, a file or standard input. A message counts as published once the broker
has confirmed it. Up to *--window* messages can be unconfirmed at a time.

To recognise duplicates, each message has a message ID and a header _x-rmqha-seq_, unless *--no-ids* is given: see
*GUARANTEES*.

The broker returns messages that no queue receives. These count as failed, unless *--no-mandatory* is given. A
summary shows how many messages were confirmed, resent, returned, refused, not sent and possibly duplicated.
Messages counted as _unknown_ were sent, but the broker never answered.

# OPTIONS

_BODY_
	Message body (default: read from standard input or *--file*).

*-f*, *--file* _FILE_
	@help.

*-l*, *--lines*
	@help. Byte-order marks and Windows line ends are removed, and UTF-16 is sent as UTF-8, with a warning. The format
	is detected from the first line. For binary messages, use *--null* or *--ndjson*.

*--raw*
	@help.

*-0*, *--null*
	@help.

*--ndjson*
	@help. See *ENVELOPES*.

*--override*
	@help. What you do not give stays as the line has it, so add _-e ''_ to send to a queue by its name. With *-e* or *-r*,
	the headers CC and BCC are removed: they would still route copies to the old queues.

*-e*, *--exchange* _NAME_
	@help.

*-r*, *--routing-key* _KEY_
	@help. See *ROUTING KEYS*.

*-c*, *--count* _N_
	@help.

*--repeat* _N_
	@help.

*--window* _N_
	@help.

*--rate* _N_
	@help.

*--no-mandatory*
	@help.

*--no-confirm*
	@help. If a connection was lost, the exit code is 3.

*--confirm-timeout* _DURATION_
	@help. For each message, this time starts once all earlier messages are confirmed.

*--nack-timeout* _DURATION_
	@help.

*--failed* _FILE_
	@help. Each message is saved as an envelope, with its outcome (_fate_) and the reason. If rmqha is stopped or
	cannot reach any node, messages that were read but not sent are saved too. Without *--checkpoint*, up to 1 MiB of
	unread pipe input is also saved, up to the first incomplete or invalid record. Everything else remains in the
	input.

	The file is created before anything is sent, and only its owner can read it; existing content is kept. The file is
	complete and on disk when rmqha exits. If it cannot be written, no more messages are read. Cannot be combined with
	*--no-confirm*.

	If the input is a pipe, and neither this option nor *--checkpoint* is given, such messages are saved in a new file in
	_~/.local/state/rmqha/safety-copies_, which rmqha names. Delete it when you have sent them again. A record from a pipe
	that rmqha rejects is saved there as it came, with all that was read behind it.

*--checkpoint* _FILE_
	@help. See *CHECKPOINTS*.

## Message properties

*-H*, *--header* _HEADER_
	@help.

*--transient*
	@help.

*--content-type* _TEXT_
	@help.

*--content-encoding* _TEXT_
	@help.

*--correlation-id* _TEXT_
	@help.

*--reply-to* _TEXT_
	@help.

*--expiration* _DURATION_
	@help.

*--priority* _N_
	@help.

*--timestamp* _N_
	@help.

*--message-id* _TEXT_
	@help.

*--type* _TEXT_
	@help.

*--user-id* _TEXT_
	@help.

*--app-id* _TEXT_
	@help.

*--no-ids*
	@help.

# ENVELOPES

With *--ndjson*, each line of the input is a message as a JSON object, in the format of *--failed* and *rmqha
consume --format ndjson*. Blank lines are skipped. For example:

	{"exchange":"events","routing_key":"user.new","body":"hello","headers":{"tries":1},"properties":{"delivery_mode":2,"message_id":"7"}}

Each envelope needs either _body_ (for text, or a JSON object or array, which is sent as it is written) or _body_base64_ (for other data). Everything else is optional: missing
values, and each missing header, come from the command line. Values in the envelope win, unless you give *--override*. An
envelope with another destination than *--exchange* or *--routing-key* ends the command with exit code 64, unless you
choose with *--override* or *--override=false*. The properties are content_type, content_encoding,
delivery_mode, priority, correlation_id, reply_to, expiration (milliseconds, as text), message_id, timestamp, type,
user_id, app_id and cluster_id.

Headers keep their types. Strings, true, false, null, arrays and objects map to the corresponding AMQP types. A number
with no fraction or exponent is a 64-bit integer; any other number is a double. Other types are written as an object
with one key: {"$timestamp":1700000000}, {"$binary":"_base64_"}, {"$double":"nan"} (also inf, -inf), and
{"$base64":"_base64_"} for text that is not UTF-8. The last form also works for the exchange, routing key and
properties. {"$table":{…}} wraps a table that would be mistaken for one of these forms, and
{"$fields":[[name,value],…]} is a table with repeated names.

Numbers of other types are written as plain JSON numbers, and _header_types_ names their types: int8, uint8, int16,
uint16, int32, uint32, uint64, float, or decimal:_digits_. Nested values are named by their path:

	"headers":{"tries":1,"order":{"prices":[19.99]}},"header_types":{"tries":"int32","order/prices/0":"decimal:2"}

In a path, ~1 stands for / and ~0 for ~; a field whose name is repeated or is not UTF-8 is written as ~# followed by
its index. To publish consumed messages unchanged, add *--no-ids*; a message without a delivery mode still gets the
one from the command line.

The keys redelivered, fate and reason are ignored. Any other key is an error, which ends the run before that
line.

# ROUTING KEYS

{_name_} in a routing key is replaced by a field of the message's JSON object, {_user.id_} by a field of an inner
object. {1}, {2}, … are the words of the message, separated by white space. Text, numbers, true and false can be used.
If a message does not have the field or word, the run ends before that message is sent. For literal braces, write {{
and }}. With *--ndjson*, the routing key of an envelope is used unchanged.

# GUARANTEES

*At least once.* Messages in flight when a connection, channel or node is lost are sent again, through the node that
the strategy chooses. Messages that are never confirmed are counted, and the command then fails. *--no-confirm* gives up all of this.

*Duplicates* occur when a message arrived but its confirm was lost, and when a message is sent again after a nack. If
an exchange feeds several queues and one of them refuses the message, the other queues receive it again on every
attempt. So does the dead-letter exchange of a queue with the overflow _reject-publish-dlx_. *--nack-timeout 0s*
prevents resending after a nack. The summary shows how many messages may be duplicated. Duplicates have the same
message ID and _x-rmqha-seq_ as the first message, even after continuing from a checkpoint, unless *--no-ids* is
given.

*Order.* Messages are sent over one connection and one channel, in the order of the input. After a lost connection,
the unconfirmed messages are sent first, in order. A consumer may therefore see old messages again, but new ones
arrive in order, provided that the broker preserves the order. A message that was refused with a nack is sent again
later, and may arrive after messages that followed it. _x-rmqha-seq_ is the position in the input. There is no
ordering between different publishers.

*Refused messages* (nacked by a queue that is full or has no leader) are sent again for *--nack-timeout*:
every 25 ms at first, every half second later. Then they count as failed. Returned messages, and those for
which the broker closes the channel, are not sent again.

*Blocked brokers* (memory or disk alarm) are reported. rmqha waits for up to *--blocked-timeout* and keeps sending
heartbeats. While the broker is blocked, SIGINT and SIGTERM end the run at once. At other times, rmqha first waits a
few seconds for outstanding confirms; a second signal skips that wait.

# CHECKPOINTS

*--checkpoint* records on disk how many messages from the start of the input are confirmed without a gap. If the run
ends early for any reason, including SIGKILL and power failure, run the same command again to continue. No message is
lost, and at most a window of messages (*--window*) is sent twice, with the same message ID and _x-rmqha-seq_. The
file is updated after half a window of messages, and at least every second. rmqha never sends more than one window
beyond the recorded position, so a larger window needs fewer writes.

The input must be the same. A regular file continues at the recorded position; a pipe is read again and the finished
part skipped. Before sending anything, rmqha fails if the input differs just before that position (up to 1024 messages
are compared), if the exchange, routing key or vhost has changed, or if the file is not a checkpoint. An input that
has grown, such as a log, continues with the new messages. *--count* counts from the start of the input. Only one
process at a time can use a checkpoint.

With *--lines* or *-0*, a last line without a line end may be only half written. It is left for a later run while the
file has changed within the last 10 minutes. The exit code is then 3, or 0 if the file has grown since the previous run,
as a log does.

A failed message (nacked, returned, refused or unknown) ends the run; the next run starts with that message. With
*--failed*, the message counts as done once it is saved in that file, and the run continues.

# DRY RUN

With *--dry-run*, rmqha publishes nothing. It shows which queues would get the messages and through which bindings, or why
none would. It follows bindings between exchanges, alternate exchanges, and the headers CC and BCC. Messages that take
the same route are counted together. A body is only needed if the routing key is made from it.

The exit code is 1 if a message would reach no queue. It is 3 if rmqha cannot tell, as with an exchange type of a
plugin. The dry run needs the management API. It does not check the user's permissions, or whether a full queue would
refuse the message, and it does not follow shovels and federation links.

# EXIT STATUS

*0*
	All messages were confirmed.

*3*
	Some messages were not confirmed, or were returned; the first failure is reported.

*65*
	The input or a message property is invalid, or all messages were refused because of their content or
	destination, for example because the exchange does not exist.

*69*
	No node could be reached, or the *--failed* file could not be written.

*77*
	No message was confirmed, because the user may not publish there.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Publish one message to the queue jobs:

	*rmqha publish -r jobs "hello"*

Publish each line as a message:

	*rmqha publish -r jobs --lines < jobs.txt*

# SEE ALSO

*rmqha*(1), *rmqha-consume*(1), *rmqha-queue*(1)
