// The audit trail of administrative requests, newest first.
import {
  Card, Download, Empty, Load, Mono, Muted, Pager, Status, Table, Time, type Tone, allRows, lookup, query, toCsv, useLanguage, usePaging,
} from '../../kit';
import { useTexts as useUiTexts } from '../../ui/texts';
import { type Read, useReads } from '../records/api';
import { Filter, useFilter } from './filter';
import { actionWords, useTexts } from './texts';

interface Entry {
  id: string;
  time: string;
  who: string;
  token?: string;
  what: string;
  target: string;
  /** The name of a revoked token. */
  name?: string;
  outcome: string;
  from: string;
}

interface Entries {
  entries: Entry[];
  next: string | null;
}

const pageSize = 50;
const outcomeTones: Record<string, Tone> = { done: 'ok', asked: 'neutral' };

const targetOf = ({ target, name }: Entry) => (name === undefined ? target : `${target} (${name})`);

/** Reads on until it has a page of wanted entries. */
async function loadPage(read: Read, after: string | undefined, limit: number, isWanted: (entry: Entry) => boolean): Promise<Entries> {
  const entries: Entry[] = [];
  let next: string | null = after ?? '';
  while (next !== null && entries.length < pageSize) {
    const page: Entries = await read('v1/audit', { limit, after: next });
    entries.push(...page.entries.filter(isWanted));
    next = page.next;
  }
  const last = entries[pageSize - 1];
  return last && entries.length > pageSize ? { entries: entries.slice(0, pageSize), next: last.id } : { entries, next };
}

/** Words an entry for the reader. The outcome of a failed request ends with the code of its error. */
function useWords() {
  const t = useTexts();
  const { failures } = useUiTexts();
  const actions = actionWords[useLanguage()];
  return {
    actionOf: ({ what }: Entry) => lookup(actions, what) ?? what,
    outcomeOf: ({ outcome }: Entry) => {
      const code = outcome.replace(/^refused: /, '');
      return lookup(t.outcomes, code) ?? lookup(failures, code)?.[0] ?? outcome;
    },
  };
}

export function Audit() {
  const t = useTexts();
  const language = useLanguage();
  const paging = usePaging();
  const { search, matches } = useFilter();
  const { actionOf, outcomeOf } = useWords();
  const isWanted = (entry: Entry) =>
    matches([entry.who, entry.token, entry.what, actionOf(entry), targetOf(entry), entry.outcome, outcomeOf(entry), entry.from]);
  const { after } = paging;
  // A search may read the whole trail, so it is not repeated by itself.
  const [limit, every] = search ? [1000, 0] : [pageSize, 5000];
  const audit = useReads(`audit${query({ after, search, language })}`, (read) => loadPage(read, after, limit, isWanted), every);
  const cells = [
    (entry: Entry) => <Time at={entry.time} />,
    (entry: Entry) => <bdi title={entry.token}>{entry.who}</bdi>,
    actionOf,
    (entry: Entry) => <Mono>{targetOf(entry)}</Mono>,
    (entry: Entry) => <Status tone={lookup(outcomeTones, entry.outcome) ?? 'warning'}>{outcomeOf(entry)}</Status>,
    (entry: Entry) => <Muted>{entry.from}</Muted>,
  ];
  const columns = (['time', 'who', 'what', 'target', 'outcome', 'from'] as const).map((name, index) => ({
    title: t.auditColumns[index] ?? name,
    text: (entry: Entry) => (name === 'target' ? targetOf(entry) : entry[name]),
    date: name === 'time',
  }));
  const load = async (signal: AbortSignal) => toCsv((await allRows<Entry>('v1/audit', 'entries', {}, signal)).filter(isWanted), columns);
  return (
    <Card title={t.audit} of={audit} actions={audit.data && <Download name={t.audit} load={load} />}>
      <Filter key={search} hint={t.filterHint} />
      <Load of={audit}>
        {(page) => (
          <>
            <Table
              label={t.audit}
              rows={page.entries}
              rowKey={(entry) => entry.id}
              columns={cells.map((cell, index) => ({ title: t.auditColumns[index], cell, secondary: index === cells.length - 1 }))}
              empty={<Empty title={search ? t.noMatch : t.noEntries}>{search ? t.noMatchAdvice : t.noEntriesAdvice}</Empty>}
            />
            <Pager paging={paging} next={page.next} />
          </>
        )}
      </Load>
    </Card>
  );
}
