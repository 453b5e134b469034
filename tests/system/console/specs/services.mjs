import assert from 'node:assert/strict';
import { act, api, checkAccessibility, confirmDialog, lab, open, see, test, until, visit } from '../harness.mjs';
import { download } from '../tables.mjs';

const reorder = async () => (await api('GET', 'v1/services')).json.services.find(({ service }) => service === 'reorder');
const letters = async () => (await api('GET', 'v1/services/reorder/letters')).json.letters;
const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const rowOf = (page, text) => page.getByRole('row').filter({ hasText: text });

async function startService(proposals = {}) {
  await api('PUT', 'v1/collections/reorder_levels', {});
  await api('PUT', 'v1/collections/reorder_proposals', proposals);
  await lab.call('define_reorder_service');
  await until(async () => (await reorder()).state === 'running');
}

test('an operator pauses, resumes and moves a service, and a writer may not', async () => {
  await startService();
  const writer = await open('#/services', { role: 'writer' });
  for (const name of ['Pause', 'Move']) assert.match(await button(rowOf(writer, 'reorder'), name).getAttribute('title'), /operator/);
  await writer.close();

  const page = await open('#/services', { role: 'operator' });
  const row = rowOf(page, 'reorder');
  await see(row, '< 5 s');
  await act(row, 'Pause', { command: 'mainstay service pause reorder' });
  await see(row, 'Paused');
  assert.doesNotMatch(await row.innerText(), /< 5 s/);
  await act(row, 'Resume', { command: 'mainstay service resume reorder' });
  await see(row, 'Running');

  const to = await until(async () => (await reorder()).node).then((node) => (node % 3) + 1);
  await button(row, 'Move').click();
  await page.getByLabel('Preferred node').selectOption(String(to));
  await see(page.getByRole('dialog'), `mainstay service move reorder ${to}`);
  await confirmDialog(page, 'Move');
  await see(row, `Node ${to}`);
  await api('POST', 'v1/services/reorder/move', { to: 0 });

  await visit(page, '#/services/nothing');
  await see(page, 'There is no service named nothing');
});

test('the dead letters of a service are shown exactly, retried and discarded', async () => {
  // The schema rejects every proposal of the service, so each level below becomes a dead letter.
  await startService({ schema: { required: ['approved'] } });
  const key = '螺栓<b>/R1';
  const level = '{"minimum":"5","serial":12345678901234567891}';
  const put = async (name) => {
    await api('PUT', `v1/collections/reorder_levels/records/${encodeURIComponent(name)}`, level);
    await until(async () => (await letters()).some((letter) => letter.key === name));
  };
  for (const name of [key, 'B/R1', 'C/R1', 'D/R1']) await put(name);
  const page = await open('#/services', { role: 'operator' });
  await rowOf(page, 'reorder').getByRole('link', { name: '4', exact: true }).click();
  const row = rowOf(page, `reorder_levels/${key}`);
  await row.getByText('Version 1').click();
  await see(row, '12345678901234567891');
  assert.deepEqual((await download(page)).rows.map(({ ID }) => ID.slice(1)), (await letters()).map(({ id }) => id));
  await checkAccessibility(page);

  await act(row, 'Discard', { command: /^mainstay service discard reorder \d+-0$/ });
  await api('PUT', 'v1/collections/reorder_proposals', { schema: null });
  await act(rowOf(page, 'B/R1'), 'Retry', { command: /^mainstay service retry reorder \d+-0$/ });
  await until(async () => (await letters()).length === 2);
  await act(page, 'Retry all', { command: 'mainstay service retry reorder --all' });
  await see(page, 'No dead letters');
  const { records } = (await api('GET', 'v1/collections/reorder_proposals/records')).json;
  assert.deepEqual(records.map((record) => record.key), ['B/R1', 'C/R1', 'D/R1']);

  await api('PUT', 'v1/collections/reorder_proposals', { schema: { required: ['approved'] } });
  await put('E/R1');
  await act(page, 'Discard all', { command: 'mainstay service discard reorder --all' });
  assert.deepEqual(await letters(), []);
});
