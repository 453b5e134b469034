// Edits the message of a dead letter.
import { useRef, useState } from 'react';
import { Action, ApiError, Button, JsonDiff, JsonEditor, Notice, Row, TextField } from '../../kit';
import { commandWords, get, ifMatch, jsonError, send, useLeaveWarning } from '../../kit';
import { letterPath } from './api';
import type { Letter } from './api';
import { useLetterTexts } from './letter_texts';
import { Warnings, dryRun } from './plan';
import { InlinePreview, loadPreview } from './preview';
import { findStringField } from './string_field';

interface SaveProps {
  /** The dead letter as it was when the editor opened. */
  letter: Letter;
  draft: string;
  onDone(): void;
}

function SaveActions({ letter, draft, onDone }: SaveProps) {
  const t = useLetterTexts();
  // If the edit succeeds and the replay fails, another attempt must not collide with its own edit.
  const stored = useRef({ body: letter.body, revision: letter.revision });
  const replayed = useRef<{ key: string; etag?: string }>();
  const save = async (key: string) => {
    if (stored.current.body === draft) return;
    await send('PUT', letterPath(letter), { body: { body: draft, revision: stored.current.revision }, key: `${key}-edit` });
    stored.current = { body: draft, revision: stored.current.revision + 1 };
  };
  // Somebody else may edit the message between the two requests.
  const saveAndReplay = async (key: string) => {
    await save(key);
    const path = letterPath(letter, '/replay');
    if (replayed.current?.key !== key) {
      const { etag } = await dryRun(path);
      if ((await get<Letter>(letterPath(letter))).body !== draft) throw new ApiError(412, 'precondition_failed', t.changedMeanwhile);
      replayed.current = { key, etag };
    }
    await send('POST', path, { key, headers: ifMatch(replayed.current.etag) });
  };
  const plan = async (replays: boolean) => {
    const [preview, replay] = await Promise.all([loadPreview(letter, draft), replays ? dryRun(letterPath(letter, '/replay')) : undefined]);
    const content = (
      <div className="integration-plan">
        {preview}
        <Warnings facts={replay?.effects.filter((effect) => effect.warning) ?? []} />
        <h3>{t.yourChange}</h3>
        <JsonDiff before={letter.body} after={draft} />
      </div>
    );
    return { content };
  };
  const edit = commandWords(['flow', 'edit'], [letter.adapter, letter.letter], ['--file', 'corrected.json']);
  const shared = { collection: 'hub-letters', wide: true, unavailable: draft === letter.body ? t.unchanged : undefined, onDone };
  return (
    <>
      <Action
        {...shared}
        role="operator"
        label={t.save}
        title={t.saveTitle}
        command={edit}
        plan={() => plan(false)}
        run={save}
        done={t.saved}
      >
        <p>{t.saveHelp}</p>
      </Action>
      <Action
        {...shared}
        role="operator"
        label={t.saveAndReplay}
        title={t.saveAndReplay}
        kind="primary"
        command={[edit, commandWords(['flow', 'replay'], [letter.adapter, letter.letter])]}
        plan={() => plan(true)}
        run={saveAndReplay}
        done={t.replaying}
      />
    </>
  );
}

export function LetterEditor({ letter, onClose }: { letter: Letter; onClose(): void }) {
  const t = useLetterTexts();
  const [original] = useState(letter);
  const [draft, setDraft] = useState(letter.body ?? '');
  const [previews, setPreviews] = useState(0);
  useLeaveWarning(draft !== (original.body ?? ''));
  const change = (text: string) => {
    setDraft(text);
    setPreviews(0);
  };
  const field = original.pointer ? findStringField(draft, original.pointer) : undefined;
  const looksLikeJson = jsonError(original.body ?? '') === undefined || /^\s*[{[]/.test(draft);
  return (
    <>
      {letter.revision !== original.revision && letter.body !== draft && <Notice tone="warning">{t.changedMeanwhile}</Notice>}
      {field && (
        <TextField
          label={t.valueAt(original.pointer ?? '')}
          hint={t.valueHint}
          value={field.value}
          onChange={(value) => change(field.replace(value))}
        />
      )}
      <JsonEditor label={t.wholeMessage} value={draft} onChange={change} plain={!looksLikeJson} />
      <Row>
        <Button onClick={onClose}>{t.cancel}</Button>
        <Button onClick={() => setPreviews(previews + 1)}>{t.preview}</Button>
        <SaveActions letter={original} draft={draft} onDone={onClose} />
      </Row>
      {previews > 0 && <InlinePreview name={letter} body={draft} request={previews} />}
    </>
  );
}
