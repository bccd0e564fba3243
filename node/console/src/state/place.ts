// SPDX-License-Identifier: Apache-2.0
import { signal } from '@preact/signals';

/** Where the reader is in the page: `#/path?name=value`. Kept in the address, so that it can be linked to and gone back to. */
export interface Place {
  path: string;
  query: URLSearchParams;
}

export function placeOf(hash: string): Place {
  const [path = '', query = ''] = hash.replace(/^#\//, '').split('?', 2);
  return { path, query: new URLSearchParams(query) };
}

export const place = signal(placeOf(location.hash));
addEventListener('hashchange', () => (place.value = placeOf(location.hash)));

export function linkTo(path: string, query: Record<string, string> = {}): string {
  const text = new URLSearchParams(query).toString();
  return `#/${path}${text === '' ? '' : `?${text}`}`;
}

/** Goes there: the browser's way back leads here. */
export function visit(path: string, query: Record<string, string>): void {
  location.hash = linkTo(path, query);
}

/** Goes there without a new entry in the browser's history, as while somebody types. */
export function goTo(path: string, query: Record<string, string>): void {
  const link = linkTo(path, query);
  history.replaceState(null, '', link);
  place.value = placeOf(link);
}
