"""MQTT by paho, with QoS 1 and a persistent session: by default, nothing is kept for a subscriber that is away."""
import signal

from paho.mqtt import client as mqtt

from common import SETTINGS, jobs, main, note


def connect(name, **options):
    interface = [mqtt.CallbackAPIVersion.VERSION2] if hasattr(mqtt, "CallbackAPIVersion") else []
    client = mqtt.Client(*interface, client_id=name, **options)
    client.username_pw_set("{vhost}:{user}".format(**SETTINGS), SETTINGS["password"])
    client.connect(SETTINGS["host"], SETTINGS["port"])
    return client


def worker():
    client = connect("worker", clean_session=False)
    client.on_connect = lambda *_: client.subscribe("jobs/#", qos=1)
    client.on_subscribe = lambda *_: note("ready", "worker")
    client.on_message = lambda _client, _data, message: note("finished", message.payload.decode())
    signal.signal(signal.SIGTERM, lambda *_: client.disconnect())
    client.loop_forever()


def producer():
    client = connect("producer")
    client.loop_start()
    for kind, job in jobs():
        client.publish("jobs/" + kind, job, qos=1).wait_for_publish()


main(worker=worker, producer=producer)
