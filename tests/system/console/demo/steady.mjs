import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { lab, open, test, until } from '../harness.mjs';
import { nextReleasedOrder, read, run } from '../planting.mjs';
import * as about from '../verdicts.mjs';

const minutes = 10;
const pauseMs = 5000;

/** Also the findings about the nodes count here, except those that measure the test machine. */
async function healthVerdict() {
  const ignored = await lab.call('machine_findings');
  const look = async () => {
    const { findings } = await read('v1/doctor');
    return about.problemsAmong(findings).map(({ code }) => code).filter((code) => !ignored.includes(code)).join();
  };
  return { name: 'API, all findings', green: '', look };
}

test(`steady: without a fault, every verdict stays green for ${minutes} minutes of sales`, async () => {
  const page = await open('', { reducedMotion: 'reduce' });
  const health = await healthVerdict();
  assert.equal(await health.look(), health.green, 'the findings that a newcomer sees first');
  const order = await nextReleasedOrder();
  const all = [
    health,
    ...about.doctorVerdicts(),
    about.overviewVerdict(page),
    ...about.stockVerdicts(page),
    ...about.backupVerdicts(page),
    ...about.drillVerdicts(page),
    ...about.adapterVerdicts(page),
    ...about.actorVerdicts(page),
    ...about.traceVerdicts(page, () => order),
  ];
  const verdicts = [...new Map(all.map((verdict) => [verdict.name, verdict])).values()];
  await run('demo', 'check');
  // A reconciliation or a drill proves nothing before its first run.
  for (const { name, look, green } of verdicts) await until(async () => (await look()) === green, `${name} is green for the first time`);

  const alarms = [];
  const began = Date.now();
  let rounds = 0;
  for (; Date.now() - began < minutes * 60_000; rounds += 1) {
    for (const verdict of verdicts) {
      const answer = await verdict.look();
      if (answer !== verdict.green) alarms.push(`After ${Math.round((Date.now() - began) / 1000)} s, ${verdict.name}: ${answer}`);
    }
    await pause(pauseMs);
  }
  console.log(`Read ${verdicts.length} verdicts ${rounds} times.`);
  assert.deepEqual(alarms, []);
  await run('demo', 'check');
});
