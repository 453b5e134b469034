// Marks the rows of a recall that its gaps concern.
import { Badge, lookup } from '../../kit';
import type { Gap } from '../plant/answer';
import type { Field } from '../plant/fields';
import type { Marked, Recall } from './answer';
import { useTexts } from './texts';

/** Returns a function that words the doubts about a row. */
export function useDoubts({ gaps }: Recall): (row: Marked) => { isExcess: boolean; text: string }[] {
  const t = useTexts();
  return (row) => (row.gaps ?? []).map((code) => ({
    isExcess: gaps.find((gap) => gap.code === code)?.effect === 'excess',
    text: lookup(t.doubts, code) ?? code,
  }));
}

export function useDoubtField(recall: Recall): Field<Marked> {
  const t = useTexts();
  const doubtsOf = useDoubts(recall);
  return {
    title: t.doubt,
    text: (row) => doubtsOf(row).map(({ text }) => text).join('; '),
    cell: (row) => doubtsOf(row).map(({ isExcess, text }) => (
      <div key={text}><Badge tone={isExcess ? 'neutral' : 'warning'}>{text}</Badge></div>
    )),
    phone: 'line',
  };
}

/** The gaps whose rows are marked need no list of keys. A gap that also names other things keeps it. */
export function splitGaps({ gaps, rows, returns = [], totals = [] }: Recall): { marked: Gap[]; listed: Gap[] } {
  const names = new Set([...rows, ...returns, ...totals].flatMap((row) => (row.gaps ?? []).flatMap((code) => {
    const own = 'key' in row ? [row.lot, row.shipment, row.key] : [row.lot];
    return own.map((name) => `${code} ${name}`);
  })));
  const isMarked = (gap: Gap) => gap.names.every((name) => names.has(`${gap.code} ${name}`));
  return { marked: gaps.filter(isMarked), listed: gaps.filter((gap) => !isMarked(gap)) };
}
