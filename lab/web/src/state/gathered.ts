// SPDX-License-Identifier: Apache-2.0
import { batch } from '@preact/signals';
import type { Listener } from '../contract/feed';

/** How long updates are buffered, so that a burst causes only one render. */
export const HELD_MILLIS = 50;

/** The maximum number of buffered updates, which bounds the buffer during a long burst. */
export const HELD_AT_MOST = 500;

/** Wraps a listener so that it receives updates in batches, in their original order. */
export function gathered(listener: Listener): Listener {
  let held: (() => void)[] = [];
  let timer: ReturnType<typeof setTimeout> | undefined;
  const tell = (): void => {
    clearTimeout(timer);
    timer = undefined;
    const told = held;
    held = [];
    batch(() => told.forEach((each) => each()));
  };
  const hold = (news: () => void): void => {
    held.push(news);
    if (held.length >= HELD_AT_MOST) tell();
    else timer ??= setTimeout(tell, HELD_MILLIS);
  };
  return {
    onHistory: (history) => hold(() => listener.onHistory(history)),
    onState: (state) => hold(() => listener.onState(state)),
    onHappening: (happening) => hold(() => listener.onHappening(happening)),
    onOperation: (operation) => hold(() => listener.onOperation(operation)),
    onReset: () => hold(() => listener.onReset()),
  };
}
