// Plants faults in the running demo, and repairs them as an operator would.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { api, lab, until } from './harness.mjs';

export const read = async (path) => (await api('GET', path)).json;

/** Runs a command that must succeed, and returns its output. */
export async function run(...words) {
  const { code, output, errors } = await lab.tool(...words);
  assert.equal(code, 0, `mainstay ${words.join(' ')}: ${output}${errors}`);
  return output;
}

/** Returns the number of the next order that the ERP sells and the credit check releases. */
export async function nextReleasedOrder() {
  const { orders_sold: sold } = JSON.parse(await run('demo', 'status', '--json'));
  const after = encodeURIComponent(`SO-${String(sold + 1).padStart(6, '0')}`);
  const first = async () => (await read(`v1/collections/released_orders/records?limit=1&after=${after}`)).records[0];
  return (await until(first)).value.order;
}

/**
 * Posts a move that the warehouse does not know, between two locations of its stock report. Returns the repair. No later move touches
 * the supplier's side of an opening lot, so no move in transit can explain the difference.
 */
export async function plantStockDifference() {
  const position = { item: 'F-01', lot: 'OPENING-F-01', unit: 'EA' };
  const move = (from, to) => {
    const id = randomUUID();
    const data = { reason: 'transfer', origin: { system: 'test', id }, extension: { reference: id } };
    const entry = { id, ...position, quantity: '15', from: { location: from }, to: { location: to }, data };
    return api('POST', 'v1/collections/stock_moves/entries', entry);
  };
  await until(async () => (await read('v1/stock?item=F-01')).rows.length > 0);
  await move('SUPPLIER', 'A-01');
  return () => move('A-01', 'SUPPLIER');
}

/** Installs a credit check that raises an exception for every order. Returns the function that installs the correct program again. */
export async function plantFailingActor() {
  const file = 'services/actors/credit_check_actor.py';
  const correct = await lab.call('read_file', file);
  const head = 'def check(turn: Turn) -> None:\n';
  assert.ok(correct.includes(head));
  await lab.call('write_file', file, correct.replace(head, `${head}    raise RuntimeError("the credit agency has no such customer")\n`));
  return () => lab.call('write_file', file, correct);
}
