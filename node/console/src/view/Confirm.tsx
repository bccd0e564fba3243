// SPDX-License-Identifier: Apache-2.0
import { useEffect, useId, useRef } from 'preact/hooks';

interface ConfirmProps {
  /** The prompt; the dialog is closed while it is null. */
  question: string | null;
  yes: string;
  no?: string;
  onYes: () => void;
  onNo: () => void;
}

/** A modal dialog that confirms an irreversible action. The browser keeps the focus inside it. */
export function Confirm({ question, yes, no = 'Cancel', onYes, onNo }: ConfirmProps) {
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    if (question !== null) dialog.current?.showModal();
    else dialog.current?.close();
  }, [question]);
  return (
    <dialog ref={dialog} aria-labelledby={id} onClose={onNo}>
      <p id={id}>{question}</p>
      <div class="buttons">
        <button type="button" onClick={onNo}>
          {no}
        </button>
        <button type="button" class="danger" onClick={onYes}>
          {yes}
        </button>
      </div>
    </dialog>
  );
}
