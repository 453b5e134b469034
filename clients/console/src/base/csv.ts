// CSV for spreadsheets. As in `mainstay export --spreadsheet`, an apostrophe protects a value that a spreadsheet would run or alter.
import { localZone } from './format';

export interface CsvColumn<T> {
  title: string;
  text: (row: T) => string | number | undefined;
  /** Whether a spreadsheet may read the values as numbers. */
  numeric?: boolean;
  /** Whether a spreadsheet may read the values as dates. The title of local times names their zone. */
  date?: boolean | 'local';
}

export interface Csv {
  text: string;
  complete: boolean;
}

/** A spreadsheet rounds numbers that have more digits. */
const digitsMax = 15;
const months = ' january february march april may june july august september october november december';

const isNumber = (text: string) => /^-?\d+(\.\d+)?$/.test(text);

/** A truth value, or a date that starts with its month, such as DEC-26 or "March 1, 2026". */
function isConvertedWord(text: string): boolean {
  const word = /^([a-z]{3,})[-\d /.,:]+$/.exec(text.toLowerCase())?.[1];
  return word ? months.includes(` ${word}`) : /^(true|false)$/i.test(text);
}

function survives(text: string, { numeric, date }: Partial<CsvColumn<never>> = {}): boolean {
  if (numeric && /^-?(0|[1-9]\d*)(\.\d+)?$/.test(text)) return text.replace(/\D/g, '').replace(/^0+|0+$/g, '').length <= digitsMax;
  if (date && /^\d{4}-\d\d-\d\d([ T][\d:.]+Z?)?$/.test(text)) return true;
  return /^(\p{L}|0?$|[1-9]\d{0,10}$)/u.test(text) && !isConvertedWord(text);
}

function cell(text: string, isSafe = survives(text)): string {
  const safe = isSafe ? text : `'${text}`;
  return /[",;\t\r\n]| $/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** If one number must be text, all numbers of its column are. Otherwise a sum or a lookup would silently skip some rows. */
function cellsOf<T>(rows: readonly T[], column: CsvColumn<T>): string[] {
  const texts = rows.map((row) => String(column.text(row) ?? ''));
  const hasNumbers = texts.every((text) => !isNumber(text) || survives(text, column));
  return texts.map((text) => cell(text, isNumber(text) ? hasNumbers : survives(text, column)));
}

/** The file of a partial list ends with the sentences in `gaps`, which say what is missing. */
export function toCsv<T>(rows: readonly T[], columns: CsvColumn<T>[], gaps: string[] = []): Csv {
  const body = columns.map((column) => cellsOf(rows, column));
  const lines = [
    columns.map(({ title, date }) => cell(date === 'local' ? `${title} (${localZone()})` : title)),
    ...rows.map((_, index) => body.map((cells) => cells[index])),
    ...gaps.map((gap) => columns.map((_, index) => (index === 0 ? cell(gap) : ''))),
  ];
  return { text: lines.map((cells) => `${cells.join(',')}\r\n`).join(''), complete: gaps.length === 0 };
}
