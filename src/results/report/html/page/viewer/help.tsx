import { useEffect, useRef } from 'preact/hooks';
import { isHelpOpen, KEYBOARD_SHORTCUTS } from './shortcuts.ts';

export function HelpButton() {
  return (
    <button
      type="button"
      aria-label="Keyboard shortcuts"
      title="Keyboard shortcuts (?)"
      aria-haspopup="dialog"
      onClick={() => (isHelpOpen.value = true)}
    >
      ?
    </button>
  );
}

/** Lists the keyboard shortcuts. */
export function HelpDialog() {
  const dialog = useRef<HTMLDialogElement>(null);
  const isOpen = isHelpOpen.value;
  useEffect(() => {
    if (isOpen) dialog.current?.showModal();
  }, [isOpen]);
  return (
    <dialog ref={dialog} class="keys" aria-labelledby="keys" onClose={() => (isHelpOpen.value = false)}>
      <h2 id="keys">Keyboard shortcuts</h2>
      <dl>
        {KEYBOARD_SHORTCUTS.map(({ label, description }) => (
          <div key={description}>
            <dt>
              {label.split(' ').map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dt>
            <dd>{description}</dd>
          </div>
        ))}
        <div>
          <dt>
            <kbd>Tab</kbd>
          </dt>
          <dd>Focus a signal name. Then ← and → go to its previous or next change.</dd>
        </div>
      </dl>
      <button type="button" onClick={() => dialog.current?.close()}>
        Close
      </button>
    </dialog>
  );
}
