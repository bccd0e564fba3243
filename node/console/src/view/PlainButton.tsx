// SPDX-License-Identifier: Apache-2.0
import { useId, useState } from 'preact/hooks';

interface PlainButtonProps {
  label: string;
  name?: string;
  reason: string | null;
  isBusy?: boolean;
  tone?: string;
  onPress: () => void;
}

/**
 * A button that ignores the second click of a double click, because the first may have changed its action. If a
 * press disables it, the reason stays hidden until the user returns to the button, so as not to cover the result.
 */
export function PlainButton({ label, name, reason, isBusy = false, tone = '', onPress }: PlainButtonProps) {
  const id = useId();
  const [isHushed, setHushed] = useState(false);
  const isOff = reason !== null || isBusy;
  const press = (event: MouseEvent): void => {
    if (event.detail > 1) return;
    setHushed(!isOff);
    if (!isOff) onPress();
  };
  return (
    <span
      class={isHushed ? 'press hushed' : 'press'}
      onPointerLeave={() => setHushed(false)}
      onFocusOut={() => setHushed(false)}
      onKeyDown={(event) => event.key === 'Escape' && setHushed(true)}
    >
      <button
        type="button"
        class={tone}
        aria-label={name}
        aria-disabled={isOff}
        aria-busy={isBusy}
        aria-describedby={reason === null ? undefined : id}
        onClick={press}
      >
        {label}
      </button>
      {reason !== null && (
        <span id={id} class="reason" role="tooltip">
          {reason}
        </span>
      )}
    </span>
  );
}
