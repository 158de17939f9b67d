rmqha-connect(1)

# NAME

rmqha-connect - connect to the cluster, and show which node was chosen and why

# SYNOPSIS

*rmqha connect* [_options_]

# DESCRIPTION

Chooses a node by the *--strategy*, connects, logs in, and shows the node, why it was chosen, how long each
step took (DNS, TCP, TLS, login), and what the server reports about itself. If a node does not answer, the
next one is tried, as with every command; *--verbose* shows such failures.

*--all* tries all nodes at once. A node that does not answer only delays its own row.

*--count* shows how connections are spread over the nodes. See *STRATEGIES* in *rmqha*(1).

*--pool* opens a number of connections, keeps them open with heartbeats, and replaces lost ones. To replace a
connection, it tries the nodes in the order of the strategy, for *--connection-attempts* rounds (0: forever), with
growing pauses between rounds. Each event is a line with the time, the event (_opened_, _lost_, _replaced_, _given
up_), the number of the connection, its node, and the reason. At the end, a table shows the connections of each node
and the longest period during which the pool was not full. With *--format ndjson*, each event is a line of JSON, and
so is the final summary. With *--format json*, everything is printed as one document at the end. Resource alarms are
not shown, because the broker reports them only to publishers.

rmqha stops replacing connections when all nodes refuse the login (credentials or vhost), when the vhost is deleted,
or when a connection has used up its attempts and no other connection is open. Connections that are still open are
kept.

RabbitMQ's tools show the connections as "rmqha connect on HOST (pid PID)".

# OPTIONS

*--all*
	@help.

*--count* _N_
	@help.

*--print* _uri|node_
	@help.

*--pool* _N_
	@help.

*--hold* _DURATION_
	@help. With *--connection-attempts 0*, this time starts even if the pool is not full, as soon as some connections
	are open and no node accepts any more.

# EXIT STATUS

*0*
	Connected. *--all*: to every node. *--pool*: all connections were open at the end.

*3*
	*--all*, *--count*: some attempts failed. *--pool*: some connections were not open at the end. If all failed, the
	exit code is that of the cause instead.

*129*, *130*, *143*
	*--pool*: interrupted; all connections were closed properly.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Show which node the strategy chooses:

	*rmqha connect*

Show each node's answer:

	*rmqha connect --all*

Pass a node that answers to another tool:

	*u=$(rmqha connect --print uri); amqp-get --url="${u/@/:$PASS@}" -q jobs*

# SEE ALSO

*rmqha*(1), *rmqha-monitor*(1)
