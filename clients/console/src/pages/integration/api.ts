// The API's documents about the integration hub, and their addresses.
import { get, href, query, url, useApi, useLoad, useQuorum } from '../../kit';
import type { Loaded } from '../../kit';

export type Params = Record<string, string | number | string[] | null | undefined>;

/** A statement of the node. The text is English, and the code and parameters allow a translation. */
export interface Fact {
  code: string;
  params: Params;
  text: string;
}

export interface Plan {
  effects: (Fact & { warning: boolean })[];
  etag?: string;
  items?: Fact[];
  count?: number;
  revision?: number;
  letters?: string[];
}

export interface Queue {
  pending: number;
  /** False if more is pending than was counted. */
  complete?: boolean;
  /** The files or changed records that the adapter has not reached yet. */
  backlog?: { count: number; complete: boolean };
}

export const waitingIn = (queue?: Queue | null) => (queue?.pending ?? 0) + (queue?.backlog?.count ?? 0);
export const isCounted = (queue?: Queue | null) => queue?.complete !== false && queue?.backlog?.complete !== false;

export interface FlowDirection extends Queue {
  types: string[];
  collections: string[];
  per_minute?: number | null;
  unknown?: number;
  parked: number;
  oldest_pending?: string | null;
}

export interface Flow {
  adapter: string;
  kind: string;
  node?: number | null;
  state: string;
  detail?: string;
  delay_ms?: number | null;
  discrepancies?: number | null;
  verified_through?: string | null;
  in?: FlowDirection | null;
  out?: FlowDirection | null;
}

export interface Flows {
  verified_through?: string | null;
  adapters: Flow[];
}

export interface Candidate {
  node: number;
  hash: string;
  draining: boolean;
}

/** The fields that adapters and services have in common. */
export interface Placed {
  node: number | null;
  paused: boolean;
  prefer?: number;
  since?: string;
  candidates: Candidate[];
  mistakes?: { node: number; mistake: string }[];
}

export interface Traffic extends Queue {
  total?: number;
  acknowledged?: number;
  refused?: number;
  parked: number;
  last_success?: string;
}

export interface AdapterPath {
  path: string;
  overdue: boolean;
  arrived?: string;
  delay_ms?: number;
  breaker?: string;
  trouble?: string;
  files?: { count: number; overdue: number; names: string[] };
}

export interface Adapter extends Placed {
  adapter: string;
  kind: string;
  doubt?: { since?: string; waits_for?: string };
  positions: Record<string, { position: string; at: string }>;
  paths: AdapterPath[];
  in: Traffic;
  out: Traffic;
  notices?: { count: number; complete: boolean };
  complete?: boolean;
}

/** The parts of a definition file that the console interprets. */
export interface Definition {
  kind: string;
  settings?: { pattern?: string; in?: { pattern: string }[] };
  source?: { types: Record<string, { mapping: string }> };
  export?: { collection: string; mapping?: string }[];
  reconcile?: { name: string; mapping: string }[];
}

export interface MappingUse {
  use: 'type' | 'export' | 'reconcile';
  name: string;
  /** An export without a mapping sends the hub's own instruction. */
  file?: string;
}

export function mappingUses({ source, export: exports = [], reconcile = [] }: Definition): MappingUse[] {
  return [
    ...Object.entries(source?.types ?? {}).map(([name, { mapping }]): MappingUse => ({ use: 'type', name, file: mapping })),
    ...exports.map(({ collection, mapping }): MappingUse => ({ use: 'export', name: collection, file: mapping })),
    ...reconcile.map(({ name, mapping }): MappingUse => ({ use: 'reconcile', name, file: mapping })),
  ];
}

export interface LetterGroup {
  group: string;
  adapter: string;
  direction: string;
  class: string;
  type: string;
  reason: string;
  count: number;
  parked: number;
  first: string;
  last: string;
  letter: string;
}

export interface LetterGroups {
  total: number;
  groups: LetterGroup[];
  next: string | null;
}

export interface Letter {
  letter: string;
  adapter: string;
  direction: string;
  id: string;
  type?: string;
  subject?: string;
  trace?: string;
  class: string;
  reason: string;
  body?: string;
  body_bytes?: number;
  body_hash?: string;
  barrier?: string;
  missing?: string;
  mapping?: string;
  attempts?: number;
  first?: string;
  last?: string;
  state: string;
  edited?: boolean;
  revision: number;
  group?: string;
  pointer?: string;
}

export interface Preview {
  outcome: string;
  reason?: string;
  writes: { collection: string; key: string; action: string; before?: string | null; after?: string | null }[];
  sends: { adapter: string; type: string; subject?: string; body: string }[];
  warnings: Fact[];
}

export interface TraceItem {
  time: string;
  name?: string;
  subject?: string;
  took_ms?: number;
  attempts?: number;
  records?: { collection: string; key: string }[];
}

export interface TraceStep {
  time: string;
  kind: string;
  state: string;
  adapter?: string;
  type?: string;
  count: number;
  text: string;
  items?: TraceItem[];
  why?: string;
  detail?: string;
  direction?: string;
  letter?: string;
  not_sent_to?: string[];
  actor_kind?: string;
  actor?: string;
  place?: string;
}

export interface Trace {
  key: string;
  complete: boolean;
  status: string;
  verdict: Fact;
  steps: TraceStep[];
}

export interface LetterName {
  adapter: string;
  letter: string;
}

/** The name travels in the query, because proxies rewrite encoded slashes in a path. */
export function letterPath({ adapter, letter }: LetterName, action = ''): string {
  return url`v1/adapters/${adapter}/letters/-` + action + query({ letter });
}

export const links = {
  adapter: (adapter: string) => href(['integration', 'adapters', adapter]),
  letters: (filter: { adapter?: string; group?: string; letter?: string } = {}) => href(['integration', 'letters'], filter),
  /** A dead letter's key starts with its adapter. */
  letter: (key: string) => href(['integration', 'letters'], { adapter: key.split('/')[0], letter: key.slice(key.indexOf('/') + 1) }),
  operations: (adapter?: string) => href(['integration', 'operations'], { adapter }),
  reconciliation: (adapter?: string) => href(['integration', 'reconciliation'], { adapter }),
  trace: (key: string) => href(['integration', 'trace', key]),
  record: (collection: string, key: string) => href(['records', collection, key]),
  /** Without a key, the link leads to the kind. */
  actor: (kind: string, key?: string) => href(key ? ['services', kind, key] : ['services', kind]),
  node: (node: number) => href(['nodes', String(node)]),
};

export function useFlows(): Loaded<Flows> {
  return useApi<Flows>('v1/flows', { every: 3000, local: true });
}

type Filter = Record<string, string | number | undefined>;

export type Read = <T>(path: string, filter: Filter, raw?: string[]) => Promise<T>;

/** Polls a loader that makes several requests. Like useApi, it reads the node's own copy while the cluster has no quorum. */
export function useReads<T>(identity: string | null, load: (read: Read) => Promise<T>, every?: number): Loaded<T> {
  const local = !useQuorum();
  const loadWith = async (signal: AbortSignal) => {
    const options = { signal, headers: { 'Mainstay-Deadline-Ms': '3000' } };
    const read: Read = (path, filter, raw) => get(path + query({ ...filter, level: local ? 'local' : undefined }), { ...options, raw });
    return { local, value: await load(read) };
  };
  const { data, ...loaded } = useLoad(identity, loadWith, { every });
  return { ...loaded, data: data?.value, stale: loaded.stale || data?.local === true, local: data?.local };
}

interface Paged {
  next: string | null;
}

/** Returns the first page that has a match. A filtered page can be empty although later pages are not. */
export async function findPage<T extends Paged>(load: (after?: string) => Promise<T>, matches: (page: T) => boolean, after?: string) {
  let page = await load(after);
  while (!matches(page) && page.next !== null) page = await load(page.next);
  return page;
}

export async function allPages<T extends Paged>(read: Read, path: string): Promise<T[]> {
  const pages: T[] = [];
  for (let after: string | null = ''; after !== null; ) {
    const page: T = await read<T>(path, { limit: 1000, after });
    pages.push(page);
    after = page.next;
  }
  return pages;
}

export function sum<T>(items: T[], count: (item: T) => number | null | undefined): number {
  return items.reduce((total, item) => total + (count(item) ?? 0), 0);
}
