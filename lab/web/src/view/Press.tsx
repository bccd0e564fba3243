// SPDX-License-Identifier: Apache-2.0
import { PlainButton } from '@console/view/PlainButton';
import type { Offer } from '../decide/offers';
import type { Store } from '../state/store';

/**
 * A button for an `Offer`. When disabled it stays focusable, and gives the reason on focus, on hover and to screen
 * readers.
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
