rmqha-site(1)

# NAME

rmqha-site - keep a warm standby at a second site, and switch to it

# SYNOPSIS

*rmqha site plan*|*setup* *--active* _CONTEXT_ *--standby* _CONTEXT_ [_options_]++
*rmqha site status*|*run* *--active* _CONTEXT_ *--standby* _CONTEXT_ [_options_]++
*rmqha site switch* *--active* _CONTEXT_ *--standby* _CONTEXT_ [*--disaster*] [_options_]++
*rmqha site rejoin*|*remove* *--active* _CONTEXT_ *--standby* _CONTEXT_ [_options_]

# DESCRIPTION

Two separate clusters form a pair. The _active_ site serves the clients. The _standby_ has the same definitions, admits no
clients, and receives a copy of each message over exchange federation. Copying is asynchronous: a publisher confirm does
not mean that the standby has the message.

Both sites need RabbitMQ 3.13.1 or later, with the plugins rabbitmq_federation and rabbitmq_federation_management on
every node, and management statistics. Their versions may differ.
Each context needs an administrator with all permissions in the covered vhosts, and
no application may share that login. A cluster can be in one pair.

*--active* _CONTEXT_
	The site that serves the clients.

*--standby* _CONTEXT_
	The site that keeps the copies.

The brokers keep the state of the pair, so the commands work from any host. *status*, *run*, *rejoin* and *remove* take the
roles from there, and need no change after a switch.

## How messages are copied

Each covered queue has its own federation link. An exchange with the same bindings as the queue feeds a _buffer_, a quorum
queue at the active site. The link empties the buffer into a _copy queue_ at the standby, named rmqha.site.copy._QUEUE_. The
applications' own queues at the standby stay empty until a switch. The links of the other direction are always in place.

So a copy is made however the message was routed: through other exchanges, an alternate exchange, or as a dead letter. No
length limit or TTL of a queue applies to its copies.

Each message is written once more at the active site, and its confirm waits for the buffer too. A message for three queues
crosses the line three times. While the standby is unreachable, buffers grow without a limit.

When a queue is deleted, the broker removes its link's bindings with it. A binding that is deleted alone keeps its twin until the next
round of *run*, or the next *setup*. Meanwhile its messages still count as routed: they are not returned, and do not go to an alternate
exchange. In both cases the copies may be all that is left of some messages. *run* and *setup* keep them in rmqha.site.unrouted._QUEUE_
at the standby, and *status* reports them until you move or purge them.

The links of each vhost log in as a user of their own, rmqha.site.link._HASH_, which may read only that vhost's copies. Its password is
in the vhost's federation upstream, where the vhost's policymakers can see it.

Each covered queue takes two connections at each site, and one or two more for *run*. It adds two or three quorum queues at each site.
*plan* compares that with the limits of the vhost. Both sites need the same max_message_size, whose default fell from 128 MiB
to 16 MiB in RabbitMQ 4.0: one message that the standby refuses stops the link of its queue.

All that rmqha declares has "rmqha.site" in its name. Exports and backups leave it out, and *setup apply*, *policy apply* and the
*--pattern* of *queue delete* and *purge* leave it alone. What rmqha's own commands move into a covered queue is copied too.

## What "covered" means

Bindings show what can be copied, and traffic shows what is. *plan* and *status* compare the broker's counters of the last five minutes.
*run* compares counters and lengths all the time, and remembers messages without a copy until the queue has finished with them.
Either takes up to half a minute to notice.
A queue is taken to deliver its oldest messages first: one from before the link that a consumer holds for more than five minutes may go
unnoticed.

*yes*
	All that the broker has counted got a copy, or would get one, and the queue holds no message that is older than this proof.

*unproved*
	Its bindings can be copied, but the broker has counted no publish, or the queue holds more messages than the counters account for.
	The broker counts neither dead letters, nor MQTT, nor local shovels, nor AMQP 1.0 on RabbitMQ 4.

*partly*, *no*
	Some or all of its messages get no copy. The note says why, and what to do.

## What is not covered

*default-exchange*
	Messages that are published or dead-lettered through the default exchange, which cannot be federated. Celery and NestJS
	publish that way, and so do AMQP 1.0 clients that address a queue, and shovels with a _dest-queue_. Publish through a named exchange, or see EXTRA_BCC.

*exchange-type*
	Messages that reach a queue straight from a plugin's exchange, such as x-consistent-hash.

*stream*
	The messages and offsets of streams. The stream itself is declared at the standby.

*queue-type*
	Queues of a type that a plugin adds. They are not declared at the standby.

*transient*
	Queues that are exclusive, auto-delete, not durable or expiring, and those of MQTT and STOMP subscribers. A durable queue that has
	expired at the standby is declared again in a disaster, with its bindings.

*name*
	Queues whose name is longer than 130 bytes, or begins with "rmqha.". All queues of a vhost whose name has characters outside
	Latin-1, because federation links crash there. A queue with such a name is covered: its link and buffer are named after its hash.

Nor are messages that came before *setup* or *run* saw their queue or binding, or what plugins keep outside queues: the retained messages of MQTT, and
those in a delayed-message exchange, whose queues are therefore covered only partly, also with *--extra-bcc*. Shovels, your own federation upstreams, global parameters, rabbitmq.conf, and users without
permissions in the covered vhosts are not copied. At most 500 queues can be covered. Queues and exchanges whose names begin with
"rmqha." or "federation: ", or end in ".before-switch", stay at their site.

Some messages are copied although the queue does not keep them: those that it rejects when it is full, and each round of a retry
loop. A disaster delivers these too.

# COMMANDS

## plan, setup

*plan* shows what is covered and what would change. *setup* shows the same, and then copies vhosts, their users, exchanges,
queues, bindings and policies to the standby. It stores the users' permissions for a switch, and links the sites. It succeeds
once a probe has passed through every link in both directions. A cluster without a name gets its current one for good. That
restarts its own federation links, so *setup* needs *--accept links* if they may have a backlog.

*setup* exits with 3 while a queue that *--vhosts* and *--queues* include holds messages without a copy, unless it is exclusive or
auto-delete. The standby is set up all the same. Run it again once the consumers have taken those messages, or accept the gap.

*run* carries later changes over. For those that need consent, and without *run* for all, run *setup* again. Before it deletes anything
at the standby or revokes a permission there, it asks; without a terminal it then needs *--yes*. A vhost that has clients does not become a standby. To
replace a site that is gone for good, run *setup* with an empty cluster as *--standby*.

Definitions are translated for a newer standby as *setup restore* does. An older standby keeps its mirroring policies.
The applications' queues are declared on one node of the standby; *queue rebalance* there spreads their leaders.

*--vhosts* _PATTERN_
	@help. Other vhosts are left alone at both sites.

*--queues* _PATTERN_
	@help. Other queues are still declared at the standby, and moved by a planned switch.

*--pattern* _PATTERN_
	@help.

*--extra-bcc* _PATTERN_
	@help. See EXTRA_BCC.

*--active-uri* _URI_
	@help. The form is amqp[s]://_HOST_[:_PORT_][?_PARAMETERS_], without login and vhost. It is required if the context uses TLS
	or *--via*. Files in parameters such as cacertfile are those on the nodes of the other site.

*--standby-uri* _URI_
	@help.

*--accept* _KEY_
	@help. _lost-data_ gives up the copies after the finding SITE-DATA-LOST. _standby-in-use_ takes a cluster as the
	standby although it holds messages, or is the only one that admits some user. _only-copies_ deletes copies that may have no
	original and cannot be kept, such as those of a deleted vhost. _backlog_, and the keys under "What is not covered", allow messages without a copy.

## status

Sends a probe through each link, which no application sees, and compares the sites. *--dry-run* sends none.

LAG is the time that the probe took. Without one, it is the age of the oldest message in the buffer, from the broker's
samples of the last ten minutes. BUFFER, MESSAGES and COPIES are the lengths of the buffer, of the queue at the active site,
and of its copy queue. AT RISK is what has no copy at the standby, whether or not its gap is accepted. It counts every vhost
that *--vhosts* matches, also a new one. Lengths are up to five seconds old, so the messages lost and
repeated are estimates. "?" means not known.

*SITE-DOWN*
	A site does not answer, or has been rebuilt.

*SITE-LINK-DOWN*, *SITE-PROBE*
	A link is not running, or is running and delivers no probe.

*SITE-UNFENCED*
	Clients can use the standby.

*SITE-DATA-LOST*
	The active site has its queues, but seems to have lost their messages.

*SITE-SWITCHING*, *SITE-NO-STANDBY*
	A switch is not finished, or a lost site has not rejoined.

These are critical, except for a probe behind a backlog. The following are warnings.

*SITE-LAG*, *SITE-REPEATS*
	A threshold is exceeded.

*SITE-DRIFT*, *SITE-ORPHAN*
	*setup* has something to change that *run* has not carried over, or a buffer is left from an earlier cluster name.

*SITE-SHARED-LOGIN*
	The pair was set up by rmqha 0.6.0 or earlier, with one link user for all vhosts. *setup* replaces it.

*SITE-UNCOVERED*, *SITE-NOT-COPIED*
	A vhost or queue is not covered, or a covered queue holds messages without a copy. An exclusive or auto-delete queue counts only while
	it holds messages; any other also when it is empty.

*SITE-DEFAULT-EXCHANGE*
	Messages came to a queue through the default exchange in the last five minutes, and got no copy.

*SITE-UNROUTED*
	Copies are kept of messages that were in a queue shortly before it was deleted, or came just after a binding was.

*SITE-UNDELIVERED*
	*rejoin* has found messages that the active site never had.

*SITE-STRAY*
	An application's queue at the standby holds messages.

*SITE-NOT-TRIMMED*
	*run* is not running, cannot observe a vhost, or has not completed a round for five minutes.

*SITE-NOT-CHECKED* is UNKNOWN, and names what could not be seen.

*--format* _FORMAT_
	table (default), json, ndjson, nagios or prometheus.

*--textfile* _FILE_
	@help, for the node exporter. The names of the metrics begin with rmqha_site, and each has its help text. What is not
	known has no sample. /usr/share/rmqha/prometheus-rules.yml has alerts.

*--lag-max* _DURATION_
	@help.

*--repeats-max* _N_
	@help.

*--probe-timeout* _DURATION_
	@help.

*--accept* _KEY_
	@help. The keys are under "What is not covered". _backlog_ and _default-exchange_ silence SITE-NOT-COPIED.

## run

Keeps the standby in step, and trims the copies. It runs until it is stopped, or until *--deadline*, and prints a line when its state changes; *--verbose* adds what it trims.
Run it at the standby site, or at both: one instance acts, and the others wait. rmqha-site.service is its systemd unit. Messages
are copied without it, but the copy queues then only grow. After a disaster, it fences the lost site once that answers.

Each round reads the definitions of the active site. Users, passwords and permissions are carried over first; then new and deleted vhosts,
queues, exchanges, bindings and policies, with their links. Changes made at the standby itself are undone within five minutes.

These are left to *setup*, and reported as SITE-DRIFT:

- Deleting or replacing what holds messages at the standby, and a policy for such a queue.
- A vhost in which rmqha's login lacks permissions, or of which the standby has its own.
- What the standby's version treats differently, and so needs *--accept*.
- New links beyond a limit, links with *--extra-bcc*, and deleting the link of a queue that still exists.

*--interval* _DURATION_
	@help.

*--max-hold* _DURATION_
	@help. If a consumer takes longer, and the active site is lost meanwhile, that message is lost with it.

## switch

Makes *--standby* the active site. A planned switch loses nothing:

- It checks for drift, alarms at the standby, queues and links that are down, clients that it cannot fence, and messages that a
  move would alter. Then it asks.
- It _fences_ the old site: it revokes the applications' permissions, and closes their connections.
- It moves the messages of all queues that outlive their clients, covered or not, as *queue move* does. If the new site runs 4.3 or later, only durable
  queues are moved. Scheduled and delayed messages cannot be moved before they are due. If that is more than a minute away, the
  switch is refused; *--accept unreadable-messages* leaves them at the old site.
- It grants the permissions at the new site, and runs *--hook*.
- It moves what did not fit into a queue before, checks that the old site is empty, and discards the old copies.

Clients are out from the fence until the grant, which takes as long as the backlog needs to cross the line. What consumers had not
acknowledged is delivered again.

To continue an interrupted switch, run the same command again, with its hooks; up to 1,000 messages may then arrive twice. To undo
it, or to switch back, swap *--active* and *--standby*. After an undo, the standby has two copies of each moved message until they
are trimmed. *--dry-run* makes the checks, and lists the steps.

Messages keep their body, properties and routing key. They arrive from their own exchange where that leads to the queue alone; see
*queue move* in *rmqha-queue*(1). TTLs and delivery counts start again, and repeats are not marked as redelivered.

The switch is refused if a delay of more than an hour would start again, if messages published over AMQP 1.0 would lose the fields that
0-9-1 lacks, or if they would lose their user-id, which takes the tag impersonator to keep. To find out, it reads up to 100,000 copies of
each queue. Where there are none it reads the queue itself, but not in a dry run, nor near a delivery limit. If a message with such
properties shows only after the fence, the rest of its queue stays, and the switch exits with 3 until you add *--accept*.

*--disaster*
	@help, and refuses *--yes*: with two sites, an outage looks the same as a network partition. It first shows how many messages
	were at risk when *run* last saw the site, the most that can be repeated, and how old the standby's definitions are. Then it moves the
	copies into their queues, grants the permissions as of that time, and runs *--hook*. It alters messages where it has to. Continuing needs no terminal. The standby needs
	a majority of its nodes, and does not need *run*. Classic queues on a node that is down are deleted and declared on another.

*--force*
	@help. rmqha then tries to fence it.

*--fence-hook* _COMMAND_
	@help. Use it to stop clients, or to block a lost site at the load balancer.

*--hook* _COMMAND_
	@help. Both hooks get RMQHA_FROM_SITE and RMQHA_TO_SITE, the names of the contexts, and RMQHA_SWITCH_KIND, which is
	planned or disaster. A hook that fails stops the switch. Hooks may run again when a switch is continued.

*--hook-timeout* _DURATION_
	@help.

*--accept* _KEY_
	@help. _stream_, _queue-type_, _transient_ and _name_ leave the messages of such queues behind, and _delayed-messages_ those in a
	delayed-message exchange. _retained-messages_ leaves what MQTT, x-recent-history and x-lvc keep; a site that has one of these needs it,
	since they cannot be counted. _delay-queue_, _user-id_ and _amqp-1.0_ let messages be
	altered. _broken-links_ starts although a link is down. _links_ leaves shovels and federation upstreams
	behind. _unfenced-clients_ starts despite clients that use LDAP, tokens or rmqha's login; the switch only finishes once they are
	gone. _max-length_ and _max-length-bytes_ make room in a full drop-head queue by dropping what it holds, including
	what clients have published since the switch. Without them, the switch stays unfinished until consumers make room, the limit is
	raised, or you purge the queue in which the rest waits.

*--resume*
	@help, in whichever direction it was started.

## rejoin

A lost site comes back with its old permissions. Keep clients away from it until *run* or *rejoin* has fenced it.

*rejoin* fences the site, also in vhosts that the standby never got, and empties its queues. It waits for the _late_
messages in its buffers, and delivers them at the active site. Some of these are repeats: those that had been consumed, and up to
1,000 per queue that a link had sent without recording it. The site is then the standby; *status* shows when it has
caught up, and a planned switch leads back to it. What only the lost site had declared is deleted there by the next *run* or *setup*.

If the lost site had other users, passwords or permissions than the disaster switch has put in force, *rejoin* names them, and exits with 3.
Repeat those changes at the active site, whose definitions now count.

Streams, and other queues that a switch cannot move, keep their messages at the lost site. *rejoin* names them, and exits with 3.

The messages from its other queues end up in one of two queues. A message with its own TTL still expires there.

_QUEUE_.before-switch
	The active site has delivered a copy: one with the same routing key, body, message ID, correlation ID and timestamp. Delete them when
	you no longer need them. After a disaster switch by rmqha 0.6.0 or earlier, all messages of covered queues go here; check those with *queue inspect*.

rmqha.site.undelivered._QUEUE_
	It has not. *rejoin* exits with 3 as long as any wait. A few may be repeats all the same: a killed classic queue can forget
	acknowledgements, and an interrupted switch up to 1,000 deliveries.

*--deliver*
	@help. It declares their queues and vhosts where these are missing, but grants no application access.

*--accept* _KEY_
	@help: _stream_, _queue-type_, _transient_, _name_, _max-length_, _max-length-bytes_, _unreadable-messages_ or _user-id_, as
	for *switch*.

## remove

Asks, and deletes the links, buffers, copies and the state of the pair. The standby keeps its definitions, and stays fenced until you
grant permissions there. If
the standby does not answer, only the active site is cleaned up, which stops its buffers from growing; run it again when the
standby is back.

*--accept* _KEY_
	@help: _only-copies_. Without it, those of a deleted queue or a rebuilt site stop the removal, and unrouted and undelivered queues that hold messages stay.

*--if-exists*
	@help.

# EXTRA_BCC

RabbitMQ has an internal option that passes every message of a queue on to a second queue, however it was routed. With
*--extra-bcc*, rmqha points it at the buffer, in place of the bindings. That covers applications that cannot be changed.

It is no public interface. rmqha allows it on RabbitMQ 3.13 and 4.1 to 4.4, and tries it on a scratch queue first. It lasts through
restarts, a rolling upgrade from 3.13 to 4.2, and the change to Khepri; *cluster upgrade-check* mentions it. Only *rabbitmqctl eval* can
set it, so *plan*, *setup* and *remove* need the host of a node at each site: see the runner options in *rmqha*(1). *status*, *run* and
*switch* do not.

It ends when the queue is deleted and declared again, also by *queue migrate --in-place*. *status* then says so, and *setup* sets it
again. While *setup* changes a queue over, the messages of that second can get two copies. Shovels of the protocol _local_ ignore it.

# TRIMMING

*run* consumes the copies, and leaves them unacknowledged until their originals are known to be finished. If it is killed, or
cut off from either site, the copies stay. It holds up to a million per queue; later ones wait their turn.
Of more than 2,000 it deletes 2,000 at a time.

The length of a queue does not show which messages are finished: a consumer can hold or requeue an old message while it
acknowledges newer ones. So a copy is deleted only in these cases:

- The queue was empty after the message came. Copies then go after 10 to 30 seconds.
- The queue has moved past the message, nothing has been redelivered, and the delivery must have ended: there was a moment
  without unacknowledged messages, or the broker's consumer timeout has passed. That is 30 minutes by default, and RabbitMQ 4.3 has
  it only for quorum queues. There it counts only for consumers that came after *run* saw its current value.
- The queue has a message-ttl, as a delay queue does: it held nothing unacknowledged when the message had expired, and has
  moved past all that was ready then. Copies stay for about twice the TTL.
- With *--max-hold*: the queue has moved past the message, and has had consumers for that long since.

A queue that is never empty and often redelivers is therefore only trimmed with *--max-hold*. In a backlog, progress is measured
against newer messages. So a backlog that nothing is added to keeps its copies until it is worked off, as does one with mixed
priorities, or in a queue that rejects publishes when it is full. Since a message may be requeued behind the backlog, its copy
stays about twice as long as it has waited.

Copies also go when a queue is purged, or a classic queue loses its messages in a restart. The queue rmqha.site.anchor holds one message, which shows that a site still has its
data: without it, nothing is trimmed.

# EXIT STATUS

*status* exits with 0 for OK, 1 for WARNING, 2 for CRITICAL and 3 for UNKNOWN. The other commands:

*0*
	Done, or nothing to do.

*1*
	Refused or declined, and nothing has changed. *plan*: there is something to change.

*3*
	Done in part; run the same command again. *plan*: something is not possible, or needs *--accept*. *setup*: messages have no
	copy. *rejoin*: messages wait for *--deliver*, or a warning names
	access that you have to change, or messages that stay. *remove*: the
	standby does not answer; or the pair is gone, but a queue or extra_bcc stays. *switch*: also when it is finished, but the new site lacks a user.

*69*
	A site does not answer, or another command is changing the pair. Commands wait up to two minutes for *run*.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# SEE ALSO

*rmqha*(1), *rmqha-setup*(1), *rmqha-queue*(1), and the guide /usr/share/doc/rmqha/surviving-the-loss-of-a-site.md
