// What the views of a ledger share: filters in the address, and exact quantities.
import { useMemo } from 'react';
import { href, lookup, query, url, useRoute } from '../../kit';
import { usePlantTexts } from '../plant/texts';
import { useTexts } from './texts';

export const standardLedger = 'stock_moves';

export interface Ledger {
  name: string;
  entries: number;
  dimensions: string[];
}

/** Dimensions with the values that they must have. */
export type Filters = [dimension: string, value: string][];

/** The fields are the dimensions, `quantity` and `revision`. */
export type Balance = Record<string, string> & { quantity: string };

export interface BalancePage {
  balances: Balance[];
  next: string | null;
}

/** The prefix keeps a dimension such as "by" apart from the page's other parameters. */
export const filterParameter = (dimension: string) => `d.${dimension}`;

export const addressFilters = (filters: Filters) => Object.fromEntries(filters.map(([name, value]) => [filterParameter(name), value]));
export const apiFilters = (filters: Filters) => Object.fromEntries(filters.map(([name, value]) => [`dimensions[${name}]`, value]));

/** The address of the stock of an item, a lot or a location in the standard ledger. */
export const stockHref = (...filters: Filters) => href(['stock', standardLedger], addressFilters(filters));

export function useLedgerTitle(): (name: string) => string {
  const t = useTexts();
  return (name) => (name === standardLedger ? t.standardLedger : name);
}

export function useDimensionTitle(): (dimension: string) => string {
  const { fields } = usePlantTexts();
  return (dimension) => lookup(fields, dimension) ?? dimension;
}

export function useFilters({ dimensions }: Ledger): Filters {
  const parameters = useRoute().query;
  const names = dimensions.join();
  return useMemo(
    () => names.split(',').flatMap((name): Filters => {
      const value = parameters[filterParameter(name)];
      return value ? [[name, value]] : [];
    }),
    [names, parameters],
  );
}

export function balancesPath({ name }: Ledger, filters: Filters, by: string[], paging: { limit: number; after?: string }): string {
  return url`v1/collections/${name}/balances` + query({ ...apiFilters(filters), by: by.join(), ...paging });
}

/** A balance has a `revision` field of its own, so the API renames a dimension with that name. */
export function valueOf(balance: Balance, dimension: string): string {
  return lookup(balance, dimension === 'revision' ? 'dimensions[revision]' : dimension) ?? '';
}

/** Shows every significant digit of a decimal. */
export function Quantity({ value, signed }: { value: string; signed?: boolean }) {
  const digits = value.includes('.') ? value.replace(/\.?0*$/, '') : value;
  return <span className="stock-quantity">{signed && !digits.startsWith('-') && digits !== '0' ? `+${digits}` : digits}</span>;
}
