// SPDX-License-Identifier: Apache-2.0
import type { Level } from '@console/contract/console';
import { age, clockTime } from '@console/decide/words';
import type { LabState } from '../contract/types';

/** The time without an update after which the page marks all its data as stale. */
export const STALE_MILLIS = 3_000;

/**
 * The freshness of the page's data. `newsAtMillis` is the browser's time of the last update; null before the first.
 */
export interface News {
  newsAtMillis: number | null;
  nowMillis: number;
}

export function isStale(news: News): boolean {
  return news.newsAtMillis === null || news.nowMillis - news.newsAtMillis > STALE_MILLIS;
}

export interface Verdict {
  level: Level | 'stale' | 'connecting';
  word: string;
  text: string;
}

const WORDS: Record<Level, string> = { healthy: 'Healthy', degraded: 'Degraded', down: 'Down', starting: 'Starting', idle: 'Idle' };

/** Returns the status line at the top of the page: the lab's verdict, unless it is stale. */
export function verdict(state: LabState | null, news: News): Verdict {
  if (news.newsAtMillis === null || state === null) {
    return { level: 'connecting', word: 'Connecting', text: 'waiting for the lab to respond' };
  }
  if (isStale(news)) {
    const since = `since ${clockTime(news.newsAtMillis)}, ${age(news.nowMillis - news.newsAtMillis)} ago`;
    return { level: 'stale', word: 'Stale', text: `no response from the lab ${since}; the page shows the state at that time` };
  }
  const { level, text } = verdictOf(state);
  return { level, word: WORDS[level], text: withoutWord(text, WORDS[level]) };
}

/** Returns the lab's verdict, or an idle one if the nodes are deliberately stopped and no action is needed. */
export function verdictOf(state: LabState): LabState['verdict'] {
  if (state.standStill == null) return state.verdict;
  return { level: 'idle', text: `The nodes are stopped on purpose: ${state.standStill}. They are started again afterwards.` };
}

/** Removes a leading `word` from the text, since the page already shows that word before it. */
function withoutWord(text: string, word: string): string {
  const begin = new RegExp(`^${word}\\s*[:,-]?\\s*`, 'i');
  return text.replace(begin, '');
}
