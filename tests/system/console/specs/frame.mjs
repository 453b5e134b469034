// What all pages share: signing in, languages, themes, the keyboard, accessibility and the size of the first load.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { api, checkAccessibility, gone, lab, open, see, test, until, visit } from '../harness.mjs';

const pages = [
  'overview', 'orders', 'stock', 'recall', 'integration', 'records', 'nodes', 'nodes/1', 'sites', 'backups', 'upgrades', 'services',
  'access',
];

async function checkEveryPage(page) {
  for (const name of pages) {
    await visit(page, `#/${name}`);
    await page.locator(`.menu a[aria-current][href="#/${name.split('/')[0]}"]`).waitFor();
    await until(async () => (await page.locator('main .loading, main [role=alert]').count()) === 0, `${name} has loaded`);
    await checkAccessibility(page);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= window.innerWidth), `${name} is wider than the window`);
  }
}

test('frame: the token is entered once per tab, and a shared address survives the sign-in', async () => {
  const page = await open('#/nodes/2', { token: '' });
  await page.getByLabel('API token').fill('mst_notatokn_错误');
  await page.keyboard.press('Enter');
  await see(page, 'This token is unknown, expired or revoked');
  await checkAccessibility(page);
  await page.getByLabel('API token').fill(` ${lab.tokens.reader} `);
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'Node 2', exact: true }).waitFor();
  await page.reload();
  await see(page, 'lab-reader');

  const other = await page.context().newPage();
  await other.goto(page.url());
  await see(other, 'Sign in to Mainstay');
  await page.getByRole('button', { name: 'Sign out' }).click();
  await see(page, 'Sign in to Mainstay');
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify([{ ...sessionStorage }, { ...localStorage }, document.cookie])), /mst_/);
});

test('frame: the first load is smaller than 300 KB', async () => {
  const files = [...(await api('GET', '')).text.matchAll(/(?:src|href)="([^"]+)"/g)].map(([, file]) => file);
  assert.ok(files.includes('console/console.js'));
  let bytes = 0;
  for (const file of ['', ...files]) {
    bytes += Number((await api('GET', file, undefined, { 'Accept-Encoding': 'gzip' })).headers['content-length']);
  }
  console.log(`        The first load has ${bytes} bytes.`);
  assert.ok(bytes < 300_000);
});

test('frame: every page is accessible in English, light and wide', async () => {
  await checkEveryPage(await open('#/overview'));
});

test('frame: every page is accessible in Chinese, dark and on a tablet, and the choice is kept', async () => {
  const page = await open('#/overview', { width: 768, role: 'operator' });
  await page.getByRole('button', { name: 'Switch to the dark theme' }).click();
  await page.getByRole('button', { name: '中文' }).click();
  await page.reload();
  await see(page, '容错能力');
  assert.deepEqual(await page.evaluate(() => [document.documentElement.lang, document.documentElement.dataset.theme]), ['zh-CN', 'dark']);
  await checkEveryPage(page);
});

test('frame: a runbook opens at the same section in both languages', async () => {
  const page = await open('#/manual/operations/drain-a-node', { language: 'zh', role: 'reader' });
  await see(page, '负载均衡器也不再向它发送请求');
  await page.getByRole('link', { name: '检查集群健康状况', exact: true }).click();
  await see(page, '每次维护前后都应做以下检查');
  await gone(page, '负载均衡器也不再向它发送请求');
  await visit(page, '#/manual/security/respond-to-a-leaked-token');
  await see(page, '处置泄露的令牌');
  const english = await open(`#/manual/operations/${encodeURIComponent('排空节点')}`, { role: 'reader' });
  await see(english, 'the load balancer stops sending requests to it');
  await gone(english, 'Run these checks before and after');
});

test('frame: no page of the manual shows raw marks of Markdown', async () => {
  const files = JSON.parse(readFileSync('clients/console/src/pages/manual/pages.json', 'utf8'));
  const proseOf = (text) => {
    const copy = text.cloneNode(true);
    copy.querySelectorAll('code, pre').forEach((code) => code.remove());
    return copy.textContent;
  };
  for (const language of ['en', 'zh']) {
    const page = await open('#/nodes', { language, role: 'reader' });
    for (const file of files) {
      const [, title] = /^# (.*)/m.exec(readFileSync(`docs/${language === 'zh' ? 'zh-CN/' : ''}${file}.md`, 'utf8'));
      await visit(page, `#/manual/${file.split('/').at(-1)}`);
      await page.getByRole('heading', { level: 1, name: title, exact: true }).waitFor();
      const prose = await page.locator('.manual-text').first().evaluate(proseOf);
      assert.deepEqual(prose.match(/.{0,30}([*`]|\]\().{0,30}/g), null, `${file} in ${language}`);
    }
  }
});

test('frame: the keyboard reaches the search, which finds documents, records and pages', async () => {
  const key = '<img src=x>/甲?#%';
  await api('PUT', 'v1/collections/frame_search', {});
  await api('PUT', `v1/collections/frame_search/records/${encodeURIComponent(key)}`, '1');
  const page = await open('#/no-such-page', { role: 'reader' });
  await see(page, 'This page does not exist');
  const search = async (text, ...keys) => {
    await page.keyboard.press('/');
    await page.keyboard.insertText(text);
    for (const name of [...keys, 'Enter']) await page.keyboard.press(name);
  };
  await search('SO-000001', 'ArrowDown');
  await page.waitForURL(/#\/integration\/trace\/SO-000001$/);
  await search('<img src=x>/');
  await page.getByRole('link', { name: key }).click();
  await page.getByRole('heading', { name: key }).waitFor();
  await search('back', 'ArrowUp');
  await page.getByRole('heading', { name: 'Backups', exact: true }).waitFor();
  await page.goBack();
  await page.getByRole('heading', { name: key }).waitFor();
});

test('frame: a draft is not lost to a link or the Back button without a question', async () => {
  await api('PUT', 'v1/collections/frame_drafts', {});
  await api('PUT', 'v1/collections/frame_drafts/records/D-1', '1');
  const page = await open('#/nodes', { role: 'writer' });
  await visit(page, '#/records/frame_drafts/D-1');
  await page.getByRole('button', { name: 'Edit', exact: true }).click();
  await page.locator('textarea').fill('2');
  const answer = (how, leave) => Promise.all([page.waitForEvent('dialog').then((dialog) => dialog[how]()), leave()]);
  const menu = () => page.getByRole('link', { name: 'Stock', exact: true }).click();
  for (const leave of [menu, () => page.evaluate(() => window.history.back())]) {
    await answer('dismiss', leave);
    await until(() => page.evaluate(() => location.hash.endsWith('/D-1')));
    assert.equal(await page.locator('textarea').inputValue(), '2');
  }
  await answer('accept', menu);
  await page.getByRole('heading', { level: 1, name: 'Stock' }).waitFor();
});

test('frame: the heartbeat gets through while other requests hold all connections', async () => {
  const page = await open('#/nodes');
  await see(page, 'Live');
  await page.evaluate(async (token) => {
    const headers = { Authorization: `Bearer ${token}`, Accept: 'text/event-stream' };
    const stream = () => window.fetch('v1/changes?collection=count_decisions', { headers, cache: 'no-store' });
    window.streams = await Promise.all(Array.from({ length: 6 }, stream));
  }, lab.tokens.reader);
  assert.ok(await page.evaluate(() => window.streams.every((response) => response.ok)));
  for (let beat = 0; beat < 3; beat += 1) await page.waitForResponse(/\/livez$/);
  await see(page, 'Connecting');
  await gone(page, 'Node 1 does not respond.');
});

test('frame: a node that stops responding is reported after two seconds on the browser clock', async () => {
  const page = await open('#/nodes');
  await page.clock.install({ time: 0 });
  await page.reload();
  await see(page, 'Live');
  await page.clock.pauseAt(86_400_000);
  let held;
  await page.route('**/livez', (route) => (held = route));
  await until(async () => (await page.clock.runFor(100), held), 'a heartbeat');
  await page.clock.runFor(1400);
  await see(page, 'Node 1 does not respond.');
  await page.unrouteAll();
  await page.clock.resume();
  await gone(page, 'Node 1 does not respond.');
  // This computer's clock is decades behind, but ages come from the node's clock.
  await page.getByRole('row', { name: /Node 2.*(just now|\d s ago)/ }).waitFor();
});
