"""The base of the publishers and consumers that run beside a test."""
import threading


class Background(threading.Thread):
    """Does its work() until `stopping` is set: by stop(), or at the end of a `with` block. stop() raises its error."""

    def __init__(self):
        super().__init__(daemon=True)
        self.stopping, self.error = threading.Event(), None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    def run(self):
        try:
            self.work()
        except Exception as error:
            self.error = error

    def stop(self):
        self.stopping.set()
        self.join()
        if self.error:
            raise self.error
