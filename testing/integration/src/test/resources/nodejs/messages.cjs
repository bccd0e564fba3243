// SPDX-License-Identifier: Apache-2.0
// Sends and consumes messages of all kinds: node messages.cjs ENDPOINTS TOPIC ORDERLY-GROUP
// The topics TOPIC-normal, TOPIC-ordered, TOPIC-delayed and TOPIC-transactions exist.
const assert = require('node:assert/strict');
const { ConsumeResult, Producer, PushConsumer, SimpleConsumer } = require('rocketmq-client-nodejs');

const [endpoints, topic, orderlyGroup] = process.argv.slice(2);
const INVISIBLE_MILLIS = 20_000;

async function consumer(name) {
  const simple = new SimpleConsumer({
    endpoints,
    consumerGroup: `${topic}-${name}-readers`,
    subscriptions: new Map([[`${topic}-${name}`, '*']]),
  });
  await simple.startup();
  return simple;
}

async function take(from, count) {
  const all = [];
  while (all.length < count) {
    for (const message of await from.receive(16, INVISIBLE_MILLIS)) {
      await from.ack(message);
      all.push(message);
    }
  }
  return all;
}

const bodies = messages => messages.map(message => message.body.toString());

async function normal(producer) {
  const reader = await consumer('normal');
  await producer.send({
    topic: `${topic}-normal`,
    tag: 'paid',
    keys: ['k1', 'k2'],
    properties: new Map([['colour', 'green']]),
    body: Buffer.from('hello'),
  });
  const [message] = await take(reader, 1);
  assert.equal(message.body.toString(), 'hello');
  assert.equal(message.tag, 'paid');
  assert.deepEqual(message.keys, ['k1', 'k2']);
  assert.equal(message.properties.get('colour'), 'green');
  assert.equal(message.deliveryAttempt, 1);
  await reader.shutdown();
}

async function ordered(producer) {
  const got = [];
  let isDone;
  const done = new Promise(resolve => { isDone = resolve; });
  const push = new PushConsumer({
    endpoints,
    consumerGroup: orderlyGroup,
    subscriptions: new Map([[`${topic}-ordered`, '*']]),
    messageListener: {
      async consume(message) {
        got.push(message.body.toString());
        if (got.length === 10) isDone();
        return ConsumeResult.SUCCESS;
      },
    },
  });
  await push.startup();
  const sent = Array.from({ length: 10 }, (_, i) => `step ${i}`);
  for (const body of sent)
    await producer.send({ topic: `${topic}-ordered`, messageGroup: 'order 1', body: Buffer.from(body) });
  await done;
  assert.deepEqual(got, sent);
  await push.shutdown();
}

async function delayed(producer) {
  const reader = await consumer('delayed');
  const due = Date.now() + 3000;
  await producer.send({ topic: `${topic}-delayed`, deliveryTimestamp: new Date(due), body: Buffer.from('late') });
  assert.deepEqual(bodies(await take(reader, 1)), ['late']);
  assert.ok(Date.now() >= due, 'it came before its time');
  await reader.shutdown();
}

async function transactional(producer) {
  const reader = await consumer('transactions');
  for (const end of ['rollback', 'commit']) {
    const transaction = producer.beginTransaction();
    await producer.send({ topic: `${topic}-transactions`, body: Buffer.from(end) }, transaction);
    await transaction[end]();
  }
  assert.deepEqual(bodies(await take(reader, 1)), ['commit']);
  await reader.shutdown();
}

async function main() {
  const producer = new Producer({ endpoints, checker: { check: async () => { throw new Error('nobody asks'); } } });
  await producer.startup();
  for (const kind of [normal, ordered, delayed, transactional]) {
    await kind(producer);
    console.log(`${kind.name}: passed`);
  }
  await producer.shutdown();
}

main().then(() => process.exit(0), failure => {
  console.error(failure);
  process.exit(1);
});
