// Chooses the rows of a ledger's view: filters and grouping by any dimension.
import { type ReactNode, useEffect, useState } from 'react';
import { Button, CheckField, Form, LinkButton, Mono, type Parameters, TextField, href, navigate, setQuery, useRoute } from '../../kit';
import type { Field } from '../plant/fields';
import { usePlantTexts } from '../plant/texts';
import { type Balance, type Filters, type Ledger, addressFilters, useDimensionTitle, useFilters, valueOf } from './ledger';
import { useTexts } from './texts';

export interface Selection {
  ledger: Ledger;
  filters: Filters;
  /** The dimensions that get a column. The balances are summed over the others. */
  by: string[];
  /** The other parameters of the view's address. */
  rest: Parameters;
}

export function useSelection(ledger: Ledger, usual: string[], rest: Parameters = {}): Selection {
  const wanted = useRoute().query.by?.split(',') ?? [];
  const by = ledger.dimensions.filter((name) => wanted.includes(name));
  return { ledger, filters: useFilters(ledger), by: by.length > 0 ? by : usual, rest };
}

export function addressOf({ ledger, filters, by, rest }: Selection): string {
  return href(['stock', ledger.name], { ...addressFilters(filters), by: by.join(), ...rest });
}

const withFilter = (filters: Filters, dimension: string, value: string): Filters => [
  ...filters.filter(([name]) => name !== dimension),
  [dimension, value],
];

/** Returns the filters that select only this row. */
export function positionOf({ by, filters }: Selection, row: Balance): Filters {
  return by.reduce((all, name) => withFilter(all, name, valueOf(row, name)), filters);
}

export function EntriesButton({ selection, row }: { selection: Selection; row: Balance }) {
  const address = href(['stock', selection.ledger.name, 'entries'], { ...addressFilters(positionOf(selection, row)), ...selection.rest });
  return <LinkButton small href={address}>{useTexts().entries}</LinkButton>;
}

export function useDimensionField(selection: Selection): (name: string) => Field<Balance> {
  const t = useTexts();
  const titleOf = useDimensionTitle();
  return (name) => ({
    title: titleOf(name),
    phone: name === selection.by[0] ? 'title' : undefined,
    text: (row) => valueOf(row, name),
    cell: (row) => {
      const narrowed = addressOf({ ...selection, filters: withFilter(selection.filters, name, valueOf(row, name)) });
      return <a className="records-key stock-value" href={narrowed} title={t.showOnly}><Mono>{valueOf(row, name)}</Mono></a>;
    },
  });
}

/** `typed` is what the filter fields show. Every other choice applies it too, so that no typed filter is lost. */
export function useDraft({ filters }: Selection) {
  const [draft, setDraft] = useState(filters);
  useEffect(() => setDraft(filters), [filters]);
  // Pasted text often ends with a space. A value from the address is exact.
  const typed = draft.map(([name, value]): Filters[number] => [name, new Map(filters).get(name) === value ? value : value.trim()]);
  return { draft, setDraft, typed, choose: (changes: Parameters) => setQuery({ ...addressFilters(typed), ...changes }) };
}

interface FormProps {
  selection: Selection;
  form: ReturnType<typeof useDraft>;
  dimensions: string[];
  children?: ReactNode;
}

export function SelectionForm({ selection, form: { draft, setDraft, typed }, dimensions, children }: FormProps) {
  const t = useTexts();
  const plant = usePlantTexts();
  const titleOf = useDimensionTitle();
  const { ledger, filters, by } = selection;
  const apply = (change: Partial<Selection>) => navigate(addressOf({ ...selection, filters: typed, ...change }));
  const group = (dimension: string, kept: boolean) => {
    apply({ by: dimensions.filter((name) => (name === dimension ? kept : by.includes(name))) });
  };
  return (
    <div className="filters">
      <Form onSubmit={() => apply({})}>
        {ledger.dimensions.filter((name) => dimensions.includes(name) || new Map(filters).has(name)).map((name) => (
          <TextField
            key={name}
            label={titleOf(name)}
            placeholder={plant.any}
            value={new Map(draft).get(name) ?? ''}
            onChange={(value) => setDraft(withFilter(draft, name, value))}
          />
        ))}
        <Button submit>{plant.filter}</Button>
        {filters.length > 0 && <Button onClick={() => apply({ filters: [] })}>{plant.clear}</Button>}
      </Form>
      <div className="row stock-options">
        <div className="row" role="group" aria-label={t.groupBy}>
          <span className="muted">{t.groupBy}</span>
          {dimensions.map((name) => (
            <CheckField key={name} label={titleOf(name)} checked={by.includes(name)} onChange={(kept) => group(name, kept)} />
          ))}
        </div>
        {children}
      </div>
    </div>
  );
}
