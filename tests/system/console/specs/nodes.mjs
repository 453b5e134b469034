import assert from 'node:assert/strict';
import { act, api, confirmDialog, gone, lab, open, see, test, until, visit } from '../harness.mjs';

const member = (page, id) => page.getByRole('table', { name: 'Members' }).getByRole('row', { name: `Node ${id}` });

test('nodes: an operator drains another node, ends the drain and transfers leadership', async () => {
  const page = await open('#/nodes', { role: 'operator' });
  await act(member(page, 2), 'Drain', { command: 'mainstay drain 2', axe: true });
  await see(member(page, 2), 'Draining');

  await member(page, 2).getByRole('button', { name: 'Make leader', disabled: false }).click();
  await page.getByRole('dialog').getByText('mainstay drain 2 --end', { exact: true }).waitFor();
  assert.ok(await page.getByRole('dialog').getByRole('button', { name: 'Make leader' }).isDisabled());
  await page.keyboard.press('Escape');
  assert.match((await api.raw('POST', 'v1/cluster/transfer', { to: 2 })).json.detail, /because it is draining/);

  await visit(page, '#/overview');
  await page.getByRole('link', { name: /Fault tolerance\s*1 node\s*2 of 3 voters ready, 1 draining/ }).waitFor();
  await until(async () => /^mainstay_voter_failures_tolerated 1$/m.test((await api('GET', 'metrics')).text));
  await visit(page, '#/nodes');

  await act(member(page, 2), 'End drain', { command: 'mainstay drain 2 --end' });
  await see(member(page, 2), /^Ready$/);
  await act(member(page, 2), 'Make leader', { command: 'mainstay transfer --to 2' });
  await see(member(page, 2), /^Leader$/);
  const { entries } = (await api('GET', 'v1/audit?search=lab-operator')).json;
  for (const action of ['drain node', 'transfer leadership']) {
    assert.ok(entries.some(({ what, outcome }) => what === action && outcome === 'done'), action);
  }
});

test('nodes: with every node drained, the console and the tool say that the cluster has a critical problem', async () => {
  const page = await open('#/nodes', { role: 'operator' });
  await member(page, 3).getByRole('button', { name: 'Drain' }).click();
  await see(page.getByRole('dialog'), 'hands its adapters and services to other nodes');
  for (const node of [1, 2]) await api('POST', `v1/nodes/${node}/drain`);
  await see(page.getByRole('dialog'), 'no other node is known to be ready');
  await confirmDialog(page, 'Drain');
  await visit(page, '#/overview');
  await page.locator('.verdict.tone-critical').waitFor();
  await see(page, 'every running node is draining or not ready');
  await gone(page, 'The cluster is serving');
  await until(async () => /\nverdict: The cluster has \d+ critical[^]*critical: no-ready-node/.test(await lab.call('status_text')));
  for (const node of [1, 2, 3]) await lab.call('tool', 'drain', node, '--end');
  await lab.call('start', 1, 2, 3);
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
