// Buttons and form fields.
import { type ReactNode, useId, useState } from 'react';
import { useTexts } from './texts';
import { toast } from './toast';

interface Look {
  kind?: 'primary' | 'danger';
  small?: boolean;
  children: ReactNode;
}

const classOf = ({ kind, small }: Look) => `button${kind ? ` button-${kind}` : ''}${small ? ' button-small' : ''}`;

interface ButtonProps extends Look {
  onClick?: () => void;
  submit?: boolean;
  disabled?: boolean;
  /** Why the button is disabled. The button keeps its focus stop, so the reason also reaches keyboard and touch users. */
  denied?: string;
}

export function Button(props: ButtonProps) {
  const { onClick, submit, disabled, denied, children } = props;
  return (
    <button
      type={submit && !denied ? 'submit' : 'button'}
      className={classOf(props)}
      disabled={disabled}
      aria-disabled={denied ? true : undefined}
      title={denied}
      onClick={() => (denied ? toast(denied, 'neutral') : onClick?.())}
    >
      {children}
    </button>
  );
}

export function LinkButton(props: Look & { href: string }) {
  return <a className={classOf(props)} href={props.href}>{props.children}</a>;
}

export function Form({ onSubmit, children }: { onSubmit: () => void; children: ReactNode }) {
  return (
    <form
      className="form"
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit();
      }}
    >
      {children}
    </form>
  );
}

/** On a phone, the filters wait behind a button that lists the `chosen` values, so that the rows are in sight. */
export function FoldedFilters({ chosen, children }: { chosen: (string | undefined)[]; children: ReactNode }) {
  const t = useTexts();
  const [open, setOpen] = useState(false);
  return (
    <div className="folded" onSubmit={() => setOpen(false)}>
      <button type="button" className="button" aria-expanded={open} onClick={() => setOpen(!open)}>
        {[t.filters, ...chosen].filter(Boolean).join(' · ')}
      </button>
      <div>{children}</div>
    </div>
  );
}

interface FieldProps<T extends string> {
  label: string;
  value: T;
  onChange: (value: T) => void;
  hint?: ReactNode;
}

function Field({ id, label, hint, children }: { id: string; label: string; hint?: ReactNode; children: ReactNode }) {
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {children}
      {hint && <span id={`${id}-hint`} className="field-hint">{hint}</span>}
    </div>
  );
}

interface TextProps extends FieldProps<string> {
  placeholder?: string;
  type?: string;
  autoFocus?: boolean;
  suggestions?: string[];
}

export function TextField(props: TextProps) {
  const { label, value, onChange, hint, placeholder, type, autoFocus, suggestions } = props;
  const id = useId();
  return (
    <Field id={id} label={label} hint={hint}>
      <input
        id={id}
        type={type ?? 'text'}
        step={type === 'datetime-local' ? 1 : undefined}
        value={value}
        placeholder={placeholder}
        autoFocus={autoFocus}
        list={suggestions && `${id}-list`}
        autoComplete="off"
        autoCapitalize="off"
        spellCheck={false}
        aria-describedby={hint ? `${id}-hint` : undefined}
        onChange={(event) => onChange(event.target.value)}
      />
      {suggestions && <datalist id={`${id}-list`}>{suggestions.map((text) => <option key={text} value={text} />)}</datalist>}
    </Field>
  );
}

export function SelectField<T extends string>(props: FieldProps<T> & { options: { value: T; label: string }[] }) {
  const { label, value, onChange, hint, options } = props;
  const id = useId();
  const described = hint ? `${id}-hint` : undefined;
  return (
    <Field id={id} label={label} hint={hint}>
      <select id={id} value={value} aria-describedby={described} onChange={(event) => onChange(event.target.value as T)}>
        {options.map((option) => (
          <option key={option.value} value={option.value}>{option.label}</option>
        ))}
      </select>
    </Field>
  );
}

export function CheckField({ label, checked, onChange }: { label: ReactNode; checked: boolean; onChange: (checked: boolean) => void }) {
  return (
    <label className="check">
      <input type="checkbox" checked={checked} onChange={(event) => onChange(event.target.checked)} />
      <span>{label}</span>
    </label>
  );
}
