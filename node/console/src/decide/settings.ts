// SPDX-License-Identifier: Apache-2.0
import type { Setting, Problem } from '../contract/console';

/** The scope of a value, which a node also reports as its source. A node's value overrides the cluster's. */
export type Scope = 'cluster' | 'node';

/** A change of one key, sent to `node`. A null `value` unsets the key in the scope. */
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

/** The keys for which lowering the value deletes messages. */
const DELETING = ['retention', 'retention-size'];

/** Returns the settings that have each word of the search in their key, value or origin. */
export function matching(settings: Setting[], node: string, { search, isLiveOnly }: Filter): Setting[] {
  const words = search.toLowerCase().split(/\s+/);
  return settings.filter((setting) => {
    const text = `${setting.key} ${setting.value} ${origin(setting, node)}`.toLowerCase();
    return (setting.whileRunning || !isLiveOnly) && words.every((word) => text.includes(word));
  });
}

/** Describes a value's source. A file, variable or flag is shown as the node reports it. */
export function origin({ source }: Setting, node: string): string {
  return source === 'cluster' || source === 'node' ? `set for ${scopeName(source, node)}` : source;
}

export function scopeName(scope: Scope, node: string): string {
  return scope === 'cluster' ? 'the cluster' : `node ${node}`;
}

/**
 * Returns why the key cannot be unset in the scope, or null. A node reports only the effective value, so its own
 * value may hide one of the cluster.
 */
export function whyNotTakeBack({ source }: Setting, scope: Scope, node: string): string | null {
  return source === scope || source === 'node' ? null : `no value is set for ${scopeName(scope, node)}`;
}

/** Returns the body of `POST /v1/config`. */
export function requestOf({ key, scope, node, value, expected }: Change): object {
  return { scope: scope === 'cluster' ? 'cluster' : `node:${node}`, ...(value === null ? { remove: [key] } : { set: { [key]: value } }), ...(expected ? { expected } : {}) };
}

/**
 * Returns the confirmation prompt for a change that may delete messages, or null. Unsetting needs one too, because
 * the value that then applies may be lower.
 */
export function questionBefore({ key, scope, node, value }: Change): string | null {
  if (!DELETING.includes(key)) return null;
  const what = value === null ? `Unset ${key}` : `Set ${key} to ${value}`;
  return `${what} for ${scopeName(scope, node)}? If this lowers the value, messages beyond it are permanently deleted within seconds.`;
}

/** Describes the effect of a change, given the settings in the node's response. */
export function outcomeOf({ key, scope, node, value }: Change, after: Setting[]): string {
  const done = `${value === null ? 'Unset' : 'Set'} for ${scopeName(scope, node)}.`;
  const isHidden = scope === 'cluster' && after.some((setting) => setting.key === key && setting.source === 'node');
  return isHidden ? `${done} Node ${node} keeps its own value until that is unset.` : done;
}

/**
 * Describes a failed change. Without a response it may have been applied. The hint for an invalid value is meant
 * for API clients, and is omitted.
 */
export function failureOf({ status, detail, hint }: Problem): string[] {
  if (status === 0) return ['the node does not respond: the setting may or may not have changed'];
  if (status === 400) return [`Not changed: ${detail}`];
  return status === 409 || status === 504 ? [detail] : [detail, hint];
}
