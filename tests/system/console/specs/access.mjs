import assert from 'node:assert/strict';
import { act, api, confirmDialog, gone, open, see, test, until, visit } from '../harness.mjs';
import { download } from '../tables.mjs';

test('access: an administrator creates and revokes a token, and the audit trail shows both', async () => {
  const name = "<b>夜班</b> O'Neil";
  const page = await open('#/access');
  await page.getByRole('button', { name: 'Create token' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Name').fill(name);
  await dialog.getByLabel('Role').selectOption('writer');
  await dialog.getByLabel('Collections').fill('orders，wms-*');
  await see(dialog, `mainstay token create '<b>夜班</b> O'\\''Neil' --role writer --collection orders --collection 'wms-*'`);
  await dialog.getByLabel('Valid for').selectOption('30');
  await confirmDialog(page, 'Create token');
  const token = await dialog.getByText(/^mst_/).innerText();
  await dialog.getByRole('button', { name: 'I have copied it' }).click();
  await gone(page, token);
  assert.ok((await download(page)).rows.some((row) => row.Name === `'${name}` && row.Collections === 'orders, wms-*'));

  const identity = (await api('GET', 'v1/identity', undefined, { Authorization: `Bearer ${token}` })).json;
  assert.deepEqual([identity.name, identity.role, identity.collections], [name, 'writer', ['orders', 'wms-*']]);
  assert.equal(Math.round((Date.parse(identity.expires) - Date.now()) / 86_400_000), 30);
  assert.ok(!(await api('GET', 'v1/doctor')).json.findings.some(({ params }) => params.id === token.slice(4, 12)));

  const holder = await open('#/access/tokens', { token });
  await see(holder, 'This requires the admin role. Your token has the writer role.');
  await holder.getByRole('link', { name: 'Audit trail' }).click();
  await see(holder, 'This requires the operator role.');

  const id = token.slice(4, 12);
  await act(page.getByRole('row', { name }), 'Revoke', { command: `mainstay token revoke ${id}` });
  await see(holder, 'This token is unknown, expired or revoked');
  await visit(page, '#/access/audit');
  await page.getByLabel('Filter').fill(token);
  await page.keyboard.press('Enter');
  await page.waitForURL(new RegExp(`search=${id}$`));
  const revocation = (words) => page.getByRole('row', { name: words }).filter({ hasText: `${id} (${name})` });
  await revocation(/lab-admin revoke token .* Done/).waitFor();
  await see(page, `${id} (${name}, writer)`);
  await visit(page, '#/access/audit?search=Revoke');
  await gone(page, 'create token');
  await revocation('revoke token').waitFor();
  await page.getByRole('button', { name: '中文' }).click();
  for (const words of ['吊销令牌', '已完成']) {
    await visit(page, `#/access/audit?search=${words}`);
    await until(async () => (await page.getByLabel('筛选').inputValue()) === words);
    await revocation(words).waitFor();
  }
});

test('access: Enter submits a complete dialog, and an error names its field in words', async () => {
  const page = await open('#/access');
  await page.getByRole('button', { name: 'Create token' }).click();
  const dialog = page.getByRole('dialog');
  const names = [];
  page.on('request', (request) => request.method() === 'POST' && names.push(request.postDataJSON().name));
  await page.keyboard.press('Enter');
  await dialog.getByLabel('Name').fill('access-enter');
  await dialog.getByLabel('Collections').fill('orders, Wrong');
  await page.keyboard.press('Enter');
  await see(dialog, 'collections[1]: must be a collection name, or a prefix followed by *, such as wms-*');
  await dialog.getByLabel('Collections').fill('orders');
  await page.keyboard.press('Enter');
  await see(dialog, 'Token for access-enter');
  assert.deepEqual(names, ['access-enter', 'access-enter']);
});

test('access: all tokens are sorted by name across the pages, and can be filtered', async () => {
  const names = Array.from({ length: 60 }, (_, index) => `sorted-${index + 1}`);
  const made = await Promise.all(names.map((name) => api('POST', 'v1/tokens', { name, role: 'reader' })));
  const page = await open('#/access/tokens?search=SORTED-');
  const shows = (wanted) => until(async () => String(await page.locator('tbody td:first-child bdi').allInnerTexts()) === String(wanted));
  await shows(names.slice(0, 50));
  await page.getByRole('button', { name: 'Next' }).click();
  await shows(names.slice(50));
  await page.getByLabel('Filter').fill(made[6].json.token);
  await page.keyboard.press('Enter');
  await shows(['sorted-7']);
  await Promise.all(made.map(({ json }) => api('DELETE', `v1/tokens/${json.id}`)));
});

test('access: a token that is about to expire is a finding of this page', async () => {
  const expires = new Date(Date.now() + 2 * 86_400_000).toISOString();
  const { id } = (await api('POST', 'v1/tokens', { name: 'access-expiring', role: 'reader', expires })).json;
  const page = await open('#/access');
  await page.locator('.finding', { hasText: 'access-expiring' }).getByText('mainstay token create', { exact: true }).waitFor();
  await visit(page, '#/nodes');
  await see(page, 'Members');
  await gone(page, 'access-expiring');
  await api('DELETE', `v1/tokens/${id}`);
});

test('access: a write whose response was lost is sent again with the same idempotency key', async () => {
  const { id } = (await api('POST', 'v1/tokens', { name: 'access-retry', role: 'reader' })).json;
  const page = await open('#/access/tokens');
  const keys = [];
  await page.route(`**/v1/tokens/${id}`, (route) => {
    keys.push(route.request().headers()['idempotency-key']);
    return keys.length === 1 ? route.abort() : route.continue();
  });
  await page.getByRole('row', { name: 'access-retry' }).getByRole('button', { name: 'Revoke' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click();
  await see(page.getByRole('dialog'), 'The request may have taken effect.');
  await confirmDialog(page, 'Revoke');
  assert.ok(keys.length > 1 && keys[0]);
  assert.equal(new Set(keys).size, 1);
});

test('access: an operator pages through the audit trail', async () => {
  for (let round = 0; round < 27; round += 1) {
    await api('PUT', 'v1/collections/access_paged', {});
    await api('DELETE', 'v1/collections/access_paged');
  }
  const page = await open('#/access?search=access_paged', { role: 'operator' });
  const rows = page.getByRole('row', { name: 'access_paged' });
  await until(async () => (await rows.count()) === 50);
  await page.getByRole('button', { name: 'Next' }).click();
  await until(async () => (await rows.count()) > 0 && (await rows.count()) < 50);
  assert.match(page.url(), /after=/);
  await page.getByRole('button', { name: 'Previous' }).click();
  await until(async () => (await rows.count()) === 50);
});
