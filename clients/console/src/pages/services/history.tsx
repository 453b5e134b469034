// How an actor's state has changed, one turn in each row. A turn that left the state as it was is not listed.
import { useMemo } from 'react';
import { Badge, Card, Empty, Load, Mono, Muted, Pager, PlainValue, Table, Time, leavesOf, useApi, usePaging } from '../../kit';
import { type RecordName, type Version, isFirstWrite, recordHref, recordPath } from '../records/api';
import { type Author, useAuthorColumn } from '../records/author';
import { useActorTexts } from './actor_texts';

/** `turn` is missing for a timer, and after the turn has left the change feed. */
type State = Version & { turn?: { method: string; caller?: Author } };

interface History {
  versions: State[];
  next: number | null;
}

const pageSize = 10;
const changesShown = 6;

function changesOf(before: string | undefined, after: string | undefined) {
  const [old, fresh] = [new Map(leavesOf(before)), new Map(leavesOf(after))];
  const all = [...new Set([...fresh.keys(), ...old.keys()])];
  // The items show that an empty list was filled or emptied.
  const isEmpty = (text = '') => /^[[{]\s*[\]}]$/.test(text);
  const paths = all.filter((path) => !(isEmpty(old.get(path) ?? fresh.get(path)) && all.some((inner) => inner.startsWith(`${path} › `))));
  return paths.map((path) => ({ path, from: old.get(path), to: fresh.get(path) })).filter(({ from, to }) => from !== to);
}

/** If a value changes its type, both sides are shown as JSON, because 1 and "1" would look the same. */
function Side({ text, other }: { text: string; other?: string }) {
  const typeOf = (json: string) => /^["[{]/.exec(json)?.[0];
  return other !== undefined && typeOf(text) !== typeOf(other) ? <Mono>{text}</Mono> : <PlainValue text={text} />;
}

function Changes({ version, previous }: { version: Version; previous?: Version }) {
  const t = useActorTexts();
  const [before, after] = [previous?.value, version.value];
  const changes = useMemo(() => changesOf(before, after), [before, after]);
  if (after === undefined) return <Badge>{t.stateDeleted}</Badge>;
  return (
    <ul className="services-changes">
      {!previous && !isFirstWrite(version) && <li><Muted>{t.oldestState}</Muted></li>}
      {changes.slice(0, changesShown).map(({ path, from, to }) => (
        <li key={path}>
          {path && <Muted><bdi>{path}</bdi>{t.colon}</Muted>}
          {from !== undefined && <><del><Side text={from} other={to} /></del> → </>}
          {to === undefined ? <Muted>{t.removed}</Muted> : <Side text={to} other={from} />}
        </li>
      ))}
      {changes.length > changesShown && <li><Muted>{t.moreChanges(changes.length - changesShown)}</Muted></li>}
    </ul>
  );
}

export function ActorHistory({ name }: { name: RecordName }) {
  const t = useActorTexts();
  const author = useAuthorColumn();
  const paging = usePaging('before');
  const path = recordPath(name, '/history', { before: paging.after, limit: pageSize + 1 });
  const loaded = useApi<History>(path, { every: 2000, raw: ['value'], local: true });
  const none = <Empty title={t.noHistory} />;
  const body = ({ versions, next }: History) => {
    // The page's last version serves only to show what its successor changed, unless the history ends with it.
    const rows = next === null || versions.length === 1 ? versions : versions.slice(0, -1);
    const link = ({ version, revision }: Version) => <a href={recordHref(name, { revision })}>{version}</a>;
    return (
      <>
        <Table
          label={t.history}
          rows={rows}
          rowKey={({ revision }) => revision}
          empty={none}
          columns={[
            { title: t.time, cell: ({ time }) => <span className="nowrap"><Time at={time} precise /></span> },
            { title: t.changes, cell: (row) => <Changes version={row} previous={versions[versions.indexOf(row) + 1]} /> },
            { title: t.method, secondary: true, cell: ({ turn }) => turn?.method ?? <Muted /> },
            { title: author.title, secondary: true, cell: (row) => author.cell({ author: row.turn?.caller ?? row.author }) },
            { title: t.version, numeric: true, cell: link },
          ]}
        />
        <Pager paging={paging} next={next === null ? null : rows.at(-1)?.revision} />
      </>
    );
  };
  return <Card title={t.history} note={t.historyNote} of={loaded}><Load of={loaded} missing={none}>{body}</Load></Card>;
}
