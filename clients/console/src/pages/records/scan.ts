// Lists that no index supports. The node examines a bounded number of rows for each request, so a page may be empty and have a successor.
import { useState } from 'react';
import { type Loaded, now, query } from '../../kit';
import { type Read, useReads } from './api';

export interface Scan<Row> {
  rows: Row[];
  /** Where the list continues, or null at its end. */
  next: string | null;
  searching: boolean;
}

interface ScanOptions {
  /** The field of the response that holds the rows. */
  field: string;
  parameters: Record<string, string | boolean | undefined>;
  wanted: number;
  after?: string;
  raw?: string[];
  /** The milliseconds between two reloads. By default, the list is loaded once. */
  every?: number;
}

const pageRowsMax = 1000;

/** Follows the pages until it has the wanted number of rows, and shows the rows as they arrive. */
export function useScan<Row>(path: string, { field, parameters, wanted, after, raw, every = 0 }: ScanOptions): Loaded<Scan<Row>> {
  const identity = path + query({ ...parameters, after, limit: wanted });
  const [partial, setPartial] = useState<{ identity: string; data: Scan<Row>; at: number }>();
  const load = async (read: Read): Promise<Scan<Row>> => {
    let rows: Row[] = [];
    let next: string | null = after ?? '';
    for (;;) {
      const limit = Math.min(pageRowsMax, wanted - rows.length);
      const page: Record<string, unknown> = await read(path, { ...parameters, after: next, limit }, raw);
      rows = rows.concat(page[field] as Row[]);
      next = page.next as string | null;
      if (next === null || rows.length >= wanted) return { rows, next, searching: false };
      setPartial({ identity, data: { rows, next, searching: true }, at: now() });
    }
  };
  const loaded = useReads(identity, load, every);
  const unfinished = loaded.at === undefined && loaded.error === undefined && partial?.identity === identity;
  return unfinished ? { ...loaded, data: partial.data, at: partial.at } : loaded;
}
