// SPDX-License-Identifier: Apache-2.0
import type { Happening } from '../contract/types';

/** A time interval. `untilMillis` is null until it ends. */
export interface Span {
  fromMillis: number;
  untilMillis: number | null;
  text: string;
}

/** A period in which a node led a shard. */
export interface LeadershipSpan extends Span {
  group: string;
  term: number;
}

/** One node's row in the timeline: its leaderships, downtimes and injected faults. */
export interface Lane {
  node: string;
  leaderships: LeadershipSpan[];
  absences: Span[];
  faults: FaultSpan[];
}

/** A period in which a fault was active. `fault` is null if the lab reported no id. */
export interface FaultSpan extends Span {
  fault: number | string | null;
}

export interface Timeline {
  lanes: Lane[];
  outages: Span[];
}

/** Sends that fail further apart than this are two outages. */
export const OUTAGE_GAP_MILLIS = 2_000;

/** The events that end a node's process, and with it all its leaderships. */
const ENDS = new Set(['killed', 'stopped', 'crashed']);
/** The events after which a process still exists but does not respond. */
const HIDES = new Set(['paused', 'silent']);
const COMES = new Set(['started', 'resumed', 'answers']);

/** A shard's last reported leader. Its leadership is drawn only while the node is available. */
interface Lead {
  lane: Lane | undefined;
  term: number;
  text: string;
  leadership: LeadershipSpan | null;
}

interface Known {
  leads: Map<string, Lead>;
  /** The lanes of the nodes whose process has ended. */
  gone: Set<Lane>;
}

/**
 * Sorts events by time, keeping the order of simultaneous ones. Some arrive late, because a node that was
 * unreachable reports its earlier events when it returns.
 */
export function inOrderOfTime(happenings: readonly Happening[]): readonly Happening[] {
  return happenings.toSorted((one, other) => one.atMillis - other.atMillis);
}

/**
 * Builds the lanes from events in any order. A shard has at most one leader at a time, and never an unavailable
 * node.
 */
export function timeline(nodes: readonly string[], told: readonly Happening[]): Timeline {
  const happenings = inOrderOfTime(told);
  const lanes = new Map<string, Lane>();
  for (const node of nodes) lanes.set(node, { node, leaderships: [], absences: [], faults: [] });
  const known: Known = { leads: new Map(), gone: new Set() };
  for (const happening of happenings) {
    const lane = happening.node === null ? undefined : lanes.get(happening.node);
    lead(happening, lane, known);
    if (lane !== undefined && happening.group === null) presence(happening, lane, known);
    fault(happening, lane === undefined ? [...lanes.values()] : [lane]);
  }
  return { lanes: [...lanes.values()], outages: outages(happenings) };
}

function lead(happening: Happening, lane: Lane | undefined, { leads, gone }: Known): void {
  const { group, kind, atMillis, node, text } = happening;
  if (group === null) return;
  const current = leads.get(group);
  const isTheirs = current !== undefined && current.lane === lane;
  if (kind === 'elected' || kind === 'promoted') {
    const term = happening.term ?? 0;
    const isOld = current !== undefined && (term < current.term || (term === current.term && isTheirs));
    if (isOld) return;
    end(current?.leadership, atMillis);
    const isGone = lane !== undefined && gone.has(lane);
    const next = { lane: isGone ? undefined : lane, term, text, leadership: null };
    leads.set(group, next);
    begin(group, next, atMillis);
  } else if (kind === 'stepped-down' && current !== undefined && (node === null || isTheirs)) {
    end(current.leadership, atMillis);
    leads.set(group, { ...current, lane: undefined, leadership: null });
  }
}

/** Starts a leadership span, unless the node is unavailable. */
function begin(group: string, led: Lead, atMillis: number): void {
  if (led.lane === undefined || isAway(led.lane)) return;
  led.leadership = { group, term: led.term, fromMillis: atMillis, untilMillis: null, text: led.text };
  led.lane.leaderships.push(led.leadership);
}

function isAway({ absences }: Lane): boolean {
  return absences.at(-1)?.untilMillis === null;
}

/**
 * Applies an event that changes a node's availability. Its leadership spans end when it becomes unavailable, even
 * without a successor. They resume on its return if it was only unresponsive and was not replaced.
 */
function presence({ kind, atMillis, text }: Happening, lane: Lane, { leads, gone }: Known): void {
  const theirs = [...leads].filter(([, led]) => led.lane === lane);
  if (ENDS.has(kind) || HIDES.has(kind)) {
    for (const [, led] of theirs) {
      end(led.leadership, atMillis);
      if (ENDS.has(kind)) led.lane = undefined;
    }
    if (ENDS.has(kind)) gone.add(lane);
    if (!isAway(lane)) lane.absences.push({ fromMillis: atMillis, untilMillis: null, text });
  } else if (COMES.has(kind) && isAway(lane)) {
    gone.delete(lane);
    end(lane.absences.at(-1), atMillis);
    for (const [group, led] of theirs) begin(group, led, atMillis);
  }
}

function fault(happening: Happening, lanes: Lane[]): void {
  const { kind, atMillis, text } = happening;
  const which = happening.fault ?? null;
  for (const lane of lanes) {
    if (kind === 'fault') lane.faults.push({ fromMillis: atMillis, untilMillis: null, text, fault: which });
    const isIt = (span: FaultSpan): boolean => span.untilMillis === null && (which === null || span.fault === which);
    if (kind === 'healed') end(lane.faults.findLast(isIt), atMillis);
  }
}

function end(span: Span | null | undefined, atMillis: number): void {
  if (span != null && span.untilMillis === null) span.untilMillis = atMillis;
}

/**
 * Returns the periods in which sends failed: from the `outage` event once one has ended, and from the `send-failed`
 * events until then.
 */
function outages(happenings: readonly Happening[]): Span[] {
  const spans: Span[] = [];
  let failing: Span | null = null;
  for (const { kind, atMillis, text, durationMillis } of happenings) {
    if (kind === 'send-failed') {
      const begin: number = atMillis - (durationMillis ?? 0);
      const goesOn: boolean = failing !== null && begin - (failing.untilMillis ?? begin) <= OUTAGE_GAP_MILLIS;
      if (failing !== null && goesOn) {
        failing.untilMillis = atMillis;
      } else {
        failing = { fromMillis: begin, untilMillis: atMillis, text };
        spans.push(failing);
      }
    } else if (kind === 'outage') {
      const from: number = atMillis - (durationMillis ?? (failing === null ? 0 : atMillis - failing.fromMillis));
      if (failing !== null && failing.fromMillis >= from - OUTAGE_GAP_MILLIS) spans.splice(spans.indexOf(failing), 1);
      spans.push({ fromMillis: from, untilMillis: atMillis, text });
      failing = null;
    }
  }
  return spans;
}

/** Returns a span's offset and width as fractions of a window; null if it is outside. */
export function within(span: Span, fromMillis: number, untilMillis: number): { left: number; width: number } | null {
  const begin = Math.max(span.fromMillis, fromMillis);
  const close = Math.min(span.untilMillis ?? untilMillis, untilMillis);
  if (close < begin || span.fromMillis > untilMillis) return null;
  const length = untilMillis - fromMillis;
  return { left: (begin - fromMillis) / length, width: (close - begin) / length };
}
