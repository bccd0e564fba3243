// SPDX-License-Identifier: Apache-2.0
import type { GroupAccount, OwedTopic } from '../contract/console';
import { droppedCount } from '../decide/account';
import { count, dayAndTime, queueName } from '../decide/words';
import { LongTable } from './Parts';

const STATES = (['unread', 'inFlight', 'retrying', 'delayed', 'undecided'] as const).map((field) => ({
  title: field === 'inFlight' ? 'in flight' : field,
  isNumber: true,
  value: (row: OwedTopic) => row[field],
  show: (row: OwedTopic) => count(row[field]),
}));

/** Shows the messages owed to a consumer group, those dropped for it, and its pending offset resets. */
export function Account({ account }: { account: GroupAccount | null }) {
  return (
    <section class="panel" aria-label="Account">
      <h2>Account</h2>
      {account === null ? (
        <p class="hint">It is not known what this group is owed: a leader does not respond, is still counting, or runs an earlier version.</p>
      ) : (
        <>
          <Owed {...account} />
          <Dropped {...account} />
          <PendingResets {...account} />
        </>
      )}
    </section>
  );
}

function Owed({ topics }: GroupAccount) {
  if (topics.length === 0) return <p class="hint">The group is owed no messages.</p>;
  return <LongTable caption="Owed messages" rows={topics} keyOf={({ topic }) => topic} columns={[{ title: 'owed from', value: ({ topic }) => topic, show: ({ topic }) => topic }, ...STATES]} />;
}

function Dropped({ dropped }: GroupAccount) {
  if (dropped === null) return <p class="hint">Dropped messages are not counted until the upgrade is finished.</p>;
  if (dropped.length === 0) return <p class="hint">No messages were dropped.</p>;
  return (
    <LongTable
      caption="Dropped messages"
      rows={dropped}
      keyOf={({ topic, reason }) => `${topic} ${reason}`}
      columns={[
        { title: 'dropped from', value: ({ topic }) => topic, show: ({ topic }) => topic || 'any topic' },
        { title: 'reason', value: ({ reason }) => reason, show: ({ reason }) => reason.replaceAll('_', ' ') },
        { title: 'messages', isNumber: true, value: ({ messages }) => messages, show: ({ messages, exact }) => droppedCount(messages, exact) },
        { title: 'last', value: ({ lastMillis }) => lastMillis, show: ({ lastMillis }) => <time>{dayAndTime(lastMillis)}</time> },
      ]}
    />
  );
}

function PendingResets({ pendingResets }: GroupAccount) {
  if (pendingResets.length === 0) return null;
  return (
    <LongTable
      caption="Pending resets"
      rows={pendingResets}
      keyOf={queueName}
      columns={[
        { title: 'pending reset', value: queueName, show: queueName },
        { title: 'to offset', isNumber: true, value: ({ to }) => to, show: ({ to }) => count(to) },
        { title: 'reason', value: ({ text }) => text, show: ({ text }) => text },
      ]}
    />
  );
}
