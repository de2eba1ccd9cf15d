// Checks kafkajs: admin, producers with every codec, transactions, groups and broker failures.
import { assert, brokers, canKillBrokers, check, cluster, finish, installed, names, numbers, pause, sameValues, until } from '../verdicts.mjs';

const kafkajs = installed('kafkajs', 'kafkajs');
const { Kafka, logLevel, CompressionTypes, CompressionCodecs, ConfigResourceTypes, AclResourceTypes, AclOperationTypes } = kafkajs;
const { AclPermissionTypes, ResourcePatternTypes, PartitionAssigners, Partitioners } = kafkajs;

// Codecs are separate packages. The zstd codec does not compile with current Node.js versions.
CompressionCodecs[CompressionTypes.Snappy] = installed('kafkajs', 'kafkajs-snappy');
const lz4 = installed('kafkajs', 'lz4js');
const xxh32 = installed('kafkajs', 'lz4js/xxh32');

/** lz4js declares linked blocks, which Kafka and Dure reject. A batch below 4 MiB has only one block. */
function withIndependentBlocks(frame) {
  const flags = 4;
  const descriptorBytes = 2;
  frame[flags] |= 0x20;
  frame[flags + descriptorBytes] = xxh32.hash(0, frame, flags, descriptorBytes) >> 8;
  return frame;
}

CompressionCodecs[CompressionTypes.LZ4] = () => ({
  compress: async (encoder) => withIndependentBlocks(Buffer.from(lz4.compress(encoder.buffer))),
  decompress: async (buffer) => Buffer.from(lz4.decompress(buffer)),
});

const name = names('kjs');
const kafka = new Kafka({ clientId: 'kafkajs-check', brokers, logLevel: logLevel.NOTHING, retry: { retries: 12, initialRetryTime: 50, maxRetryTime: 2000 } });
const admin = kafka.admin();
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, allowAutoTopicCreation: true });

const assertRejected = async (type, promise) => {
  try {
    await promise;
  } catch (e) {
    const found = e.type ?? e.errors?.[0]?.type;
    return assert.equal(found, type, `${found}: ${e.message}`);
  }
  assert.fail(`expected the error ${type}`);
};

async function topic(what, numPartitions = 1, configEntries = []) {
  const made = name(what);
  await admin.createTopics({ waitForLeaders: true, topics: [{ topic: made, numPartitions, configEntries }] });
  return made;
}

const send = (to, values, more = {}) => producer.send({ topic: to, messages: values.map((value) => ({ value, ...more })) });

/** Starts a group member that collects the records it consumes. `joined` counts its assignments. */
async function member(groupId, topics, options = {}, run = {}) {
  const consumer = kafka.consumer({ groupId, sessionTimeout: 6000, heartbeatInterval: 500, rebalanceTimeout: 8000, ...options });
  const self = { consumer, read: [], records: [], assigned: [], joined: 0 };
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    self.joined++;
    self.assigned = Object.entries(payload.memberAssignment).flatMap(([t, ps]) => ps.map((p) => `${t}/${p}`));
  });
  await consumer.connect();
  await consumer.subscribe({ topics, fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ topic: t, partition, message }) => {
      self.read.push(message.value?.toString() ?? null);
      self.records.push({ topic: t, partition, ...message });
    },
    ...run,
  });
  return self;
}

const leave = (...members) => Promise.all(members.map((m) => m.consumer.disconnect()));

const readsAll = (m, count) => until(`${count} records read, not ${m.read.length}`, () => m.read.length >= count);

async function contents(of, readUncommitted = true) {
  const ends = await admin.fetchTopicOffsets(of);
  const m = await member(name('contents'), [of], { readUncommitted });
  const done = new Set();
  m.consumer.on(m.consumer.events.END_BATCH_PROCESS, ({ payload }) => {
    if (BigInt(payload.lastOffset) + 1n >= BigInt(ends[payload.partition].high)) done.add(payload.partition);
  });
  const used = ends.filter((e) => e.high !== e.low);
  await until('the end offsets', () => used.every((e) => done.has(e.partition)), 8000).catch(() => {});
  await leave(m);
  return m.read;
}

await admin.connect();
await producer.connect();

// --- admin
await check('admin: describeCluster', async () => {
  const described = await admin.describeCluster();
  assert.equal(described.brokers.length, brokers.length);
  assert.ok(described.brokers.some((b) => b.nodeId === described.controller));
  assert.ok(described.clusterId);
});

await check('admin: createTopics, listTopics, fetchTopicMetadata, deleteTopics', async () => {
  const t = await topic('admin', 3);
  assert.ok((await admin.listTopics()).includes(t));
  const [described] = (await admin.fetchTopicMetadata({ topics: [t] })).topics;
  assert.deepEqual(described.partitions.map((p) => p.partitionId).sort(), [0, 1, 2]);
  assert.ok(described.partitions.every((p) => p.leader >= 1 && p.isr.length >= 1));
  assert.equal(await admin.createTopics({ topics: [{ topic: t }] }), false);
  await admin.deleteTopics({ topics: [t] });
  await until('the topic is deleted', async () => !(await admin.listTopics()).includes(t));
  await assertRejected('UNKNOWN_TOPIC_OR_PARTITION', admin.fetchTopicMetadata({ topics: [t] }));
});

await check('admin: createTopics rejects invalid topics', async () => {
  await assertRejected('INVALID_TOPIC_EXCEPTION', admin.createTopics({ topics: [{ topic: 'a/b' }] }));
  await assertRejected('INVALID_REPLICATION_FACTOR', admin.createTopics({ topics: [{ topic: name('rf'), replicationFactor: 99 }] }));
  await assertRejected('INVALID_CONFIG', admin.createTopics({ topics: [{ topic: name('cfg'), configEntries: [{ name: 'retention.ms', value: 'x' }] }] }));
  assert.equal(await admin.createTopics({ validateOnly: true, waitForLeaders: false, topics: [{ topic: name('only') }] }), true);
});

await check('admin: a topic with a manual replica assignment', async () => {
  const t = name('assigned');
  await admin.createTopics({ topics: [{ topic: t, replicaAssignment: [{ partition: 0, replicas: [1] }, { partition: 1, replicas: [1] }] }] });
  const [described] = (await admin.fetchTopicMetadata({ topics: [t] })).topics;
  assert.ok(described.partitions.every((p) => p.replicas.join() === '1'));
});

await check('admin: createPartitions', async () => {
  const t = await topic('grow', 1);
  await admin.createPartitions({ topicPartitions: [{ topic: t, count: 4 }] });
  await until('four', async () => (await admin.fetchTopicMetadata({ topics: [t] })).topics[0].partitions.length === 4);
  await assertRejected('INVALID_PARTITIONS', admin.createPartitions({ topicPartitions: [{ topic: t, count: 2 }] }));
});

await check('admin: describeConfigs, alterConfigs', async () => {
  const t = await topic('configs', 1, [{ name: 'retention.ms', value: '12345678' }]);
  const resource = { type: ConfigResourceTypes.TOPIC, name: t };
  const value = async (key) =>
    (await admin.describeConfigs({ includeSynonyms: true, resources: [resource] })).resources[0].configEntries.find((c) => c.configName === key);
  await until('retention.ms is returned', async () => (await value('retention.ms')).configValue === '12345678');
  assert.equal((await value('cleanup.policy')).isDefault, true);
  await admin.alterConfigs({ validateOnly: false, resources: [{ ...resource, configEntries: [{ name: 'cleanup.policy', value: 'compact' }] }] });
  await until('cleanup.policy is returned', async () => (await value('cleanup.policy')).configValue === 'compact');
  assert.equal((await value('retention.ms')).isDefault, true);
  const node = (await admin.describeCluster()).controller;
  const broker = await admin.describeConfigs({ resources: [{ type: ConfigResourceTypes.BROKER, name: String(node) }] });
  assert.ok(broker.resources[0].configEntries.length > 10);
});

await check('admin: topic offsets, also by timestamp', async () => {
  const t = await topic('offsets', 2);
  await producer.send({ topic: t, messages: numbers(10).map((value, i) => ({ value, partition: 0, timestamp: String(1_700_000_000_000 + i * 1000) })) });
  const at = (await admin.fetchTopicOffsets(t)).find((p) => p.partition === 0);
  assert.deepEqual({ low: at.low, high: at.high, offset: at.offset }, { low: '0', high: '10', offset: '10' });
  const byTime = await admin.fetchTopicOffsetsByTimestamp(t, 1_700_000_000_000 + 3500);
  assert.equal(byTime.find((p) => p.partition === 0).offset, '4');
});

await check('admin: deleteTopicRecords', async () => {
  const t = await topic('delete-records', 1);
  await send(t, numbers(10));
  await admin.fetchTopicOffsets(t); // loads the topic's metadata
  await admin.deleteTopicRecords({ topic: t, partitions: [{ partition: 0, offset: '6' }] });
  assert.equal((await admin.fetchTopicOffsets(t))[0].low, '6');
  sameValues(await contents(t), numbers(10).slice(6));
  await assert.rejects(admin.deleteTopicRecords({ topic: t, partitions: [{ partition: 0, offset: '99' }] }));
});

await check('admin: list and describe groups, set and reset offsets, delete groups', async () => {
  const t = await topic('groups', 2);
  const groupId = name('group');
  await send(t, numbers(10));
  const m = await member(groupId, [t]);
  await readsAll(m, 10);
  assert.ok((await admin.listGroups()).groups.some((g) => g.groupId === groupId && g.protocolType === 'consumer'));
  const [described] = (await admin.describeGroups([groupId])).groups;
  assert.equal(described.state, 'Stable');
  assert.equal(described.protocol, 'RoundRobinAssigner');
  assert.equal(described.members.length, 1);
  assert.equal(described.members[0].clientId, 'kafkajs-check');
  await assert.rejects(admin.deleteGroups([groupId]), (e) => e.groups[0].error.type === 'NON_EMPTY_GROUP');
  await leave(m);
  const total = async () =>
    (await admin.fetchOffsets({ groupId, topics: [t] }))[0].partitions.reduce((sum, p) => sum + Number(p.offset), 0);
  assert.equal(await total(), 10);
  await admin.setOffsets({ groupId, topic: t, partitions: [{ partition: 0, offset: '1' }, { partition: 1, offset: '2' }] });
  assert.equal(await total(), 3);
  await admin.resetOffsets({ groupId, topic: t, earliest: true });
  assert.equal(await total(), -4); // kafkajs writes -2: which resolves to the earliest offset
  assert.equal((await admin.fetchOffsets({ groupId, topics: [t], resolveOffsets: true }))[0].partitions.length, 2);
  await admin.deleteGroups([groupId]);
  assert.equal((await admin.describeGroups([groupId])).groups[0].state, 'Dead');
});

await check('admin: ACL requests are rejected without an authorizer', async () => {
  await assert.rejects(admin.describeAcls({
    resourceType: AclResourceTypes.TOPIC, resourceName: 'x', resourcePatternType: ResourcePatternTypes.LITERAL,
    permissionType: AclPermissionTypes.ANY, operation: AclOperationTypes.ANY,
  }), (e) => e.type === 'SECURITY_DISABLED');
});

await check('admin: alterPartitionReassignments, listPartitionReassignments', async () => {
  const t = await topic('moved', 1);
  await admin.alterPartitionReassignments({ topics: [{ topic: t, partitionAssignment: [{ partition: 0, replicas: [1] }] }] });
  await until('the replica has moved', async () => (await admin.fetchTopicMetadata({ topics: [t] })).topics[0].partitions[0].replicas.join() === '1');
  await until('no reassignments remain', async () => (await admin.listPartitionReassignments({})).topics.length === 0);
});

// --- producers
for (const codec of ['None', 'GZIP', 'Snappy', 'LZ4']) {
  await check(`producer: compression ${codec}`, async () => {
    const t = await topic(`codec-${codec.toLowerCase()}`, 1);
    for (let i = 0; i < 5; i++) {
      await producer.send({ topic: t, compression: CompressionTypes[codec], messages: numbers(200, `${codec}${i}-`).map((value) => ({ value })) });
    }
    assert.deepEqual(await contents(t), [0, 1, 2, 3, 4].flatMap((i) => numbers(200, `${codec}${i}-`)));
  });
}

await check('producer: keys, null values, headers, timestamps, partitions', async () => {
  const t = await topic('shapes', 2);
  await producer.send({ topic: t, messages: [
    { key: 'k', value: null, partition: 1, timestamp: '1700000000000', headers: { a: 'b', many: ['1', '2'], empty: '' } },
    { key: null, value: '', partition: 1 },
  ] });
  const m = await member(name('shapes'), [t]);
  await readsAll(m, 2);
  await leave(m);
  const [first, second] = m.records;
  assert.equal(first.key.toString(), 'k');
  assert.equal(first.value, null);
  assert.equal(first.timestamp, '1700000000000');
  assert.equal(first.headers.a.toString(), 'b');
  assert.deepEqual(first.headers.many.map(String), ['1', '2']);
  assert.equal(first.headers.empty.toString(), '');
  assert.equal(second.key, null);
  assert.equal(second.value.length, 0);
  assert.equal(second.partition, 1);
});

await check('producer: the same key goes to the same partition', async () => {
  const t = await topic('keys', 5);
  await producer.send({ topic: t, messages: numbers(50).map((value, i) => ({ key: `k${i % 5}`, value })) });
  const m = await member(name('keys'), [t]);
  await readsAll(m, 50);
  await leave(m);
  const places = new Map();
  for (const r of m.records) places.set(r.key.toString(), (places.get(r.key.toString()) ?? new Set()).add(r.partition));
  assert.ok([...places.values()].every((p) => p.size === 1));
});

for (const acks of [0, 1, -1]) {
  await check(`producer: acks ${acks}`, async () => {
    const t = await topic(`acks${acks}`, 1);
    const described = await producer.send({ topic: t, acks, messages: numbers(5).map((value) => ({ value })) });
    if (acks === 0) assert.deepEqual(described, []);
    else assert.equal(described[0].baseOffset, '0');
    await until('five', async () => (await admin.fetchTopicOffsets(t))[0].high === '5');
  });
}

await check('producer: sendBatch over several topics', async () => {
  const ts = [await topic('batch-a', 2), await topic('batch-b', 2)];
  await producer.sendBatch({ topicMessages: ts.map((t) => ({ topic: t, messages: numbers(20, t).map((value) => ({ value })) })) });
  for (const t of ts) sameValues(await contents(t), numbers(20, t));
});

await check('producer: a topic is auto-created', async () => {
  const t = name('self-made');
  await send(t, ['one']);
  sameValues(await contents(t), ['one']);
});

await check('producer: an oversized record is rejected', async () => {
  const t = await topic('large', 1);
  await assertRejected('MESSAGE_TOO_LARGE', send(t, ['x'.repeat(3_000_000)]));
  await send(t, ['x'.repeat(900_000)]);
});

await check('producer: idempotent', async () => {
  const t = await topic('idempotent', 2);
  const p = kafka.producer({ idempotent: true, maxInFlightRequests: 5, createPartitioner: Partitioners.DefaultPartitioner });
  await p.connect();
  for (let i = 0; i < 20; i++) await p.send({ topic: t, messages: numbers(10, `i${i}-`).map((value) => ({ value })) });
  await p.disconnect();
  sameValues(await contents(t), Array.from({ length: 20 }, (_, i) => numbers(10, `i${i}-`)).flat());
});

// --- transactions
const transactional = async (id, more = {}) => {
  const p = kafka.producer({ transactionalId: id, idempotent: true, maxInFlightRequests: 1, createPartitioner: Partitioners.DefaultPartitioner, ...more });
  await p.connect();
  return p;
};

await check('transaction: committed records are visible, aborted ones are not', async () => {
  const t = await topic('txn', 3);
  const p = await transactional(name('txn'));
  let txn = await p.transaction();
  await txn.send({ topic: t, messages: numbers(30, 'good').map((value) => ({ value })) });
  await txn.commit();
  txn = await p.transaction();
  await txn.send({ topic: t, messages: numbers(30, 'bad').map((value) => ({ value })) });
  await txn.abort();
  txn = await p.transaction();
  await txn.commit();
  txn = await p.transaction();
  await txn.sendBatch({ topicMessages: [{ topic: t, messages: numbers(5, 'last').map((value) => ({ value })) }] });
  await txn.commit();
  await p.disconnect();
  sameValues(await contents(t, false), [...numbers(30, 'good'), ...numbers(5, 'last')]);
  assert.equal((await contents(t, true)).length, 65);
});

await check('transaction: offsets are committed atomically', async () => {
  const [from, to] = [await topic('txn-from', 1), await topic('txn-to', 1)];
  const groupId = name('txn-group');
  const p = await transactional(name('txn-offsets'));
  const committed = async () => (await admin.fetchOffsets({ groupId, topics: [from] }))[0].partitions[0].offset;
  for (const [how, expected] of [['abort', '-1'], ['commit', '7']]) {
    const txn = await p.transaction();
    await txn.send({ topic: to, messages: [{ value: how }] });
    await txn.sendOffsets({ consumerGroupId: groupId, topics: [{ topic: from, partitions: [{ partition: 0, offset: '7' }] }] });
    await txn[how]();
    // The markers are written after the response. Until then, older clients see the previous offset.
    await until(`${how}: ${expected}`, async () => (await committed()) === expected, 5000);
  }
  await p.disconnect();
  assert.deepEqual(await contents(to, false), ['commit']);
});

await check('transaction: a second producer fences the first', async () => {
  const t = await topic('txn-fence', 1);
  const id = name('txn-fence');
  const old = await transactional(id, { retry: { retries: 2 } });
  const txn = await old.transaction();
  await txn.send({ topic: t, messages: [{ value: 'old' }] });
  const young = await transactional(id);
  const next = await young.transaction();
  await next.send({ topic: t, messages: [{ value: 'young' }] });
  await next.commit();
  await assert.rejects(txn.commit(), (e) => /INVALID_PRODUCER_EPOCH|PRODUCER_FENCED/.test(e.type ?? e.originalError?.type ?? e.cause?.type));
  await old.disconnect();
  await young.disconnect();
  assert.deepEqual(await contents(t, false), ['young']);
});

// --- groups
await check('group: members join and leave, and all records are consumed', async () => {
  const t = await topic('group', 6);
  const groupId = name('group');
  const a = await member(groupId, [t]);
  await until('one member has all partitions', () => a.assigned.length === 6);
  const b = await member(groupId, [t]);
  const c = await member(groupId, [t]);
  await until('two partitions each', () => [a, b, c].every((m) => m.assigned.length === 2));
  await send(t, numbers(300));
  await until('all records are consumed', () => a.read.length + b.read.length + c.read.length >= 300);
  sameValues([...a.read, ...b.read, ...c.read], numbers(300));
  await leave(b);
  await until('three partitions each', () => [a, c].every((m) => m.assigned.length === 3));
  await leave(a, c);
});

await check('group: a custom assigner with user data', async () => {
  const t = await topic('assigner', 4);
  const groupId = name('assigner');
  const own = ({ cluster: known }) => ({
    name: 'FirstTakesAll',
    version: 1,
    protocol: ({ topics }) => ({ name: 'FirstTakesAll', metadata: kafkajs.AssignerProtocol.MemberMetadata.encode({ version: 1, topics, userData: Buffer.from('mine') }) }),
    assign: async ({ members, topics }) => {
      const all = Object.fromEntries(topics.map((x) => [x, known.findTopicPartitionMetadata(x).map((p) => p.partitionId)]));
      const first = members.map((m) => m.memberId).sort()[0];
      return members.map(({ memberId }) => ({ memberId, memberAssignment: kafkajs.AssignerProtocol.MemberAssignment.encode({ version: 1, assignment: memberId === first ? all : {}, userData: Buffer.alloc(0) }) }));
    },
  });
  const options = { partitionAssigners: [own, PartitionAssigners.roundRobin] };
  const [a, b] = [await member(groupId, [t], options), await member(groupId, [t], options)];
  await until('one member has all partitions, the other none', () => [a.assigned.length, b.assigned.length].sort().join() === '0,4');
  await leave(a, b);
});

await check('group: pause, resume, seek', async () => {
  const t = await topic('seek', 1);
  await send(t, numbers(5));
  const m = await member(name('seek'), [t]);
  await readsAll(m, 5);
  m.consumer.pause([{ topic: t }]);
  await send(t, ['while-paused']);
  await pause(700);
  assert.equal(m.read.length, 5);
  m.consumer.resume([{ topic: t }]);
  await readsAll(m, 6);
  m.consumer.seek({ topic: t, partition: 0, offset: '2' });
  await readsAll(m, 10);
  assert.deepEqual(m.read.slice(6), ['v2', 'v3', 'v4', 'while-paused']);
  m.consumer.seek({ topic: t, partition: 0, offset: '4711' }); // out of range: resets to the earliest offset because of fromBeginning
  await readsAll(m, 16);
  assert.deepEqual(m.read.slice(10), [...numbers(5), 'while-paused']);
  await leave(m);
});

await check('group: manual commits with metadata; the next member resumes from them', async () => {
  const t = await topic('commit', 1);
  const groupId = name('commit');
  await send(t, numbers(10));
  const m = await member(groupId, [t], {}, { autoCommit: false });
  await readsAll(m, 10);
  await m.consumer.commitOffsets([{ topic: t, partition: 0, offset: '4', metadata: 'four' }]);
  const [described] = (await admin.fetchOffsets({ groupId, topics: [t] }))[0].partitions;
  assert.equal(described.offset, '4');
  assert.equal(described.metadata, 'four');
  await leave(m);
  const next = await member(groupId, [t]);
  await readsAll(next, 6);
  assert.deepEqual(next.read, numbers(10).slice(4));
  await leave(next);
});

await check('group: eachBatch, a regular expression, a small maxBytes', async () => {
  const prefix = name('pattern');
  const ts = [`${prefix}-a`, `${prefix}-b`];
  await admin.createTopics({ waitForLeaders: true, topics: ts.map((t) => ({ topic: t })) });
  for (const t of ts) await send(t, numbers(20, t));
  const read = [];
  const m = await member(name('pattern'), [new RegExp(`^${prefix}-.*`)], { maxBytes: 64, maxBytesPerPartition: 64, minBytes: 1 }, {
    eachMessage: undefined,
    eachBatch: async ({ batch, resolveOffset, heartbeat }) => {
      for (const message of batch.messages) {
        read.push(message.value.toString());
        resolveOffset(message.offset);
      }
      await heartbeat();
    },
  });
  await until('all', () => read.length >= 40);
  sameValues(read, ts.flatMap((t) => numbers(20, t)));
  await leave(m);
});

// --- broker failures
if (canKillBrokers) {
  await check('a leader is killed while a producer and a group are active: no records are lost', async () => {
    const t = await topic('killed', 3);
    const m = await member(name('killed'), [t]);
    await until('assigned', () => m.assigned.length === 3);
    const victim = (await admin.fetchTopicMetadata({ topics: [t] })).topics[0].partitions[0].leader;
    const p = kafka.producer({ idempotent: true, createPartitioner: Partitioners.DefaultPartitioner });
    await p.connect();
    const sent = [];
    for (let i = 0; i < 60; i++) {
      if (i === 15) cluster('kill', victim);
      if (i === 40) cluster('restart', victim);
      const values = numbers(10, `k${i}-`);
      // Send to one partition at a time. In a multi-partition batch, kafkajs drops partitions whose leader moves to a
      // broker that has already responded.
      await p.send({ topic: t, messages: values.map((value) => ({ value, partition: i % 3 })) });
      sent.push(...values);
      await pause(30);
    }
    await until(`all records are consumed; got ${m.read.length}`, () => new Set(m.read).size >= sent.length);
    await p.disconnect();
    await leave(m);
    sameValues(await contents(t), sent);
  });

  await check('a coordinator is killed during transactions: they remain atomic', async () => {
    const t = await topic('txn-killed', 3);
    const p = await transactional(name('txn-killed'));
    const victim = (await admin.fetchTopicMetadata({ topics: [t] })).topics[0].partitions[1].leader;
    const sent = [];
    for (let i = 0; i < 40; i++) {
      if (i === 10) cluster('kill', victim);
      if (i === 30) cluster('restart', victim);
      const txn = await p.transaction();
      const values = numbers(6, `t${i}-`);
      for (const [k, value] of values.entries()) await txn.send({ topic: t, messages: [{ value, partition: k % 3 }] });
      if (i % 4 === 3) await txn.abort();
      else {
        await txn.commit();
        sent.push(...values);
      }
    }
    await p.disconnect();
    sameValues(await contents(t, false), sent);
  });
}

await producer.disconnect();
await admin.disconnect();
finish();
