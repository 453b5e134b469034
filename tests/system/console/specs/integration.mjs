import assert from 'node:assert/strict';
import { act, api, checkAccessibility, confirmDialog, gone, lab, open, see, test, until, visit } from '../harness.mjs';
import { download } from '../tables.mjs';

const serial = '12345678901234567891';
const order = (number, unit = 'pcs', note = '', digits = serial) =>
  `{"number":${JSON.stringify(number)}, "serial":${digits},"note":${JSON.stringify(note)},"2":1.50,"1":1e3,"lines":[{"unit":"${unit}"}]}`;

const read = async (path) => (await api('GET', path)).json;
const flowOf = async (name) => (await read('v1/flows')).adapters.find(({ adapter }) => adapter === name);
const lettersOf = async (adapter, filter) => (await read(`v1/adapters/${adapter}/letters?${new URLSearchParams(filter)}`)).letters;
const groupOf = async (text) => (await read('v1/letter-groups')).groups.find(({ reason }) => reason.includes(text));
const traceOf = (number) => `#/integration/trace/${encodeURIComponent(number)}`;
const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const region = (page, name) => page.getByRole('region', { name, exact: true });
const rowOf = (page, text) => page.getByRole('row').filter({ hasText: text });

async function openShop() {
  await api('PUT', 'v1/collections/shop_orders', {});
  await lab.call('open_shop');
  await until(async () => (await flowOf('shop')).state === 'running' && (await flowOf('depot')).state === 'running');
}

/** Sends an order that fails, and returns its dead letter. */
async function failedOrder(file, number, unit, note) {
  await openShop();
  await lab.call('shop_sends', file, [order(number, unit, note)]);
  return until(async () => (await lettersOf('shop', { subject: number }))[0]);
}

const letterPath = (letter, action = '') => `v1/adapters/shop/letters/-${action}?letter=${encodeURIComponent(letter)}`;

test('a newcomer finds a stuck order and fixes it, and nothing else in the message changes', async () => {
  const number = '订单/4711 <img src=x onerror=alert(1)>?#%2F';
  const note = '</pre><script>alert(1)</script> 急件';
  const { letter } = await failedOrder('订单 <b>', number, '<i>箱</i>', note);
  const page = await open('#/integration', { role: 'operator' });
  await see(page.getByRole('group', { name: 'From shop to Mainstay' }), '1 dead letter');
  await see(region(page, 'Dead letters'), '<i>箱</i>');

  await page.setViewportSize({ width: 390, height: 800 });
  const arrow = page.getByRole('group', { name: 'From shop to Mainstay' });
  assert.ok((await arrow.getByRole('link').first().boundingBox()).width <= (await arrow.boundingBox()).width, 'the badge fits a phone');
  await page.setViewportSize({ width: 1280, height: 800 });
  await visit(page, `#/search?q=${encodeURIComponent(number)}`);
  await region(page, 'Dead letter').waitFor();
  await visit(page, '#/integration/letters');
  await see(page, 'Dead letters by reason');
  assert.deepEqual((await download(page)).rows.map((row) => [row.Document, row.Adapter]), [[number, 'shop']]);
  await visit(page, '#/integration');
  await arrow.waitFor();

  await page.getByLabel('Where is my document?').fill(number);
  await page.keyboard.press('Enter');
  await see(page, `${number} is stuck`);
  await see(region(page, 'Timeline'), 'Could not process order from shop');
  await see(region(page, 'Timeline'), 'The failed message has not reached depot');
  const panel = region(page, 'Dead letter');
  await see(panel.locator('mark'), '<i>箱</i>');
  await see(panel, serial);
  await see(panel, note);
  assert.equal(await page.locator('main img, main script, main b').count(), 0);
  await button(panel, 'Preview').click();
  await see(panel, 'A replay would fail again');
  await checkAccessibility(page);

  await button(panel, 'Edit').click();
  await panel.getByLabel('Value of /lines/0/unit').fill('pcs');
  await button(panel, 'Preview').click();
  await see(panel, 'A replay would succeed');
  await see(panel, `shop_orders/${number}`);
  await see(panel, 'Sends order to depot');
  assert.equal((await read(letterPath(letter))).state, 'parked');
  await act(panel, 'Save and replay', { command: /mainstay flow edit shop .*\nmainstay flow replay shop /, axe: true });

  await see(page, `${number} has been delivered to depot`);
  await see(panel, 'The message has been processed');
  assert.equal((await read(letterPath(letter))).body.trim(), order(number, 'pcs', note));
  assert.equal((await lab.call('depot_orders')).filter((body) => body.includes('4711') && body.includes(serial)).length, 1);
  await page.getByText('Received order from shop').click();
  await region(page, 'Timeline').getByRole('link', { name: `shop_orders/${number}` }).waitFor();

  await visit(page, traceOf('no/such order'));
  await see(page, 'Mainstay has no trace of no/such order');
});

test('an edit keeps line endings and does not overwrite the edit of somebody else', async () => {
  const { letter } = await failedOrder('edited', 'E-1', 'crate');
  const lines = (unit) => `{"number":"E-1",\r\n"serial":${serial},"note":"",\r\n"lines":[{"unit":"${unit}"}]}`;
  const page = await open(`#/integration/letters?adapter=shop&letter=${encodeURIComponent(letter)}`, { role: 'operator' });
  const panel = region(page, 'Dead letter');
  await button(panel, 'Edit').click();
  await panel.getByLabel('Whole message').fill(order('E-1', 'mine'));
  await api('PUT', letterPath(letter), { body: lines('theirs') });
  await see(panel, 'Somebody else has changed this dead letter');
  await button(panel, 'Save').click();
  await assert.rejects(confirmDialog(page, 'Save'), /"Save" failed/);
  assert.equal((await read(letterPath(letter))).body, lines('theirs'));
  await button(page.getByRole('dialog'), 'Cancel').click();
  await button(panel, 'Cancel').click();

  await button(panel, 'Edit').click();
  await panel.getByLabel('Whole message').fill(lines('pcs').replaceAll('\r', ''));
  await act(panel, 'Save');
  const saved = await read(letterPath(letter));
  assert.deepEqual([saved.body, saved.state], [lines('pcs'), 'parked']);
  await act(panel, 'Replay', { command: /^mainstay flow replay shop / });
  await see(panel, 'The message has been processed');
});

test('a replay is refused if somebody has edited the message since the dialog opened', async () => {
  const { letter } = await failedOrder('unseen', 'V-1', 'tube');
  const page = await open(`#/integration/letters?adapter=shop&letter=${encodeURIComponent(letter)}`, { role: 'operator' });
  await button(region(page, 'Dead letter'), 'Replay').click();
  await see(page.getByRole('dialog'), 'A replay would fail again');
  await api('PUT', letterPath(letter), { body: order('V-1') });
  await assert.rejects(confirmDialog(page, 'Replay'), /"Replay" failed/);
  assert.equal((await read(letterPath(letter))).state, 'parked');
  await api('POST', letterPath(letter, '/discard'));
});

test('a message that contradicts stored data is explained as in the manual', async () => {
  const page = await open('#/nodes', { role: 'reader' });
  const letter = { letter: 'in/C-1', adapter: 'shop', direction: 'in', id: 'C-1', class: 'conflict', reason: 'differs', state: 'parked' };
  await openShop();
  await page.route(/\/letters\/-\?/, (route) => route.fulfill({ json: letter }));
  await visit(page, '#/integration/letters?adapter=shop&letter=in%2FC-1');
  for (const advice of ['correction, replay it', 'give it a new number', 'discard it', 'post a reversal']) await see(page, advice);
});

test('a replay overwrites a later change only after a confirmation', async () => {
  const { letter } = await failedOrder('overtaken', 'O-1', 'sack');
  const note = async () => (await read('v1/collections/shop_orders/records/O-1')).note;
  await api('PUT', 'v1/collections/shop_orders/records/O-1', { number: 'O-1', serial: 1, note: 'later' });
  await api('PUT', letterPath(letter), { body: order('O-1', 'pcs', 'earlier') });
  const page = await open(`#/integration/letters?adapter=shop&letter=${encodeURIComponent(letter)}`, { role: 'operator' });
  const panel = region(page, 'Dead letter');
  await act(panel, 'Replay');
  await see(panel, 'Replay it only to overwrite that change');
  assert.equal(await note(), 'later');
  await act(panel, 'Replay and overwrite');
  await see(panel, 'The message has been processed');
  assert.equal(await note(), 'earlier');

  // The depot's mapping has one operation key for each order, so the overwrite is held. Later tests count the depot's dead letters.
  const [held] = await until(async () => (await lettersOf('depot', {})).length > 0 && lettersOf('depot', {}));
  assert.match(held.reason, /order\/O-1.*already used/);
  await api('POST', `v1/adapters/depot/letters/-/discard?letter=${encodeURIComponent(held.letter)}`);
});

test('a paused adapter shows its backlog', async () => {
  await openShop();
  await until(() => flowOf('depot').then(({ out }) => out.pending === 0 && !out.backlog));
  await lab.tool('flow', 'pause', 'depot');
  try {
    await until(async () => (await flowOf('depot')).state === 'paused');
    await lab.call('shop_sends', 'backlog', [order('N-1'), order('N-2')]);
    const queue = await open('#/integration');
    await queue.getByRole('group', { name: 'From Mainstay to depot' }).getByRole('link', { name: '2 waiting' }).click();
    await see(queue, 'has not examined these changed records');
    await visit(queue, '#/overview');
    await see(queue, /adapters, 2 waiting to be sent/);
  } finally {
    await lab.tool('flow', 'resume', 'depot');
  }
});

test('readers and writers see a dead letter but cannot change it, and an operator discards it in Chinese', async () => {
  const { letter } = await failedOrder('roles', 'R-1', 'barrel');
  for (const role of ['reader', 'writer']) {
    const page = await open(traceOf('R-1'), { role });
    await see(region(page, 'Dead letter'), 'barrel');
    for (const name of ['Edit', 'Preview', 'Replay', 'Discard']) {
      assert.equal(await button(page, name).getAttribute('aria-disabled'), 'true');
      assert.match(await button(page, name).getAttribute('title'), /operator/);
    }
    await visit(page, '#/integration/adapters/shop');
    for (const name of ['Pause', 'Move']) assert.match(await button(page, name).getAttribute('title'), /operator/);
    await page.close();
  }
  const page = await open(traceOf('R-1'), { role: 'operator', language: 'zh', theme: 'dark', width: 800 });
  await see(page, 'R-1 卡住了');
  await button(page, '丢弃').click();
  await see(page.getByRole('dialog'), '丢弃的消息不会被导入');
  await confirmDialog(page, '丢弃');
  await see(page, 'R-1 的一条消息已在适配器 shop 中被丢弃');
  assert.equal((await read(letterPath(letter))).state, 'discarded');
});

test('dead letters are grouped by reason, paged, searched, and replayed or discarded in bulk', async () => {
  await openShop();
  const many = 30;
  const orders = (prefix, count, unit) => Array.from({ length: count }, (_, index) => order(`${prefix}-${1000 + index}`, unit));
  await lab.call('shop_sends', 'bulk', [...orders('P', many, 'pallet'), ...orders('K', 3, 'Karton')]);
  await until(async () => (await groupOf('pallet')).count === many && (await groupOf('Karton')).count === 3);
  const page = await open('#/integration/letters', { role: 'operator' });
  await see(rowOf(page, 'pallet'), '30');

  await lab.call('shop_learns_unit', 'Karton');
  const cartons = await groupOf('Karton');
  // The preview shows that a node has reloaded the mapping. The adapter's own node may be later, so the replay may need repeating.
  await until(async () => (await api('POST', letterPath(cartons.letter, '/preview'), {})).json.outcome === 'accepted');
  await button(rowOf(page, 'Karton'), 'Replay all').click();
  await see(page.getByRole('dialog'), 'A replay would succeed');
  await see(page.getByRole('dialog'), `mainstay flow replay shop --group ${cartons.group}`);
  await confirmDialog(page, 'Replay all');
  await until(async () => {
    const left = await groupOf('Karton');
    if (left?.parked && left.last > cartons.last) await lab.tool('flow', 'replay', 'shop', '--group', left.group);
    return left === undefined;
  });
  await gone(page, /Karton/);

  await page.getByLabel('Containing text').fill('P-1020');
  await page.keyboard.press('Enter');
  await see(region(page, 'Dead letter'), '"P-1020"');
  assert.equal(await region(page, 'Matching dead letters').getByRole('link').count(), 1);

  await page.getByRole('navigation', { name: 'Integration views' }).getByRole('link', { name: /Dead letters/ }).click();
  await page.getByRole('link', { name: /pallet/ }).click();
  await see(page, '30 dead letters with this reason');
  const links = region(page, 'Dead letters').getByRole('link');
  await links.first().waitFor();
  const firstPage = await links.allInnerTexts();
  assert.equal(firstPage.length, 12);
  await button(page, 'Next').click();
  const other = await until(async () => (await links.allInnerTexts()).find((number) => !firstPage.includes(number)));
  await page.getByRole('link', { name: other, exact: true }).click();
  await page.reload();
  await see(region(page, 'Dead letter'), `"${other}"`);
  await checkAccessibility(page);

  // A bulk action stops when it makes no progress, and when the user cancels it.
  const batches = [];
  const finishBatch = (route, changed) => route.fulfill({ json: { changed, remaining: many } });
  await page.route(/\/discard$/, (route) => (batches.push(route) <= 5 ? finishBatch(route, 0) : undefined));
  await button(page, 'Discard all').click();
  await assert.rejects(confirmDialog(page, 'Discard all'), /makes no progress/);
  await button(page.getByRole('dialog'), 'Discard all').click();
  await until(() => batches.length === 6);
  await button(page.getByRole('dialog'), 'Cancel').click();
  await finishBatch(batches[5], 1);
  await see(page, 'The action was stopped.');
  assert.equal(batches.length, 6);
  await page.unroute(/\/discard$/);

  // A letter that arrives after the plan was shown is left alone.
  await button(page, 'Discard all').click();
  await see(page.getByRole('dialog'), 'Discard 30 dead letters');
  await failedOrder('late', 'P-9999', 'pallet');
  // A node that runs out of time reports the remaining letters, and the console must ask again.
  await page.route(/\/discard$/, (route) => route.fulfill({ json: { changed: 0, remaining: many } }), { times: 1 });
  await confirmDialog(page, 'Discard all');
  await see(page, '1 dead letter with this reason');
  await act(page, 'Discard all');
  await see(page, 'No dead letters with this reason are left');
  assert.deepEqual(await lettersOf('shop', {}), []);
});

test('a paused adapter holds an order back, and the trace offers to resume it', async () => {
  await openShop();
  const page = await open('#/integration', { role: 'operator' });
  await act(region(page, 'Adapters').getByRole('row', { name: /depot/ }), 'Pause', { command: 'mainstay flow pause depot' });
  await see(region(page, 'Flows'), 'Paused');
  await visit(page, '#/integration/adapters/depot');
  const to = ((await flowOf('depot')).node % 3) + 1;
  await button(page, 'Move').click();
  await page.getByLabel('Preferred node').selectOption(String(to));
  await see(page.getByRole('dialog'), `mainstay flow move depot ${to}`);
  await confirmDialog(page, 'Move');
  assert.equal((await read('v1/adapters/depot')).prefer, to);
  await checkAccessibility(page);
  await api('POST', 'v1/adapters/depot/move', { to: 0 });

  // A paused adapter does not export, so the order has no outbound operation yet.
  await lab.call('shop_sends', 'paused', [order('W-1')]);
  await visit(page, traceOf('W-1'));
  await see(page, 'W-1 is waiting to be sent to depot');
  await act(page, 'Resume', { command: 'mainstay flow resume depot' });
  await see(page, 'W-1 has been delivered to depot');
});

test('an unknown outcome is listed until the external system responds, and a rejected operation can be edited', async () => {
  await openShop();
  await lab.call('silence_depot', true);
  await lab.call('shop_sends', 'unknown', [order('U-1')]);
  await until(async () => (await flowOf('depot')).out.unknown === 1);
  const page = await open('#/integration', { role: 'operator' });
  await page.getByRole('group', { name: 'From Mainstay to depot' }).getByRole('link', { name: '1 unknown outcome' }).click();
  await see(rowOf(page, 'U-1'), 'Outcome unknown');
  await page.getByRole('link', { name: 'U-1', exact: true }).click();
  await see(page, 'It is not yet known whether depot has received U-1');
  await lab.call('silence_depot', false);
  await see(page, 'U-1 has been delivered to depot');

  await lab.call('shop_sends', 'rejected', [order('X-1', 'pcs', 'reject')]);
  await until(async () => (await lettersOf('depot', { subject: 'X-1' }))[0]);
  await visit(page, traceOf('X-1'));
  await see(page, 'X-1 is stuck on its way to depot');
  const panel = region(page, 'Dead letter');
  await see(panel, 'the customer is blocked');
  await button(panel, 'Edit').click();
  const editor = panel.getByLabel('Whole message');
  await editor.fill((await editor.inputValue()).replace('reject', 'approved'));
  await act(panel, 'Save and replay');
  await see(page, 'X-1 has been delivered to depot');
  assert.ok((await lab.call('depot_orders')).some((body) => body.includes('approved') && body.includes(serial)));
});

test('a partner rejects an operation and its replay, and the discarded order never counts as delivered', async () => {
  await openShop();
  assert.deepEqual(await lettersOf('depot', {}), []);
  await lab.call('shop_sends', 'blocked', [order('X-2', 'pcs', 'reject')]);
  const page = await open('#/overview', { role: 'operator' });
  await see(page.locator('.verdict:not(.tone-ok) .finding'), 'adapter depot');
  await page.getByRole('group', { name: 'From Mainstay to depot' }).getByRole('link', { name: '1 dead letter' }).click();
  await page.getByRole('link', { name: /the customer is blocked/ }).click();
  await page.getByRole('link', { name: 'X-2', exact: true }).click();
  const panel = region(page, 'Dead letter');
  await see(panel, 'Rejected');
  await see(panel, 'Fix the problem in the external system, or edit the message.');

  const rejections = await lab.call('depot_rejections');
  await act(panel, 'Replay', { command: /^mainstay flow replay depot / });
  await until(async () => (await lab.call('depot_rejections')) === rejections + 1);
  await until(async () => (await lettersOf('depot', { subject: 'X-2' }))[0].state === 'parked');
  await visit(page, traceOf('X-2'));
  await see(page.locator('.integration-verdict .tone-warning'), 'X-2 is stuck on its way to depot');

  await act(panel, 'Discard', { command: /^mainstay flow discard depot / });
  await see(page.locator('.integration-verdict .tone-warning'), 'A message of X-2 was discarded in adapter depot.');
  await see(page, 'Could not deliver order to depot');
  assert.equal(await lab.call('depot_rejections'), rejections + 1);
  assert.ok((await lab.call('depot_orders')).every((body) => !body.includes('X-2')));
});

test('a discrepancy shows both exact values, and can be accepted, reopened and repaired', async () => {
  await openShop();
  const number = '单/1<b>';
  const theirs = '12345678901234567892';
  await lab.call('shop_sends', 'audited', [order(number, 'pcs', 'audited')]);
  await until(() => api('GET', `v1/collections/shop_orders/records/${encodeURIComponent(number)}`));
  await until(async () => {
    await lab.call('shop_reports', [order(number, 'pcs', 'audited', theirs)]);
    await api('POST', 'v1/adapters/shop/reconcile', {});
    return (await flowOf('shop')).discrepancies === 1;
  });
  const page = await open('#/integration/reconciliation?adapter=shop', { role: 'operator' });
  const row = rowOf(page, number);
  await see(row, serial);
  await see(row, theirs);
  assert.ok((await download(page)).rows.some((one) => one.Mainstay === `'${serial}` && one.shop === `'${theirs}`));
  await checkAccessibility(page);
  await page.setViewportSize({ width: 390, height: 800 });
  const cutOff = (all) => all.filter((box) => box.scrollWidth > box.clientWidth).map((box) => box.ariaLabel ?? 'page');
  assert.deepEqual(await page.locator('html, .table').evaluateAll(cutOff), []);
  await page.reload();
  await see(row, theirs);
  await until(async () => {
    const { x, width } = await page.locator('.tabs [aria-current]').boundingBox();
    return x + width <= 390;
  });
  await page.setViewportSize({ width: 1280, height: 800 });

  await button(row, 'Accept').click();
  await see(page.getByRole('dialog'), theirs);
  await page.getByLabel('Reason').fill('- 电话确认 <b>');
  await see(page.getByRole('dialog'), `mainstay flow explain -- shop orders '${number}' '- 电话确认 <b>'`);
  await confirmDialog(page, 'Accept');
  await page.getByLabel('Show').selectOption('explained');
  await see(row, 'Accepted by lab-operator: - 电话确认 <b>');
  await act(row, 'Reopen', { command: `mainstay flow reopen shop orders '${number}'` });
  await page.getByLabel('Show').selectOption('open');
  await act(row, 'Repair', { command: `mainstay flow reconcile shop --repair --name orders --key '${number}'` });
  await see(page, 'orders: started 0 repairs, and left 1 for you to correct');
  await see(page, '1 left, because there is no outbound operation to repeat');

  await lab.call('shop_reports', [order(number, 'pcs', 'audited')]);
  await act(rowOf(page, 'shop · orders'), 'Reconcile', { command: 'mainstay flow reconcile shop --name orders' });
  await see(page, 'orders: compared 1 item and found 0 open discrepancies');
  await see(page, 'No discrepancies in this state');
});

test('a notice is listed in Chinese until an operator dismisses it', async () => {
  await openShop();
  await lab.call('shop_links', 'Y-link');
  await until(async () => (await read('v1/adapters/shop')).notices);
  const page = await open('#/integration/adapters/shop', { role: 'operator', language: 'zh' });
  const row = rowOf(region(page, '待核查事项'), 'Y-link');
  await see(row, /Y-link.*\p{sc=Han}{6}/su);
  await act(row, '标记为已核查', { command: /^mainstay flow notices shop --dismiss --kind not_a_file /, axe: true });
  await row.waitFor({ state: 'detached' });
});
