// SPDX-License-Identifier: Apache-2.0
import { signal } from '@preact/signals';

/** The current route, `#/path?name=value`. It is kept in the URL so that links and the back button work. */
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

/** Navigates to a route, adding an entry to the browser's history. */
export function visit(path: string, query: Record<string, string>): void {
  location.hash = linkTo(path, query);
}

/** Navigates to a route without adding a history entry, for example while the user types. */
export function goTo(path: string, query: Record<string, string>): void {
  const link = linkTo(path, query);
  history.replaceState(null, '', link);
  place.value = placeOf(link);
}
