// SPDX-License-Identifier: Apache-2.0
import { count, duration } from '@console/decide/words';
import { Mark } from '@console/view/Mark';
import { PlainButton } from '@console/view/PlainButton';
import { isShown, type BugResult, type Side } from '../learn/bugs';
import type { BugMission } from '../learn/mission';
import type { Store } from '../state/store';
import { OperationStands } from './OperationStands';

/** Demonstrates a bug, then repeats the same failure with the bug fixed. */
export function BugRun({ store, mission }: { store: Store; mission: BugMission }) {
  const { learning } = store;
  const note = learning.note(mission);
  const operation = learning.operation(mission);
  const isRunning = operation?.state === 'running';
  const label = note.result === null ? 'Show it' : 'Show it again';
  const isForgotten = operation === null && note.begunMillis !== null && note.result === null;
  return (
    <>
      <div class="row start">
        <PlainButton
          label={label}
          name={`${label}: ${mission.title}`}
          tone={note.result === null ? 'primary' : ''}
          reason={isRunning ? 'it is running' : learning.reason(mission)}
          isBusy={store.pending.value.has(mission.id)}
          onPress={() => void learning.show(mission)}
        />
        <span class="facts">This runs on separate clusters and takes a minute or two. Your nodes are stopped meanwhile, and started again afterwards.</span>
      </div>
      {operation !== null && <OperationStands store={store} operation={operation} />}
      {isForgotten && <p class="hint">The lab was restarted and has no result. Show it again.</p>}
      {note.result !== null && note.guess !== null && <Shown result={note.result} />}
    </>
  );
}

function Shown({ result }: { result: BugResult }) {
  const { naive, fixed, why } = result;
  return (
    <div class="shown">
      <div class="scroll" tabIndex={0} role="region" aria-label="What was counted">
        <table class="data sides">
          <caption class="unseen">What was counted on both sides</caption>
          <colgroup>
            <col class="what" />
            <col />
            <col />
          </colgroup>
          <thead>
            <tr>
              <td />
              <th scope="col">naive</th>
              <th scope="col">fixed</th>
            </tr>
          </thead>
          <tbody>
            <Line what="setting" naive={naive.setting} fixed={fixed.setting} />
            <Line what="acknowledged" naive={count(naive.acknowledged)} fixed={count(fixed.acknowledged)} />
            <tr>
              <th scope="row">lost</th>
              <Lost side={naive} />
              <Lost side={fixed} />
            </tr>
            <Line what="sends that failed" naive={count(naive.failedSends)} fixed={count(fixed.failedSends)} />
            <Line what="no acknowledged message for" naive={outage(naive)} fixed={outage(fixed)} />
            <Line what="notes" naive={naive.remark} fixed={fixed.remark} />
          </tbody>
        </table>
      </div>
      {!isShown(result) && (
        <p class="trouble">
          <Mark level="degraded" /> It had no effect this time. <span class="hint">Show it again, best while the machine is idle.</span>
        </p>
      )}
      <p>
        <strong>What makes the difference:</strong> {why}
      </p>
    </div>
  );
}

function Line({ what, naive, fixed }: { what: string; naive: string; fixed: string }) {
  return (
    <tr>
      <th scope="row">{what}</th>
      <td>{naive}</td>
      <td>{fixed}</td>
    </tr>
  );
}

/** Shows the acknowledged messages as a bar, with the lost part hatched. */
function Lost({ side: { lost, acknowledged } }: { side: Side }) {
  return (
    <td>
      <span class={lost > 0 ? 'alarm' : 'fine'}>
        <Mark level={lost > 0 ? 'down' : 'healthy'} /> {count(lost)} of {count(acknowledged)}
      </span>
      <span class="stack kept" aria-hidden="true">
        <span class="gone" style={{ width: `${acknowledged === 0 ? 0 : (100 * lost) / acknowledged}%` }} />
      </span>
    </td>
  );
}

function outage({ outageMillis }: Side): string {
  return outageMillis === null ? 'not measured' : duration(outageMillis);
}
