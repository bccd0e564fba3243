// SPDX-License-Identifier: Apache-2.0
import { Confirm } from '@console/view/Confirm';
import { PlainButton } from '@console/view/PlainButton';
import type { Store } from '../state/store';
import { Press } from './Press';

/** Shows the outcomes of the user's actions. An expired notice is hidden unless the pointer is on it. */
export function Notices({ store }: { store: Store }) {
  return (
    <div class="notices" role="log" aria-label="Results" aria-live="polite">
      {store.notices.value.map((notice) => (
        <p key={notice.id} class={`notice ${notice.isBad ? 'bad' : ''} ${notice.isPast ? 'past' : ''}`}>
          <span>
            {notice.isBad && <strong>Failed. </strong>}
            {notice.text}
            {notice.hint !== '' && <span class="hint"> {notice.hint}</span>}
          </span>
          {notice.instead !== undefined && <Press store={store} offer={notice.instead} tone="danger" />}
          {!notice.isPast && (
            <button type="button" class="quiet" aria-live="off" aria-label={`Dismiss: ${notice.text}`} onClick={() => store.dismiss(notice.id)}>
              ✕
            </button>
          )}
        </p>
      ))}
    </div>
  );
}

export function RunningOperations({ store }: { store: Store }) {
  const running = store.operations.value.filter((operation) => operation.state === 'running');
  if (running.length === 0) return null;
  return (
    <section aria-label="Running">
      <ul class="operations">
        {running.map((operation) => (
          <li key={operation.id}>
            <progress aria-label={operation.kind} max={100} value={operation.percent ?? undefined} />
            <span>
              {operation.kind}: {operation.text}
              {operation.percent !== null && <span class="facts"> {operation.percent} %</span>}
            </span>
            <PlainButton
              label="Cancel"
              name={`Cancel ${operation.kind}`}
              reason={store.isStale.value ? 'the lab does not respond' : null}
              isBusy={store.pending.value.has(`cancel ${operation.id}`)}
              onPress={() => void store.cancel(operation)}
            />
          </li>
        ))}
      </ul>
    </section>
  );
}

export function Question({ store }: { store: Store }) {
  const offer = store.asking.value;
  const close = (): void => void (store.asking.value = null);
  return (
    <Confirm
      question={offer?.ask ?? null}
      yes={offer?.label ?? ''}
      onNo={close}
      onYes={() => {
        close();
        if (offer !== null) void store.act(offer);
      }}
    />
  );
}
