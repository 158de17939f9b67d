rmqha-cluster(1)

# NAME

rmqha-cluster - form, secure, restart and upgrade clusters, and run one on this machine

# SYNOPSIS

*rmqha cluster up* [_options_]++
*rmqha cluster down* [_options_]++
*rmqha cluster status* [_options_] [_FILE_]++
*rmqha cluster list* [_options_]++
*rmqha cluster kill* [_options_] _NODE..._++
*rmqha cluster pause* [_options_] _NODE..._++
*rmqha cluster resume* [_options_] _NODE..._++
*rmqha cluster stop* [_options_] _NODE..._++
*rmqha cluster restart* [_options_] _NODE..._++
*rmqha cluster ctl* [_options_] _NODE_ [_TOOL..._]++
*rmqha cluster init* _compose|kubernetes|operator|systemd|haproxy|firewall_ [_options_]++
*rmqha cluster secure* [_options_]++
*rmqha cluster form* [_options_] _FILE_++
*rmqha cluster dissolve* [_options_] [_FILE_]++
*rmqha cluster tls init* [_options_] _HOST..._++
*rmqha cluster tls install* [_options_] [_DIR_]++
*rmqha cluster tls check* [_options_]++
*rmqha cluster join* [_options_] _NODE_ *--to* _NODE_++
*rmqha cluster forget* [_options_] _NODE_++
*rmqha cluster upgrade-check* [_options_] *--to* _VERSION_++
*rmqha cluster drain* [_options_] _NODE_++
*rmqha cluster revive* [_options_] _NODE_++
*rmqha cluster rolling-restart* [_options_]++
*rmqha cluster rolling-upgrade* [_options_] *--to* _VERSION_ *--hook* _COMMAND_++
*rmqha cluster enable-flags* [_options_] [_FLAG..._]

# DESCRIPTION

[[ *Task*
:[ *Command*
|  Try something on a real cluster on this machine
:  *up*, *down*, *list*; *kill*, *pause*, *resume*, *stop*, *restart*, *ctl*
|  Deploy a cluster
:  *init* writes deployment files; *form* configures hosts that have RabbitMQ
|  Secure it
:  *secure*, *tls*
|  Change its members
:  *join*, *forget*, *dissolve*
|  Maintain and upgrade it
:  *status*, *drain*, *revive*, *rolling-restart*, *upgrade-check*, *rolling-upgrade*, *enable-flags*

*Local clusters* run on this machine, with several nodes of the installed RabbitMQ server. They have their own ports,
Erlang cookie, epmd and data, and share nothing with another server on the machine. They work as root and as an
ordinary user. Each local cluster is also a context of the same name. If no other context is selected, commands use
the newest local cluster. *up*, *down*, *kill* and the other commands for local clusters act on the cluster named by
*--name*, *--context* or _RMQHA\_CONTEXT_; their default is the cluster called _local_.

*Other clusters* are named by the context or *--node*. *join*, *forget*, *form*, *dissolve*, *drain*, *revive*,
*rolling-restart*, *rolling-upgrade* and *enable-flags* run RabbitMQ's own tools on the nodes' hosts: see *NODE HOSTS*
in *rmqha*(1). With *--dry-run*, they show the commands instead. While they wait, they say for what: on a terminal in a
progress line, otherwise in a note on stderr at least once a minute.

If one of these commands is interrupted, run it again: it finds out from the nodes where it stopped, and continues.
*--resume* looks for the interrupted run in this user's *rmqha failover history*, which also shows what was done. If a node does
not come back, use *rmqha failover recover*.

*join*, *forget*, *rolling-restart* and *rolling-upgrade* end by comparing the queues with those before the first step:
see *QUEUES BEFORE AND AFTER* in *rmqha-failover*(1). If *join* or *form* finds a member that has lost its data, the
cluster forgets it first. The command names the queues that only this node had, asks, and declares them again.

Give a _NODE_ by its name (rabbit@rabbit2, or rabbit2) or its host. In a local cluster, its number is enough.

The guides are _cluster-lifecycle.md_ and _upgrading.md_ in _/usr/share/doc/rmqha_.

# COMMANDS

## up

Starts a real cluster on this machine, and waits until every node accepts clients.
If the cluster is already serving, with the nodes, plugins and version that the options ask for, the command succeeds and changes nothing.

*--name* _NAME_
	@help. The name must not be that of a context in a configuration file.

*--nodes* _N_
	@help.

*--base-port* _N_
	@help.

*--plugins* _A,B_
	@help.

*--tls*
	@help. The other listeners remain. The cluster's _tls_ directory contains the CA (_ca.pem_), the certificate of
	the nodes (_node.pem_, for localhost and 127.0.0.1), and a client certificate (_client.pem_ and _client-key.pem_)
	that can be used to log in without a password: see *EXAMPLES*. This needs the openssl command.

*--conf* _FILE_
	@help, where it overrides earlier settings. Paths in this file are opened by the broker, so with *--chroot* they
	refer to files inside that directory.

*--server* _PATH_
	@help. If there is an _erlang_ directory next to the server's directory, as in a conda environment, the nodes and
	their tools use that Erlang. Otherwise they use the one on the _PATH_.

*--chroot* _DIR_
	@help.

*--wait* _DURATION_
	@help. *--deadline* and _RMQHA\_DEADLINE_ also limit the wait; a deadline in a configuration file does not.

## down

Stops a local cluster and deletes all its data, including what an interrupted *up* has left.

*--name* _NAME_
	@help.

*--all*
	@help. On a terminal, it asks first if one of them has queues or does not answer.

*--if-exists*
	@help.

## status

Shows the members of a cluster, their versions, and where they disagree.

For a local cluster, it shows the processes and ports of the nodes; if none is named and none is called _local_, it
shows that of the current context. For any other cluster, named by *--context* or
*--node*, it queries the management API of each node, and shows the versions of RabbitMQ and Erlang, memory, free disk
space, and how many members each node sees running. It then lists differences between the nodes, and disabled feature
flags. "-" means that a node did not report a value.

A local cluster gets that table of members too, if all nodes accept clients and its context is selected. Its JSON then has
_members_, _feature\_flags\_off_ and _differences_.

_FILE_
	Compare the hosts with this cluster file (see *form*), and change nothing. The output shows the members, plugins
	and settings that the file declares, next to what each host has, and whether each service starts at boot.
	This needs access to the hosts, but no RabbitMQ user.
	Settings are read from the configuration file that *form* wrote on the host, which a node uses only from its
	next start: a node that has not restarted since counts as a difference. Secrets are hidden: see *SECRETS* in *rmqha*(1). JSON has
	_state_ (matches, differs, unknown) and _comparison_; _found_ is null where it is not known.

*--feature-flags*
	@help. This queries the management API of the selected context, also for a local cluster. Up to RabbitMQ 3.10, it
	needs an administrator.

*--name* _NAME_
	@help.

## list

Lists the local clusters of this user.

*--columns* _A,B_
	@help.

*--no-headers*
	@help. See *LISTS* in *rmqha*(1).

## kill, pause, resume, stop, restart

Break and repair nodes of a local cluster, to see how clients react. *kill* sends SIGKILL. *pause* freezes nodes
(SIGSTOP): their ports stay open, but do not answer. *resume* unfreezes them. *stop* shuts nodes down, one after the
other, and kills those that have not ended by the *--deadline*. *restart* restarts nodes, or starts stopped ones.
After an upgrade of the RabbitMQ package within its release series, such as from 3.10.7 to 3.10.8, it starts the new
version. If no server of that series is installed any more, *restart* does not stop any node.

These commands warn of the messages that they lose, but do not ask. If the cluster does not answer within 15 seconds
(2 seconds if a node is paused), they report that the queues could not be checked, and continue.

*--name* _NAME_
	@help.

*--wait* _DURATION_
	*restart*: longest wait until all nodes accept clients (default 3m).

*--no-wait*
	*restart*: do not wait until they accept clients.

## ctl

Runs *rabbitmqctl* or another RabbitMQ tool on a node of a local cluster, by default the first. Give the tool and its
arguments after "--". It uses the terminal, input and
output of this command, and has no time limit unless *--deadline* is given.

*--name* _NAME_
	@help.

## init

Writes the files for deploying a cluster into a directory named after the cluster, and shows what to run next. A
comment explains each setting. If you run it again, it keeps the secrets, because the running cluster uses them, and
refuses to replace files that were changed.

*init compose*
	For Docker Compose: all nodes on one host, for development and tests. It includes _rmqha.toml_, a
	configuration file for this cluster.

*init kubernetes*
	A StatefulSet with everything it needs; it meets the Pod Security Standard _restricted_. Pods are stopped one at a
	time, and only if all queues stay available without that node. It includes _rmqha.toml_, for use where the pods'
	names resolve. With *--monitor-image*, a new cluster of RabbitMQ 3.12 or later gets the user _monitor_, which can
	only observe; otherwise the monitor logs in as _admin_.

	For Compose and Kubernetes, *--runner-context* names the context of docker or kubectl in _rmqha.toml_.
	Without it, one of the printed commands sets the current one.

*init operator*
	A RabbitmqCluster for RabbitMQ's Cluster Operator.

*init systemd* _HOST..._
	For hosts with the package rabbitmq-server: the script _install_ turns each host into the node rabbit@_HOST_. Give it
	_HOST_ as an argument where that is not the host's own name. Either all names have a domain, or none. The script refuses a host
	whose RabbitMQ is older than *--release*.

*init haproxy* _HOST..._
	HAProxy in front of the nodes, with the agent checks of *rmqha monitor serve*.

*init firewall* _ADDRESS..._
	Rules for nftables: nodes can reach each other on all RabbitMQ ports, operators can reach the management API and
	metrics, and clients can reach AMQP and the other protocols. Streams replicate over ports 6000 to 6500, so other
	services in that range can only be reached from the nodes; the file says how to narrow it.

*-o*, *--output* _DIR_
	@help.

*--force*
	@help.

*--name* _NAME_
	@help.

*--release* _SERIES_
	@help.

*--plugins* _A,B_
	@help.

*--nodes* _N_
	@help.

*--memory* _SIZE_
	Memory limit of each node (default 4GiB; with systemd, 60% of the host's memory). Publishers are blocked at 60% of
	this limit.

*--disk* _SIZE_
	@help.

*--namespace* _NAME_
	@help.

*--storage-class* _NAME_
	@help.

*--zones* _A,B,C_
	@help. The names are values of the
	label _topology.kubernetes.io/zone_.

*--monitor-image* _IMAGE_
	@help. There is no public image. In the source of rmqha, *scripts/package* makes one, _rmqha:VERSION_, as a file that
	ends in _.oci.tar_. Load it with *docker load -i* _FILE_, then use it on that host or push it to your registry.

*--clients* _ADDRESS,NETWORK_
	@help.

*--operators* _ADDRESS,NETWORK_
	@help.

## form

Forms a cluster of nodes on your own hosts, as described in a file. RabbitMQ must be installed on each host, and
rmqha must be root there, or use sudo. The file is TOML:

```
node = ["rabbit1", "rabbit2", "rabbit3"]

[runner]
user = "admin"
sudo = true

[cluster]
name = "prod"
plugins = ["rabbitmq_management", "rabbitmq_prometheus"]

[settings]
vm_memory_high_watermark.relative = 0.6
disk_free_limit.absolute = "4GB"
```

_node_, _[runner]_ and everything else outside _[cluster]_ and _[settings]_ are the same as in a context: see
*rmqha-context*(1). Without _node_, the nodes of the selected context are used. _[cluster]_ has _name_, _plugins_
and _partition\_handling_ (default *pause\_minority*; RabbitMQ 4.3 and later do not need it). _[settings]_
contains lines of rabbitmq.conf, where $(_KEY_) stands for the value of another key. With *pause\_minority*, a
cluster of two nodes serves no clients while either is down.

For each node, the command

. sets the cluster's Erlang cookie, which is generated for this cluster alone and never shown,
. writes _/etc/rabbitmq/conf.d/90-rmqha.conf_ (or that file where *RABBITMQ\_CONFIG\_FILES* points) with the settings and the list of nodes; with this list, a node that has
  lost its disk can find its cluster again (your own rabbitmq.conf is not changed),
. enables the plugins, and the systemd unit, so that the node starts when its host boots,
. joins the node to the first node, or to the cluster that some of the nodes already form, with the same checks as
  *join*,
. gives quorum queues and streams of all vhosts the members that they lack, as *rmqha failover recover --cluster* does. A plan does
  not show this step.

Each node is restarted after it is configured and before it joins; if the node has queues or does not answer, the command asks first,
because a restart loses temporary queues and non-persistent messages. The first node keeps its data, and the others lose theirs.
Without *--discard-data*, a running node that would lose data is refused before any node is configured. Nodes that are already members are never
restarted, nor is a first node with data that others are to join. After *rmqha failover recover --lost*, the survivor is the first
node wherever the file names it. Such nodes keep their Erlang cookie, and new settings take effect at their next start, for example by *rolling-restart*. The first node can take two
minutes to start, because it looks for peers that do not have the cookie yet.

At the end, each node is asked which settings it reads. If it cannot read that file, or another one overrides a setting, the
command says so and exits with 1.

If the file names the nodes, the command finally adds a context with the cluster's name to your configuration file. If
that context exists and shares a node with the file, only its nodes are updated.

You can run the command again at any time. Based on what the nodes report, it continues an interrupted run, or finds
nothing to do. To add a node or change settings, edit the file and run the command again. A member that is missing
from the file is reported, but not removed. Nodes in containers are refused, because they get their files from an
image or a manifest.

What a node holds shows only once it runs. If nodes are stopped, *--dry-run* shows the steps up to their start, and
says that more will follow.

*--discard-data*
	Delete the data of nodes that join. The command lists the data and asks first.

*--emit* _sh_
	@help. The script is commented, meant to be read, and
	does not repeat the checks.

*--resume*
	@help.

*--accept* _KEY_
	@help.

## dissolve

Dissolves a cluster and deletes all its data: queues, messages, users and everything else. It lists them and asks
first. The nodes leave one at a time, the first node last, so that a working cluster remains if you interrupt the
command. Each node is then stopped, its systemd unit is disabled, and its data, its Erlang cookie and the settings written by *form* are removed. If
you start it again, it is a new node. Copies that *rmqha failover recover* has left next to a data directory are kept, and may hold
messages. Their names end in a timestamp; delete them yourself.

_FILE_
	The same file as for *form* (default: the cluster of the context).

*--emit* _sh_
	@help.

*--resume*
	@help.

## secure

Secures a new cluster. It creates an administrator with access to all vhosts, and a user for *rmqha monitor* who can
change nothing. Then it logs in as the new administrator and, after asking, deletes the default user _guest_, unless
*--admin* or *--monitor* names that user. If the context uses _guest_, the context is changed to log in as the
administrator. At the end, it checks all users.

By default, _guest_ can only log in on a node's own host. If its login is refused and the cluster has no other
administrator, the command creates the administrator with *rabbitmqctl* on a host (see *NODE HOSTS* in *rmqha*(1)), and
continues as that user.

Existing users keep their passwords, tags and permissions. There is one exception: if the password of the
administrator or the monitoring user is in *--dir*, that user gets a permission in each vhost where it has none. So
you can run the command again after adding a vhost.

TLS also needs certificates on the nodes: see *tls*.

*--admin* _NAME_
	@help.

*--monitor* _NAME_
	User for *rmqha monitor*, with the tag _monitoring_ and permissions that match nothing (default monitor).

*--dir* _DIR_
	Directory for the passwords of these two users, in files called _NAME.password_. Missing passwords are generated;
	only the owner can read the files (default: _~/.config/rmqha/passwords_).

*--check*
	Only report unsafe users, with the rules of *rmqha monitor audit*: _guest_, weak passwords, applications with the
	tag _administrator_. The exit code is 1 if there are any, and 3 if some users could not be checked.

*--accept* _KEY_
	@help.

*--all-vhosts*
	@help.

## tls

*tls init* _HOST..._ creates a CA, and a certificate signed by it for each node. Existing files are kept, so that you
can add a node later. _tls.conf_ has the settings for rabbitmq.conf: TLS for
clients, the management API and metrics, on separate ports, in addition to the existing ones. *tls init* needs the
openssl command.

*tls install* [_DIR_] copies these files from _DIR_ (default _tls_) to the host of each node in the context: the
certificates and the node's key to _/etc/rabbitmq/tls_, and the settings to _/etc/rabbitmq/conf.d/30-tls.conf_. Only
RabbitMQ's user can read them, and the CA's key is not copied. Files that are already the same are left alone. New
settings take effect at a node's next start: use *rolling-restart*. Nodes in containers are refused.

*tls check* connects to every TLS listener that the cluster reports, for AMQP, streams, MQTT, the management
API and others, and checks its certificate: whether it has expired or soon will, matches the host name, and is
signed by the right CA. "good" means that a handshake succeeded, or got as far as the request for a client certificate.
If the certificate keeps rmqha from the management API, it checks the ports of the context. It also names members without a TLS listener (exit code 1), and those that report no listener
because they are down (exit code 3).

*-o*, *--output* _DIR_
	@help.

*--also* _NAME_
	@help.

*--days* _N_
	*init*: validity of the nodes' certificates in days (default 825); the CA is valid for ten years. *check*: minimum
	remaining validity in days (default 30).

*--renew*
	@help.

*--authority* _FILE_
	*check*: CA that must have signed the certificates (default: *--cacert*, or else the system's CAs).

## join

Adds a node to a cluster, after checking that the two are compatible. If the node is already a member, nothing changes
and the exit code is 0. A member that is down is started, and an interrupted join is completed.

A node that joins loses all its data. If it has queues, users, vhosts, exchanges or policies that a new node
does not have, it is refused, unless *--discard-data* is given. A node is always refused if

- it runs another release series of RabbitMQ than the cluster, such as 4.1 instead of 4.0, or another major version of
  Erlang,
- it lacks feature flags that the cluster uses or, up to RabbitMQ 4.0, has some enabled that the cluster does not have
  (later releases adopt the cluster's flags, so a new 4.2 node can join a cluster that still uses Mnesia),
- its Erlang cookie differs, or it cannot reach the cluster's nodes over Erlang distribution,
- it belongs to another cluster, or a majority of the target cluster's members is down.

Each refusal says what to do. These checks matter: a newer node changes the metadata of an older cluster,
which cannot be undone.

After the node has joined, rmqha checks that the cluster still accepts metadata changes. If it does not, or if the
join fails half-way, the node is removed again. After a successful join, the stream coordinator gets a member on the
new node, and so does each quorum queue and stream with fewer than three. The command waits until these have caught up.
If you interrupt the command, it finishes the current step first.

With Khepri, if the second node of a cluster dies while joining, the first loses its majority, and no queue can be
declared. Run *join* or *form* again. If the second node's log shows the unfinished join, rmqha lets the first node
continue alone, moves the second node's data directory aside, and repeats the join.

*--to* _NODE_
	@help.

*--discard-data*
	Delete the queues, users and vhosts of the joining node. The command lists them and asks first.

*--no-replicas*
	@help. The management API is then not needed.

*--emit* _sh_
	@help.

*--resume*
	@help.

*--accept* _KEY_
	@help.

## forget

Removes a node from its cluster, and deletes its data; asks first. The node's quorum queue and stream members are
removed first, while they can still vote. Then the node leaves the cluster and is reset. RabbitMQ stays stopped there,
and the settings written by *form* are removed, because they would make the node rejoin at its next start. Its systemd unit is
disabled; *form* enables it again, and *join* prints the command that does.

You can also remove a node that is down, or whose host no longer exists; such a node must not be started again with
its old data. If queues still list a node that was removed or reset earlier, this command removes it from their
members. To replace the members that queues and streams lose, run *rmqha queue repair --all* afterwards.

Messages that go with the node's clients need *--accept*, and so do queues that could not be checked. At the
end, the command synchronises the mirrors that replace those of the node: see *OTHER CLIENTS' MESSAGES* in *rmqha*(1).

The command refuses if a queue would lose its majority or its only replica, or if that cannot be checked: see *rmqha
failover can-stop*. Replicas on a node that is down count too, because the node could come back with them. If a Khepri
cluster has too few members left for a majority, the command always refuses and says how to continue, because the
broker would report success without changing anything. If a majority is lost for good, use
*rmqha failover recover --lost*.

*--force*
	@help.

*--emit* _sh_
	@help.

*--resume*
	@help.

*--accept* _KEY_
	@help.

## upgrade-check

Checks whether the cluster can be upgraded now, and what to do first.

RabbitMQ is upgraded from one release series to the next. Some series cannot be skipped, and downgrades are not
possible. Nodes do not always refuse an unsupported upgrade, and some refuse it only after the old version is gone.
This command shows all steps to the target version, and the Erlang version that each requires. For each step, it lists
what stands in the way, with a remedy:

- feature flags that are required, but disabled;
- settings in rabbitmq.conf and conf.d that the new version does not start with;
- mirrored queues, policy keys, queue arguments, transient queues that are not exclusive, and other deprecated features
  in use. A feature that every node's rabbitmq.conf permits is no obstacle;
- the same in a definitions file that the nodes import at boot;
- connected clients whose frame_max is too small.

It warns of defaults that change: the delivery limit of quorum queues, the largest message, and global prefetch.

The verdict applies to the next step only. Anything that could not be checked is "not known", never "ready": a plugin
that does not come with RabbitMQ and its settings, advanced.config, definitions from a URL, and a release that is newer
than this rmqha. Check these yourself, then name them with *--accept*. To read each node's files, rmqha runs
*rabbitmqctl* on its host.

rmqha knows the settings, plugins, feature flags and deprecated features of each patch release from RabbitMQ's own
files. A version without a patch number means the latest patch release that rmqha knows. It cannot see clients that are
not connected now, their temporary queues, or which AMQP 1.0 clients use version 1 addresses. Of a setting's value, it
checks whether that choice was removed, and the file that it names if the new version is stricter about that file (4.3
requires certificates and keys to be in PEM format). It does not check ranges or units. Debian's build of 4.3 permits
transient queues by default; rmqha goes by RabbitMQ's own builds.

*--to* _VERSION_
	Version to upgrade to: 4.2, or 4.2.1 for a specific release.

*--conf* _FILE_
	@help.

*--accept* _KEY_
	@help. The finding names the key. What is known to fail cannot be accepted.

The codes of its findings:

*UPGRADE-VERSION*
	A node's version is not known, or this rmqha does not know the release. A warning for a target of 4.3.0 to 4.3.3,
	where older quorum queues can stop taking snapshots.

*UPGRADE-BACK*
	A node already runs a newer release than the target.

*UPGRADE-UNFINISHED*
	The nodes run different releases.

*UPGRADE-PATCH*
	The step requires a later patch release first.

*UPGRADE-ERLANG*
	The new release needs another Erlang.

*UPGRADE-FLAGS*
	Required feature flags are disabled.

*UPGRADE-KHEPRI*
	The cluster runs on the Khepri of 3.13, which no later release can read.

*UPGRADE-SETTING*
	The new release does not start with a setting. A warning if it ignores one, as 4.3 does _raft.wal_max_size_bytes_.

*UPGRADE-FILE*
	A file that the nodes read at boot could not be checked.

*UPGRADE-PLUGIN*
	A plugin was removed, or does not come with RabbitMQ.

*UPGRADE-MIRRORS*
	Classic queues are mirrored, which ends with 4.0.

*UPGRADE-POLICY-KEY*
	A policy has a key that the new release does not know.

*UPGRADE-QUEUE-ARGUMENT*
	A queue has an argument that the new release refuses.

*UPGRADE-TRANSIENT-QUEUE*
	A queue is transient but not exclusive. Those of STOMP subscribers do not count: the plugin makes them exclusive.

*UPGRADE-DEPRECATED*
	Another deprecated feature is in use.

*UPGRADE-DEFINITIONS*
	The definitions that a node imports at boot have one of these problems.

*UPGRADE-VHOSTS*
	This user cannot see all vhosts.

*UPGRADE-FRAME-MAX*
	A client's frame_max is too small.

*UPGRADE-GLOBAL-PREFETCH*
	A client's prefetch limit for a channel will apply to each consumer.

*UPGRADE-AMQP-1.0*
	AMQP 1.0 clients may use addresses or annotations that the new release refuses, or send messages that are no longer
	durable.

*UPGRADE-DELIVERY-LIMIT*
	A quorum queue gets the default delivery limit.

*UPGRADE-MESSAGE-SIZE*
	The default for the largest message, or MQTT packet, falls to 16 MiB.

*UPGRADE-CHANNEL-MAX*
	A connection has more than 256 channels, the default limit from 4.4.1 on.

*UPGRADE-OAUTH*
	From 4.4 on, the answer of an OpenID provider is checked more strictly.

*UPGRADE-NACKS*, *UPGRADE-CONSUMER-TIMEOUT*, *UPGRADE-LENGTH-BYTES*
	From 4.3 on, basic.nack does not count towards a delivery limit; only quorum queues have a consumer timeout, which
	cancels the consumer; and their max-length-bytes also counts properties.

*UPGRADE-X-DEATH*
	From 4.0 on, the broker ignores the x-death header of a message that is published again.

*UPGRADE-PRIORITIES*
	A quorum queue with x-max-priority or a single active consumer treats priorities differently. So does any other
	whose publishers set priorities, which the broker does not report.

*UPGRADE-METRICS*
	4.2 renames the Prometheus metrics of quorum queues.

*UPGRADE-EXTRA-BCC*
	A standby gets its copies through extra_bcc, which is no public interface.

## drain

Puts a node into maintenance mode: its clients and leaders move to the other nodes. The node closes its ports for
clients and the management API. The command waits until no client and no leader of a quorum queue is left, or reports
what remains. Leaders of streams and mirrored queues move only when the node stops, and clients of the stream protocol
stay connected until then. The output counts these, and the unreplicated queues on the node. The command refuses to
drain a node that *rmqha failover can-stop* says must not be stopped now. Maintenance mode ends with *revive*, or when
the node restarts.

If disconnecting the clients loses messages, as in exclusive and auto-delete queues, the command needs *--accept*, also with
*--force*. Afterwards it warns if stopping the node would lose more. See *OTHER CLIENTS' MESSAGES* in *rmqha*(1).

On Kubernetes, the command warns if the pod's preStop hook may never end on a drained node, or if its liveness probe
fails in maintenance mode.

*drain* and *revive* exit with 69 while the same user on this host is running another command that changes the nodes,
such as *rolling-restart*, *join* or *rmqha failover recover*. This does not apply to *--dry-run*.

*--wait* _DURATION_
	@help.

*--force*
	@help.

*--accept* _KEY_
	@help.

## revive

Ends a node's maintenance mode, and waits until it accepts clients. Leaders do not return by themselves:
*rmqha queue rebalance* spreads them.

*--wait* _DURATION_
	@help.

## rolling-restart

Restarts all nodes, one at a time, each only when the cluster can spare it. For each node, it

. checks that the node can be stopped now, like *rmqha failover can-stop*,
. puts the node into maintenance mode, and waits until no client and no leader of a quorum queue is left,
. checks again, then stops and starts the node,
. waits until the node accepts clients and its replicas have caught up, and synchronises its mirrors.

If the nodes have zones (see *ZONES* in *rmqha*(1)), it finishes one zone before it begins the next, still one node at
a time. Nodes whose zone is not known come last.

At the end, it waits for the shovels and federation links that ran before (*--wait*), and does not succeed while one of
them is down. Then it rebalances queue leaders; those of mirrored queues up to three times, until they are spread. If anything is in doubt, it stops no further node, says why and how to
continue, and exits with 1. Run it again within a day to continue: nodes that have been restarted since the first run
began are named, and not restarted again. A run that touched no node leaves nothing to continue.
*--dry-run* shows the plan, and which nodes the cluster could not spare now. The
context or *--node* must name all nodes of the cluster.

The command does not begin if a quorum queue or stream with fewer than three members bars one of the nodes. Before it
asks, it warns of queues without a replica, which are unavailable while their node is stopped. A loss of messages needs
*--accept* (see *OTHER CLIENTS' MESSAGES* in *rmqha*(1)), and so does a node whose data directory is not known. It checks
for losses again before each drain and each stop. If a
node does not come back, it gives the reason from the node's log, or from what the node printed before it had a log:
_startup\_log_, _startup\_err_, _rabbitmq-server.log_ and _rabbitmq-server.error.log_ in the log directory, or else
systemd's journal.

A pod whose preStop hook drains the node is only deleted, because such a hook never ends on a node that was drained
before.

*--only* _NODE_
	@help.

*--wait* _DURATION_
	@help.

*--replica-lag-max* _N_
	@help.

*--no-rebalance*
	@help.

*--anew*
	@help.

*--emit* _sh_
	@help. The script uses RabbitMQ's own checks in place of rmqha's.

*--resume*
	@help.

*--accept* _KEY_
	@help.

## rolling-upgrade

Upgrades all nodes, one at a time. It works like *rolling-restart* and has the same options except *--anew*. While a
node is stopped, it runs your *--hook* command, which installs the new version. The upgrade starts only if
*upgrade-check* says that the cluster is ready, and each run covers one step of the upgrade path. Nodes that already
run the target version are skipped. Afterwards, once you are sure that no node has to be rolled back, enable the new
feature flags with *enable-flags*.

The hook runs only after the node's process has ended. If it fails, rmqha starts the node again as it is, says whether
that has worked, and stops no further node. If _rabbitmqctl version_ then reports a series that is neither the target nor in use in the cluster,
the node stays stopped, so that this version does not touch its data: correct the hook, and run the command again.
This cannot protect a node that the hook itself starts, as a package may. After an interruption, the hook may run a
second time for the same node.

Pods are refused, because Kubernetes restarts them with their old image. Run *upgrade-check*, change the image of the
StatefulSet or RabbitmqCluster, wait until Kubernetes has replaced all pods, and run *enable-flags*.

*--to* _VERSION_
	Version that *--hook* installs: 4.2, or 4.2.1 for a specific release.

*--hook* _COMMAND_
	Shell command that installs the new version. It runs on this host while a node is stopped. _RMQHA\_NODE\_NAME_ is
	the node, such as rabbit@rabbit2, and _RMQHA\_NODE\_HOST_ the part after the "@".

*--conf* _FILE_
	@help.

*--accept* _KEY_
	@help. See *upgrade-check*.

*--hook-timeout* _DURATION_
	@help.

## enable-flags

Enables feature flags, and checks that the nodes report them as enabled. A release may require the flags of the one
before it, so run this command after each upgrade. It asks first: a flag cannot be disabled again, and a node that does not
have it can no longer be a member. All members must be running, with the same release series.

_khepri\_db_ moves the metadata store from Mnesia to Khepri, which needs a majority of the nodes to work. This flag and
experimental ones are enabled only if you name them. On RabbitMQ 3.13, _khepri\_db_ is refused,
because such a cluster cannot be upgraded.

JSON has _enabled_ (by this call), _disabled_ (afterwards), _commands_ and _done_.

_FLAG..._
	Feature flag; repeat for more. Default: all stable flags except _khepri\_db_.

*--accept* _KEY_
	@help.

# FILES

_~/.local/state/rmqha/clusters/NAME/_
	All files of a local cluster: data, logs, cookie, and the context.

# EXIT STATUS

*0*
	Done. *status*: all nodes accept clients, or match _FILE_. *upgrade-check*: the next step can be taken now.
	*drain*: no client and no leader of a quorum queue is left.

*1*
	*status*: not all nodes accept clients, or some differ from _FILE_. *upgrade-check*: something has to be done first.
	*init*: a file was changed, and *--force* was not given. *join*, *forget*, *form*, *dissolve*, *enable-flags*:
	refused, or you declined. *drain*, *rolling-restart*, *rolling-upgrade*: the cluster cannot spare the node, or
	something else is in doubt.

*3*
	*down --all*: some clusters could not be removed; the messages say why. *status* _FILE_, *upgrade-check*: not
	everything is known. *join*: some queues did not get a member. *drain*: something is left on the node, or not
	everything is known. *rolling-upgrade*: its checks could not be completed. *rolling-restart*, *rolling-upgrade*: the
	leaders were not rebalanced. These two, *join* and
	*forget*: a queue is missing, is down, or has fewer replicas than before.

*64*
	Wrong usage, no such local cluster, or no such node in a local cluster.

*65*
	*drain*, *revive*, *rolling-restart --only*: no such node. *enable-flags*: no such flag.

*69*
	The server is not installed, or could not be started; or another rmqha command is making changes to the same
	nodes.

*75*
	Not all nodes accepted clients in time.

*78*
	The cluster file, the file given to *--conf*, or a file for *tls install* does not exist.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Start three nodes:

	*rmqha cluster up*

Start five nodes with streams:

	*rmqha cluster up --name five --nodes 5 --plugins rabbitmq\_stream*

	*cd ~/.local/state/rmqha/clusters/secure/tls*++
*rmqha connect --node localhost:PORT --tls --cacert ca.pem --cert client.pem --key client-key.pem*

Check whether a node can join, and show the commands; then add it:

	*rmqha cluster join rabbit4 --to rabbit1 --dry-run*

	*rmqha cluster join rabbit4 --to rabbit1*

Show what to do before this cluster can run RabbitMQ 4.3:

	*rmqha --context prod cluster upgrade-check --to 4.3*

Restart all nodes of a cluster; if the command stops early, run it again to continue:

	*rmqha --context prod cluster rolling-restart --yes*

Upgrade a cluster from Debian packages:

	*rmqha --context prod cluster rolling-upgrade --to 4.2 --hook 'ssh $RMQHA\_NODE\_HOST apt-get install -y rabbitmq-server'*

# SEE ALSO

*rmqha*(1), *rmqha-context*(1), *rmqha-failover*(1)
