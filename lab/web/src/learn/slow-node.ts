// SPDX-License-Identifier: Apache-2.0
import { number, text, type ClusterMission, type Step } from './mission';
import { GRAY_FAILURE } from './papers';
import { events, heal, isLedWithout, led, readBack, sincePress, traffic } from './steps';

const LATE_MILLIS = 100;

const slowDown: Step = {
  title: 'Make a leader slow',
  what: `All that it says to the other nodes comes ${LATE_MILLIS} ms late. That is too little for any time-out.`,
  press: ({ state }) => {
    const leader = led(state)?.leader;
    if (leader === undefined) return { label: 'Make a leader slow', calls: [], reason: 'nobody leads' };
    const body = { kind: 'delay', node: leader, parameters: { millis: LATE_MILLIS } };
    return { label: `Delay ${leader}`, calls: [{ method: 'POST', path: '/v1/faults', body }], reason: null, picks: { slow: leader, failedThen: state.ledger.failed } };
  },
  isDone: ({ state, run }) => isLedWithout(text(run.picked, 'slow'), state),
  seen: (scene) => {
    const { state, run } = scene;
    const took = sincePress(scene);
    const failed = state.ledger.failed - number(run.picked, 'failedThen');
    return {
      facts: [
        { what: `${text(run.picked, 'slow')} led nothing after`, value: took },
        { what: 'sends that failed meanwhile', value: String(failed), isBad: failed > 0 },
      ],
      sentence: `${text(run.picked, 'slow')} transferred its leads after ${took}.`,
      events: events(scene),
    };
  },
};

export const SLOW_NODE: ClusterMission = {
  id: 'slow-node',
  title: 'The slow node',
  what: 'A node that is dead is replaced in a moment. One that is only slow answers every heartbeat, and every message waits for it. So the nodes compare what a commit would take on each of them.',
  question: `A leader begins to answer ${LATE_MILLIS} ms late. What happens?`,
  choices: ['Nothing: it is alive, so it goes on leading', 'The others depose it, and some sends fail', 'It notices that itself, and transfers its leads'],
  steps: [traffic(50), slowDown, heal('Make it fast again', 'It rests for half a minute before it leads again, and twice as long after a relapse.'), readBack()],
  places: [
    { path: 'core/replication/src/main/java/io/trijet/replication/site/SlowRule.java', what: 'when a node is slow beside the others' },
    { path: 'core/replication/src/main/java/io/trijet/replication/site/SlowVerdict.java', what: 'why leads do not move back and forth' },
    { path: 'core/shard/src/main/java/io/trijet/shard/route/ClientMoves.java', what: 'how clients leave it without a failed send' },
  ],
  papers: [{ ...GRAY_FAILURE, section: '', says: 'a part is unhealthy for its users while the failure detector sees nothing' }],
};
