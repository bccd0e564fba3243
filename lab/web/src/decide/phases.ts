// SPDX-License-Identifier: Apache-2.0
import { duration } from '@console/decide/words';
import type { Failover, LabState } from '../contract/types';

/** One step of a switch. `millis` is null where no node reported it. */
export interface Phase {
  name: string;
  what: string;
  millis: number | null;
  fromMillis: number;
  /** The group acknowledges again: no part of the outage. */
  isAfter: boolean;
}

export interface Switch {
  phases: Phase[];
  /** What the bar is long: the phases of the outage, or the outage where it is longer. What comes after it has no scale. */
  totalMillis: number;
  /** Outage that no reported phase accounts for. */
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

/** The last step of the outage. What follows begins there, each by itself, and may take much longer than all of it. */
const LAST_OF_OUTAGE = 'catchUpMillis';

/** Each phase of the outage begins where the one before it that was seen ended. */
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

/** A producer that takes longer was not on its way to this group. */
const LONG_MILLIS = 1_000;
/** How often the official client asks who leads, with some room. */
const ROUTES_MILLIS = 35_000;

/** When the lab's own producer was acknowledged again, or why it was not yet; and why it took long, where it did. */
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

/** A node that has not told its part for so long will not. */
const TELLS_WITHIN_MILLIS = 20_000;

/** Whether the lab may come to know more of it: the nodes tell their parts one after the other. */
export function isUnfinished(failover: Failover, nowMillis: number): boolean {
  const isOpen = failover.at != null && failover.outageMillis == null;
  return isOpen && nowMillis - (failover.atMillis ?? nowMillis) < TELLS_WITHIN_MILLIS;
}

/** When the fault was, by the lab's clock; null where the lab does not know. */
export function faultAt(failover: Failover): number | null {
  if (failover.atMillis != null) return failover.atMillis;
  const at = typeof failover.at === 'string' ? Date.parse(failover.at) : (failover.at ?? NaN);
  return Number.isNaN(at) ? null : at;
}

/** Groups have terms of their own. */
export function isSameSwitch(one: Failover | null | undefined, other: Failover | null): boolean {
  return one?.group === other?.group && one?.term === other?.term;
}

/** One sentence that can be read aloud. */
export function sentence(failover: Failover): string {
  const cost = failover.outageMillis ?? null;
  const switched = `${failover.to} took over ${failover.group} from ${failover.from} in term ${failover.term}`;
  return cost === null ? `${switched}; the length of the outage is not known.` : `${switched} after ${cost} ms.`;
}
