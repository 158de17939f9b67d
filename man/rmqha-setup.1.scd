rmqha-setup(1)

# NAME

rmqha-setup - list and change a cluster's definitions, singly or from files

# SYNOPSIS

*rmqha setup list* [_options_] _KIND_ [_NAME_] [_KEY=VALUE_...]++
*rmqha setup set* [_options_] _KIND_ _NAME_ [_KEY=VALUE_...]++
*rmqha setup delete* [_options_] _KIND_ _NAME_ [_KEY=VALUE_...]++
*rmqha setup restart* [_options_] *shovel*|*upstream* _NAME_++
*rmqha setup plan* [_options_] _FILE_...++
*rmqha setup apply* [_options_] _FILE_...++
*rmqha setup export* [_options_] [_FILE_]++
*rmqha setup diff* [_options_] _BEFORE_ _AFTER_++
*rmqha setup backup* [_options_]++
*rmqha setup restore* [_options_] _FILE_++
*rmqha setup schema*

# DESCRIPTION

Definitions are a cluster's run-time configuration: vhosts with their limits, users and permissions, exchanges,
queues, bindings, policies, and parameters such as shovels and federation upstreams. These commands compare a file,
or one object on the command line, with the cluster and change only what differs, so a second run changes nothing.

The cluster's own name, ID and tags are left out of files. *list* and *set* know
the name and the tags as the global parameters _cluster\_name_ and _cluster\_tags_.

Files also leave out the objects that belong to clients and plugins: exclusive and server-named queues, the queues of MQTT and STOMP
subscribers, objects declared by federation links, and the bindings of all these. They are not exported, compared or
pruned.

# WITHOUT THE TAG ADMINISTRATOR

Any user of the management API can work on the exchanges, queues and bindings of the vhosts in which it has a permission, and
read their policies and limits. Changing policies, and reading or changing shovels and upstreams, needs the tag _policymaker_.
Users, permissions, changes to vhosts, *--prune-cluster*, *backup* and *restore* need the tag _administrator_.

What the user may not read is never pruned. *export* leaves it out, with a note; *diff*, *plan* and *apply* do the rest, and
exit with 3 if the files have any of it. *set* and *delete* exit with 77, also with *--if-exists*.

A replacement is tried under a temporary name in the same vhost, and is refused if the user could not restore the bindings.
RabbitMQ 4 deletes topic permissions with their exchange; only an administrator's run warns of that, and restores them.

# COMMANDS

## list

Lists the objects of one kind, in all vhosts or in that of *--vhost*. Passwords are hidden, and so are columns that
have only usual values. It includes the queues and bindings of clients and plugins, but not the _amq.\*_ exchanges.
Shovels, upstreams and links have a state if their management plugin is enabled, and the user has the tag _monitoring_.
With _NAME_, it exits with 1 if
nothing matches.

_KIND_
	_user_, _permission_, _topic-permission_, _vhost_, _limit_, _exchange_, _queue_, _binding_, _shovel_, _upstream_,
	_parameter_ or _global-parameter_, also in the plural. *list* also takes _link_, for federation links.

_NAME_
	The object's name. For a permission it is the user, for limits the vhost, for a binding the source exchange, and
	for a link the upstream.

*--columns* _A,B_
	@help.

*--no-headers*
	@help. See *LISTS* in *rmqha*(1).

*--only-vhost* _VHOST_
	@help.

## set

Creates an object in the vhost of *--vhost*, or changes the fields that you give. It works as *apply* does with a file
that has only this object, so *--dry-run* shows the plan.

_KEY=VALUE_
	A key of that kind in *FILES*. Separate tags by commas. An item of a table is written
	_arguments.NAME=VALUE_, _limits.NAME=VALUE_ or _value.NAME=VALUE_, and an empty value removes it. The prefix can
	be left out for _x-_ arguments, _alternate-exchange_, limits, and the settings of shovels and upstreams. An item
	that reads as JSON is JSON, and anything else is text. Times and sizes of queues may have a unit, such as _1h_.

	An empty value clears _tags_, _description_ and _password\_hash_, denies everything as _configure_, _write_ or _read_,
	and is the empty _routing\_key_, or the default exchange as _x-dead-letter-exchange_. For other fields it is refused.

Passwords are refused on the command line, where other users could read them. Give a user's as _password\_file_,
_password\_variable_ or _password\_command_. On a terminal, rmqha asks for it without echo: for a new
user, for an existing one if you give no field, and with _password\_file=-_. For a URI with a password, or another
secret, write _KEY=@FILE_, or _KEY=@-_ for standard input.

A binding has no fields besides those that identify it, so *set* adds one, and leaves the others as they are.

*--allow-unknown*
	@help.

*--all-vhosts*
	@help.

## delete

Deletes one object, after showing who is affected and asking. If several have that name, as bindings of one exchange
do, add _KEY=VALUE_ until one is left; a field that does not identify the object is refused. _limits_ removes the limits that you name, such as _max-queues_, or else all. The user who is logged in is never
deleted, nor are that user's permissions. It exits with 1 if there is no such object.

*--if-exists*
	@help, or no such vhost.

*--all-vhosts*
	@help.

## restart

Restarts a shovel, or all federation links to an upstream, and waits up to 15 seconds until they are running; else it
exits with 1. For a shovel that is slow to stop, it waits up to 3 minutes. It needs *--accept links* if their _ack-mode_
would lose the messages in flight.

The link of a federated exchange, and a shovel from an exchange, have a queue of their own at the source, and *delete it
with its messages when they stop*. They also stop when their parameter or vhost is changed or deleted, or a policy or
operator policy of the exchange. The broker even restarts the links of *other vhosts*: those to an upstream whose name is
set anywhere, and all of them when an upstream set or the cluster's name is set.
So *restart*, *set*, *delete*, *apply* and *rmqha policy* need *--accept links*, unless they see that the queue is empty. They can
only count it if the source is this cluster. An upstream with _resource-cleanup-mode=never_ keeps its queue, and so does
a shovel with a _src-queue_. A queue that is kept refuses a link whose _expires_ or _message-ttl_ has changed.

*--accept* _KEY_
	@help.

## plan

Shows what files would change, one line per object. For a deletion, it shows the messages, consumers and connections
affected; for a policy, its effect on queues. Messages are counted when the plan runs. "About" marks a count that may
be a few seconds old. This applies to streams, and to quorum queues that are in use or cannot be queried over AMQP.

The plan then shows how messages would be treated differently: where they no longer arrive, and where they expire, are
dropped, refused or dead-lettered. This covers the end state and the states in between. An existing object may have an
argument, a policy key or an exchange type that rmqha does not know. If the change affects such an object, the plan
reports it, with a key for *--accept*.

A new setting that loses messages or has no effect needs *--accept* too: a dead-letter or alternate exchange that will not
exist, and POLICY-OVERFLOW, POLICY-AT-LEAST-ONCE or POLICY-DELIVERY-LIMIT (see *lint* in *rmqha-policy*(1)). Backups and
definitions exported by RabbitMQ are exempt.

Some things are not possible: the type or the arguments of a queue cannot be changed, and shovels need a plugin.
The plan lists these with a remedy, and still covers everything else.

_FILE_
	TOML or JSON, including definitions exported by RabbitMQ; _-_ for standard input. Several files count as one; if they
	contradict each other, the error names both places. See *FILES*.

*--to-vhost* _VHOST_
	@help. The files must be about one vhost; users and global parameters in them are applied as usual. Messages are not
	copied. A shovel comes along only if both its URIs name that vhost without a host, such as _amqp:///shop_. Other shovels
	and all federation upstreams are left out with a warning, because a copy would take messages away from the original.

*--set* _NAME=VALUE_
	@help. Other users of the machine can see the value on the command line. A variable that no file uses, or that is
	given two values, is refused.

*--set-file* _NAME=FILE_
	@help. A trailing newline is removed. Plans and errors show _\*\*\*_ for the value, except in the names of
	objects, in bindings and in policies.

*--allow-unknown*
	@help.

*--only-vhost* _VHOST_
	@help. The rest is left out, and nothing outside is pruned. A vhost that is given does the same; if it comes from a
	variable or a URI, what is left out makes the exit code 3. But files that would also change users or global parameters
	are then refused: choose with this option or *--all-vhosts*.

*--all-vhosts*
	@help.

*--prune*
	Delete objects that are missing from the files. A kind of object is pruned only if the files have a list for it: a
	file without _queues_ deletes no queue. In the vhosts listed under _vhosts_, all those kinds are pruned, so
	_queues = []_ deletes all queues there. In any other vhost, a kind is pruned only if the files define an object of
	that kind in that vhost. Vhost patterns do not count. Queues with _auto\_delete_ or _x-expires_ come and go with
	their clients, and are never pruned. Neither are operator policies that the user cannot delete. A queue with
	consumers, and an exchange that such a temporary queue is bound to, need *--accept in-use*.

*--prune-cluster*
	@help. A vhost that is protected from deletion stays. The user who is logged in is never deleted, and
	neither option deletes that user's permissions. A user with the tag _protected_ stays too, and keeps its permissions
	unless the files list that user.

*--replace*
	@help. A replaced queue loses its messages. Messages published while a queue or exchange is missing are lost too.
	Bindings are restored, including those of clients and federation links, and so are auto-delete exchanges.
	It holds the lock of a migration: see *TWO RUNS AT ONCE* in *rmqha-queue*(1).

*--accept* _KEY_
	@help.

## apply

Applies the files to the cluster, in this order:

. vhosts, users and permissions
. new exchanges, queues and bindings
. replacements
. parameters, such as shovels, which would otherwise declare their queues themselves
. deletions

Policies are set before the new queues. The exception is a vhost where they change the behaviour of existing queues or
exchanges. There they are set after the replacements, so that the new route for dead letters already exists.

A user never has more rights in between than before or after. While both its permissions and its topic permissions
change, it gets interim permissions, which allow only what the old and the new ones both allow. They also close an
exchange that is being replaced, until its topic permissions are back. If the broker refuses a topic permission, the new
permissions are not set either. If it refuses the interim permissions, apply stops with exit code 3. Recent releases
refuse a pattern of more than 1,024 bytes; then change permissions and topic permissions in two runs, those that restrict first.

Apply asks before it deletes anything or drops messages. Right before deleting a queue or vhost, it counts the
messages again, and skips the deletion if there are more than you agreed to. *--yes* agrees to any number. If a
difference still needs *--accept*, apply changes nothing and exits with 1.

Before a replacement, apply tries the new declaration in a temporary vhost, named _rmqha-trial-_ with a random suffix.
If the broker refuses it, the old queue or exchange stays. The definitions that a replacement deletes are saved in
_~/.local/state/rmqha/setup_ until they have been restored. After a failure or a crash, the next apply by the same
user on this machine restores them.

If the broker refuses an object, apply reports it with the broker's reason and continues with the others. At the end
it compares the cluster with the files again. If the broker stops answering, run the same command again to apply the rest.

Whoever creates a vhost gets all permissions in it, unless the files give that user others.

To delete queues, a user needs permissions in their vhost. Apply grants them to the user who is logged in, and revokes
them at the end, even if it is interrupted.

*apply* takes the same options as *plan*.

## export

Writes the cluster's definitions for review and version control; for a backup, use *backup*. Password hashes are left
out. Secrets in parameters, such as the passwords in the
URIs of shovels and federation upstreams, become variables, and a note names them. Queues with _auto\_delete_ or
_x-expires_ are left out; *backup* has them.

_FILE_
	A name that ends in .toml selects TOML. Any other selects JSON, which RabbitMQ can import if it contains no
	variables. The file is readable by its owner only. An earlier export is replaced. Without
	_FILE_, the definitions go to standard output: as TOML or, with *--format* json, as JSON. The name of a picture, such
	as _shop.svg_, is refused, and so is that of a graph without *--graph*.

*--force*
	@help. That is a file written by hand, a backup, or an export to which somebody has added comments, variables or
	passwords.

*--only-vhost* _VHOST_
	@help. The file has the permissions in these vhosts, and *apply --prune* of it reaches no others. A vhost that is
	given does the same.

*--all-vhosts*
	@help.

*--password-hashes*
	@help. Keep such a file secret: a hash is quick to test against guesses.

*--no-passwords*
	@help. *apply* of such a file leaves the passwords of existing users as they are, and cannot create a user. JSON lists
	the users as _users\_without\_passwords_, which RabbitMQ's own import ignores: it would clear their passwords.

*--graph* _dot|mermaid_
	@help. It has the exchanges, queues and bindings; dashed arrows for dead letters and alternate exchanges; and bold ones
	for shovels and federation. A dead end is red: an exchange that is missing or has no bindings, or a queue whose dead
	letters reach no queue. The _amq.\*_ exchanges are drawn only where they are used. Any user of the management API can
	draw a vhost, but its shovels need the tag _policymaker_; without them, the exit code is 3.

## diff

Compares two sets of definitions, and shows what only one has, and which values differ ("first -> second"). *--set*, *--set-file* and *--allow-unknown* work as for *plan*, and
*--only-vhost* as for *export*.

An object that exists on only one side is a difference. A field that a file leaves out takes the default for a new
object: a user has no tags, and a queue has the type that *FILES* describes. Such a queue also matches a classic
queue of a cluster, unless the file gives its vhost another default. A password that a file leaves out matches any of a cluster.

_BEFORE_, _AFTER_
	A file, or a context of the configuration file.

## backup

Saves all of the cluster's definitions, with password hashes and the passwords in URIs, to a new file that only its
owner can read, and prints the file's name. RabbitMQ can import this file too. Durable subscriptions of STOMP and MQTT
clients are included, unless their bindings have arguments, as those of MQTT do from RabbitMQ 3.13 on.

With *--dry-run* it only names the files that it would write and delete. With *--format* json it prints _file_,
_deleted_ and _dry_run_.

*--dir* _DIR_
	Directory for the backups (default: _~/.local/state/rmqha/backups_).

*--keep* _N_
	Delete all but the newest _N_ backups of this cluster. A backup belongs to this cluster if both the cluster name
	and the internal cluster ID match. All other files stay, including backups without an ID (default: keep all).

## restore

Restores a backup, or definitions exported by RabbitMQ, into an empty cluster of the same or a newer version. Settings
that a newer version no longer accepts are left out or translated, and reported: ha-\* keys, _queue-master-locator_,
and the queue arguments _x-queue-master-locator_, _x-queue-version_ 1 and _x-consumer-timeout_. On RabbitMQ 4, a vhost
without a default queue type in the backup gets classic, whatever the default of the new nodes is.

Restore compares how each queue and exchange behaved on the old version with how it will behave on the new one. For
example, a policy that does nothing but mirroring is left out, so a lower-priority policy with a length limit may take
over. Such a difference needs *--accept*. So does the default delivery limit of quorum queues, where no dead-letter
exchange takes what it drops. Their priority levels are only shown.

If the cluster has vhosts, exchanges or queues that are not in the backup, nothing is changed. If a restore was
interrupted, run the same command again. The user who is logged in keeps the password set on the new cluster.

*--quorum*
	RabbitMQ 4 has no mirrored queues. Convert mirrored queues to quorum queues where possible. A durable one
	that is not converted becomes a classic queue with a single replica, which needs *--accept replication*. So does *apply*
	of such definitions.

*--accept* _KEY_
	@help.

*--all-vhosts*
	@help.

## schema

Prints the JSON schema of the files that *plan* and *apply* read. Editors use it to complete and check what you type:
save it, and begin a TOML file with _#:schema ./rmqha-setup.json_, or a JSON file with the key _$schema_.

# FILES

The lists and fields in a file have the same names as in RabbitMQ's definitions. Fields with a default can be left
out:

```
vhost = "shop"                            # for entries that name none

[[vhosts]]
name = "shop"
default_queue_type = "quorum"             # RabbitMQ 3.11 and later
limits = { max-connections = 500, max-queues = 100 }

[[users]]
name = "app"
password_file = "app.password"

[[permissions]]
user = "app"
vhost = "shop*"
write = "^orders"
read = ".*"

[[exchanges]]
name = "events"
type = "topic"

[[queues]]
name = "invoices"
arguments = { x-delivery-limit = 5 }

[[bindings]]
source = "events"
destination = "invoices"
routing_key = "order.*"

[[policies]]
name = "length"
pattern = "^invoices"
definition = { max-length = 100000 }

[[parameters]]
component = "shovel"
name = "to-archive"
value = { src-uri = "amqp://", src-queue = "done", dest-uri = "amqps://app:${archive}@archive" }
```

Each entry can also be on one line, as *export* writes it: _queues = [{ name = "invoices" }]_, or just its name:
_queues = ["invoices"]_.

_vhosts_
	_name_, _description_, _tags_, _default_queue_type_, _limits_, _protected_from_deletion_ (RabbitMQ 4.0.6 and
	later). Fields that are left out are not changed.

_users_
	_name_, _tags_, _limits_, and one of _password_file_ (relative to this file), _password_command_,
	_password_variable_, _password_hash_ with _hashing_algorithm_, or _plain_text_password_. Fields that are left out
	are not changed, but a new user needs one of these five. An empty _password_hash_ means no password, as for a user who logs in with a certificate; the
	other four must not be empty. A password is sent to the broker, which checks it by its own rules and hashes it, so
	use TLS. *plan*, *diff* and *--dry-run* never run a _password_command_, and say that this password is not compared.

_permissions_
	_user_, _vhost_, and the patterns _configure_, _write_ and _read_ (default: none).

_topic_permissions_
	_user_, _vhost_, _exchange_, _write_, _read_.

_exchanges_
	_name_, _vhost_, _type_ (default direct), _durable_ (true), _auto_delete_ (false), _internal_ (false),
	_arguments_.

_queues_
	_name_, _vhost_, _type_, _durable_ (true), _auto_delete_ (false), _arguments_. An existing queue keeps its type
	if none is given. A new one is a quorum queue, as with *rmqha queue declare*, so clients that declare it must give
	that type too. There are these exceptions:

	- It gets the _default\_queue\_type_ of its vhost if the files state one, or if that is _quorum_ or _stream_.
	- It is classic if it is not durable, is auto-delete, or is mirrored by a policy.
	- It is classic, with a note, if a quorum queue would not have one of its arguments or policy keys, such as
	  _x-max-priority_.

_bindings_
	_source_, _destination_, _destination_type_ (default queue), _vhost_, _routing_key_, _arguments_. TOML and JSON
	cannot express some argument types, such as void, decimal or short integer. For such a binding, *export* and
	*backup* add its _properties_key_. rmqha uses this key to create the binding with the exact arguments over AMQP;
	RabbitMQ's own import does not. Remove the key when you change the arguments.

_policies_
	As in *rmqha-policy*(1); files for *policy apply* work here too.

_parameters_, _global_parameters_
	_component_ (not for global ones), _name_, _vhost_, _value_.

*Patterns.* In permissions, policies and the settings of vhosts, a _\*_ in the name of a vhost stands for any text.
Such an entry applies to all matching vhosts in the cluster and in the files, but creates no vhost. An entry that
names the vhost in full takes precedence. Write _\\\*_ for the character itself.

*Variables.* _${name}_ in a value is replaced by the value from *--set* or *--set-file*, so that one file serves
staging and production. _"${size:number}"_ becomes a number. Write _$${_ for the characters _${_, and _"${:null}"_ for
null, which TOML does not have. In the login, the vhost or the query of an AMQP URI, a value is percent-encoded unless
it is already valid there: _a/b_ and _a%2Fb_ give the same URI.

*Definitions.* Files exported by RabbitMQ 3 and 4 are read as they are, whether they cover the cluster or a single
vhost. The export of a single vhost is applied to the vhost named by *--vhost*, if given. Such files may contain
_password_ in plain text, but no _password_command_. A new queue without a type gets its vhost's default type from the
definitions, or classic if they have none. rmqha warns if another type may have been intended.

*Values.* The arguments of queues and the keys of policies are read and checked as on the command line: _"1h"_, _"10MB"_,
_"5"_ and _5.0_ become whole numbers where the key takes one. A new argument or tag that looks misspelt is refused,
unless you add *--allow-unknown*. Files may be UTF-16, and may have no-break spaces between their values. A file whose
name ends in neither .toml nor .json is recognised by its beginning.

# EXIT STATUS

*0*
	Success, or nothing to do. *diff*: there is no difference.

*1*
	*plan*: there is something to change. *diff*: there is a difference. *apply*, *restore*: a change needs *--accept*, or
	you declined.

*3*
	*plan*: something is not possible, or needs *--accept*. *apply*: something was refused, is not possible, or still
	differs. *plan*, *diff*: no difference was found, but something was not compared, such as a _password\_command_.
	*list*, *export*, *backup*: a warning names what is missing, or the old backup that could not be deleted.

*64*
	Wrong usage. *restore*: the cluster is not empty. *diff*: an argument is neither a file nor a context.

*65*
	A file does not exist, or is invalid.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

```
rmqha setup plan shop.toml                                # exits 1 if there is something to change
rmqha setup apply shop.toml --set-file archive=archive.password
rmqha setup apply shop.toml --prune --dry-run             # also show what would be deleted
rmqha setup export shop.toml                              # keep it under version control
rmqha setup diff staging production
rmqha setup backup --dir /var/backups/rabbitmq --keep 30  # in a cron job
```

# SEE ALSO

*rmqha*(1), *rmqha-policy*(1), *rmqha-queue*(1)
