// SPDX-License-Identifier: Apache-2.0
import { duration } from '@console/decide/words';
import type { Failover, LabState } from '../contract/types';

/** One phase of a failover. `millis` is null if no node reported it. */
export interface Phase {
  name: string;
  what: string;
  millis: number | null;
  fromMillis: number;
  /** Whether the phase follows the outage, when the shard already acknowledges sends again. */
  isAfter: boolean;
}

export interface Switch {
  phases: Phase[];
  /**
   * The bar's length: the sum of the outage's phases, or the outage if that is longer. Later phases are excluded.
   */
  totalMillis: number;
  /** The part of the outage that no reported phase accounts for. */
  unexplainedMillis: number;
}

export const FIRST_ACKNOWLEDGEMENT = 'first acknowledgement';

const STEPS = [
  ['detect', 'the followers detect that the leader is gone', 'detectMillis'],
  ['elect', 'they elect a new leader', 'electMillis'],
  ['catch up', 'its first record is committed: it acknowledges sends from here on', 'catchUpMillis'],
  ['publish route', 'the nodes advertise the new leader to clients', 'publishRouteMillis'],
  [FIRST_ACKNOWLEDGEMENT, "the lab's own producer gets its first acknowledgement of this broker name", 'firstAcknowledgementMillis'],
] as const;

/** The last phase of the outage. All later phases start at its end, and may take much longer than the outage. */
const LAST_OF_OUTAGE = 'catchUpMillis';

/** Splits a failover into phases. Each phase of the outage starts where the previous reported one ended. */
export function switchOf(failover: Failover): Switch {
  const phases: Phase[] = [];
  let at = 0;
  let isOver = false;
  for (const [name, what, field] of STEPS) {
    const millis = failover[field] ?? null;
    phases.push({ name, what, millis, fromMillis: at, isAfter: isOver });
    if (!isOver) at += millis ?? 0;
    isOver ||= field === LAST_OF_OUTAGE;
  }
  const outage = failover.outageMillis ?? 0;
  return { phases, totalMillis: Math.max(at, outage), unexplainedMillis: Math.max(0, outage - at) };
}

/**
 * The delay above which the first acknowledgement counts as late: the producer was not sending to the new leader.
 */
const LONG_MILLIS = 1_000;
/** The official client's route refresh interval, plus a margin. */
const ROUTES_MILLIS = 35_000;

/**
 * Describes when the lab's producer was first acknowledged after the failover, and why if that was late or has not
 * happened.
 */
export function firstAcknowledgement(failover: Failover, { ledger, groups }: Pick<LabState, 'ledger' | 'groups'>): { value: string; why: string } {
  const millis = failover.firstAcknowledgementMillis ?? null;
  if (millis === null) return { value: ledger.running ? 'awaited' : 'no traffic', why: '' };
  return { value: duration(millis), why: whyLate(millis, failover, groups.length > 1) };
}

function whyLate(millis: number, { group, from }: Failover, hasOthers: boolean): string {
  if (millis <= LONG_MILLIS) return '';
  if (millis > ROUTES_MILLIS) return `Until then the lab's own producer did not send, or not to ${group}.`;
  const whom = hasOthers ? 'sent to the other broker names' : `still sent to ${from}`;
  return `Until then the lab's own producer ${whom}: without a load balancer, a client may not switch nodes until its next route poll (30 s).`;
}

/** The time after which no more reports about a failover are expected. */
const TELLS_WITHIN_MILLIS = 20_000;

/** Returns whether more details of the failover may still arrive; each node reports its phases separately. */
export function isUnfinished(failover: Failover, nowMillis: number): boolean {
  const isOpen = failover.at != null && failover.outageMillis == null;
  return isOpen && nowMillis - (failover.atMillis ?? nowMillis) < TELLS_WITHIN_MILLIS;
}

/** Returns the time of the fault by the lab's clock; null if unknown. */
export function faultAt(failover: Failover): number | null {
  if (failover.atMillis != null) return failover.atMillis;
  const at = typeof failover.at === 'string' ? Date.parse(failover.at) : (failover.at ?? NaN);
  return Number.isNaN(at) ? null : at;
}

/** Returns whether two failovers have the same shard and term; each shard numbers its own terms. */
export function isSameSwitch(one: Failover | null | undefined, other: Failover | null): boolean {
  return one?.group === other?.group && one?.term === other?.term;
}

/** Describes the failover in one sentence, suitable for screen readers. */
export function sentence(failover: Failover): string {
  const cost = failover.outageMillis ?? null;
  const switched = `${failover.to} took over ${failover.group} from ${failover.from} in term ${failover.term}`;
  return cost === null ? `${switched}; the length of the outage is not known.` : `${switched} after ${cost} ms.`;
}
