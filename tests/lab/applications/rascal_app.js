// Rascal with a delay queue, through which a job that has failed is forwarded three times before it is dead-lettered.
// A "failing" job fails until the file "mended" exists. With the option `quorum` it declares quorum queues.
const { existsSync, writeFileSync } = require("node:fs");
const { BrokerAsPromised, withDefaultConfig } = require("rascal");
const { settings, note, produce, main } = require("./common");

const { user, password, host, port, vhost } = settings;
const queue = (more) => ({ options: { arguments: { ...more, ...(settings.quorum && { "x-queue-type": "quorum" }) } } });
const connect = () => BrokerAsPromised.create(withDefaultConfig({
  vhosts: {
    [vhost]: {
      connection: { url: `amqp://${user}:${password}@${host}:${port}/${vhost}` },
      exchanges: ["service", "delay", "retry", "dead"],
      queues: {
        jobs: queue({ "x-dead-letter-exchange": "dead" }),
        later: queue({ "x-message-ttl": 2000, "x-dead-letter-exchange": "retry" }),
        dead: queue({}),
      },
      bindings: ["service[job.*] -> jobs", "delay[#] -> later", "retry[#] -> jobs", "dead[#] -> dead"],
      publications: { now: { exchange: "service" }, later: { exchange: "delay" } },
      subscriptions: { jobs: { queue: "jobs" } },
    },
  },
}));

async function worker() {
  const broker = await connect();
  const subscription = await broker.subscribe("jobs");
  subscription.on("error", console.error).on("message", (message, job, settle) => {
    const isFirst = !existsSync(job);
    writeFileSync(job, "");
    if ((job.startsWith("retrying") && isFirst) || (job.startsWith("failing") && !existsSync("mended"))) {
      return settle(new Error("not now"), [{ strategy: "forward", publication: "later", attempts: 3, xDeathFix: true },
        { strategy: "nack" }]);
    }
    note("finished", job);
    return settle();
  });
  process.on("SIGTERM", () => broker.shutdown().then(() => process.exit()));
  note("ready", "worker");
}

async function producer() {
  const broker = await connect();
  await produce(async (kind, job) => {
    const publication = await broker.publish(kind === "delayed" ? "later" : "now", job, `job.${kind}`);
    await new Promise((resolve, reject) => publication.on("success", resolve).on("error", reject));
  });
}

main({ worker, producer });
