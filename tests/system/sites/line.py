"""The line between two sites. Run as a program, it forwards ports with delay and packet loss:

    line.py PORT...

FAR:PORT then leads to 127.0.0.1:PORT. Packets to FAR come out of a TUN device, and go back in later with their
addresses swapped, which keeps their checksums. That needs no netem, but a network namespace of one's own. SIGSTOP cuts
the line.
"""
import asyncio
import fcntl
import os
import random
import struct
import subprocess
import sys

NEAR, FAR = "10.99.0.1", "10.99.0.2"
DELAY, LOSS = 0.025, 0.01  # each way
TUNSETIFF, TUN_WITHOUT_HEADER = 0x400454CA, 0x1001


async def copy(reader, writer):
    try:
        while data := await reader.read(65536):
            writer.write(data)
            await writer.drain()
    except OSError:
        pass
    writer.close()


async def forward(reader, writer):
    try:
        broker = await asyncio.open_connection("127.0.0.1", writer.get_extra_info("sockname")[1])
    except OSError:
        writer.close()
        return
    await asyncio.gather(copy(reader, broker[1]), copy(broker[0], writer))


async def main(ports):
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", b"line", TUN_WITHOUT_HEADER))
    subprocess.run(f"ip address add {NEAR} peer {FAR} dev line && ip link set line up", shell=True, check=True)
    loop, dice = asyncio.get_running_loop(), random.Random(1)

    def reflect():
        packet = os.read(device, 65536)
        if packet[0] >> 4 == 4 and dice.random() >= LOSS:
            loop.call_later(DELAY, os.write, device, packet[:12] + packet[16:20] + packet[12:16] + packet[20:])

    loop.add_reader(device, reflect)
    servers = [await asyncio.start_server(forward, NEAR, int(port)) for port in ports]
    print("ready", flush=True)
    await servers[0].serve_forever()


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1:]))
