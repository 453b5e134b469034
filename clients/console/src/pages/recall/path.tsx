// Draws the path of a recall from left to right: the requested lots, each stage of their products, and the customers.
import { useId, useMemo, useState } from 'react';
import { Card, Load, Mono, href, lookup, useLoad } from '../../kit';
import { nameOf } from '../plant/fields';
import { type Lot, type Marked, type Props, type Recall, allCustomers, lotKey } from './answer';
import { useDoubts } from './doubts';
import type * as Layout from './layout';
import './recall.css';
import { useTexts } from './texts';

const boxesPerStageMax = 8;
/** In pixels. Each note has room for two lines. */
const heights = { box: 48, note: 30 };

interface Box extends Marked {
  id: string;
  kind: 'source' | 'requested' | 'product' | 'customer' | 'more';
  code: string;
  name: string;
  address?: string;
  /** The number of boxes for which a box of the kind `more` stands. */
  count?: number;
}

interface Edge {
  from: string;
  to: string;
  label: string;
  isDoubtful: boolean;
}

const customerKey = (customer: string) => JSON.stringify([customer]);
const sourceOf = (link: Record<'from_item' | 'from_lot', string>): Lot => ({ item: link.from_item, lot: link.from_lot });

/** Groups the boxes by the number of steps that first led to them. The node lists the links in that order. */
function stagesOf(recall: Recall): Box[][] {
  const { requested = [], links = [], sources = [], totals = [], names } = recall;
  const gaps = new Map(totals.map((total) => [lotKey(total), total.gaps]));
  const depths = new Map<string, number>();
  const stages: Box[][] = [[], []];
  const place = ({ item, lot }: Lot, depth: number, kind: Box['kind']) => {
    const id = lotKey({ item, lot });
    if (depths.has(id)) return;
    depths.set(id, depth);
    const name = [item, nameOf(names, 'item', item)].filter(Boolean).join(' ');
    (stages[depth] ??= []).push({ id, kind, code: lot, name, gaps: gaps.get(id), address: href(['recall'], { lot, item }) });
  };
  for (const lot of requested) place(lot, 1, 'requested');
  for (const link of links) place(link, (depths.get(lotKey(sourceOf(link))) ?? 1) + 1, 'product');
  for (const link of sources) place(sourceOf(link), 0, 'source');
  const customers = allCustomers(recall).map(({ customer, gaps: own }): Box => (
    { id: customerKey(customer), kind: 'customer', code: customer || '?', name: nameOf(names, 'customer', customer) ?? '', gaps: own }
  ));
  return [...stages, customers];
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

/** The boxes that do not fit into a stage share its last one. A line is doubtful only if all steps that it stands for are. */
function graphOf(recall: Recall) {
  const shownAs = new Map<string, string>();
  const boxes = stagesOf(recall).flatMap((stage, depth) => {
    const own = stage.length > boxesPerStageMax ? stage.slice(0, boxesPerStageMax - 1) : stage;
    const more: Box = { id: `more ${depth}`, kind: 'more', code: '', name: '', count: stage.length - own.length };
    stage.forEach(({ id }, index) => shownAs.set(id, index < own.length ? id : more.id));
    return more.count ? [...own, more] : own;
  });
  const edges = new Map<string, Edge>();
  for (const edge of edgesOf(recall)) {
    const [from, to] = [shownAs.get(edge.from), shownAs.get(edge.to)];
    if (from && to && from !== to && edges.get(from + to)?.isDoubtful !== false) edges.set(from + to, { ...edge, from, to });
  }
  const heightOf = ({ kind, gaps = [] }: Box) => heights.box + heights.note * (kind === 'source' || kind === 'more' ? 1 : gaps.length);
  return { boxes: boxes.map((box) => ({ ...box, height: heightOf(box) })), edges: [...edges.values()] };
}

function Drawing({ recall, graph, layOut }: { recall: Recall; graph: ReturnType<typeof graphOf>; layOut: typeof Layout.layOut }) {
  const t = useTexts();
  const doubtsOf = useDoubts(recall);
  const arrow = useId();
  const [pointed, setPointed] = useState('');
  const { boxes, edges, size } = useMemo(() => layOut(graph.boxes, graph.edges), [graph, layOut]);
  return (
    <div className="recall-scroll" role="group" aria-label={t.path} tabIndex={0}>
      <div className="recall-path" style={size}>
        <svg width={size.width} height={size.height} aria-hidden="true">
          <marker id={arrow} markerUnits="userSpaceOnUse" markerWidth={7} markerHeight={8} refX={7} refY={4} orient="auto">
            <polygon points="0,0 7,4 0,8" />
          </marker>
          {edges.map(({ from, to, line, label, isDoubtful }) => {
            const className = `${isDoubtful ? 'doubtful' : ''} ${[from, to].includes(pointed) ? 'pointed' : ''}`;
            return <path key={from + to} d={line} markerEnd={`url(#${arrow})`} className={className}><title>{label}</title></path>;
          })}
        </svg>
        {boxes.map((box) => {
          const { id, kind, code, count, address, left, top, width, height } = box;
          const Tag = address ? 'a' : 'div';
          const name = count ? t.more(count) : box.name;
          const doubts = doubtsOf(box).map(({ text }) => text);
          const notes = lookup({ source: [t.formerNumber], more: [t.separate] }, kind) ?? doubts;
          return (
            <Tag
              key={id} href={address} className={`recall-box ${kind}${doubts.length > 0 ? ' doubtful' : ''}`} title={`${code} ${name}`}
              style={{ left, top, width, height }} onPointerEnter={() => setPointed(id)} onPointerLeave={() => setPointed('')}
            >
              {code && <Mono>{code}</Mono>}
              {name && <bdi className="recall-name">{name}</bdi>}
              {notes.map((note) => <b key={note} className="recall-note">{note}</b>)}
            </Tag>
          );
        })}
      </div>
    </div>
  );
}

const loadLayout = () => import(new URL('console/recall-layout.js', document.baseURI).href) as Promise<typeof Layout>;

export function Path({ recall }: Props) {
  const t = useTexts();
  const graph = useMemo(() => graphOf(recall), [recall]);
  const layout = useLoad('recall layout', loadLayout, { every: 0 });
  if (graph.edges.length === 0) return null;
  return (
    <Card title={t.path} note={t.pathNote}>
      <Load of={layout}>{({ layOut }) => <Drawing recall={recall} graph={graph} layOut={layOut} />}</Load>
    </Card>
  );
}
