rmqha-policy(1)

# NAME

rmqha-policy - show, plan and change policies

# SYNOPSIS

*rmqha policy list* [_options_]++
*rmqha policy show* [_options_] _NAME_++
*rmqha policy set* [_options_] _NAME_ _PATTERN_ [_KEY=VALUE_...]++
*rmqha policy set* [_options_] _NAME_ *--add* _KEY=VALUE_|*--drop* _KEY_++
*rmqha policy set-ha* [_options_] *--mode* _MODE_ _NAME_ _PATTERN_++
*rmqha policy delete* [_options_] _NAME_++
*rmqha policy explain* [_options_] _QUEUE_++
*rmqha policy lint* [_options_]++
*rmqha policy plan* [_options_] _FILE_++
*rmqha policy apply* [_options_] _FILE_++
*rmqha policy export* [_options_]

# DESCRIPTION

A policy sets arguments for all queues and exchanges of a vhost whose names match its pattern. These commands
use the management API of one node that answers.

*Which policy applies?* Only the matching policy with the highest priority. If several share that priority, the broker
picks any of them, so give each policy a different priority. If a policy has a key that the queue's type does not
support, such as *max-age* for anything but a stream, none of its keys apply to that queue.

*Operator policies* are chosen in the same way, and then merged with the policy. If both set a limit, the lower one
applies. For *target-group-size*, the higher value applies; for *ha-mode* and *ha-params*, the setting with more
replicas. For any other key that is not a number, the operator policy wins.

*Patterns* are Perl-compatible regular expressions and may match any part of a name. Use *^* and *$* to match
the whole name.

*What happens to messages?* *set*, *set-ha*, *delete*, *plan* and *apply* compare how the queues and exchanges treat
messages now, after each single change, and in the end. They show each difference, such as a lower limit, or a
dead-letter exchange that is lost because another policy takes over. In JSON these are listed under _differences_. If
a command asks for confirmation, the prompt says what would be lost.

If rmqha cannot tell what would happen, nothing is changed unless you add *--accept* with the key that is shown. This
applies to tied policies that treat a queue differently (_policy-tie_), to a pattern that rmqha cannot parse
(_policy-pattern_), and to a policy key that rmqha does not know. For the last two, you can use *--allow-unknown*
instead.

# COMMANDS

## list

Lists the policies and operator policies of a vhost.

*--all-vhosts*
	@help.

*--only-vhost* _VHOST_
	@help.

*--operator*
	@help.

*--columns* _A,B_
	@help.

*--no-headers*
	@help. See *LISTS* in *rmqha*(1).

## show

Shows a policy in full, and the operator policy of the same name.

*--operator*
	@help.

## set

Creates or replaces a policy. A policy that is already the same is not touched.

*--priority* and *--apply-to* without _PATTERN_ change only that. With _PATTERN_ and without *--add* and *--drop*, an existing policy is replaced completely, as with *rabbitmqctl set_policy*: keys and priority that are not
given again are lost. The change is shown, with a command to undo it. Keys and values are checked before
anything is sent.

With *--dry-run*, the command shows which queues would change and how, and which keys would have no effect. It also
rejects anything that this version of the broker would reject.

*Message loss.* A lower _max-length_ or _max-length-bytes_ immediately drops the oldest messages of longer queues,
unless their _overflow_ is _reject-publish_. _max-length-bytes_ and _max-age_ drop the oldest segments of a stream, and
_expires_ deletes a queue without consumers, with its messages. Before making such a change, rmqha shows the queues and
the number of messages, and asks for confirmation. It also asks for confirmation when it cannot count the messages, or when unacknowledged messages
would exceed _max-length_ when they go back. After your answer it counts again, and changes nothing if more would go. Without a terminal it needs
*--yes*. *--dry-run* shows the same.

Any loss besides the limits that the policy itself sets needs *--accept*: a dead-letter exchange that goes, because the
policy is replaced or outranked; a lower limit of another policy that takes over; or queues that cannot be listed. And any
change to the policy of a federated exchange restarts its links: see *restart* in *rmqha-setup*(1).

*set* and *apply* refuse a policy for quorum queues that has POLICY-OVERFLOW or POLICY-AT-LEAST-ONCE (see *lint*), unless
you add *--accept overflow* or *--accept dead-letter-strategy*.

_KEY=VALUE_
	Keys of the definition: _max-length=1000_, _overflow=reject-publish_.

*--definition* _JSON_
	@help.

*--add* _KEY=VALUE_
	@help. _PATTERN_, *--priority* and *--apply-to* change only if you give them. A policy that does not exist is created
	if you give _PATTERN_. Runs at the same time take turns, by a lock on the broker, if the user may declare the queue
	_rmqha.policy.lock.\*_. If somebody else changes the policy meanwhile, nothing is changed, and the exit code is 1.

*--drop* _KEY_
	@help. A key that the policy does not have is no error. *--drop* _a_ _b_ is refused, because _b_ would become the
	pattern: put a new _PATTERN_ before *--add* and *--drop*.

*--apply-to* _all|queues|classic\_queues|quorum\_queues|streams|exchanges_
	@help.

*--priority* _N_
	@help.

*--operator*
	@help.

*--allow-unknown*
	@help. It also accepts patterns that rmqha cannot parse.

*--accept* _KEY_
	@help.

## set-ha

Mirrors classic queues, up to RabbitMQ 3.13: creates a policy with the ha-\* keys, or replaces one as *set*
does. On a broker without mirrored queues it changes nothing, and shows how to replicate queues there.

*--mode* _all|exactly|nodes_
	@help.

*--params* _N_
	@help.

*--ha-nodes* _NODE,..._
	@help. A node that is not in the cluster is refused.

*--sync-mode* _automatic|manual_
	@help. With _manual_, those messages have one copy until you run *rmqha queue sync*.

*--sync-batch-size* _N_
	@help.

*--promote-on-failure* _always|when-synced_
	@help.

*--promote-on-shutdown* _always|when-synced_
	@help.

*--priority* _N_
	@help.

*--apply-to* _queues|classic\_queues|all_
	@help.

*--accept* _KEY_
	@help.

## delete

Deletes a policy; asks first. Without a terminal it needs *--yes*. If queues lose their dead-letter exchange, or a policy with
a lower limit takes over, it also needs *--accept*.

*--operator*
	@help.

*--accept* _KEY_
	@help.

*--if-exists*
	@help.

## explain

Shows the effective settings of a queue, and which policy sets them. It first lists every key and argument with its source, and how
the queue's own arguments, the operator policy and the queue's type affect that key. Then it lists every policy of the
vhost with one of these results:

*in force*
	This policy applies.

*tied*
	Another policy has the same priority; the broker picks one.

*outranked*
	Another policy has a higher priority.

*not applied*
	The policy has a key that the queue's type does not support.

*other type*
	The policy's apply-to excludes this type of queue.

*no match*
	The policy's pattern does not match.

If a key is set both in the queue's arguments and by a policy, the lower value applies for limits, and the queue's own
value for other keys. There are exceptions: quorum queues take _overflow_ and _delayed-retry-type_ from the policy,
and before RabbitMQ 4 also _expires_; streams take everything except _queue-leader-locator_ from the policy. In JSON,
_in_force_ holds the final value of each key. Warnings point out settings that lose messages: see *lint*.

rmqha works out the result itself, by the broker's rules. If the broker reports something else, a note says so: the
broker's answers can be up to 10 seconds old.

## lint

Finds likely mistakes in policies. *rmqha monitor audit* reports the same.

*POLICY-TIE*
	Another policy has the same priority for the same queues.

*POLICY-NOT-APPLIED*
	The policy has a key that some matching queues do not support, and so does not apply to them.

*POLICY-KEY-UNUSED*
	A key has no effect on the matching queues.

*POLICY-SHADOWED*
	The policy applies to none of the queues it matches, or federates none of the exchanges.

*POLICY-NO-MIRRORS*
	The policy has no _ha-mode_, and outranks one that has, so durable classic queues have no mirrors. A policy with
	_expires_ is taken to be meant for temporary queues.

*POLICY-NO-QUEUE*
	The policy matches no queue.

*POLICY-INVALID*
	The policy has a key or value that is not valid.

*POLICY-PATTERN*
	rmqha cannot parse the policy's pattern.

These codes are about losing messages, and also cover the arguments of queues:

*POLICY-OVERFLOW*
	A quorum queue has _overflow=reject-publish-dlx_, which acts like _drop-head_: when full, it drops
	confirmed messages.

*POLICY-DEAD-LETTERS*
	Dead letters go to an exchange or queue that does not exist, to an exchange that routes none of their keys, or only
	back to the queue in which they have expired. They are lost.
	With _dead-letter-strategy=at-least-once_ they stay in the source queue instead, until the queue is full and
	refuses messages.

*POLICY-AT-LEAST-ONCE*
	_dead-letter-strategy=at-least-once_ has no effect without _overflow=reject-publish_ and a
	_dead-letter-exchange_.

*POLICY-DELIVERY-LIMIT*
	A quorum queue was declared with an _x-delivery-limit_ below 0. From RabbitMQ 4 on this means no limit; earlier
	versions drop a message the first time it is requeued.

*--all-vhosts*
	@help.

*--only-vhost* _VHOST_
	@help.

## plan

Shows what a file would change: for each queue, the policy before and after and the changed arguments, and
which messages would be dropped. If several policies share the highest priority, it shows the effect of each.

It exits with 1 if there is something to change, with 65 if the broker's version does not know a key or an
*apply_to*, and with 3 if the file names a vhost that does not exist; the rest is still planned. If none of its vhosts
exists, it exits with 65.

If the file has *vhosts* patterns or names a vhost without policies, a hung node can delay the other nodes' answers by
up to a minute. In that case allow more time, for example *--deadline* 2m.

_FILE_
	TOML or JSON, including definitions exported by RabbitMQ, and the JSON of *list* and of _/api/policies_; _-_ for
	standard input. Times and sizes may have a unit, such as _"1h"_. See *FILES*.

*--only-vhost* _VHOST_
	@help.

*--prune*
	@help.

*--allow-unknown*
	@help. It also accepts patterns that rmqha cannot parse.

*--accept* _KEY_
	@help.

*--all-vhosts*
	@help.

## apply

Applies the policies of a file. Policies that are already the same are not touched, so a second run changes
nothing.

New policies come first, then changes, then deletions. Where possible, the changes are ordered so that no queue
loses a key in between: without _ha-mode_, for example, it would drop its mirrors.

Before the first change, the current policies of these vhosts are saved to a file; apply that file to restore them.
rmqha warns about keys that the broker no longer accepts, such as the mirroring keys on RabbitMQ 4. It asks before
messages are dropped, as *set* does.

If the broker's version does not know a key or an *apply_to*, nothing is changed. If the broker refuses a policy for
another reason, *apply* stops at that policy; run the same command again to apply the rest. Each change may take 20
seconds, unless *--deadline* limits the total.

*--only-vhost* _VHOST_
	@help.

*--all-vhosts*
	@help.

*--prune*
	@help. It asks first. Operator policies stay, with a note, if the user is no administrator or the broker allows no
	changes to them, as on Amazon MQ. One that the file would change is then skipped, and the exit code is 3.

*--allow-unknown*
	@help. It also accepts patterns that rmqha cannot parse.

*--accept* _KEY_
	@help.

*--wait*
	@help. The broker needs up to 10
	seconds. The limit is 2 minutes, or *--deadline*.

*--rollback* _FILE_
	@help. The format is TOML if the name ends in .toml, else JSON. If the file already exists with different content,
	nothing is changed, because it may hold the policies saved by an earlier run.

## export

Exports policies in the format of *apply*, always in the same order: as TOML or, with *--format* json, as
definitions that RabbitMQ can import too.

*--all-vhosts*
	@help.

*--only-vhost* _VHOST_
	@help.

# FILES

A file for *plan* and *apply* contains a list of policies:

```
vhosts = ["/"]               # the vhosts it covers, besides those of its policies

[[policies]]
name = "limit"
vhost = "/"                  # default: --vhost
pattern = "^orders\\."
apply_to = "queues"          # default all
priority = 10                # default 0
[policies.definition]
max-length = 100000
overflow = "reject-publish"

[[policies]]
name = "cap"
vhosts = "^tenant-"          # every vhost whose name matches
operator = true              # an operator policy
pattern = ""
[policies.definition]
max-length-bytes = 1000000000
```

_allow\_unknown = true_ lets a policy have keys that rmqha does not know; an export sets it where needed.

JSON has the same structure. In definitions exported by RabbitMQ, the policies, operator policies and vhosts are used,
even if the file was edited. Definitions of a single vhost are refused if *--vhost* names another one. A policy that
names its vhost overrides one that matches that vhost through a *vhosts* pattern. Files must be UTF-8.

# EXIT STATUS

*0*
	Success, or nothing to do.

*1*
	No such policy, queue or vhost; *lint* has findings; *plan* has changes; a change needs *--accept*,
	also with *--dry-run*; or you declined.

*3*
	*apply* made some changes, then one failed or was not answered; or the file names a vhost that does
	not exist, and the rest was planned or applied. *export* has left out a vhost that the user cannot see, or *lint*
	could not check where dead letters go.

*64*
	A key or value that no broker accepts.

*65*
	The file or the pattern is invalid, the broker refuses the policy, or the broker does not support mirrored queues.

*77*
	The user lacks the tag policymaker, the tag administrator for operator policies, or a permission in
	the vhost.

Other exit codes, and the options common to all commands, are described in *rmqha*(1).

# EXAMPLES

Show which queues would change, and how:

	*rmqha policy set limit '^orders\\.' max-length=100000 overflow=reject-publish --dry-run*

Limit all queues of the vhost to 1 GB, whatever their policies say:

	*rmqha policy set cap '.\*' max-length-bytes=1000000000 --operator*

# SEE ALSO

*rmqha*(1), *rmqha-queue*(1), *rmqha-monitor*(1)
