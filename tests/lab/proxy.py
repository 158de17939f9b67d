"""A TCP proxy on 127.0.0.1, which can watch or hold what passes."""
import contextlib
import socket
import threading


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def as_it_comes(stream):
    return iter(stream.read1, b"")


class Proxy:
    """Leads from its `port` to the port `target`. `requests` turns a client's stream into the pieces to pass on,
    and `answers` the server's."""

    def __init__(self, target, requests=as_it_comes, answers=as_it_comes):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port, self.sockets, self.frozen = self.listener.getsockname()[1], [self.listener], set()
        in_background(self._accept, target, requests, answers)

    def freeze(self):
        """The connections that are open now carry nothing from now on."""
        self.frozen = set(self.sockets)

    def connection_of(self, stream):
        """A number that is the same for both directions."""
        return [end.fileno() for end in self.sockets[1:]].index(stream.fileno()) // 2

    def cut(self):
        """Closes the connections that are open now."""
        self._hang_up(*self.sockets[1:])

    def stop(self):
        self._hang_up(*self.sockets)

    def _accept(self, target, requests, answers):
        with contextlib.suppress(OSError):  # it is stopped
            while True:
                ends = self.listener.accept()[0], socket.create_connection(("127.0.0.1", target))
                self.sockets += ends
                in_background(self._pass_on, *ends, requests)
                in_background(self._pass_on, *reversed(ends), answers)

    def _pass_on(self, source, target, pieces):
        with contextlib.suppress(OSError), source.makefile("rb") as stream:
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for piece in pieces(stream):
                if source not in self.frozen:
                    target.sendall(piece)
        if source not in self.frozen:
            self._hang_up(source, target)

    @staticmethod
    def _hang_up(*ends):
        for end in ends:
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)
            end.close()
