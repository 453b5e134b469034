// Tables, paged in the browser or with the API's cursor.
import { type ReactNode, useState } from 'react';
import { setQuery, useRoute } from '../base/router';
import { Button } from './controls';
import { Empty } from './states';
import { useTexts } from './texts';

export interface Column<T> {
  /** A column without a title holds the row's buttons. */
  title: ReactNode;
  cell: (row: T) => ReactNode;
  numeric?: boolean;
  /** Whether a narrow window leaves the column out. */
  secondary?: boolean;
  /**
   * If any column has a place, a phone shows each row as a block. The title and the figures share its first line, a `line` has
   * a whole line, and the other cells follow with their labels.
   */
  phone?: 'title' | 'figure' | 'line';
}

interface TableProps<T> {
  label: string;
  rows: readonly T[];
  rowKey: (row: T, index: number) => string | number;
  columns: Column<T>[];
  empty?: ReactNode;
  selected?: (row: T) => boolean;
  pageSize?: number;
}

function classOf<T>({ numeric, title, secondary, phone }: Column<T>): string {
  return [numeric && 'numeric', title === '' && 'buttons', secondary && 'secondary', phone && `phone-${phone}`].filter(Boolean).join(' ');
}

const labelOf = <T,>({ title, phone }: Column<T>) => (!phone && title && typeof title === 'string' ? title : undefined);

export function Table<T>({ label, rows, rowKey, columns, empty, selected, pageSize = 100 }: TableProps<T>) {
  const t = useTexts();
  const [wanted, setPage] = useState(0);
  if (rows.length === 0) return <>{empty ?? <Empty title={t.nothing} />}</>;
  const last = Math.ceil(rows.length / pageSize) - 1;
  const page = Math.min(wanted, last);
  const start = page * pageSize;
  const shown = rows.slice(start, start + pageSize);
  return (
    <>
      <div className="table" tabIndex={0} role="group" aria-label={label}>
        <table aria-label={label} className={columns.some(({ phone }) => phone) ? 'stacked' : undefined}>
          <thead>
            <tr>
              {columns.map((column, index) => (
                <th key={index} scope="col" className={classOf(column)}>
                  {column.title === '' ? <span className="hidden">{t.actions}</span> : column.title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.map((row, position) => (
              <tr key={rowKey(row, start + position)} aria-current={selected?.(row) ? true : undefined}>
                {columns.map((column, index) => (
                  <td key={index} className={classOf(column)} data-label={labelOf(column)}>{column.cell(row)}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {last > 0 && (
        <div className="pager">
          <span className="muted">{t.range(start + 1, start + shown.length, rows.length)}</span>
          <Button small disabled={page === 0} onClick={() => setPage(page - 1)}>{t.previous}</Button>
          <Button small disabled={page === last} onClick={() => setPage(page + 1)}>{t.next}</Button>
        </div>
      )}
    </>
  );
}

export interface Paging {
  after: string | undefined;
  /** The cursor of the previous page. It is unknown on a page that was opened by its address. */
  previous: string | undefined;
  go: (cursor: string) => void;
}

/** Keeps the API's cursor in the address, so that a page of a list can be shared. */
export function usePaging(name = 'after'): Paging {
  const after = useRoute().query[name];
  const [visited, setVisited] = useState<string[]>([]);
  const position = after === undefined ? -1 : visited.indexOf(after);
  const go = (cursor: string) => {
    const trail = position < 0 ? [after ?? ''] : visited.slice(0, position + 1);
    if (!trail.includes(cursor)) setVisited([...trail, cursor]);
    setQuery({ [name]: cursor });
  };
  return { after, previous: visited[position - 1], go };
}

export function Pager({ paging, next }: { paging: Paging; next: string | number | null | undefined }) {
  const t = useTexts();
  const more = next !== null && next !== undefined;
  if (paging.after === undefined && !more) return null;
  return (
    <div className="pager">
      <Button small disabled={paging.after === undefined} onClick={() => paging.go('')}>{t.first}</Button>
      <Button small disabled={paging.previous === undefined} onClick={() => paging.go(paging.previous ?? '')}>{t.previous}</Button>
      <Button small disabled={!more} onClick={() => paging.go(String(next))}>{t.next}</Button>
    </div>
  );
}
