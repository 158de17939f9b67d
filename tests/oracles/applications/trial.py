"""An application with a backlog, and an operator who does what rmqha prints."""
import re
import subprocess

from lab.program import ANY
from lab.wait import wait_until

WITHOUT_REPLY = ("plain", "routed", "retrying", "eta", "delayed", "cast", "notification")  # a reply is for one connection
QUORUM_SETTINGS = ("worker_prefetch_multiplier = 0", "rabbit_quorum_queue = true")
# What an operator can vouch for who has paused the publishers and changed the settings.
ACCEPTABLE = ("default-exchange", "declare", "global-prefetch")
OF_ITS_OWN_QUEUE = ("expires", "plugin-queue")  # where the messages were before


class Trial:
    def __init__(self, application, new, folder, chance):
        self.application, self.vhost, self.new = application, application.vhost, new
        self.folder, self.chance = folder, chance
        application.kinds = [kind for kind in application.kinds if kind in WITHOUT_REPLY]

    def run(self, scenario):
        application = self.application
        if self.vhost.cluster.version < (4, 0):
            self.vhost.cluster.api("PUT", f"policies/{self.vhost.path}/ha", {"pattern": "", "definition": {"ha-mode": "all"}})
        application.start()
        self.finish_work()
        self.stop()
        application.give(3)
        wait_until("the jobs wait", lambda: self.vhost.client.ready(application.queue) >= 3)
        scenario(self)
        application.start()
        self.finish_work()

    def finish_work(self):
        self.application.give()
        assert self.application.unfinished() == set()

    def stop(self):
        for role in list(self.application.processes):
            self.application.stop(role)
        vhost = self.application.vhost
        wait_until("the worker is gone", lambda: not vhost.client.channel.queue_declare(
            self.application.queue, passive=True).method.consumer_count)

    def wait_for_delays(self):
        for vhost in (self.vhost, self.new):
            for queue in vhost.cluster.api("GET", f"queues/{vhost.path}?disable_stats=true"):
                if "x-message-ttl" in queue["arguments"] and "x-dead-letter-exchange" in queue["arguments"]:
                    wait_until("its messages have expired", lambda at=vhost, name=queue["name"]: not at.client.ready(name))

    def read(self, said, options, acceptable=ACCEPTABLE):
        """Follows the advice. Returns whether there was any."""
        before = list(options), dict(self.application.options)
        if any(setting in said.flat for setting in QUORUM_SETTINGS + self.application.quorum_advice):
            self.application.options["quorum"] = True
        if "--delivery-limit unlimited" in said.flat and "--delivery-limit" not in options:
            options += ["--delivery-limit", "unlimited"]
        if re.search("--resume|--restart", said) and "--resume" not in options:
            options.append("--resume")
        if "once they are gone" in said.flat:
            self.wait_for_delays()
        if feeder := re.search('dead letters of "([^"]+)" reach it through the default exchange', said.flat):
            wait_until("no message can expire there", lambda: not self.vhost.client.ready(feeder[1]))
            acceptable = (*acceptable, "dead-letters")
        for key in set(re.findall(r"--accept ([\w.-]*\w)", said.flat)) & set(acceptable) - set(options):
            options += ["--accept", key]
        return before != (options, self.application.options)

    def plan(self, line):
        """Returns the options with which it is ready."""
        options = []
        while (said := self.vhost.rmqha(f"{line} --plan", *options, exits=(0, 1))).code:
            assert self.read(said, options), "no remedy"
        if "--in-place" not in line:  # the clients are changed anyway
            self.read(said, options)
        return options

    def do(self, line, *options, slow="", rmqha=None, is_done=lambda: False):
        """`slow`: options that give time for a kill. `is_done`: whether a killed run had come to its end."""
        rmqha, options = rmqha or self.vhost.rmqha, list(options)
        if self.chance.random() < 0.3:
            process = rmqha.start(f"{line} --yes {slow}", *options)
            try:
                process.wait(self.chance.uniform(0.05, 1.5))
            except subprocess.TimeoutExpired:
                process.kill()
            print(process.wait(), process.out, process.err)
            if process.returncode == 0 or is_done():
                return
        repeats, acceptable = 0, OF_ITS_OWN_QUEUE if line.startswith("queue move") else ACCEPTABLE
        while (said := rmqha(f"{line} --yes", *options, exits=ANY)).code:
            repeats += 1
            assert repeats < 5 and (self.read(said, options, acceptable) or "same command again" in said.flat), "no remedy"
