// What the answers about stock, orders, lots and business numbers share. The node says what each answer lacks.
import type { ReactNode } from 'react';
import {
  Disclosure, LinkButton, type Loaded, Notice, type Parameters, Row, get, href, lookup, query, useLoad, useQuorum,
} from '../../kit';
import { links } from '../integration/api';
import type { Names } from './fields';
import { usePlantTexts } from './texts';

export interface Gap {
  code: string;
  text: string;
  names: string[];
  /** A node of an earlier release omits it. */
  effect?: 'missing' | 'excess';
}

export interface Answer<Row> {
  rows: Row[];
  count: number;
  gaps: Gap[];
  names?: Names;
}

/** An answer may read a whole collection, so it has the node's long deadline and is not polled. */
export function useAnswer<T>(path: string | null, parameters: Parameters, raw?: string[]): Loaded<T> {
  const local = !useQuorum();
  const address = (path ?? '') + query({ ...parameters, level: local ? 'local' : undefined });
  const loaded = useLoad(path && address, (signal) => get<T>(address, { signal, raw }), { every: 0, costly: true });
  return local ? { ...loaded, stale: true, local } : loaded;
}

/** The node names at most this many examples of a gap. */
const namesMax = 20;

function useGapText(): (gap: Gap) => string {
  const t = usePlantTexts();
  return ({ code, text, names }) => lookup(t.gaps, code)?.(names.join(t.separator) + (names.length < namesMax ? '' : t.andMore)) ?? text;
}

/** Returns a function that words the gaps for the end of a downloaded file. */
export function useGapLines(): (gaps: Gap[]) => string[] {
  const t = usePlantTexts();
  const textOf = useGapText();
  return (gaps) => gaps.map((gap) => t.partialLine(gap.effect ? `${textOf(gap)} ${t.effects[gap.effect]}` : textOf(gap)));
}

interface GapsProps {
  gaps: Gap[];
  actions?: ReactNode;
  /** Further gaps, which the page shows as marks on its rows. `markedText` says so. */
  marked?: Gap[];
  markedText?: string;
}

export function Gaps({ gaps, actions, marked = [], markedText }: GapsProps) {
  const t = usePlantTexts();
  const textOf = useGapText();
  if (gaps.length + marked.length === 0) return null;
  // The node's own sentence can add a detail to each name, such as the order behind a dead letter.
  const detailed = gaps.filter(({ text, names }) => names.some((name) => text.includes(`${name} (`)));
  // A token that may not see dead letters gets the names of collections instead.
  const letters = gaps.find(({ code }) => code === 'dead_letters')?.names.filter((name) => name.includes('/')) ?? [];
  return (
    <Notice tone="warning" title={t.partial} actions={actions}>
      {(['missing', 'excess'] as const).map((effect) => {
        const hasEffect = (gap: Gap) => (gap.effect ?? 'missing') === effect;
        return [...gaps, ...marked].some(hasEffect) && (
          <div key={effect}>
            <p><b>{t.effects[effect]}</b> {marked.some(hasEffect) && markedText}</p>
            {gaps.filter(hasEffect).map((gap) => <p key={gap.code}>{textOf(gap)}</p>)}
          </div>
        );
      })}
      {detailed.length + letters.length > 0 && (
        <Disclosure summary={t.details}>
          {detailed.map(({ code, text }) => <p key={code} lang="en">{text}</p>)}
          {letters.map((key) => <a key={key} href={links.letter(key)}>{t.openLetter(key)}</a>)}
        </Disclosure>
      )}
    </Notice>
  );
}

/** Filters take codes, so this offers to look up what may be a name or a barcode. */
export function SearchInstead({ texts }: { texts: string[] }) {
  const t = usePlantTexts();
  const button = (q: string, index: number) => q && <LinkButton key={index} href={href(['search'], { q })}>{t.searchFor(q)}</LinkButton>;
  return <Row>{texts.map(button)}</Row>;
}
