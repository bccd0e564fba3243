// SPDX-License-Identifier: Apache-2.0
import type { Fault, FaultKind, Group, LabState, Node } from '../contract/types';
import { shownLeader, isDrained, isRunning } from './seats';

/**
 * An action offered to the user, or the reason why it is disabled. `ask` is a confirmation prompt, set only if
 * acknowledged messages may be lost or one more failure would stop all writes.
 */
export interface Offer {
  verb: string;
  /** The button's text; `name` is its accessible name, which includes the context. */
  label: string;
  name: string;
  method: 'POST' | 'DELETE';
  path: string;
  body?: unknown;
  reason: string | null;
  ask?: string;
}

/** The state that determines which actions are available. */
export interface Situation {
  state: LabState;
  isStale: boolean;
  kinds: readonly FaultKind[] | null;
}

const MOST_NODES = 9;
const ADDED = 2;
const OLD_NEWS = 'the lab does not respond: the state of the cluster is not known';

/** Returns why all node actions are disabled, or null. */
export function haltReason({ state, isStale }: Pick<Situation, 'state' | 'isStale'>): string | null {
  if (isStale) return OLD_NEWS;
  return state.standStill == null ? null : `the nodes are stopped on purpose: ${state.standStill}`;
}

export function nodeOffers(node: Node, situation: Situation): Offer[] {
  const isPaused = node.state === 'paused';
  const isAlive = isRunning(node) || isDrained(node) || isPaused;
  const name = node.node;
  const down = `${name} is ${node.state}`;
  const halt = haltReason(situation);
  const act = (verb: string, label: string, reason: string | null): Offer => ({
    verb,
    label,
    name: `${label} ${name}`,
    method: 'POST',
    path: `/v1/nodes/${encodeURIComponent(name)}/${verb}`,
    reason: halt ?? reason,
  });
  return [
    act('kill', 'Kill', isAlive ? null : `${down}: there is no process to kill`),
    isPaused ? act('resume', 'Resume', null) : act('pause', 'Pause', isAlive ? null : `${down}: nothing to pause`),
    isAlive
      ? act('restart', 'Restart', isPaused ? `${name} is paused: resume it first` : null)
      : act('start', 'Start', null),
    act('stop', 'Stop', isPaused ? `${name} is paused: resume it first` : isAlive ? null : `${down} already`),
    isolation(node, situation),
    { ...act('drain', 'Drain', drainReason(node, situation.state)), ...drainQuestion(node, situation.state) },
  ];
}

/** Returns the action that adds two nodes, to tolerate one more failure. They replicate all messages, then vote. */
export function growOffer(situation: Situation): Offer {
  return {
    verb: 'add',
    label: 'Add two nodes',
    name: 'Add two nodes',
    method: 'POST',
    path: '/v1/nodes',
    body: { count: ADDED },
    reason: haltReason(situation) ?? growReason(situation.state),
  };
}

function growReason({ mode, nodes }: LabState): string | null {
  if (mode !== 'raft') return `a cluster of mode ${mode ?? 'unknown'} cannot change its nodes`;
  if (nodes.length + ADDED > MOST_NODES) return `a cluster has at most ${MOST_NODES} nodes, and this one has ${nodes.length}`;
  const away = nodes.find((node) => !isRunning(node));
  return away === undefined ? null : `${away.node} is ${away.state}: start it first`;
}

/** Returns the nodes that are not running normally, except those killed or paused by an injected fault. */
export function awayNodes({ nodes, faults }: LabState): Node[] {
  const isInjected = ({ node }: Node): boolean => faults.some((fault) => fault.node === node && ['kill', 'pause'].includes(fault.kind));
  return nodes.filter((node) => !isRunning(node) && !isInjected(node));
}

/** Returns the action that resumes, restarts or starts the node. */
export function bringBack(node: Node, situation: Situation): Offer {
  return nodeOffers(node, situation).find(({ verb }) => ['resume', 'restart', 'start'].includes(verb))!;
}

function drainReason(node: Node, state: LabState): string | null {
  if (state.mode !== 'raft') return `mode ${state.mode ?? 'unknown'} cannot transfer leadership: nodes cannot be drained`;
  if (isDrained(node)) return `${node.node} is drained already`;
  if (!isRunning(node)) return `${node.node} is ${node.state}`;
  if (!node.answers) return `${node.node} does not respond`;
  const { left, all, majority } = votersWithout(node, state);
  if (left >= majority) return null;
  return `without ${node.node} only ${left} of ${all} nodes would be left, and ${majority} are needed: start another one first`;
}

/** Returns a confirmation prompt if draining the node would leave a bare majority. */
function drainQuestion(node: Node, state: LabState): Pick<Offer, 'ask'> {
  const { left, all, majority } = votersWithout(node, state);
  if (left !== majority) return {};
  const rest = `Drain ${node.node}? It does not count towards a quorum until it is restarted.`;
  return { ask: `${rest} The other ${left} of ${all} are a bare majority: if one of them fails meanwhile, no message can be written.` };
}

/** Counts the voters left without `node`. Isolated nodes are excluded, although they still respond to the lab. */
function votersWithout(node: Node, { nodes, faults }: LabState): { left: number; all: number; majority: number } {
  const isCutOff = ({ node: name }: Node): boolean => faults.some((fault) => fault.kind === 'isolate' && fault.node === name);
  const left = nodes.filter((each) => each.node !== node.node && isRunning(each) && each.answers && !isCutOff(each)).length;
  return { left, all: nodes.length, majority: Math.floor(nodes.length / 2) + 1 };
}

function isolation(node: Node, situation: Situation): Offer {
  const active = situation.state.faults.find((fault) => fault.kind === 'isolate' && fault.node === node.node);
  if (active !== undefined) return heal(active, haltReason(situation), 'Rejoin', `Rejoin ${node.node}`);
  return {
    verb: 'isolate',
    label: 'Isolate',
    name: `Isolate ${node.node}`,
    method: 'POST',
    path: '/v1/faults',
    body: { kind: 'isolate', node: node.node, parameters: {} },
    reason: haltReason(situation) ?? unavailable('isolate', situation.kinds),
  };
}

export function heal(fault: Fault, halt: string | null, label = 'Heal', name = `Heal: ${fault.text}`): Offer {
  return {
    verb: 'heal',
    label,
    name,
    method: 'DELETE',
    path: `/v1/faults/${encodeURIComponent(String(fault.id))}`,
    reason: halt,
  };
}

/** Returns why a kind of fault cannot be injected, or null if it can. */
export function unavailable(kind: string, kinds: readonly FaultKind[] | null): string | null {
  if (kinds === null) return 'the lab has not reported which faults it can inject';
  const found = kinds.find((each) => each.kind === kind);
  if (found === undefined) return `this lab cannot inject '${kind}'`;
  return found.available ? null : (found.why ?? `this lab cannot inject '${kind}' here`);
}

/** Returns the action that transfers leadership to the node (`raft`) or promotes it (`async`, `sync`). */
export function leadOffer(group: Group, node: Node, situation: Situation): Offer {
  const isTransfer = group.automaticFailover;
  const verb = isTransfer ? 'transfer' : 'promote';
  const leader = shownLeader(group, situation.state.nodes);
  return {
    verb,
    label: 'Make leader',
    name: `Make leader: ${node.node} of ${group.group}`,
    method: 'POST',
    path: `/v1/groups/${encodeURIComponent(group.group)}/${verb}`,
    body: isTransfer ? { node: node.node } : { node: node.node, acceptDataLoss: false },
    reason: haltReason(situation) ?? leadReason(group, node, leader),
  };
}

function leadReason(group: Group, node: Node, leader: string | null): string | null {
  if (leader === node.node) return `${node.node} leads ${group.group} already`;
  if (group.mode === 'single') return 'mode single has one node only';
  if (isDrained(node)) return `${node.node} is drained: restart it first`;
  if (!isRunning(node)) return `${node.node} is ${node.state}`;
  if (!node.answers) return `${node.node} does not respond`;
  if (group.replicas.find((replica) => replica.node === node.node)?.role === 'learner') {
    return `${node.node} is a learner: it does not vote yet`;
  }
  if (group.automaticFailover && leader === null) return `${group.group} has no leader to transfer leadership from: the nodes elect one automatically`;
  return null;
}
