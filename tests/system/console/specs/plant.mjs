// A plant's daily questions, each answered within three clicks or one search.
import assert from 'node:assert/strict';
import { api, checkAccessibility, gone, lab, open, see, test, until, visit } from '../harness.mjs';
import { download, expectRows } from '../tables.mjs';

const link = (scope, name) => scope.getByRole('link', { name, exact: true });
const values = async (name) => (await api('GET', `v1/collections/${name}/records?limit=1000`)).json.records.map(({ value }) => value);

async function search(page, text) {
  await page.getByRole('search').getByRole('combobox').fill(text);
  await page.keyboard.press('Enter');
}

/** Makes the node send pages of two rows, so that a short list has many pages. */
const shortenPages = (page) =>
  page.route(/[?&]limit=/, (route) => route.continue({ url: route.request().url().replace(/limit=\d+/, 'limit=2') }));

test('plant: stock on hand leaves out suppliers and customers, and a month ends in local time', async () => {
  const item = '=螺栓, "M8"';
  const today = new Date(Date.now() + 8 * 3_600_000);
  const monthEnd = Date.UTC(today.getUTCFullYear(), today.getUTCMonth(), 1, -8);
  const month = new Date(monthEnd).toISOString().slice(0, 7);
  await api('PUT', 'v1/collections/spares', { kind: 'ledger', ledger: { dimensions: ['item', 'location', 'unit'], scale: 6 } });
  const move = (id, quantity, from, to, time) => api('POST', 'v1/collections/spares/entries', {
    id, item, unit: 'EA', quantity, from: { location: from }, to: { location: to }, data: { time: new Date(time).toISOString() },
  });
  await move('1', '100', 'SUPPLIER', 'RECV', monthEnd - 1000);
  await move('2', '30', 'RECV', 'DOCK', monthEnd);
  await move('3', '10', 'DOCK', 'CUSTOMER', monthEnd);

  const page = await open('#/stock/spares', { role: 'reader' });
  await expectRows(page, 'Stock on hand', [0, 1, 3, 4], [[item, 'DOCK', '20', 'pieces'], [item, 'RECV', '70', 'pieces']]);
  await page.getByLabel('Include suppliers').check();
  await expectRows(page, 'Balances', [1, 3], [['CUSTOMER', '10'], ['DOCK', '20'], ['RECV', '70'], ['SUPPLIER', '-100']]);
  await page.getByRole('group', { name: 'Group by' }).getByLabel('Location').uncheck();
  await expectRows(page, 'Stock on hand', [0, 1], [[item, '90']]);
  await page.getByLabel('As of').selectOption(month);
  await expectRows(page, 'Stock on hand', [0, 1], [[item, '100']]);
  await see(page, 'Includes 1 entry posted later');
  await page.getByRole('button', { name: '中文' }).click();
  assert.deepEqual(await download(page), {
    name: `库存现存量-${month}.csv`,
    rows: [{ 物料: `'${item}`, 现存量: '100', 单位: '件', 库存时点: `截至 ${month} 期末（Asia/Shanghai）`, 统计口径: '按业务时间', 物料名称: '' }],
  });
  await page.getByLabel('统计口径').selectOption('commit');
  await see(page, '没有库存');

  await move('4', '1', 'RECV', '临时区', monthEnd);
  await visit(page, '#/stock/spares');
  await see(page, '以下库位的类型不明确，已计入现存量：临时区');
  const partial = await download(page);
  assert.match(partial.name, /不完整\.csv$/);
  assert.match(partial.rows.at(-1).物料, /^结果不完整：.*临时区/);
});

test("plant: one search finds a record by its number or by the customer's reference, and leads to an item's stock", async () => {
  const [{ order, customer_reference: reference }] = await values('orders');
  const page = await open('#/overview', { role: 'reader' });
  for (const [text, match] of [[order, 'Its number'], [reference, 'Customer’s reference']]) {
    await search(page, text);
    await page.getByRole('row', { name: new RegExp(`${order} Sales order ${match} \\d{4}-`) }).waitFor();
  }
  assert.ok((await download(page)).rows.some((row) => row.Record.endsWith(order)));
  await search(page, 'ｆ-02 ');
  await link(page, 'Stock of F-02 Hose coupling').click();
  await page.getByRole('row', { name: /^F-02 Hose coupling \S+ Bin [1-9]\d* pieces/ }).first().waitFor();
  await search(page, 'opening-f-02');
  await link(page, 'Who received lot OPENING-F-02?').waitFor();
  await search(page, 'no such number');
  await see(page, 'No record was found for no such number');
});

test('plant: a recall lists the shipments and customers of a lot, and never passes missing evidence off as none', async () => {
  const lines = (await values('shipments')).flatMap((shipment) => shipment.lines.map((line) => ({ ...shipment, ...line })));
  const [{ lot }] = lines;
  const isOpening = lot.startsWith('OPENING-');
  const expected = lines.filter((line) => line.lot === lot).map((line) => [line.shipment, line.customer, String(Number(line.shipped))]);
  const page = await open('#/overview', { role: 'reader' });
  await search(page, lot);
  await link(page, `Who received lot ${lot}?`).click();
  await expectRows(page, 'Shipments', [0, 1, 2], expected);
  await expectRows(page, 'Customers', [0], [...new Set(expected.map((row) => row[1]))].sort().map((customer) => [customer]));
  await see(page, isOpening ? 'The doubtful rows are marked below.' : 'The documents account for all stock');
  const file = await download(page.getByRole('region', { name: 'Shipments' }));
  if (isOpening) assert.match(file.rows.pop().Shipment, /^INCOMPLETE: /);
  assert.deepEqual(file.rows.map((row) => [row.Shipment, row.Customer, row.Quantity]), expected);
  await checkAccessibility(page);
  await page.getByLabel('Lot number').fill(' L-typo ');
  await page.keyboard.press('Enter');
  await see(page, 'No record of the lot L-typo was found');

  const { token } = (await api('POST', 'v1/tokens', { name: 'shipments-only', role: 'reader', collections: ['shipments'] })).json;
  const limited = await open(`#/recall?lot=${lot}`, { token });
  await see(limited, /You may not read these collections: .*stock_moves/);
  assert.match((await download(limited)).rows.at(-1).Customer, /^INCOMPLETE: /);
});

test("plant: a customer's open orders have their progress and counts, and the download has every page", async () => {
  const customer = '华东机械';
  const shipped = ['0', '4', '10', '0'];
  for (const [index, quantity] of shipped.entries()) {
    const order = `T-${index}`;
    const line = { line: '10', item: index === 3 ? 'F-02' : 'F-01', quantity: '10', unit: 'EA', shipped: quantity };
    // The plant sends only confirmed orders to its warehouse, so these orders keep their progress.
    const value = { order, status: 'released', customer, customer_reference: `00${index}`, ordered: `2024-03-0${index + 1}` };
    await api('PUT', `v1/collections/orders/records/${order}`, { ...value, lines: [line] });
  }
  const page = await open('#/overview', { role: 'reader' });
  await search(page, customer);
  await shortenPages(page);
  await link(page, `Open orders of ${customer}`).click();
  await expectRows(page, 'Orders', [0, 3, 4], [
    ['T-0 000', 'Not shipped', 'F-01 Ball valve 0 / 10 pieces'],
    ['T-1 001', 'Partly shipped 40%', 'F-01 Ball valve 4 / 10 pieces'],
  ]);
  await see(page, '3 orders');
  await gone(page, 'incomplete');
  const file = (await download(page)).rows.map((row) => [row.Order, row.Customer, row['Customer’s reference'], row.Open]);
  assert.deepEqual(file, [['T-0', customer, "'000", '10'], ['T-1', customer, "'001", '6'], ['T-3', customer, "'003", '10']]);
  await checkAccessibility(page);

  await page.route(/open=true$/, (route) => route.abort());
  await page.getByRole('button', { name: 'Download CSV' }).click();
  await see(page, 'The list could not be downloaded');
  await page.keyboard.press('Escape');

  await page.getByLabel('Item').fill('F-01');
  await page.getByLabel('Ordered from').fill('2024-03-02');
  await page.getByRole('button', { name: 'Filter' }).click();
  await expectRows(page, 'Orders', [0], [['T-1 001']]);
  await link(page, 'Fully shipped 1').click();
  await expectRows(page, 'Orders', [0], [['T-2 002']]);
  await visit(page, '#/orders?view=late');
  await see(page, 'The request is not valid');
  for (const index of shipped.keys()) await api('DELETE', `v1/collections/orders/records/T-${index}`);
});

test('plant: an order that was rejected is a gap, which leads to its dead letter', async () => {
  const order = { number: 'SO-REJECTED', customer: 'C-7', lines: [{ no: '10', item: 'F-01', qty: '1', uom: 'heap' }] };
  await lab.call('put_file', 'plant/erp/in/order-rejected.json', JSON.stringify(order));
  const { letter } = await until(async () => (await api('GET', 'v1/adapters/erp/letters')).json.letters[0]);
  const page = await open('#/orders?customer=C-7', { role: 'reader', language: 'zh' });
  await see(page, '有消息未能处理');
  await page.getByText('详情').click();
  await page.getByRole('link', { name: '查看死信' }).click();
  await see(page.getByRole('region', { name: '死信', exact: true }), 'SO-REJECTED · ');
  await lab.tool('flow', 'discard', 'erp', letter);
});

test('plant: records take several filters, and their count and download cover the whole list', async () => {
  await api('PUT', 'v1/collections/gauges', {});
  const value = (index) => ({ room: index < 110 ? '一车间' : '二车间', check: { due: index % 2 === 0 ? 'yes' : 'no' }, note: '@SUM(1)' });
  const keys = Array.from({ length: 120 }, (_, index) => `G-${100 + index}`);
  const operations = keys.map((key, index) => ({ put: { collection: 'gauges', key, value: value(index) } }));
  await api('POST', 'v1/transactions', { operations });
  const page = await open('#/records/gauges', { role: 'reader' });
  for (const [field, wanted, count] of [['room', '一车间', 110], ['check/due', 'yes', 55]]) {
    await page.getByLabel('Field').fill(field);
    await page.getByLabel('Must equal').fill(wanted);
    await page.keyboard.press('Enter');
    await see(page, `${count} records`);
  }
  const { name, rows } = await download(page);
  assert.equal(name, 'gauges.csv');
  assert.deepEqual(rows.map((row) => [row['value.room'], row['value.note']]), Array(55).fill(['一车间', "'@SUM(1)"]));
  await page.getByRole('button', { name: /Remove the filter room/ }).click();
  await see(page, '60 records');

  await api('PUT', 'v1/collections/gauges/records/G-100%20', {});
  await visit(page, '#/records/gauges?prefix=G-100');
  await see(page, '2 records');
  const marks = await page.locator('tbody tr').evaluateAll((all) => all.map((row) => row.querySelectorAll('.blank').length));
  assert.deepEqual(marks, [0, 1]);
});

test('plant: the history, the deleted records and the audit log are downloaded whole', async () => {
  await api('PUT', 'v1/collections/moulds', {});
  for (const count of [1, 2, 3, 4]) await api('PUT', 'v1/collections/moulds/records/M-1', { count });
  await api('DELETE', 'v1/collections/moulds/records/M-1');
  const page = await open('#/records/moulds/M-1');
  await shortenPages(page);
  assert.deepEqual((await download(page)).rows.map((row) => row.Version), ['5', '4', '3', '2', '1']);
  await visit(page, '#/records/moulds?tab=deleted');
  await see(page, 'Review and restore');
  assert.deepEqual((await download(page)).rows.map((row) => row.Key), ['M-1']);
  await visit(page, '#/access/audit?search=lab-');
  await see(page, 'Outcome');
  const { entries } = (await api('GET', 'v1/audit?search=lab-&limit=1000')).json;
  assert.ok(entries.length > 2);
  assert.deepEqual((await download(page)).rows.map((row) => row.Time), entries.map(({ time }) => time));
});

test('plant: each kind of author is named, and a note stays text', async () => {
  const authors = [{ kind: 'person', name: '李雷', note: '<b>复盘</b>' }, { kind: 'token', name: 'ops', via: 'erp' }, undefined];
  const time = '2024-03-01T00:00:00Z';
  const versions = authors.map((author, index) => ({ version: 3 - index, revision: 3 - index, time, value: index, author }));
  const page = await open('#/nodes', { role: 'reader', language: 'zh' });
  await page.route(/\/history\?/, (route) => route.fulfill({ json: { versions, next: null } }));
  await visit(page, '#/records/items/F-09');
  await expectRows(page, '历史', [1], [['李雷 用户操作者备注：<b>复盘</b>'], ['ops 令牌，经 erp 重放'], ['未记录']]);
  const [first] = (await download(page)).rows;
  assert.deepEqual([first['时间 (Asia/Shanghai)'], first.操作者, first.操作者备注], ['2024-03-01 08:00:00', '李雷', "'<b>复盘</b>"]);
});

test('plant: the pages fit a phone, in Chinese', async () => {
  const page = await open('#/records', { role: 'reader', language: 'zh', width: 390 });
  await see(page, '批次状态：根据质检结果');
  const views = { 'orders?view=all': '已发完', stock: '库存现存量', 'search?q=F-02': 'F-02 Hose coupling 的现存量', recall: '批次号' };
  for (const [view, text] of Object.entries(views)) {
    await visit(page, `#/${view}`);
    await see(page, text);
    await until(async () => (await page.locator('main .loading').count()) === 0);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= window.innerWidth), `${view} is wider than the window`);
  }
  const colour = (selector) => page.locator(selector).evaluate((element) => getComputedStyle(element).backgroundColor);
  assert.equal(await colour('.frame'), await colour('body'));
});
