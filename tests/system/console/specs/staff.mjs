// The data as staff know it: names, units, documents and totals, on the pages that their tokens can use.
import assert from 'node:assert/strict';
import { checkAccessibility, gone, lab, open, see, test, visit } from '../harness.mjs';
import { download, expectRows } from '../tables.mjs';

const valve = 'V-25 Ball valve DN25';
const pump = 'P-100 不锈钢离心泵 <b>';
const [mueller, huadong] = ['C-1 Müller Hydraulik GmbH', 'C-2 华东机械有限公司'];
const link = (scope, name) => scope.getByRole('link', { name, exact: true });

async function openAs(name, hash, options) {
  const { origin, tokens } = await lab.call('staff_plant');
  return open(hash, { origin, token: tokens[name], ...options });
}

test('staff: stock has names and words for units, and an opened carton is converted', async () => {
  const page = await openAs('Stock clerk', '#/stock?d.item=V-25');
  await expectRows(page, 'Stock on hand', [0, 1, 3, 4], [[valve, 'A-1 High rack', '69', 'pieces'], [valve, 'A-2', '2', 'cartons']]);
  await page.getByLabel('Convert to base units').check();
  await page.getByRole('button', { name: '中文' }).click();
  await expectRows(page, '库存现存量', [3, 4], [['69', '件'], ['24', '件']]);
  const [row] = (await download(page)).rows;
  assert.deepEqual([row.物料, row.物料名称, row.库位名称, row.现存量], ['V-25', 'Ball valve DN25', 'High rack', '69']);
  await link(page, '明细').first().click();
  for (const balance of ['8 纸箱', '-22 件', '-5 件']) await see(page.locator('.stock-position'), balance);
});

test('staff: only an open order is overdue, and an order opens as a document', async () => {
  const page = await openAs('Manager', '#/orders?view=all');
  await expectRows(page, 'Orders', [0, 1], [['SO-1 PO 4711', mueller], ['SO-2', huadong], ['SO-3', huadong]]);
  await see(page, 'X-9 0 / 4 Q9');
  assert.equal(await page.getByText(/[34] days overdue/).count(), 1);
  await link(page, 'Overdue 1').click();
  await expectRows(page, 'Orders', [0], [['SO-1 PO 4711']]);
  const [row] = (await download(page)).rows;
  assert.deepEqual([row.Customer, row['Customer name'], row.Unit, row.Overdue], ['C-1', 'Müller Hydraulik GmbH', 'pieces', 'Yes']);
  await link(page, 'SO-1').click();
  await expectRows(page, 'Order lines', [1, 2, 3, 4, 5, 6], [
    [valve, '30', 'pieces', '22', '8', '12.50'],
    [pump, '1', 'piece', '0', '1', '990.00'],
  ]);
  await expectRows(page, 'Shipments', [0, 1, 2], [['S-1', 'Shipped', '2026-03-02 09:30:00']]);
  for (const text of ['Sales order SO-1', mueller, '1365.00 EUR', 'Deliver to gate 2.', 'days overdue']) await see(page, text);
  await checkAccessibility(page);
  await link(page, 'Record and history').click();
  await link(page, 'Show as a document').click();
  await see(page, 'Order lines');
  await visit(page, '#/orders/SO-404');
  await see(page, 'This order does not exist');
});

test('staff: a recall begins with customers and totals, and gives the quantity that it cannot trace', async () => {
  const page = await openAs('Manager', '#/recall?lot=L-7');
  await expectRows(page, 'Customers', [0, 1], [[mueller, `${valve} 24 pieces (2 returned)`], [huadong, `${valve} 12 pieces`]]);
  await expectRows(page, 'Totals by lot', [0, 2, 3, 4, 5, 8], [['L-7', '36', '2', '5', '93', 'pieces']]);
  assert.deepEqual(await page.locator('main h2').allInnerTexts(), [
    'Path to the customers', 'Customers', 'Totals by lot', 'Remaining stock', 'Returns', 'Shipments',
  ]);
  assert.deepEqual(await page.locator('.recall-box .mono').allInnerTexts(), ['L-7', 'C-1', 'C-2']);
  assert.equal(await page.locator('.recall-path path').count(), 2);
  await see(page, 'The documents account for all stock');
  const file = (await download(page)).rows.map((row) => [row['Customer name'], row.Shipped, row.Returned]);
  assert.deepEqual(file, [['Müller Hydraulik GmbH', '24', '2'], ['华东机械有限公司', '12', '0']]);
  await visit(page, '#/recall?lot=B-1');
  await expectRows(page, 'Quantities not accounted for', [0, 2, 3, 5], [['B-1', '7.5', 'kg', 'J-2']]);
  await see(page, 'Goods or documents may be missing. The doubtful rows are marked below.');
  await see(page.getByRole('region', { name: 'Totals by lot' }), 'Products may be missing');
  await gone(page, 'The documents account for all stock');
});

test('staff: a planned lot has its item, and the status of a lot has its own words', async () => {
  const page = await openAs('Manager', '#/recall?lot=L-9', { language: 'zh' });
  await expectRows(page, '各批次合计', [0, 1], [['L-9', pump]]);
  await visit(page, '#/records/lot_status/erp%2FL-9');
  await see(page, '已放行');
});

test('staff: a name, a barcode, a tracking number or a lot leads to its answer', async () => {
  const page = await openAs('Manager', '#/orders?customer=hydraulik');
  await link(page, 'Search for hydraulik').click();
  await link(page, `Open orders of ${mueller}`).click();
  await expectRows(page, 'Orders', [0], [['SO-1 PO 4711']]);
  for (const [text, shortcut] of [['4012345678901', `Stock of ${valve}`], ['离心泵', `Stock of ${pump}`], ['b-1', 'Who received lot B-1?']]) {
    await visit(page, `#/search?q=${text}`);
    await link(page, shortcut).waitFor();
  }
  await visit(page, '#/search?q=TRACK2');
  await expectRows(page, 'Matching records', [0, 1, 2], [['erp/S-2 华东机械有限公司', 'Shipment', 'Tracking number']]);
});

test('staff: each clerk lands on a usable page, and no page in the menu is denied a request', async () => {
  const menus = {
    'Stock clerk': ['Stock', 'Lot recall', 'Records'], Sales: ['Orders', 'Records'], Toolroom: ['Stock', 'Records'], Buyer: ['Records'],
  };
  for (const [name, menu] of Object.entries(menus)) {
    const page = await openAs(name, '');
    const heading = (title) => page.getByRole('heading', { level: 1, name: title }).waitFor();
    await heading(menu[0]);
    assert.deepEqual(await page.locator('.menu a').allInnerTexts(), menu);
    for (const title of menu) {
      await link(page.locator('.menu'), title).click();
      await heading(title);
      await page.locator('main .loading').first().waitFor({ state: 'detached' });
    }
    await visit(page, '#/backups');
    await heading('You have no access to this page');
    await visit(page, '#/search?q=SO-1');
    await see(page, /^\d records?$/);
    assert.equal(await page.locator('a[href^="#/integration"]').count(), 0);
    const statuses = await page.evaluate(() => performance.getEntriesByType('resource').map((entry) => entry.responseStatus));
    assert.ok(statuses.includes(200) && !statuses.includes(403), `${name}: ${statuses}`);
    await page.close();
  }
});

test('staff: on a phone, rows start in the upper half and nothing is cut off', async () => {
  for (const language of ['en', 'zh']) {
    const page = await openAs('Manager', '#/stock', { language, width: 360 });
    await see(page, 'Manager');
    const views = { 'orders/erp%2FSO-1': '990.00', 'recall?lot=B-1': 'J-2', orders: 'X-9', stock: 'High rack' };
    for (const [view, text] of Object.entries(views)) {
      await visit(page, `#/${view}`);
      await see(page, text);
      const cutOff = (all) => all.filter((box) => box.scrollWidth > box.clientWidth).map((box) => box.ariaLabel ?? 'page');
      assert.deepEqual(await page.locator('html, .table').evaluateAll(cutOff), [], view);
      const { y } = await page.locator('tbody tr').first().boundingBox();
      if (view === 'orders' || view === 'stock') assert.ok(y < 400, `the first row of ${view} starts at ${y}`);
    }
    await checkAccessibility(page);
    await page.getByRole('button', { name: /^\W*(Filters|筛选条件)/ }).click();
    await page.getByRole('textbox', { name: /Item|物料/ }).fill('P-100');
    await page.keyboard.press('Enter');
    await expectRows(page, /Stock on hand|库存现存量/, [0, 3], [[pump, '1']]);
    await page.getByRole('button', { name: 'P-100', expanded: false }).waitFor();
  }
});
