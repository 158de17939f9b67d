// A NestJS microservice with its default settings: events, and requests that are answered by direct reply-to.
require("reflect-metadata");
const { Controller, Module } = require("@nestjs/common");
const { NestFactory } = require("@nestjs/core");
const { ClientProxyFactory, EventPattern, MessagePattern, Transport } = require("@nestjs/microservices");
const { lastValueFrom } = require("rxjs");
const { settings, note, produce, main } = require("./common");

const { user, password, host, port, vhost } = settings;
const urls = [`amqp://${user}:${password}@${host}:${port}/${vhost}`];
const transport = { transport: Transport.RMQ, options: { urls, queue: "default" } };

async function worker() {
  class Jobs {
    event(job) { note("finished", job); }
    request(job) { return job; }
  }
  class App {}
  // JavaScript has no syntax for decorators.
  for (const [name, pattern] of [["event", EventPattern], ["request", MessagePattern]]) {
    pattern(name)(Jobs.prototype, name, Object.getOwnPropertyDescriptor(Jobs.prototype, name));
  }
  Controller()(Jobs);
  Module({ controllers: [Jobs] })(App);
  const app = await NestFactory.createMicroservice(App, transport);
  app.enableShutdownHooks();
  await app.listen();
  note("ready", "worker");
}

async function producer() {
  const client = ClientProxyFactory.create(transport);
  await client.connect();
  await produce((kind, job) => kind === "event"
    ? lastValueFrom(client.emit(kind, job), { defaultValue: null })
    : client.send(kind, job).subscribe((answer) => note("finished", answer)));
}

main({ worker, producer });
