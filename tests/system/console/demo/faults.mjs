import assert from 'node:assert/strict';
import { api, lab, open, test, until } from '../harness.mjs';
import { nextReleasedOrder, plantFailingActor, plantStockDifference, read, run } from '../planting.mjs';
import * as about from '../verdicts.mjs';

/** Waits until each verdict has the value of its field `state`. */
async function expectAll(verdicts, state) {
  for (const verdict of verdicts) {
    await until(async () => {
      assert.equal(await verdict.look(), verdict[state]);
      return true;
    }, `${verdict.name}: ${state}`);
  }
}

/** `plant` returns the repair. The second round of alarms finds a verdict that has turned green again without a repair. */
async function prove(verdicts, plant) {
  await expectAll(verdicts, 'green');
  const repair = await plant();
  await expectAll(verdicts, 'alarm');
  for (const { name, look, green } of verdicts) assert.notEqual(await look(), green, `${name} is green before the repair`);
  await repair();
  await expectAll(verdicts, 'green');
}

test('faults: a stock difference', async () => {
  const page = await open('');
  const verdicts = [
    ...about.stockVerdicts(page),
    ...about.doctorVerdicts('counterpart-differs'),
    about.overviewVerdict(page, 'integration'),
  ];
  await prove(verdicts, plantStockDifference);
});

test('faults: a damaged backup', async () => {
  const page = await open('');
  const verdicts = [
    ...about.backupVerdicts(page, 'damaged', 'warning'),
    ...about.doctorVerdicts('backup-points-lost'),
    about.overviewVerdict(page, 'backups'),
  ];
  await prove(verdicts, async () => {
    assert.ok((await lab.call('damage_full_backups')).length > 0);
    await api('POST', 'v1/backups/backup/verify', {});
    return () => run('backup', 'acknowledge');
  });
});

test('faults: an emptied repository', async () => {
  const page = await open('');
  const verdicts = [
    ...about.backupVerdicts(page, 'failing', 'critical'),
    ...about.drillVerdicts(page),
    ...about.doctorVerdicts('backup-stands-still'),
    about.overviewVerdict(page, 'backups'),
  ];
  await prove(verdicts, async () => {
    await lab.call('empty_repository');
    return () => run('backup', 'run', '--new-repository', '--wait');
  });
});

test('faults: a paused adapter', async () => {
  const page = await open('');
  let order = await nextReleasedOrder();
  const verdicts = [
    ...about.adapterVerdicts(page),
    ...about.traceVerdicts(page, () => order, 'waiting'),
    ...about.doctorVerdicts('adapter-paused'),
    ...about.pauseVerdicts(page),
  ];
  await prove(verdicts, async () => {
    await run('flow', 'pause', 'wms');
    await until(async () => (await read('v1/adapters/wms')).state === 'paused');
    order = await nextReleasedOrder();
    return () => run('flow', 'resume', 'wms');
  });
});

test('faults: a failing actor', async () => {
  const page = await open('');
  const letters = async () => (await read('v1/services/credit_check/letters')).letters;
  let order = await nextReleasedOrder();
  const verdicts = [
    ...about.actorVerdicts(page),
    ...about.traceVerdicts(page, () => order, 'actor_dead_letter'),
    ...about.doctorVerdicts('service-dead-letters'),
    about.overviewVerdict(page, 'services'),
  ];
  await prove(verdicts, async () => {
    const correctProgram = await plantFailingActor();
    order = JSON.parse((await until(async () => (await letters())[0])).body).order;
    return async () => {
      await correctProgram();
      await nextReleasedOrder();
      for (const { id } of await letters()) await run('service', 'retry', 'credit_check', id);
    };
  });
});
