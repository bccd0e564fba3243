// SPDX-License-Identifier: Apache-2.0
import type { BugResult } from './bugs';
import { NEW_CHOICE, type Choice } from './comparison';
import { NEW_RUN, type Run } from './mission';

/** A learner's guess for a mission, and the mission's result. */
export interface Note {
  guess: number | null;
  run: Run | null;
  /** The start time of the bug demonstration, which identifies its operation. */
  begunMillis: number | null;
  result: BugResult | null;
  finishedMillis: number | null;
}

export interface Notebook {
  chosen: string;
  notes: Readonly<Record<string, Note>>;
  comparison: Choice;
}

export const NEW_NOTE: Note = { guess: null, run: null, begunMillis: null, result: null, finishedMillis: null };

export const NEW_NOTEBOOK: Notebook = { chosen: '', notes: {}, comparison: NEW_CHOICE };

/** Parses a stored notebook; returns an empty one if the text is invalid or has another version. */
export function parsed(text: string | null): Notebook {
  try {
    const told = JSON.parse(text ?? '{}') as Partial<Notebook> & { version?: number };
    if (told.version !== VERSION || typeof told.notes !== 'object') return NEW_NOTEBOOK;
    const notes = Object.fromEntries(Object.entries(told.notes ?? {}).map(([id, note]) => [id, { ...NEW_NOTE, ...note, run: restored(note.run) }]));
    return { chosen: told.chosen ?? '', notes, comparison: { ...NEW_CHOICE, ...told.comparison } };
  } catch {
    return NEW_NOTEBOOK;
  }
}

/** The storage format's version. Raise it when stored data changes its meaning; older data is then discarded. */
const VERSION = 1;

export function written(notebook: Notebook): string {
  return JSON.stringify({ version: VERSION, ...notebook });
}

function restored(run: Run | null | undefined): Run | null {
  return run == null ? null : { ...NEW_RUN, ...run };
}
