rmqha-client(1)

# NAME

rmqha-client - list and close client connections

# SYNOPSIS

*rmqha client list* [_options_] [_CONNECTION_...]++
*rmqha client close* [_options_] [_CONNECTION_...]

# DESCRIPTION

Both commands use the management API, and cover all vhosts; *close* keeps to a vhost that is given.
The broker updates its figures every five seconds; "?" means
not known. Channels, queues and unacknowledged messages are not known if management statistics are disabled.

# COMMANDS

## list, close

_CONNECTION_ is the client's address and port as *list* shows it (10.0.0.5:41234), the broker's full name of the
connection, or the name that the client gave it. Several connections can have the same client name; all of them are
then chosen. A connection must meet all the conditions that are given.

*--of-user* _USER_
	@help. The option *--user* is for the login of rmqha itself.

*--queue* _QUEUE_
	@help, in the vhost of *--vhost*.

*--only-vhost* _VHOST_
	@help. *--vhost* alone does not limit *list*.

*--idle-for* _DURATION_
	Only the connections that have carried nothing but heartbeats for this long, and hold no unacknowledged or uncommitted
	message. *close*
	keeps those that have a consumer, unless _CONNECTION_ or *--queue* names them: it may be the worker of a quiet queue.
	The broker does not list consumers of direct reply-to, so choose a time that is longer than your slowest call.
	It exits with 0 if none is idle, and checks again after its question.

	The idle time is a lower bound, to 5 seconds in the first minute and to a minute after that. It misses activity of the
	last 5 seconds. It is known only for AMQP 0-9-1 and, for a connection without channels, only up to 59 minutes ("59m+").
	Connections for which it is not known are left out, with a warning.

## list

Lists connections, those with the most unacknowledged messages first. The user needs the tag _monitoring_ to see the
connections of others. JSON also has the node, protocol and state of each connection, its channels and its consumers.

TRAFFIC is the bytes in both directions since the client connected. Among more than 1,000 connections, IDLE is "?" unless
*--idle-for*, *--sort* or *--columns* asks for it.

*--consumers*
	@help. STATE is _waiting_ behind a single active consumer.

*--sort* _unacked|channels|consumers|age|idle|traffic|client|name|user|vhost_
	@help.

*--reverse*
	@help.

*--columns* _A,B_
	@help.

*--no-headers*
	@help. See *LISTS* in *rmqha*(1).

## close

Shows the connections, asks, closes them, and waits until the broker no longer lists them (*--deadline*, 1m). Without a
terminal it needs *--yes*; with *--dry-run* it closes nothing. Closing the connections of other users needs the tag
_administrator_. A user without the tag _monitoring_ sees only its own: unless *--of-user* names that user, the exit code is 77 if
none matches, also with *--if-exists*, and 3 if others may have stayed open.

The broker requeues all unacknowledged messages, so work that was in progress may be done twice. In a quorum queue this
counts as a delivery, and a message that is at its delivery limit is dead-lettered or dropped. Most clients reconnect by
themselves.

*close* names the exclusive and auto-delete queues that would go, and closes nothing if that would lose messages: see *OTHER CLIENTS' MESSAGES* in *rmqha*(1). Only the node of a connection reports it as the owner of a queue; if
that node cannot be asked, the queue "may" be deleted.

*--force*
	@help.

*--if-exists*
	@help.

*--accept* _KEY_
	@help.

*--all-vhosts*
	@help.

# EXIT STATUS

*0*
	The connections were listed, or are closed.

*1*
	No such connection or queue. *close*: none matches, closing would delete messages, or you declined.

*3*
	*list*: the user may see only its own connections.

*75*
	*close*: the broker still lists a connection at the deadline.

*77*
	The user lacks a tag or a permission.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Find out who holds the messages of a queue, and have them redelivered:

```
rmqha client list --queue orders
rmqha client close 10.0.0.5:41234
```

Disconnect an application whose password has been changed:

	*rmqha client close --of-user shop --yes*

# SEE ALSO

*rmqha*(1), *rmqha-queue*(1), *rmqha-monitor*(1)
