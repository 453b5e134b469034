// An integration engineer's tasks: reading a definition, testing a file, and changing a record that an adapter exports.
import assert from 'node:assert/strict';
import { api, checkAccessibility, confirmDialog, lab, open, see, settings, test, until, visit } from '../harness.mjs';
import { download } from '../tables.mjs';

const order = (number, unit = 'pcs', note = '') =>
  `{"number":"${number}","serial":12345678901234567891,"note":"${note}","2":1.50,"1":1e3,"lines":[{"unit":"${unit}"}]}`;
const read = async (path) => (await api('GET', path)).json;
const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const choose = (page, name, text) => page.setInputFiles('input[type=file]', { name, mimeType: 'text/plain', buffer: Buffer.from(text) });
const stateOf = async (name) => (await read('v1/flows')).adapters.find(({ adapter }) => adapter === name)?.state;

async function openShop() {
  await api('PUT', 'v1/collections/shop_orders', {});
  await lab.call('open_shop');
  await until(async () => (await stateOf('shop')) === 'running' && (await stateOf('depot')) === 'running');
}

test('engineer: a definition is shown, and a sample is tested again when its mapping changes', async () => {
  await openShop();
  const page = await open('#/integration/adapters/shop', { role: 'operator' });
  await page.getByRole('link', { name: 'Definition' }).click();
  await see(page, 'pattern = "*.ndjson"');
  await page.getByText('Inbound order').click();
  await see(page, '"$lookup"');
  await checkAccessibility(page);

  await page.getByRole('link', { name: 'Test a file' }).click();
  await choose(page, 'orders.txt', order('T-1'));
  await see(page, 'would not read a file with this name');
  await choose(page, 'large.ndjson', 'x'.repeat(2 ** 20 + 1));
  await see(page, 'larger than 1 MiB');
  await choose(page, '订单.ndjson', `${order('T-1')}\n${order('T-2', '<b>托</b>')}\n`);
  await see(page, '2 messages tested, 1 failed');
  await see(page.locator('mark'), '<b>托</b>');
  await checkAccessibility(page);
  await lab.call('shop_learns_unit', '<b>托</b>');
  await see(page, '2 messages tested, none failed');
  await see(page.getByRole('group', { name: 'Would write shop_orders/T-1' }), '12345678901234567891');
  assert.equal((await api.raw('GET', 'v1/collections/shop_orders/records/T-1')).status, 404);
  await see((await open('#/integration/adapters/shop/definition', { role: 'writer' })).getByRole('main'), /operator/);
});

test('engineer: the edit, restore and delete dialogs say what they will send', async () => {
  await openShop();
  const path = 'v1/collections/shop_orders/records/V-1';
  await api('PUT', path, { number: 'V-1', note: 'first' });
  await until(async () => (await lab.call('depot_orders')).some((body) => body.includes('V-1')));
  const page = await open('#/records/shop_orders/V-1', { role: 'writer' });
  const dialog = page.getByRole('dialog');
  const review = async (value, text) => {
    await page.locator('textarea').fill(JSON.stringify(value));
    await button(page, 'Review and save').click();
    await see(dialog, text);
  };
  await button(page, 'Edit').click();
  await review({ number: 'V-1', note: 'second' }, 'will become a dead letter of depot');
  await button(dialog, 'Cancel').click();
  await page.route(/\/preview/, (route) => route.abort(), { times: 1 });
  await review({ number: 'V-1', note: 'third' }, 'It is not known exactly');
  await button(dialog, 'Cancel').click();
  await review({ number: 'V-2', note: 'first' }, 'This change will be sent to depot');
  await dialog.getByText('Sends order to depot').click();
  await dialog.getByLabel('Reason').fill('单号有误');
  await checkAccessibility(page);
  const written = page.waitForRequest((request) => request.method() === 'PUT');
  await confirmDialog(page, 'Save');
  assert.equal((await written).headers()['mainstay-note'], encodeURIComponent('单号有误'));
  await until(async () => (await lab.call('depot_orders')).some((body) => body.includes('V-2')));

  await button(page, 'Restore').first().click();
  await see(dialog.getByRole('region', { name: 'External systems' }), 'will become a dead letter of depot');
  await button(dialog, 'Cancel').click();
  await button(page, 'Delete').click();
  await see(dialog, 'No adapter will send this change');
  await confirmDialog(page, 'Delete');
  assert.equal((await api.raw('GET', path)).status, 404);
});

test('engineer: a waiting operation is downloaded, and a purge does not wait for a paused adapter', async () => {
  await openShop();
  const status = async () => (await read('v1/trace/W-1/summary')).status;
  await lab.call('silence_depot', true);
  await lab.call('shop_sends', 'waiting', [order('W-1')]);
  const page = await open('#/integration/operations?adapter=depot', { language: 'zh' });
  await see(page, 'W-1');
  assert.match(JSON.stringify((await download(page)).rows), /"单据":"W-1"/);
  await lab.call('silence_depot', false);
  await until(async () => (await status()) === 'done');
  await lab.tool('flow', 'pause', 'depot');
  await until(async () => (await stateOf('depot')) === 'paused');
  await see(page, '暂停期间的变更');
  await lab.tool('purge', 'shop_orders', '--key', 'W-1', '--archive', `${settings.socket}-archive`);
  assert.equal(await status(), 'done');
  await lab.tool('flow', 'resume', 'depot');
  await visit(page, '#/access/audit');
  await see(page, '归档清理记录');
});

test('engineer: causes are in Chinese, and the response of the external system stays as it is', async () => {
  await openShop();
  await lab.call('shop_sends', 'chinese', [order('Z-1', '捆'), order('Z-2', 'pcs', 'reject')]);
  const page = await open('#/integration/letters', { language: 'zh' });
  await see(page, /状态码 422：.*the customer is blocked/);
  await page.getByRole('link', { name: '映射的对照表 units 中没有“捆”' }).click();
  await page.getByText('英文原文').click();
  await see(page, "the value '捆' is not in the mapping's lookup table units");
  await checkAccessibility(page);
  await visit(page, '#/integration/adapters/shop/test');
  await choose(page, '订单.ndjson', `${order('Z-3')}\n{"number":\n`);
  await see(page, 'JSON 无效：内容不完整');
  await checkAccessibility(page);
  for (const adapter of ['shop', 'depot']) {
    for (const { letter } of (await read(`v1/adapters/${adapter}/letters?q=Z-`)).letters) {
      await api('POST', `v1/adapters/${adapter}/letters/-/discard?letter=${encodeURIComponent(letter)}`);
    }
  }
});

test('engineer: an invalid definition is one finding, and an unread file is named', async () => {
  await openShop();
  await lab.call('put_file', 'shop/in/order_17.csv', 'number\n17\n');
  await lab.call('put_file', 'adapters/broken.toml', 'kind = "file"\n');
  try {
    const page = await open('#/integration/adapters/broken/definition');
    await see(page, 'Configuration error on nodes 1, 2, 3');
    await see(page, 'This node has no valid definition');
    await checkAccessibility(page);
    const findings = async () => (await read('v1/doctor')).findings.filter(({ subject }) => subject === 'adapter broken');
    await until(async () => (await findings()).some(({ params }) => params.nodes?.length === 3));
    assert.equal((await findings()).length, 1);
    await visit(page, '#/integration/adapters/shop');
    await see(page, 'order_17.csv');
  } finally {
    await lab.call('put_file', 'adapters/broken.toml', null);
    await lab.call('put_file', 'shop/in/order_17.csv', null);
  }
});
