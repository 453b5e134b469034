// The dead-letter queue: groups by reason, the letters of one group, and a search.
import { useRef, useState } from 'react';
import { Ago, Button, Card, Empty, Form, Grid, LinkButton, Load, Notice, Pager, SelectField, Table, TextField } from '../../kit';
import { href, navigate, query, url, useApi, usePaging, useRoute } from '../../kit';
import type { Loaded } from '../../kit';
import { loadServices } from '../services/service';
import { findPage, links, useReads } from './api';
import type { Flows, Letter, LetterGroups, LetterName, Read } from './api';
import { FlowNotice } from './flow_state';
import { LetterPanel, LetterState, documentOf } from './letter';
import { LetterDownload } from './letter_download';
import { BulkAction, GroupOrigin, GroupTable } from './letter_groups';
import { useLetterTexts } from './letter_texts';
import { useTexts } from './texts';

const lettersPerPage = 12;

interface LetterPage {
  letters: Letter[];
  next: string | null;
}

type LetterFilter = Record<'group' | 'q' | 'state', string | undefined>;

/** A cursor is `adapter/letter`, because a search without an adapter continues from one adapter to the next. */
async function loadLetters(read: Read, adapters: string[], filter: LetterFilter, cursor: string | undefined): Promise<LetterPage> {
  const [from = '', ...letter] = cursor?.split('/') ?? [];
  const letters: Letter[] = [];
  for (const adapter of adapters.filter((name) => name >= from)) {
    if (letters.length === lettersPerPage) return { letters, next: adapter };
    const limit = lettersPerPage - letters.length;
    const load = (after?: string) => read<LetterPage>(url`v1/adapters/${adapter}/letters`, { ...filter, limit, after });
    const page = await findPage(load, (found) => found.letters.length > 0, adapter === from ? letter.join('/') : undefined);
    letters.push(...page.letters);
    if (page.next !== null) return { letters, next: `${adapter}/${page.next}` };
  }
  return { letters, next: null };
}

/** Keeps the first value, so that the open letter stays on the screen while the list changes. */
function useFirst<T>(value: T | undefined): T | undefined {
  const first = useRef(value);
  first.current ??= value;
  return first.current;
}

function LetterBrowser({ adapters, filter }: { adapters: string[]; filter: LetterFilter }) {
  const t = useLetterTexts();
  const common = useTexts();
  const route = useRoute();
  const paging = usePaging();
  const identity = query({ ...filter, adapters: adapters.join(), after: paging.after });
  // A text search reads every message, so it is repeated less often.
  const loaded = useReads(identity, (read) => loadLetters(read, adapters, filter, paging.after), filter.q ? 15_000 : 3000);
  const first = useFirst(loaded.data?.letters[0]);
  const { letter, adapter, of } = route.query;
  const owner = adapter ?? of;
  const open: LetterName | undefined = letter && owner ? { adapter: owner, letter } : first;
  const linkTo = (row: Letter) =>
    href(['integration', 'letters'], { ...route.query, of: adapter ? undefined : row.adapter, letter: row.letter });
  const title = filter.group ? common.letters : t.matches;
  const list = (
    <Card title={title} of={loaded} actions={<LetterDownload adapters={adapters} filter={filter} />}>
      <Load of={loaded}>
        {({ letters, next }) => (
          <>
            <Table
              label={title}
              rows={letters}
              rowKey={(row) => `${row.adapter}/${row.letter}`}
              selected={(row) => row.adapter === open?.adapter && row.letter === open.letter}
              empty={filter.group ? <Empty title={t.none}>{t.noneHelp}</Empty> : <Empty title={t.noMatch}>{t.noMatchHelp}</Empty>}
              columns={[
                {
                  title: common.document,
                  cell: (row) => (
                    <>
                      <a className="integration-text" href={linkTo(row)}>
                        {documentOf(row)}
                      </a>
                      {!filter.group && <span className="integration-detail">{t.origin(row.direction, row.type ?? '', row.adapter)}</span>}
                    </>
                  ),
                },
                { title: common.state, cell: (row) => <LetterState state={row.state} /> },
                { title: t.failed, cell: (row) => <Ago at={row.first} /> },
              ]}
            />
            <Pager paging={paging} next={next} />
          </>
        )}
      </Load>
    </Card>
  );
  if (!open) return list;
  return (
    <Grid columns="narrow-wide">
      {list}
      <LetterPanel name={open} />
    </Grid>
  );
}

function GroupSummary({ adapter, id }: { adapter: string; id: string }) {
  const t = useLetterTexts();
  const find = ({ groups }: LetterGroups) => groups.find(({ group }) => group === id);
  const load = (read: Read) =>
    findPage(
      (after) => read<LetterGroups>('v1/letter-groups', { adapter, limit: 200, after }),
      (page) => find(page) !== undefined,
    );
  const loaded = useReads(`${adapter}/${id}`, load, 3000);
  const back = <LinkButton href={links.letters()}>{t.allReasons}</LinkButton>;
  return (
    <Load of={loaded}>
      {(page) => {
        const group = find(page);
        if (!group) {
          return (
            <Notice tone="neutral" title={t.groupDone} actions={back}>
              {t.groupDoneHelp}
            </Notice>
          );
        }
        const actions = (
          <>
            {back}
            <BulkAction group={group} verb="discard" />
            <BulkAction group={group} verb="replay" />
          </>
        );
        return (
          <Notice tone="warning" title={t.withThisReason(group.count)} actions={actions}>
            <GroupOrigin group={group} />
          </Notice>
        );
      }}
    </Load>
  );
}

function Groups({ adapter, all }: { adapter?: string; all: string[] }) {
  const t = useLetterTexts();
  const paging = usePaging();
  const loaded = useApi<LetterGroups>('v1/letter-groups' + query({ adapter, limit: 25, after: paging.after }), {
    every: 3000,
    local: true,
  });
  return (
    <Card title={t.byReason} note={t.explanation} of={loaded} actions={<LetterDownload adapters={adapter ? [adapter] : all} filter={{}} />}>
      <Load of={loaded}>
        {({ groups, next }) => (
          <>
            <GroupTable groups={groups} />
            <Pager paging={paging} next={next} />
          </>
        )}
      </Load>
    </Card>
  );
}

/** A document may also be stuck in an actor between two adapters. */
function ServiceLetterNotices() {
  const t = useLetterTexts();
  const services = useReads('services', loadServices, 3000).data ?? [];
  return (
    <>
      {services.map(({ service, dead_letters: count = 0 }) => count > 0 && (
        <Notice
          key={service}
          tone="warning"
          title={t.ofService(count, service)}
          actions={<LinkButton href={links.actor(service)}>{t.openService(service)}</LinkButton>}
        >
          {t.ofServiceHelp}
        </Notice>
      ))}
    </>
  );
}

function Filters({ adapters }: { adapters: string[] }) {
  const t = useLetterTexts();
  const common = useTexts();
  const { adapter, state, q } = useRoute().query;
  const [typed, setTyped] = useState({ over: q, text: q ?? '' });
  const text = typed.over === q ? typed.text : (q ?? '');
  const show = (change: Record<string, string>) =>
    navigate(href(['integration', 'letters'], { adapter, state, q: text.trim(), ...change }));
  return (
    <Form onSubmit={() => show({})}>
      <SelectField
        label={common.adapter}
        value={adapter ?? ''}
        onChange={(value) => show({ adapter: value })}
        options={[{ value: '', label: t.allAdapters }, ...adapters.map((name) => ({ value: name, label: name }))]}
      />
      <SelectField
        label={t.show}
        value={state ?? ''}
        onChange={(value) => show({ state: value })}
        options={Object.entries(t.filters).map(([value, label]) => ({ value: value === 'open' ? '' : value, label }))}
      />
      <TextField label={t.contains} type="search" value={text} onChange={(value) => setTyped({ over: q, text: value })} />
      <Button submit>{t.find}</Button>
    </Form>
  );
}

export function LettersView({ flows }: { flows: Loaded<Flows> }) {
  const { adapter, group, q, state, letter } = useRoute().query;
  const all = flows.data?.adapters.map((flow) => flow.adapter) ?? [];
  const flow = flows.data?.adapters.find((each) => each.adapter === adapter);
  const filter = { group, q, state };
  const browser = (adapters: string[]) => <LetterBrowser key={query({ ...filter, adapter })} adapters={adapters} filter={filter} />;
  const results = () => {
    if (!group && !q && !state && !letter) return <Groups adapter={adapter} all={all} />;
    return adapter ? browser([adapter]) : <Load of={flows}>{() => browser(all)}</Load>;
  };
  return (
    <>
      {adapter && group ? <GroupSummary adapter={adapter} id={group} /> : <Filters adapters={all} />}
      {flow && <FlowNotice flow={flow} resume />}
      {!adapter && <ServiceLetterNotices />}
      {results()}
    </>
  );
}
