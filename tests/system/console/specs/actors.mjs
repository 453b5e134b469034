import assert from 'node:assert/strict';
import { act, api, checkAccessibility, lab, open, see, test, until, visit } from '../harness.mjs';

const key = '订单<b>/1 #?';
const path = `v1/actors/order/${encodeURIComponent(key)}`;
const table = (page, name) => page.getByRole('table', { name, exact: true });

test('an actor shows its state, mail, timers and dead letters in both languages', async () => {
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
  await see(page, '"reserved"');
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
  for (const text of ['"shipped"', 'No timers are set', 'No messages are waiting']) await see(page, text);

  await visit(page, '#/services/order');
  await page.getByLabel('Key', { exact: true }).fill('..');
  await see(page, 'No actors found');
  await page.keyboard.press('Enter');
  await see(page, 'This actor has no state');
  await visit(page, '#/services/nothing/A');
  await see(page, 'There is no actor kind named nothing');
});
