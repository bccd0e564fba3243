// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import type { ConsumerDetail } from '../contract/console';
import { useChanges } from '../state/change';
import { Outcome } from './Parts';
import { PlainButton } from './PlainButton';
import { ResetForm } from './ResetForm';

interface Props {
  group: ConsumerDetail;
  maySetQuota: boolean;
  /** Reloads the group. */
  again: () => void;
}

/** Shows the operator's actions for a consumer group. */
export function GroupActions({ group, maySetQuota, again }: Props) {
  return (
    <section class="panel actions" aria-label="Actions">
      <h2>Actions</h2>
      <Pause group={group} again={again} />
      {!group.broadcasts && <ResetForm group={group} again={again} />}
      {maySetQuota && <Quota group={group} again={again} />}
    </section>
  );
}

function Pause({ group: { consumer, paused }, again }: Omit<Props, 'maySetQuota'>) {
  const changes = useChanges();
  return (
    <div class="row">
      <PlainButton label={paused ? 'Resume' : 'Pause'} reason={null} isBusy={changes.isBusy} onPress={() => void changes.post('pause', { consumer, paused: !paused }).then(again)} />
      <Outcome problem={changes.problem} done={paused ? 'It receives no messages.' : ''} />
    </div>
  );
}

function Quota({ group: { consumer, quotas }, again }: Omit<Props, 'maySetQuota'>) {
  const changes = useChanges();
  const [typed, setTyped] = useState(quotas['out'] ?? '');
  const [done, setDone] = useState('');
  const set = async (): Promise<void> => {
    const out = typed.trim();
    const answer = await changes.post('quota', { who: `group:${consumer}`, limits: { out } });
    setDone(answer === null ? '' : out === '' ? 'The quota is removed.' : 'The quota is set.');
    again();
  };
  return (
    <form class="row" aria-label="Quota" onSubmit={(event) => (event.preventDefault(), void set())}>
      <label class="field">
        Quota for each broker name
        <input value={typed} placeholder="none; e.g. 100/s" spellcheck={false} autocomplete="off" onInput={(event) => setTyped(event.currentTarget.value)} />
      </label>
      <PlainButton label="Set quota" reason={null} isBusy={changes.isBusy} onPress={() => void set()} />
      <Outcome problem={changes.problem} done={done} />
    </form>
  );
}
