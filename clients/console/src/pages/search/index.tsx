// #/search?q=<text>: finds records by number, name or barcode, and leads to their stock, orders, recall or trace.
import { useState } from 'react';
import {
  Button, Card, Disclosure, Download, Empty, Form, LinkButton, Load, type Loaded, Notice, Page, Table, TextField,
  formatDateTime, get, href, jsonFields, jsonItems, lookup, mayRead, query, refreshAll, setQuery, toCsv,
  useIdentity, useMayTrace, useRoute, withoutSecrets,
} from '../../kit';
import { type Trace, links } from '../integration/api';
import { paramsOf } from '../integration/plan_texts';
import { TracePage } from '../integration/trace';
import { useTraceTexts } from '../integration/trace_texts';
import { type Answer, Gaps, useAnswer, useGapLines } from '../plant/answer';
import { type Field, type Names, columnOf, documentHref, nameOf, textsOf, withNames } from '../plant/fields';
import { usePlantTexts } from '../plant/texts';
import type { RecordName } from '../records/api';
import { standardLedger, stockHref } from '../stock/ledger';
import { useTexts } from './texts';

interface Hit extends RecordName {
  match: string;
  index: string;
  time: string;
  value: string;
}

/** The most hits that the node returns for one collection. */
const hitsMax = 1000;
const shortcutsShown = 8;

/** Like the node, this ignores the case and the full-width forms of Chinese input methods. */
const capitals = (text: string) => text.normalize('NFKC').toUpperCase();

/** Returns the values that a field has anywhere in a JSON text. */
function valuesOf(json: string, field: string): string[] {
  const parts = jsonItems(json) ?? jsonFields(json)?.map(([, value]) => value) ?? [];
  return [textsOf(json)[field] ?? [], ...parts.filter((part) => /^[[{]/.test(part)).map((part) => valuesOf(part, field))].flat();
}

/** The text means an item, a location, a customer or a lot if it found that master record, or if a document has it in such a field. */
function Shortcuts({ text, hits }: { text: string; hits: Hit[] }) {
  const t = useTexts();
  const identity = useIdentity();
  const { records } = usePlantTexts();
  const meant = (field: string, master?: string, code = field) => {
    const labels = new Map<string, string>();
    for (const { collection, value } of hits.filter((hit) => lookup(records, hit.collection))) {
      const { [code]: own, description, name = description, role } = textsOf(value);
      if (collection === master && own && role !== 'supplier' && role !== 'carrier') labels.set(own, name ? `${own} ${name}` : own);
      for (const same of valuesOf(value, field)) if (capitals(same) === capitals(text) && !labels.has(same)) labels.set(same, same);
    }
    return [...labels];
  };
  const stock = (field: string, found: [string, string][], label: (what: string) => string) =>
    (mayRead(identity, standardLedger) ? found.map(([code, what]) => ({ label: label(what), address: stockHref([field, code]) })) : []);
  const customers = mayRead(identity, 'orders') ? meant('customer', 'parties', 'party') : [];
  const lots = meant('lot');
  const shortcuts = [
    ...lots.map(([lot]) => ({ label: t.recall(lot), address: href(['recall'], { lot }) })),
    ...stock('lot', lots, t.stockOf),
    ...customers.map(([customer, who]) => ({ label: t.orders(who), address: href(['orders'], { customer }) })),
    ...stock('item', meant('item', 'items'), t.stockOf),
    ...stock('location', meant('location', 'locations'), t.stockIn),
  ];
  if (shortcuts.length === 0) return null;
  const buttons = shortcuts.map(({ label, address }) => <LinkButton key={address} kind="primary" href={address}>{label}</LinkButton>);
  const row = (some: typeof buttons) => <div className="row plant-shortcuts">{some}</div>;
  const rest = buttons.slice(shortcutsShown);
  return (
    <>
      {row(buttons.slice(0, shortcutsShown))}
      {rest.length > 0 && <Disclosure summary={t.moreShortcuts(rest.length)}>{row(rest)}</Disclosure>}
    </>
  );
}

function TraceVerdict({ trace: { key, status, verdict } }: { trace: Trace }) {
  const t = useTraceTexts();
  const sentence = lookup(t.verdicts, verdict.code)?.(paramsOf(verdict.params, t.separator), key) ?? verdict.text;
  return <Notice tone={status === 'blocked' || status === 'discarded' ? 'warning' : 'neutral'} title={sentence} />;
}

const isRejected = ({ match }: Hit) => match === 'rejected';
const addressOf = (hit: Hit) => (isRejected(hit) ? links.letter(hit.key) : documentHref(hit));

/** A master record has its own name, and a document is known by its customer or item. */
function summaryOf({ value }: Hit, names: Names): string | undefined {
  const { name, description, customer, supplier, item, trace } = textsOf(value);
  return name ?? description ?? trace ?? nameOf(names, 'customer', customer ?? supplier) ?? nameOf(names, 'item', item);
}

function Hits({ text, found }: { text: string; found: Loaded<Answer<Hit>> }) {
  const t = useTexts();
  const plant = usePlantTexts();
  const gapLines = useGapLines();
  const kindOf = (hit: Hit) => (isRejected(hit) ? t.rejected : lookup(plant.records, hit.collection) ?? hit.collection);
  const fields = (names: Names): Field<Hit>[] => [
    {
      title: t.record,
      text: (hit) => hit.key,
      link: addressOf,
      name: { title: t.indexes.name, text: (hit) => summaryOf(hit, names) },
      phone: 'title',
    },
    { title: t.kind, text: kindOf, phone: 'figure' },
    {
      title: t.match,
      text: ({ match, index }) => lookup(t.matches, match) ?? lookup({ ...plant.fields, ...t.indexes }, index) ?? index,
      secondary: true,
    },
    { title: t.changed, text: (hit) => formatDateTime(hit.time), date: 'local', secondary: true },
  ];
  const load = async (signal: AbortSignal) => {
    const { rows, gaps, names } = await get<Answer<Hit>>(`v1/search${query({ q: text, limit: hitsMax })}`, { signal, raw: ['value'] });
    return toCsv(rows, withNames(fields(names)), gapLines(gaps));
  };
  const more = !useRoute().query.limit && <Button small onClick={() => setQuery({ limit: hitsMax })}>{t.more}</Button>;
  const file = <Download name={`${t.title}-${text}`} load={load} />;
  return (
    <Card title={t.results} note={found.data && t.count(found.data.count)} of={found} actions={file}>
      <Load of={found}>
        {({ rows, gaps, names }) => (
          <>
            <Gaps gaps={gaps} actions={gaps.some(({ code }) => code === 'limit') && more} />
            <Table
              label={t.results}
              rows={rows}
              rowKey={(hit) => `${hit.collection}/${hit.key}`}
              columns={fields(names).map(columnOf)}
              empty={<Empty title={t.none(text)}>{t.noneAdvice}</Empty>}
            />
          </>
        )}
      </Load>
    </Card>
  );
}

function SearchForm({ text }: { text: string }) {
  const t = useTexts();
  const [draft, setDraft] = useState(text);
  return (
    <Form onSubmit={() => (draft === text ? refreshAll() : setQuery({ q: withoutSecrets(draft.trim()), limit: undefined }))}>
      <TextField label={t.number} value={draft} onChange={setDraft} />
      <Button submit>{t.title}</Button>
    </Form>
  );
}

function Results({ text }: { text: string }) {
  const t = useTexts();
  const found = useAnswer<Answer<Hit>>('v1/search', { q: text, limit: useRoute().query.limit }, ['value']);
  const mayTrace = useMayTrace();
  const trace = useAnswer<Trace>(mayTrace ? 'v1/trace/-/summary' : null, { key: text }).data;
  const limited = useIdentity().collections !== null;
  // A document that is stuck on its way in has no record yet. Its trace stays open after the repair, to show the result.
  const [stuck, setStuck] = useState(false);
  if (!stuck && found.data?.rows.every(isRejected) && found.data.count <= 1 && trace?.status === 'blocked') setStuck(true);
  if (stuck) return <TracePage number={text} />;
  const traceButton = mayTrace && <LinkButton href={links.trace(text)}>{t.trace}</LinkButton>;
  return (
    <Page title={t.title} subtitle={limited && t.limited} actions={traceButton}>
      <SearchForm text={text} />
      <Shortcuts text={text} hits={found.data?.rows ?? []} />
      {trace && trace.status !== 'done' && <TraceVerdict trace={trace} />}
      <Hits text={text} found={found} />
    </Page>
  );
}

export default function SearchPage() {
  const t = useTexts();
  const { q } = useRoute().query;
  return q ? <Results key={q} text={q} /> : <Page title={t.title}><SearchForm text="" /></Page>;
}
