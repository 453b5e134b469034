// Draws the path of a recall from left to right: the requested lots, each stage of their products, and the customers.
import { useState } from 'react';
import { Card, Mono, href } from '../../kit';
import { nameOf } from '../plant/fields';
import { type Lot, type Marked, type Props, type Recall, lotKey } from './answer';
import { useDoubts } from './doubts';
import './recall.css';
import { useTexts } from './texts';

/** These sizes in pixels are also in recall.css. */
const box = { width: 144, height: 48, gapX: 48, gapY: 10 };
const boxesPerColumnMax = 8;
const stagesMax = 8;

interface Box extends Marked {
  id: string;
  kind: 'source' | 'requested' | 'product' | 'customer' | 'more';
  code: string;
  name: string;
  address?: string;
}

interface Edge {
  from: string;
  to: string;
  label: string;
  isDoubtful: boolean;
}

const customerKey = (customer: string) => JSON.stringify([customer]);
const sourceOf = (link: Record<'from_item' | 'from_lot', string>): Lot => ({ item: link.from_item, lot: link.from_lot });

/** Each lot stands after all lots that led to it. Rework can form a cycle, so the number of passes is limited. */
function stagesOf({ links = [] }: Recall): Map<string, number> {
  const stages = new Map<string, number>();
  for (let pass = 0; pass < stagesMax; pass++) {
    for (const link of links) {
      const after = (stages.get(lotKey(sourceOf(link))) ?? 1) + 1;
      stages.set(lotKey(link), Math.max(after, stages.get(lotKey(link)) ?? 0));
    }
  }
  return stages;
}

function columnsOf(recall: Recall): Box[][] {
  const { requested = [], links = [], sources = [], totals = [], customers, names } = recall;
  const gaps = new Map(totals.map((total) => [lotKey(total), total.gaps]));
  const stages = stagesOf(recall);
  const placed = new Set<string>();
  const columns: Box[][] = [];
  const place = ({ item, lot }: Lot, depth: number, kind: Box['kind']) => {
    const id = lotKey({ item, lot });
    if (placed.has(id)) return;
    placed.add(id);
    const name = [item, nameOf(names, 'item', item)].filter(Boolean).join(' ');
    (columns[depth] ??= []).push({ id, kind, code: lot, name, gaps: gaps.get(id), address: href(['recall'], { lot, item }) });
  };
  for (const lot of requested) place(lot, 1, 'requested');
  for (const link of links) place(link, stages.get(lotKey(link)) ?? 2, 'product');
  for (const link of sources) place(sourceOf(link), 0, 'source');
  const last = customers.map(({ customer, gaps: own }): Box => (
    { id: customerKey(customer), kind: 'customer', code: customer, name: nameOf(names, 'customer', customer) ?? '', gaps: own }
  ));
  return [...columns, last].filter((column) => column?.length > 0);
}

function edgesOf({ links = [], sources = [], rows, requested = [] }: Recall): Edge[] {
  const lots = [...requested, ...links];
  const known = new Set(lots.map(lotKey));
  const steps = [...sources, ...links].map((link) => (
    { from: lotKey(sourceOf(link)), to: lotKey(link), label: link.document, isDoubtful: link.gaps !== undefined }
  ));
  const deliveries = rows.filter(({ status }) => status === 'shipped' || status === 'delivered').map((row) => {
    // A shipment may use another system's code for the item.
    const lot = known.has(lotKey(row)) ? row : lots.find((one) => one.lot === row.lot) ?? row;
    return { from: lotKey(lot), to: customerKey(row.customer), label: row.shipment, isDoubtful: row.gaps !== undefined };
  });
  return [...steps, ...deliveries];
}

/** Gives each box its position. The boxes that do not fit into a column share its last one. */
function layOut(columns: Box[][], more: (count: number) => string) {
  const rows = Math.min(boxesPerColumnMax, Math.max(...columns.map((column) => column.length)));
  const positions = new Map<string, { x: number; y: number }>();
  const boxes = columns.flatMap((column, depth) => {
    const shown = Math.min(column.length, rows);
    column.forEach(({ id }, index) => {
      const row = Math.min(index, shown - 1) + (rows - shown) / 2;
      positions.set(id, { x: depth * (box.width + box.gapX), y: row * (box.height + box.gapY) });
    });
    if (column.length <= rows) return column;
    const rest = column.slice(rows - 1);
    return [...column.slice(0, rows - 1), { id: rest[0]?.id ?? '', kind: 'more', code: '', name: more(rest.length) } as Box];
  });
  const size = { width: columns.length * (box.width + box.gapX) - box.gapX, height: rows * (box.height + box.gapY) - box.gapY };
  return { boxes, positions, size };
}

export function Path({ recall }: Props) {
  const t = useTexts();
  const doubtsOf = useDoubts(recall);
  const [pointed, setPointed] = useState('');
  const columns = columnsOf(recall);
  if (columns.length < 2 || !recall.requested) return null;
  const { boxes, positions, size } = layOut(columns, t.more);
  const curves = new Map<string, Edge>();
  for (const edge of edgesOf(recall)) {
    const [from, to] = [positions.get(edge.from), positions.get(edge.to)];
    if (!from || !to) continue;
    const [x, y, endY] = [from.x + box.width, from.y + box.height / 2, to.y + box.height / 2];
    const curve = `M${x} ${y}C${x + box.gapX / 2} ${y} ${to.x - box.gapX / 2} ${endY} ${to.x} ${endY}`;
    if (curves.get(curve)?.isDoubtful !== false) curves.set(curve, edge);
  }
  return (
    <Card title={t.path} note={t.pathNote}>
      <div className="recall-scroll" role="group" aria-label={t.path} tabIndex={0}>
        <div className="recall-path" style={size}>
          <svg {...size} aria-hidden="true">
            {[...curves].map(([curve, { from, to, label, isDoubtful }]) => (
              <path key={curve} d={curve} className={`${isDoubtful ? 'doubtful' : ''} ${[from, to].includes(pointed) ? 'pointed' : ''}`}>
                <title>{label}</title>
              </path>
            ))}
          </svg>
          {boxes.map((one) => {
            const Tag = one.address ? 'a' : 'div';
            const doubts = doubtsOf(one).map(({ text }) => text);
            const notes = [one.name, ...(one.kind === 'source' ? [t.formerNumber] : doubts)].filter(Boolean).join(' · ');
            const { x: left, y: top } = positions.get(one.id) ?? {};
            const className = `recall-box ${one.kind}${doubts.length > 0 ? ' doubtful' : ''}`;
            return (
              <Tag
                key={one.id} href={one.address} className={className} style={{ left, top }} title={`${one.code} ${notes}`}
                onPointerEnter={() => setPointed(one.id)} onPointerLeave={() => setPointed('')}
              >
                {one.code && <Mono>{one.code}</Mono>}
                {notes && <bdi className="recall-note">{notes}</bdi>}
              </Tag>
            );
          })}
        </div>
      </div>
    </Card>
  );
}
