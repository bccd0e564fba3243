// SPDX-License-Identifier: Apache-2.0
import type { Group, Node, Replica, Role } from '../contract/types';

/** The maximum age of a node's status for the node to be shown as leader. */
export const FRESH_MILLIS = 3_000;

/**
 * A node's displayed role in one shard.
 *
 * - `leads`: shown as the leader; at most one per shard.
 * - `claims`: reports itself as leader, but another node leads or the leader is uncertain.
 * - `silent`: does not respond and is not shown as the leader; `was` is its last reported role.
 * - `drained`: responds, but does not count towards a quorum until it is restarted.
 * - `down`: its process is not running.
 */
export type Seat =
  | { kind: 'leads'; replica: Replica }
  | { kind: 'member'; role: Role; replica: Replica }
  | { kind: 'claims'; replica: Replica }
  | { kind: 'silent'; was: Role; silentMillis: number; replica: Replica | null }
  | { kind: 'drained'; replica: Replica | null }
  | { kind: 'down'; state: string; was: Role; replica: Replica | null }
  | { kind: 'unknown' };

/**
 * Returns the node to show as the shard's leader, or null. It must be responding and report itself as leader, and
 * no other responding node may claim leadership in the same or a higher term.
 */
export function shownLeader(group: Group, nodes: readonly Node[]): string | null {
  const claims = group.replicas.filter((replica) => replica.role === 'leader' && speaksNow(replica, nodes));
  const leader = claims.find((claim) => claim.node === group.leader);
  if (leader === undefined) return null;
  const isDisputed = claims.some((claim) => claim !== leader && (claim.term ?? 0) >= (leader.term ?? 0));
  return isDisputed ? null : leader.node;
}

function speaksNow(replica: Replica, nodes: readonly Node[]): boolean {
  const node = nodes.find((each) => each.node === replica.node);
  return node !== undefined && isRunning(node) && node.answers && (replica.ageMillis ?? Infinity) <= FRESH_MILLIS;
}

/** Returns whether the node is running and neither paused nor drained. */
export function isRunning(node: Node): boolean {
  return node.state.startsWith('running');
}

export function isDrained(node: Node): boolean {
  return node.state === 'drained';
}

/** Returns whether the node should respond but does not. */
export function isSilent(node: Node): boolean {
  return (isRunning(node) || isDrained(node)) && (!node.answers || node.silentMillis > FRESH_MILLIS);
}

export function seat(group: Group, node: Node, nodes: readonly Node[]): Seat {
  const replica = group.replicas.find((each) => each.node === node.node) ?? null;
  const was = replica?.role ?? '';
  const silentMillis = Math.max(node.silentMillis, replica?.ageMillis ?? 0);
  if (!isRunning(node) && !isDrained(node) && node.state !== 'paused') return { kind: 'down', state: node.state, was, replica };
  if (!node.answers || silentMillis > FRESH_MILLIS) return { kind: 'silent', was, silentMillis, replica };
  if (isDrained(node)) return { kind: 'drained', replica };
  if (replica === null) return { kind: 'unknown' };
  if (replica.role !== 'leader') return { kind: 'member', role: replica.role, replica };
  return shownLeader(group, nodes) === node.node ? { kind: 'leads', replica } : { kind: 'claims', replica };
}

/** Returns the largest lag among the responding replicas, or null if none is known. */
export function worstLag(groups: readonly Group[], nodes: readonly Node[]): { bytes: number; node: string } | null {
  let worst: { bytes: number; node: string } | null = null;
  for (const group of groups) {
    for (const replica of group.replicas) {
      if (replica.lagBytes === null || !speaksNow(replica, nodes)) continue;
      if (worst === null || replica.lagBytes > worst.bytes) worst = { bytes: replica.lagBytes, node: replica.node };
    }
  }
  return worst;
}
