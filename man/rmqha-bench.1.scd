rmqha-bench(1)

# NAME

rmqha-bench - measure throughput, latency and losses under load

# SYNOPSIS

*rmqha bench run* [_options_]++
*rmqha bench compare* [_options_]++
*rmqha bench replication* [_options_]++
*rmqha bench stress* [_options_]++
*rmqha bench connections* [_options_]++
*rmqha bench report* [_options_] _FILE_...++
*rmqha bench agent* [_options_]

# DESCRIPTION

Publishes and consumes messages, and measures the rate, the latency, and the outcome of each message.

*Latency* is measured from the time at which a message should have been sent. With *--rate*, that time comes from a
fixed schedule. If the broker freezes for two seconds, the messages due in that time count with their full delay.
Without a rate, the broker slows down the producers, as with most programs, and only messages in flight show the
delay.

*Losses.* Each message carries its producer, number and time in the first 16 bytes of its body. These identify lost,
duplicated and reordered messages, including during the warm-up. Nothing is sent again: messages that are unconfirmed
when a connection is lost are reported as in doubt. A message that was not received counts as lost only if its queue is
seen not to hold it, neither ready nor unacknowledged; this takes the management API.

*Connections* are spread over all nodes by *--strategy* (_health\_based_ means _round\_robin_ here). Lost connections
are reopened at once, on another node if needed, and the run continues. If a queue is deleted, the run continues
without that queue's consumers.

# COMMANDS

## run

Runs one load, and shows rates, latencies, the longest gaps without a confirm or delivery, the outcome of all
messages, the client's resource use, and what limited the rate: the requested rate, the broker, an alarm, a small
confirm window, or the client itself.

Ctrl-C ends the run early and shows the results so far. A second Ctrl-C exits at once and leaves the temporary queues
behind (their names begin with _rmqha.bench._).

*-t*, *--queue-type* _quorum|classic|mirrored|stream_
	@help. Mirrored queues are classic queues with a policy that
	mirrors them to all nodes; this requires the tag _policymaker_.

*-w*, *--window* _N_
	@help. When the window is full, the producer waits until half of it is free.

*--no-confirm*
	@help.

*-x*, *--producers* _N_
	@help.

*--consumers* _N_
	@help. Each consumer reads one queue; each consumer of a stream reads all messages.

*-s*, *--size* _SIZE_
	@help. The minimum is 16.

*-r*, *--rate* _RATE_
	@help.

*--producer-rate* _RATE_
	@help.

*--ramp* _DURATION_
	@help.

*--transient-messages*
	@help.

*--mandatory*
	@help. Returned messages are counted.

*--ack* _N_
	@help.

*--no-ack*
	@help.

*--prefetch* _N_
	@help.

*--queues* _N_
	@help. The queues are created on the nodes in turn, by *--strategy*. Each producer and consumer uses one queue.

*--queue* _QUEUE_
	@help A queue is in use if it has ready messages or consumers. Then rmqha asks first, because the queue's own consumers
	get test messages. After a yes at the terminal, or with *--accept foreign-messages*, messages from other publishers are
	consumed and discarded. Otherwise such a message is not acknowledged, so it stays in the queue, and it ends the run with
	exit code 1. *--no-ack* cannot leave a message in the queue, and so always asks. For a stream, add *-t stream*.

*--accept* _KEY_
	@help.

*--transient*
	@help.

*--in-turn*
	@help.

*-d*, *--duration* _DURATION_
	@help.

*--count* _N_
	@help. There is no warm-up then.

*--warm-up* _DURATION_
	@help.

*--drain* _DURATION_
	@help. The wait also ends if there is no confirm or delivery for a quarter of this time. Remaining messages are
	reported as left in the queues.

*--threads* _N_
	@help. One is enough for several million messages per
	second. Each queue is read by one thread.

*--agents* _N_
	@help. See *agent*.

*--group* _NAME_
	@help.

*--wait* _DURATION_
	@help. At most 30m.

*--assert* _CONDITION_
	@help. See
	*METRICS*.

*--baseline* _FILE_
	@help.

*--tolerance* _PERCENT_
	@help.

*--csv* _FILE_
	@help. If writing fails during the run, the result is still shown, and the exit code is 69.

*--report* _FILE_
	@help. See *report*.

## compare

Compares queue types, confirm windows or clusters under the same load. If you vary more than one of these, all
combinations are compared. The candidates take turns, and each round starts with a different one, so that other
activity on the machine affects them equally.

The result shows the median of all rounds with the lowest and highest value. Two candidates are reported as different
only if the lowest result of one is above the highest result of the other. The odds of that happening by chance are 1
in 10 with 3 rounds, and 1 in 126 with 5. Fewer than 3 rounds give no conclusion.

The load has the same options as *run*. Ctrl-C ends the comparison and shows the completed rounds.

*-t*, *--queue-types* _TYPE_
	@help.

*-w*, *--windows* _N_
	@help.

*--contexts* _CONTEXT_
	@help.

*--rounds* _N_
	@help.

*--report* _FILE_
	@help. See *report*.

## replication

Measures how long a new replica takes to catch up: it fills a queue that has a single replica, and adds a second
replica on another node. A replaced node has to do the same for each of its queues. Each round uses a new queue, which
is deleted afterwards, even if you interrupt the command.

A new member of a quorum queue reads the leader's log from the beginning. In the freshly filled queue, this log
contains every message. A queue that has been consumed from has a snapshot instead, and is copied faster. A mirror (up
to RabbitMQ 3.13) copies the existing messages.

The measurement ends when the broker reports that the replica has caught up, and is accurate to about 10 ms. RabbitMQ
up to 3.12 does not report this for quorum queues. On those versions, rmqha publishes messages one by one and reports
the longest wait for a confirm, because a message is confirmed only when both members have it. These versions also
need RabbitMQ's own tools to add a member: see *--runner-kind* in *rmqha*(1).

Publishing blocks while a mirror is being synchronised. Up to RabbitMQ 3.12, it also blocks while a quorum queue's
second member catches up.

Adding a mirror requires the tag _policymaker_; adding a member requires the tag _administrator_.

*-t*, *--queue-type* _quorum|mirrored_
	@help. For
	_mirrored_, the vhost must not have a policy that mirrors new queues.

*--depth* _N_
	@help.

*-s*, *--size* _SIZE_
	@help.

*--rounds* _N_
	@help. The output shows each round, and which one had the median time.

## stress

Runs a long load, and measures memory and open files of this client and every node every five seconds. It
shows the median of the first and last quarter, the growth between them, and the peak. Caches and logs of a
broker grow for some minutes before they level off.

With *--fault*, it injects faults into random nodes, one at a time, as *rmqha failover drill* does, and repairs each
node afterwards. It asks first, unless the cluster was created by *rmqha cluster up*. No fault is injected while a
node is already down. If that node does not come back, no further faults are injected. If the load ends before the first fault, the run fails.

Faults go only to nodes where they cost no messages of other clients: see *OTHER CLIENTS' MESSAGES* in *rmqha*(1). If
there is no such node later in the run, no further faults are injected.

The last fault is repaired before the remaining messages are read and counted. After Ctrl-C, rmqha still waits for
this repair, which can take minutes. A second Ctrl-C leaves the node broken, and prints its name.

The load has the same options as *run*, but lasts 10 minutes by default.

*--fault* _all|kill|pause|stop-app|restart|partition|close-connections|memory-alarm|drain_
	@help. See *rmqha-failover*(1).

*--fault-every* _DURATION_
	@help.

*--fault-hold* _DURATION_
	@help. A pause lasts at most 30s, as in a drill.

*--accept* _KEY_
	@help.

*--assert* _CONDITION_
	@help. See *METRICS*.

*--growth-max* _PERCENT_
	@help. The check also fails if no node reports its memory use; reading it requires the tag _monitoring_.

## connections

Opens many connections, spread over the nodes by *--strategy*, and holds them with heartbeats and one channel each.
Lost connections are reopened at once. Stop a node during the run to see how the other nodes cope with its clients,
and how long it takes until all have reconnected.

It shows the connections of each node, how many were lost, how long opening took (from the first packet to the open
channel), the reasons for failures, and the brokers' memory use before and after opening the connections. Reading
memory use requires the tag _monitoring_; a few connections make no visible difference to a node's total. If the
slowest connection took 1, 3 or 7 seconds to open, this means that a node dropped the first packets because its
backlog was full (RabbitMQ's _tcp\_listen\_options.backlog_).

The command gives up after *--parallel* consecutive attempts have failed on all nodes. Ctrl-C ends the run early and
shows the results so far. Connections are closed properly.

A host has about 28,000 ports for connections to one address (_net.ipv4.ip\_local\_port\_range_). Each
connection needs a file descriptor on both sides: *rmqha* raises its own limit as far as allowed
(_ulimit -Hn_), and warns if nodes may not have enough.

*-c*, *--count* _N_
	@help.

*-r*, *--rate* _N_
	@help.

*--parallel* _N_
	@help.

*-d*, *--hold* _DURATION_
	@help. This time starts once every connection has either opened or failed for good.

*--churn* _N_
	@help.

*--assert* _CONDITION_
	Exit with 1 unless this is true; repeat for more. Examples: _open==1000_; _'rate>500'_ (connections opened per
	second); _'p99<50ms'_, or another latency from *METRICS* (time to open a connection for the first time);
	_lost==0_; _failed==0_ (failed attempts); _missing==0_ (connections lost and not reopened);
	_'longest\_missing<5s'_ (time until all were open again).

## report

Creates an HTML report: rates and latencies over time, latency by percentile, and tables of all values.
Several results, or a comparison, are shown side by side. The report is a single file that loads nothing from
elsewhere.

_FILE_ is the output of *rmqha bench run --format json* or *rmqha bench compare --format json*.

*-o*, *--output* _FILE_
	@help.

## agent

Waits for a *bench run --agents* on any host, takes a share of its load, then waits for the next one, until it is
stopped. Agents and the run communicate only through the cluster, by queues whose names begin with _rmqha.bench._.
They must use the same vhost and the same version of rmqha; each has its own settings and login. *--deadline* limits
only the first connection to the cluster.

A run takes the agents that have waited longest. Producers, rate and queues are divided evenly. Each queue is read by
one agent, so that lost, duplicated and reordered messages can be detected. All agents start together, once all their
connections are open. The results are combined; CPU time is the total.

If a message is published on one host and consumed on another, its latency depends on the clocks of both hosts. The
clocks are compared before and after the run, by round trips through the cluster. The result contains the possible
error (_clock\_error\_ms_), and the table shows it if it is significant. With a queue for each producer, or as many
queues as agents, each agent reads its own messages, and there is no such error.

An agent whose login is refused for 15 seconds, as after a password change, exits with 77. It keeps running through
all other errors.

If an agent is stopped during a run, or silent for about 20 seconds, the run ends. The result then covers the
other agents, and *bench run* exits with 3. Messages in queues that only the lost agent read count as
_unreachable_. On RabbitMQ 3.8, the loss of a node can end the run too. A run that is stopped releases its
agents.

*--group* _NAME_
	@help. Use groups to share a cluster with others who run
	benchmarks.

*--once*
	@help.

# METRICS

*--assert* compares one of the metrics below with a number, by *<*, *<=*, *>*, *>=*, *==* or *!=*. If a run did not
measure a metric, the condition is false. For example:

	*rmqha bench run --rate 5000 --assert 'p99<20ms' --assert lost==0*

*p50*, *p99*, *p99.9*, any other percentile, *min*, *mean*, *max*
	Latency, with a unit: 500us, 20ms, 1.5s. It is measured up to the delivery or, if there are no consumers, up to
	the confirm. *confirm.p99* and *consume.p99* choose one of the two explicitly; *delay.p99* is how late messages
	were published.

*rate*, *publish\_rate*, *consume\_rate*
	Messages per second, as whole numbers: 20000, 20k, 1.5M. _rate_ counts confirmed messages. Without confirms it
	counts published messages, and without producers it counts consumed messages. *knee* is the rate up to which the
	cluster kept up with a growing rate (*--ramp*), or the full rate if it always did.

*published*, *confirmed*, *nacked*, *returned*, *consumed*
	Messages after the warm-up.

*lost*, *duplicated*, *reordered*, *in\_doubt*, *left*, *unreachable*
	These cover all messages, including the warm-up. _lost_: neither delivered nor left in a queue. _duplicated_:
	delivered more than once, also if marked as redelivered. _reordered_: delivered after a later message. _in\_doubt_: in flight when a connection
	was lost. _left_: still in a queue, ready or unacknowledged. _unreachable_: missing from a queue that could not be
	counted at the end. If any message is
	unreachable, _lost_ is unknown.

*publish\_gap*, *consume\_gap*
	Longest time without a confirm or delivery while one was expected. If messages are left in the queues, the last
	gap lasts until the end of the run.

*reconnects*, *cores*, *cpu\_per\_million*
	Reopened connections; CPU cores used by the client; its CPU time per million messages published or consumed.

# FOR USERS OF PERFTEST

[[ *PerfTest*
:[ *rmqha bench run*
|  -x, --producers; --consumers
:  The same; *-y* is short for *--yes*
|  -s, --size; -vs, --variable-size
:  *--size*: one size, several in turn, or a range
|  -r, --rate; -P, --publishing-interval
:  *--producer-rate*; *--rate* is the total of all producers
|  -vr, --variable-rate
:  *--rate* _A..B_ with *--ramp*
|  -c, --confirm
:  *--window*, on by default; *--no-confirm* is the same as PerfTest without *-c*
|  -ct, --confirm-timeout
:  None: see the latency and the longest gap
|  -a, --autoack; -A, --multi-ack-every
:  *--no-ack*; *--ack*
|  -q, --qos; -Q, --global-qos
:  *--prefetch*
|  -f, --flag persistent or mandatory
:  Persistent unless *--transient-messages*; *--mandatory*
|  -u, --queue; -p, --predeclared
:  *--queue* _NAME_, which must exist
|  -qp, --queue-pattern; -qpf; -qpt; -qf, --queue-file
:  *--queue* _NAME-%d_ *--queues* _N_
|  -qq, --quorum-queue; -sq, --stream-queue
:  *--queue-type*
|  -qa, --queue-args; -mlb; -smssb; -ma; -ll, --leader-locator
:  *rmqha queue declare* with its options, then *--queue*
|  -ad, --auto-delete; -E, --exclusive
:  None: the queues are deleted after the run
|  -z, --time
:  *--duration*, 10 seconds by default
|  -C, --pmessages; -D, --cmessages; -ew, --exit-when
:  *--count*, for all producers together; it waits for the consumers
|  -st, --shutdown-timeout
:  *--drain*
|  -h, --uri; -H, --uris
:  *--uri*, *--node*, *--context*
|  -b, --heartbeat; -se, --sasl-external; -udsc; -sni
:  *--heartbeat*; *--cert* and *--key*; *--tls*; *--server-name*
|  -cri, --connection-recovery-interval; -dcr
:  Connections are reopened at once; to fail instead, *--assert* _reconnects==0_
|  -o, --output-file; -mf, --metrics-format; -i, --interval
:  *--csv*, a line per second; *--format* _json_; *--report*
|  -d, --id; -env, --environment-variables
:  None; every option has a variable: see *rmqha*(1)
|  -S; -csd; -prsd; -sst; -sul
:  None: publishing starts when all connections are open
|  -niot; -niotp; -hst; -ctp; -pst
:  *--threads*
|  -e, --exchange; -t, --type; -k, --routing-key; -K; -rkcs; -sb
:  None: messages go directly to the queues
|  -B, --body; -jb, --json-body; -bfc; -bc; -T; -mp, --message-properties
:  None: use *rmqha publish* for given bodies and properties
|  -L, --consumer-latency; -vl; -R, --consumer-rate; -na, --nack; -re; -po; -pi; -ca
:  None: consumers read as fast as they can
|  -X; -Y, channels of a connection; -m, -n, transactions; -M, --framemax
:  None: each connection has one channel
|  -ms, --use-millis; -sco; -em, --exposed-metrics; -mh
:  None
|  -ei, --expected-instances; -isn; -ist
:  *--agents*; *--group*; *--wait*

# EXIT STATUS

*0*
	The run is complete, and all assertions are true.

*1*
	An assertion is false, or the result is worse than the baseline. Without an assertion about _lost_, *run* and *stress*
	assert _lost==0_. Also: you declined, a message of another publisher
	ended the run, or a fault would lose other clients' messages.

*3*
	*run*: an agent was lost. *connections*: some connections failed, or were lost and not reopened. *stress*: fault
	injection had to stop before the load ended.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Measure the rate at which latency rises:

	*rmqha bench run --rate 0..50000 --ramp 60s --csv ramp.csv*

Keep a steady load during a rolling restart, and check that nothing is lost:

	*rmqha bench run -x 4 --consumers 4 --queues 4 --rate 8000 -d 10m --assert lost==0*

Break a node every minute for an hour, and check that nothing is lost:

	*rmqha bench stress --fault all -d 1h --rate 2000 --assert lost==0*

Measure the cost of ten thousand connections, and how long they take to come back after a node failure:

	*rmqha bench connections -c 10000 --hold 2m*

# SEE ALSO

*rmqha*(1), *rmqha-failover*(1), *rmqha-publish*(1), *rmqha-consume*(1)
