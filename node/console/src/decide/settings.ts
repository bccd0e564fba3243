// SPDX-License-Identifier: Apache-2.0
import type { Setting, Problem } from '../contract/console';

/** What a value is set for. These are also the sources that a node reports for such values; the node's wins. */
export type Scope = 'cluster' | 'node';

/** One change of one key, asked of `node`. A `value` of null takes back what the scope has. */
export interface Change {
  key: string;
  scope: Scope;
  node: string;
  value: string | null;
  /** The digest from the change's preview. The node rejects the change if the scope has changed since. */
  expected?: string | null;
}

export interface Filter {
  search: string;
  isLiveOnly: boolean;
}

/** Keys whose lower value deletes messages. */
const DELETING = ['retention', 'retention-size'];

/** The settings that have each word of the search in their key, value or origin. */
export function matching(settings: Setting[], node: string, { search, isLiveOnly }: Filter): Setting[] {
  const words = search.toLowerCase().split(/\s+/);
  return settings.filter((setting) => {
    const text = `${setting.key} ${setting.value} ${origin(setting, node)}`.toLowerCase();
    return (setting.whileRunning || !isLiveOnly) && words.every((word) => text.includes(word));
  });
}

/** Where a value comes from. A file, variable or flag is named as the node names it. */
export function origin({ source }: Setting, node: string): string {
  return source === 'cluster' || source === 'node' ? `set for ${scopeName(source, node)}` : source;
}

export function scopeName(scope: Scope, node: string): string {
  return scope === 'cluster' ? 'the cluster' : `node ${node}`;
}

/** Why the scope has no value to take back, or null. A node reports only the value that wins: its own may hide one of the cluster. */
export function whyNotTakeBack({ source }: Setting, scope: Scope, node: string): string | null {
  return source === scope || source === 'node' ? null : `no value is set for ${scopeName(scope, node)}`;
}

/** The body of `POST /v1/config`. */
export function requestOf({ key, scope, node, value, expected }: Change): object {
  return { scope: scope === 'cluster' ? 'cluster' : `node:${node}`, ...(value === null ? { remove: [key] } : { set: { [key]: value } }), ...(expected ? { expected } : {}) };
}

/** What to ask before a change that may delete messages, else null. Taking back counts too: the value that returns may be lower. */
export function questionBefore({ key, scope, node, value }: Change): string | null {
  if (!DELETING.includes(key)) return null;
  const what = value === null ? `Unset ${key}` : `Set ${key} to ${value}`;
  return `${what} for ${scopeName(scope, node)}? If this lowers the value, messages beyond it are permanently deleted within seconds.`;
}

/** What a change did, given the settings that the node answered with. */
export function outcomeOf({ key, scope, node, value }: Change, after: Setting[]): string {
  const done = `${value === null ? 'Unset' : 'Set'} for ${scopeName(scope, node)}.`;
  const isHidden = scope === 'cluster' && after.some((setting) => setting.key === key && setting.source === 'node');
  return isHidden ? `${done} Node ${node} keeps its own value until that is unset.` : done;
}

/** The sentences for a change that failed. Without an answer it may have been made; the hint to a bad value is for programs. */
export function failureOf({ status, detail, hint }: Problem): string[] {
  if (status === 0) return ['the node does not respond: the setting may or may not have changed'];
  if (status === 400) return [`Not changed: ${detail}`];
  return status === 409 || status === 504 ? [detail] : [detail, hint];
}
