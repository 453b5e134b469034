// Orders pass from gate_orders through the actors of the kind gate to shop_orders, which adapter depot exports.
import assert from 'node:assert/strict';
import { act, api, checkAccessibility, confirmDialog, gone, lab, open, see, test, until, visit } from '../harness.mjs';

const read = async (path) => (await api('GET', path)).json;
const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const place = (number, fields) =>
  api('PUT', `v1/collections/gate_orders/records/${number}`, { number, serial: 1, customer: 'C', ...fields });
const traceOf = (number, options) => open(`#/integration/trace/${number}`, { role: 'operator', ...options });

async function openGate() {
  for (const name of ['shop_orders', 'gate_orders']) await api('PUT', `v1/collections/${name}`, {});
  await lab.call('open_shop');
  await lab.call('install_gate');
  for (const path of ['v1/services/gate', 'v1/adapters/depot']) await until(() => api('POST', `${path}/resume`));
  await until(() => api('POST', 'v1/actors/gate/ready/store', {}));
  await until(async () => (await read('v1/adapters/depot')).state === 'running');
}

test('a trace follows an order through a paused kind and a paused adapter, and through a hold', async () => {
  await openGate();
  await api('POST', 'v1/services/gate/pause');
  await api('POST', 'v1/adapters/depot/pause');
  const runners = async () => (await read('v1/services')).services.find(({ service }) => service === 'gate').candidates;
  await until(async () => (await runners()).every(({ state }) => state !== 'running'));
  await place('G-1', { note: '' });
  const page = await traceOf('G-1');
  await see(page, 'G-1 is waiting for the actor gate.');
  await see(page, 'waits at the follow rule of gate');
  await act(page, 'Resume', { command: 'mainstay service resume gate' });
  await see(page, 'G-1 is waiting to be sent to depot');
  await act(page, 'Resume', { command: 'mainstay flow resume depot' });
  await see(page, 'G-1 has been delivered to depot');

  await place('G-1', { note: 'hold' });
  await see(page, 'The actor gate/C may be holding G-1 back');
  await checkAccessibility(page);
  await see(await traceOf('G-1', { language: 'zh' }), 'G-1 可能被 Actor gate/C 暂扣');

  await visit(page, '#/records/gate_orders/G-1');
  await button(page, 'Delete').click();
  await see(page.getByRole('dialog'), 'The actors of gate follow gate_orders');
  await gone(page, 'No adapter will send this change');
});

test('the dead letter of an actor blocks the trace, is listed under Integration, and is shown before a discard', async () => {
  await openGate();
  await place('G-2', { customer: 'D' });
  const page = await traceOf('G-2');
  await see(page, 'G-2 is stuck. The actor gate/D could not process it');
  await visit(page, '#/integration/letters');
  await see(page, 'gate has 1 dead letter');
  await page.getByRole('link', { name: 'Open gate' }).click();
  await button(page, 'Discard').click();
  for (const text of ['check · gate_orders/G-2', "'note'", 'You cannot undo this']) await see(page.getByRole('dialog'), text);
  await confirmDialog(page, 'Discard');
  await visit(page, '#/integration/trace/G-2');
  await see(page, 'was discarded before the actor gate/D processed it');
});

test('an actor that has called retry_later says why it waits', async () => {
  await openGate();
  await place('G-3', { customer: 'E', note: 'later' });
  await place('G-4', { customer: 'E', note: '' });
  const page = await traceOf('G-4');
  await see(page, 'waits in the mailbox of gate/E');
  await see(page, 'the rating is missing');
  for (const address of ['#/services/gate', '#/services/gate/E']) {
    await visit(page, address);
    await see(page, 'The actor E is waiting');
    await see(page, 'the rating is missing');
  }
  assert.match(JSON.stringify(await lab.tool('actor', 'show', 'gate', 'E')), /the rating is missing/);
  await api('PUT', 'v1/collections/gate_orders/records/rating', {});
  await gone(page, 'The actor E is waiting');
});

test('the history of an actor shows empty lists, changed types and the caller', async () => {
  await openGate();
  const states = [{ count: 1 }, { count: 1, lines: [] }, { count: '1', lines: [] }];
  for (const state of states) await api('POST', 'v1/actors/gate/H/store', state);
  const page = await open('#/services/gate/H');
  const rows = page.getByRole('table', { name: 'History', exact: true }).getByRole('row');
  await see(rows.nth(1), 'count: 1 → "1"');
  await see(rows.nth(2), /^lines: \S/);
  await see(rows.nth(2), /^store$/);
  await see(rows.nth(2), /^token$/);
});
