// SPDX-License-Identifier: Apache-2.0
// Prints the key and the body's length of each message: node compressed.cjs ENDPOINTS TOPIC COUNT
const { SimpleConsumer } = require('rocketmq-client-nodejs');

const [endpoints, topic, count] = process.argv.slice(2);

async function main() {
  const consumer = new SimpleConsumer({
    endpoints,
    consumerGroup: `${topic}-readers`,
    subscriptions: new Map([[topic, '*']]),
  });
  await consumer.startup();
  for (let left = Number(count); left > 0; ) {
    for (const message of await consumer.receive(16, 20_000)) {
      console.log(`${message.keys[0]}: ${message.corrupted ? 'corrupted' : message.body.length}`);
      await consumer.ack(message);
      left--;
    }
  }
  await consumer.shutdown();
}

main().then(() => process.exit(0), failure => {
  console.error(failure);
  process.exit(1);
});
