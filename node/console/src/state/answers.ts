// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from 'preact/hooks';
import { call } from '../contract/calls';
import type { Problem } from '../contract/console';

/** The latest response to a query. `body` stays until the next success; `problem` is the last request's error. */
export interface Known<T> {
  body: T | null;
  problem: Problem | null;
  again: () => void;
}

interface Heard<T> {
  subject: string | null;
  body: T | null;
  problem: Problem | null;
}

/**
 * Fetches `path`, unless it is null, and repeats every `everyMillis` while the page is visible (0: once). The last
 * response for the same `subject` stays until the next arrives, so that sorting a list does not remove the pressed
 * button.
 */
export function useAnswer<T>(path: string | null, everyMillis = 0, subject = path): Known<T> {
  const [heard, hear] = useState<Heard<T>>({ subject: null, body: null, problem: null });
  const [asked, ask] = useState(0);
  useEffect(() => {
    if (path === null) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isOver = false;
    const look = async (): Promise<void> => {
      if (!document.hidden || everyMillis === 0) {
        const answer = await call<T>('GET', path);
        if (isOver) return;
        hear((before) => {
          const body = before.subject === subject ? before.body : null;
          return answer.ok ? { subject, body: answer.body, problem: null } : { subject, body, problem: ofNode(answer.problem) };
        });
      }
      if (everyMillis > 0 && !isOver) timer = setTimeout(() => void look(), everyMillis);
    };
    void look();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, [path, everyMillis, subject, asked]);
  const isOfThis = heard.subject === subject;
  return { body: isOfThis ? heard.body : null, problem: isOfThis ? heard.problem : null, again: () => ask((count) => count + 1) };
}

/** Returns the problem, reworded as an unreachable node if there was no response. */
export function ofNode(problem: Problem): Problem {
  if (problem.status !== 0) return problem;
  return { ...problem, detail: 'the node does not respond', hint: 'Every other node of the cluster also serves this page.' };
}
