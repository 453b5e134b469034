import assert from 'node:assert/strict';
import { act, checkAccessibility, confirmDialog, gone, lab, open, see, settings, test, until } from '../harness.mjs';

const [old, fresh] = ['0.10.1', '0.10.2'];
const request = (...words) => lab.call('separate_request', ...words);
const progress = () => request('GET', 'v1/upgrade/progress');
const denial = (page, name) => page.getByRole('button', { name, exact: true, disabled: true }).getAttribute('title');
const nodeRow = (page, node) => page.getByRole('table', { name: 'Nodes' }).getByRole('row', { name: `Node ${node}` });

test("upgrades: a reader sees each node's release, but cannot start an upgrade", async () => {
  const page = await open('#/upgrades', { role: 'reader' });
  await see(page, 'No upgrade is in progress.');
  for (const node of [1, 2, 3]) await see(nodeRow(page, node), /^\d+\.\d+\.\d+$/);
  assert.match(await denial(page, 'Start upgrade'), /requires the operator role/);
});

/** The staged releases are the lab's daemon, which has the API but not the console's files. The main cluster supplies those. */
async function openUpgrades(options) {
  const page = await open('#/upgrades', options);
  const isFile = ({ pathname }) => pathname === '/' || (pathname.startsWith('/console/') && !settings.bundle);
  await page.route(isFile, async (route) => {
    const response = await route.fetch({ url: route.request().url().replace(options.origin, lab.origins[1]) });
    await route.fulfill({ response });
  });
  await page.reload();
  return page;
}

/** An upgrade first measures the old release for one monitoring period. With a period of a day, it stays in that phase. */
async function startAndPause(page) {
  await page.getByRole('button', { name: 'Start upgrade', disabled: false }).click();
  await page.getByLabel('Monitoring period per node, in seconds').fill('86400');
  await see(page, `mainstay upgrade run --to ${fresh} --watch 86400s`);
  await see(page, `The nodes go from ${old} to ${fresh} one at a time`);
  const start = page.waitForRequest((sent) => sent.method() === 'POST' && sent.url().endsWith('/v1/upgrade'));
  await confirmDialog(page, 'Start upgrade');
  assert.ok((await start).headers()['if-match'], 'the request is bound to the plan that was shown');
  await act(page, 'Pause', { command: 'mainstay upgrade pause' });
  await see(page, `The upgrade from ${old} to ${fresh} is paused.`);
  assert.equal((await progress()).upgrade.paused, true);
  assert.match(await denial(page, 'Finalize'), /requires the admin role/);
  await act(page, 'Resume', { command: 'mainstay upgrade resume' });
  assert.equal((await progress()).upgrade.paused, false);
  await see(page.locator('[aria-current=step]'), 'Check');
  await request('POST', 'v1/upgrade/back');
}

/** Starts an upgrade that measures both releases, and pauses it as soon as a node has switched. The browser takes no part in this. */
async function holdUpgrade() {
  await until(() => request('POST', 'v1/upgrade', { to: fresh, watch_ms: 12_000, skip_rehearsal: true }));
  await until(async () => (await progress()).upgrade.moved > 0);
  // A paused upgrade still measures, but does not judge the figures, which a busy test machine distorts.
  await request('POST', 'v1/upgrade/pause');
  return (await progress()).upgrade;
}

/** The expectations follow from where the upgrade has stopped, so they hold however late the pause came. */
async function compareReleases(page, { order, moved, state }) {
  const [first] = order;
  for (const [index, node] of order.entries()) {
    const isMonitored = index === moved - 1 && state === 'moving';
    await see(nodeRow(page, node), index >= moved ? 'Waiting' : isMonitored ? 'Being monitored' : 'Upgraded');
  }
  await see(page, `${moved} of 3 on ${fresh}`);
  const figures = page.getByRole('table', { name: `Figures of node ${first}` });
  await figures.getByRole('row', { name: `${old} ${fresh} Ratio` }).waitFor();
  await figures.getByRole('row', { name: /^Writes [\d.,]+ ms [\d.,]+ ms/ }).waitFor();
  await checkAccessibility(page);
}

async function rollBack(page) {
  await act(page, 'Roll back', { command: 'mainstay upgrade rollback' });
  await see(page, `The upgrade from ${old} to ${fresh} was rolled back.`);
  await see(page, 'rollback requested by lab-operator');
  await see(page, `3 of 3 on ${old}`);
}

async function finalize(options) {
  await until(() => request('POST', 'v1/upgrade', { to: fresh, watch_ms: 0, skip_rehearsal: true }));
  await until(async () => (await progress()).upgrade.state === 'soaking');
  const page = await openUpgrades(options);
  await see(page, `All nodes run release ${fresh}.`);
  await page.getByRole('button', { name: 'Finalize', disabled: false }).click();
  await see(page, `You cannot roll back afterwards. To return to ${old}`);
  await see(page, 'mainstay upgrade finalize');
  await confirmDialog(page, 'Finalize');
  await see(page, `The upgrade from ${old} to ${fresh} is complete.`);
  assert.equal(await denial(page, 'Start upgrade'), 'No newer release is installed on the hosts.');
  return page;
}

/** A cluster whose container images were replaced is in the same state: every node supports a newer cluster version. */
async function raiseVersion(page) {
  const { cluster_version: version } = await progress();
  await until(() => request('POST', 'v1/cluster/version', { to: version - 1, accept_loss: true }));
  await see(page, `All nodes support cluster version ${version}`);
  await until(async () => (await request('GET', `v1/cluster/version?to=${version}`)).obstacles.length === 0);
  await act(page, 'Finalize', { command: 'mainstay upgrade finalize' });
  await gone(page, 'All nodes support cluster version');
  assert.equal((await progress()).cluster_version, version);
}

test('upgrades: an operator starts, pauses, resumes and rolls back an upgrade, and an administrator finalizes one', async () => {
  const { origin, operator, admin } = await lab.call('start_upgradable', old, fresh);
  try {
    const page = await openUpgrades({ origin, token: operator });
    await startAndPause(page);
    await compareReleases(page, await holdUpgrade());
    await rollBack(page);
    await page.close();
    await raiseVersion(await finalize({ origin, token: admin }));
  } finally {
    await lab.call('stop_separate');
  }
});

async function startUpgrade(page, release) {
  await page.getByRole('button', { name: 'Start upgrade', disabled: false }).click();
  await page.getByRole('dialog').getByLabel('Release').selectOption(release);
  await page.getByLabel('Monitoring period per node, in seconds').fill('2');
  await see(page, `The nodes go from ${old} to ${release} one at a time`);
  await confirmDialog(page, 'Start upgrade');
}

/** Notes each headline with its tone, because a running upgrade does not wait for the test. A reload would lose the notes. */
function recordHeadlines() {
  const note = () => {
    const notice = document.querySelector('.upgrades-headline .notice');
    if (notice) window.headlines.add(`${notice.className.match(/tone-(\w+)/)[1]}: ${notice.querySelector('strong').textContent}`);
  };
  window.headlines = new Set();
  new window.MutationObserver(note).observe(document.body, { subtree: true, childList: true, characterData: true, attributes: true });
}

test('upgrades: a page follows the automatic rollback of a crashing release, and then an upgrade that restarts its node', async () => {
  const [crashing, good] = ['0.10.2', '0.10.3'];
  const { origin, operator } = await lab.call('start_upgradable', old, good, crashing);
  try {
    const page = await openUpgrades({ origin, token: operator });
    await page.evaluate(recordHeadlines);
    await startUpgrade(page, crashing);
    await see(page, `The upgrade from ${old} to ${crashing} was rolled back.`);
    await see(page, /Fix the cause before you try again\. Reason: node \d: the release stopped/);
    await see(page, `3 of 3 on ${old}`);
    await page.getByRole('button', { name: '中文' }).click();
    await see(page, `从 ${old} 到 ${crashing} 的升级已回滚。`);
    await page.getByRole('button', { name: 'English' }).click();

    await startUpgrade(page, good);
    await see(page.locator('.upgrades-headline .tone-ok'), `All nodes run release ${good}.`);
    for (const node of [1, 2, 3]) await see(nodeRow(page, node), 'Upgraded');
    await see(page.locator('.brand'), good);
    const headlines = await page.evaluate(() => [...window.headlines]);
    assert.ok(headlines.includes(`busy: The cluster is upgrading from ${old} to ${good}.`), headlines.join('\n'));
    assert.deepEqual(headlines.filter((text) => text.startsWith('ok')), [`ok: All nodes run release ${good}.`]);
  } finally {
    await lab.call('stop_separate');
  }
});
