// The lookup of records by key or by index.
import { useEffect, useMemo, useState } from 'react';
import { ApiError, Button, Form, SelectField, TextField, jsonError, query, serializeJson, setQuery, useRoute } from '../../kit';
import type { Collection, Read } from './api';
import type { Authored } from './author';
import { useTexts } from './texts';

/** The parameters of the page's address, which are also those of the API. */
export type Search = Record<'prefix' | 'index' | 'value' | 'from' | 'to', string>;

export interface ListedRecord extends Authored {
  key: string;
  version: number;
  value: string;
}

interface RecordPage {
  records: ListedRecord[];
  next: string | null;
}

export const pageSize = 50;
/** A page of large values has fewer records. */
const pageLengthMax = 1_000_000;
const noSearch: Search = { prefix: '', index: '', value: '', from: '', to: '' };

export function useSearch(): Search {
  const { prefix = '', index = '', value = '', from = '', to = '' } = useRoute().query;
  return useMemo(
    () => (index === '' ? { ...noSearch, prefix } : { ...noSearch, index, ...(value === '' ? { from, to } : { value }) }),
    [prefix, index, value, from, to],
  );
}

const isQuoted = (text: string) => text.trim().startsWith('"') && jsonError(text) === undefined;
const isLiteral = (text: string) => !/^\s*["[{]/.test(text) && jsonError(text) === undefined;
const asText = (text: string) => (text === '' || isQuoted(text) ? text : serializeJson(text));

/** A range tells the number 4711 from the text "4711", and people do not. The text is tried if the node rejects the number. */
async function typedSearch(list: (parameters: Search & { limit: number }) => Promise<RecordPage>, search: Search): Promise<Search> {
  const { value, from, to } = search;
  const bounds = [value, from, to].filter((bound) => bound !== '');
  const quoted = { ...search, value: asText(value), from: asText(from), to: asText(to) };
  if (bounds.length === 0 || !bounds.every(isLiteral)) return quoted;
  if (value !== '') return search;
  try {
    await list({ ...search, limit: 1 });
    return search;
  } catch (error) {
    if (error instanceof ApiError && error.status === 400) return quoted;
    throw error;
  }
}

/** Returns a full page, and the parameters that select the whole list. The node ends a page early when it has examined many rows. */
export async function findRecords(read: Read, path: string, search: Search, conditions: Partial<Record<string, string>>, after = '') {
  const list = (parameters: Search & { limit: number; after?: string }) => read<RecordPage>(path, parameters, ['value']);
  const parameters = { ...(await typedSearch(list, search)), ...conditions, authors: true };
  const records: ListedRecord[] = [];
  let next: string | null = after;
  let length = 0;
  while (next !== null && records.length < pageSize && length < pageLengthMax) {
    const page: RecordPage = await list({ ...parameters, limit: pageSize - records.length, after: next });
    records.push(...page.records);
    length += page.records.reduce((sum, { value }) => sum + value.length, 0);
    next = page.next;
  }
  return { records, next, parameters };
}

type Match = 'value' | 'range';

function IndexFields({ draft, onChange }: { draft: Search; onChange: (change: Partial<Search>) => void }) {
  const t = useTexts();
  const [chosen, setChosen] = useState<Match>('value');
  const match = draft.from !== '' || draft.to !== '' ? 'range' : draft.value !== '' ? 'value' : chosen;
  const change = (fields: Partial<Search>, next: Match = match) => {
    setChosen(next);
    onChange(fields);
  };
  const options: { value: Match; label: string }[] = [{ value: 'value', label: t.equals }, { value: 'range', label: t.between }];
  return (
    <>
      <SelectField label={t.condition} value={match} options={options} onChange={(next) => change({ value: '', from: '', to: '' }, next)} />
      {match === 'value' && <TextField label={t.value} value={draft.value} onChange={(value) => change({ value })} />}
      {match === 'range' && <TextField label={t.from} value={draft.from} onChange={(from) => change({ from })} />}
      {match === 'range' && <TextField label={t.to} value={draft.to} onChange={(to) => change({ to })} />}
    </>
  );
}

export const isSearching = (search: Search) => query(search) !== '';

export function SearchForm({ indexes }: { indexes: Collection['indexes'] }) {
  const t = useTexts();
  const search = useSearch();
  const [draft, setDraft] = useState(search);
  // The browser's Back button changes the address, and the fields follow it.
  useEffect(() => setDraft(search), [search]);
  const apply = (wanted: Search) => setQuery({ ...wanted, after: undefined });
  const options = [{ value: '', label: t.key }, ...indexes.map(({ name, ready }) => ({ value: name, label: t.indexName(name, ready) }))];
  return (
    <Form onSubmit={() => apply(draft)}>
      {indexes.length > 0 && (
        <SelectField label={t.findBy} value={draft.index} options={options} onChange={(index) => setDraft({ ...noSearch, index })} />
      )}
      {draft.index === '' ? (
        <TextField label={t.keyStartsWith} value={draft.prefix} onChange={(prefix) => setDraft({ ...draft, prefix })} />
      ) : (
        <IndexFields draft={draft} onChange={(change) => setDraft({ ...draft, ...change })} />
      )}
      <Button submit>{t.find}</Button>
      {isSearching(search) && <Button onClick={() => apply(noSearch)}>{t.clear}</Button>}
    </Form>
  );
}
