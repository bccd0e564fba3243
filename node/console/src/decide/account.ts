// SPDX-License-Identifier: Apache-2.0
import type { OffsetReset } from '../contract/console';
import { count } from './words';

/** Formats a count of dropped messages, which may be only a lower bound. */
export function droppedCount(messages: number, isExact: boolean): string {
  if (isExact) return count(messages);
  return messages === 0 ? 'not known' : `at least ${count(messages)}`;
}

/** Describes the messages that a reset does not affect; empty if there are none. */
export function stillDelivered(remaining: OffsetReset['remaining']): string {
  if (remaining === null) return 'It still receives an unknown number of retrying, delayed and undecided messages.';
  const parts = (['retrying', 'delayed', 'undecided'] as const).filter((state) => remaining[state] > 0).map((state) => `${count(remaining[state])} ${state}`);
  return parts.length === 0 ? '' : `It still receives the messages that wait outside these queues: ${parts.join(', ')}.`;
}
