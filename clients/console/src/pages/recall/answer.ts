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
export type Receipt = Lot & Record<'key' | 'receipt' | 'status' | 'supplier' | 'received_at' | 'received' | 'unit', string>;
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
  /** The goods that went to nobody known. Its code is empty. */
  unknown_customer?: Customer;
  totals?: Total[];
  returns?: Return[];
  remainders?: Remainder[];
  requested?: Lot[];
  links?: Link[];
  /** The relabels that led to the requested lots. */
  sources?: Link[];
  stock?: Position[];
  /** Only a lot that no other record names has them. */
  receipts?: Receipt[];
  /** The lots that the question for an unknown lot may have meant. */
  similar?: Lot[];
}

export interface Props {
  lot: string;
  recall: Recall;
  /** The time at which the answer arrived. */
  at: number;
}

export const allCustomers = ({ unknown_customer: unknown, customers }: Recall) => (unknown ? [unknown, ...customers] : customers);

export const lotKey = ({ item, lot }: Partial<Lot>) => JSON.stringify([item, lot]);
