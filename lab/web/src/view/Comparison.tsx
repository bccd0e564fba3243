// SPDX-License-Identifier: Apache-2.0
import { count, dayAndTime } from '@console/decide/words';
import { PlainButton } from '@console/view/PlainButton';
import type { Compared } from '../contract/types';
import { DEFAULT_MESSAGES, MODES, modesOf, rows } from '../learn/comparison';
import { errandReason } from '../learn/missions';
import type { Learning } from '../state/learning';
import type { Store } from '../state/store';
import { OperationStands } from './OperationStands';
import { NumberField } from './Traffic';

/** Compares the modes under the same load and failures. All figures are from the lab's last run. */
export function Comparison({ store }: { store: Store }) {
  const { learning } = store;
  const { modes, begunMillis } = learning.comparison;
  const runs = store.operations.value.filter(({ kind }) => kind === 'bench');
  const last = runs.at(-1) ?? null;
  const measured = store.compared.value;
  const reason = errandReason(store.situation.value, store.operations.value) ?? (modes.length === 0 ? 'choose a mode' : null);
  const isRunning = last?.state === 'running';
  const isOurs = last?.startedMillis === begunMillis || store.pending.value.has('bench');
  return (
    <section class="panel mission" aria-label="Compare the modes">
      <h2>Compare the modes</h2>
      <p>
        Each mode gets the same load on separate clusters. The lab measures how fast it is, then what it loses when its leader is killed, when the leader's disk is lost, too, and when the leader is partitioned while
        clients reach both sides. Your nodes are stopped meanwhile, and started again afterwards. With {count(DEFAULT_MESSAGES)} messages it takes about a minute for each mode.
      </p>
      <fieldset class="expectation" disabled={isRunning}>
        <legend>What is measured</legend>
        {isRunning && !isOurs ? <p>This comparison was started elsewhere: its table will show what was chosen.</p> : <Choices learning={learning} />}
      </fieldset>
      <div class="row start">
        <PlainButton
          label="Compare"
          tone="primary"
          reason={reason}
          isBusy={store.pending.value.has('bench')}
          onPress={() => void learning.compare()}
        />
      </div>
      {last !== null && <OperationStands store={store} operation={last} />}
      {measured !== null && <Measured {...measured} />}
    </section>
  );
}

function Choices({ learning }: { learning: Learning }) {
  const { modes, messages, size, crash } = learning.comparison;
  const toggled = (mode: string): readonly string[] => MODES.filter((each) => modes.includes(each) !== (each === mode));
  return (
    <div class="row">
      {MODES.map((mode) => (
        <label key={mode}>
          <input type="checkbox" checked={modes.includes(mode)} onChange={() => learning.prepare({ modes: toggled(mode) })} />
          {mode}
        </label>
      ))}
      <NumberField label="messages in each" value={messages} least={1} most={10_000_000} onChange={(value) => learning.prepare({ messages: value })} />
      <NumberField label="bytes each" value={size} least={64} most={4_000_000} onChange={(value) => learning.prepare({ size: value })} />
      <label>
        <input type="checkbox" checked={crash} onChange={() => learning.prepare({ crash: !crash })} />
        with failures
      </label>
    </div>
  );
}

function Measured({ result, endedMillis }: Compared) {
  const modes = modesOf(result);
  return (
    <>
      <div class="scroll" tabIndex={0} role="region" aria-label="The modes side by side">
        <table class="data compared">
          <caption class="facts">Measured {dayAndTime(endedMillis)}.</caption>
          <thead>
            <tr>
              <td />
              {modes.map(({ mode }) => (
                <th key={mode} scope="col">
                  {mode}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows(modes).map(({ title, cells }) => (
              <tr key={title}>
                <th scope="row">{title}</th>
                {cells.map(({ text, isBad }, index) => (
                  <td key={index} class={isBad ? 'alarm' : ''}>
                    {text}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p>
        <a href="/v1/bench/report" target="_blank" rel="noreferrer">
          The report of the last comparison, with charts
        </a>{' '}
        <span class="facts">(one HTML file, in a new tab)</span>
      </p>
    </>
  );
}
