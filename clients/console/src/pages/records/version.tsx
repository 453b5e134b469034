// One version of a record: its value, or its differences from the previous or the current version.
import { Badge, Card, Empty, Facts, FieldView, JsonDiff, JsonView, LinkButton, Load, Tabs, Time, useApi, useRoute } from '../../kit';
import { type History, type RecordName, type Version, isFirstWrite, recordHref, recordPath } from './api';
import { useAuthorColumn } from './author';
import { Restore } from './restore';
import { useTexts } from './texts';
import { useWording } from './wording';

interface VersionProps {
  name: RecordName;
  newest: Version;
  readOnly: string | undefined;
}

type View = 'fields' | 'value' | 'changes' | 'current';

function Changes({ version, previous }: { version: Version; previous: Version | undefined }) {
  const t = useTexts();
  if (!previous && !isFirstWrite(version)) return <Empty title={t.previousGone}>{t.previousGoneAdvice}</Empty>;
  return <JsonDiff before={previous?.value} after={version.value} />;
}

export function VersionCard({ name, newest, readOnly, version, previous }: VersionProps & { version: Version; previous?: Version }) {
  const t = useTexts();
  const { query } = useRoute();
  const author = useAuthorColumn();
  const { value } = version;
  const isNewest = version.revision >= newest.revision;
  const wording = useWording(name.collection);
  const contents: View[] = wording ? ['fields', 'value'] : ['value'];
  const views: View[] = value === undefined ? ['changes'] : isNewest ? [...contents, 'changes'] : ['changes', ...contents, 'current'];
  const view = views.find((candidate) => candidate === query.view) ?? views[0];
  const labelOf = (one: View) => (one === 'value' && wording ? 'JSON' : t.views[one]);
  const tabs = views.map((one) => ({ label: labelOf(one), href: recordHref(name, { ...query, view: one }), current: one === view }));
  return (
    <Card
      title={<>{t.versionNumber(version.version)} {isNewest && value !== undefined && <Badge>{t.current}</Badge>}</>}
      note={<><Time at={version.time} precise /> · {t.revisionNumber(version.revision)}</>}
      actions={!isNewest && value !== undefined && <Restore name={name} version={version} readOnly={readOnly} />}
    >
      <Facts items={[[author.title, author.cell(version)]]} />
      {tabs.length > 1 && <Tabs label={t.version} items={tabs} />}
      {view === 'fields' && <FieldView text={value ?? ''} wording={wording} />}
      {view === 'value' && <JsonView text={value ?? ''} label={t.value} />}
      {view === 'changes' && <Changes version={version} previous={previous} />}
      {view === 'current' && <p className="muted">{t.comparedWith(version.version, newest.version)}</p>}
      {view === 'current' && <JsonDiff before={value} after={newest.value} />}
    </Card>
  );
}

/** Loads the version by itself, because a shared address may name one that is on no loaded page of the history. */
export function EarlierVersionCard({ revision, ...props }: VersionProps & { revision: number }) {
  const t = useTexts();
  const path = recordPath(props.name, '/history', { before: revision + 1, limit: 2 });
  const page = useApi<History>(path, { raw: ['value'], every: 0, local: true });
  const back = <LinkButton href={recordHref(props.name)}>{t.showCurrent}</LinkButton>;
  const gone = <Card><Empty title={t.versionGone} action={back}>{t.previousGoneAdvice}</Empty></Card>;
  return (
    <Load of={page}>
      {({ versions: [version, previous] }) => (version ? <VersionCard {...props} version={version} previous={previous} /> : gone)}
    </Load>
  );
}
