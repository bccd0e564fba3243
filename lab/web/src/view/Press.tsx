// SPDX-License-Identifier: Apache-2.0
import { useId, useState } from 'preact/hooks';
import type { Offer } from '../decide/offers';
import type { Store } from '../state/store';

/**
 * A button for an offer. One that cannot be pressed now stays where the keyboard finds it and says why: on focus, on
 * hover, and to who listens.
 */
export function Press({ store, offer, tone = '' }: { store: Store; offer: Offer; tone?: string }) {
  return (
    <PlainButton
      label={offer.label}
      name={offer.name}
      reason={offer.reason}
      isBusy={store.pending.value.has(offer.name)}
      tone={tone}
      onPress={() => store.choose(offer)}
    />
  );
}

interface PlainButtonProps {
  label: string;
  name?: string;
  reason: string | null;
  isBusy?: boolean;
  tone?: string;
  onPress: () => void;
}

/**
 * The second click of a double click does nothing: the first may have made another button of it. A reason that comes up
 * because of the press would cover what the press changed: it waits until the button is reached anew.
 */
export function PlainButton({ label, name, reason, isBusy = false, tone = '', onPress }: PlainButtonProps) {
  const id = useId();
  const [isHushed, setHushed] = useState(false);
  const isOff = reason !== null || isBusy;
  const press = (event: MouseEvent): void => {
    if (event.detail > 1) return;
    setHushed(!isOff);
    if (!isOff) onPress();
  };
  return (
    <span
      class={isHushed ? 'press hushed' : 'press'}
      onPointerLeave={() => setHushed(false)}
      onFocusOut={() => setHushed(false)}
      onKeyDown={(event) => event.key === 'Escape' && setHushed(true)}
    >
      <button
        type="button"
        class={tone}
        aria-label={name}
        aria-disabled={isOff}
        aria-busy={isBusy}
        aria-describedby={reason === null ? undefined : id}
        onClick={press}
      >
        {label}
      </button>
      {reason !== null && (
        <span id={id} class="reason" role="tooltip">
          {reason}
        </span>
      )}
    </span>
  );
}
