// SPDX-License-Identifier: Apache-2.0
import type { Role } from '../contract/types';

export function DrainedMark() {
  return (
    <svg class="role-mark" viewBox="0 0 14 14" width="12" height="12" aria-hidden="true">
      <path d="M7 2a5 5 0 1 0 .01 0M3.5 10.5l7-7" fill="none" stroke="currentColor" stroke-width="1.8" />
    </svg>
  );
}

export function RoleMark({ role }: { role: Role }) {
  return (
    <svg class="role-mark" viewBox="0 0 14 14" width="12" height="12" aria-hidden="true">
      {role === 'candidate' ? (
        <path d="M7 1.5l6 11H1z" fill="none" stroke="currentColor" stroke-width="1.6" />
      ) : (
        <circle cx="7" cy="7" r="5" fill="none" stroke="currentColor" stroke-width="1.8" stroke-dasharray={role === 'learner' ? '2.6 2' : undefined} />
      )}
    </svg>
  );
}
