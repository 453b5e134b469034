// The entries behind a figure of the past. The node says which entries count, and from when.
import { Card, Download, Empty, Load, Page, Table, formatDateTime, href, lookup, toCsv, useRoute } from '../../kit';
import { type Answer, Gaps, useAnswer, useGapLines } from '../plant/answer';
import { type Field, columnOf, filled } from '../plant/fields';
import { useUnit } from '../plant/units';
import { recordHref } from '../records/api';
import { Figure } from './entries';
import { type Balance, type Ledger, Quantity, apiFilters, useDimensionTitle, useFilters, useLedgerTitle } from './ledger';
import { useMoment, useMomentColumns } from './moment';
import { useTexts } from './texts';

interface Entry extends Record<'id' | 'time' | 'posted' | 'reason' | 'change', string> {
  position: Record<string, string>;
}

interface PastStock extends Answer<Balance> {
  entries: Entry[];
}

function EntryList({ ledger, stock }: { ledger: Ledger; stock: PastStock }) {
  const t = useTexts();
  const titleOf = useDimensionTitle();
  const unit = useUnit();
  const gapLines = useGapLines();
  const moment = useMomentColumns();
  const filters = useFilters(ledger);
  // The node also counts the locations inside the chosen one, but they have figures of their own.
  const isOwn = (position: Record<string, string>) => filters.every(([name, value]) => (lookup(position, name) ?? value) === value);
  const rows = stock.entries.filter(({ position }) => isOwn(position)).sort((left, right) => right.time.localeCompare(left.time));
  const open = ledger.dimensions.filter((name) => name !== 'unit' && !new Map(filters).has(name));
  const fields: Field<Entry>[] = [
    { title: t.countsFrom, text: (row) => formatDateTime(row.time), date: 'local' },
    { title: t.entry, text: (row) => row.id, link: ({ id }) => recordHref({ collection: ledger.name, key: id }), phone: 'title' },
    ...open.map((name) => ({ title: titleOf(name), text: (row: Entry) => lookup(row.position, name) })),
    { title: t.change, text: (row) => row.change, cell: (row) => <Quantity signed value={row.change} />, numeric: true, phone: 'figure' },
    { title: titleOf('unit'), text: (row) => unit(row.position.unit, row.change), phone: 'figure' },
    { title: t.details, text: ({ reason }) => lookup(t.reasons, reason) ?? reason },
    { title: t.bases.commit, text: (row) => formatDateTime(row.posted), date: 'local' },
  ];
  const load = () => toCsv(rows, [...fields, ...moment], gapLines(stock.gaps));
  const file = <Download name={`${ledger.name}-${t.entries}`} load={load} />;
  const columns = filled(fields, rows).map(columnOf);
  const empty = <Empty title={t.noEntries} />;
  return (
    <>
      <Gaps gaps={stock.gaps} />
      <Card><Figure filters={filters} balances={stock.rows.filter(isOwn)} /></Card>
      <Card title={t.entries} note={t.newestFirst(rows.length)} actions={file}>
        <Table label={t.entries} rows={rows} pageSize={25} rowKey={(_, index) => index} columns={columns} empty={empty} />
      </Card>
    </>
  );
}

export function PastEntries({ ledger }: { ledger: Ledger }) {
  const t = useTexts();
  const moment = useMoment();
  const { units } = useRoute().query;
  const filters = useFilters(ledger);
  const stock = useAnswer<PastStock>('v1/stock', { ledger: ledger.name, ...apiFilters(filters), ...moment, units, entries: true });
  const crumbs = [
    { label: t.title, href: href(['stock']) },
    { label: useLedgerTitle()(ledger.name), href: href(['stock', ledger.name], moment) },
  ];
  const subtitle = useMomentColumns().map(({ title, text }) => `${title}: ${text()}`).join(' · ');
  return (
    <Page title={t.entriesBehind} subtitle={subtitle} crumbs={crumbs}>
      <Load of={stock}>{(data) => <EntryList ledger={ledger} stock={data} />}</Load>
    </Page>
  );
}
