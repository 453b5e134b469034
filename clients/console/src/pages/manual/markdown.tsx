// Renders the subset of Markdown that the runbooks use. It builds elements and never HTML text.
import type { ReactNode } from 'react';
import { Notice } from '../../kit';

/** Returns the console's address for a link's target, or nothing if the console does not have that page. */
export type Resolve = (target: string) => string | undefined;

export const anchorOf = (heading: string) => heading.toLowerCase().replace(/[^\p{L}\p{N}_ -]/gu, '').replaceAll(' ', '-');

function Inline({ text, resolve }: { text: string; resolve?: Resolve }) {
  const render = (part: string, index: number) => {
    if (index % 2 === 0) return part;
    if (part.startsWith('`')) return <code key={index}>{part.slice(1, -1)}</code>;
    if (part.startsWith('**')) return <strong key={index}><Inline text={part.slice(2, -2)} resolve={resolve} /></strong>;
    if (part.startsWith('*')) return <em key={index}><Inline text={part.slice(1, -1)} resolve={resolve} /></em>;
    const [label = '', target = ''] = part.replace(/^!?\[|\)$/g, '').split('](');
    const address = resolve?.(target);
    return address === undefined ? <Inline key={index} text={label} /> : <a key={index} href={address}><Inline text={label} /></a>;
  };
  return <>{text.split(/(`[^`]+`|\*\*.+?\*\*|\*[^*\s][^*]*\*|!?\[[^\]]+\]\([^)]+\))/).map(render)}</>;
}

const itemStart = /^(?:-|\d+\.) +/;
const blockStart = /^(?:#|```|\||>|<!--|(?:-|\d+\.) )/;

function takeWhile(lines: string[], wanted: (line: string) => boolean): string[] {
  const end = lines.findIndex((line) => !wanted(line));
  return lines.splice(0, end < 0 ? lines.length : end);
}

function table(rows: string[], resolve: Resolve): ReactNode {
  const [head = [], , ...body] = rows.map((row) => (row.match(/(?:\\\||[^|])+/g) ?? []).map((cell) => cell.replaceAll('\\|', '|')));
  return (
    <table>
      <thead><tr>{head.map((cell, index) => <th key={index}><Inline text={cell} /></th>)}</tr></thead>
      <tbody>
        {body.map((cells, row) => (
          <tr key={row}>{cells.map((cell, index) => <td key={index}><Inline text={cell} resolve={resolve} /></td>)}</tr>
        ))}
      </tbody>
    </table>
  );
}

function list(lines: string[], resolve: Resolve): ReactNode {
  const start = parseInt(lines[0] ?? '', 10);
  const items: ReactNode[] = [];
  for (let marker; (marker = itemStart.exec(lines[0] ?? '')?.[0]) && marker.startsWith('-') === Number.isNaN(start); ) {
    const width = marker.length;
    const item = [...lines.splice(0, 1), ...takeWhile(lines, (line) => /^( |$)/.test(line))].map((line) => line.slice(width));
    items.push(<li key={items.length}><Markdown text={item.join('\n')} resolve={resolve} /></li>);
  }
  return Number.isNaN(start) ? <ul>{items}</ul> : <ol start={start}>{items}</ol>;
}

/** Removes the first block from `lines` and renders it. */
function block(lines: string[], resolve: Resolve): ReactNode {
  if (itemStart.test(lines[0] ?? '')) return list(lines, resolve);
  const first = lines.shift() ?? '';
  const rest = (wanted: (line: string) => boolean) => takeWhile(lines, wanted);
  if (first.trim() === '' || first.startsWith('<!--')) return null;
  if (first.startsWith('#')) return <h2>{first.replace(/^#+ |`/g, '')}</h2>;
  if (first.startsWith('|')) return table([first, ...rest((line) => line.startsWith('|'))], resolve);
  if (first.startsWith('>')) {
    const quoted = [first, ...rest((line) => line.startsWith('>'))].map((line) => line.slice(2));
    return <Notice tone="warning"><Markdown text={quoted.join('\n')} resolve={resolve} /></Notice>;
  }
  if (first.startsWith('```')) {
    const code = rest((line) => !line.startsWith('```'));
    lines.shift();
    return <pre className="json" tabIndex={0}>{code.join('\n')}</pre>;
  }
  return <p><Inline text={[first, ...rest((line) => line.trim() !== '' && !blockStart.test(line))].join(' ')} resolve={resolve} /></p>;
}

export function Markdown({ text, resolve }: { text: string; resolve: Resolve }) {
  const lines = text.split('\n');
  const blocks: ReactNode[] = [];
  while (lines.length > 0) blocks.push(block(lines, resolve));
  return <div className="manual-text">{blocks.map((content, index) => content && <div key={index}>{content}</div>)}</div>;
}

function headingsOf(page: string): { index: number; level: number; title: string }[] {
  let inCode = false;
  return page.split('\n').flatMap((line, index) => {
    if (line.startsWith('```')) inCode = !inCode;
    const match = inCode ? null : /^(#+) (.*)/.exec(line);
    return match ? [{ index, level: match[1]?.length ?? 1, title: (match[2] ?? '').replaceAll('`', '') }] : [];
  });
}

/**
 * Returns a heading of `page` and the text below it, or the whole page if no heading has this anchor.
 * The anchor may also come from `otherLanguage`, which has the same headings in the same order.
 */
export function sectionOf(page: string, anchor?: string, otherLanguage = ''): { title: string; text: string } {
  const headings = headingsOf(page);
  const positionIn = (text: string) => headingsOf(text).findIndex(({ title }) => anchorOf(title) === anchor);
  const start = headings[positionIn(page)] ?? headings[positionIn(otherLanguage)] ?? headings[0];
  if (!start) return { title: '', text: page };
  const end = headings.find(({ index, level }) => index > start.index && level <= start.level);
  return { title: start.title, text: page.split('\n').slice(start.index + 1, end?.index).join('\n') };
}
