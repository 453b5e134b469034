// #/orders/<key>: one sales order with its lines and shipments. Quantities come from the answer, and the rest from the record.
import type { ReactNode } from 'react';
import {
  Card, Empty, Facts, Failure, Grid, LinkButton, Load, Mono, Notice, Page, Table,
  formatDateTime, href, jsonItems, jsonFields, lookup, mayRead, useApi, useIdentity, useMayTrace,
} from '../../kit';
import { links } from '../integration/api';
import { Gaps, useAnswer } from '../plant/answer';
import {
  type Field, ItemAmount, type Names, columnOf, filled, isZero, nameOf, quantityField, textsOf, useStandardFields,
} from '../plant/fields';
import { usePlantTexts } from '../plant/texts';
import { useUnit } from '../plant/units';
import { type History, recordPath } from '../records/api';
import { Quantity, standardLedger } from '../stock/ledger';
import { DueDate, type Line, type Move, type Order, OrderProgress, type Orders, type Shipment, amounts, today } from './order';
import { useTexts } from './texts';

interface Props {
  order: Order;
  names: Names;
  /** The record's JSON text. */
  stored: string;
}

function Head({ order, names, stored }: Props) {
  const t = useTexts();
  const { named, status } = useStandardFields();
  const { total, currency = '', note, ship_from: from, ship_to: to } = textsOf(stored);
  const customer = columnOf<Order>({ ...named('customer', names), link: (row) => href(['orders'], { customer: row.customer }) });
  const facts = (...items: [ReactNode, ReactNode][]) => <Facts items={items.filter(([, value]) => value)} />;
  return (
    <Card>
      <Grid columns={2}>
        {facts(
          [customer.title, customer.cell(order)],
          [t.reference, order.customer_reference],
          [t.original, order.copy_of && <a href={href(['orders', order.copy_of])}><Mono>{order.copy_of}</Mono></a>],
          [t.shipFrom, from],
          [t.shipTo, to],
          [t.total, total && `${total} ${currency}`],
          [t.note, note && <bdi className="plant-note">{note}</bdi>],
        )}
        {facts(
          [t.ordered, order.ordered],
          [t.requested, order.requested !== order.due && order.requested],
          [t.due, order.due && <DueDate order={order} />],
          [t.status, status.text(order)],
          [t.progress, <OrderProgress order={order} />],
        )}
      </Grid>
    </Card>
  );
}

function Lines({ order, names, stored }: Props) {
  type Row = Line & Partial<Record<'description' | 'requested' | 'price' | 'amount' | 'extension', string>>;
  const t = useTexts();
  const { named, unit } = useStandardFields();
  const written = (jsonItems(new Map(jsonFields(stored)).get('lines') ?? '[]') ?? []).map(textsOf);
  // The record may have changed between the two requests.
  const rows = order.lines.map((line, index): Row => ({ ...(written[index]?.item === line.item && written[index]), ...line }));
  const progress = amounts.slice(1).filter((amount) => amount !== 'cancelled' || rows.some((row) => !isZero(row.cancelled)));
  const name = { title: '', text: (row: Row) => row.description || nameOf(names, 'item', row.item) };
  const fields: Field<Row>[] = [
    { title: t.line, text: (row) => row.line, secondary: true },
    { ...named('item', names), name, link: ({ item }) => href(['search'], { q: item }), phone: 'title' },
    { ...quantityField(t.amounts.quantity, 'quantity'), phone: 'figure' },
    { ...unit, phone: 'figure' },
    ...progress.map((amount) => quantityField(t.amounts[amount], amount)),
    { title: t.shippedByErp, text: (row) => textsOf(row.extension ?? '{}').shipped, numeric: true },
    { title: t.requested, text: (row) => row.requested },
    { title: t.price, text: (row) => row.price, numeric: true },
    { title: t.amount, text: (row) => row.amount, numeric: true },
  ];
  return (
    <Card title={t.orderLines}>
      <Table label={t.orderLines} rows={rows} rowKey={(_, index) => index} columns={filled(fields, rows).map(columnOf)} />
    </Card>
  );
}

function Shipments({ order: { shipments: rows = [] }, names }: Props) {
  const t = useTexts();
  const word = useUnit();
  const goods = ({ lines }: Shipment) => lines?.map(({ item, quantity, unit }, index) => (
    <ItemAmount key={index} item={item} names={names}><Quantity value={quantity || '?'} /> {word(unit, quantity)}</ItemAmount>
  ));
  const titles = usePlantTexts().fields;
  const fields: Field<Shipment>[] = [
    { title: titles.shipment, text: (row) => row.shipment || row.key, link: ({ key }) => links.record('shipments', key), phone: 'title' },
    { ...useStandardFields().status, phone: 'figure' },
    { title: titles.shipped_at, text: (row) => formatDateTime(row.shipped_at) },
    { title: t.tracking, text: (row) => row.tracking },
    { title: titles.quantity, text: (row) => row.lines?.length, cell: goods, phone: 'line' },
  ];
  const empty = <Empty title={t.noShipments} />;
  return (
    <Card title={t.shipments}>
      <Table label={t.shipments} rows={rows} rowKey={(row) => row.key} columns={filled(fields, rows).map(columnOf)} empty={empty} />
    </Card>
  );
}

function Moves({ order: { moves: rows = [] }, names }: Props) {
  const t = useTexts();
  const titles = usePlantTexts().fields;
  const { named, unit } = useStandardFields();
  if (rows.length === 0) return null;
  const change = (row: Move) => <Quantity signed value={row.quantity} />;
  const fields: Field<Move>[] = [
    { title: t.move, text: (row) => row.key, link: ({ key }) => links.record(standardLedger, key), phone: 'title' },
    { title: t.moveKind, text: ({ kind }) => lookup(t.moveKinds, kind) ?? kind },
    named('item', names),
    { title: t.amounts.shipped, text: (row) => row.quantity, cell: change, numeric: true, phone: 'figure' },
    { ...unit, phone: 'figure' },
    { title: titles.shipment, text: (row) => row.shipment },
    { title: t.moveTime, text: (row) => row.time && formatDateTime(row.time) },
  ];
  return (
    <Card title={t.moves} note={t.movesNote}>
      <Table label={t.moves} rows={rows} rowKey={(row) => row.key} columns={filled(fields, rows).map(columnOf)} />
    </Card>
  );
}

function Content(props: Props) {
  const t = useTexts();
  const seesShipments = mayRead(useIdentity(), 'shipments');
  const { counted_as: copy } = props.order;
  return (
    <>
      {copy && <Notice tone="neutral" actions={<LinkButton small href={href(['orders', copy])}>{copy}</LinkButton>}>{t.countedAs}</Notice>}
      <Head {...props} />
      <Lines {...props} />
      {seesShipments && <Shipments {...props} />}
      <Moves {...props} />
    </>
  );
}

export function OrderDocument({ orderKey: key }: { orderKey: string }) {
  const t = useTexts();
  const mayTrace = useMayTrace();
  const answer = useAnswer<Orders>('v1/orders', { key, today: today() });
  const path = recordPath({ collection: 'orders', key }, '/history', { limit: 1 });
  const record = useApi<History>(path, { raw: ['value'], local: true, every: 0 });
  const stored = record.data?.versions[0]?.value ?? '{}';
  const order = answer.data?.rows[0];
  const number = order?.order || key;
  const actions = (
    <>
      {mayTrace && <LinkButton href={links.trace(number)}>{t.trace}</LinkButton>}
      <LinkButton href={links.record('orders', key)}>{t.record}</LinkButton>
    </>
  );
  return (
    <Page title={t.document(number)} crumbs={[{ label: t.title, href: href(['orders']) }]} actions={actions}>
      <Load of={answer}>
        {({ gaps, names }) => (
          <>
            <Gaps gaps={gaps} />
            {order && record.error && <Failure error={record.error} retry={record.refresh} />}
            {order ? <Content order={order} names={names} stored={stored} /> : <Card><Empty title={t.noOrder} /></Card>}
          </>
        )}
      </Load>
    </Page>
  );
}
