// The kafkajs client for the fault injection test. See RecordTracker.java for the output format.
import { createRequire } from 'node:module';

const { Kafka, logLevel } = createRequire(`${process.env.CACHE}/kafkajs/package.json`)('kafkajs');
const { BOOTSTRAP, TOPIC, DOOMED, GROUP, CLIENT_ID } = process.env;
const PARTITIONS = 3;
const kafka = new Kafka({
  clientId: CLIENT_ID,
  brokers: BOOTSTRAP.split(','),
  logLevel: logLevel.WARN,
  logCreator: () => ({ namespace, log }) => console.error(new Date().toISOString(), namespace, log.message, log.error ?? ''),
});
const pause = (/** @type {number} */ ms) => new Promise((done) => setTimeout(done, ms));
const say = console.log;
let ended = false;
/** @type {Map<string, { topic: string, partition: number, offset: string }>} */
const read = new Map();

/** Send to one partition at a time, because kafkajs can drop records of a multi-partition batch when a leader
 * moves. */
async function write(/** @type {import('kafkajs').Producer} */ producer, /** @type {number} */ partition) {
  for (let number = 0; !ended; number++) {
    const value = `${partition}-${number}`;
    try {
      await producer.send({ topic: TOPIC, acks: -1, messages: [{ partition, value }] });
      say(`acked ${value}`);
    } catch (e) {
      say(`not written: ${value} ${e}`);
    }
    await pause(500);
  }
}

const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
const consumer = kafka.consumer({ groupId: GROUP });
consumer.on(consumer.events.CRASH, ({ payload }) => say(`the consumer crashed: ${payload.error}, restarts: ${payload.restart}`));
// Use the event, because commitOffsets() returns without committing while the consumer restarts.
consumer.on(consumer.events.COMMIT_OFFSETS, ({ payload }) => {
  for (const { topic, partitions } of payload.topics)
    for (const { partition, offset } of partitions) say(`committed ${topic} ${partition} ${offset}`);
});
await producer.connect();
await consumer.connect();
await consumer.subscribe({ topics: [TOPIC, DOOMED], fromBeginning: true });
await consumer.run({
  autoCommit: false,
  eachMessage: async ({ topic, partition, message }) => {
    say(`read ${topic} ${partition} ${message.offset} ${message.value}`);
    read.set(`${topic} ${partition}`, { topic, partition, offset: String(Number(message.offset) + 1) });
  },
});
const writers = Array.from({ length: PARTITIONS }, (_, partition) => write(producer, partition));
process.stdin.on('end', () => (ended = true)).resume();
while (!ended) {
  await pause(1000);
  const offsets = [...read.values()];
  read.clear();
  if (offsets.length === 0) continue;
  try {
    await consumer.commitOffsets(offsets);
  } catch (e) {
    say(`not committed: ${e}`);
  }
}
await Promise.all(writers);
await Promise.all([producer.disconnect(), consumer.disconnect()]);
