"""Messages that pass through a pipe are in a queue, with their reader, or in a file that is named."""
import re
import subprocess
from pathlib import Path

import pytest

from lab.wait import wait_until
from system.scripts.queues import fill, numbers_in


def test_what_a_failed_reader_left_in_the_pipe_stays_in_the_queue(vhost):
    fill(vhost, "jobs", 300)
    with subprocess.Popen(vhost.rmqha.argv("consume jobs"), stdout=subprocess.PIPE, bufsize=0) as consume:
        assert [int(consume.stdout.readline()) for _ in range(15)] == list(range(15))
        wait_until("the statistics show what waits in the pipe", lambda: vhost.cluster.api(
            "GET", f"queues/{vhost.path}/jobs").get("messages") == 285)
    wait_until("they are back", lambda: vhost.client.ready("jobs") == 285)


def test_piped_input_that_is_not_published_can_be_sent_again(vhost):
    lines = "".join(f"{number}\n" for number in range(50))
    said = vhost.rmqha("publish -r jobs --lines --quiet", stdin=lines, exits=(1, 3, 65))
    fill(vhost, "jobs", 0)
    vhost.cluster.program(re.search("again with: rmqha (publish .*)", said.err)[1])
    assert numbers_in(vhost, "jobs") == list(range(50))
    assert ".ndjson" not in vhost.rmqha("publish -r jobs --lines", stdin=lines)


@pytest.mark.parametrize("bad, code", [("no envelope", 65), ('{"routing_key": "other", "body": "1"}', 64)])
def test_piped_input_that_is_rejected_is_saved_with_what_follows(vhost, bad, code):
    fill(vhost, "jobs", 0)
    rest = f'{bad}\n{{"body": "2"}}\n'
    said = vhost.rmqha("publish -r jobs --ndjson", stdin='{"body": "0"}\n' + rest, exits=code)
    assert Path(re.search('saved in "(.*rejected.*)"', said.err)[1]).read_text() == rest
    assert numbers_in(vhost, "jobs") == [0]


def test_a_recording_ends_with_its_reader(cluster):
    with subprocess.Popen(cluster.rmqha.argv("monitor record --interval 100ms"), stdout=subprocess.PIPE) as record:
        assert record.stdout.readline().startswith(b"{")
        record.stdout.close()
        try:
            wait_until("it has ended", lambda: record.poll() is not None)
        finally:
            record.kill()
