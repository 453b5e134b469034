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
  await expectRows(page, 'Shipments', [0, 1, 2, 3, 4], [['S-1', 'Shipped', '2026-03-02 09:30:00', 'TRACK1', `${valve} 24 pieces`]]);
  await expectRows(page, 'Stock movements', [0, 1, 3], [['M-6', 'Return, owed again', '-2']]);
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
  await page.locator('.recall-path').waitFor();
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

test('staff: without access to shipments, the progress of an order is unknown', async () => {
  const page = await openAs('Sales', '#/orders?view=overdue');
  await expectRows(page, 'Orders', [0, 4], [['SO-1 PO 4711', 'Progress unknown'], ['SO-2', 'Progress unknown']]);
  await see(page, 'V-25 ? / 30');
  await gone(page, 'days overdue');
  const [row] = (await download(page)).rows;
  assert.deepEqual([row.Shipped, row.Open, row.Overdue], ['', '', 'May be overdue']);
  await visit(page, '#/search?q=SO-1');
  await see(page, '1 record');
  assert.match((await download(page)).rows.at(-1).Record, /^INCOMPLETE: You may not read .*shipments/);
});

test('staff: a filter that was typed but not submitted applies with the next choice', async () => {
  const page = await openAs('Manager', '#/orders');
  await page.getByLabel('Customer', { exact: true }).fill('C-2');
  await link(page, 'Overdue 1').click();
  await see(page, 'No order matches');
  await visit(page, '#/stock');
  await page.getByRole('textbox', { name: 'Item' }).fill('P-100');
  await page.getByLabel('Convert to base units').check();
  await expectRows(page, 'Stock on hand', [0], [[pump]]);
  await page.getByRole('textbox', { name: 'Item' }).fill('R-1');
  await page.getByLabel('As of').selectOption({ index: 2 });
  await link(page, 'Search for R-1').waitFor();
});

// The remaining tests add records, so they come last.
async function write(method, path, value) {
  const { origin, tokens } = await lab.call('staff_plant');
  const headers = { Authorization: `Bearer ${tokens.Administrator}`, 'Content-Type': 'application/json' };
  const reply = await globalThis.fetch(`${origin}/v1/collections/${path}`, { method, headers, body: JSON.stringify(value) });
  assert.ok(reply.ok, await reply.text());
}

let entries = 0;
const move = (lot, quantity, from, to, data, newLot = lot) => write('POST', 'stock_moves/entries', {
  id: `N-${entries++}`, item: 'OIL', unit: 'KGM', quantity, from: { location: from, lot }, to: { location: to, lot: newLot }, data,
});

async function make(job, material, product) {
  await move(material, '1', 'A-1', 'PRODUCTION', { reason: 'consumption', production_order: job });
  await move(product, '1', 'PRODUCTION', 'A-1', { reason: 'production', production_order: job });
}

async function deliver(shipment, customer, lot, shipped) {
  const lines = [{ line: '1', item: 'OIL', lot, shipped, unit: 'KGM' }];
  await write('PUT', `shipments/records/${shipment}`, { shipment, customer, status: 'shipped', lines });
  await move(lot, shipped, 'A-1', 'CUSTOMER', { reason: 'ship', shipment });
}

/** Runs in the browser. Returns each line as the codes of the boxes that it touches, in its direction. */
function drawnLines() {
  const boxes = [...document.querySelectorAll('.recall-box')];
  const touches = ({ offsetLeft: left, offsetTop: top, offsetWidth: width, offsetHeight: height }, { x, y }) =>
    x >= left - 2 && x <= left + width + 2 && y >= top && y <= top + height;
  return [...document.querySelectorAll('.recall-path path')].map((line) => {
    const points = Array.from({ length: line.getTotalLength() + 2 }, (_, length) => line.getPointAtLength(length));
    const touched = new Set(points.flatMap((point) => boxes.filter((box) => touches(box, point))));
    return [...touched].map((box) => box.firstChild.textContent).join(' ');
  }).sort();
}

test('staff: no line of a recall passes through a lot, and its notes and unknown customers are in sight', async () => {
  await move('OLD', '20', 'SUPPLIER', 'A-1', { reason: 'receipt' });
  await move('OLD', '20', 'A-1', 'A-1', { reason: 'correction' }, 'O-1');
  await make('J-10', 'O-1', 'S-1');
  await make('J-11', 'O-1', 'S-1');
  await make('J-12', 'S-1', 'T-1');
  await make('J-13', 'T-1', 'S-1');
  await deliver('S-10', 'C-1', 'O-1', '11');
  await deliver('S-11', 'C-1', 'S-1', '2');
  await move('O-1', '7', 'A-1', 'CUSTOMER', { reason: 'ship' });
  const page = await openAs('Manager', '#/recall?lot=O-1');
  await expectRows(page, 'Customers', [0, 1], [['Unknown customer', 'OIL 7 kg'], [mueller, 'OIL 13 kg']]);
  await page.locator('.recall-path').waitFor();
  assert.deepEqual(await page.evaluate(drawnLines), ['O-1 ?', 'O-1 C-1', 'O-1 S-1', 'OLD O-1', 'S-1 C-1', 'S-1 T-1', 'T-1 S-1']);
  const left = async (code) => (await page.locator('.recall-box', { hasText: code }).boundingBox()).x;
  assert.ok(await left('S-1') < await left('T-1'));
  await see(page.locator('.recall-box.source'), 'Former number, not included');
  const isCutOff = (note) => note.scrollWidth > note.clientWidth || note.scrollHeight > note.clientHeight;
  for (const note of await page.locator('.recall-note').all()) assert.equal(await note.evaluate(isCutOff), false);
  await see(page, 'show no remaining stock');
  const [row] = (await download(page)).rows;
  assert.deepEqual([row.Customer, row.Shipped, row['Recalled lot']], ['Unknown customer', '7', 'O-1']);
  assert.match(row['Answered at (Asia/Shanghai)'], /^\d{4}-/);
  await checkAccessibility(page);
});

test('staff: a recall leads from a near miss to the lot, and shows a lot that has only a receipt', async () => {
  const page = await openAs('Manager', '#/recall');
  await see(page, 'Enter the number of a lot');
  await visit(page, '#/recall?lot=l-7&item=Ball valve DN25');
  await link(page, 'L-7 · V-25 · Ball valve DN25').click();
  await link(page.getByRole('region', { name: 'Remaining stock' }), 'L-7').first().click();
  await expectRows(page, 'Stock on hand', [0], [[valve], [valve]]);
  assert.equal(await page.getByRole('textbox', { name: 'Item' }).inputValue(), 'V-25');
  const lines = [{ line: '1', item: 'V-25', lot: 'NEW', received: '5', unit: 'C62' }];
  await write('PUT', 'receipts/records/R-1', { receipt: 'R-1', status: 'received', lines });
  await visit(page, '#/recall?lot=NEW');
  await expectRows(page, 'Goods receipts', [0, 1, 2], [['R-1', valve, '5']]);
});

test('staff: a figure of the past leads to the entries that count for it', async () => {
  for (const [quantity, day] of [['3', '2020-01-10'], ['4', '2020-01-20'], ['5', '2020-02-01']]) {
    await move('PAST', quantity, 'SUPPLIER', 'A-2', { reason: 'receipt', time: `${day}T02:00:00Z` });
  }
  const page = await openAs('Manager', '#/stock?at=2020-01&zone=UTC');
  await link(page, 'Entries').click();
  await expectRows(page, 'Entries', [0, 3], [['2020-01-20 10:00:00', '+4'], ['2020-01-10 10:00:00', '+3']]);
  await see(page.locator('.stock-position'), '7 kg');
  const [row] = (await download(page)).rows;
  assert.deepEqual([row['As of'], row['Count entries by']], ['End of 2020-01 (UTC)', 'Movement time']);
  await checkAccessibility(page);
});

test('staff: a repeated search asks again, and every customer that it finds has a link', async () => {
  const page = await openAs('Manager', '#/stock');
  const search = async () => {
    await page.getByRole('search').getByRole('combobox').fill('Tape');
    await page.keyboard.press('Enter');
  };
  await search();
  await see(page, 'No record was found for Tape');
  for (let number = 1; number <= 9; number++) await write('PUT', `parties/records/T${number}`, { party: `T${number}`, name: '3M Tape' });
  await search();
  await page.getByText('1 more link').click();
  await link(page, 'Open orders of T9 3M Tape').waitFor();
  assert.equal((await download(page)).rows[0].Name, "'3M Tape");
});
