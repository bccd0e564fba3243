// SPDX-License-Identifier: Apache-2.0
import type { Level } from '../contract/console';

type MarkLevel = Level | 'stale' | 'connecting';

/** A status icon, recognizable by shape alone. Screen readers skip it, because the adjacent text says the same. */
export function Mark({ level }: { level: MarkLevel }) {
  return (
    <svg class={`mark ${level}`} viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
      <MarkShape level={level} />
    </svg>
  );
}

function MarkShape({ level }: { level: MarkLevel }) {
  switch (level) {
    case 'healthy':
      return <path d="M2 8.5l4 4 8-9" fill="none" stroke="currentColor" stroke-width="2.6" />;
    case 'degraded':
      return <path d="M8 1.5L15 14H1z M8 6v4 M8 11.6v1" fill="none" stroke="currentColor" stroke-width="1.8" />;
    case 'down':
      return <path d="M2.5 2.5l11 11M13.5 2.5l-11 11" stroke="currentColor" stroke-width="2.8" />;
    case 'idle':
      return <rect x="3" y="3" width="10" height="10" fill="none" stroke="currentColor" stroke-width="2" />;
    case 'starting':
    case 'stale':
    case 'connecting':
      return <path d="M8 1.5a6.5 6.5 0 1 0 .01 0M8 4v4.5l3 2" fill="none" stroke="currentColor" stroke-width="1.8" stroke-dasharray="3 1.4" />;
  }
}

export function LeaderMark() {
  return (
    <svg class="leader-mark" viewBox="0 0 18 14" width="18" height="14" aria-hidden="true">
      <path d="M1 3l4 4 4-6 4 6 4-4-2 10H3z" fill="currentColor" />
    </svg>
  );
}
