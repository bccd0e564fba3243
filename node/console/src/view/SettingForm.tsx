// SPDX-License-Identifier: Apache-2.0
import { useId, useState } from 'preact/hooks';
import { call } from '../contract/calls';
import type { DeletionPreview, NodeSettings, Problem, Setting } from '../contract/console';
import { failureOf, outcomeOf, questionBefore, requestOf, scopeName, whyNotTakeBack, type Change, type Scope } from '../decide/settings';
import { Confirm } from './Confirm';
import { sentence } from './Parts';
import { PlainButton } from './PlainButton';

const SILENT = { text: '', isFailure: false, isInvalid: false };

/** Sets or unsets one key for the cluster or this node. Responses never overwrite the typed text. */
export function SettingForm({ setting, node, again }: { setting: Setting; node: string; again: () => void }) {
  const id = useId();
  const [typed, setTyped] = useState(setting.value);
  const [scope, setScope] = useState<Scope>(setting.source === 'node' ? 'node' : 'cluster');
  const [unconfirmed, setUnconfirmed] = useState<Change | null>(null);
  const [isBusy, setBusy] = useState(false);
  const [said, say] = useState(SILENT);
  const fail = (change: Change, problem: Problem): void =>
    say({ text: failureOf(problem).map(sentence).join(' '), isFailure: true, isInvalid: problem.status === 400 && change.value !== null });
  const send = async (change: Change): Promise<void> => {
    setUnconfirmed(null);
    setBusy(true);
    say(SILENT);
    const answer = await call<NodeSettings>('POST', '/v1/config', requestOf(change));
    setBusy(false);
    if (answer.ok) say({ ...SILENT, text: outcomeOf(change, answer.body.settings) });
    else fail(change, answer.problem);
    again();
  };
  const preview = async (change: Change): Promise<void> => {
    setBusy(true);
    say(SILENT);
    const answer = await call<DeletionPreview>('POST', '/v1/config/preview', requestOf(change));
    setBusy(false);
    if (answer.ok) setUnconfirmed({ ...change, expected: answer.body.expected });
    else if (answer.problem.status === 0) say({ ...SILENT, text: 'Not changed: the node does not respond.', isFailure: true });
    else fail(change, answer.problem);
  };
  const ask = (value: string | null): void => {
    if (isBusy) return;
    const change = { key: setting.key, scope, node, value };
    if (questionBefore(change) === null) void send(change);
    else void preview(change);
  };
  return (
    <section class="panel change" aria-label={`Change ${setting.key}`}>
      <form class="row" onSubmit={(event) => (event.preventDefault(), ask(typed.trim()))}>
        <div class="field">
          <label for={`${id}-value`}>Value</label>
          <input id={`${id}-value`} value={typed} spellcheck={false} autocomplete="off" aria-invalid={said.isInvalid} aria-describedby={`${id}-said`} onInput={(event) => setTyped(event.currentTarget.value)} />
        </div>
        <div class="field">
          <label for={`${id}-scope`}>Applies to</label>
          <select id={`${id}-scope`} value={scope} onChange={(event) => setScope(event.currentTarget.value as Scope)}>
            <option value="cluster">the whole cluster</option>
            <option value="node">only {scopeName('node', node)}</option>
          </select>
        </div>
        <PlainButton label="Set" tone="primary" reason={null} isBusy={isBusy} onPress={() => ask(typed.trim())} />
        <PlainButton label="Unset" reason={whyNotTakeBack(setting, scope, node)} isBusy={isBusy} onPress={() => ask(null)} />
      </form>
      <p class="hint">A value takes effect at once and stays until it is unset. A node's value overrides the cluster's, which overrides flags, environment and file.</p>
      <p id={`${id}-said`} role="status" class={said.isFailure ? 'alarm' : ''}>
        {said.text}
      </p>
      <Confirm question={unconfirmed && questionBefore(unconfirmed)} yes="Change it" onYes={() => unconfirmed && void send(unconfirmed)} onNo={() => setUnconfirmed(null)} />
    </section>
  );
}
