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

Publishes and consumes messages, and measures the rate, the latency, and what became of each message.

*Latency* counts from the time a message was due. With *--rate*, this is its place in the schedule. If the
broker freezes for two seconds, the messages due in that time count with their full delay. Without a rate, the
broker slows down the producers, as with most programs, and only messages in flight show the delay.

*Losses.* Each message carries its producer, number and time in the first 16 bytes of its body. Lost,
duplicated and reordered messages are found by these, including those of the warm-up. Nothing is sent again:
messages without a confirm after a lost connection are reported as in doubt.

*Connections* are spread over all nodes by *--strategy* (_health\_based_ means _round\_robin_ here). Lost
connections are reopened at once, on another node if needed, and the run continues. If a queue is deleted, it
continues without its consumers.

# COMMANDS

## run

Runs one load, and shows rates, latencies, the longest gaps without a confirm or delivery, what became of all
messages, the cost for the client, and what limited the rate: the requested rate, the broker, an alarm, a
small confirm window, or the client itself.

Ctrl-C ends the run early and shows the results so far. A second one ends it at once and leaves its queues
behind (their names begin with _rmqha.bench._).

*-t*, *--queue-type* _quorum|classic|mirrored|stream_
	@help. Mirrored queues are classic queues with a policy that
	mirrors them to all nodes; this requires the tag _policymaker_.

*-w*, *--window* _N_
	@help. When it is full, the producer waits until
	half of it is free.

*--no-confirm*
	@help.

*-x*, *--producers* _N_
	@help.

*-y*, *--consumers* _N_
	@help. Each reads one queue; each consumer of a stream reads all messages.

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
	@help. They are counted.

*--ack* _N_
	@help.

*--no-ack*
	@help.

*--prefetch* _N_
	@help.

*--queues* _N_
	@help. They are created on the nodes
	in turn, by *--strategy*. Each producer and consumer uses one queue.

*--queue* _QUEUE_
	@help Messages of others in it are
	consumed and ignored. For a stream, add *-t stream*.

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
	@help. It also ends
	after a quarter of this time without a confirm or delivery. Remaining messages are reported as left in
	the queues.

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
	*FIGURES*.

*--baseline* _FILE_
	@help.

*--tolerance* _PERCENT_
	@help.

*--csv* _FILE_
	@help. If this fails during the run, the result is still
	shown, and the exit code is 69.

*--report* _FILE_
	@help. See *report*.

## compare

Compares queue types, confirm windows or clusters under the same load. Several kinds are compared in all
combinations. The candidates take turns, and each round starts with another one, so that other activity on the
machine affects all alike.

The result shows the median of all rounds with the lowest and highest value. Two candidates are called
different only if all rounds of one are above all of the other. By chance, this happens once in 10 times with
3 rounds, and once in 126 with 5. Fewer than 3 rounds give no conclusion.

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

Measures how long a new replica takes to catch up: it fills a queue with a single copy and adds a second one
on another node. This is what a replaced node needs for each of its queues. Each round uses a new queue, which
is deleted afterwards, even when interrupted.

A new member of a quorum queue reads the leader's log from the beginning. After filling, this log contains
every message. A queue that has been consumed from has a snapshot instead, and is copied faster. A mirror (up
to RabbitMQ 3.13) copies the existing messages.

The time ends when the broker reports that the replica has everything, accurate to about 10 ms. RabbitMQ up to
3.12 does not report this for quorum queues. There, messages are published one by one, and the longest wait
for a confirm is the result, because nothing is confirmed before both members have it. These versions also
need RabbitMQ's own tools to add a member: see *--runner-kind* in *rmqha*(1).

A queue accepts no messages while a mirror is synchronised nor, up to RabbitMQ 3.12, while the second of two
members catches up.

Mirrors require the tag _policymaker_, members the tag _administrator_.

*-t*, *--queue-type* _quorum|mirrored_
	@help. For
	_mirrored_, the vhost must not have a policy that mirrors new queues.

*--depth* _N_
	@help.

*-s*, *--size* _SIZE_
	@help.

*--rounds* _N_
	@help. Each run is shown, and the one with the median time.

## stress

Runs a long load, and measures memory and open files of this client and every node every five seconds. It
shows the median of the first and last quarter, the growth between them, and the peak. Caches and logs of a
broker grow for some minutes before they level off.

With *--fault*, random nodes are broken, one at a time, as by *rmqha failover drill*, and repaired. It asks
first, unless the cluster was made by *rmqha cluster up*. Nothing is broken while another node is missing; if
that lasts, there are no more faults, and the exit code is 3. A load that ends before the first fault has
failed. The last fault is repaired before the remaining messages are read and counted. Ctrl-C waits for this
too, which can take minutes; a second one leaves the node broken, and names it.

The load has the same options as *run*, but lasts 10 minutes by default.

*--fault* _all|kill|pause|stop-app|restart|partition|close-connections|memory-alarm|drain_
	@help. See *rmqha-failover*(1).

*--fault-every* _DURATION_
	@help.

*--fault-hold* _DURATION_
	@help. A pause lasts at most 30s, because the other nodes would
	otherwise give up the node.

*--assert* _CONDITION_
	@help. See *FIGURES*.

*--growth-max* _PERCENT_
	@help. It also fails if the
	memory of no node is known, which requires the tag _monitoring_.

## connections

Opens many connections, spread over the nodes by *--strategy*, and holds them with heartbeats and one channel
each. Lost connections are reopened at once. Stop a node meanwhile to see how its clients affect the other
nodes, and how long it takes until all are connected again.

It shows the connections of each node, how many were lost, how long opening took (from the first packet to the
open channel), the reasons for failures, and the memory of the brokers before and with the connections. Memory
requires the tag _monitoring_; a few connections do not show in the total memory of a node. A maximum of 1, 3
or 7 seconds means that a node dropped the first packets because its backlog was full (RabbitMQ's
_tcp\_listen\_options.backlog_).

It gives up when as many attempts in a row as run in parallel find no node that accepts a connection. Ctrl-C
ends it early and shows the results so far. Connections are closed properly.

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
	@help. The time starts when each connection is open
	or given up.

*--churn* _N_
	@help.

*--assert* _CONDITION_
	Exit with 1 unless this is true; repeat for more. _open==1000_; _'rate>500'_, connections opened per
	second; _'p99<50ms'_ or another latency of *FIGURES*, the time to open a connection at first;
	_lost==0_; _failed==0_, attempts; _missing==0_, lost and not reopened; _'longest\_missing<5s'_, until
	all were open again.

## report

Creates an HTML report: rates and latencies over time, latency by percentile, and tables of all values.
Several results, or a comparison, are shown side by side. The report is a single file that loads nothing from
elsewhere.

_FILE_ is the output of *rmqha bench run --format json* or *rmqha bench compare --format json*.

*-o*, *--output* _FILE_
	@help.

## agent

Waits for a *bench run --agents* on any host, takes a share of its load, then waits for the next one, until it
is stopped. Agents and the run communicate only through the cluster, by queues whose names begin with
_rmqha.bench._. They connect to the same vhost, each with its own settings and login, and must be of the same
release. *--deadline* limits only the first connection to the cluster.

A run takes the agents that have waited longest. Producers, rate and queues are divided evenly. Each queue is
read by one agent, so that lost, duplicated and reordered messages are known. All agents start together, once
all their connections are open. The results are combined; CPU time is the total.

If a message is published on one host and consumed on another, its latency depends on their clocks. These are
compared before and after the run, by round trips through the cluster. The result contains the possible error
(_clock\_error\_ms_), and the page shows it if it matters. With a queue for each producer, or as many queues
as agents, each agent reads its own messages, and there is no such error.

An agent whose login is refused for 15 seconds, as after a password change, ends with exit code 77. It
survives all other problems.

If an agent is stopped during a run, or silent for about 20 seconds, the run ends. The result then covers the
other agents, and *bench run* exits with 3. Messages in queues that only the lost agent read count as
_unreachable_. On RabbitMQ 3.8, the loss of a node can end the run too. A run that is stopped releases its
agents.

*--group* _NAME_
	@help. Use groups to share a cluster with others who run
	benchmarks.

*--once*
	@help.

# FIGURES

*--assert* compares these with a number, by *<*, *<=*, *>*, *>=*, *==* or *!=*. If a run did not measure a
figure, the condition is false. For example:

	*rmqha bench run --rate 5000 --assert 'p99<20ms' --assert lost==0*

*p50*, *p99*, *p99.9*, any other percentile, *min*, *mean*, *max*
	Latency, with a unit: 500us, 20ms, 1.5s. It ends when the message is delivered or, without consumers,
	confirmed. *confirm.p99* and *consume.p99* select one of these; *delay.p99* is how late messages were
	published.

*rate*, *publish\_rate*, *consume\_rate*
	Messages per second, as whole numbers: 20000, 20k, 1.5M. _rate_ counts confirmed messages; without
	confirms, published ones; without producers, consumed ones. *knee* is the rate up to which the cluster
	kept up with a growing rate (*--ramp*), or the full rate if it always did.

*published*, *confirmed*, *nacked*, *returned*, *consumed*
	Messages after the warm-up.

*lost*, *duplicated*, *reordered*, *in\_doubt*, *left*, *unreachable*
	Of all messages: neither delivered nor left in a queue; delivered more than once; delivered after a
	later one; in flight when a connection was lost; still in a queue; in a queue that was unavailable at
	the end. If any are unreachable, _lost_ is not known.

*publish\_gap*, *consume\_gap*
	Longest time without a confirm or delivery while some were due; to the very end if messages are left
	in the queues.

*reconnects*, *cores*, *cpu\_per\_million*
	Reopened connections; CPU cores used by the client; its CPU time per million messages published or consumed.

# FOR USERS OF PERFTEST

[[ *PerfTest*
:[ *rmqha bench run*
|  -x, --producers; -y, --consumers
:  The same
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
	An assertion is false, or the result is worse than the baseline.

*3*
	*run*: an agent was lost. *connections*: some connections failed, or were lost and not reopened.
	*stress*: the faults ended before the load.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Measure the rate at which latency rises:

	*rmqha bench run --rate 0..50000 --ramp 60s --csv ramp.csv*

Keep a steady load during a rolling restart, and check that nothing is lost:

	*rmqha bench run -x 4 -y 4 --queues 4 --rate 8000 -d 10m --assert lost==0*

Break a node every minute for an hour, and check that nothing is lost:

	*rmqha bench stress --fault all -d 1h --rate 2000 --assert lost==0*

Share a load among three hosts that each run *rmqha bench agent*:

	*rmqha bench run --agents 3 -x 12 -y 12 --queues 12*

Measure the cost of ten thousand connections, and how long they take to come back after a node failure:

	*rmqha bench connections -c 10000 --hold 2m*

# SEE ALSO

*rmqha*(1), *rmqha-failover*(1), *rmqha-publish*(1), *rmqha-consume*(1)
