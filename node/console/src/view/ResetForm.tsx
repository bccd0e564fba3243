// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import type { ConsumerDetail, OffsetReset, QueueReset } from '../contract/console';
import { stillDelivered } from '../decide/account';
import { count, localTime, plural, queueName } from '../decide/words';
import { useChanges } from '../state/change';
import { LongTable, Outcome } from './Parts';
import { PlainButton } from './PlainButton';

/** The maximum number of queues per request. */
const AT_ONCE = 200;
const RETRIES = '%RETRY%';
const TARGETS = { end: 'the end', start: 'the start', time: 'a time', offset: 'an offset' };

/**
 * Resets a group's offsets in two steps: a preview lists an offset per queue, and the reset applies exactly those.
 */
export function ResetForm({ group: { consumer, queues }, again }: { group: ConsumerDetail; again: () => void }) {
  const changes = useChanges();
  const [to, setTo] = useState('end');
  const [plan, setPlan] = useState<OffsetReset | null>(null);
  const [done, setDone] = useState('');
  const topics = [...new Set((queues ?? []).map(({ topic }) => topic))];
  const preview = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget as HTMLFormElement);
    const value = String(fields.get('value'));
    const target = to === 'time' ? { millis: new Date(value).getTime() } : to === 'offset' ? { offset: Number(value) } : {};
    setDone('');
    setPlan(await changes.post<OffsetReset>('reset-preview', { consumer, to, ...target, ...(JSON.parse(String(fields.get('which'))) as object) }));
  };
  const reset = async (wanted: QueueReset[]): Promise<void> => {
    for (let first = 0; first < wanted.length; first += AT_ONCE) {
      const part = wanted.slice(first, first + AT_ONCE).map((one) => ({ topic: one.topic, group: one.group, queue: one.queue, to: one.to }));
      if ((await changes.post('reset', { consumer, queues: part })) === null) return;
    }
    setPlan(null);
    setDone(`${plural(wanted.length, 'queue')} reset.`);
    again();
  };
  return (
    <>
      <form class="row" aria-label="Reset offsets" onSubmit={(event) => void preview(event)} onInput={() => setPlan(null)}>
        <label class="field">
          Reset the offsets of
          <select name="which">
            <option value="{}">all but the retries</option>
            {topics.map((topic) => (
              <option key={topic} value={JSON.stringify({ topic })}>
                {topic.startsWith(RETRIES) ? 'the retries' : `topic ${topic}`}
              </option>
            ))}
            {(queues ?? []).map((one) => (
              <option key={queueName(one)} value={JSON.stringify({ topic: one.topic, group: one.group, queue: one.queue })}>
                {queueName(one)}
              </option>
            ))}
          </select>
        </label>
        <label class="field">
          Move to
          <select value={to} onInput={(event) => setTo(event.currentTarget.value)}>
            {Object.entries(TARGETS).map(([value, title]) => (
              <option key={value} value={value}>
                {title}
              </option>
            ))}
          </select>
        </label>
        {(to === 'time' || to === 'offset') && <Value key={to} isTime={to === 'time'} />}
        <button type="submit">Preview</button>
        <Outcome problem={changes.problem} done={done} />
      </form>
      {plan !== null && <Preview plan={plan} isBusy={changes.isBusy} onYes={() => void reset(plan.queues)} onNo={() => setPlan(null)} />}
    </>
  );
}

function Value({ isTime }: { isTime: boolean }) {
  const [first] = useState(() => localTime(Date.now() - 900_000));
  return (
    <label class="field">
      {isTime ? 'Time' : 'Offset'}
      {isTime ? <input name="value" type="datetime-local" step={1} defaultValue={first} required /> : <input name="value" type="number" min={0} required />}
    </label>
  );
}

function Preview({ plan: { queues, remaining }, isBusy, onYes, onNo }: { plan: OffsetReset; isBusy: boolean; onYes: () => void; onNo: () => void }) {
  const sum = (field: 'skipped' | 'repeated'): string => plural(queues.reduce((all, queue) => all + queue[field], 0), 'message');
  const numbers = (['from', 'to', 'skipped', 'repeated'] as const).map((field) => ({ title: field, isNumber: true, value: (queue: QueueReset) => queue[field], show: (queue: QueueReset) => count(queue[field]) }));
  return (
    <div role="group" aria-label="Preview">
      <p class="row">
        <strong role="status">
          The group would skip {sum('skipped')} and receive {sum('repeated')} again. {stillDelivered(remaining)}
        </strong>
        <PlainButton label="Reset" tone="danger" reason={null} isBusy={isBusy} onPress={onYes} />
        <PlainButton label="Cancel" reason={null} onPress={onNo} />
      </p>
      <LongTable caption="Preview" rows={queues} keyOf={queueName} columns={[{ title: 'queue', value: queueName, show: queueName }, ...numbers]} />
    </div>
  );
}
