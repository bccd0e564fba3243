// SPDX-License-Identifier: Apache-2.0
import { call } from '../contract/calls';
import type { Message, MessagePage, Problem } from '../contract/console';

/** The limit of dead letters per redrive, because their ids are held in memory until they are sent. */
export const MOST_LETTERS = 10_000;

/** A possibly partial result. `problem` is the error that ended the work early; `isStopped` means the user did. */
export interface Outcome<T> {
  done: T;
  problem: Problem | null;
  isStopped: boolean;
}

/** Receives the number of messages processed so far; returns false to cancel. */
type Progress = (count: number) => boolean;

/** Fetches the ids of a group's dead letters that were never redriven, oldest first. */
export async function unsentLetters(consumer: string, progress: Progress): Promise<Outcome<string[]>> {
  const ids: string[] = [];
  let after: string | null = '';
  while (after !== null && ids.length < MOST_LETTERS) {
    const query: URLSearchParams = new URLSearchParams({ consumer, ...(after === '' ? {} : { after }) });
    const answer = await call<MessagePage>('GET', `/v1/console/dead-letters?${query}`);
    if (!answer.ok) return { done: ids.reverse(), problem: answer.problem, isStopped: false };
    ids.push(...answer.body.messages.filter(isUnsent).map(({ id }) => id));
    after = answer.body.next;
    if (!progress(ids.length)) return { done: ids.reverse(), problem: null, isStopped: true };
  }
  return { done: ids.reverse(), problem: null, isStopped: false };
}

function isUnsent({ sentAgainAtMillis }: Message): boolean {
  return (sentAgainAtMillis ?? []).length === 0;
}

/**
 * Redrives dead letters one by one, and stops at the first error. The node rejects one that was redriven in the
 * meantime, so none is sent twice and a new attempt continues with the rest.
 */
export async function sendAgain(consumer: string, ids: readonly string[], progress: Progress): Promise<Outcome<number>> {
  let done = 0;
  for (const id of ids) {
    const answer = await call<unknown>('POST', '/v1/console/send-again', { consumer, id, sentAgain: 0 });
    if (!answer.ok) return { done, problem: answer.problem, isStopped: false };
    done++;
    if (!progress(done) && done < ids.length) return { done, problem: null, isStopped: true };
  }
  return { done, problem: null, isStopped: false };
}
