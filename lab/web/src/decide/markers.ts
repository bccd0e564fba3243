// SPDX-License-Identifier: Apache-2.0
import type { Marker } from '@console/decide/series';
import type { Happening } from '../contract/types';

const ROLE = new Set(['elected', 'promoted', 'stepped-down']);
const FAULT = new Set(['killed', 'crashed', 'paused', 'fault']);

export function markers(happenings: readonly Happening[], fromMillis: number): Marker[] {
  return happenings
    .filter(({ kind, atMillis }) => atMillis >= fromMillis && (ROLE.has(kind) || FAULT.has(kind)))
    .map(({ kind, atMillis, text }) => ({ atMillis, kind: ROLE.has(kind) ? 'role' : 'fault', text }));
}
