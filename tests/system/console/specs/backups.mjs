import assert from 'node:assert/strict';
import { act, api, checkAccessibility, confirmDialog, gone, lab, open, see, test, until, visit } from '../harness.mjs';

const request = (...words) => lab.call('separate_request', ...words);
const repositoryState = async () => (await request('GET', 'v1/recovery')).services[0];

test('backups: a reader sees what a disaster would lose, but cannot start a backup', async () => {
  const page = await open('#/backups', { role: 'reader' });
  await see(page, /All writes are saved in the backup repository|If all nodes were lost now, you would lose the writes of the last/);
  const run = page.getByRole('button', { name: 'Back up now', disabled: true });
  assert.match(await run.getAttribute('title'), /requires the operator role/);
});

test('backups: a backup whose log cannot be checked is not called verified', async () => {
  const page = await open('#/nodes', { role: 'reader' });
  const json = await until(async () => {
    const recovery = (await api('GET', 'v1/recovery')).json;
    return recovery.services[0].sets[0].verified_at && recovery;
  });
  json.services[0].sets = [{ ...json.services[0].sets[0], unchecked_log: 2 }];
  await page.route(/\/v1\/recovery/, (route) => route.fulfill({ json }));
  await visit(page, '#/backups');
  const sets = page.getByRole('table', { name: 'Backups in the repository' });
  await see(sets, 'Partly verified');
  await see(sets, 'has 2 files without a checksum');
  assert.equal(await sets.locator('.tone-ok').count(), 0);
});

async function takeBackups(page) {
  const sets = page.getByRole('table', { name: 'Backups in the repository' });
  await see(page, 'All writes are saved in the backup repository.');
  await see(sets, /^Full$/);
  await see(page, 'This page lists only this cluster’s backups');
  await lab.call('save_part', 'P-1');
  await page.getByRole('button', { name: 'Back up now' }).click();
  await page.getByRole('dialog').getByLabel('Type').selectOption('increment');
  await see(page, 'The service backup takes a differential backup.');
  await see(page, 'mainstay backup run backup --differential');
  await confirmDialog(page, 'Start backup');
  await see(sets, /^Differential$/);
  await see(page, /^Complete$/);
}

async function checkDrill(page) {
  await see(page, 'No drill is scheduled');
  await lab.call('define_drill');
  const { newest, moment } = await until(async () => (await request('GET', 'v1/drills')).drills[0].history.find(({ passed }) => passed));
  await page.reload();
  await see(page.getByRole('table', { name: 'Restore drills' }), 'Passed');
  const hashes = await page.getByRole('row', { name: /^State hash/ }).getByRole('cell').allInnerTexts();
  assert.deepEqual(hashes, ['State hash', newest.state_hash, moment.state_hash]);
}

async function checkGap(page, repository) {
  await lab.call('lose_log_files');
  await act(page, 'Back up now', { confirm: 'Start backup', command: 'mainstay backup run backup --full' });
  const { windows, holes } = await until(async () => {
    const state = await repositoryState();
    return state.windows.length === 2 && state;
  });
  await page.getByRole('img', { name: 'Timeline with 2 restorable periods and 1 gap' }).waitFor();
  await see(page.getByRole('table', { name: 'Periods as a table' }), 'Gap: log files are missing');

  const inGap = new Date((Date.parse(holes[0].from) + Date.parse(holes[0].until)) / 2).toISOString();
  await visit(page, `#/backups?at=${inGap}`);
  await see(page, 'The repository cannot restore this point in time.');
  await visit(page, `#/backups?at=${windows[0].until}`);
  await see(page, `mainstay restore cluster --from ${repository} --identity recovery.key --config mainstayd.toml --at ${windows[0].until}`);
  await checkAccessibility(page);
}

async function checkOutage(page) {
  await request('POST', 'v1/services/backup/pause');
  await see(page, 'The backup service is not running.');
  for (const key of ['P-2', 'P-3', 'P-4']) await request('PUT', `v1/collections/parts/records/${key}`, {});
  await see(page, 'If all nodes were lost now, you would lose the writes of the last');
  await until(async () => {
    const { lost_commits: lost } = (await repositoryState()).exposure;
    return lost >= 3 && page.getByText(`${lost} commits not backed up yet`).isVisible();
  });
  await lab.call('unmount_repository');
  await request('POST', 'v1/services/backup/resume');
  await see(page, 'The repository does not exist.');
  await see(page, 'How much data a disaster would lose now is unknown.');
}

test('backups: the page follows a cluster from no backup through backups, a drill and a gap to an outage', async () => {
  const { origin, operator } = await lab.call('start_without_backups');
  let page;
  try {
    page = await open('#/backups', { origin, token: operator });
    await see(page, 'If all nodes were lost now, you would lose all data.');
    await see(page, 'No backup service is defined');
    await visit(page, '#/overview');
    await page.locator('.finding', { hasText: /no backup service|no node defines a backup service/i }).waitFor({ state: 'attached' });
    await visit(page, '#/backups');
    const repository = await lab.call('define_backup');
    await takeBackups(page);
    await checkDrill(page);
    await checkGap(page, repository);
    await checkOutage(page);
  } finally {
    await lab.call('stop_separate');
  }
  await see(page, 'This node cannot confirm the latest write or reach the backup service.');
});

async function checkDamage(page, sets) {
  await see(sets, /^Verified$/);
  await lab.call('damage_full_backups');
  await act(sets, 'Verify', { command: /^mainstay backup reread backup --backup full-/, axe: true });
  await see(sets, /^Damaged$/);
  await see(sets, 'has the wrong checksum');
  await see(sets, /^Verified$/);
  await see(page, 'Some backups are damaged or lost.');
  await checkAccessibility(page);
  assert.equal(await lab.call('backup_status_code'), 1);

  await lab.call('define_drill');
  await see(sets, 'Restored by a drill');
  await act(page, 'Acknowledge', { command: 'mainstay backup acknowledge backup' });
  await see(page, 'All writes are saved in the backup repository.');
  assert.equal(await lab.call('backup_status_code'), 0);
}

async function checkEmptiedRepository(page, sets) {
  const { windows } = await repositoryState();
  await lab.call('empty_repository');
  await visit(page, `#/backups?at=${windows.at(-1).from}`);
  await see(page, 'No restore can be promised until the problem above is fixed.');
  await see(page, 'The contents of the repository are unknown');
  await see(page, /^Outdated$/);
  assert.equal(await lab.call('backup_status_code'), 1);

  await request('POST', 'v1/backups/backup/run', { new_repository: true });
  await see(sets, 'Restored by a drill');
  await gone(page, /^Outdated$/);
  await see(page, 'All writes are saved in the backup repository.');
}

test('backups: a damaged backup and an emptied repository are shown until they are repaired', async () => {
  const { origin, operator } = await lab.call('start_without_backups');
  try {
    await lab.call('define_backup');
    const page = await open('#/backups', { origin, token: operator });
    const sets = page.getByRole('table', { name: 'Backups in the repository' });
    await checkDamage(page, sets);
    await checkEmptiedRepository(page, sets);
  } finally {
    await lab.call('stop_separate');
  }
});
