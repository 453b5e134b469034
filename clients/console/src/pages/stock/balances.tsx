// The balances of a ledger, filtered and grouped by any of its dimensions.
import { useEffect, useState } from 'react';
import {
  Button, Card, CheckField, type Column, Empty, Form, LinkButton, Load, Mono, Notice, Pager, Status, Table, TextField,
  href, navigate, url, usePaging, useRoute,
} from '../../kit';
import { useScan } from '../records/scan';
import { type Balance, type Filters, type Ledger, Quantity, addressFilters, apiFilters, isZero, useFilters, valueOf } from './ledger';
import { useTexts } from './texts';

const pageSize = 50;

interface Selection {
  ledger: Ledger;
  filters: Filters;
  /** The dimensions that get a column. The balances are summed over the others. */
  by: string[];
}

function addressOf({ ledger, filters, by }: Selection): string {
  return href(['stock', ledger.name], { ...addressFilters(filters), by: by.length < ledger.dimensions.length ? by.join() : undefined });
}

const withFilter = (filters: Filters, dimension: string, value: string): Filters => [
  ...filters.filter(([name]) => name !== dimension),
  [dimension, value],
];

function FilterForm(selection: Selection) {
  const t = useTexts();
  const { ledger, filters, by } = selection;
  const [draft, setDraft] = useState(filters);
  useEffect(() => setDraft(filters), [filters]);
  const apply = (change: Partial<Selection>) => navigate(addressOf({ ...selection, filters: draft, ...change }));
  const group = (dimension: string, kept: boolean) => {
    const wanted = ledger.dimensions.filter((name) => (name === dimension ? kept : by.includes(name)));
    apply({ by: wanted });
  };
  return (
    <div className="stock-controls">
      <Form onSubmit={() => apply({})}>
        {ledger.dimensions.map((name) => (
          <TextField
            key={name}
            label={name}
            placeholder={t.any}
            value={new Map(draft).get(name) ?? ''}
            onChange={(value) => setDraft(withFilter(draft, name, value))}
          />
        ))}
        <Button submit>{t.filter}</Button>
        {filters.length > 0 && <Button onClick={() => apply({ filters: [] })}>{t.clear}</Button>}
      </Form>
      <div className="row" role="group" aria-label={t.groupBy}>
        <span className="muted">{t.groupBy}</span>
        {ledger.dimensions.map((name) => (
          <CheckField key={name} label={name} checked={by.includes(name)} onChange={(kept) => group(name, kept)} />
        ))}
      </div>
    </div>
  );
}

function BalanceTable({ balances, ...selection }: Selection & { balances: Balance[] }) {
  const t = useTexts();
  const { ledger, filters, by } = selection;
  const positionOf = (row: Balance) => by.reduce((all, name) => withFilter(all, name, valueOf(row, name)), filters);
  const dimension = (name: string): Column<Balance> => ({
    title: name,
    cell: (row) => {
      const narrowed = addressOf({ ...selection, filters: withFilter(filters, name, valueOf(row, name)) });
      return <a className="stock-value" href={narrowed} title={t.showOnly}><Mono>{valueOf(row, name)}</Mono></a>;
    },
  });
  const entries = (row: Balance) => href(['stock', ledger.name, 'entries'], addressFilters(positionOf(row)));
  return (
    <Table
      label={t.balances}
      rows={balances}
      rowKey={(row) => by.map((name) => valueOf(row, name)).join('\0')}
      empty={filters.length > 0 ? <Empty title={t.noMatch}>{t.noMatchAdvice}</Empty> : <Empty title={t.noStock}>{t.noStockAdvice}</Empty>}
      columns={[
        ...by.map(dimension),
        { title: t.balance, cell: (row) => <Quantity value={row.quantity} />, numeric: true },
        { title: '', cell: (row) => <LinkButton small href={entries(row)}>{t.entries}</LinkButton> },
      ]}
    />
  );
}

export function Balances({ ledger }: { ledger: Ledger }) {
  const t = useTexts();
  const filters = useFilters(ledger);
  const paging = usePaging();
  const wanted = useRoute().query.by?.split(',') ?? [];
  const kept = ledger.dimensions.filter((name) => wanted.includes(name));
  const selection = { ledger, filters, by: kept.length > 0 ? kept : ledger.dimensions };
  const summed = ledger.dimensions.filter((name) => !selection.by.includes(name) && !new Map(filters).has(name));
  const parameters = { ...apiFilters(filters), by: kept.join() };
  const options = { field: 'balances', parameters, wanted: pageSize, after: paging.after, every: 10_000 };
  const page = useScan<Balance>(url`v1/collections/${ledger.name}/balances`, options);
  return (
    <Card title={t.balances} note={<a href={href(['records', ledger.name])}>{t.ledgerSize(ledger.name, ledger.entries)}</a>} of={page}>
      <FilterForm {...selection} />
      <Load of={page}>
        {({ rows: balances, next, searching }) => (
          <>
            {balances.length > 0 && balances.every((row) => isZero(row.quantity)) && (
              <Notice tone="neutral" title={t.allZero}>{t.allZeroAdvice}</Notice>
            )}
            {(balances.length > 0 || !searching) && <BalanceTable {...selection} balances={balances} />}
            {searching ? <Status tone="busy">{t.searching}</Status> : <Pager paging={paging} next={next} />}
            {balances.length > 0 && <p className="muted">{summed.length > 0 && t.summedOver(summed)}{t.signs}</p>}
          </>
        )}
      </Load>
    </Card>
  );
}
