"""TLS as clients meet it: all commands name the same side and the same remedy, and that remedy ends the fault."""
import ssl

import pytest

from lab.cluster import Cluster
from oracles.agreement import observers
from oracles.agreement.certificates import FAULTS, LISTENERS, Certificates, Fault

READING = ["monitor check", "monitor status", "cluster tls check", "failover detect"]
RECOVER = "failover recover --cluster --dry-run"


@pytest.fixture(scope="module")
def certificates(program, version):
    with Cluster.up(program, "agree-tls", version, tls=True) as cluster:
        yield Certificates(cluster)


def cases():
    for fault in FAULTS:
        marks = [pytest.mark.main] * (fault in ("expired", "wrong key"))
        yield pytest.param(fault, list(LISTENERS), id=f"{fault}-all", marks=marks)
        yield from (pytest.param(fault, [one], id=f"{fault}-{one}") for one in LISTENERS)


@pytest.mark.parametrize("name, listeners", cases())
def test_a_certificate_that_clients_reject(certificates, name, listeners):
    cluster, fault, plain = certificates.cluster, FAULTS[name], certificates.plain_context()
    try:
        certificates.plant(fault, listeners)
        since = observers.now()
        assert not any(certificates.is_accepted(one, version) for one in listeners
                       for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3))
        # Debian's 3.8 logs no TLS alert: its log handler crashes on them. From 4.3.1 on, only the AMQP listener does.
        if cluster.version >= (3, 9) and ("amqp" in listeners or cluster.version < (4, 3)):
            causes = observers.causes(cluster.rmqha, since, "CLIENTS-REFUSED")
            assert all(one["summary"].startswith("clients reject the broker's") for one in causes), causes
            assert any(fault.remedy in one["remedy"] for one in causes), causes
            assert all(fault.remedy in one["remedy"] for one in causes if one["certainty"] == "certain"), causes
        for rmqha, lines in ((cluster.rmqha, [*READING, RECOVER]), (plain, READING)):
            for line, answer in observers.none_calls_fine(rmqha, lines).items():
                assert fault.remedy in answer.flat, f"{line} has another remedy"
        remedy = observers.finding(plain, "CERTIFICATE-.*")["remedy"]
    except BaseException:
        certificates.mend(listeners)
        certificates.reload()
        raise
    certificates.mend(listeners)
    observers.type_remedy(cluster, remedy)
    assert all(certificates.is_accepted(one) for one in listeners)
    observers.await_fine(cluster.rmqha, READING)
    observers.await_fine(plain, READING)


@pytest.mark.main
def test_the_subject_and_the_days_that_are_left(certificates, cleanup):
    days = 200
    cleanup.callback(certificates.reload)
    cleanup.callback(certificates.mend, LISTENERS)
    certificates.plant(Fault("", days=days), LISTENERS)
    listeners = certificates.cluster.rmqha.json(f"cluster tls check --days {days + 1}", exits=1)["listeners"]
    assert sorted(one["subject"].replace(" ", "") for one in listeners) == sorted(f"CN={name}" for name in LISTENERS)
    for one in listeners:
        assert one["problems"] in ([f"expires in {days} days"], [f"expires in {days - 1} days"])
    certificates.cluster.rmqha(f"cluster tls check --days {days - 2}")


def test_a_key_file_that_is_missing(certificates):
    plain = certificates.plain_context()
    (certificates.folder / "amqp-key.pem").unlink()
    try:
        certificates.reload()
        assert not certificates.is_accepted("amqp")
        for rmqha, lines in ((certificates.cluster.rmqha, [*READING, RECOVER]), (plain, READING)):
            for line, answer in observers.none_calls_fine(rmqha, lines).items():
                assert "certfile and keyfile" in answer.flat, f"{line} has another remedy"
    finally:
        certificates.mend(["amqp"])
        certificates.reload()
    observers.await_fine(plain, READING)
