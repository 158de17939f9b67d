rmqha(1)

# NAME

rmqha - run highly available RabbitMQ clusters: connect, publish, consume, monitor, fail over

# SYNOPSIS

*rmqha* [_options_] _COMMAND_ [_options_] [_arguments_]

# DESCRIPTION

*rmqha* is for people who run RabbitMQ clusters: by hand in a shell, from cron as a health check, and in
scripts. It works when the cluster does not: with a node down, a network partition, an alarm, or a broker that
accepts connections and never answers. It supports RabbitMQ 3.8 to 4.4. It treats a newer release as 4.4; a command that
changes something says so once, when the management API reports one. Those that work on the nodes' hosts use RabbitMQ's
internals, and so also warn of a patch release that is newer than rmqha. RabbitMQ 4.4 was tested on 4.4.2 with local clusters, not in
containers. On 4.4, *queue why* cannot tell whether a consumer has timed out or disconnected.

Results go to standard output, everything else to standard error. Queries finish within their deadline, and
report what they could not find out as unknown.

To begin:

```
rmqha connect --node rabbit1 --node rabbit2     # which node would I get, and why?
rmqha monitor status                            # is the cluster healthy?
rmqha publish -r jobs "hello"                   # publish a message to the queue jobs
rmqha consume jobs                              # print the messages of that queue
```

# GUIDES

This manual is the reference. Step-by-step guides are in _/usr/share/doc/rmqha_:

_getting-started.md_
	Start a local cluster, publish, kill a node, and consume.

_everyday-jobs.md_
	Users, bindings, queues and messages; what replaces rabbitmqctl and rabbitmqadmin.

_scripts.md_
	Deploy scripts and CI: provisioning, drift, draining, teardown.

_reaching-your-cluster.md_
	Through a bastion or a proxy, with OAuth 2 tokens, in Kubernetes and Docker.

_monitoring.md_
	Watch a cluster, and get alerts.

_incidents.md_
	A node is down: what now?

_messages-do-not-flow.md_
	Stuck consumers, full queues, broken shovels.

_dead-letters.md_
	See them, send them back, save them.

_kubernetes.md_
	Checks from a CronJob, pods that wait for each other, and lost volumes.

_cluster-lifecycle.md_
	Form, secure, maintain and dissolve a cluster.

_surviving-the-loss-of-a-site.md_
	A warm standby, the switch to it, and the way back.

_zones.md_
	One cluster over three zones.

_upgrading.md_
	Upgrade a cluster, from 3.12 to 4.3.

_migrate-to-quorum-queues.md_
	Replace mirrored queues by quorum queues.

# HOW IS MY CLUSTER?

Start with *rmqha monitor status*. It shows the health score, the nodes, alarms and queues at risk. Four other commands
answer narrower questions:

*monitor check*
	For Nagios or cron: the same findings, with Nagios exit codes.

*monitor audit*
	Before anything fails: which settings put availability at risk?

*cluster status*
	Around a join or an upgrade: which members and versions are there?

*failover detect*
	When a node has failed: how, since when, and what should I do?

# COMMANDS

*rmqha-connect*(1)
	Connect to the cluster, and show which node was chosen and why.

*rmqha-publish*(1)
	Publish messages, and wait until the broker has confirmed each one.

*rmqha-consume*(1)
	Consume messages from a queue or stream.

*rmqha-monitor*(1)
	Check the health and the configuration of the cluster.

*rmqha-failover*(1)
	Detect failed nodes, route traffic around them, recover them, find out why they failed, and test failover.

*rmqha-queue*(1)
	Declare, list and delete queues, move their messages, and repair their replication.

*rmqha-client*(1)
	List and close client connections.

*rmqha-setup*(1)
	List and change users, vhosts, exchanges, shovels and more, singly or from files.

*rmqha-policy*(1)
	Show, plan and change policies.

*rmqha-site*(1)
	Keep a warm standby at a second site, and switch to it.

*rmqha-bench*(1)
	Measure throughput, latency and losses under load.

*rmqha-cluster*(1)
	Form, secure, restart and upgrade clusters, and run one on this machine.

*rmqha-context*(1)
	Save clusters under names, and choose the default one.

*rmqha-completion*(1)
	Print the completion script for a shell.

# OPTIONS

These options can be given before or after the command. Write durations with a unit: 250ms, 3s, 5m, 2h, 1d.
Write sizes in bytes or with a unit: 512, 64KiB, 10MB.

Doubtful input is refused with exit code 64, before any request:

- an empty value, as an unset shell variable gives it, unless the option's help says what "" means. The same goes for
  _KEY=_ without a value; an empty _dead-letter-exchange_ is the default exchange
- two different values for *--context*, *--config*, *--vhost*, or an option of the command that takes one. Of the other
  options on this page, the last value counts
- in a command that changes something, a word that looks like one more value of the option before it, as in _-H a=1 b=2_
- an option that has no effect, if it could have narrowed a change or made it safer. Any other gets a warning. Variables
  and contexts are shared by all commands, and are not checked for this

Harmless synonyms from other tools work too, such as *ls*, *describe*, *queue create*, *--json* and *-o json*. For other
commands of rabbitmqctl, rabbitmqadmin, kubectl and gh, and for all that delete, rmqha names its own. Use its own in scripts.

*-h*, *--help*
	@help.

*--help-all*
	Show the commands, and all options that they share. *--help* shows only the everyday ones.

*--version*
	@help.

## Context

*--context* _CONTEXT_
	@help.

*--config* _FILE_
	@help.

## Nodes

*--node* _HOST[:PORT][,management=PORT][,weight=N]_
	@help. See *NODES*.

*--uri* _URI_
	@help. If the URI names no vhost, the default vhost is used, even if the URI ends in a slash. In the user name and
	password, write / as %2F, ? as %3F and @ as %40.

*--vhost* _NAME_
	@help.

*--via* _TUNNEL_
	@help. See *TUNNELS*.

*--strategy* _NAME_
	@help. See
	*STRATEGIES*.

*--wait-for-broker* _DURATION_
	@help. rmqha tries twice a second, and begins as soon as one node has finished booting. Its queues may need some
	seconds more; *queue status --wait healthy* waits for those. A refused login or a
	rejected certificate ends the wait at once. When the time is up, the exit code is 75; *monitor check* gives its usual
	answer instead. The command's default deadline begins after the wait, but *--deadline* includes it. It cannot be set
	in a file, where it would also delay the commands that deal with an outage.

## Login

*--user* _NAME_
	@help.

*--password-file* _FILE_
	@help.

*--password-command* _COMMAND_
	@help.

*--token-file* _FILE_
	@help. See *TOKENS*.

*--token-command* _COMMAND_
	@help.

*--token-endpoint* _URL_
	@help.

*--token-scope* _SCOPES_
	@help.

*--token-audience* _NAME_
	@help.

*--token-cacert* _FILE_
	@help.

## TLS

*--tls*
	Use TLS for AMQP, the management API and Prometheus; implied by the options below. The default ports
	are then 5671, 15671 and 15691. If Prometheus is served without TLS, add _prometheus=15692_ to the
	node.

*--cacert* _FILE_
	@help.

*--cert* _FILE_
	@help.

*--key* _FILE_
	@help.

*--server-name* _NAME_
	@help.

*--insecure*
	@help.

## Resilience

*--connection-attempts* _N_
	@help. The deadline ends the attempts, too. *queue*, *policy*, *setup* and *client* retry the management API only if
	you type this option.

*--retry-delay* _DURATION_
	@help.

*--heartbeat* _DURATION_
	@help.

*--connection-timeout* _DURATION_
	@help.

*--blocked-timeout* _DURATION_
	@help.

*--deadline* _DURATION_
	@help. It takes the place of the command's own time limits, so it also gives a busy broker more time to answer.

## Node hosts

*--runner-kind* _local|ssh|docker|kubectl_
	@help. See
	*NODE HOSTS*.

*--runner-user* _NAME_
	@help.

*--runner-ssh-config* _FILE_
	@help.

*--runner-sudo*
	@help.

*--runner-service* _NAME_
	@help.

*--runner-start* _COMMAND_
	Command that starts a node where systemd does not. See *NODE HOSTS*.

*--runner-stop* _COMMAND_
	@help.

*--runner-container* _NAME_
	Container of a node (default: the first part of its host name). See *NODE HOSTS*.

*--runner-pod* _NAME_
	@help.

*--runner-namespace* _NAME_
	@help.

*--runner-context* _NAME_
	@help.

*--runner-log-folder* _FOLDER_
	@help.

*--runner-home* _FOLDER_
	@help.

## Output

*--format* _table|json|ndjson|csv_
	@help: see *LISTS*.

*--color* _auto|always|never_
	@help.

*-q*, *--quiet*
	@help.

*-v*, *--verbose*
	@help.

## Changes

*--dry-run*
	@help. Nothing is changed in the cluster, on its hosts or in files, apart from rmqha's own state. *monitor check*
	and *monitor serve* send no alerts, and run no commands. Commands that only read accept this option, with a warning. Commands that
	cannot predict their effect refuse it: *consume*, the benchmarks, *--end-to-end*, and the commands that
	start and stop local clusters. See *PREVIEWS*.

*-y*, *--yes*
	@help. It agrees to what the command is for, and to no other loss: see *OVERRIDING SAFETY CHECKS*.

# OUTPUT

With *--format json*, a command prints one JSON object, with _schema\_version_ 1. Later releases add keys, but neither
rename nor remove them, so a script should ignore the keys that it does not know. A number that is not known is null,
never 0; a name may be empty instead. Keys carry their unit: _\_ms_, _\_bytes_, _\_per\_second_ (in *bench*, _\_per\_s_).

Every command that changes something has the key _changed_: true if it has changed the cluster, a host or a file, or may
have; false if all was as wanted already, and in a dry run. A command that fails before it begins prints no JSON.

With *--format ndjson*, most commands that list things print each item on a line, without _schema\_version_. The
others print their one object on a single line.

Commands that report as they go print a line for each item in both formats: *consume*, *queue sync*, *repair* and
*migrate*, *failover run*, *site run* and *monitor record*. *cluster secure* prints one object for its changes, and one
for its check. *policy export*, *setup export* and *setup schema* print files in formats of their own.

_/usr/share/rmqha/answers.schema.json_ is the JSON Schema of these objects. It has a definition for each command, such
as _#/$defs/queue list_, and describes every key.

If a table is wider than the terminal, a column with the same value in every row is moved below the table, and node names
are shortened to the part that tells them apart. If that is not enough, long names are truncated. In a pipe, each row is
printed in full on one line, unless _COLUMNS_ is set.

An error is text on standard error, in every format. Decide by the exit status and by the codes of findings, which are
listed in the page of each command; the wording of messages may change.

Commands in hints and remedies repeat the connection options that you typed. If those name several nodes and are long, the
commands have _--context=NAME_ instead, and a note at the end says how to save that context.

*--resume* is optional for procedures such as *cluster rolling-restart* and *queue migrate*: the same command continues
an interrupted run, and *--resume* only keeps it from starting a new one. *queue dump* and *queue load* continue only
with *--resume*.

# LISTS

*queue list*, *client list*, *setup list*, *policy list*, *context list*, *cluster list* and *failover history* have two more
forms of their table. *--columns* chooses the columns of all three.

CSV: *--format csv*
	A header with the names of the columns, and a line for each row. A value that is missing or not known is empty. Text
	that begins with =, +, -, @, a tab or an apostrophe gets an apostrophe in front, so that a spreadsheet does not run
	it as a formula. Control characters other than tabs and line ends are escaped, as in a table.

Bare values: *--no-headers*
	With tabs between them, for _read_, _cut_ and _$(...)_. A value that is missing is "-", and one that is
	not known "-" or "?", never 0. Control characters in names are escaped.

Numbers are plain in both: no separators, sizes in bytes, times in seconds. Columns that the table hides for being empty
are included, so their positions never change.

# PREVIEWS

There are several ways to see what would happen. None of them changes anything, takes a message from a queue, or runs a
command that a set-up file names:

*--dry-run*
	Add it to the command that you are about to run. The command shows what it would do, and does not exit with 0 if
	it would be refused.

*setup plan*, *policy plan*
	Compare files with the cluster, and show what *apply* would change. They exit with 1 if there is something to
	change, so a script can use them to detect drift. *cluster status* _FILE_ does the same for *cluster form*.

*queue migrate --plan*, *cluster upgrade-check*
	Check readiness: they list what you have to do before the migration or the upgrade can start, and exit with 0 if
	it can start now.

*cluster secure --check*
	Reports unsafe users, and exits with 1 if there are any.

*cluster* _COMMAND_ *--emit sh*
	Prints the steps as a shell script that you can review and run yourself. It is an option of *form*,
	*dissolve*, *join*, *forget*, *rolling-restart* and *rolling-upgrade*.

# OVERRIDING SAFETY CHECKS

A question names the cluster, and *--yes* answers it. That agrees to what the command is for: the messages of a queue that
you delete, or those above a limit that you set. Any other loss that rmqha foresees is refused with exit code 1, also if no
message waits just now. After you have answered at a terminal, rmqha checks again. For a loss that shows only at a later
step of a running command, your answer at the terminal is enough.

These options override a refusal. Apart from *--allow-unknown*, a command that changes the cluster ignores them in a
configuration file.

[[ *Option*
:[ *Commands*
:< *What it allows*
|  *--accept* _KEY_
:  Each command that can lose something, and its plan or check
:  Override one safety check. The refusal shows its key.
|  *--allow-unknown*
:  policy set, plan, apply; setup set, plan, apply, diff; queue declare
:  Use policy keys that rmqha does not know, and arguments or tags that look misspelt.
|  *--replace*
:  setup set, plan, apply
:  Delete and redeclare queues and exchanges that cannot be changed. Their messages are lost.
|  *--discard-data*
:  cluster form, join
:  Delete the data of a node that joins.
|  *--force*
:  cluster drain
:  Drain a node that the cluster cannot spare.
|  *--force*
:  cluster forget
:  Remove a node even if queues lose their majority or their only replica.
|  *--force*
:  cluster init
:  Overwrite files that were changed. Secrets are kept.
|  *--force*
:  setup export
:  Overwrite a file that is not an earlier export.
|  *--force*
:  site switch
:  With *--disaster*, give the active site up even if it answers.
|  *--force*
:  client close
:  The same as *--accept* with all its keys.
|  *--force-boot*
:  failover recover
:  Start a cluster without the node that stopped last. Later changes are lost.
|  *--lost* _NODE_
:  failover recover
:  Give these nodes up for good, even a majority. What only they have is lost, and they must be reset to return.

## Keys of --accept

A key may also be the name of a policy key or an argument, such as _max-length_ or _x-delivery-limit_, whose effect
would change or drop messages; the type of an exchange or queue that rmqha does not know; or _policy-tie_, for
policies that tie. For upgrades, a key can also name a plugin, file or release. Any other word is refused. Several keys can be separated by commas.

_alternate-exchange_
	Unroutable messages would go elsewhere, or nowhere.

_amqp-1.0_
	Messages from AMQP 1.0 would lose the fields that AMQP 0-9-1 lacks.

_application_
	The application that uses the queue needs other settings first.

_auto-delete_
	A queue or exchange would be deleted with its last consumer or binding.

_backlog_
	*site*: a covered queue holds messages that have no copy.

_binding_
	A binding cannot be made in the target.

_binding-arguments_
	The types of a binding's arguments are not known, so it may match other messages.

_broken-links_
	*site switch*: a link to the standby is down.

_companion_
	Queues that work together would be separated.

_consumers_
	The queue's consumers could not be checked.

_damaged_
	*queue load*: load the intact part of a damaged dump.

_data-directory_
	A node may not start again with the data that it has now.

_dead-letters_
	Dead letters would go elsewhere, or nowhere.

_declare_
	Clients that declare the queue as before would be refused.

_default-exchange_
	Messages sent to the queue by its name would be lost during a migration, or get no copy at a standby.

_delay-queue_
	*queue retry*: send a message back to the delay queue in which it expired. *queue load*: load the dump of a
	delay queue into a queue without a message TTL. *queue migrate*, *move*, *site switch*: let messages begin a delay of more than an hour again.

_delayed-messages_
	Messages that wait in a delayed exchange would be lost.

_delayed-retry_
	Messages that are read and stay in the queue would be withheld from its consumers for more than 10 seconds, by
	_delayed-retry-type_ _all_ or _returned_ (RabbitMQ 4.3).

_durable_
	The target does not survive a restart.

_exchange_
	Moved messages would show another exchange, or the exchange differs in the target.

_exchange-type_
	*site*: the type of the queue's exchange cannot be federated.

_excluded_
	*site*: the queue is left out by *--queues*.

_exclusive-consumer_
	A consumer wants the queue for itself, which quorum queues do not enforce.

_exclusive-queues_
	A step would delete exclusive queues that hold messages. See *OTHER CLIENTS' MESSAGES*.

_federation_
	A queue or exchange would begin or cease to be federated.

_foreign-messages_
	*bench*: the load would consume and discard the messages of other publishers.

_global-prefetch_
	A consumer uses a prefetch limit for its whole channel, which quorum queues refuse.

_in-use_
	*setup apply --prune*: delete a queue that has consumers, or an exchange that a client's temporary queue is bound to.

_interrupted_
	An earlier migration has not finished.

_links_
	Shovels or federation links would lose messages, or would not follow to the new place.

_lost-data_
	*site setup*: an empty active site is meant, although the standby has messages.

_lost-queues_
	A step of *failover recover*, *cluster join*, *form* or *forget* would lose queues or their messages.

_max-priority_
	Messages would have other priorities.

_message-size_
	The target refuses messages as large as those in the queue.

_name_
	*site*: the queue's name is too long for its copies.

_no-lock_
	Migrate in place although a second run cannot be locked out.

_only-copies_
	*site setup*, *remove*: delete copies that may be all that is left of their messages.

_plugin-queue_
	The queue belongs to a plugin, such as the session of an MQTT client.

_policy_
	The queue's policy would not apply as before.

_prefetch_
	A consumer without a prefetch limit gets that of quorum queues.

_priority_
	Messages with a higher priority would be delivered first.

_queue-type_
	A queue of a type that a plugin adds gets no copies at a standby.

_replace_
	A queue or exchange is missing for a moment while it is replaced.

_replication_
	A queue that was mirrored would have a single replica on RabbitMQ 4.

_retained-messages_
	*site switch*: what MQTT, or an exchange such as x-recent-history, keeps for later subscribers stays at the old site.

_route_
	Messages would no longer reach a queue.

_routing-key_
	Messages would get another routing key, and with it another dead-letter route.

_same-queue_
	Source and target are the same queue.

_shovel_
	A shovel uses the queue.

_single-active-consumer_
	The queue would gain or lose its single active consumer.

_spare-queue_
	Messages could be lost while they wait in the spare queue of a migration.

_standby-in-use_
	*site setup*: the standby seems to have clients or messages of its own.

_stream_
	The target is a stream, or a stream gets no copies at a standby.

_temporary_
	Temporary queues do not follow to the new place.

_temporary-exchange_
	Remove the exchange that moved messages show. A consumer that publishes one there again loses it.

_transient_
	Transient queues keep their messages behind, or get no copies at a standby.

_transient-messages_
	A step would lose messages that are not persistent, or those of a queue that is not durable.

_unchecked-queues_
	It is not known what would be lost, because some queues cannot be seen.

_unconfirmed-messages_
	A kill could lose persistent messages that a classic queue has not written to disk yet.

_unfenced-clients_
	*site switch*: some clients cannot be locked out of the old site.

_unknown-target_
	The target's limits could not be read.

_unreadable-messages_
	Some messages cannot be read, and are left out of a dump, a move or a site switch.

_unroutable-messages_
	What is published to a classic queue while its node is down would be dropped unnoticed. *consume --exchange*:
	mandatory messages that reach no queue would not be returned.

_unsaved-messages_
	Read the queue although no safety copy can be written.

_unsynchronised-mirrors_
	A step could promote a mirror that lacks messages.

_user-id_
	Moved messages would lose the user-id of another user, which takes the tag _impersonator_ to keep.

# OTHER CLIENTS' MESSAGES

Before each step that stops a node or disconnects clients, rmqha checks what that costs, and names each queue that would
be deleted or lose messages. A loss needs *--accept* with its key. *rmqha failover can-stop* gives the same answer for a
clean stop, and changes nothing.

[[ *What is lost*
:[ *By*
:< *Key*
|  Messages that are not persistent, in a classic queue without a synchronised mirror. A queue that is not durable.
:  A stop or kill of its node
:  _transient-messages_
|  Messages of an unreplicated classic queue that has received some within a minute, if a publisher in its vhost uses no confirms
:  A kill of its node
:  _unconfirmed-messages_
|  An exclusive queue
:  The end of its connection
:  _exclusive-queues_
|  An auto-delete queue, on any node
:  The end of its last consumer's connection
:  _auto-delete_
|  Messages that consumers hold, in a quorum queue with a delivery limit and without a dead-letter exchange
:  The end of their connections
:  _delivery-limit_
|  The messages of a mirrored queue
:  A stop or kill of its last synchronised replica; a partition
:  _unsynchronised-mirrors_
|  What is published to an unreplicated classic queue meanwhile; from RabbitMQ 3.13 on, only if a publisher in its vhost uses no confirms
:  A stop or kill of its node
:  _unroutable-messages_
|  Not known, because this user cannot see all queues
:  Any step but an alarm
:  _unchecked-queues_

A stop, a kill and a drain end the node's connections, and a pause may. A partition counts as a restart of all nodes,
because its repair can take that. A queue that is empty, or only unavailable for a while, is no loss. What a client
without confirms is sending when its connection ends can always be lost, and is not counted. Nor is what a consumer without
acknowledgements has not processed by then; rmqha warns of such a consumer.

Messages that consumers are taking get time to go: rmqha waits while their number falls, for up to 5 minutes. A rolling
restart checks all its nodes before it stops the first. *failover drill* and *bench stress* choose a node where the fault
costs nothing, if there is one. *cluster kill*, *pause*, *stop* and *restart* only name the losses: they are meant to break
a local cluster.

*drill*, *stress*, *drain*, *close* and the rolling commands list the losses at the end, and in JSON under _losses_.

*Mirrors.* A mirror that restarts, or replaces another, is empty, and RabbitMQ 3 does not synchronise it unless
_ha-sync-mode_ is _automatic_. After each step, drills, rolling restarts, *forget*, *recover* and *queue rebalance*
therefore synchronise the mirrors that they have put out of step, and wait until each queue has as many replicas as
before. A queue accepts no messages while it synchronises. If the replicas are not back after 10 minutes (*--wait* for a
rolling restart), the command stops.

*Limits.* The counts are those of the last check: messages that arrive between the check and the step are not in them.
Whether messages are persistent, and where consumers are connected, comes from the broker's statistics; rmqha waits up to
20 seconds if these are behind, and then says "may". A publisher that has begun within the last 10 seconds can be missed. Messages whose TTL runs out during a step are not counted.

The delivery count of a held message cannot be seen. It counts as a loss if the limit is below 20 and the queue has had
that many redeliveries, or if the same command has disconnected the queue's consumers that often. In other cases where
the limit is low, or can have been reached, there is only a warning.

# DELAYED EXCHANGES

An exchange of the type _x-delayed-message_, from the plugin rabbitmq\_delayed\_message\_exchange, keeps each message on
the node that received it, without a replica. rmqha counts these messages before it deletes or reroutes something, after
a move to another vhost, and in *queue status --wait empty*, *queue why* and *queue delete --if-empty*. It cannot see
their routing keys, so all count for each queue that the exchange routes to. Each node reports only its own: give rmqha
the address of every node, and a user with the tag monitoring. Otherwise the number is not known, and never counts as 0.

The messages are deleted with their node's data. *cluster forget* needs *--force* for a running node that may have some;
it and *failover recover* name them in the question of each removal. They are also deleted when the plugin is disabled,
and when the cluster moves to Khepri; *cluster upgrade-check* and *enable-flags* say so.

A message that is due is routed once, without a confirm, and is dropped if its queue is unavailable at that moment.
rmqha counts the stop of a classic queue's node as such a loss. It does not warn of the short election in a quorum queue.

The broker counts each delayed message as unroutable. It returns a mandatory one although it keeps it, so use
*publish --no-mandatory*. In a vhost where such an exchange is in use, MESSAGES-UNROUTABLE is reported only for another
exchange that routes nothing at all. The rates of unroutable messages, and *--unroutable-max*, include the delayed ones.

# STRATEGIES

*--strategy* decides which node a connection goes to. If that node does not answer, the next one is tried.

*health_based*
	The healthiest node, at random among equals. A node starts with 100 points and loses some for alarms,
	a slow login, and high use of memory, disk or file descriptors.

*round_robin*
	The next node in the list. All commands of a user share the position.

*weighted_round_robin*
	Each node in turn, in proportion to its _weight_.

*random*
	Any node.

*in_order*
	The first node in the list; the others are only a fallback.

A node is quarantined after two failures in a row, or after one timeout. All commands of this user then try that node
last. The quarantine lasts 5 seconds, doubles with each further failure up to a minute, and ends when the node works
again.

# CONFIGURATION

Every option can be set in three ways. A flag overrides an environment variable, which overrides the
configuration file.

The variable for an option is *RMQHA\_* followed by the option's name in capitals. If the option belongs to one
command, the name of the command comes first: *RMQHA\_VHOST*, *RMQHA\_PUBLISH\_WINDOW*, *RMQHA\_QUEUE\_DECLARE\_TYPE*.
A switch is _true_ or _false_. Options that can be repeated take several values, one per line, or separated by spaces
on a single line. An empty variable counts as not set, but is refused if it would have chosen the cluster or narrowed a
change. A variable that looks like a misspelt option stops a change that it would have applied to; else it gets a warning.

The configuration file is TOML. Its keys are the option names, with underscores. An unknown key is an error. A
context is a named cluster:

```
current = "prod"                        # the default context

[contexts.prod]
user = "ops"
password_file = "/etc/rmqha/prod.password"
strategy = "weighted_round_robin"
silence = ["QUEUE-NO-CONSUMER:dead"]    # see --silence in rmqha-monitor(1)
baseline = "/etc/rmqha/prod.toml"       # see BASELINE in rmqha-monitor(1)
[[contexts.prod.nodes]]
host = "rabbit1"                        # also port, name, ssh, management_port and more: see NODES
weight = 10
[[contexts.prod.nodes]]
host = "rabbit2"
[contexts.prod.thresholds]
cluster_health_min = 80                 # lowest score of a healthy cluster
queue_backlog_max = 1000                # messages
memory_usage_max = "85,95"              # percent of the memory limit: warning, critical
disk_usage_max = 90                     # the alarm's limit as a percentage of the free space
mirror_sync_delay_max = "300s"
stuck_after = "15m"                     # a consumer without acknowledgements is stuck
message_age_max = "1h"                  # default: not checked
[[contexts.prod.queues]]                # see MESSAGE FLOW in rmqha-monitor(1)
pattern = "^batch[.]"
needs_consumers = false
[contexts.prod.runner]                  # the options --runner-...
user = "admin"
sudo = true
[contexts.prod.publish]                 # options of a command, for this context
window = 500

[publish]                               # options of a command, for all contexts
confirm_timeout = "10s"
[output]
color = "never"                         # format, color, quiet, verbose
```

*queue\_backlog\_max*, *memory\_usage\_max* and *disk\_usage\_max* take one or two numbers: the first sets the
warning level, the second the critical level. Their variables are *RMQHA\_THRESHOLDS\_QUEUE\_BACKLOG\_MAX* and
so on.

*--dry-run*, *--yes* and *--wait-for-broker* cannot be set in a file, and neither can consent to a loss: see *OVERRIDING
SAFETY CHECKS*.

Commands use the context named by *--context* or *RMQHA\_CONTEXT*. Otherwise they use _current_ from the file or,
failing that, the newest local cluster (see *rmqha-cluster*(1)). Nodes given as flags or variables need no context,
and do not get the login of the current one: a note says so. To use that login, add *--context*.

A path that begins with _~/_ is in the home directory. Other relative paths start from the directory of the
configuration file.

## Limits to vhosts

A vhost that is given by *--vhost*, *RMQHA\_VHOST* or a URI in a flag or variable limits every change and export. *client close*,
*setup apply*, *policy apply* and *setup export* keep to it, unless *--only-vhost* names others or *--all-vhosts* lifts the
limit. *queue rebalance*, *setup restore*, *cluster secure*, and the deletion of a user or of another vhost cannot keep to it,
and need *--all-vhosts* then. For *monitor*, backups and the commands for nodes, it is only where rmqha logs in. So is the
key _vhost_ of a context, for all commands that span vhosts.

*only\_vhost = ["shop"]* in a context, or *RMQHA\_ONLY\_VHOST*, is a fence: a command that would change another vhost, a user, or
the nodes exits with 77, and so does one that sets a shovel or upstream to another vhost. No option or variable lifts the fence of a context. It is also the default of *--only-vhost*, and its
first vhost that of *--vhost*. Commands that only read may go beyond it; backups and bundles cover the whole cluster.

## Read-only contexts

With *read\_only = true* in a context, a command that would change its cluster, take or publish messages, or change its hosts
exits with 77 before its first request, also with *--yes*. That includes *consume*, *queue inspect*, *queue dump* and
*--end-to-end*, and a context that is named by *--to-context*, *--active* or *--standby*. Commands that only read or write
files work, and so do dry runs. *site status* sends no probes.

*RMQHA\_READ\_ONLY*=true does the same with any context or nodes; nothing lifts the key. It guards against mistakes
only: nodes that are given with *--node* do not use the context. For a limit that holds, use a user with fewer rights.

# RIGHTS

What each command needs besides a permission in the vhost. The tags _policymaker_ and _monitoring_ include _management_, and
_administrator_ includes all. Without its right, a command names it, and changes nothing.

_nothing_
	No tag: *connect*, *publish*, *consume*. No login: *completion*, *context*, *setup schema*, *bench report*,
	*failover history*, *cluster init*, *cluster tls init*, and the commands for local clusters: *cluster up*, *cluster down*,
	*cluster list*, *cluster kill*, *cluster stop*, *cluster restart*, *cluster pause*, *cluster resume*, *cluster ctl*.

_management_
	*queue*, *policy*, *setup*, *client*, *bench*, *monitor*, *cluster status* and *failover run*, except as below. They say
	what they could not see. For a single vhost, set *only\_vhost* in the context.

_policymaker_
	*policy set*, *policy set-ha*, *policy delete*, *policy apply*.

_monitoring_
	*failover detect*, *failover can-stop*, *monitor usage*, *cluster upgrade-check*, *cluster tls check*; and *setup restart*,
	which needs _policymaker_ too.

_administrator_
	*queue rebalance*, *queue repair*, *queue sync*, *setup backup*, *setup restore*, *cluster secure*, *site*.

_hosts_
	The tag _monitoring_, and a way to the nodes' hosts (see NODE HOSTS): the rest of *failover* and *cluster*.

# NODES

Write a node as _HOST[:PORT]_, followed by any of these settings, separated by commas. In the configuration
file, each is a key of the node.

[[ *In --node*
:[ *In the file*
:[ *Meaning*
|  management=_WHERE_
:  management_host, management_port, management_path, management_tls
:  The management API
|  prometheus=_WHERE_
:  prometheus_host, prometheus_port, prometheus_path, prometheus_tls
:  The metrics
|  weight=_N_
:  weight
:  Share of connections, 1 to 1000
|  name=_rabbit@host_
:  name
:  The node's Erlang name
|  ssh=_[USER@]HOST[:PORT]_
:  ssh
:  Where to run RabbitMQ's tools
|  zone=_NAME_
:  zone
:  See *ZONES*

_WHERE_ is a port, an address, a path, or a URL. Missing parts are taken from the node:

```
--node rabbit1,management=8080
--node rabbit1,management=10.1.0.1:15672
--node rabbit1,management=https://mq.example.com/rabbitmq
```

For the management API, the path is the part before _/api_: the broker's _management.path\_prefix_, or the
path of an ingress. For Prometheus it replaces _/metrics_, like the broker's _prometheus.path_. A URL without
a port means port 80 or 443. The scheme of a URL overrides *--tls*.

A proxy in front of the management API must pass on _%2F_ unchanged, because it stands for the vhost _/_.
Otherwise, commands for a vhost or queue with a slash in its name fail with an error that mentions the proxy.

# ZONES

A zone is a group of nodes that can be lost together, such as an availability zone or a data centre. A node's zone
comes from these sources:

- Its setting _zone_ in *--node*, the context, or the file of *rmqha cluster form*: letters, digits, "-", "\_" and ".".
- Its node tag _zone_ or, without that, _az_: _node\_tags.zone = NAME_ in rabbitmq.conf, from RabbitMQ 4.0.4. Only
  the node itself reports its tags, so it must be among the given nodes, and running.
- The label _topology.kubernetes.io/zone_ of the Kubernetes node that runs its pod. rmqha reads it each time if
  *--runner-kind* is _kubectl_ and *--runner-context* is set, as after *rmqha context import kubernetes*. This needs the
  right to get pods and nodes.

No source overrules another. If they disagree, or if only other nodes have a zone, the node's zone is not known. Then
nothing is said to survive the loss of a zone, and nothing is moved for the sake of zones. If no node has a zone, the
cluster has no zones.

Zones are used by *monitor audit*, *failover can-stop* and *drill*, *queue repair* and *rebalance*, and
*cluster rolling-restart* and *rolling-upgrade*.

# TUNNELS

*--via* sends AMQP, the management API and the metrics through a tunnel. Name the nodes as the far end of the tunnel
knows them: it resolves the names. TLS runs from rmqha to the node.

*ssh://*[_USER_*@*]_HOST_[*:*_PORT_]
	One connection of the system's *ssh* for all nodes, with your configuration (or *--runner-ssh-config*), so _HOST_
	may be an alias with ProxyJump. The login must work without a prompt, and the server must allow TCP forwarding. A
	connection shared by ControlMaster is not used. Other users of this host cannot use the tunnel.

*socks5://*[_USER_*:*_PASSWORD_*@*]_HOST_[*:*_PORT_]
	A SOCKS 5 proxy (default port 1080).

*http://*[_USER_*:*_PASSWORD_*@*]_HOST_*:*_PORT_
	An HTTP proxy. It must allow CONNECT to the nodes' ports; many allow only 443.

*kubectl*
	A _kubectl port-forward_ for each port that is needed, with *--runner-context* and *--runner-namespace*. A node's pod
	is the first part of its host name. This needs the right to create pods/portforward. While a command runs, the ports
	are open to all users of this host. *rmqha context import kubernetes* sets this up; see *rmqha-context*(1).

*none*
	No tunnel, whatever the context says.

Percent-encode special characters in a proxy's user and password, and give it in *RMQHA\_VIA* or a context, not on the
command line.

When a connection fails, rmqha tests the tunnel, which may take a few seconds beyond the deadline. If the tunnel is at
fault, rmqha names it and judges no node: *monitor check* is UNKNOWN, *monitor serve* has _rmqha\_up_ 0 and no node
metrics, *monitor record* skips the snapshot, *failover run* does nothing, and other commands exit with 69. A node whose
peers report that it is not running is still reported as down. Long-running commands open the tunnel again; after a
failed ssh login they wait up to 16 seconds. *publish* and *consume* keep trying for as many rounds as
*--connection-attempts* allows. The ssh and kubectl processes end with rmqha, even if it is killed.

The tunnel is not used for the token endpoint, for Alertmanager, or for ssh to the nodes' hosts; for the last, set
ProxyJump in your ssh configuration. The variables _http\_proxy_, _https\_proxy_ and _ALL\_PROXY_ are always ignored.

# NODE HOSTS

Some tasks need access to a node's host: to start its service, to run *rabbitmqctl*, or to read its log. These
are *failover drill*, *failover recover*, *failover diagnose*, *monitor bundle*, *site setup --extra-bcc*, the
*cluster* commands that change or restart nodes, and *queue repair* for streams and up to RabbitMQ 3.12. Nodes on this host are reached directly, including those of
*rmqha cluster up*. All others are reached by *ssh* or, in containers, by *docker* or *kubectl*.

*rmqha* runs the system's *ssh* with the user's configuration, keys and agent. The login must work without a prompt
(test it with _ssh HOST true_), the host's key must be known, and the host must have a POSIX shell whose
start-up files print nothing without a terminal. The host is the
node's address or, if that is only a forwarded port, the part of its Erlang name after the _@_. To set another one,
use _ssh=[USER@]HOST[:PORT]_:

	*--node* _10.0.0.1,name=rabbit@mq1,ssh=admin@mq1.example.com:2222_

A command logs in once on each host, and shares that connection among all it runs there (_ControlMaster_). The connection
ends with rmqha, even if that is killed. If a master connection of your own is open, rmqha uses that one.

RabbitMQ's tools must run as root or as RabbitMQ's own user. Log in as one of these, or use *--runner-sudo*,
which runs everything on the host with _sudo -n_. In effect, that needs root: a narrower rule in sudoers would still allow
programs that can do anything. These are the programs:

- to check a node and read its logs: RabbitMQ's tools, _systemctl_, _journalctl_, _env_ (for _tail_, _cat_, _du_, _df_ and _cp_), _cat_,
  _date_, _find_, _grep_, _hostname_, _pgrep_, _ps_, _stat_ and _test_,
- to change it, also _chmod_, _chown_, _cp_, _dd_, _install_, _mkdir_, _mv_, _pkill_, _rm_ and _sh_.

To ask a node something, rmqha uses Erlang's _erl_call_ from the host's PATH. It takes milliseconds and 2 MiB, and reads the
cookie from its file. Without it, if sudo does not allow _sh_, or with TLS between the nodes, rmqha uses
_rabbitmqctl eval_, which takes a second for each question. Changes are always made with RabbitMQ's tools.

When root calls a tool of Debian's package, its arguments pass through a shell. So if a name contains a dollar sign, a
backtick, a backslash or a character outside ASCII, rmqha runs the tool as the user rabbitmq, by _sh_ and _runuser_;
sudo must allow _sh_ for that, and for running _rabbitmq-env.conf_ (see below). Printed remedies for such names begin with _sudo -u rabbitmq_. Leave that out in a
container of the official image.

A node is not stopped for a restart if its unit is masked, has not started it, or would start it with another data directory.

Nodes are started and stopped by systemd. If something else starts them, give the command:

	*--runner-start* '_service rabbitmq-server start_'

The command runs on the node's host, and must exit once it has launched the node. It is not run by a shell: quotes
keep words together, but pipes and variables need a script. _{node}_ is replaced by the name of the node (rabbit@mq1),
_{host}_ by the part after the _@_:

	*--runner-start* '_env RABBITMQ\_NODENAME={node} rabbitmq-server -detached_'

A process that systemd has not started is found through RabbitMQ's pid file. While a node begins to boot or shuts down,
there is no such file, and rmqha looks for a broker whose home is *--runner-home*.

A running node is asked where its data, log and settings are. For a stopped one, rmqha reads its unit,
_rabbitmq-env.conf_ and _rabbitmq.conf_. If a command, a condition or another script sets a path in _rabbitmq-env.conf_,
rmqha runs that file as RabbitMQ's user, as RabbitMQ's tools do; never as root. The Erlang cookie is in *--runner-home*, and
so is the data unless something else is configured.

Nodes in containers are reached with *--runner-kind* _docker_ or _kubectl_, which run these tools on this host. By
default, the name of a node's container or pod is the first part of the node's host name: _mq-0_ for
rabbit@mq-0.mq-nodes. To set another name, use *--runner-container* or *--runner-pod*, with _{node}_ and _{host}_ as
above:

	*--runner-kind* _docker_ *--runner-container* '_prod-{host}-1_'

Commands that take a _NODE_ also accept this first part. With kubectl, *--runner-container* names the container
within the pod. Bitnami's image needs *--runner-home*
_/opt/bitnami/rabbitmq/.rabbitmq_.

Both tools act on their current context, which may change at any time. To keep rmqha with one cluster, name that
context in rmqha's own:

	*rmqha context set* _staging_ _runner.context=staging-eu_

Containers are started and stopped by _docker start_ and _docker stop_. To work on the data of a stopped container,
rmqha runs a temporary one with the same image and volumes, and without a network.

Pods are stopped by _kubectl delete pod_ and started again by Kubernetes, so stopping a node restarts it. A pod cannot
be paused or upgraded in place, and its data cannot be moved aside; commands that would have to do so refuse, and say
what works instead. To kill a node, rmqha halts its Erlang VM, and Kubernetes restarts the container. rmqha needs the
rights to get and delete pods, to get pods/log, and to create pods/exec. To see why a pod is missing or not ready, it
needs to get statefulsets, and to list pods, persistentvolumeclaims, services and events; without those rights it says
that this is not known.

Whether a pod is ready, or a container healthy, is part of its node's health. It is asked with these runners, and with
*--via* _kubectl_. Rolling restarts, recoveries and drills wait for it, except where all containers fail Docker's health
check although their nodes serve. *monitor status*, *check*, *watch*, *serve* and *usage* also read the memory limit of
each container or, if the context has settings for reaching the hosts, of each unit. Hosts are asked at most every ten
minutes.

Each of RabbitMQ's tools takes about 80 MiB of a container's memory limit, and so does a probe that runs one. Where there
is no room for that, the kernel might kill the node. Questions through _erl_call_ are still asked. A command that only
reads starts no tool, and says what it has left out. A rolling
restart stops the node without a drain. Other commands ask; such tools then run one at a time, and none runs after one was
killed. *--yes* does not agree for *failover recover* and the *cluster* commands that would run a tool beside every node.

rmqha does not stop a container that was started with _--rm_, a pod that has no controller, or a pod whose data would
be deleted with it.

The log is the standard output of the container, or the file that the node names there when it starts, or that in
*--runner-log-folder*. If Kubernetes has restarted the container, the output of the previous one is read too. The log of a
deleted pod or container is lost. The data is where the container's _RABBITMQ\_MNESIA\_DIR_ or _RABBITMQ\_MNESIA\_BASE_
says, or else in *--runner-home*.

Before a command changes anything on the nodes, it checks that the hosts, containers or pods run the nodes that answer
at the configured addresses, and not those of another cluster with the same names. It compares the uptime and the
cluster ID that _rabbitmqctl_ reports there with those from the management API and the metrics. If they differ, or if no
running node can be asked on its host, the command exits with 1. For *failover drill* and *bench stress*, every node
must confirm. Pods that are reached by *--via* _kubectl_ need no such check.

If the nodes report neither value at their addresses, there is nothing to compare. The command then continues, unless
RabbitMQ runs in containers or pods and *--runner-context* is not set.

If a node has no _name=_, rmqha uses the name that the broker reports, or the one that *failover detect* saw last. If
neither is known, it assumes _rabbit@_ followed by the host name.

# PASSWORDS

A password comes from the URI, *--password-file*, *--password-command* or the variable *RMQHA\_PASSWORD*, or
you are asked for it on the terminal. There is no option for the password itself, because every user of a
machine can read command lines. Passwords never appear in the output: see *SECRETS*.

The broker checks the password at each request. If it is hashed with PBKDF2 (RabbitMQ 4.4), that takes up to half a second of CPU
time, and commands miss their deadlines. Give rmqha's user a long random password, and a SHA-256 hash.

If you give a client certificate but no user or password, rmqha logs in with the certificate (SASL EXTERNAL). The
management API does not accept such a login, so *monitor* and *policy* also need a user and a password. If the metrics
endpoint requires a login (the broker's _prometheus.authentication.enabled_), rmqha uses the same user and password.
While TLS is on, it never sends them over plain HTTP.

A command that uses a second cluster (*--to-context*, *setup diff*, *bench compare*) logs in to it with the password
or certificate of that cluster's context. A login given by options or variables is used only if the context has
neither. With *--to-context*, the context must also not name a different user.

The time spent getting a password counts towards the *--deadline*. If you set no deadline and are at a terminal, you
have an extra minute to answer the prompt or the password command.

When a broker refuses the password, rmqha reads the file or runs the command again, and logs in with the new password if
there is one. So you can rotate it while commands run: write the file first, then change it in the broker. A command runs
at most every 3 seconds, and for up to 20. Standard input, pipes, variables and URIs are read only once.
A credential of systemd is a copy. So under the units that come with rmqha, a service exits with 77 when all nodes refuse
its password, and systemd starts it again with the new one.

# SECRETS

Lists, plans, diffs, errors and bundles show three asterisks in place of a secret, and *setup export* writes a variable.
Only *setup backup* keeps them. These count as secrets:

- the password in a URL, and every value in its query, except for RabbitMQ's own harmless ones, such as _heartbeat_,
  _verify_ and _cacertfile_
- a setting, or a member of a parameter, that is named like a password, secret, token, cookie, credential or key.
  Routing keys are not, and neither are names of files, such as _keyfile_ and _token\_path_
- the arguments of a password command or token command

The names of objects, the arguments of bindings and the contents of messages are shown as they are.

# TOKENS

If the broker accepts OAuth 2 (the plugin rabbitmq_auth_backend_oauth2), rmqha can log in with an access token: as the
password for AMQP, and as a Bearer token for HTTP, which also works with _management.disable\_basic\_auth_. The broker
takes the user's name, tags and permissions from the token. There are three sources:

*--token-file*, *--token-command*
	The first line is the token. Something else keeps the file up to date, and must replace the token before it
	expires. A *--user* from a stronger source, such as a flag over a context, selects a password login instead.

*--token-endpoint*
	rmqha uses the client credentials grant. *--user* is the client's ID, and the password, from any of its sources, is the
	client's secret; the broker gets neither. The URL must be https, except on localhost. A different *--user* from a
	stronger source selects a password login instead.

rmqha fetches the next token when a third of the current one's time is left, and at least every hour; every minute if
the token does not say when it expires. It hands the new token to open AMQP connections, so they go on without a break.
If fetching fails, rmqha warns, keeps the old token, and tries again at shrinking intervals. An expired token is
reported with its time, and exit code 77. A command that has lost its connection waits for a valid token for as
many rounds as *--connection-attempts* allows; *monitor serve* keeps running, and recovers with the next one.

Like passwords, tokens never appear in the output, in the arguments of a process, or in rmqha's files. Before RabbitMQ
4.1, a token of about 4 KB or more needs a larger _initial\_frame\_max_ on the broker.

# LIMITS

Input beyond these limits is refused with a message that names it.

[[ *What*
:[ *At most*
|  A message; a line or record of *publish*
:  512 MiB, as for RabbitMQ
|  A line of *publish --ndjson*
:  700 MiB
|  Nesting of message headers
:  64 levels
|  A compressed body that *--where* looks into
:  64 MiB unpacked
|  A block of a dump file
:  520 MiB unpacked
|  A configuration, set-up, policy or cluster file
:  64 MiB
|  Nesting in JSON
:  1,000 levels
|  Nesting in TOML
:  256 levels; 32 parts in a key
|  An answer of the management API
:  128 MiB; a million objects in a list
|  A snapshot in a recording
:  128 MiB
|  The output of a command that rmqha runs
:  64 MiB

Dump files, recordings, logs and bundles can have any size: they are read a part at a time.

# ENVIRONMENT

*RMQHA\_PASSWORD*
	The password.

*AMQP\_URL*
	A URI, used when nothing else names a node.

*RMQHA\_PASS\_LOGIN*
	With _true_, commands started by rmqha (*--exec*, hooks, *consume --* _COMMAND_) inherit
	*RMQHA\_PASSWORD*, *RMQHA\_URI*, *RMQHA\_VIA* and *AMQP\_URL*. By default these are removed, because they may
	contain a password.

*RMQHA\_YES*
	With _true_, the same as *--yes* for every command. Each skipped question is reported as a warning.

*NO\_COLOR*, *CLICOLOR\_FORCE*
	The first turns colour off. The second turns it on even if the output is not a terminal.

*COLUMNS*
	Width of tables if the output is not a terminal.

*XDG\_CONFIG\_HOME*, *XDG\_STATE\_HOME*
	Directories for configuration and state (default _~/.config_ and _~/.local/state_).

# FILES

_~/.config/rmqha/config.toml_, _/etc/rmqha/config.toml_
	Configuration files; the first overrides the second. *--config* replaces both. Users who cannot read the second
	file can still use rmqha, but must specify the cluster themselves.

_~/.local/state/rmqha/_
	Node state (quarantine, round-robin position), local clusters, and safety copies of messages (see
	*rmqha-queue*(1)). Several processes can use it at the same time. If the home directory is read-only or another
	user's, the state is kept in _/var/tmp/rmqha-UID_ (or in *TMPDIR*), which the system may clean up: there, give *--dir*
	for backups, or set *XDG\_STATE\_HOME*.

# EXIT STATUS

*0*
	Success; the answer is yes.

*1*
	The answer is no: the cluster is unhealthy, a plan has changes, or fewer messages arrived than requested. Most
	commands also exit with 1 if they refuse a change as unsafe, or if you decline.

*3*
	Partial success, such as a health report without the queues of one vhost; standard error says what is missing.

*64*
	Wrong usage, such as an unknown option, or doubtful input. Also: confirmation is needed, but there is no terminal and no *--yes*.

*65*
	Invalid input, such as a malformed or missing file given to *policy plan*.

*68*
	Unknown host name, such as a misspelt *--node*.

*69*
	No node could be reached, the cluster is in no state for the operation, another run holds a lock, memory has run
	out, or the output could not be written.

*70*
	A bug in rmqha.

*75*
	The deadline passed, or a node did not answer, for example because it is frozen.

*76*
	The other side does not speak the protocol, as when *--tls* is used on a port without TLS.

*77*
	Access denied: wrong login, missing permission, or a context that does not allow the change.

*78*
	Invalid configuration, such as an unknown key in the file.

*129, 130, 143*
	Stopped by SIGHUP, SIGINT or SIGTERM, after a clean shutdown. A second SIGINT or SIGTERM ends rmqha at once,
	unless it comes within half a second of the first. Under *nohup*(1), SIGHUP is ignored.

For example, to act only if the cluster is unhealthy (1), and not if it could not be reached (69, 75):

	*rmqha monitor status; [ $? = 1 ] && ./page-me*

## When something does not exist

The exit code depends on what is missing, and on the command:

[[ *Missing*
:< *Commands or options*
:[ *Code*
|  Queue
:  queue, policy explain
:  1
|  Queue
:  consume, bench run
:  65
|  Queue
:  publish (the message is returned)
:  3
|  Exchange
:  publish
:  65
|  Policy
:  policy show, delete
:  1
|  Vhost
:  policy (but see its *plan*), the target of queue migrate
:  1
|  Vhost
:  any login over AMQP
:  77
|  Node
:  queue list --on-node
:  1
|  Node
:  cluster drain, revive, rolling-restart; failover can-stop, recover, drill
:  65
|  Zone
:  failover can-stop, drill
:  65
|  Local cluster, or its node
:  cluster kill, stop, forget and the like
:  64
|  Context
:  --context, RMQHA_CONTEXT, setup diff
:  64
|  Context
:  context show, use; _current_ in the configuration file
:  78
|  Input file
:  publish, setup, policy, monitor diff, failover diagnose, bench report
:  65
|  Configuration file
:  --config, --password-file, --cacert, --conf; cluster form, status
:  78

## When a change is refused as unsafe

The exit code is 1, as for any change that needs *--accept*, unless the page of the command gives another.

*monitor check* and *site status* follow the convention of Nagios instead of all the above: 0 is OK, 1 WARNING,
2 CRITICAL and 3 UNKNOWN.

# SEE ALSO

The pages under *COMMANDS*, and *rabbitmqctl*(8).
