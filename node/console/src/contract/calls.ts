// SPDX-License-Identifier: Apache-2.0
import type { Problem } from './console';

/** The result of an HTTP call: the response body, or a problem with a hint. Calls never throw. */
export type Answer<T> = { ok: true; status: number; body: T } | { ok: false; problem: Problem };

/**
 * The request timeouts: longer than any query takes, and than the lab waits for a node to start on a busy machine.
 */
const LIMIT_MILLIS = { GET: 120_000, POST: 660_000, DELETE: 660_000 };

export async function call<T>(method: 'GET' | 'POST' | 'DELETE', path: string, body?: unknown): Promise<Answer<T>> {
  try {
    const response = await fetch(path, {
      method,
      cache: 'no-store',
      signal: AbortSignal.timeout(LIMIT_MILLIS[method]),
      ...(body === undefined ? {} : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
    });
    const text = await response.text();
    return response.ok
      ? { ok: true, status: response.status, body: (text === '' ? {} : JSON.parse(text)) as T }
      : { ok: false, problem: problemOf(response.status, text) };
  } catch (e) {
    return { ok: false, problem: unreachable(e, LIMIT_MILLIS[method]) };
  }
}

/** Parses an error response; returns a generic problem if the body has no problem details. */
export function problemOf(status: number, text: string): Problem {
  try {
    const told = JSON.parse(text) as Partial<Problem>;
    if (typeof told.detail === 'string')
      return { title: told.title ?? '', status, detail: told.detail, hint: told.hint ?? '' };
  } catch {
    // Not JSON: return the generic problem.
  }
  return {
    title: 'Unexpected response',
    status,
    detail: `the server returned status ${status} without a reason`,
    hint: "look at the lab's terminal, then try again",
  };
}

function unreachable(e: unknown, limitMillis: number): Problem {
  const isLate = e instanceof DOMException && e.name === 'TimeoutError';
  return {
    title: isLate ? 'Request timed out' : 'The lab cannot be reached',
    status: 0,
    detail: isLate ? `no response within ${limitMillis / 1000} s` : 'the lab does not respond',
    hint: 'is ./trijet up still running? The outcome of the request is unknown.',
  };
}
