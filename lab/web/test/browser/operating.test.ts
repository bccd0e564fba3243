// SPDX-License-Identifier: Apache-2.0
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { BUNDLE, complaints, launch, open, picture, requireAccessible } from './Chromium';
import { FakeLab, fault, replica, withPast } from './FakeLab';

const VIEWS = ['Overview', 'Replication', 'Timeline', 'Faults', 'Verify', 'Learn'];

let browser: Browser;
let lab: FakeLab;

beforeAll(async () => {
  browser = await launch();
});

afterAll(() => browser.close());

beforeEach(async () => {
  lab = await FakeLab.start(BUNDLE);
  withPast(lab, Date.now());
});

afterEach(() => lab.stop());

async function shown(page: Page): Promise<Page> {
  await page.getByText('3 of 3 in sync').first().waitFor();
  return page;
}

describe.each(['light', 'dark'] as const)('in the %s', (scheme) => {
  test('every view is accessible', async () => {
    lab.state.faults = [fault({})];
    const page = await shown(await open(browser, lab.url, { scheme }));
    for (const view of VIEWS) {
      await page.getByRole('link', { name: view, exact: true }).click();
      await page.getByRole('main', { name: view }).waitFor();
      await requireAccessible(page);
      await picture(page, `${view.toLowerCase()}-${scheme}`);
    }
    await page.context().close();
  });
});

test.each([
  [1280, 720, 1],
  [1280, 720, 2],
])('at %i x %i and zoom %i nothing is pushed out of the page', async (width, height, zoom) => {
  const page = await shown(await open(browser, lab.url, { width, height, zoom }));
  for (const view of VIEWS) {
    await page.getByRole('link', { name: view, exact: true }).click();
    await page.getByRole('main', { name: view }).waitFor();
    expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBeLessThanOrEqual(0);
    await picture(page, `${view.toLowerCase()}-zoom-${zoom}`);
  }
  await requireAccessible(page);
  await page.context().close();
});

test('at zoom 2 a node says its whole port and how much memory it has', async () => {
  lab.state.nodes.forEach((node, index) => Object.assign(node, { pid: 30_113 + index, broker: `127.0.0.1:${24_020 + index}` }));
  const page = await shown(await open(browser, lab.url, { zoom: 2 }));
  for (const facts of await page.locator('.node .facts').all()) {
    const outside = await facts.evaluate((box) => [...box.children].map((part) => part.getBoundingClientRect().right - box.getBoundingClientRect().right));
    expect(Math.max(...outside)).toBeLessThanOrEqual(0);
    expect(await facts.evaluate((box) => box.scrollWidth - box.clientWidth)).toBe(0);
  }
  await page.locator('.matrix').scrollIntoViewIfNeeded();
  await page.evaluate(() => scrollTo(0, 180));
  await picture(page, 'nodes-zoom-2');
  await page.context().close();
});

test('without traffic the throughput has an axis that counts, and an uncounted ledger is told in a sentence', async () => {
  lab.samples = lab.samples.map((sample) => ({ ...sample, acknowledgedPerSecond: 0, failedPerSecond: 0 }));
  Object.assign(lab.state.ledger, { acknowledged: null, running: false });
  const page = await open(browser, 'about:blank');
  await page.addInitScript(() => {
    const drawn: string[] = [];
    Object.assign(window, { drawn });
    const write = CanvasRenderingContext2D.prototype.fillText;
    CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
      drawn.push(text);
      write.call(this, text, x, y);
    };
  });
  await page.goto(lab.url);
  await page.getByText('No traffic. Acknowledged messages are not counted yet, 0 failed.').waitFor();
  const marks = (): Promise<string[]> => page.evaluate(() => (window as unknown as { drawn: string[] }).drawn.filter((text) => /^\d+$/.test(text)));
  await expect.poll(async () => [...new Set(await marks())]).toEqual(['0', '2', '4', '6', '8', '10']);
  await picture(page, 'no-traffic');
  await page.context().close();
});

test('at 1280 x 720 the overview shows all that matters without scrolling', async () => {
  const page = await shown(await open(browser, lab.url));
  for (const part of ['Verdict', 'Broker names and nodes', 'Throughput, messages per second', 'Last failover', 'Traffic']) {
    const box = await page.getByRole('region', { name: part }).boundingBox();
    expect(box!.y + box!.height, part).toBeLessThanOrEqual(720);
  }
  await page.context().close();
});

test('the leader is killed by the keyboard alone, and the card tells what it cost', async () => {
  const page = await shown(await open(browser, lab.url));
  const found = complaints(page);
  const kill = page.getByRole('button', { name: 'Kill n0' });
  for (let presses = 0; presses < 40 && !(await kill.evaluate((button) => button === document.activeElement)); presses++) await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await expect.poll(() => lab.asked).toMatchObject([{ method: 'POST', path: '/v1/nodes/n0/kill' }]);
  lab.change((state) => {
    Object.assign(state.nodes[0]!, { state: 'stopped', pid: null, answers: false });
    state.groups[0]!.leader = 'n1';
    state.groups[0]!.replicas[1]!.role = 'leader';
    state.lastFailover = { group: 'broker-a', from: 'n0', to: 'n1', term: 4, cause: 'stopped by the lab: KILL', at: Date.now(), outageMillis: 187, detectMillis: 22, electMillis: 65, catchUpMillis: 80 };
  });
  lab.happen('elected', 'n1 was elected leader of broker-a in term 4.', { group: 'broker-a', node: 'n1', term: 4 });
  const card = page.getByRole('region', { name: 'Last failover' });
  await card.getByText('187 ms', { exact: true }).waitFor();
  await card.getByRole('row', { name: 'elect 65 ms' }).waitFor();
  await card.getByRole('row', { name: 'then publish route not reported' }).waitFor();
  await card.getByRole('row', { name: 'other 20 ms' }).waitFor();
  await card.getByRole('row', { name: 'then first acknowledgement awaited' }).waitFor();
  await page.getByRole('status').getByText('n1 was elected leader of broker-a in term 4.').waitFor();
  await card.getByText('Other leader changes: 1').click();
  await card.getByRole('row', { name: 'n0 → n1, term 2 642 ms' }).waitFor();
  expect(found).toEqual([]);
  await page.context().close();
});

test('two nodes are added by one press, and appear beside the others', async () => {
  const page = await shown(await open(browser, lab.url));
  await page.getByRole('button', { name: 'Add two nodes' }).click();
  await expect.poll(() => lab.asked).toMatchObject([{ method: 'POST', path: '/v1/nodes', body: { count: 2 } }]);
  await page.getByText('Add two nodes: done.').first().waitFor();
  lab.change((state) => {
    for (const node of ['n3', 'n4']) {
      state.nodes.push({ ...state.nodes[2]!, node });
      state.groups.forEach((group) => group.replicas.push(replica(node, 'learner')));
    }
  });
  await page.getByRole('columnheader', { name: 'n4' }).waitFor();
  await page.getByText('5 of 5 in sync').first().waitFor();
  await requireAccessible(page);
  await picture(page, 'five-nodes');
  await page.context().close();
});

test('a first acknowledgement that came late is explained, and is not in the bar of the outage', async () => {
  Object.assign(lab.state.lastFailover!, { firstAcknowledgementMillis: 8_020 });
  const page = await shown(await open(browser, lab.url));
  const card = page.getByRole('region', { name: 'Last failover' });
  await card.getByRole('row', { name: 'then first acknowledgement 8.02 s' }).waitFor();
  await card.getByText("the lab's own producer sent to the other broker names").waitFor();
  const widths = await card.locator('.stack > span').evaluateAll((parts) => parts.map((part) => part.getBoundingClientRect().width / part.parentElement!.clientWidth));
  expect(widths.length).toBe(4);
  expect(widths[0]).toBeCloseTo(42 / 310, 1);
  await picture(page, 'late-acknowledgement');
  await page.context().close();
});

test('the last switch is told once, also where a node got its group back since', async () => {
  const back = { group: 'broker-a', from: 'n0', to: 'n2', term: 4, cause: 'n0 handed it over: n2 is preferred to lead it' };
  lab.answers.set('GET /v1/leader', { status: 200, body: { history: [back, lab.state.lastFailover] } });
  const page = await shown(await open(browser, lab.url));
  const card = page.getByRole('region', { name: 'Last failover' });
  await card.getByText('Other leader changes: 1').click();
  await card.getByRole('row', { name: 'n0 → n2, term 4' }).waitFor();
  expect(await card.getByText('n2 → n0, term 3').count()).toBe(1);
  await page.context().close();
});

test('a switch is counted by a press beside it, and its figures are told as those of the whole ledger', async () => {
  const page = await shown(await open(browser, lab.url));
  const card = page.getByRole('region', { name: 'Last failover' });
  await card.getByRole('button', { name: 'Verify' }).click();
  await expect.poll(() => lab.asked).toMatchObject([{ method: 'POST', path: '/v1/verify?wait=false' }]);
  lab.change((state) => (state.lastFailover!.ledger = { acknowledged: 83_376, lost: 0, duplicated: 6, unknown: 5 }));
  await card.getByText('All messages so far, verified afterwards: 83,376 acknowledged, 0 lost, 6 duplicated, 5 unknown').waitFor();
  expect(await card.getByRole('button', { name: 'Verify' }).count()).toBe(0);
  await page.context().close();
});

test('what a press changed is not covered by the reason that it brought, nor for long by the answer', async () => {
  const page = await shown(await open(browser, lab.url));
  const kill = page.getByRole('button', { name: 'Kill n0', exact: true });
  const reason = page.locator('.reason', { hasText: 'there is no process to kill' });
  const isShown = (): Promise<boolean> => reason.isVisible();
  const stop = (): void => lab.change((state) => Object.assign(state.nodes[0]!, { state: 'stopped', pid: null, answers: false }));
  await kill.click();
  stop();
  await reason.waitFor({ state: 'attached' });
  expect(await isShown()).toBe(false);
  await page.mouse.move(0, 0);
  expect(await isShown()).toBe(false);
  await kill.hover();
  await reason.waitFor({ state: 'visible' });
  await page.keyboard.press('Escape');
  await page.mouse.move(0, 0);

  const answers = page.getByRole('log', { name: 'Results' });
  const height = (): Promise<number> => answers.evaluate((log) => log.clientHeight);
  expect(await height()).toBeGreaterThan(20);
  await expect.poll(height).toBe(0);
  expect(await answers.textContent()).toContain('Kill n0: done.');
  lab.refuse('POST', '/v1/nodes/n1/kill', { status: 409, detail: 'it is gone', hint: '' });
  await page.getByRole('button', { name: 'Kill n1' }).click();
  await answers.getByText('it is gone').waitFor();
  await page.getByRole('button', { name: 'Restart n1' }).click();
  await answers.getByText('Restart n1: done.').waitFor();
  await expect.poll(height).toBeLessThan(50);
  await answers.getByText('it is gone').waitFor();
  expect(await height()).toBeGreaterThan(20);
  await page.context().close();
});

test('the second click of a double click does not take back what the first did', async () => {
  lab.state.ledger.running = false;
  const page = await shown(await open(browser, lab.url));
  const box = (await page.getByRole('button', { name: 'Start traffic' }).boundingBox())!;
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  await page.mouse.click(x, y);
  lab.change((state) => (state.ledger.running = true));
  await page.getByRole('button', { name: 'Stop traffic' }).waitFor();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await page.getByRole('button', { name: 'Send 1,000 messages' }).click();
  await expect.poll(() => lab.asked.at(-1)?.path).toBe('/v1/messages');
  expect(lab.asked.map(({ path }) => path)).toEqual(['/v1/traffic', '/v1/messages']);
  await page.context().close();
});

test('what happens at once is said one after the other', async () => {
  const page = await shown(await open(browser, lab.url));
  await page.evaluate(() => {
    const status = document.querySelector('p.unseen[role=status]')!;
    const said: string[] = [];
    Object.assign(window, { said });
    new MutationObserver(() => said.push(...[status.textContent].filter((text) => text !== ''))).observe(status, { characterData: true, childList: true, subtree: true });
  });
  const texts = [3, 4, 5, 6].map((term) => `n1 was elected leader of broker-a in term ${term}.`);
  for (const text of texts) lab.happen('elected', text, { group: 'broker-a', node: 'n1' });
  await expect.poll(() => page.evaluate(() => (window as unknown as { said: string[] }).said), { timeout: 10_000 }).toEqual(texts);
  await page.context().close();
});

test('a button that is off tells its reason to who reaches it by keyboard', async () => {
  lab.state.nodes[1]!.state = 'stopped';
  const page = await shown(await open(browser, lab.url));
  const reason = page.getByRole('tooltip').getByText('n1 is stopped: nothing to pause');
  expect(await reason.isVisible()).toBe(false);
  await page.getByRole('button', { name: 'Pause n1' }).focus();
  await reason.waitFor({ state: 'visible' });
  await page.context().close();
});

test('traffic and messages are sent as asked, and the answer is told', async () => {
  lab.state.ledger.running = false;
  lab.answers.set('POST /v1/messages', { status: 200, body: { sent: 1000, acknowledged: 998, storedNotSafe: 0, failed: 0, unknown: 2, elapsedMillis: 812 } });
  const page = await shown(await open(browser, lab.url));
  await page.getByRole('status').filter({ hasText: 'No traffic.' }).waitFor();
  await page.getByRole('button', { name: 'Start traffic' }).click();
  await page.getByRole('button', { name: 'Send 1,000 messages' }).click();
  await page.getByText('Last send: 998 of 1,000 acknowledged in 812 ms').waitFor();
  expect(lab.asked.map(({ path, body }) => [path, body])).toEqual([
    ['/v1/traffic', { perSecond: 500, size: 1024 }],
    ['/v1/messages', { count: 1000, size: 1024 }],
  ]);
  await page.context().close();
});

test('what is being typed is not taken away by news', async () => {
  const page = await shown(await open(browser, lab.url));
  const field = page.getByLabel('at once');
  await field.fill('7');
  lab.happen('follows', 'n2 follows n1 in broker-b.');
  lab.change((state) => (state.verdict = { level: 'healthy', text: 'Healthy: 3 of 3 in sync, and news.' }));
  await page.getByText('and news').waitFor();
  expect(await field.inputValue()).toBe('7');
  await field.press('Tab');
  await page.getByRole('button', { name: 'Send 7 messages' }).click();
  await expect.poll(() => lab.asked.at(-1)?.body).toEqual({ count: 7, size: 1024 });
  await page.context().close();
});

test('a promotion that would lose messages is asked about before it is done', async () => {
  lab.state.mode = 'sync';
  for (const group of lab.state.groups) Object.assign(group, { mode: 'sync', automaticFailover: false });
  lab.refuse('POST', '/v1/groups/broker-a/promote', { status: 409, detail: 'n1 may lack what was acknowledged', hint: 'promote n2' });
  const page = await shown(await open(browser, lab.url));
  await page.getByRole('button', { name: 'Make leader: n1 of broker-a', exact: true }).click();
  await page.getByRole('button', { name: 'Promote anyway, accepting loss' }).click();
  await page.getByRole('dialog').getByText('even if acknowledged messages are lost').waitFor();
  await page.keyboard.press('Escape');
  expect(lab.asked.length).toBe(1);
  await page.getByRole('button', { name: 'Promote anyway, accepting loss' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Promote anyway' }).click();
  await expect.poll(() => lab.asked.at(-1)?.body).toEqual({ node: 'n1', acceptDataLoss: true });
  await page.context().close();
});

test('verifying shows how far it is, can be cancelled, and ends in a verdict', async () => {
  lab.state.ledger.running = false;
  const operation = { id: 'v1', kind: 'verify', state: 'running' as const, percent: 40, text: 'reading n1', startedMillis: Date.now(), endedMillis: null, result: null, problem: null };
  lab.answers.set('POST /v1/verify', { status: 202, body: operation });
  const page = await shown(await open(browser, `${lab.url}/#/verify`));
  lab.operations.set('v1', operation);
  await page.getByRole('button', { name: 'Verify now' }).click();
  await page.getByText('verify: reading n1').waitFor();
  const bar = page.getByRole('progressbar', { name: 'verify' });
  await expect.poll(() => bar.getAttribute('value')).toBe('40');
  lab.operate({ ...operation, percent: null });
  await expect.poll(() => bar.getAttribute('value')).toBeNull();
  lab.operate({ ...operation, percent: 85 });
  await expect.poll(() => bar.getAttribute('value')).toBe('85');
  await page.getByText('85 %').waitFor();
  await page.getByRole('button', { name: 'Cancel verify' }).click();
  await expect.poll(() => lab.asked.at(-1)).toMatchObject({ method: 'DELETE', path: '/v1/operations/v1' });
  const row = { read: 900, found: 900, lost: 0, notYetServed: 0, duplicated: 1, unexplainedDuplicates: 0, outOfOrder: 0, misplaced: 0, reusedOffsets: 0, corrupt: 0, firstLost: [] };
  const result = { acknowledged: 900, found: 900, lost: 0, duplicated: 1, outOfOrder: 0, notYetServed: 0, replicasIdentical: true, ok: true, whatToDo: '', judgedBy: 'n0', replicas: ['n0', 'n1', 'n2'].map((node) => ({ node, ...row })) };
  lab.operate({ ...operation, state: 'done', percent: 100, endedMillis: Date.now(), result } as never);
  await page.getByText('No message is lost.').waitFor();
  await page.getByText('identical', { exact: true }).waitFor();
  const said = page.locator('p.unseen[role=status]');
  const sentence = 'Verified 900 acknowledged messages: 0 lost, 1 stored twice; the replicas are identical.';
  for (const heard of [sentence, `${sentence}\u00a0`]) {
    lab.happen('verified', sentence);
    await expect.poll(() => said.textContent()).toBe(heard);
  }
  await picture(page, 'verified');
  await requireAccessible(page);
  await page.context().close();
});

test('links are cut one direction at a time, and healed where they were cut', async () => {
  const page = await shown(await open(browser, `${lab.url}/#/faults`));
  await page.getByRole('button', { name: 'cut from n0 to n1' }).click();
  await expect.poll(() => lab.asked.at(-1)?.body).toEqual({ kind: 'cut', node: 'n0', peer: 'n1', parameters: {} });
  await page.getByRole('button', { name: 'Delay', exact: true }).click();
  await page.getByRole('spinbutton', { name: 'millis' }).first().fill('350');
  await page.getByRole('button', { name: 'delay from n2 to n1' }).click();
  await expect.poll(() => lab.asked.at(-1)?.body).toEqual({ kind: 'delay', node: 'n2', peer: 'n1', parameters: { millis: 350 } });
  lab.change((state) => (state.faults = [fault({ id: 9 })]));
  await page.getByRole('button', { name: 'cut: heal, from n0 to n1' }).click();
  await expect.poll(() => lab.asked.at(-1)?.path).toBe('/v1/faults/9');
  await page.context().close();
});

test('a node that was killed is among the faults, with its way back', async () => {
  const page = await shown(await open(browser, `${lab.url}/#/faults`));
  await page.getByRole('heading', { name: 'No fault is active' }).waitFor();
  lab.change((state) => Object.assign(state.nodes[1]!, { state: 'stopped', answers: false, pid: null, since: state.atMillis - 4_000 }));
  await page.getByRole('heading', { name: '1 fault active' }).waitFor();
  await page.getByText(/^n1 is stopped/).waitFor();
  await page.getByRole('button', { name: 'Start n1' }).click();
  await expect.poll(() => lab.asked.at(-1)?.path).toBe('/v1/nodes/n1/start');
  await page.context().close();
});

test('what became of a send stays in its view, and covers no other', async () => {
  const page = await shown(await open(browser, lab.url, { width: 390, height: 720 }));
  lab.answers.set('POST /v1/messages', { status: 200, body: { acknowledged: 266, storedNotSafe: 0, failed: 734, unknown: 0, elapsedMillis: 5_000 } });
  await page.getByRole('button', { name: /^Send 1,000/ }).click();
  await page.locator('.notice.bad:not(.past)').waitFor();
  await page.getByText('Last send: 266 of 1,000 acknowledged').waitFor();
  await page.getByRole('link', { name: 'Learn' }).click();
  await page.getByRole('main', { name: 'Learn' }).waitFor();
  expect(await page.locator('.notice:not(.past)').count()).toBe(0);
  await page.context().close();
});

test('the timeline is read by arrow keys, and each event explains itself', async () => {
  const page = await shown(await open(browser, `${lab.url}/#/timeline`));
  const list = page.getByRole('listbox', { name: 'Events' });
  await list.focus();
  await page.keyboard.press('End');
  await page.getByRole('option', { selected: true }).getByText('n2 was killed with SIGKILL').waitFor();
  await page.getByText('the process exits immediately').waitFor();
  await page.keyboard.press('ArrowUp');
  await page.getByRole('option', { selected: true }).getByText('A send to broker-a failed').waitFor();
  expect(await page.locator('.lane .outage').count()).toBe(1);
  await page.context().close();
});

test('a chart can be read as a table', async () => {
  const page = await shown(await open(browser, lab.url));
  await page.getByRole('button', { name: 'Acknowledgement latency as a table' }).click();
  await page.getByRole('table', { name: 'Acknowledgement latency, the latest first' }).getByRole('row').nth(12).waitFor();
  await page.context().close();
});

test('who asked for less motion gets none', async () => {
  const page = await shown(await open(browser, `${lab.url}/#/replication`, { reducedMotion: 'reduce' }));
  const durations = await page.locator('.track rect').evaluateAll((bars) => bars.map((bar) => getComputedStyle(bar).transitionDuration));
  expect(new Set(durations)).toEqual(new Set(['0s']));
  await page.context().close();
});

test('a page that is left open stays small', async () => {
  const page = await shown(await open(browser, `${lab.url}/#/timeline`));
  const client = await page.context().newCDPSession(page);
  const load = async (times: number): Promise<{ heap: number; elements: number }> => {
    let last = 0;
    for (let index = 0; index < times; index++) {
      last = lab.happen('silent', `Event ${index} of a long day.`, { node: 'n1' }).id;
      lab.sample({ ...lab.samples.at(-1)!, atMillis: lab.samples.at(-1)!.atMillis + 1000 });
      if (index % 100 === 0) {
        lab.beat();
        await page.evaluate(() => new Promise(requestAnimationFrame));
      }
    }
    await page.locator(`#event-${last}`).waitFor();
    await client.send('HeapProfiler.collectGarbage');
    const { usedSize } = await client.send('Runtime.getHeapUsage');
    return { heap: usedSize, elements: await page.evaluate(() => document.querySelectorAll('*').length) };
  };
  const full = await load(1_100);
  const later = await load(1_000);
  expect(later.elements).toBeLessThan(full.elements + 100);
  expect(later.heap).toBeLessThan(full.heap + 3_000_000);
  await page.context().close();
});
