// RabbitMQ's stream client for Node.js. The worker reads the stream from its beginning at each start.
const { connect, Offset } = require("rabbitmq-stream-js-client");
const { settings, note, produce, main } = require("./common");

const stream = "events";

async function open() {
  const { host: hostname, port, user: username, password, vhost } = settings;
  const client = await connect({ hostname, port, username, password, vhost });
  await client.createStream({ stream });
  return client;
}

async function worker() {
  const client = await open();
  await client.declareConsumer({ stream, offset: Offset.first() }, (message) => note("finished", message.content));
  note("ready", "worker");
}

async function producer() {
  const publisher = await (await open()).declarePublisher({ stream });
  await produce((_kind, job) => new Promise((resolve, reject) => {
    publisher.on("publish_confirm", (error) => (error ? reject(error) : resolve()));
    publisher.send(Buffer.from(job)).catch(reject);
  }));
}

main({ worker, producer });
