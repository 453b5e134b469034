// Shows users' JSON as labelled fields and tables. It works on source text, so numbers and the order of fields never change.
import { type ReactNode, useMemo } from 'react';
import { compactJson, jsonFields, jsonItems, jsonLabel } from '../base/json';
import { Facts } from './layout';
import { Table } from './table';
import { useTexts } from './texts';
import { Mono, Muted, Time } from './values';

const depthMax = 5;
const columnsMax = 12;
const rowsPerPage = 25;
const instant = /^"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)"$/;

/** Words the fields of a known schema. Either function may return nothing, which keeps the stored text. */
export interface Wording {
  label: (name: string) => string | undefined;
  value: (name: string, text: string) => ReactNode;
}

interface Props {
  text: string;
  name?: string;
  wording?: Wording;
  depth?: number;
}

/** A value without its JSON syntax. An absent value is a dash. */
export function PlainValue({ text }: { text?: string }) {
  const t = useTexts();
  if (text === undefined || text === 'null') return <Muted />;
  if (/^(""|\{\s*\}|\[\s*\])$/.test(text)) return <Muted>{t.emptyValue}</Muted>;
  if (text === 'true' || text === 'false') return <>{text === 'true' ? t.yes : t.no}</>;
  if (instant.test(text) && !Number.isNaN(Date.parse(jsonLabel(text)))) return <Time at={jsonLabel(text)} />;
  return /^[[{]/.test(text) ? <Mono>{compactJson(text)}</Mono> : <bdi className="field-value">{jsonLabel(text)}</bdi>;
}

function Items({ items, name = '', wording, depth }: Omit<Props, 'text'> & { items: string[] }) {
  const t = useTexts();
  const objects = items.map((item) => new Map(jsonFields(item)));
  const names = [...new Set(objects.flatMap((fields) => [...fields.keys()]))];
  const fitsColumns = names.length <= columnsMax && objects.every((fields) => fields.size > 0);
  const cell = (text = 'null', field?: string) => <FieldView text={text} name={field} wording={wording} depth={depth} />;
  const columnOf = (field: string) => ({
    title: wording?.label(field) ?? field,
    cell: (row: number) => cell(objects[row]?.get(field), field),
  });
  const columns = fitsColumns ? names.map(columnOf) : [{ title: t.value, cell: (row: number) => cell(items[row]) }];
  return <Table label={name || t.content} rows={[...items.keys()]} rowKey={(row) => row} columns={columns} pageSize={rowsPerPage} />;
}

export function FieldView({ text, name, wording, depth = 0 }: Props): JSX.Element {
  const [fields, items] = useMemo(() => (depth < depthMax ? [jsonFields(text), jsonItems(text)] : []), [text, depth]);
  if (items?.length) return <div className="field-table"><Items items={items} name={name} wording={wording} depth={depth + 1} /></div>;
  if (!fields?.length) return <>{(name && wording?.value(name, jsonLabel(text))) || <PlainValue text={text} />}</>;
  const rows = fields.map(([field, value]) => [
    <bdi key="name">{wording?.label(field) ?? field}</bdi>,
    <FieldView key="value" text={value} name={field} wording={wording} depth={depth + 1} />,
  ] as const);
  return <div className="fields"><Facts items={rows} /></div>;
}

/** Returns each plain value of a document by its path, such as `lines › 1 › item`. Items count from 1. */
export function leavesOf(text: string | undefined, path: string[] = []): [path: string, text: string][] {
  if (text === undefined) return [];
  const children = jsonFields(text) ?? jsonItems(text)?.map((item, at) => [`${at + 1}`, item] as const);
  if (!children || (children.length === 0 && path.length > 0) || path.length === depthMax) return [[path.join(' › '), text]];
  return children.flatMap(([name, value]) => leavesOf(value, [...path, name]));
}
