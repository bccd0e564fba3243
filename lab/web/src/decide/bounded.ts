// SPDX-License-Identifier: Apache-2.0
import type { Happening, Operation, Sample } from '../contract/types';
import { OUTAGE_GAP_MILLIS } from './timeline';

/** Bounded lists that drop their oldest entries, because a page may stay open for days. */

export const HAPPENINGS_KEPT = 1_000;
export const SAMPLES_KEPT = 600;
export const OPERATIONS_KEPT = 20;
export const NOTICES_KEPT = 4;
/** The maximum number of expired notices, which are hidden but remain available to screen readers. */
export const PAST_NOTICES_KEPT = 6;

export function appended<T>(list: readonly T[], added: readonly T[], limit: number): readonly T[] {
  const all = [...list, ...added];
  return all.length > limit ? all.slice(all.length - limit) : all;
}

/** Returns the notices with a new one appended; earlier success notices expire. */
export function withNotice<T extends { isBad: boolean; isPast: boolean }>(known: readonly T[], told: T): readonly T[] {
  const all = [...known.map((notice) => (notice.isBad ? notice : { ...notice, isPast: true })), told];
  const shown = all.filter(({ isPast }) => !isPast).slice(-NOTICES_KEPT);
  const past = all.filter(({ isPast }) => isPast).slice(-PAST_NOTICES_KEPT);
  return all.filter((notice) => shown.includes(notice) || past.includes(notice));
}

/** Appends the new events. Events arrive in id order, and may be repeated after a reconnect. */
export function withHappenings(known: readonly Happening[], told: readonly Happening[]): readonly Happening[] {
  const last = known.at(-1)?.id ?? -1;
  const fresh = told.filter((happening) => happening.id > last);
  return fresh.length === 0 ? known : withoutRuns([...known, ...fresh]).slice(-HAPPENINGS_KEPT);
}

/**
 * Merges consecutive `send-failed` events into one. They arrive every second, and an hour of them must not evict
 * the elections.
 */
function withoutRuns(happenings: readonly Happening[]): Happening[] {
  const kept: Happening[] = [];
  for (const happening of happenings) {
    const before = kept.at(-1);
    if (before !== undefined && goesOn(before, happening)) {
      const fromMillis = before.atMillis - (before.durationMillis ?? 0);
      kept[kept.length - 1] = { ...happening, durationMillis: happening.atMillis - fromMillis };
    } else {
      kept.push(happening);
    }
  }
  return kept;
}

function goesOn(before: Happening, next: Happening): boolean {
  const isSame = before.kind === 'send-failed' && next.kind === 'send-failed' && before.group === next.group;
  return isSame && next.atMillis - before.atMillis <= OUTAGE_GAP_MILLIS;
}

/**
 * Appends the new samples. Each second's sample arrives twice; after a reconnect the lab's history fills the gap.
 */
export function withSamples(known: readonly Sample[], told: readonly Sample[]): readonly Sample[] {
  const last = known.at(-1)?.atMillis ?? -1;
  const fresh = told.filter((sample) => sample.atMillis > last);
  return fresh.length === 0 ? known : appended(known, fresh, SAMPLES_KEPT);
}

export function withOperation(known: readonly Operation[], changed: Operation): readonly Operation[] {
  return appended(
    known.filter((operation) => operation.id !== changed.id),
    [changed],
    OPERATIONS_KEPT,
  );
}
