// Restoring a version from the live history.
import { Action, JsonDiff, type Plan, commandWords, navigate, send } from '../../kit';
import { type RecordName, type Version, recordHref, recordPath, versionCheck } from './api';
import { loadConsequences, useNote } from './change';
import { type DryRun, Effects } from './effects';
import { type RestoreParams, useTexts } from './texts';

interface RestorePlan extends DryRun<RestoreParams> {
  action: 'replace' | 'create' | 'none';
  current: { version: number; body: string } | null;
  target: { body: string };
}

interface RestoreProps {
  name: RecordName;
  version: Version;
  /** Why the collection cannot be written. */
  readOnly: string | undefined;
  /** Makes this the page's main button. */
  prominent?: boolean;
}

export function Restore({ name, version: { version, revision }, readOnly, prominent }: RestoreProps) {
  const t = useTexts();
  const note = useNote();
  const body = { revision };
  const plan = async (): Promise<Plan> => {
    const preview = await send<RestorePlan>('POST', recordPath(name, '/restore', { dry_run: true }), { body });
    const content = (
      <>
        {preview.action !== 'none' && (await loadConsequences(name, preview.target.body))}
        <Effects of={{ effects: preview.effects.filter(({ code }) => code !== 'exported') }} wordings={t.effects} />
        {preview.action !== 'none' && <JsonDiff before={preview.current?.body} after={preview.target.body} />}
      </>
    );
    return { content, blocked: preview.action === 'none', condition: versionCheck(preview.current?.version) };
  };
  return (
    <Action
      {...note.dialog}
      label={prominent ? t.restoreVersion(version) : t.restore}
      title={t.restoreTitle(version, name.key)}
      confirm={t.restore}
      role="writer"
      collection={name.collection}
      kind={prominent ? 'primary' : undefined}
      small={!prominent}
      wide
      unavailable={readOnly}
      command={commandWords(['restore', 'record'], [name.collection, name.key], ['--revision', String(revision)])}
      plan={plan}
      run={(key, _cancelled, condition) =>
        send<{ version: number }>('POST', recordPath(name, '/restore'), { key, body, headers: { ...condition, ...note.headers } })}
      done={(written: { version: number }) => t.restored(version, written.version)}
      onDone={() => navigate(recordHref(name))}
    />
  );
}
