"""Real applications beside rmqha; and that each of them is a witness which can be trusted."""
import pytest

from lab.applications import PLUGINS, Celery, CurrentCelery, Mqtt, NestJs, OsloMessaging, Proton, Rascal, StreamClient, Symfony
from lab.cluster import Cluster
from lab.program import ANY
from lab.wait import wait_until
from lab.witness import Vhost

DEBIAN = [OsloMessaging, Mqtt, Proton, Symfony]
CURRENT = [pytest.param(kind, marks=pytest.mark.current) for kind in (CurrentCelery, NestJs, Rascal, StreamClient)]
DELAYING = [Symfony, pytest.param(Rascal, marks=pytest.mark.current)]


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "applications", version, plugins=PLUGINS) as made:
        yield made


@pytest.fixture
def application(request, vhost, tmp_path):
    """Its worker has run before, and is stopped."""
    with request.param(vhost, tmp_path) as made:
        made.start()
        made.stop()
        yield made


def await_backlog(application, count):
    client, queue = application.vhost.client, application.queue
    wait_until("the jobs wait", lambda: client.ready(queue) == count)
    wait_until("the worker is gone", lambda: not client.channel.queue_declare(queue, passive=True).method.consumer_count)


@pytest.mark.parametrize("application", [pytest.param(Celery, marks=pytest.mark.main), *DEBIAN, *CURRENT], indirect=True)
def test_all_work_is_finished_when_rmqha_does_nothing(application):
    backlog = application.give(3)
    application.start()
    assert len(backlog | application.give(3)) == 6 * len(application.kinds)
    assert application.unfinished() == set()


@pytest.mark.parametrize("application", [Celery, *DEBIAN, *CURRENT], indirect=True)
def test_a_message_that_is_taken_away_is_reported(application):
    client = application.vhost.client
    taken = application.give(kinds=application.kinds[:1])
    if isinstance(application, StreamClient):  # a stream gives up no single message
        application.stop("producer")
        client.channel.queue_delete(application.queue)
    else:
        await_backlog(application, 1)
        assert client.channel.queue_purge(application.queue).method.message_count == 1
    application.give(3)
    application.start()
    assert application.unfinished() == taken


@pytest.mark.main
@pytest.mark.parametrize("application", [Celery], indirect=True)
def test_celery_finishes_tasks_that_were_moved_to_its_other_queue(application):
    application.give(5, ["retrying", "plain"])
    await_backlog(application, 10)
    application.vhost.rmqha("queue move celery mail")
    application.vhost.client.channel.queue_delete("celery")
    application.start()
    assert application.unfinished() == set()


@pytest.mark.parametrize("application", DELAYING, indirect=True)
def test_delayed_and_failed_jobs_raise_no_false_alarm_and_are_retried(application):
    vhost = application.vhost
    application.start()
    application.give(3, ["failing"])

    def have_failed():
        application.give()
        findings = vhost.rmqha.json("monitor check flow backlog consumers", exits=ANY)["findings"]
        assert [one for one in findings if one["severity"] == "CRITICAL"] == []
        return vhost.client.ready(application.failed) == 3 and {
            one.get("queue") for one in findings if one["severity"] == "WARNING"} == {application.failed}

    wait_until("only the failed jobs are reported", have_failed)
    (application.folder / "mended").touch()
    vhost.rmqha(f"queue retry {application.failed}")
    assert application.unfinished() == set()


@pytest.mark.parametrize("application", DELAYING, indirect=True)
def test_delayed_jobs_are_migrated_by_repeating_the_command(application):
    old = application.vhost
    with Vhost(old.cluster, old.name + "-new") as new:
        line = f"queue migrate --all --to-vhost {new.name} --delivery-limit unlimited --yes"
        assert application.quorum_advice[0] in old.rmqha(line, "--plan").flat
        old.rmqha(line, "--prepare")
        application.give(3)
        application.stop("producer")
        wait_until("nothing is left behind", lambda: old.rmqha(line, exits=(0, 3)).code == 0)
        assert new.queue_types()[application.queue] == "quorum"
        old.delete()
        application.switch_to(new)
        application.options["quorum"] = True
        application.start()
        assert application.unfinished() == set()
