// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import type { Setting } from '../src/contract/console';
import { failureOf, matching, origin, outcomeOf, questionBefore, requestOf, whyNotTakeBack, type Change } from '../src/decide/settings';

const FILE: Setting = { key: 'mode', value: 'raft', source: 'file /etc/trijet/trijet.conf mode', whileRunning: false };
const DEFAULT: Setting = { key: 'max-topics', value: '50000', source: 'default', whileRunning: true };
const CLUSTER: Setting = { key: 'retention', value: '48h', source: 'cluster', whileRunning: true };
const NODE: Setting = { key: 'log-level', value: 'debug', source: 'node', whileRunning: true };
const ALL = [FILE, DEFAULT, CLUSTER, NODE];
const CHANGE: Change = { key: 'log-level', scope: 'cluster', node: 'n1', value: 'warn' };

describe('settings', () => {
  test('tell their origin', () => {
    expect(ALL.map((setting) => origin(setting, 'n1'))).toEqual([FILE.source, 'default', 'set for the cluster', 'set for node n1']);
  });

  test('are found by words of key, value and origin, in any case', () => {
    const found = (search: string, isLiveOnly = false) => matching(ALL, 'n1', { search, isLiveOnly });
    expect(found('')).toEqual(ALL);
    expect(found(' MAX- ')).toEqual([DEFAULT]);
    expect(found('raft')).toEqual([FILE]);
    expect(found('set 48h')).toEqual([CLUSTER]);
    expect(found('.*')).toEqual([]);
    expect(found('', true)).toEqual([DEFAULT, CLUSTER, NODE]);
  });

  test('can be taken back wherever a value may be set', () => {
    expect(ALL.map((setting) => whyNotTakeBack(setting, 'node', 'n1') === null)).toEqual([false, false, false, true]);
    expect(ALL.map((setting) => whyNotTakeBack(setting, 'cluster', 'n1') === null)).toEqual([false, false, true, true]);
  });
});

describe('a change of a setting', () => {
  test('names its scope, and an empty value is set like any other', () => {
    expect(requestOf({ ...CHANGE, expected: 'digest' })).toHaveProperty('expected', 'digest');
    expect(requestOf({ ...CHANGE, expected: null })).not.toHaveProperty('expected');
    expect(requestOf({ ...CHANGE, value: '' })).toEqual({ scope: 'cluster', set: { 'log-level': '' } });
    expect(requestOf({ ...CHANGE, scope: 'node', value: null })).toEqual({ scope: 'node:n1', remove: ['log-level'] });
  });

  test('is confirmed first only if it may delete messages', () => {
    expect(questionBefore(CHANGE)).toBeNull();
    expect(questionBefore({ ...CHANGE, key: 'retention', value: '1h' })).toMatch(/^Set retention to 1h for the cluster\?/);
    expect(questionBefore({ ...CHANGE, key: 'retention-size', scope: 'node', value: null })).toMatch(/^Unset retention-size for node n1\?/);
  });

  test("says when the node's own value hides it", () => {
    expect(outcomeOf(CHANGE, ALL)).toBe('Set for the cluster. Node n1 keeps its own value until that is unset.');
    expect(outcomeOf({ ...CHANGE, scope: 'node' }, ALL)).toBe('Set for node n1.');
    expect(outcomeOf({ ...CHANGE, key: 'max-topics', value: null }, ALL)).toBe('Unset for the cluster.');
  });

  test('is called not made only if the node refused it', () => {
    const failure = (status: number) => failureOf({ title: '', status, detail: 'why', hint: 'what to do' });
    expect(failure(400)).toEqual(['Not changed: why']);
    expect(failure(403)).toEqual(['why', 'what to do']);
    expect(failure(504)).toEqual(['why']);
    expect(failure(0)[0]).toContain('may or may not have changed');
  });
});
