// SPDX-License-Identifier: Apache-2.0
import type { Happening, HappeningKind } from '../contract/types';

/** What a kind of event means, for who sees it for the first time. The event's own sentence says what happened. */
const MEANINGS: Record<HappeningKind, string> = {
  elected: 'A majority of the replicas voted for it in this term. A node votes once per term, and only for one whose log is at least as long as its own.',
  'stepped-down': 'It heard of a higher term, transferred leadership, or lost its majority: it acknowledges nothing more.',
  voted: 'It gave its one vote of this term. The vote was on its disk before it was sent, so that it does not vote twice after a crash.',
  safe: 'The first record of the new term is on the disks of a majority. Everything before it is safe too, and sends are acknowledged again.',
  leaderless: 'It has not heard from its leader for too long, or the connection to it broke: it looks for a new one.',
  follows: 'It follows the leader of the new term, and tells clients who that is.',
  joined: 'It has everything that the leader has: its acknowledgements count for the majority.',
  left: 'It is too far behind, or was not heard for too long: its acknowledgements do not count until it has caught up.',
  killed: 'kill -9: the process ends at once, without a word to anybody. What it had acknowledged is on the disks of other nodes.',
  paused: 'SIGSTOP: the process lives and does nothing, like a machine that hangs. Its connections stay open.',
  resumed: 'SIGCONT: it continues as if no time had passed. The first message that it reads says that another node leads by now.',
  started: 'It reads its log from the disk, drops an incomplete record at the end, and joins as a follower.',
  stopped: 'It was asked to end: it transferred what it led, told its clients to use other nodes, and closed its log.',
  crashed: 'The process ended by itself.',
  silent: 'The lab asks it and gets no answer. It may be dead, paused or cut off: from outside that looks the same. It is not shown as a leader.',
  answers: 'The lab hears from it again.',
  fault: 'The lab injected this fault. It lasts until it is healed.',
  healed: 'The lab has removed the fault.',
  transfer: 'Leadership goes to a node that has the whole log: no message is lost, and sends pause for a moment only.',
  promoted: 'An operator made this node the leader. In the modes async and sync there are no elections.',
  drained: 'It leads nothing, does not vote, and counts for no majority until it is restarted: it can be stopped without clients noticing.',
  cut: 'A former leader had records that no majority ever had. They were never acknowledged. They are kept in diverged/, and its log continues with the records of the others.',
  verified: 'Every acknowledged message was looked for on every node that answers.',
  outage: 'From the first send that failed until one was acknowledged again, as a client saw it.',
  'send-failed': 'A client got an error or no answer: its message may or may not be there, and it is not counted as acknowledged.',
};

export function meaning(kind: HappeningKind): string {
  return MEANINGS[kind] ?? '';
}

/** Shape and weight of an event in lists and lanes. */
export function gravity(kind: HappeningKind): 'bad' | 'role' | 'good' | 'plain' {
  switch (kind) {
    case 'killed':
    case 'crashed':
    case 'silent':
    case 'paused':
    case 'fault':
    case 'outage':
    case 'send-failed':
    case 'cut':
    case 'stopped':
    case 'leaderless':
      return 'bad';
    case 'elected':
    case 'promoted':
    case 'transfer':
    case 'stepped-down':
      return 'role';
    case 'safe':
    case 'healed':
    case 'started':
    case 'resumed':
    case 'answers':
    case 'joined':
    case 'verified':
    case 'drained':
      return 'good';
    case 'voted':
    case 'follows':
    case 'left':
      return 'plain';
    default:
      // A kind that a later lab knows: its sentence says enough.
      return unknownKind(kind);
  }
}

/** Compiles only as long as every known kind has its gravity above. */
function unknownKind(_kind: never): 'plain' {
  return 'plain';
}

/** Steps on the way, many at each switch: the timeline has them, a short list does not. */
const STEPS = new Set<HappeningKind>(['voted', 'follows', 'leaderless', 'joined', 'left', 'safe', 'send-failed']);

export function isHeadline({ kind }: Happening): boolean {
  return !STEPS.has(kind);
}

/** What a reader who cannot see the page is told at once. */
export function isAnnounced({ kind }: Happening): boolean {
  return gravity(kind) === 'role' || ['killed', 'crashed', 'silent', 'outage', 'healed', 'fault', 'verified'].includes(kind);
}
