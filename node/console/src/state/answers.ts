// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from 'preact/hooks';
import { call } from '../contract/calls';
import type { Problem } from '../contract/console';

/** What a node last said to a question. An answer stays until there is another; `problem` is why there is none now. */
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
 * Asks a node, and again each `everyMillis` while the page is seen (0: once). Nothing is asked for `null`. Until the next
 * answer comes, the last one to the same `subject` stays: who orders a list anew keeps the button that he pressed.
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

/** Where nobody answered, there are no words of the node. */
export function ofNode(problem: Problem): Problem {
  if (problem.status !== 0) return problem;
  return { ...problem, detail: 'the node does not respond', hint: 'Every other node of the cluster also serves this page.' };
}
