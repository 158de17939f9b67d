"""Legal names for queues, vhosts and users that a shell, Erlang, a URL or an option parser could change."""
AWKWARD_NAMES = ("billing$retry", "$(touch injected)", "`touch injected`", 'say "hi"', "it's", "back\\slash\\",
                 "a b, c", "100%25 ~/x", "-n", "Grüße 注文", "long" + "x" * 251)


def names_for(version):
    """RabbitMQ 3 fails with an internal error when it refuses a declare, even a passive one, with names in other scripts."""
    return [name for name in AWKWARD_NAMES if name.isascii() or version >= (4, 0)]
