import assert from 'node:assert/strict';
import { act, api, checkAccessibility, gone, lab, open, see, test, until, visit } from '../harness.mjs';
import { withProvider } from '../provider.mjs';

const accounts = { 'zhang.wei': { name: '张伟', groups: ['计划员'] }, guest: { groups: ['食堂'] } };
const person = '张伟 (zhang.wei)';
const button = (page, name) => page.getByRole('button', { name, exact: true });
const editor = (page) => page.getByRole('textbox', { name: 'Value' });
const sessions = async () => (await api('GET', 'v1/tokens')).json.tokens.filter(({ name }) => name === person);

async function store(collection, key) {
  await api('PUT', `v1/collections/${collection}`, {});
  await api('PUT', `v1/collections/${collection}/records/${key}`, { count: 1 });
  return `#/records/${collection}/${key}`;
}

async function signIn(page, account, label = 'Use your company account') {
  await button(page, label).click();
  await page.getByLabel('Account').fill(account);
  await page.keyboard.press('Enter');
}

async function startDraft(page) {
  await button(page, 'Edit').click();
  await editor(page).fill('{"count":2}');
}

async function saveDraft(page, key) {
  await gone(page, 'Your session has ended');
  await act(page, 'Review and save', { confirm: 'Save' });
  assert.deepEqual((await api('GET', `v1/collections/plans/records/${key}`)).json, { count: 2 });
}

test('sign-in: a person signs in, keeps a draft beyond the session, and signs out', () => withProvider(accounts, async (provider) => {
  const page = await open(await store('plans', 'P-1'), { token: '', provider });
  await signIn(page, 'zhang.wei');
  await see(page, person);
  assert.equal(page.url(), `${lab.origins[1]}/#/records/plans/P-1`);

  await startDraft(page);
  await api('DELETE', `v1/tokens/${(await sessions())[0].id}`);
  const [popup] = await Promise.all([page.context().waitForEvent('page'), button(page, 'Use your company account').click()]);
  await popup.getByLabel('Account').fill('zhang.wei');
  await popup.locator('form').evaluate((form) => void setTimeout(() => form.submit()));
  await until(() => popup.isClosed());
  await saveDraft(page, 'P-1');
  await see(page.getByRole('row', { name: 'Version 2' }), person);
  assert.equal((await api('GET', 'v1/collections/plans/records/P-1/history')).json.versions[0].author.kind, 'person');

  await visit(page, await store('norms', 'N-1'));
  await page.getByTitle('You may only read the collection norms.').first().waitFor();
  await visit(page, '#/access');
  await see(page.getByRole('row', { name: person }), 'sign in');

  const second = await page.context().newPage();
  await second.goto(page.url());
  await button(second, 'Use your company account').click();
  await see(second, person);
  assert.equal((await sessions()).length, 2);

  await button(page, 'Sign out').click();
  await see(second, 'Sign in to Mainstay');
  await until(async () => (await sessions()).length === 0);
  await button(page, 'Use your company account').click();
  await page.getByLabel('Account').waitFor();
}));

test('sign-in: a person without a role is told so, and can choose another account', () => withProvider(accounts, async (provider) => {
  const page = await open('', { token: '', provider, language: 'zh', node: 2 });
  await signIn(page, 'guest', '使用企业账号');
  await see(page, '你的账号在 Mainstay 中没有角色');
  await checkAccessibility(page);
  await signIn(page, 'zhang.wei', '使用企业账号');
  await see(page, person);
  await page.evaluate(() => sessionStorage.clear());  // As closing the tab does.
  await page.reload();
  await button(page, '使用企业账号').click();
  await page.getByLabel('Account').waitFor();
}));

test('sign-in: a response to an attempt of a closed tab is explained', () => withProvider(accounts, async (provider) => {
  await see(await open('?code=old&state=old', { token: '', provider }), 'did not start in this tab');
}));

test('sign-in: an expired API token keeps a draft for a token with the same name and rights', async () => {
  const page = await open(await store('plans', 'P-2'), { role: 'writer' });
  await startDraft(page);
  // The node gets the brief token only now, so that a slow machine has time to open the editor.
  const expires = () => new Date(Date.now() + 2000).toISOString();
  const { token } = (await until(() => api('POST', 'v1/tokens', { name: 'sign-in-brief', role: 'writer', expires: expires() }))).json;
  await page.route('**/v1/**', (route) => {
    const headers = route.request().headers();
    return route.continue({ headers: { ...headers, authorization: headers.authorization.replace(lab.tokens.writer, token) } });
  });
  await see(page, 'Your session has ended');
  await checkAccessibility(page);
  await page.keyboard.press('Escape');
  const successor = (await api('POST', 'v1/tokens', { name: 'lab-writer', role: 'writer' })).json.token;
  for (const text of ['', 'mistyped', successor]) {
    await see(page, 'This token is unknown, expired or revoked');
    await page.getByLabel('API token').fill(text);
    await page.keyboard.press('Enter');
  }
  await saveDraft(page, 'P-2');
});

test('sign-in: a token with another name or other rights clears the page', async () => {
  const make = async (body) => (await api('POST', 'v1/tokens', { name: 'sign-in-first', role: 'admin', ...body })).json;
  const address = await store('plans', 'P-3');
  for (const [change, shown] of [[{ collections: ['orders'] }, 'Your token does not permit this'], [{ name: 'sign-in-other' }, 'Edit']]) {
    const first = await make({});
    const page = await open(address, { token: first.token });
    await startDraft(page);
    await api('DELETE', `v1/tokens/${first.id}`);
    await page.getByLabel('API token').fill((await make(change)).token);
    await page.keyboard.press('Enter');
    await gone(page, 'Your session has ended');
    await see(page, shown);
    assert.equal(await editor(page).count(), 0);
  }
});
