import assert from 'node:assert/strict';
import { act, api, checkAccessibility, lab, open, see, test, until, visit } from '../harness.mjs';

const key = '订单<b>/1 #?';
const path = `v1/actors/order/${encodeURIComponent(key)}`;
const table = (page, name) => page.getByRole('table', { name, exact: true });

test('an actor shows its state, history, mail, timers and dead letters in both languages', async () => {
  for (const [method, address, body] of await lab.call('install_order_example')) await api(method, address.slice(1), body);
  await api('PUT', 'v1/collections/payments/records/P1', `{"order":"${key}","amount":"unknown","serial":12345678901234567891}`);
  await until(async () => (await api('GET', path)).json.dead_letters.length === 1);
  await api('POST', `${path}/place`, { item: 'BOLT', quantity: 4 });

  const page = await open('#/overview', { role: 'operator' });
  await page.getByRole('navigation').getByRole('link', { name: 'Actors and services' }).click();
  await table(page, 'Kinds of actors').getByRole('link', { name: 'order', exact: true }).click();
  await see(table(page, 'Dead letters'), `order/${key}`);
  await checkAccessibility(page);
  await table(page, 'Actors').getByRole('link', { name: key }).click();
  await see(table(page, 'Timers'), 'expire');
  await see(page.getByRole('region', { name: 'State', exact: true }), /^reserved$/);
  await see(table(page, 'Dead letters'), "the field 'amount'");
  await page.getByText('pay · payments/P1').click();
  await see(page, '12345678901234567891');
  await checkAccessibility(page);

  await api('POST', 'v1/services/order/pause');
  await see(page, 'Paused');
  await act(page, 'Retry', { command: /^mainstay service retry order \d+-\d+$/ });
  await see(table(page, 'Waiting messages'), 'payments/P1');

  const chinese = await open(new URL(page.url()).hash, { role: 'reader', language: 'zh', theme: 'dark' });
  await see(table(chinese, '待处理消息'), 'payments/P1');
  await see(table(chinese, '定时器'), 'expire');
  await see(chinese, '没有死信');
  assert.equal(await chinese.getByRole('heading', { level: 1 }).innerText(), key);
  await chinese.close();

  await api('PUT', 'v1/collections/payments/records/P1', { order: key });
  await api('POST', 'v1/services/order/resume');
  for (const text of [/^shipped$/, 'No timers are set', 'No messages are waiting']) await see(page, text);
  await see(table(page, 'History'), /status: reserved → (packing|shipped)/);

  await visit(page, '#/services/order');
  await page.getByLabel('Key', { exact: true }).fill('..');
  await see(page, 'No actors found');
  await page.keyboard.press('Enter');
  await see(page, 'This actor has no state');
  await visit(page, '#/services/nothing/A');
  await see(page, 'There is no actor kind named nothing');
});

test('a killed worker appears in the supervision tree and as a crash, in both languages', async () => {
  await lab.call('install_order_example');
  const workers = async () => (await api('GET', 'v1/nodes')).json.nodes.flatMap(({ report }) => report?.actors ?? []);
  await until(async () => (await workers()).some(({ name, pid }) => name === 'packing/worker' && pid));
  const page = await open('#/services', { role: 'reader' });
  assert.ok(await lab.call('kill_worker', (await api('GET', 'v1/nodes')).json.nodes, 'packing'));
  const branch = page.locator('.tree .tree > li', { has: page.getByRole('link', { name: 'packing', exact: true }) });
  await see(branch, '1 restart');
  await see(branch, /Last exit: .*SIGKILL/);
  await see(page.getByRole('region', { name: 'Recent crashes' }), /The worker of 'packing' crashed on node \d/);
  await checkAccessibility(page);
  await page.getByRole('button', { name: '中文' }).click();
  const crash = /packing 的工作进程在节点 \d 上崩溃/;
  await visit(page, '#/services/packing/A');
  await see(page, crash);
  const elsewhere = { ...(await api('GET', 'v1/actors/packing/B')).json, shard: 'packing.1' };
  await page.route(/v1\/actors\/packing\//, (route) => route.fulfill({ json: elsewhere }));
  await visit(page, '#/services/packing/B');
  await see(page, 'packing.1');
  await page.waitForResponse(/v1\/events/);
  assert.equal(await page.getByText(crash).count(), 0, 'an actor shows only the crashes of its own shard');
});

test('a standard record is shown as fields, with exact numbers and its text as text', async () => {
  const value = '{"shipment":"<b>S-1</b>","status":"shipped","lines":[{"item":"F-01","unit":"EA","shipped":12345678901234567891.10}]}';
  const page = await open('#/nodes', { role: 'reader' });
  const body = `{"versions":[{"version":1,"revision":1,"time":"2030-01-01T00:00:00Z","value":${value}}],"next":null}`;
  await page.route(/\/history\?/, (route) => route.fulfill({ body, contentType: 'application/json' }));
  await visit(page, '#/records/shipments/S-1');
  for (const text of ['<b>S-1</b>', 'pieces', '12345678901234567891.10']) await see(page, text);
  assert.equal(await page.locator('.json').count(), 0);
  await checkAccessibility(page);
  await page.getByRole('link', { name: 'JSON' }).click();
  await see(page, '"F-01"');
});
