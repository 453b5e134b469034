// The lists of a recall. Each has its own download.
import type { ReactNode } from 'react';
import { Badge, Card, type CsvColumn, Download, Empty, Table, formatDateTime, href, lookup, mayRead, toCsv, useIdentity } from '../../kit';
import { useGapLines } from '../plant/answer';
import { type Field, ItemAmount, columnOf, filled, isZero, quantityField, useStandardFields, withNames } from '../plant/fields';
import { usePlantTexts } from '../plant/texts';
import { useUnit } from '../plant/units';
import { recordHref } from '../records/api';
import { Quantity, standardLedger, stockHref } from '../stock/ledger';
import {
  type Customer, type Goods, type Line, type Movement, type Position, type Props, type Receipt, type Remainder, type Return, type Total,
  allCustomers, lotKey, places,
} from './answer';
import { useDoubtField } from './doubts';
import { useTexts } from './texts';

interface ListProps<T> extends Props {
  title: string;
  note?: string;
  rows: T[];
  fields: Field<T>[];
  /** Without it, an empty list is left out. */
  empty?: ReactNode;
  /** The content of a file that differs from the table. */
  file?: { rows: T[]; fields: Field<T>[] };
}

function List<T>({ lot, recall, at, title, note, rows, fields, empty, file = { rows, fields } }: ListProps<T>) {
  const t = useTexts();
  const missing = useGapLines()(recall.gaps);
  if (rows.length === 0 && !empty) return null;
  const question: CsvColumn<T>[] = [
    { title: t.recalledLot, text: () => lot },
    { title: t.recalledItem, text: () => recall.requested?.map(({ item }) => item).join(', ') },
    { title: t.answeredAt, text: () => formatDateTime(at), date: 'local' },
  ];
  const load = () => toCsv(file.rows, [...withNames(file.fields), ...question], missing);
  const columns = filled(fields, rows).map(columnOf);
  return (
    <Card title={title} note={note} actions={<Download name={`${lot}-${title}`} load={load} />}>
      <Table label={title} rows={rows} pageSize={10} rowKey={(_, index) => index} columns={columns} empty={empty} />
    </Card>
  );
}

const search = (q?: string) => href(['search'], { q });
const stockOf = ({ item = '', lot = '' }: Total) => stockHref(['item', item], ['lot', lot]);

function useFields(recall: Props['recall']) {
  const { names } = recall;
  const doubt = useDoubtField(recall);
  const titles = usePlantTexts().fields;
  const { named, unit, status } = useStandardFields();
  const seesOrders = mayRead(useIdentity(), 'orders');
  const ordersOf = ({ customer }: { customer: string }) => (seesOrders ? href(['orders'], { customer, view: 'all' }) : undefined);
  const amount: Field<Goods>[] = [{ ...quantityField(titles.quantity, 'quantity'), phone: 'figure' }, { ...unit, phone: 'figure' }];
  const lot: Field<Total> = { title: titles.lot, text: (row) => row.lot };
  const order: Field<Movement> = { title: titles.order, text: (row) => row.order, link: (row) => search(row.order) };
  const customer = { ...named('customer', names), link: ordersOf };
  return { titles, amount, unit, status, lot, order, customer, doubt, item: named('item', names), location: named('location', names) };
}

export function Customers(props: Props) {
  const t = useTexts();
  const word = useUnit();
  const { customers, names, gaps } = props.recall;
  const { customer, item, unit, doubt } = useFields(props.recall);
  const received = ({ totals }: Customer) => totals?.map(({ item: code = '', shipped = '', returned = '', unit: unitCode }, index) => (
    <ItemAmount key={index} item={code} names={names}>
      <Quantity value={shipped || '?'} /> {word(unitCode, shipped)}
      {!isZero(returned) && <div className="muted"> {t.ofWhichReturned(returned)}</div>}
    </ItemAmount>
  ));
  const count: Field<Customer> = { title: t.shipmentCount, text: (row) => row.shipments, numeric: true };
  const rows = allCustomers(props.recall);
  const known = columnOf<Customer>({ ...customer, name: undefined }).cell;
  const who: Field<Customer> = {
    ...customer,
    text: (row) => row.customer || t.unknownCustomer,
    cell: (row) => (row.customer ? known(row) : <Badge tone="warning">{t.unknownCustomer}</Badge>),
    phone: 'title',
  };
  const goods: Field<Customer> = { title: t.received, text: (row) => row.totals?.length, cell: received, phone: 'line' };
  const fields = [who, goods, count, doubt];
  const file = {
    rows: rows.flatMap((row) => (row.totals?.length ? row.totals : [{}]).map((total) => ({ ...row, ...total }))),
    fields: [who, count, item, ...places.slice(0, 2).map((place) => quantityField(t.places[place], place)), unit, doubt],
  };
  const empty = <Empty title={gaps.length > 0 ? t.noneFound : t.notShipped} />;
  const note = t.count(customers.length);
  return <List<Customer & Total> {...props} title={t.customers} note={note} rows={rows} fields={fields} file={file} empty={empty} />;
}

export function Totals(props: Props) {
  const t = useTexts();
  const { lots, totals = [], links } = props.recall;
  const { lot, item, unit, doubt } = useFields(props.recall);
  const seesStock = mayRead(useIdentity(), standardLedger);
  const counted = new Set(totals.map((total) => total.lot));
  const reached = [...props.recall.requested ?? [], ...links ?? []];
  const uncounted = (name: string): Total => ({ lot: name, item: reached.find((one) => one.lot === name)?.item });
  const rows: Total[] = [...totals, ...lots.filter((name) => !counted.has(name)).map(uncounted)];
  const firstLinks = new Map(links?.map((link) => [lotKey(link), link] as const).reverse());
  const isRequested = (row: Total) => props.recall.requested?.some((one) => lotKey(one) === lotKey(row)) ?? row.lot === props.lot;
  const originOf = (row: Total) => {
    const link = firstLinks.get(lotKey(row));
    return (link?.via === 'relabel' ? t.relabeledFrom : t.madeFrom)(link?.from_lot ?? props.lot);
  };
  const origin = { title: t.origin, text: (row: Total) => (isRequested(row) ? '' : originOf(row)) };
  const fields: Field<Total>[] = [
    { ...lot, name: origin, link: (row) => (seesStock ? stockOf(row) : search(row.lot)), phone: 'title' },
    { ...item, phone: 'line' },
    // Only the ledger knows the other places, and a zero would claim that nothing is there.
    ...places.filter((place) => seesStock || place === 'shipped').map((place) => quantityField(t.places[place], place)),
    { ...unit, phone: 'figure' },
    doubt,
  ];
  return <List {...props} title={t.totals} rows={rows} fields={fields} />;
}

export function Stock(props: Props) {
  const t = useTexts();
  const { lot, item, amount, location } = useFields(props.recall);
  const fields: Field<Position>[] = [
    { ...lot, link: stockOf, phone: 'title' },
    { ...item, phone: 'line' },
    { title: t.place, text: (row) => t.places[row.place] },
    location,
    { title: t.productionOrder, text: (row) => row.production_order, link: (row) => search(row.production_order) },
    ...amount,
  ];
  const { stock = [], totals = [] } = props.recall;
  const isCounted = totals.some((total) => total.on_hand !== undefined);
  return <List {...props} title={t.stock} rows={stock} fields={fields} empty={<Empty title={isCounted ? t.noStock : t.unknownStock} />} />;
}

export function Receipts(props: Props) {
  const t = useTexts();
  const { status, item, unit, titles } = useFields(props.recall);
  const fields: Field<Receipt>[] = [
    { title: t.document, text: (row) => row.receipt, link: ({ key }) => recordHref({ collection: 'receipts', key }), phone: 'title' },
    { title: t.supplier, text: (row) => row.supplier },
    item,
    { ...quantityField(titles.quantity, 'received'), phone: 'figure' },
    { ...unit, phone: 'figure' },
    status,
    { title: t.receivedAt, text: (row) => row.received_at && formatDateTime(row.received_at), date: 'local' },
  ];
  return <List {...props} title={t.receipts} rows={props.recall.receipts ?? []} fields={fields} />;
}

export function Remainders(props: Props) {
  const t = useTexts();
  const { lot, item, amount } = useFields(props.recall);
  const fields: Field<Remainder>[] = [
    { ...lot, phone: 'title' },
    { ...item, phone: 'line' },
    ...amount,
    { title: t.missing, text: ({ code }) => lookup(t.remainderCodes, code) ?? code },
    { title: t.document, text: (row) => row.document, link: (row) => search(row.document) },
  ];
  return <List {...props} title={t.remainders} rows={props.recall.remainders ?? []} fields={fields} />;
}

export function Shipments(props: Props) {
  const t = useTexts();
  const { rows } = props.recall;
  const { titles, customer, amount, status, item, lot, order, doubt } = useFields(props.recall);
  const fields: Field<Line>[] = [
    { title: titles.shipment, text: (row) => row.shipment || row.key, link: (row) => recordHref(row), phone: 'title' },
    customer, ...amount, status, item, lot, order,
    { title: titles.shipped_at, text: (row) => formatDateTime(row.shipped_at), date: 'local' },
    doubt,
  ];
  return <List {...props} title={t.shipments} note={t.lines(rows.length)} rows={rows} fields={fields} />;
}

export function Returns(props: Props) {
  const t = useTexts();
  const { titles, customer, amount, item, lot, order, doubt } = useFields(props.recall);
  const fields: Field<Return>[] = [
    { title: t.document, text: (row) => row.key, link: ({ key }) => recordHref({ collection: standardLedger, key }), phone: 'title' },
    customer, ...amount, item, lot,
    { title: titles.shipment, text: (row) => row.shipment, link: (row) => search(row.shipment) },
    order,
    { title: t.returnedAt, text: (row) => formatDateTime(row.time), date: 'local' },
    doubt,
  ];
  return <List {...props} title={t.returns} rows={props.recall.returns ?? []} fields={fields} />;
}
