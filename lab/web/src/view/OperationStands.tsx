// SPDX-License-Identifier: Apache-2.0
import { age } from '@console/decide/words';
import { Mark } from '@console/view/Mark';
import { PlainButton } from '@console/view/PlainButton';
import type { Operation } from '../contract/types';
import type { Store } from '../state/store';

/** Shows the status of a long-running operation until it completes. */
export function OperationStands({ store, operation }: { store: Store; operation: Operation }) {
  switch (operation.state) {
    case 'running':
      return (
        <div class="under-way">
          <progress aria-label={`Progress of ${operation.kind}`} max={100} value={operation.percent ?? undefined} />
          <span role="status">{operation.text}</span>
          <span class="facts">for {age(store.labNowMillis.value - operation.startedMillis)}</span>
          <PlainButton
            label="Cancel"
            name={`Cancel ${operation.kind} here`}
            reason={store.isStale.value ? 'the lab does not respond' : null}
            isBusy={store.pending.value.has(`cancel ${operation.id}`)}
            onPress={() => void store.cancel(operation)}
          />
        </div>
      );
    case 'cancelled':
      return <p role="status">Cancelled, without a result.</p>;
    case 'failed':
      return (
        <p class="trouble" role="alert">
          <Mark level="degraded" /> <strong>It failed:</strong> {operation.problem?.detail ?? operation.text}. <span class="hint">{operation.problem?.hint}</span>
        </p>
      );
    case 'done':
      return null;
  }
}
