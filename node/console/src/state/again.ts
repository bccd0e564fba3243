// SPDX-License-Identifier: Apache-2.0
import { call } from '../contract/calls';
import type { Message, MessagePage, Problem } from '../contract/console';

/** At a time: what was found must be held until it is sent. */
export const MOST_LETTERS = 10_000;

/** What was done before it was over. `problem` is why it ended early; `isStopped`: the reader wanted that. */
export interface Outcome<T> {
  done: T;
  problem: Problem | null;
  isStopped: boolean;
}

/** Hears how many are through; false ends it. */
type Progress = (count: number) => boolean;

/** The ids of a group's dead letters that were never sent again, the oldest first. */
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
 * Sends them one after the other, and ends at the first problem. The node refuses one that somebody has sent again
 * meanwhile: none goes twice, and beginning anew goes on with the rest.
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
