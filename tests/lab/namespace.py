"""A network namespace for this process."""
import contextlib
import ctypes
import os
import signal
from pathlib import Path

from lab.program import Unavailable, run

CLONE_NEWNET = 0x40000000


@contextlib.contextmanager
def own_network():
    """During the block, this thread and all that it starts have only a loopback device of their own. Processes that
    are still in there at the end are killed."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/proc/thread-self/ns/net") as outside:
        if libc.unshare(CLONE_NEWNET) != 0:
            raise Unavailable(f"no network namespace: {os.strerror(ctypes.get_errno())}")
        inside = os.readlink("/proc/thread-self/ns/net")
        try:
            run("ip link set lo up")
            yield
        finally:
            assert libc.setns(outside.fileno(), CLONE_NEWNET) == 0
            for process in Path("/proc").glob("[0-9]*"):
                with contextlib.suppress(OSError):  # it has ended
                    if os.readlink(process / "ns/net") == inside:
                        os.kill(int(process.name), signal.SIGKILL)
