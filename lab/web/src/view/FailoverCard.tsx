// SPDX-License-Identifier: Apache-2.0
import { clockTime, count, duration } from '@console/decide/words';
import type { Failover, LabState } from '../contract/types';
import { FIRST_ACKNOWLEDGEMENT, faultAt, firstAcknowledgement, isSameSwitch, sentence, switchOf, type Phase } from '../decide/phases';
import type { Store } from '../state/store';
import { VerifyButton } from './Verify';

/** Shows the last failover's duration and phases. */
export function FailoverCard({ store }: { store: Store }) {
  const state = store.state.value;
  const failover = state?.lastFailover ?? null;
  return (
    <section class="panel failover" aria-label="Last failover">
      <h2>Last failover</h2>
      {state === null || failover === null ? (
        <p class="facts">No leader has changed since the lab was started. Kill one to see a failover.</p>
      ) : (
        <Card store={store} state={state} failover={failover} />
      )}
      <Others failovers={store.failovers.value.filter((each) => !isSameSwitch(each, failover))} />
    </section>
  );
}

function Card({ store, state, failover }: { store: Store; state: LabState; failover: Failover }) {
  const { phases, totalMillis, unexplainedMillis } = switchOf(failover);
  const ofOutage = phases.filter(({ isAfter }) => !isAfter);
  const first = firstAcknowledgement(failover, state);
  const at = faultAt(failover);
  return (
    <>
      <p class="headline">
        {failover.outageMillis == null ? <span class="facts">outage not measured</span> : <strong>{duration(failover.outageMillis)}</strong>}
        <span>
          {failover.group}: {failover.from} → {failover.to}, term {failover.term}
        </span>
      </p>
      <p class="facts">
        {failover.cause}
        {at !== null && `, ${clockTime(at)}`}
      </p>
      <div class="stack" role="img" aria-label={`${sentence(failover)} The table below has the phases.`}>
        {ofOutage.map((phase, index) =>
          phase.millis === null || phase.millis === 0 ? null : (
            <span key={phase.name} class={`phase-${index}`} style={placed(phase.fromMillis, phase.millis, totalMillis)} />
          ),
        )}
        {unexplainedMillis > 0 && <span class="unexplained" style={placed((failover.outageMillis ?? 0) - unexplainedMillis, unexplainedMillis, totalMillis)} />}
      </div>
      <table class="phases">
        <caption class="unseen">Phases of the failover</caption>
        <tbody>
          {ofOutage.map((phase, index) => (
            <PhaseRow key={phase.name} phase={phase} look={`phase-${index}`} />
          ))}
          {unexplainedMillis > 0 && (
            <tr>
              <th scope="row">
                <i class="swatch unexplained" /> other
              </th>
              <td>{duration(unexplainedMillis)}</td>
            </tr>
          )}
          {phases.slice(ofOutage.length).map((phase) => (
            <PhaseRow key={phase.name} phase={phase} told={phase.name === FIRST_ACKNOWLEDGEMENT ? first.value : undefined} />
          ))}
        </tbody>
      </table>
      {first.why !== '' && <p class="facts">{first.why}</p>}
      <Ledger store={store} failover={failover} />
    </>
  );
}

/** Shows one phase. A phase after the outage is not in the bar, so it has no colour. */
function PhaseRow({ phase, look = '', told }: { phase: Phase; look?: string; told?: string | undefined }) {
  const { name, what, millis, isAfter } = phase;
  const value = told ?? (millis === null ? 'not reported' : duration(millis));
  return (
    <tr title={what}>
      <th scope="row">
        <i class={`swatch ${look}`} /> {isAfter ? `then ${name}` : name}
      </th>
      <td>{millis === null ? <span class="facts">{value}</span> : value}</td>
    </tr>
  );
}

function placed(fromMillis: number, millis: number, totalMillis: number): { left: string; width: string } {
  return { left: `${(100 * fromMillis) / totalMillis}%`, width: `${(100 * millis) / totalMillis}%` };
}

/** Lists the other leader changes, including a transfer back to the old leader after the last failover. */
function Others({ failovers }: { failovers: readonly Failover[] }) {
  if (failovers.length === 0) return null;
  return (
    <details>
      <summary>Other leader changes: {failovers.length}</summary>
      <table class="data">
        <caption class="unseen">Other leader changes, the latest first</caption>
        <thead>
          <tr>
            <th scope="col">when</th>
            <th scope="col">broker name</th>
            <th scope="col">leader</th>
            <th scope="col">outage</th>
          </tr>
        </thead>
        <tbody>
          {failovers.map((failover) => (
            <tr key={`${failover.group} ${failover.term}`} title={failover.cause}>
              <td>{clockTimeOf(failover)}</td>
              <th scope="row">{failover.group}</th>
              <td>
                {failover.from} → {failover.to}, term {failover.term}
              </td>
              <td>{failover.outageMillis == null ? '–' : duration(failover.outageMillis)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  );
}

function clockTimeOf(failover: Failover): string {
  const at = faultAt(failover);
  return at === null ? '–' : clockTime(at);
}

/** Shows the ledger's totals, which cover all sends and not just this failover. */
function Ledger({ store, failover }: { store: Store; failover: Failover }) {
  const tally = failover.ledger ?? null;
  if (tally === null) {
    return (
      <p class="tally row">
        <span class="facts">Lost messages are not counted yet.</span> <VerifyButton store={store} label="Verify" />
      </p>
    );
  }
  return (
    <p class="tally">
      <span class="facts">All messages so far, verified afterwards:</span>{' '}
      {count(tally.acknowledged)} acknowledged,{' '}
      <strong class={tally.lost > 0 ? 'alarm' : 'fine'}>{count(tally.lost)} lost</strong>, {count(tally.duplicated)} duplicated
      {tally.unknown != null && `, ${count(tally.unknown)} unknown`}
    </p>
  );
}
