// The console while the cluster is in trouble, and behind a proxy.
import assert from 'node:assert/strict';
import { act, api, checkAccessibility, gone, lab, open, see, test, until, visit } from '../harness.mjs';

const member = (page, id) => page.getByRole('table', { name: 'Members' }).getByRole('row', { name: `Node ${id}` });
const box = (page, id) => page.getByRole('group', { name: `Node ${id}`, exact: true });
const green = (page) => page.locator('.tone-ok').count();

test('failures: a killed leader is named, and without a quorum the console still loads and explains', async () => {
  await api('POST', 'v1/tokens', { name: 'failures-audited', role: 'reader' });
  const leader = await lab.leader();
  const [survivor, other] = [1, 2, 3].filter((node) => node !== leader);
  const page = await open('#/overview', { node: survivor });
  await see(box(page, leader), /^Ready$/);
  await lab.kill(leader);
  await see(box(page, leader), 'Unreachable');
  const adapter = page.locator('.overview-node').getByRole('link', { name: 'wms', exact: true });
  await adapter.waitFor();
  assert.equal(await box(page, leader).locator('.overview-work').count(), 0);
  for (const text of [`node ${leader}:`, '2 of 3 voters are up']) {
    await page.locator('.finding', { hasText: text }).first().waitFor({ state: 'attached' });
  }
  await page.getByRole('link', { name: /Fault tolerance\s*None\s*2 of 3 voters ready/ }).waitFor();
  await page.getByRole('heading', { level: 1, name: /The cluster is serving.*attention/ }).waitFor();
  await visit(page, '#/overview/events');
  await see(page, new RegExp(`Node [${survivor}${other}] became the leader`));
  await visit(page, '#/nodes');
  const badge = page.getByRole('navigation').getByRole('link', { name: /^Nodes/ }).locator('.count');
  await until(async () => Number(await badge.innerText()) === (await page.locator('.finding').count()));
  await visit(page, `#/nodes/${leader}`);
  await see(page, 'This is the last report of the node.');
  assert.equal(await page.locator('main .tone-ok').count(), 0);

  await lab.kill(other);
  await visit(page, '#/overview');
  await page.reload();
  await see(page, `Node ${survivor} cannot reach a leader.`);
  await until(async () => (await page.getByRole('link', { name: /^Open node/ }).count()) === 0, 'no dead node is linked');
  await page.getByRole('heading', { level: 1, name: /critical problems? needs? action/ }).waitFor();
  await see(page, '1 of 3 voters are up, but a quorum needs 2');
  await see(page, /Data at risk \(RPO\)Unknown/);
  await until(async () => (await green(page)) === 0, 'nothing is green');
  await checkAccessibility(page);
  await visit(page, '#/nodes');
  await member(page, survivor).getByRole('button', { name: 'Make leader' }).click();
  await see(page.getByRole('dialog'), 'This is not possible now');
  assert.ok(await page.getByRole('dialog').getByRole('button', { name: 'Make leader' }).isDisabled());
  const answers = { 'orders?view=all': 'Orders', stock: 'Stock on hand', 'recall?lot=OPENING-F-02': 'Totals by lot' };
  for (const [view, name] of Object.entries({ ...answers, 'search?q=F-02': 'Matching records' })) {
    await visit(page, `#/${view}`);
    await page.getByRole('table', { name }).waitFor();
    await see(page, 'This is the copy on this node');
  }
  await visit(page, '#/access/audit');
  await see(page, 'This is the copy on this node');
  await see(page, 'create token');

  await lab.start(leader, other);
  await gone(page, 'This is the copy on this node');
  await see(page, 'Live');
});

test('failures: when the serving node dies, nothing stays green and the other nodes are linked', async () => {
  const page = await open('#/overview?range=day', { node: 3 });
  await see(box(page, 1), /^Ready$/);
  await lab.kill(3);
  await see(page, 'Node 3 does not respond.');
  await see(page, 'The state of the cluster is unknown.');
  assert.equal(await green(page), 0);
  assert.equal(await page.getByRole('link', { name: 'Open node 2' }).getAttribute('href'), `${lab.origins[2]}/#/overview?range=day`);
  await lab.start(3);
  await gone(page, 'Node 3 does not respond.');
  await until(() => green(page));
});

test('failures: the console works behind nginx under a path prefix, and tells a dead node from the proxy', async () => {
  const page = await open('#/nodes', { origin: await lab.call('nginx', 1), token: '' });
  await page.getByLabel('API token').fill(lab.tokens.operator);
  await page.keyboard.press('Enter');
  await act(member(page, 3), 'Drain');
  await act(member(page, 3), 'End drain');
  await visit(page, '#/manual/troubleshooting/the-cluster-has-no-leader');
  await see(page, 'Do not delete or move any data directory');
  await visit(page, '#/integration/trace/SO-000001');
  await see(page, /wms/i);
  await lab.kill(1);
  await see(page, 'Node 1 does not respond.');
  await lab.start(1);
});
