// The versions that lost against a write in the other region, and the choice between taking and dropping one.
import { useState } from 'react';
import {
  Action, Card, Download, Empty, Facts, Grid, JsonDiff, JsonView, LinkButton, Load, Mono, Muted, Page, Pager, Status, Table, Tabs, Time,
  allRows, formatDateTime, href, lookup, navigate, query, toCsv, url, useApi, usePaging, useRoute,
} from '../../kit';
import type { Conflict, Paired } from './api';
import { steps } from './plan';
import { useTexts } from './texts';

function Decision({ conflict }: { conflict: Conflict }) {
  const t = useTexts();
  return conflict.undecided ? <Status tone="warning">{t.undecided}</Status> : <Muted>{t.keptUntil} <Time at={conflict.expires} /></Muted>;
}

/** Conflicts outlive the pairing, so a cluster that is no longer paired shows this card if any are left. */
export function Conflicts({ counts }: { counts?: Paired['conflicts'] }) {
  const t = useTexts();
  const paging = usePaging();
  const undecided = useRoute().query.undecided;
  const path = `v1/conflicts${query({ limit: 25, after: paging.after, undecided })}`;
  const list = useApi<{ conflicts: Conflict[]; next: string | null }>(path, { local: true });
  if (!counts && !list.data?.conflicts.length && !undecided && !paging.after) return null;
  const tabs = [
    { label: t.all, href: href(['sites']), current: !undecided, count: counts?.open, more: counts?.more },
    { label: t.undecided, href: href(['sites'], { undecided: 'true' }), current: !!undecided, count: counts?.undecided },
  ];
  const load = async (signal: AbortSignal) =>
    toCsv(await allRows<Conflict>('v1/conflicts', 'conflicts', { undecided }, signal), [
      { title: t.key, text: (row) => row.key },
      { title: t.collection, text: (row) => row.collection },
      { title: t.cause, text: ({ kind }) => lookup(t.kinds, kind) ?? kind },
      { title: t.writtenIn, text: (row) => row.loser.region },
      { title: t.detected, text: (row) => formatDateTime(row.detected), date: 'local' },
      { title: t.state, text: (row) => (row.undecided ? t.undecided : `${t.keptUntil} ${formatDateTime(row.expires ?? '')}`) },
    ]);
  return (
    <Card title={t.conflicts} of={list} actions={<Download name={t.conflicts} load={load} />}>
      <Tabs label={t.conflicts} items={tabs} />
      <Load of={list}>
        {(page) => (
          <>
            <Table
              label={t.conflicts}
              rows={page.conflicts}
              rowKey={(conflict) => conflict.id}
              empty={<Empty title={t.noConflicts}>{t.noConflictsAdvice}</Empty>}
              columns={[
                { title: t.key, cell: ({ id, key }) => <a href={href(['sites', 'conflicts', id])}><Mono>{key}</Mono></a> },
                { title: t.collection, cell: (conflict) => <Mono>{conflict.collection}</Mono> },
                { title: t.cause, cell: (conflict) => lookup(t.kinds, conflict.kind) ?? conflict.kind },
                { title: t.writtenIn, cell: (conflict) => conflict.loser.region, secondary: true },
                { title: t.detected, cell: (conflict) => <Time at={conflict.detected} />, secondary: true },
                { title: t.state, cell: (conflict) => <Decision conflict={conflict} /> },
              ]}
            />
            <Pager paging={paging} next={page.next} />
          </>
        )}
      </Load>
    </Card>
  );
}

function Settle({ conflict }: { conflict: Conflict }) {
  const t = useTexts();
  // The page reloads behind an open dialog, but the user has compared the loser only with the earlier version.
  const version = conflict.current?.version ?? 0;
  const [compared, setCompared] = useState(version);
  const shared = { role: 'writer', collection: conflict.collection, onDone: () => navigate(href(['sites'])) } as const;
  return (
    <>
      <Action
        {...shared}
        label={t.take}
        title={t.takeTitle}
        command={['conflict', 'take', conflict.id]}
        done={t.taken}
        onOpen={() => setCompared(version)}
        {...steps('POST', url`v1/conflicts/${conflict.id}/take`, { version: compared })}
      />
      <Action
        {...shared}
        label={t.drop}
        title={t.dropTitle}
        kind="danger"
        command={['conflict', 'drop', conflict.id]}
        done={t.dropped}
        {...steps('POST', url`v1/conflicts/${conflict.id}/drop`)}
      />
    </>
  );
}

function Versions({ conflict: { kind, loser, current } }: { conflict: Conflict }) {
  const t = useTexts();
  const lost = loser.deleted ? undefined : loser.value;
  if (kind !== 'concurrent_write') return <Card title={t.entry}><JsonView text={lost ?? ''} label={t.entry} /></Card>;
  return (
    <>
      <Grid columns={2}>
        <Card title={t.current}>{current ? <JsonView text={current.value} label={t.current} /> : <Empty title={t.absent} />}</Card>
        <Card title={t.loser}>{lost === undefined ? <Empty title={t.deletion} /> : <JsonView text={lost} label={t.loser} />}</Card>
      </Grid>
      <Card title={t.difference}><JsonDiff before={current?.value} after={lost} /></Card>
    </>
  );
}

function Summary({ conflict }: { conflict: Conflict }) {
  const t = useTexts();
  const { collection, key, kind, loser, winner } = conflict;
  return (
    <Card title={lookup(t.kinds, kind) ?? kind}>
      <p>{lookup(t.kindHelp, kind)}</p>
      {kind !== 'concurrent_write' && <p className="sentence" lang="en">{conflict.detail}</p>}
      <Facts
        items={[
          [t.record, <a href={href(['records', collection, key])}><Mono>{`${collection}/${key}`}</Mono></a>],
          [t.rule, <Mono>{conflict.rule}</Mono>],
          [winner ? t.loser : t.entry, <>{loser.region} · <Time at={loser.time} precise /></>],
          [t.winner, winner && <>{winner.region} · <Time at={winner.time} precise /></>],
          [t.state, <Decision conflict={conflict} />],
        ]}
      />
    </Card>
  );
}

/** Loads once, so that taking the loser is conditional on the version that the user has compared it with. */
export function ConflictPage({ id }: { id: string }) {
  const t = useTexts();
  const loaded = useApi<Conflict>(url`v1/conflicts/${id}`, { raw: ['value'], local: true, every: 0 });
  const back = href(['sites']);
  const settled = <Empty title={t.settled} action={<LinkButton href={back}>{t.title}</LinkButton>}>{t.settledAdvice}</Empty>;
  return (
    <Page
      title={loaded.data ? t.conflictOn(loaded.data.key) : t.conflicts}
      crumbs={[{ label: t.title, href: back }]}
      actions={loaded.data && <Settle conflict={loaded.data} />}
    >
      <Load of={loaded} missing={settled}>{(conflict) => <><Summary conflict={conflict} /><Versions conflict={conflict} /></>}</Load>
    </Page>
  );
}
