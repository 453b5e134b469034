import assert from 'node:assert/strict';
import { Crawler, wordsOfConsole } from '../crawler.mjs';
import { act, checkAccessibility, confirmDialog, lab, open, see, test, until, visit } from '../harness.mjs';

const exactValue = '{"price":1.10,"serial":12345678901234567890}';

/** The page reloads the record after a failed action, but the open dialog must not replace that version. */
async function refuseUnseenVersion(north) {
  await north.getByRole('button', { name: 'Take the losing version' }).click();
  const take = north.getByRole('dialog').getByRole('button', { name: 'Take the losing version', disabled: false });
  await take.waitFor();
  await lab.call('region_tool', 'north', 'put', 'parts', 'P-1', '{"price":333}');
  await take.click();
  await north.getByRole('dialog').getByRole('alert').first().waitFor();
  await north.locator('main').getByText('333').first().waitFor();
  await take.waitFor({ state: 'detached' });
  await north.keyboard.press('Escape');
}

async function settleConflicts(north) {
  await act(north, 'Pause the link', { command: 'mainstay region link pause --seconds 600' });
  await see(north, 'Link paused');
  for (const key of ['P-1', 'P-2']) await lab.call('write_in_both_regions', key, exactValue, '{"price":2}');
  await act(north, 'Resume the link', { command: 'mainstay region link resume' });
  await see(north, /2 conflicts with region south need a decision/);
  await checkAccessibility(north);

  await north.getByRole('link', { name: 'P-1' }).click();
  await see(north.getByRole('region', { name: 'Losing version', exact: true }), '12345678901234567890');
  await refuseUnseenVersion(north);
  await act(north, 'Take the losing version', { command: /^mainstay conflict take \S+$/, axe: true });
  await until(async () => (await lab.call('region_tool', 'south', 'get', 'parts', 'P-1')).trim() === exactValue);
  await north.getByRole('link', { name: 'P-2' }).click();
  await act(north, 'Drop the conflict', { command: /^mainstay conflict drop \S+$/ });
  await see(north, /^No conflicts$/);
  assert.equal((await lab.call('region_tool', 'north', 'get', 'parts', 'P-2')).trim(), '{"price":2}');
}

async function moveHomes(north) {
  await north.getByRole('button', { name: 'Move a home' }).click();
  await north.getByRole('dialog').getByLabel('Collection').fill('orders');
  await see(north.getByRole('dialog'), 'mainstay region home orders south');
  await confirmDialog(north, 'Move a home');
  await north.getByRole('row', { name: 'orders south south' }).waitFor();
  const handOver = north.waitForRequest(/\/hand-over$/);
  await act(north, 'Hand over', { command: 'mainstay region hand-over' });
  assert.ok((await handOver).headers()['if-match'], 'the request is bound to the plan that was shown');
  await see(north.getByRole('group', { name: 'Peer', exact: true }), 'Primary');
}

/** The take-over stays blocked until the node allows it and the operator has confirmed it. */
async function takeOverInChinese(north) {
  await north.getByRole('button', { name: '中文' }).click();
  await north.getByRole('button', { name: '接管', exact: true }).click();
  const dialog = north.getByRole('dialog');
  await see(dialog, '不久前还收到过对端的数据');
  await lab.call('lose_region', 'south');
  await see(dialog, '本地域将从 south 接管 2 项写入权');
  assert.ok(await dialog.getByRole('button', { name: '接管', exact: true }).isDisabled());
  assert.equal(await dialog.locator('[lang=en]').count(), 0, 'every sentence of the plan is translated');
  await dialog.getByLabel('我已确认 south 的所有节点都已停止').check();
  await confirmDialog(north, '接管');
  await see(north.getByRole('group', { name: '本地域' }), '主地域');
  await see(north, '与地域 south 的复制链路中断');
}

test('sites: a cluster without zones or a second region points to the manual', async () => {
  const page = await open('#/sites', { role: 'reader' });
  await see(page, 'No node has a zone');
  await page.getByRole('link', { name: 'How to set up regions' }).click();
  await see(page, /--join north --arbiter/);
});

test('sites: an operator settles conflicts, moves homes and takes over from a lost region', async () => {
  try {
    const north = await open('#/nodes', (await lab.call('start_regions')).north);
    await see(north.getByRole('table', { name: 'Members' }), 'east');
    await visit(north, '#/sites');
    await north.getByRole('row', { name: /^east Leader Ready Node 1/ }).waitFor();
    await see(north, 'Link up');
    await settleConflicts(north);
    await moveHomes(north);
    await takeOverInChinese(north);
  } finally {
    await lab.call('stop_regions');
  }
});

const region = (page, name) => page.getByRole('group', { name, exact: true });

/** Each operator has compared the losing version with a state that the other region then changes. */
async function settleFromBothSides(north, south) {
  for (const page of [north, south]) await page.getByRole('link', { name: 'P-1' }).click();
  for (const page of [north, south]) await see(page.getByRole('region', { name: 'Current version', exact: true }), 'price');
  await lab.call('region_tool', 'south', 'put', 'parts', 'P-1', '{"price":3}');
  await until(async () => (await lab.call('region_tool', 'north', 'get', 'parts', 'P-1')).trim() === '{"price":3}');
  await north.getByRole('button', { name: 'Take the losing version' }).click();
  await see(north.getByRole('dialog'), /This is not possible now|The data has changed in the meantime/);
  assert.ok(await north.getByRole('dialog').getByRole('button', { name: 'Take the losing version' }).isDisabled());

  await act(south, 'Drop the conflict');
  await until(async () => (await lab.call('region_conflicts', 'north')).length === 0);
  await north.reload();
  await see(north, 'This conflict is no longer open');
  assert.equal((await lab.call('region_tool', 'north', 'get', 'parts', 'P-1')).trim(), '{"price":3}');
}

async function expectHolder(name, holder, peer) {
  await see(region(holder, 'This region'), 'Primary');
  await see(region(peer, 'This region'), 'Standby');
  for (const page of [holder, peer]) await page.getByRole('row', { name: new RegExp(`^Default home.* north ${name}$`) }).waitFor();
  await until(() => lab.call('region_tool', name, 'put', 'orders', name, '{}').then(() => true));
  await assert.rejects(lab.call('region_tool', name === 'north' ? 'south' : 'north', 'put', 'orders', name, '{}'), /home/);
}

test('sites: the consoles of both regions show a conflict, a hand-over and the way back', async () => {
  try {
    const regions = await lab.call('start_regions');
    const [north, south] = [await open('#/sites', regions.north), await open('#/sites', regions.south)];
    await act(north, 'Pause the link');
    await see(north, 'Link paused');
    await lab.call('write_in_both_regions', 'P-1', exactValue, '{"price":2}');
    await act(north, 'Resume the link');
    for (const page of [north, south]) await see(page, /1 conflict with region \w+ needs a decision/);

    const chinese = await open('#/sites', { ...regions.south, language: 'zh' });
    const crawler = new Crawler(chinese, { words: await wordsOfConsole(), within: '#/sites' });
    await crawler.run();
    assert.ok(crawler.dialogs.some(({ commands }) => commands.some((command) => command.startsWith('mainstay conflict take '))));
    await chinese.close();

    await settleFromBothSides(north, south);
    for (const page of [north, south]) await visit(page, '#/sites');
    await act(north, 'Hand over', { command: 'mainstay region hand-over' });
    await expectHolder('south', south, north);
    await south.getByRole('button', { name: 'Hand over' }).click();
    await south.getByLabel('Return only the homes that belong to north').check();
    await see(south.getByRole('dialog'), 'mainstay region hand-over --back');
    await confirmDialog(south, 'Hand over');
    await expectHolder('north', north, south);
  } finally {
    await lab.call('stop_regions');
  }
});
