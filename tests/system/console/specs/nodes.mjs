import assert from 'node:assert/strict';
import { act, api, lab, open, see, test, until } from '../harness.mjs';

const member = (page, id) => page.getByRole('table', { name: 'Members' }).getByRole('row', { name: `Node ${id}` });

test('nodes: an operator drains another node, ends the drain and transfers leadership', async () => {
  const page = await open('#/nodes', { role: 'operator' });
  await act(member(page, 2), 'Drain', { command: 'mainstay drain 2', axe: true });
  await see(member(page, 2), 'Draining');

  await member(page, 2).getByRole('button', { name: 'Make leader', disabled: false }).click();
  await see(page.getByRole('dialog'), /node 2 is not ready/i);
  await page.keyboard.press('Escape');

  await act(member(page, 2), 'End drain', { command: 'mainstay drain 2 --end' });
  await see(member(page, 2), /^Ready$/);
  await act(member(page, 2), 'Make leader', { command: 'mainstay transfer --to 2' });
  await see(member(page, 2), /^Leader$/);
  const actions = async () => (await api('GET', 'v1/audit?search=lab-operator')).json.entries.map((entry) => entry.what);
  await until(async () => (await actions()).includes('drain node') && (await actions()).includes('transfer leadership'));
});

test('nodes: a writer sees links, certificates and the supervision tree, but cannot act', async () => {
  const page = await open('#/nodes', { role: 'writer' });
  await until(async () => (await page.getByRole('table', { name: 'Links and clocks' }).getByText('Connected').count()) === 6);
  await until(async () => (await page.getByRole('table', { name: 'Certificates' }).locator('time').count()) === 9);
  const drain = member(page, 3).getByRole('button', { name: 'Drain', disabled: true });
  await drain.press('Enter');
  await see(page, 'This requires the operator role. Your token has the writer role.');
  assert.equal(await page.getByRole('dialog').count(), 0);

  await member(page, 3).getByRole('link').click();
  await see(page, new URL(lab.origins[3]).host);
  const tree = page.getByRole('list', { name: 'Supervision tree of node 3' });
  await tree.getByText('Built-in components').click();
  await tree.locator('.tree-line', { hasText: /^replica$/ }).getByRole('img', { name: 'Running' }).waitFor();
  await see(page, 'Yes, a quorum remains');
});
