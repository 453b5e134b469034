// A modal dialog. The browser traps the focus in it and closes it with the Escape key.
import { type FormEvent, type ReactNode, useId, useLayoutEffect, useRef } from 'react';
import { createPortal } from 'react-dom';
import { Icon } from './icon';
import { useTexts } from './texts';

interface DialogProps {
  title: ReactNode;
  onClose: () => void;
  /** Makes the dialog a form, which the Enter key submits unless the footer's `submit` button is disabled. */
  onSubmit?: () => void;
  wide?: boolean;
  footer?: ReactNode;
  children: ReactNode;
}

export function Dialog({ title, onClose, onSubmit, wide, footer, children }: DialogProps) {
  const t = useTexts();
  const id = useId();
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    dialog?.querySelector<HTMLElement>('input, select, textarea')?.focus();
    return () => dialog?.close();
  }, []);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    // React passes the event on to a form around the button that has opened the dialog.
    event.stopPropagation();
    onSubmit?.();
  };
  const content = (
    <>
      <div className="dialog-body stack">{children}</div>
      {footer && <div className="dialog-foot">{footer}</div>}
    </>
  );
  return createPortal(
    <dialog
      ref={element}
      className={wide ? 'dialog dialog-wide' : 'dialog'}
      aria-labelledby={id}
      onCancel={(event) => {
        event.preventDefault();
        event.stopPropagation();
        onClose();
      }}
    >
      <div className="dialog-head">
        <h2 id={id}>{title}</h2>
        <button type="button" className="icon-button" aria-label={t.close} onClick={onClose}>
          <Icon name="close" />
        </button>
      </div>
      {onSubmit ? <form className="contents" noValidate onSubmit={submit}>{content}</form> : content}
    </dialog>,
    document.body,
  );
}
