// Orders with their progress: as a table, and as a file with one row for each order line.
import type { ReactNode } from 'react';
import { ApiError, Disclosure, Download, type Parameters, Table, csvFromNode, get, href, lookup, query, toCsv, useRoute } from '../../kit';
import { useGapLines } from '../plant/answer';
import { type Field, ItemAmount, type Names, columnOf, filled, isZero, quantityField, useStandardFields, withNames } from '../plant/fields';
import { usePlantTexts } from '../plant/texts';
import { useUnit } from '../plant/units';
import { DueDate, type Line, type Order, OrderProgress, type Orders, amounts } from './order';
import { useTexts } from './texts';

const linesShown = 3;

function Lines({ lines, names }: { lines: Line[]; names: Names }) {
  const t = useTexts();
  const word = useUnit();
  const all = lines.map(({ item, shipped, quantity, unit, cancelled }, index) => (
    <ItemAmount key={index} item={item} names={names}>
      <strong>{shipped || '?'}</strong> / {quantity} {word(unit, quantity)}
      {!isZero(cancelled) && <div className="muted">{t.cancelled(cancelled)}</div>}
    </ItemAmount>
  ));
  const rest = all.slice(linesShown);
  return <>{all.slice(0, linesShown)}{rest.length > 0 && <Disclosure summary={t.moreLines(rest.length)}><div>{rest}</div></Disclosure>}</>;
}

export function OrderTable({ orders: { rows, names }, empty }: { orders: Orders; empty: ReactNode }) {
  const t = useTexts();
  const current = useRoute().query;
  const ofCustomer = ({ customer }: Order) => href(['orders'], { ...current, customer, after: '' });
  const fields: Field<Order>[] = [
    {
      title: usePlantTexts().fields.order,
      text: (row) => row.order || row.key,
      link: ({ key }) => href(['orders', key]),
      name: { title: t.reference, text: (row) => row.customer_reference },
      phone: 'title',
    },
    { ...useStandardFields().named('customer', names), link: ofCustomer, phone: 'line' },
    { title: t.ordered, text: (row) => row.ordered, secondary: true },
    { title: t.due, text: (row) => row.due, cell: (row) => <DueDate order={row} /> },
    { title: t.progress, text: (row) => row.progress, cell: (row) => <OrderProgress order={row} />, phone: 'figure' },
    { title: t.lines, text: (row) => row.lines.length, cell: (row) => <Lines lines={row.lines} names={names} />, phone: 'line' },
  ];
  return <Table label={t.title} rows={rows} rowKey={(row) => row.key} empty={empty} columns={filled(fields, rows).map(columnOf)} />;
}

export function OrderDownload({ name, parameters }: { name: string; parameters: Parameters }) {
  type Row = Order & Partial<Line>;
  const t = useTexts();
  const { fields } = usePlantTexts();
  const { named, status, unit } = useStandardFields();
  const gapLines = useGapLines();
  const lateness = ({ progress }: Row) => (progress === 'unknown' ? t.mayBeLate : t.yes);
  const columns = (names: Names) => withNames<Row>([
    { title: fields.order, text: (row) => row.order || row.key },
    named('customer', names),
    { title: t.reference, text: (row) => row.customer_reference },
    { title: t.ordered, text: (row) => row.ordered, date: true },
    { title: t.requested, text: (row) => row.requested, date: true },
    { title: t.progress, text: ({ progress }) => lookup(t.views, progress) ?? progress },
    { ...status, title: t.status },
    { title: t.line, text: (row) => row.line },
    named('item', names),
    ...amounts.map((amount) => quantityField(t.amounts[amount], amount)),
    unit,
    { title: t.due, text: (row) => row.due, date: true },
    { title: t.views.overdue, text: (row) => (row.overdue ? lateness(row) : '') },
  ]);
  const load = async (signal: AbortSignal) => {
    try {
      const { rows, gaps, names } = await get<Orders>(`v1/orders${query(parameters)}`, { signal });
      const lines = rows.flatMap((order): Row[] => (order.lines.length > 0 ? order.lines.map((line) => ({ ...order, ...line })) : [order]));
      return toCsv(lines, columns(names), gapLines(gaps));
    } catch (error) {
      // The node's own file is not translated, but it is much smaller than the same answer as JSON.
      if (error instanceof ApiError && error.code === 'too_large') return csvFromNode('v1/orders', { ...parameters, names: true }, signal);
      throw error;
    }
  };
  return <Download name={name} load={load} />;
}
