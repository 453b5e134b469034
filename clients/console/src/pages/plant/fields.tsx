// The columns of answers: codes with their names, and quantities with their units.
import type { ReactNode } from 'react';
import { type Column, type CsvColumn, Mono, href, jsonFields, jsonLabel, lookup } from '../../kit';
import { type RecordName, recordHref } from '../records/api';
import { Quantity } from '../stock/ledger';
import './plant.css';
import { usePlantTexts } from './texts';
import { useUnit } from './units';

/** The names of an answer's codes. It is absent if none is known. */
export type Names = Partial<Record<'items' | 'parties' | 'locations', Record<string, string>>> | undefined;

const namedBy = { item: 'items', customer: 'parties', location: 'locations' } as const;

export function nameOf(names: Names, field: string, code: string | undefined): string | undefined {
  return lookup(lookup(names ?? {}, lookup(namedBy, field)) ?? {}, code);
}

/** The fields of a stored JSON object as text, whatever their types are. */
export function textsOf(json: string): Record<string, string | undefined> {
  return Object.fromEntries((jsonFields(json) ?? []).flatMap(([name, value]) => (value === 'null' ? [] : [[name, jsonLabel(value)]])));
}

/** A sales order opens as a document, and any other record as it is stored. */
export const documentHref = (name: RecordName) => (name.collection === 'orders' ? href(['orders', name.key]) : recordHref(name));

/** A column of both a table and its download. Without `cell`, the table shows the text, with `link` as its target. */
export interface Field<T> extends CsvColumn<T>, Pick<Column<T>, 'secondary' | 'phone'> {
  cell?: (row: T) => ReactNode;
  link?: (row: T) => string | undefined;
  /** The name of the code. A table has it in the same cell, and a file in a column of its own. */
  name?: CsvColumn<T>;
}

export const Name = ({ text }: { text?: string | number }) => (text ? <> <bdi className="plant-name">{text}</bdi></> : null);

export function columnOf<T>({ text, link, name, cell, ...column }: Field<T>): Column<T> {
  const plain = (row: T) => {
    const value = text(row) ?? '';
    if (value === '') return <Mono />;
    const address = link?.(row);
    if (address) return <a className="records-key" href={address}><Mono>{value}</Mono></a>;
    return <bdi className="records-key">{name ? <Mono>{value}</Mono> : value}</bdi>;
  };
  return { ...column, cell: (row) => <>{(cell ?? plain)(row)}<Name text={name?.text(row)} /></> };
}

/** The columns of a file. As in the node's files, the names come last. */
export const withNames = <T,>(fields: Field<T>[]): CsvColumn<T>[] => [...fields, ...fields.flatMap(({ name }) => name ?? [])];

/** Leaves out the fields that are empty in all rows. */
export const filled = <T,>(fields: Field<T>[], rows: T[]) => fields.filter(({ text }) => rows.some(text));

export const isZero = (quantity = '') => !/[1-9]/.test(quantity);

type Has<Key extends string> = Partial<Record<Key, string>>;

export function quantityField<Key extends string>(title: string, key: Key): Field<Has<Key>> {
  return { title, text: (row) => row[key], cell: (row) => <Quantity value={row[key] || '–'} />, numeric: true };
}

export function useStandardFields() {
  const t = usePlantTexts();
  const word = useUnit();
  const unit: Field<Has<'unit' | 'quantity'>> = {
    title: t.fields.unit,
    text: (row) => word(row.unit),
    cell: (row) => <span className="nowrap" title={row.unit}>{word(row.unit, row.quantity)}</span>,
  };
  const status: Field<Has<'status'>> = { title: t.fields.status, text: (row) => lookup(t.statuses, row.status) ?? row.status };
  const named = <Key extends keyof typeof namedBy>(key: Key, names: Names): Field<Has<Key>> => ({
    title: t.fields[key],
    text: (row) => row[key],
    name: { title: t.names[key], text: (row) => nameOf(names, key, row[key]) },
  });
  return { unit, status, named };
}

/** One line with an item on the left and its figures on the right. */
export function ItemAmount({ item, names, children }: { item: string; names: Names; children: ReactNode }) {
  return (
    <div className="plant-amount">
      <span><Mono>{item}</Mono><Name text={nameOf(names, 'item', item)} /></span> <span>{children}</span>
    </div>
  );
}
