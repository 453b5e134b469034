// The routes for collections and records.
import { type Loaded, get, href, lookup, query, request, url, useLoad, useQuorum } from '../../kit';
import { usePlantTexts } from '../plant/texts';
import type { Authored } from './author';

export interface Collection {
  name: string;
  /** Whether only Mainstay itself writes the collection. */
  managed: boolean;
  records: number;
  tombstones: number;
  bytes: number;
  indexes: { name: string; ready: boolean }[];
  declaration: {
    kind?: 'document' | 'ledger';
    description?: string;
    schema?: { $id?: string };
    indexes?: { name: string; pointer: string }[];
    ledger?: { dimensions: string[] };
  };
}

/** Returns the description in the reader's language if the collection has a standard schema. */
export function useDescription(declaration: Collection['declaration'] | undefined): string | undefined {
  const standard = /^urn:mainstay:record:(.*)/.exec(declaration?.schema?.$id ?? '')?.[1];
  return lookup(usePlantTexts().descriptions, standard) ?? declaration?.description;
}

export interface Version extends Authored {
  version: number;
  revision: number;
  time: string;
  /** The exact JSON text. A deletion has none. */
  value?: string;
}

/** Versions jump by a multiple of a million after a restore, and between regions. */
export function isFirstWrite({ version }: Version) {
  return version % 1_000_000 === 1;
}

export interface History {
  versions: Version[];
  next: number | null;
}

export interface RecordName {
  collection: string;
  key: string;
}

type Parameters = Record<string, string | number | boolean | undefined>;

/** Turns the wait for a quorum into an error that the page can explain. */
const briefly = { 'Mainstay-Deadline-Ms': '3000' };

/** The key is in the query, because browsers and proxies rewrite paths that contain dots or encoded slashes. */
export function recordPath({ collection, key }: RecordName, route = '', parameters: Parameters = {}): string {
  return url`v1/collections/${collection}/records/-` + route + query({ key, ...parameters });
}

export const recordHref = ({ collection, key }: RecordName, parameters?: Parameters) => href(['records', collection, key], parameters);

/** The condition of a write that may replace only this version. Without a version, the record must not exist. */
export function versionCheck(version: number | undefined): Record<string, string> {
  return version === undefined ? { 'If-None-Match': '*' } : { 'If-Match': `"${version}"` };
}

export type Read = <T>(path: string, parameters: Parameters, raw?: string[]) => Promise<T>;

/** Like `useApi` with `local`, for data that takes several requests. */
export function useReads<T>(identity: string | null, load: (read: Read) => Promise<T>, every: number): Loaded<T> {
  const local = !useQuorum();
  const level = local ? 'local' : undefined;
  const loaded = useLoad(
    identity && identity + query({ level }),
    (signal) => load((path, parameters, raw) => get(path + query({ ...parameters, level }), { signal, raw, headers: briefly })),
    { every },
  );
  return local ? { ...loaded, stale: true, local } : loaded;
}

export function useCollections(wanted = true): Loaded<Collection[]> {
  const load = async (read: Read) => {
    const all: Collection[] = [];
    for (let after: string | null = ''; after !== null; ) {
      const page: { collections: Collection[]; next: string | null } = await read('v1/collections', { limit: 1000, after });
      all.push(...page.collections);
      after = page.next;
    }
    return all;
  };
  return useReads(wanted ? 'collections' : null, load, 10_000);
}

/** Returns the stored bytes of a record, including the white space around the value, and their version. */
export async function readRecord(name: RecordName): Promise<{ text: string; version: number }> {
  const reply = await request('GET', recordPath(name), { headers: briefly });
  // A compressing proxy turns the tag "3" into W/"3".
  return { text: reply.text, version: Number(/\d+/.exec(reply.headers.get('ETag') ?? '')?.[0]) };
}

/** Returns the revision of the version that was current at the given time. */
export async function revisionAt(name: RecordName, at: Date): Promise<string> {
  const reply = await request('GET', recordPath(name, '', { at: at.toISOString() }), { headers: briefly });
  return reply.headers.get('Mainstay-Revision') ?? '';
}
