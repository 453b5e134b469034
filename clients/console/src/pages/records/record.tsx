// One record: its value and history, and the ways to change it.
import { useState } from 'react';
import { flushSync } from 'react-dom';
import {
  ApiError, Button, Card, Empty, Failure, Grid, LinkButton, Load, Loading, Notice, Page, Stack, Time,
  href, navigate, url, useApi, useDenial, useMayTrace, useRoute,
} from '../../kit';
import { type Collection, type History, type RecordName, type Version, recordHref, recordPath } from './api';
import { Delete } from './delete';
import { BackupCommand } from './deleted';
import { type Draft, Editor, startDraft } from './edit';
import { HistoryCard } from './history';
import { Restore } from './restore';
import { useTexts } from './texts';
import { EarlierVersionCard, VersionCard } from './version';

interface ContentProps {
  name: RecordName;
  newest: Version;
  previous: Version | undefined;
  readOnly: string | undefined;
}

function DeletedNotice({ name, newest, previous, readOnly }: ContentProps) {
  const t = useTexts();
  const title = <>{t.wasDeleted} <Time at={newest.time} /></>;
  if (previous?.value === undefined) {
    return (
      <Notice tone="warning" title={title}>
        <p>{t.fromBackup}</p>
        <BackupCommand collection={name.collection} recordKey={name.key} />
      </Notice>
    );
  }
  const restore = <Restore prominent name={name} version={previous} readOnly={readOnly} />;
  return <Notice tone="warning" title={title} actions={restore}>{t.wasDeletedAdvice}</Notice>;
}

function Content(props: ContentProps) {
  const { name, newest, previous, readOnly } = props;
  const wanted = Number(useRoute().query.revision);
  const selected = Number.isSafeInteger(wanted) && wanted > 0 ? Math.min(wanted, newest.revision) : newest.revision;
  return (
    <>
      {newest.value === undefined && <DeletedNotice {...props} />}
      <Grid columns={2}>
        <Stack>
          {selected === newest.revision ? (
            <VersionCard name={name} newest={newest} readOnly={readOnly} version={newest} previous={previous} />
          ) : (
            <EarlierVersionCard name={name} newest={newest} readOnly={readOnly} revision={selected} />
          )}
        </Stack>
        <Stack>
          <HistoryCard name={name} newest={newest} selected={selected} readOnly={readOnly} />
        </Stack>
      </Grid>
    </>
  );
}

function Missing({ name: { collection, key } }: { name: RecordName }) {
  const t = useTexts();
  const similar = <LinkButton href={href(['records', collection], { prefix: key })}>{t.findSimilar}</LinkButton>;
  return (
    <Card>
      <Empty title={t.noRecord} action={similar}>{t.noRecordAdvice}</Empty>
      <p className="muted">{t.fromBackup}</p>
      <BackupCommand collection={collection} recordKey={key} />
    </Card>
  );
}

/** Returns why nobody can write the collection's records. */
function useReadOnly(name: string): string | undefined {
  const t = useTexts();
  const collection = useApi<Collection>(url`v1/collections/${name}`, { every: 0, local: true }).data;
  if (collection?.managed) return t.managedReadOnly;
  return collection?.declaration.kind === 'ledger' ? t.ledgerReadOnly : undefined;
}

export function RecordView({ name }: { name: RecordName }) {
  const t = useTexts();
  const head = useApi<History>(recordPath(name, '/history', { limit: 2 }), { raw: ['value'], local: true });
  const [newest, previous] = head.data?.versions ?? [];
  const readOnly = useReadOnly(name.collection);
  const denied = useDenial('writer', name.collection) ?? readOnly;
  const mayTrace = useMayTrace();
  const [draft, setDraft] = useState<Draft>();
  const [error, setError] = useState<ApiError>();
  const [opening, setOpening] = useState(false);
  const edit = () => {
    setError(undefined);
    setOpening(true);
    startDraft(name)
      .then(setDraft, (thrown) => setError(thrown instanceof ApiError ? thrown : undefined))
      .finally(() => setOpening(false));
  };
  const saved = () => {
    // The editor must be gone first, or it would ask about its unsaved changes.
    flushSync(() => setDraft(undefined));
    navigate(recordHref(name));
  };
  const actions = (
    <>
      {name.collection === 'orders' && newest?.value && <LinkButton href={href(['orders', name.key])}>{t.asDocument}</LinkButton>}
      {mayTrace && <LinkButton href={href(['integration', 'trace', name.key])}>{t.trace}</LinkButton>}
      {newest?.value !== undefined && !draft && <Delete name={name} version={newest.version} readOnly={readOnly} />}
      {newest?.value !== undefined && !draft && <Button kind="primary" denied={denied} disabled={opening} onClick={edit}>{t.edit}</Button>}
    </>
  );
  const crumbs = [{ label: t.title, href: href(['records']) }, { label: name.collection, href: href(['records', name.collection]) }];
  return (
    <Page title={name.key} crumbs={crumbs} actions={newest && actions}>
      {error && <Failure error={error} />}
      {opening && <Loading />}
      {draft && <Editor name={name} draft={draft} newest={newest} onChange={setDraft} onSaved={saved} />}
      <Load of={head} missing={<Missing name={name} />}>
        {() => newest && <Content name={name} newest={newest} previous={previous} readOnly={readOnly} />}
      </Load>
    </Page>
  );
}
