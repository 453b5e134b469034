// What the list of orders and a single order share.
import { Badge, Muted, Progress, formatDate, lookup, now } from '../../kit';
import type { Answer } from '../plant/answer';
import { useTexts } from './texts';

export const amounts = ['quantity', 'shipped', 'cancelled', 'open'] as const;

export type Line = Record<'line' | 'item' | 'unit' | typeof amounts[number], string>;
export type Goods = Record<'item' | 'quantity' | 'unit', string>;
export type Move = Goods & Record<'key' | 'kind' | 'time' | 'shipment', string>;

/** A node of an earlier release omits the optional fields. */
export interface Shipment extends Record<'key' | 'shipment' | 'status' | 'shipped_at', string> {
  tracking?: string;
  lines?: Goods[];
}

export interface Order extends Record<'key' | 'order' | 'customer' | 'customer_reference' | 'ordered' | 'requested' | 'status', string> {
  progress: string;
  percent: number;
  lines: Line[];
  /** The earliest requested date of an open line. */
  due: string;
  overdue: boolean;
  /** Only an order that was asked for by its key has these. */
  shipments?: Shipment[];
  moves?: Move[];
  /** These keys link an order to its copy in the ERP, and back. */
  counted_as?: string;
  copy_of?: string;
}

export interface Orders extends Answer<Order> {
  next: string | null;
  counts: Record<string, number>;
  overdue: number;
}

/** Orders become overdue at the reader's midnight. */
export const today = () => formatDate(new Date(now()));

export function DueDate({ order: { due, overdue, progress } }: { order: Order }) {
  const t = useTexts();
  const days = Math.round((Date.parse(today()) - Date.parse(due)) / 86_400_000);
  if (!due) return <Muted />;
  if (overdue && progress === 'unknown') return <><time>{due}</time> <Badge tone="warning">{t.mayBeLate}</Badge></>;
  return <><time>{due}</time> {overdue && <Badge tone="critical">{days > 0 ? t.late(days) : t.views.overdue}</Badge>}</>;
}

export function OrderProgress({ order: { progress, percent } }: { order: Order }) {
  const t = useTexts();
  return (
    <>
      <span className="nowrap">{lookup(t.views, progress) ?? progress} {progress === 'partial' && <Muted>{percent}%</Muted>}</span>
      {['unshipped', 'partial', 'shipped'].includes(progress) && (
        <Progress value={percent} max={100} label={t.progress} tone={progress === 'shipped' ? 'ok' : 'busy'} />
      )}
    </>
  );
}
