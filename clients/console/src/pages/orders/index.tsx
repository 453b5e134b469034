// #/orders: sales orders, filtered and counted by their progress.
import { useEffect, useMemo, useState } from 'react';
import {
  Button, Card, Empty, Failure, FoldedFilters, Form, Load, Page, Pager, SelectField, Tabs, TextField,
  href, lookup, query, refreshAll, setQuery, usePaging, useRoute,
} from '../../kit';
import { Gaps, SearchInstead, useAnswer } from '../plant/answer';
import { usePlantTexts } from '../plant/texts';
import { OrderDocument } from './document';
import { type Orders, today } from './order';
import { OrderDownload, OrderTable } from './table';
import { useTexts } from './texts';

const pageSize = 50;
const noFilters = { customer: '', item: '', status: '', from: '', to: '' };
const statuses = ['draft', 'confirmed', 'released', 'partial', 'closed', 'cancelled', 'exception'] as const;
/** The other views appear only when they have orders. */
const mainViews = ['open', 'overdue', 'unshipped', 'partial', 'shipped', 'all'];
const withUnknown = ['open', 'overdue', 'unknown', 'all'];
const openViews = ['open', 'overdue', 'unshipped', 'partial', 'unknown'];
/** The other views select one progress. */
const viewParameters = { open: { open: true }, overdue: { overdue: true }, all: {} };

type Filters = typeof noFilters;

function useFilters(): Filters {
  const { customer = '', item = '', status = '', from = '', to = '' } = useRoute().query;
  return useMemo(() => ({ customer, item, status, from, to }), [customer, item, status, from, to]);
}

/** `typed` is what the form shows. The tabs apply it too, so that no visible filter is ignored. */
function useDraft(filters: Filters) {
  const [draft, setDraft] = useState(filters);
  useEffect(() => setDraft(filters), [filters]);
  return { draft, setDraft, typed: { ...draft, customer: draft.customer.trim(), item: draft.item.trim() } };
}

function FilterForm({ filters, draft, setDraft, typed }: { filters: Filters } & ReturnType<typeof useDraft>) {
  const t = useTexts();
  const plant = usePlantTexts();
  const field = (name: keyof Filters) => ({ value: draft[name], onChange: (value: string) => setDraft({ ...draft, [name]: value }) });
  const options = [{ value: '', label: plant.any }, ...statuses.map((value) => ({ value, label: plant.statuses[value] }))];
  return (
    <div className="filters">
      <Form onSubmit={() => setQuery({ ...typed, after: '' })}>
        <TextField label={plant.fields.customer} placeholder={plant.any} {...field('customer')} />
        <TextField label={plant.fields.item} placeholder={plant.any} {...field('item')} />
        <TextField label={t.from} type="date" {...field('from')} />
        <TextField label={t.to} type="date" {...field('to')} />
        <SelectField label={t.status} options={options} {...field('status')} />
        <Button submit>{plant.filter}</Button>
        {query(filters) !== '' && <Button onClick={() => setQuery({ ...noFilters, after: '' })}>{plant.clear}</Button>}
      </Form>
    </div>
  );
}

function countOf(view: string, { count, counts, overdue }: Orders): number {
  const parts = view === 'open' ? ['unshipped', 'partial', 'unknown'] : [view];
  return view === 'all' ? count : parts.reduce((sum, part) => sum + (lookup({ ...counts, overdue }, part) ?? 0), 0);
}

/** The end of a page is no gap, and purged orders and those of unknown progress concern only the views that list them. */
function gapsOf(view: string, { gaps }: Orders) {
  return gaps.filter(({ code }) => code !== 'limit' && (code !== 'unknown_progress' || withUnknown.includes(view))
    && (code !== 'purged' || !openViews.includes(view)));
}

function OrderList() {
  const t = useTexts();
  const plant = usePlantTexts();
  const filters = useFilters();
  const form = useDraft(filters);
  const paging = usePaging();
  const { view = 'open' } = useRoute().query;
  const parameters = { ...filters, today: today(), ...(lookup(viewParameters, view) ?? { progress: view }) };
  const page = useAnswer<Orders>('v1/orders', { ...parameters, limit: pageSize, after: paging.after });
  const totals = useAnswer<Orders>('v1/orders', { ...filters, today: today(), count: true });
  const undated = page.data?.gaps.filter(({ code }) => code === 'unknown_due_dates') ?? [];
  const tabs = Object.entries(t.views).flatMap(([name, label]) => {
    const tab = { label, href: href(['orders'], { ...form.typed, view: name }), current: name === view };
    const count = totals.data && countOf(name, totals.data);
    return count || tab.current || mainViews.includes(name) ? [{ ...tab, count }] : [];
  });
  const title = lookup(t.views, view) ?? view;
  const actions = (
    <>
      <Button small onClick={refreshAll}>{plant.refresh}</Button>
      {page.data && <OrderDownload name={[t.title, title, filters.customer].filter(Boolean).join('-')} parameters={parameters} />}
    </>
  );
  const unmatched = totals.data?.count === 0 && (filters.customer || filters.item);
  const search = unmatched && <SearchInstead texts={[filters.customer, filters.item]} />;
  const empty = <Empty title={t.noMatch} action={search}>{unmatched && t.noMatchAdvice}</Empty>;
  return (
    <Page title={t.title} subtitle={<span className="wide-only">{t.subtitle}</span>}>
      <FoldedFilters chosen={Object.values({ ...filters, status: lookup(plant.statuses, filters.status) })}>
        <FilterForm filters={filters} {...form} />
      </FoldedFilters>
      <Tabs label={t.progress} items={tabs} />
      <Card title={title} note={totals.data && t.count(countOf(view, totals.data))} of={page} actions={actions}>
        <Load of={page} missing={<Empty title={t.noOrders}>{t.noOrdersAdvice}</Empty>}>
          {(orders) => (
            <>
              {totals.error && <Failure error={totals.error} retry={totals.refresh} />}
              <Gaps gaps={totals.data ? [...gapsOf(view, totals.data), ...undated] : gapsOf(view, orders)} />
              <OrderTable orders={orders} empty={empty} />
              <Pager paging={paging} next={orders.next} />
            </>
          )}
        </Load>
      </Card>
    </Page>
  );
}

export default function OrdersPage() {
  const key = useRoute().parts.join('/');
  return key ? <OrderDocument orderKey={key} /> : <OrderList />;
}
