// Writes or reads one record in each topic with Confluent's JavaScript serializers or KafkaJS's registry client; see run.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const require = createRequire(`${process.env.MODULES}/`);
const { Kafka, logLevel } = require('kafkajs');
const [library, mode, ...topics] = process.argv.slice(2);
const [username, password] = process.env.LOGIN?.split(':') ?? [];

const CUSTOMER = { name: '김하나', city: 'Seoul' };
const VALUES = { customer: CUSTOMER, order: { customer: CUSTOMER, amount: 42 } };
const SUFFIXES = { avro: 'avsc', json: 'json', protobuf: 'proto' };

/** Registers the schema's text and its reference with register(subject, type, text, references). */
async function registerText(register, subject, form, kind) {
  const referenced = `customer.${SUFFIXES[form]}`;
  const references = [];
  if (kind === 'order') {
    await registerText(register, referenced, form, 'customer');
    references.push({ name: form === 'avro' ? 'shop.Customer' : referenced, subject: referenced, version: 1 });
  }
  const text = readFileSync(`${process.env.FILES}/${kind}.${SUFFIXES[form]}`, 'utf8');
  return register(subject, form.toUpperCase(), text, references);
}

function confluent() {
  const sr = require('@confluentinc/schemaregistry');
  const { create, createFileRegistry, fromBinary } = require('@bufbuild/protobuf');
  const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
  const types = createFileRegistry(fromBinary(FileDescriptorSetSchema, readFileSync(process.env.DESCRIPTORS)));
  const client = new sr.SchemaRegistryClient({
    baseURLs: process.env.REGISTRY.split(','),
    basicAuthCredentials: username && { credentialsSource: 'USER_INFO', userInfo: process.env.LOGIN },
  });
  const names = { avro: 'Avro', json: 'Json', protobuf: 'Protobuf' };
  const register = (subject, schemaType, schema, references) => client.register(subject, { schemaType, schema, references });
  return {
    async write(topic, form, kind, place, headers) {
      const conf = form === 'protobuf' ? { autoRegisterSchemas: true } : { useLatestVersion: true };
      if (place === 'header') conf.schemaIdSerializer = sr.HeaderSchemaIdSerializer;
      const serializer = new sr[`${names[form]}Serializer`](client, sr.SerdeType.VALUE, conf);
      if (form !== 'protobuf') {
        await registerText(register, `${topic}-value`, form, kind);
        return serializer.serialize(topic, VALUES[kind], headers);
      }
      const type = types.getMessage(kind === 'order' ? 'shop.Order' : 'shop.Customer');
      serializer.registry.add(type);
      return serializer.serialize(topic, create(type, VALUES[kind]), headers);
    },
    read: (topic, form, { value, headers }) =>
      new sr[`${names[form]}Deserializer`](client, sr.SerdeType.VALUE, {}).deserialize(topic, value, headers),
  };
}

function kafkajs() {
  const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');
  const client = new SchemaRegistry({ host: process.env.REGISTRY.split(',')[0], auth: username && { username, password } });
  // By default it sets the level of a new subject, which the secure cluster's user may not do.
  const updateConfig = !username;
  const register = (subject, type, schema, references) => client.register({ type, schema, references }, { subject, updateConfig });
  return {
    async write(topic, form, kind) {
      const { id } = await registerText(register, `${topic}-value`, form, kind);
      return client.encode(id, VALUES[kind]);
    },
    read: (topic, form, { value }) => client.decode(value),
  };
}

const serdes = { confluent, kafkajs }[library]();
const kafka = new Kafka({
  brokers: process.env.BOOTSTRAP.split(','),
  logLevel: logLevel.NOTHING,
  ...(username && { ssl: true, sasl: { mechanism: 'scram-sha-512', username, password } }),
});

if (mode === 'write') {
  const producer = kafka.producer();
  await producer.connect();
  for (const topic of topics) {
    const headers = {};
    const value = await serdes.write(topic, ...topic.split('-').slice(1), headers);
    if (topic.endsWith('-header') !== '__value_schema_id' in headers) throw new Error(`${topic} has the wrong headers`);
    if (library === 'confluent') {
      const failure = await producer.send({ topic, messages: [{ value: value.subarray(0, -1), headers }] }).catch((error) => error);
      if (failure.type !== 'INVALID_RECORD') throw new Error(`${topic} has not rejected a truncated record: ${failure}`);
    }
    await producer.send({ topic, messages: [{ value, headers }] });
  }
  await producer.disconnect();
} else {
  const consumer = kafka.consumer({ groupId: library });
  let left = topics.length;
  setTimeout(() => process.exit(1), 60_000);
  await consumer.subscribe({ topics, fromBeginning: true });
  await consumer.run({
    async eachMessage({ topic, message }) {
      console.log(topic, JSON.stringify(await serdes.read(topic, topic.split('-')[1], message).catch(String)));
      if (--left === 0) process.exit(0);
    },
  });
}
