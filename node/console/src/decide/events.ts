// SPDX-License-Identifier: Apache-2.0
import type { ClusterEvent } from '../contract/console';

const BURST_MILLIS = 10_000;

/** A row of the history: one event, or the newest of the events in `all`. */
export interface EventRow extends ClusterEvent {
  all: ClusterEvent[];
}

/**
 * Merges leader events in quick succession into one row, because a failover causes several for each broker name.
 * Events are ordered newest first.
 */
export function folded(events: ClusterEvent[]): EventRow[] {
  const rows: EventRow[] = [];
  for (const event of events) {
    const row = rows.at(-1);
    if (event.kind === 'leader' && row?.kind === 'leader' && row.all.at(-1)!.atMillis - event.atMillis <= BURST_MILLIS) {
      row.all.push(event);
      row.seenBy = [...new Set([...row.seenBy, ...event.seenBy])].sort();
    } else rows.push({ ...event, all: [event] });
  }
  return rows;
}
