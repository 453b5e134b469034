// The node's answer to a recall.
import type { Answer } from '../plant/answer';
import type { RecordName } from '../records/api';

export const places = ['shipped', 'returned', 'in_transit', 'on_hand', 'in_production', 'written_off'] as const;

/** `gaps` has the codes of the answer's gaps that concern the row. */
export interface Marked {
  gaps?: string[];
}

export type Lot = Record<'item' | 'lot', string>;
export type Goods = Lot & Record<'quantity' | 'unit', string>;
export type Movement = Goods & Marked & Record<'key' | 'shipment' | 'order' | 'customer', string>;
export type Line = Movement & RecordName & Record<'status' | 'shipped_at', string>;
export type Return = Movement & { time: string };
export type Remainder = Goods & Record<'code' | 'document', string>;
export type Total = Marked & Partial<Record<'item' | 'lot' | 'unit' | typeof places[number], string>>;
export type Position = Goods & { place: 'on_hand' | 'in_transit' | 'in_production'; location?: string; production_order?: string };
export type Link = Lot & Marked & Record<'from_item' | 'from_lot' | 'via' | 'document', string>;

export interface Customer extends Marked {
  customer: string;
  shipments: number;
  totals?: Total[];
}

/** A node of an earlier release omits the optional fields. */
export interface Recall extends Answer<Line> {
  /** Whether any record names the lot. */
  known: boolean;
  /** Whether stock movements confirm the documents. */
  balanced?: boolean;
  lots: string[];
  customers: Customer[];
  totals?: Total[];
  returns?: Return[];
  remainders?: Remainder[];
  requested?: Lot[];
  links?: Link[];
  /** The relabels that led to the requested lots. */
  sources?: Link[];
  stock?: Position[];
}

export interface Props {
  lot: string;
  recall: Recall;
}

export const lotKey = ({ item, lot }: Partial<Lot>) => JSON.stringify([item, lot]);
