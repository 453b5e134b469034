import assert from 'node:assert/strict';
import { act, api, checkAccessibility, confirmDialog, gone, open, see, test, until, visit } from '../harness.mjs';

const path = (collection, key, route = '') => `v1/collections/${collection}/records/-${route}?key=${encodeURIComponent(key)}`;
const view = (collection, key) => `#/records/${collection}/${encodeURIComponent(key)}`;
const stored = async (collection, key) => (await api('GET', path(collection, key))).text;
const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const link = (scope, name) => scope.getByRole('link', { name, exact: true });
const editor = (page) => page.getByRole('textbox', { name: 'Value' });
const versionRow = (page, version) => page.getByRole('row').filter({ has: link(page, `Version ${version}`) });

async function expectKeys(page, keys) {
  let shown;
  const listed = async () => (shown = await page.locator('tbody .records-key').allInnerTexts()).join() === keys.join();
  await until(listed).catch(() => assert.deepEqual(shown, keys));
}

async function replaceInEditor(page, old, fresh) {
  await editor(page).fill((await editor(page).inputValue()).replace(old, fresh));
}

test("records: users' collections come first, and records are found by key and by index", async () => {
  await api('PUT', 'v1/collections/bins', { indexes: [{ name: 'by-count', pointer: '/count' }, { name: 'by-code', pointer: '/code' }] });
  const keys = Array.from({ length: 55 }, (_, index) => `B-${String(index).padStart(2, '0')}`);
  const operations = keys.map((key, count) => ({ put: { collection: 'bins', key, value: { count, code: String(4700 + count) } } }));
  await api('POST', 'v1/transactions', { operations });
  await until(async () => (await api('GET', 'v1/collections/bins')).json.indexes.every((index) => index.ready));

  const page = await open('#/records', { role: 'reader' });
  await link(page, 'bins').waitFor();
  assert.equal(await link(page, 'hub-effects').count(), 0);
  await page.getByText(/Mainstay’s own collections \(/).click();
  await link(page, 'hub-effects').waitFor();

  await link(page, 'bins').click();
  await expectKeys(page, keys.slice(0, 50));
  await button(page, 'Next').click();
  await expectKeys(page, keys.slice(50));
  await page.getByLabel('Key starts with').fill('B-1');
  await button(page, 'Find').click();
  await expectKeys(page, keys.slice(10, 20));

  await page.getByLabel('Find by').selectOption('by-count');
  await page.getByLabel('Condition').selectOption('range');
  await page.getByLabel('From', { exact: true }).fill('9');
  await page.getByLabel('To', { exact: true }).fill('11');
  await button(page, 'Find').click();
  await expectKeys(page, ['B-09', 'B-10', 'B-11']);
  // This index holds texts that look like numbers.
  await visit(page, '#/records/bins?index=by-code&value=4711');
  await expectKeys(page, ['B-11']);
  await visit(page, '#/records/bins?index=by-code&from=4753');
  await expectKeys(page, ['B-53', 'B-54']);
  await visit(page, '#/records/bins?prefix=none');
  await see(page, 'No record matches');
  await link(page, 'Declaration').click();
  await see(page, '"/count"');
  await visit(page, '#/records/bins/none');
  await see(page, 'No record has this key');
  await visit(page, '#/records/none');
  await see(page, 'This collection does not exist');
});

test('records: long numbers, markup, slashes, dots, percent signs and Chinese are shown as text and saved unchanged', async () => {
  const markup = '<img src=x onerror=alert(1)>';
  const keys = ['-1', '.', '..', '100%2F ?#&+', markup, 'a/../b/', '订单/壹'];
  const value = (count) => `{"z":12345678901234567890,"10":1.10,"2":"${markup} \\u00e9 \\/ 50% 中文","e":1E400,"count":${count}}`;
  await api('PUT', 'v1/collections/odd', {});
  for (const key of keys) await api('PUT', path('odd', key), value(1));

  const page = await open('#/records/odd', { role: 'writer' });
  await expectKeys(page, keys);
  await see(page, '12345678901234567890');
  for (const key of keys) {
    await link(page, key).click();
    await page.getByRole('heading', { level: 1, name: key, exact: true }).waitFor();
    assert.match(await page.getByRole('group', { name: 'Value' }).innerText(), /12345678901234567890,\s+"10": 1\.10,\s+"2": "<img src=x/);
    await button(page, 'Edit').click();
    await replaceInEditor(page, '"count": 1', '"count": 2');
    const command = key === '-1' ? `mainstay put --if-version 1 -- odd -1 '${value(2)}'` : /^mainstay put odd .* --if-version 1$/;
    await act(page, 'Review and save', { confirm: 'Save', command });
    assert.equal(await stored('odd', key), value(2), key);
    await visit(page, '#/records/odd');
  }
  assert.equal(await page.locator('main img').count(), 0);

  await visit(page, view('odd', '..'));
  await act(versionRow(page, 1), 'Restore');
  assert.equal(await stored('odd', '..'), value(1));
  assert.equal(await stored('odd', '.'), value(2));

  await api('PUT', path('odd', 'spaced'), ' { "a" :\t1.0,\r\n  "b": 1 }\r\n');
  await visit(page, view('odd', 'spaced'));
  await page.getByRole('heading', { level: 1, name: 'spaced' }).waitFor();
  await button(page, 'Edit').click();
  await replaceInEditor(page, '"b": 1', '"b": 2');
  await act(page, 'Review and save', { confirm: 'Save' });
  assert.equal(await stored('odd', 'spaced'), ' { "a" :\t1.0,\r\n  "b": 2 }\r\n');
});

test('records: an edit never overwrites a change that its author has not seen', async () => {
  await api('PUT', 'v1/collections/edits', { schema: { type: 'object', properties: { count: { type: 'number' } } } });
  await api('PUT', path('edits', 'E-1'), '{"count":1}');
  const page = await open(view('edits', 'E-1'), { role: 'writer' });
  const dialog = page.getByRole('dialog');
  await button(page, 'Edit').click();
  await editor(page).fill('{"count": }');
  await see(page, 'This is not valid JSON');
  assert.equal(await button(page, 'Review and save').getAttribute('title'), 'Correct the JSON first.');

  await editor(page).fill('{"count": "many"}');
  await button(page, 'Review and save').click();
  await assert.rejects(confirmDialog(page, 'Save'), /count: /);
  await see(dialog.locator('.notice', { hasText: 'The cluster would reject this change' }), /^count: /);
  assert.doesNotMatch(await dialog.innerText(), /at '|[a-z]_[a-z]+: /);
  await button(dialog, 'Cancel').click();

  await editor(page).fill('{"count": 2}');
  await button(page, 'Review and save').click();
  await see(dialog, 'Your text replaces version 1');
  await api('PUT', path('edits', 'E-1'), '{"count":7}');
  await assert.rejects(confirmDialog(page, 'Save'), /The data has changed in the meantime/);
  assert.equal(await stored('edits', 'E-1'), '{"count":7}');
  await button(dialog, 'Cancel').click();
  await see(page, 'Somebody saved version 2 while you were editing.');
  await button(page, 'Keep my text').click();
  await act(page, 'Review and save', { confirm: 'Save', command: `mainstay put edits E-1 '{"count":2}' --if-version 2`, axe: true });
  assert.equal(await stored('edits', 'E-1'), '{"count":2}');
});

test('records: the history shows differences, and a restore replaces only the version that its plan showed', async () => {
  await api('PUT', 'v1/collections/counts', {});
  const revisions = [];
  for (let count = 1; count <= 12; count += 1) {
    revisions.push((await api('PUT', path('counts', 'C-1'), `{"bin":"A4","count":${count}}`)).json.revision);
  }
  const page = await open(view('counts', 'C-1'), { role: 'writer' });
  const dialog = page.getByRole('dialog');
  await see(versionRow(page, 12), 'Current');
  await see(versionRow(page, 3), 'count');
  await button(page, 'Next').click();
  await see(versionRow(page, 1), 'Created');
  await link(page, 'Version 2').click();
  await see(page.locator('del'), /^1$/);
  await see(page.locator('ins'), /^2$/);
  await link(page, 'Compare with current').click();
  await see(page.locator('ins'), /^12$/);
  await checkAccessibility(page);

  await button(versionRow(page, 2), 'Restore').click();
  await see(dialog.locator('del'), /^12$/);
  await see(dialog, `mainstay restore record counts C-1 --revision ${revisions[1]}`);
  await api('PUT', path('counts', 'C-1'), '{"bin":"A4","count":13}');
  await assert.rejects(confirmDialog(page, 'Restore'), /The data has changed in the meantime/);
  await see(dialog.locator('del'), /^13$/);
  await confirmDialog(page, 'Restore');
  assert.equal(await stored('counts', 'C-1'), '{"bin":"A4","count":2}');
  await see(versionRow(page, 14), 'Current');

  await page.getByText('Find the version at a point in time').click();
  await page.getByLabel('Local time').fill('2020-01-01T00:00');
  await button(page, 'Show version').click();
  await see(page, 'The record did not exist at that time.');
  const { versions } = (await api('GET', path('counts', 'C-1', '/history'))).json;
  const at = 1000 * Math.ceil(Date.parse(versions.find(({ version }) => version === 12).time) / 1000);
  const inShanghai = new Date(at + 8 * 3_600_000).toISOString().slice(0, 19).replace(/:00$/, '');
  await page.getByLabel('Local time').fill(inShanghai);
  await button(page, 'Show version').click();
  await until(() => page.url().endsWith(`revision=${versions.find(({ time }) => Date.parse(time) <= at).revision}`));
});

test('records: a newcomer finds a deleted record and restores it', async () => {
  await api('PUT', 'v1/collections/tools', {});
  for (const key of ['T-1', 'T-2', 'T-3']) {
    await api('PUT', path('tools', key), `{"name": "${key}", "serial": 98765432109876543210}`);
    await api('DELETE', path('tools', key));
  }
  const page = await open('#/records/tools?prefix=T-', { role: 'writer' });
  // In a large collection, the node ends a page early. The console must then follow the later pages by itself.
  await page.route(/deleted=true/, (route) => route.continue({ url: route.request().url().replace(/limit=\d+/, 'limit=1') }));
  await link(page, 'Show deleted records').click();
  await expectKeys(page, ['T-1', 'T-2', 'T-3']);
  await link(page.getByRole('row', { name: /T-2/ }), 'Review and restore').click();
  await see(page, 'This record was deleted at');
  await act(page, 'Restore version 1', { confirm: 'Restore', command: /^mainstay restore record tools T-2 --revision \d+$/ });
  await gone(page, 'This record was deleted at');
  assert.equal(await stored('tools', 'T-2'), '{"name": "T-2", "serial": 98765432109876543210}');
});

test("records: roles, grants and Mainstay's own collections limit the actions, with the reason", async () => {
  await api('PUT', 'v1/collections/rules', {});
  for (const value of ['1', '2']) await api('PUT', path('rules', 'R-1'), value);
  const reader = await open(view('rules', 'R-1'), { role: 'reader', language: 'zh' });
  for (const name of ['编辑', '恢复']) {
    await reader.getByRole('button', { name, exact: true, disabled: true }).waitFor();
    assert.match(await button(reader, name).getAttribute('title'), /需要 writer 角色/);
  }

  const grant = { name: 'rules-only', role: 'writer', collections: ['rules', 'hub-*'] };
  const { token, id } = (await api('POST', 'v1/tokens', grant)).json;
  const writer = await open('#/records/orders', { token });
  await see(writer, 'Your token does not permit this');
  const [{ key }] = (await api('GET', 'v1/collections/hub-effects/records?limit=1')).json.records;
  await visit(writer, view('hub-effects', key));
  await until(async () => (await button(writer, 'Edit').getAttribute('title')) === 'Only Mainstay itself writes this collection.');
  await writer.close();
  await api('DELETE', `v1/tokens/${id}`);
});
