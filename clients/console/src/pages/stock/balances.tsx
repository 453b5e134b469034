// The balances of a ledger that has other dimensions than items and locations.
import { Card, Download, Empty, FoldedFilters, Load, Pager, Status, Table, csvFromNode, href, url, usePaging } from '../../kit';
import { columnOf } from '../plant/fields';
import { useScan } from '../records/scan';
import { type Balance, type Ledger, Quantity, apiFilters, valueOf } from './ledger';
import { EntriesButton, type Selection, SelectionForm, useDimensionField, useDraft, useSelection } from './selection';
import { useTexts } from './texts';

const pageSize = 50;

function BalanceTable({ balances, selection }: { balances: Balance[]; selection: Selection }) {
  const t = useTexts();
  const dimension = useDimensionField(selection);
  const { filters, by } = selection;
  return (
    <Table
      label={t.balances}
      rows={balances}
      rowKey={(row) => by.map((name) => valueOf(row, name)).join('\0')}
      empty={filters.length > 0 ? <Empty title={t.noMatch}>{t.noMatchAdvice}</Empty> : <Empty title={t.noStock}>{t.noStockAdvice}</Empty>}
      columns={[
        ...by.map(dimension).map(columnOf),
        { title: t.balance, cell: (row) => <Quantity value={row.quantity} />, numeric: true, phone: 'figure' },
        { title: '', cell: (row) => <EntriesButton selection={selection} row={row} /> },
      ]}
    />
  );
}

export function Balances({ ledger }: { ledger: Ledger }) {
  const t = useTexts();
  const paging = usePaging();
  const selection = useSelection(ledger, ledger.dimensions);
  const { filters, by } = selection;
  const form = useDraft(selection);
  const path = url`v1/collections/${ledger.name}/balances`;
  const parameters = { ...apiFilters(filters), by: by.length < ledger.dimensions.length ? by.join() : undefined };
  const page = useScan<Balance>(path, { field: 'balances', parameters, wanted: pageSize, after: paging.after, every: 10_000 });
  return (
    <Card
      title={t.balances}
      note={<a href={href(['records', ledger.name])}>{t.ledgerSize(ledger.name, ledger.entries)}</a>}
      of={page}
      actions={<Download name={`${ledger.name}-${t.balances}`} load={(signal) => csvFromNode(path, parameters, signal)} />}
    >
      <FoldedFilters chosen={filters.map(([, value]) => value)}>
        <SelectionForm selection={selection} form={form} dimensions={ledger.dimensions} />
      </FoldedFilters>
      <Load of={page}>
        {({ rows: balances, next, searching }) => (
          <>
            {(balances.length > 0 || !searching) && <BalanceTable selection={selection} balances={balances} />}
            {searching ? <Status tone="busy">{t.searching}</Status> : <Pager paging={paging} next={next} />}
          </>
        )}
      </Load>
    </Card>
  );
}
