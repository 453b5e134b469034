// Translates the causes of dead letters. A letter stores its cause as English text, so the text is matched against templates.
//
// A row of the catalog is `English => Chinese`. With `->`, it is a phrase that counts only inside another row, because an external system
// could use the same words. In English, {} stands for a value. In Chinese, {} copies the next value and {2} the second, while {*} and {2*}
// translate it too. tests/tidy/causes_test.py finds missing rows. If you reword a cause, move its old row to earlier.txt.

const distinctiveLength = 16;
const depthMax = 16;

function parseRow(line: string) {
  const [english = '', arrow, chinese = ''] = line.split(/ ([=-])> /);
  const parts = english.split('{}');
  const { length } = parts.join('');
  return {
    parts,
    chinese,
    length,
    isPhrase: arrow === '-',
    /** It has words of its own at both ends. */
    encloses: parts[0] !== '' && (parts.at(-1) ?? '').length >= distinctiveLength,
    /** It continues any other cause. */
    continues: parts[0] === '' && chinese.startsWith('{*}') && length >= distinctiveLength,
  };
}

type Row = ReturnType<typeof parseRow>;

let outerRows: Row[] = [];
let innerRows: Row[] = [];

/** The catalog is large, so it is a file of its own that only readers of Chinese load. Until then, causes stay in English. */
export function setCatalog(text: string): Row[] {
  const rows = text
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('# '))
    .map(parseRow)
    .sort((a, b) => Number(b.encloses) - Number(a.encloses) || b.length - a.length);
  outerRows = rows.filter((row) => row.encloses || row.continues);
  innerRows = rows.filter((row) => !row.encloses && !row.continues);
  return rows;
}

function valuesIn(text: string, [first = '', ...others]: string[]): string[] | undefined {
  if (!text.startsWith(first)) return undefined;
  // Many sentences begin with these words, but ours go on with a number or a cell reference.
  if (/^(line|cell|status) $/.test(first) && !/^[A-Z]*\d/.test(text.slice(first.length))) return undefined;
  const values = [];
  let at = first.length;
  for (const [index, part] of others.entries()) {
    const found = index === others.length - 1 ? text.lastIndexOf(part) : text.indexOf(part, at);
    if (found < at) return undefined;
    values.push(text.slice(at, found));
    at = found + part.length;
  }
  return at === text.length ? values : undefined;
}

function byRows(candidates: Row[], text: string, depth: number, nested: boolean): string | undefined {
  for (const row of candidates) {
    const values = row.isPhrase && !nested ? undefined : valuesIn(text, row.parts);
    // A value at the start must not swallow the places before it, or the response of an external system.
    if (!values || (row.parts[0] === '' && !row.continues && /^[^'].*:( |$)/s.test(values[0] ?? ''))) continue;
    let next = 0;
    let complete = true;
    const chinese = row.chinese.replace(/\{(\d?)(\*?)\}/g, (_, number: string, deep: string) => {
      const value = values[number ? Number(number) - 1 : next++] ?? '';
      const translated = deep ? translate(value, depth + 1, true) : value;
      complete &&= translated !== undefined;
      return translated ?? value;
    });
    // After the leading label, a longer row may match.
    if (row.continues && !complete && values[0]?.includes(': ') && chinese.startsWith(values[0])) continue;
    return complete || !row.isPhrase ? chinese : text;
  }
  return undefined;
}

function asList(text: string, depth: number, nested: boolean): string | undefined {
  // Only the outermost levels have lists. A failed attempt at each level would take exponential time.
  if (depth > 3 || !text.includes('; ')) return undefined;
  const items = text.split('; ').map((item) => translate(item, depth + 1, nested));
  return items.includes(undefined) ? undefined : items.join('；');
}

/** Keeps a leading error code, file name or path. */
function afterLabel(text: string, depth: number, nested: boolean): string | undefined {
  const end = text.indexOf(': ');
  const rest = end < 0 ? undefined : translate(text.slice(end + 2), depth + 1, nested);
  return rest && `${text.slice(0, end)}：${rest}`;
}

function translate(text: string, depth: number, nested: boolean): string | undefined {
  if (depth > depthMax) return undefined;
  return (
    byRows(outerRows, text, depth, nested) ??
    asList(text, depth, nested) ??
    byRows(innerRows, text, depth, nested) ??
    afterLabel(text, depth, nested)
  );
}

/** Any text that Mainstay did not write stays as it is. */
export const chineseCause = (cause: string): string => translate(cause, 0, false) ?? cause;
