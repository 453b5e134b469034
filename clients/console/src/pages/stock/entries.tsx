// The entries behind one balance.
import { useMemo, useState } from 'react';
import {
  Badge, Button, Card, Download, Empty, Load, Mono, Muted, Notice, Page, Status, Table, Time,
  compactJson, csvFromNode, href, jsonFields, jsonLabel, lookup, refreshAll, url, useApi,
} from '../../kit';
import { useUnit } from '../plant/units';
import { recordHref } from '../records/api';
import { type Authored, useAuthorColumn } from '../records/author';
import { Preview } from '../records/list';
import { type Scan, useScan } from '../records/scan';
import {
  type Balance, type BalancePage, type Filters, type Ledger, Quantity,
  apiFilters, balancesPath, useDimensionTitle, useFilters, useLedgerTitle,
} from './ledger';
import { useTexts } from './texts';

type End = Record<string, string>;

interface Entry extends Authored {
  id: string;
  revision: number;
  time: string;
  /** The effect on the selected balance. */
  change?: string;
  /** A dimension that is the same at both ends is a field of the entry itself. `data` is exact JSON text. */
  entry: Record<string, unknown> & { quantity: string; from: End; to: End; reverses?: string; data?: string };
}

/** The node lists entries by ID, so all of them must be loaded before the newest can be shown first. */
const entriesAtFirst = 5000;

/** Shows the reason and the documents of a standard stock movement in words, and any other data as JSON. */
function Data({ text }: { text: string }) {
  const fields = new Map(jsonFields(text));
  const field = (name: string) => jsonLabel(fields.get(name) ?? '""');
  const reason = lookup(useTexts().reasons, field('reason'));
  if (!reason) return <Preview wide text={compactJson(text)} />;
  const documents = ['order', 'shipment', 'receipt', 'production_order'].map(field).filter(Boolean);
  return (
    <span className="records-key">
      {reason} {documents.map((q, index) => <span key={index}><a href={href(['search'], { q })}><Mono>{q}</Mono></a> </span>)}
      <bdi>{field('note')}</bdi>
    </span>
  );
}

function EntryTable({ ledger, filters, scan }: { ledger: Ledger; filters: Filters; scan: Scan<Entry> }) {
  const t = useTexts();
  const titleOf = useDimensionTitle();
  const unit = useUnit();
  const author = useAuthorColumn();
  const rows = useMemo(() => [...scan.rows].sort((left, right) => right.revision - left.revision), [scan.rows]);
  if (rows.length === 0) return scan.searching ? null : <Empty title={t.noEntries}>{t.noEntriesAdvice}</Empty>;
  const link = (key: string) => <a className="records-key" href={recordHref({ collection: ledger.name, key })}><Mono>{key}</Mono></a>;
  const end = (position: End) => <Mono>{ledger.dimensions.flatMap((name) => lookup(position, name) ?? []).join(' · ')}</Mono>;
  const shared = (row: Entry, name: string) => lookup(row.entry, name) as string | undefined;
  const open = ledger.dimensions.filter((name) => !new Map(filters).has(name) && rows.some((row) => shared(row, name) !== undefined));
  const dimension = (name: string) => ({ title: titleOf(name), cell: (row: Entry) => <Mono>{shared(row, name)}</Mono> });
  const amount = (row: Entry) => {
    const value = row.change ?? row.entry.quantity;
    return <><Quantity signed={row.change !== undefined} value={value} /> {unit(shared(row, 'unit'), value)}</>;
  };
  const details = ({ entry: { reverses, data } }: Entry) => {
    if (reverses !== undefined) return <><Badge>{t.reverses}</Badge> {link(reverses)}</>;
    return data === undefined ? <Muted /> : <Data text={data} />;
  };
  return (
    <Table
      label={t.entries}
      rows={rows}
      pageSize={25}
      rowKey={(row) => row.id}
      columns={[
        { title: t.bases.commit, cell: (row) => <Time at={row.time} /> },
        { title: t.entry, cell: (row) => link(row.id), phone: 'title' },
        ...open.filter((name) => name !== 'unit').map(dimension),
        { title: t.from, cell: (row) => end(row.entry.from) },
        { title: t.to, cell: (row) => end(row.entry.to) },
        { title: filters.length > 0 ? t.change : t.quantity, cell: amount, numeric: true, phone: 'figure' },
        { title: t.details, cell: details },
        author,
      ]}
    />
  );
}

export function Figure({ filters, balances }: { filters: Filters; balances: Balance[] }) {
  const t = useTexts();
  const titleOf = useDimensionTitle();
  const unit = useUnit();
  return (
    <dl className="stock-position">
      {filters.map(([name, value]) => <div key={name}><dt>{titleOf(name)}</dt><dd><Mono>{value}</Mono></dd></div>)}
      <div>
        <dt>{t.balance}</dt>
        {balances.map((row, index) => <dd key={index}><Quantity value={row.quantity} /> {unit(row.unit, row.quantity)}</dd>)}
        {balances.length === 0 && <dd><Quantity value="0" /></dd>}
      </div>
    </dl>
  );
}

function Position({ ledger, filters }: { ledger: Ledger; filters: Filters }) {
  // Quantities in different units are never added.
  const by = ledger.dimensions.filter((name) => name === 'unit' || new Map(filters).has(name));
  const total = useApi<BalancePage>(balancesPath(ledger, filters, by, { limit: 1000 }), { every: 0, local: true });
  return <Card><Load of={total}>{({ balances }) => <Figure filters={filters} balances={balances} />}</Load></Card>;
}

export function Entries({ ledger }: { ledger: Ledger }) {
  const t = useTexts();
  const filters = useFilters(ledger);
  const [wanted, setWanted] = useState(entriesAtFirst);
  const options = { field: 'entries', parameters: { ...apiFilters(filters), authors: true }, wanted, raw: ['data'] };
  const path = url`v1/collections/${ledger.name}/entries`;
  const entries = useScan<Entry>(path, options);
  const file = <Download name={`${ledger.name}-${t.entries}`} load={(signal) => csvFromNode(path, options.parameters, signal)} />;
  const more = <Button small onClick={() => setWanted(4 * wanted)}>{t.loadMore}</Button>;
  const crumbs = [
    { label: t.title, href: href(['stock']) },
    { label: useLedgerTitle()(ledger.name), href: href(['stock', ledger.name]) },
  ];
  return (
    <Page title={t.entriesBehind} crumbs={crumbs} actions={<Button onClick={refreshAll}>{t.refresh}</Button>}>
      {filters.length > 0 && <Position ledger={ledger} filters={filters} />}
      <Card title={t.entries} note={entries.data && t.newestFirst(entries.data.rows.length)} of={entries} actions={file}>
        <Load of={entries}>
          {(scan) => (
            <>
              {scan.searching && <Status tone="busy">{t.searching}</Status>}
              {!scan.searching && scan.next !== null && <Notice tone="warning" title={t.partial} actions={more}>{t.partialAdvice}</Notice>}
              <EntryTable ledger={ledger} filters={filters} scan={scan} />
            </>
          )}
        </Load>
      </Card>
    </Page>
  );
}
