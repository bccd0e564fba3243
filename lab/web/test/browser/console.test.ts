// SPDX-License-Identifier: Apache-2.0
import { deflateSync } from 'node:zlib';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Members, Message, NodeSettings } from '@console/contract/console';
import type { ClusterVerdict } from '@console/contract/verdict';
import { complaints, CONSOLE, launch, open, picture, requireAccessible } from './Chromium';
import { FakeLab } from './FakeLab';

/** The page that every node serves, with a node that says what a test wants. */
const NODES = ['mq1', 'mq2', 'mq3'];
const AGAIN = '/v1/console/send-again';
const CONFIG = '/v1/config';
/** What is not special about a group. */
const USUAL = { paused: false, broadcasts: false, causes: [], sentPerSecond: null, deliveredPerSecond: null, quotas: {}, totals: null, account: null };
const HEALTHY: ClusterVerdict = {
  node: 'mq2',
  level: 'healthy',
  headline: 'Healthy',
  sends: { answer: 'yes', level: 'healthy', lines: ['every broker name accepts messages'] },
  consumers: { answer: 'yes', level: 'healthy', lines: ['no consumer group is stuck or failing, and the total lag is 0'] },
  tolerance: { answer: 'yes', level: 'healthy', lines: ['the cluster can tolerate the failure of any one node'] },
  causes: [],
};

let browser: Browser;
let node: FakeLab;
let page: Page;
let found: string[];

function members(): Members {
  return {
    cluster: 'shop',
    node: 'mq2',
    members: NODES.map((name, index) => ({
      node: name,
      answers: true,
      state: 'alive',
      silentMillis: 20,
      startedAtMillis: Date.now() - 86_400_000 - index * 900_000,
      diskUsed: 0.41 + index / 100,
      refusals: [],
      messagesInPerSecond: 312 + 7 * index,
      messagesOutPerSecond: 618 - 11 * index,
    })),
    groups: ['broker-a', 'broker-b', 'broker-c'].map((group, index) => ({
      group,
      mode: 'raft',
      leader: NODES[index]!,
      term: 4,
      replicas: NODES.map((name) => ({ node: name, end: 8_000_000, lagBytes: 0, inSync: true })),
    })),
    warnings: [],
    brokenLinks: [],
    stuck: [],
    failing: [],
  };
}

function message(body: string, rest: Partial<Message> = {}): Message {
  return {
    id: '0A0000010000277E00000000001A2B3C',
    uniqueKey: '7F0000015A1C18B4AAC2000000000001',
    topic: 'orders',
    group: 'broker-a',
    queue: 3,
    offset: 1_204,
    keys: 'order-1204',
    tag: 'paid',
    bornAtMillis: Date.now() - 61_000,
    bornHost: '10.0.0.9:50112',
    storedAtMillis: Date.now() - 60_000,
    tries: 0,
    properties: { KEYS: 'order-1204', TAGS: 'paid' },
    body: { text: body, encoding: 'utf-8', storedBytes: body.length, isWhole: true },
    ...rest,
  };
}

function say(path: string, body: unknown, status = 200): void {
  node.answers.set(`GET /v1/console/${path}`, { status, body });
}

/** The node has this `retention` from now on, and answers a change with it. */
function sayRetention(value: string, source: string): void {
  const body: NodeSettings = {
    node: 'mq2',
    settings: [
      { key: 'members', value: NODES.map((name) => `${name}@${name}.shop.example.com:10912`).join(','), source: 'file /etc/trijet/trijet.conf members', whileRunning: false },
      { key: 'retention', value, source, whileRunning: true },
      { key: 'retry-delay', value: '', source: 'default', whileRunning: true },
    ],
  };
  for (const method of ['GET', 'POST']) node.answers.set(`${method} ${CONFIG}`, { status: 200, body });
}

async function go(view: string): Promise<void> {
  await page.goto(`${node.url}/console#/${view}`);
}

beforeAll(async () => {
  node = await FakeLab.start(CONSOLE);
  browser = await launch();
  // Nothing is asked before a test has said what the answers are.
  page = await open(browser, 'about:blank');
  found = complaints(page);
});

afterAll(async () => {
  await browser?.close();
  await node?.stop();
});

beforeEach(() => {
  node.begin();
  say('members', members());
  say('access', { mayChange: true, mayRedrive: true, mayChangeGroup: true, person: null });
  const at = Date.now();
  const samples = [2, 1].map((ago) => ({ atMillis: at - ago * 10_000, inPerSecond: 300, outPerSecond: 600, p50Millis: 1.5, p99Millis: 9, lag: 17 }));
  const events = [{ atMillis: at - 15_000, kind: 'leader', text: 'mq1 leads broker-a in term 4', who: '', seenBy: NODES }];
  say('history', { node: 'mq2', fromMillis: at - 3_600_000, untilMillis: at, stepMillis: 10_000, samples, events, moreEvents: false });
  say('quotas', { quotas: [{ who: 'group:billing', limits: { out: '50/s' } }], throttled: [], missing: ['mq3'] });
  const policies = [{ subject: 'role billing', resource: 'Group:billing', decision: 'Allow', actions: ['Sub'], sources: [] }];
  say('users', { mode: 'enforcing', users: [{ user: 'ann', superUser: false, enabled: true, roles: ['billing'] }], policies });
  sayRetention('72h', 'default');
  say('topics', { count: 1, topics: [{ topic: 'orders', readQueues: 8, writeQueues: 8, permission: 6, messages: 120_331, bytes: 126_000_000 }] });
  say('topic', {
    topic: 'orders',
    readQueues: 8,
    writeQueues: 8,
    permission: 6,
    messages: 120_331,
    bytes: 126_000_000,
    attributes: { 'reserve.size': '10GiB' },
    queues: [{ group: 'broker-a', queue: 0, minOffset: 0, maxOffset: 120_331 }],
    consumers: [{ consumer: 'billing', lag: 17 }],
    producers: [{ sender: 'shop', host: '10.0.0.9', perSecond: 12.5, messages: 120_331 }],
    missing: [],
    missingBrokerNames: ['broker-c'],
  });
  const billing = { ...USUAL, consumer: 'billing', lag: 17, waitingSinceMillis: Date.now() - 42_000, clients: 3, deadLetters: 2 };
  const idle = { ...USUAL, consumer: 'search-index-of-the-whole-catalogue', lag: null, waitingSinceMillis: null, clients: 0, deadLetters: 0 };
  say('consumers', { count: 2, consumers: [billing, idle] });
  say('consumer', { ...billing, queues: [], connected: [{ client: '10.0.0.9@4711', address: '10.0.0.9:50112', language: 'JAVA', release: '5.5.0', subscriptions: [{ topic: 'orders', expression: '*' }] }] });
  say('messages', { messages: [message('{"order":1204}')], next: null });
  say('dead-letters', { messages: [message('{"order":1204}', { sentAgainAtMillis: [] })], next: null });
});

describe('the console', () => {
  test('shows how far each mirror is behind, and never 0 for what is not known', async () => {
    const late = { ...USUAL, consumer: 'trijet-mirror-west', lag: 200, waitingSinceMillis: Date.now() - 300_000, clients: 0, deadLetters: 0 };
    const unknown = { ...late, consumer: 'trijet-mirror-north', lag: null, waitingSinceMillis: null };
    say('consumers', { count: 3, consumers: [unknown, late, { ...unknown, consumer: 'trijet-mirror-back-target' }] });
    await go('cluster');
    const table = page.getByRole('table', { name: 'Mirrors' });
    await table.locator('.alarm').waitFor();
    const rows = (await table.getByRole('row').allTextContents()).slice(1);
    expect(rows).toEqual(['northnot known–', expect.stringMatching(/^west2005 min/)]);
    await page.goto('about:blank');
  });

  test('names a broken link and its relay', async () => {
    say('members', { ...members(), brokenLinks: [{ nodes: ['mq1', 'mq3'], via: ['mq2'], onlyRelays: ['mq2'] }] });
    await go('cluster');
    await page.getByRole('table', { name: 'Broken links' }).waitFor();
    expect(await page.getByRole('table', { name: 'Broken links' }).getByRole('row').last().textContent()).toBe('mq1 and mq3mq2mq2');
    await page.goto('about:blank');
  });

  test('never calls in sync what nobody told', async () => {
    await go('cluster');
    await page.getByText('in sync', { exact: true }).first().waitFor();
    const without = members();
    without.members[2] = { ...without.members[2]!, answers: false, silentMillis: 9_000, startedAtMillis: null, diskUsed: null, messagesInPerSecond: null, messagesOutPerSecond: null };
    for (const group of without.groups) group.replicas[2] = { node: 'mq3', end: null, lagBytes: null, inSync: null };
    without.groups[2]!.leader = 'mq1';
    say('members', without);
    await page.getByText('does not respond, silent for').waitFor();
    const rows = page.getByRole('table', { name: 'Broker names' }).getByRole('row');
    for (const row of (await rows.all()).slice(1)) expect(await row.getByRole('cell').last().textContent()).toBe('not known');

    without.groups[1]!.leader = null;
    await page.getByText('no leader', { exact: true }).waitFor();
  });

  test('shows the body of a message as text, whatever is in it', async () => {
    say('messages', { messages: [message('<img src=x onerror="document.title=1"><script>document.title=2</script>')], next: null });
    await go('messages?topic=orders');
    await page.getByLabel('Body').getByText('<img src=x').waitFor();
    expect(await page.locator('main img, main script').count()).toBe(0);
    expect(await page.title()).toBe('Messages · shop');
  });

  test('unpacks a body that its client compressed', async () => {
    const long = JSON.stringify({ lines: Array.from({ length: 400 }, (_, index) => `line ${index}`) });
    const packed = deflateSync(long);
    const whole = message('', { body: { text: packed.toString('hex'), encoding: 'zlib', storedBytes: packed.length, isWhole: true } });
    say('messages', { messages: [whole], next: null });
    await go('messages?topic=orders&id=x');
    await page.getByLabel('Body').getByText('"line 399"').waitFor();
  });

  test('finds a message by what stands in the form, and keeps it in the address', async () => {
    await go('messages');
    await page.getByLabel('Topic').fill('orders');
    await page.getByLabel('Which messages').selectOption('key');
    await page.getByLabel('Key', { exact: true }).fill('order 1204&x');
    await page.getByRole('button', { name: 'Find' }).click();
    await page.getByText('queue 3, offset 1,204').waitFor();
    expect(new URLSearchParams(page.url().split('?')[1]).get('key')).toBe('order 1204&x');
  });

  test('sends a dead letter again once for a double click, and tells a refusal in words', async () => {
    await go('dead-letters?consumer=billing');
    const button = page.getByRole('button', { name: /^Redrive( again)?: / });
    await button.dblclick();
    await page.getByText(/^Redriven at /).waitFor();
    const asked = node.asked.filter(({ path }) => path === AGAIN);
    expect(asked.map(({ body }) => body)).toEqual([{ consumer: 'billing', id: message('').id, sentAgain: 0 }]);

    node.refuse('POST', AGAIN, { status: 409, detail: 'it was sent again 2 times, not 1', hint: 'look at the dead letters again' });
    await button.click();
    await page.getByText('It was sent again 2 times, not 1. Look at the dead letters again.').waitFor();
  });

  test('answers which topics are biggest, page by page, and keeps the place in the address', async () => {
    const topics = (first: number) => Array.from({ length: 100 }, (_, row) => ({ topic: `t${first + row}`, readQueues: 8, writeQueues: 8, permission: 6, messages: 9_000 - first - row, bytes: null }));
    node.answers.set('GET /v1/console/topics', { status: 200, body: { count: 2_002, topics: topics(0) } });
    await go('topics');
    await page.getByRole('heading', { name: '2,002 topics' }).waitFor();
    const header = page.getByRole('columnheader', { name: 'messages retained' });
    await header.getByRole('button').click();
    await expect.poll(() => header.getAttribute('aria-sort')).toBe('descending');
    expect(await header.getByRole('button').evaluate((button) => button === document.activeElement)).toBe(true);

    say('topics', { count: 2_002, topics: topics(100) });
    await page.getByRole('button', { name: 'Next page' }).click();
    await page.getByText('101 to 200 of 2,002').waitFor();
    const asked = page.waitForRequest((request) => request.url().includes('/v1/console/topics?'));
    await page.reload();
    expect(Object.fromEntries(new URL((await asked).url()).searchParams)).toMatchObject({ sort: '-messages', from: '100' });
    await page.getByText('101 to 200 of 2,002').waitFor();
    await page.goBack();
    await page.getByText('1 to 100 of 2,002').waitFor();

    await go('topics?sort=-bytes');
    await expect.poll(() => page.getByRole('columnheader', { name: 'approx. size' }).getAttribute('aria-sort')).toBe('descending');
    await page.getByRole('cell', { name: '…' }).first().waitFor();
    await go('topics?name=orders');
    await page.getByText('120,331 messages retained, about 120 MiB; read and write.').waitFor();
    await page.getByText('reserve.size=10GiB').waitFor();
    await page.getByText('Consumer groups may be missing: no response from broker-c.').waitFor();
  });

  test('shows the account of a group, and links a blocked queue to its message', async () => {
    const account = {
      topics: [{ topic: 'orders', unread: 1, inFlight: 2, retrying: 3, delayed: 4, undecided: 5 }],
      dropped: [{ topic: '', reason: 'data_loss', messages: 0, exact: false, lastMillis: Date.now() }],
      pendingResets: [{ topic: 'orders', group: 'broker-a', queue: 0, to: 8, text: 'the group is paused' }],
    };
    const causes = [{ kind: 'ordered-queue-blocked', text: 'A queue is blocked.', messageId: 'AB12' }];
    say('consumer', { ...USUAL, consumer: 'billing', lag: 3, waitingSinceMillis: null, clients: 0, deadLetters: 0, queues: [], connected: [], account, causes });
    await go('consumers?name=billing');
    for (const name of [/^orders 1 2 3 4 5/, /^any topic data loss not known/, /8 the group is paused/]) await page.getByRole('row', { name }).waitFor();
    expect(await page.getByRole('link', { name: 'Show the message' }).getAttribute('href')).toBe('#/messages?id=AB12');
    await requireAccessible(page);
  });

  test('shows what a group that pops has in flight', async () => {
    const queue = { topic: 'orders', group: 'broker-a', queue: 0, next: 5, end: 1_000, lag: 40, inFlight: 32, retried: 7, waitingSinceMillis: null, owner: null, locked: false, oldestId: null };
    say('consumer', { ...USUAL, consumer: 'billing', lag: 40, waitingSinceMillis: null, clients: 0, deadLetters: 0, queues: [queue], connected: [] });
    await go('consumers?name=billing');
    await page.getByRole('columnheader', { name: 'in flight' }).waitFor();
    await page.getByRole('row', { name: 'orders / broker-a / 0 5 1,000 40 32 7' }).waitFor();
  });

  test('answers who sent most over the last day, with an address for each view', async () => {
    const rows = [
      { name: 'team-b', messages: 9_000_000, bytes: 9_216_000_000 },
      { name: 'team-a', messages: 1_200, bytes: 614_400 },
    ];
    say('traffic', { count: 2, rows, missing: ['mq3'] });
    await go('traffic');
    await page.getByRole('navigation', { name: 'Traffic of' }).getByRole('link', { name: 'Producers' }).click();
    await expect.poll(() => page.url()).toContain('#/traffic?by=sender');
    await page.getByRole('row', { name: 'team-b 9,000,000 8.6 GiB' }).waitFor();
    await page.getByText('Counts from mq3 are missing.').waitFor();
    const asked = page.waitForRequest((request) => request.url().includes('/v1/console/traffic?'));
    await page.getByRole('columnheader', { name: 'messages' }).getByRole('button').click();
    expect(Object.fromEntries(new URL((await asked).url()).searchParams)).toMatchObject({ by: 'sender', sort: '-messages' });
    await requireAccessible(page);
  });

  test('divides what the node tells as a whole, such as connections', async () => {
    const connected = Array.from({ length: 120 }, (_, row) => ({ client: `client-${row}`, address: `10.0.0.${row}:1`, language: 'JAVA', release: '5.5.0', subscriptions: [{ topic: 'orders', expression: '*' }] }));
    say('consumer', { ...USUAL, consumer: 'billing', lag: 0, waitingSinceMillis: null, clients: 120, deadLetters: 0, queues: [], connected });
    await go('consumers?name=billing');
    const clients = page.getByRole('region', { name: 'Clients' });
    await clients.getByText('1 to 50 of 120').waitFor();
    await clients.getByRole('button', { name: 'client', exact: true }).click();
    await clients.getByRole('button', { name: /^client/ }).first().click();
    await clients.getByRole('rowheader', { name: 'client-119' }).waitFor();
  });

  test('sends all dead letters of a group again: asks first, tells the result, and none goes twice', async () => {
    const letters = Array.from({ length: 4 }, (_, row) => message(`{"order":${row}}`, { id: `ID${row}`, sentAgainAtMillis: row === 1 ? [Date.now()] : [] }));
    say('dead-letters', { messages: letters, next: null });
    await go('dead-letters?consumer=billing');
    const all = page.getByRole('button', { name: 'Redrive all', exact: true });
    await all.first().click();
    await page.getByText('Redrive 3 dead letters to billing?').waitFor();
    expect(node.asked.some(({ path }) => path === AGAIN)).toBe(false);
    await page.keyboard.press('Escape');
    await all.first().click();
    await page.getByRole('dialog').getByRole('button', { name: 'Redrive all' }).click();
    await page.getByText('3 of 3 dead letters redriven.').waitFor();
    const asked = node.asked.filter(({ path }) => path === AGAIN);
    expect(asked.map(({ body }) => body)).toEqual(['ID3', 'ID2', 'ID0'].map((id) => ({ consumer: 'billing', id, sentAgain: 0 })));

    node.refuse('POST', AGAIN, { status: 409, detail: 'there is no consumer group billing', hint: 'create it' });
    await all.first().click();
    await page.getByRole('dialog').getByRole('button', { name: 'Redrive all' }).click();
    await page.getByText('0 of 3 dead letters redriven. There is no consumer group billing. Create it.').waitFor();
  });

  test('sets a value, shows its origin, keeps a refused one in the form, and takes it back', async () => {
    const value = page.getByLabel('Value', { exact: true });
    const confirm = () => page.getByRole('dialog').getByRole('button', { name: 'Change it' }).click();
    const changes = () => node.asked.filter(({ path }) => path === CONFIG).map(({ body }) => body);
    const expected = 'digest';
    node.answers.set(`POST ${CONFIG}/preview`, { status: 200, body: { expected } });
    await go('settings');
    await page.getByLabel('Filter by key').fill('retent');
    await page.getByRole('heading', { name: '1 setting of node mq2' }).waitFor();
    await page.getByRole('link', { name: 'retention' }).click();
    await page.getByText('On node mq2: 72h (default)').waitFor();
    expect(await page.getByRole('button', { name: 'Unset' }).getAttribute('aria-disabled')).toBe('true');

    await value.fill('48h');
    await value.press('Enter');
    await page.getByText('Set retention to 48h for the cluster?').waitFor();
    expect(changes()).toEqual([]);
    sayRetention('48h', 'cluster');
    await confirm();
    await page.getByRole('status').getByText('Set for the cluster.').waitFor();
    await page.getByRole('link', { name: 'All settings' }).click();
    await page.getByRole('row', { name: 'retention 48h set for the cluster at once' }).waitFor();
    expect(page.url()).toContain('#/settings?search=retent');

    await page.goBack();
    node.refuse('POST', CONFIG, { status: 400, detail: "retention = 'soon': expected a duration", hint: '' });
    await value.fill('soon');
    await page.getByLabel('Applies to').selectOption('node');
    await page.getByRole('button', { name: 'Set', exact: true }).click();
    await confirm();
    await page.getByRole('status').getByText("Not changed: retention = 'soon': expected a duration.").waitFor();
    expect([await value.inputValue(), await value.getAttribute('aria-invalid')]).toEqual(['soon', 'true']);
    await requireAccessible(page);

    await page.getByLabel('Applies to').selectOption('cluster');
    await page.getByRole('button', { name: 'Unset' }).click();
    sayRetention('72h', 'default');
    await confirm();
    await page.getByRole('status').getByText('Unset for the cluster.').waitFor();
    await page.getByText('On node mq2: 72h (default)').waitFor();
    expect(changes()).toEqual([
      { scope: 'cluster', set: { retention: '48h' }, expected },
      { scope: 'node:mq2', set: { retention: 'soon' }, expected },
      { scope: 'cluster', remove: ['retention'], expected },
    ]);
  });

  test('shows no messages and no form for settings to who may not change anything, and how to log in', async () => {
    say('access', { mayChange: false, why: 'other machines reach this port, so this needs a user of the cluster' });
    say('dead-letters', { title: 'Token needed', status: 401, detail: '', hint: '' }, 401);
    for (const view of ['messages?topic=orders', 'dead-letters', 'settings?key=retention']) {
      await go(view);
      await page.getByText('Other machines reach this port, so this needs a user of the cluster.').waitFor();
      const link = () => page.getByRole('link', { name: 'Log in' }).getAttribute('href');
      await expect.poll(async () => new URL((await link())!, node.url).searchParams.get('view')).toBe(`#/${view}`);
      expect(await page.getByRole('button', { name: /^(Redrive|Set$|Unset$)/ }).count()).toBe(0);
    }
  });

  test('shows a team the dead letters of its own group, and no reset that it may not do', async () => {
    say('access', { mayChange: false, why: 'no matched policies', mayRedrive: true, mayChangeGroup: false, person: 'ann' });
    await page.goto('about:blank');
    await go('dead-letters?consumer=billing');
    await page.getByRole('button', { name: /^Redrive: / }).waitFor();
    await go('consumers?name=billing');
    await page.getByText('to reset or pause this group').waitFor();
    expect(await page.getByRole('region', { name: 'Actions' }).count()).toBe(0);
    await page.route('**/logout', (route) => {
      say('access', { mayChange: false, mayRedrive: false, mayChangeGroup: false, person: null });
      return route.fulfill({ status: route.request().method() === 'POST' ? 204 : 405 });
    });
    const logOut = page.getByRole('button', { name: 'Log out ann' });
    await logOut.click();
    await logOut.waitFor({ state: 'detached' });
    await page.goto('about:blank');
  });

  test('keeps what it knew when the node falls silent, and says so', async () => {
    await go('cluster');
    await page.getByRole('rowheader', { name: 'broker-a' }).waitFor();
    node.goDown();
    await page.getByText('The node does not respond. Every other node of the cluster also serves this page. The data below is stale.').waitFor();
    expect(await page.getByRole('table', { name: 'Nodes' }).count()).toBe(1);
  });

  test('is accessible in light and dark, and fits a telephone', async () => {
    say('members', { ...members(), verdict: HEALTHY });
    for (const [scheme, width, height] of [['light', 1280, 530], ['dark', 375, 720]] as const) {
      const look = await open(browser, `${node.url}/console`, { scheme, width, height });
      for (const view of ['cluster', 'history', 'access', 'topics', 'topics?name=orders', 'consumers', 'consumers?name=billing', 'messages?topic=orders', 'dead-letters?consumer=billing', 'settings?key=retention', 'settings']) {
        await look.goto(`${node.url}/console#/${view}`);
        await look.locator('main .panel').last().waitFor();
        await expect.poll(() => look.getByText('Loading from the node').count()).toBe(0);
        await requireAccessible(look);
        expect(await look.evaluate(() => document.documentElement.scrollWidth - innerWidth), view).toBeLessThanOrEqual(0);
        await picture(look, `console-${view.replace(/\W.*/, '')}-${scheme}`);
      }
      await look.context().close();
    }
    expect(found).toEqual([]);
  });
});
