// What the Node.js applications share. __init__.py describes their roles.
const { appendFileSync } = require("node:fs");
const { createInterface } = require("node:readline");

const settings = JSON.parse(process.env.APPLICATION);
const note = (event, name) => appendFileSync(settings.ledger, `${event} ${name}\n`);

async function produce(send) {
  note("ready", "producer");
  for await (const job of createInterface({ input: process.stdin })) {
    await send(job.split("-")[0], job);
    note("accepted", job);
  }
}

module.exports = { settings, note, produce, main: (roles) => roles[process.argv[2]]() };
