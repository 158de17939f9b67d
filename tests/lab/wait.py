"""Waiting for a condition. Timeouts only end what would never happen: they are long enough for a busy machine."""
import time

DEADLINE = 120  # seconds, for what takes a few on a quiet machine


def poll(condition, seconds=DEADLINE):
    """The first result of `condition` that is true, or its last one when the time is up."""
    end, pause = time.monotonic() + seconds, 0.02
    while True:
        begun = time.monotonic()
        if (result := condition()) or time.monotonic() > end:
            return result
        # A costly check is made less often, because it slows down what it waits for.
        pause = max(min(2 * pause, 0.5), min(time.monotonic() - begun, 2))
        time.sleep(pause)


def wait_until(what, condition, seconds=5 * DEADLINE / 2, ignoring=()):
    """As poll(), but fails the test when the time is up. The exceptions in `ignoring` mean "not yet"."""
    problem = ""

    def attempt():
        nonlocal problem
        try:
            return condition()
        except ignoring as error:
            problem = f" ({error})"
            return None

    result = poll(attempt, seconds)
    assert result, f"not after {seconds:.0f} s: {what}{problem}"
    return result
