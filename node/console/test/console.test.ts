// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { droppedCount, stillDelivered } from '../src/decide/account';
import { folded } from '../src/decide/events';

test('an unknown number is never shown as zero', () => {
  expect([droppedCount(0, true), droppedCount(0, false), droppedCount(3, false)]).toEqual(['0', 'not known', 'at least 3']);
  expect(stillDelivered(null)).toContain('unknown');
  expect(stillDelivered({ retrying: 0, delayed: 0, undecided: 0 })).toBe('');
  expect(stillDelivered({ retrying: 2, delayed: 0, undecided: 1 })).toContain('2 retrying, 1 undecided');
});

test('the leader events of one failover are one row', () => {
  const event = (second: number, kind: string) => ({ atMillis: second * 1000, kind, text: '', who: '', seenBy: [`n${second % 2}`] });
  const rows = folded([event(60, 'leader'), event(13, 'leader'), event(12, 'leader'), event(11, 'node'), event(10, 'node')]);
  expect(rows.map(({ all }) => all.length)).toEqual([1, 2, 1, 1]);
  expect(rows[1]!.seenBy).toEqual(['n0', 'n1']);
});
