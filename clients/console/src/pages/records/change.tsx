// What the dialogs that edit, restore and delete a record have in common.
import { type ReactNode, useState } from 'react';
import { ErrorDetail, Notice, TextField, send } from '../../kit';
import type { Preview } from '../integration/api';
import { useFactText } from '../integration/plan_texts';
import { Sends } from '../integration/preview';
import { splitReason, useCause } from '../integration/reason';
import { type RecordName, recordPath } from './api';
import { useChangeTexts } from './change_texts';

const noteBytesMax = 128;

function Consequences({ preview }: { preview?: Preview }) {
  const t = useChangeTexts();
  const cause = useCause();
  const factText = useFactText();
  if (!preview) return <Notice tone="unknown" title={t.unknown}>{t.noPreview}</Notice>;
  const { outcome, reason = '', sends, warnings } = preview;
  if (outcome === 'fails') {
    const translation = cause(reason) === reason ? undefined : splitReason(cause(reason)).problem;
    return <Notice tone="warning" title={t.rejected}><ErrorDetail message={reason} translation={translation} /></Notice>;
  }
  const failures = warnings.filter(({ code }) => code === 'export_fails');
  const receivers = [...new Set(sends.map(({ adapter }) => adapter))];
  const leftOut = warnings.filter(({ code }) => code === 'left_out');
  const doubts = warnings.filter((warning) => !failures.includes(warning) && !leftOut.includes(warning));
  return (
    <section className="integration-plan" aria-label={t.systems}>
      {sends.length + failures.length + doubts.length === 0 && <p>{t.nothingSent}</p>}
      {sends.length > 0 && <strong>{(doubts.length === 0 ? t.sentTo : t.probablySentTo)(receivers)}</strong>}
      {leftOut.map((fact, index) => <p key={index}>{factText(fact)}</p>)}
      {failures.map(({ params }, index) => (
        <Notice key={index} tone="warning" title={t.notSent(String(params.adapter))}>
          {splitReason(cause(String(params.reason))).problem}
        </Notice>
      ))}
      {doubts.length > 0 && <Notice tone="unknown" title={t.unknown}>{doubts.map(factText).join(' ')}</Notice>}
      <Sends sends={sends} />
    </section>
  );
}

/** Says what the new value, or a deletion, will send. A failed preview must not prevent the change. */
export async function loadConsequences(name: RecordName, value?: string): Promise<ReactNode> {
  const body = value === undefined ? { delete: true } : { body: value };
  return <Consequences preview={await send<Preview>('POST', recordPath(name, '/preview'), { body }).catch(() => undefined)} />;
}

/** The note that the history shows beside the author. `dialog` has the properties for an Action. */
export function useNote() {
  const t = useChangeTexts();
  const [text, setText] = useState('');
  const note = text.replace(/[\p{Cc}\p{Cs}]/gu, ' ').trim();
  const invalid = new Blob([note]).size > noteBytesMax;
  const headers: Record<string, string> = note === '' ? {} : { 'Mainstay-Note': encodeURIComponent(note) };
  const children = <TextField label={t.note} value={text} onChange={setText} hint={invalid && t.noteTooLong} />;
  return { headers, dialog: { invalid, children, onOpen: () => setText('') } };
}
