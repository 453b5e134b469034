// The verdicts that the API, the tool, doctor and the console give about the demo.
// A verdict's `look` returns what it says now. It is `green` while all is well, and `alarm` during the fault that it is about.
// A test without a fault leaves out the arguments that describe the alarm.
import { lab, until } from './harness.mjs';
import { read, run } from './planting.mjs';

const verdict = (name, green, alarm, look) => ({ name, green, alarm, look });
const rowsOf = (output) => output.trim().split('\n').map((line) => JSON.parse(line));
const rowOf = async (field, value, ...words) => rowsOf(await run(...words, '--json')).find((row) => row[field] === value);

/** Opens a view, and waits until it has loaded. */
async function show(page, address) {
  await page.locator('main').waitFor();
  await page.evaluate(async (wanted) => {
    if (location.hash === wanted) return;
    const changed = new Promise((resolve) => window.addEventListener('hashchange', resolve, { once: true }));
    location.hash = wanted;
    await changed;
    await new Promise((resolve) => window.requestAnimationFrame(() => setTimeout(resolve)));
  }, address);
  await page.locator('main .loading').first().waitFor({ state: 'detached' });
}

/** Runs in the page. Returns the tone of the first element, or of the first one inside it that has a tone. */
function toneOf([element]) {
  const toned = element?.matches('[class*=tone-]') ? element : element?.querySelector('[class*=tone-]');
  if (!toned) return undefined;
  return toned.closest('.stale') ? 'stale' : toned.className.match(/tone-(\w+)/)[1];
}

function shown(page, address, alarm, what, find) {
  return verdict(`console, ${what}`, 'ok', alarm, async () => {
    await show(page, typeof address === 'function' ? address() : address);
    return until(() => find().evaluateAll(toneOf), `a tone of the ${what}`);
  });
}

const figure = (page, label) => page.locator('.stat').filter({ has: page.locator('.stat-label', { hasText: label }) });
const tableRow = (page, table, name) => page.getByRole('table', { name: table, exact: true }).getByRole('row', { name });

/** A note leaves doctor's verdict healthy. The demo gets one when its warehouse refuses to change an order that it has picked. */
export const problemsAmong = (findings) => findings.filter(({ severity }) => severity !== 'note');

/**
 * `code` is the finding of the fault. A busy test machine causes findings about the nodes, so these verdicts and `overviewVerdict`
 * are about adapters and services only.
 */
export function doctorVerdicts(code) {
  const judge = ({ findings }, field) => {
    if (findings.some((finding) => finding[field] === code)) return code;
    return problemsAmong(findings).filter(({ params }) => params.adapter ?? params.service).map((finding) => finding[field]).join();
  };
  const inTool = async () => JSON.parse((await lab.tool('doctor', '--json', '--interval', '200ms')).output);
  return [
    verdict('API, doctor', '', code, async () => judge(await read('v1/doctor'), 'code')),
    verdict('tool, doctor', '', code, async () => judge(await inTool(), 'condition')),
  ];
}

/** The Overview's headline, and the menu's count of findings beside `place`. */
export function overviewVerdict(page, place) {
  return verdict('console, Overview', 'ok', `findings under #/${place}`, async () => {
    await show(page, '#/overview');
    const { tone, counted } = await page.evaluate(() => ({
      tone: document.querySelector('.verdict').className.match(/tone-(\w+)/)[1],
      counted: [...document.querySelectorAll('.menu a:has(.count)')].map((link) => link.getAttribute('href')),
    }));
    if (tone === 'unknown') return tone;
    const places = counted.filter((address) => address !== '#/nodes');
    if (tone === 'ok' || (counted.length > 0 && places.length === 0)) return 'ok';
    return `findings under ${places.find((address) => address === `#/${place}`) ?? places}`;
  });
}

/** The verdicts about the whole cluster. A warning that a busy test machine causes outranks a pause, so they wait for its end. */
export function pauseVerdicts(page) {
  const inTool = async () => JSON.parse((await lab.tool('doctor', '--json', '--interval', '200ms')).output);
  const calm = (load) => until(async () => {
    const diagnosis = await load();
    return problemsAmong(diagnosis.findings).length === 0 && diagnosis;
  }, 'a diagnosis without warnings');
  return [
    verdict('API, verdict', 'healthy', 'paused', async () => (await calm(() => read('v1/doctor'))).verdict),
    verdict('tool, doctor is healthy', true, false, async () => (await calm(inTool)).healthy),
    verdict('tool, status', 'The cluster is healthy.', "Some of the cluster's work is paused.", async () => {
      return /^verdict: (.*)$/m.exec(await run('status'))[1];
    }),
    shown(page, '#/overview', 'warning', 'headline', () => page.locator('.verdict')),
  ];
}

const reconciliationResult = async () => (await read('v1/adapters/wms/reconciliations')).reconciliations[0].result;

export function stockVerdicts(page) {
  const inTool = () => rowOf('name', 'stock', 'flow', 'reconciliations', 'wms');
  return [
    verdict('API, reconciliation', 'passed', 'discrepancies', reconciliationResult),
    verdict('tool, flow reconciliations', true, false, async () => (await inTool()).passed),
    shown(page, '#/integration/reconciliation', 'warning', 'reconciliation', () => tableRow(page, 'Reconciliations', /^wms · stock/)),
    shown(page, '#/overview', 'warning', 'integration figure', () => figure(page, 'Integration delay')),
  ];
}

/** `alarm` is the state of the backups in the API, and `tone` is that of the console. */
export function backupVerdicts(page, alarm, tone) {
  return [
    verdict('API, recovery', 'protected', alarm, async () => {
      const { state, damaged } = (await read('v1/recovery')).exposure;
      return damaged && state === 'protected' ? 'damaged' : state;
    }),
    verdict('tool, backup status', 0, 1, async () => (await lab.tool('backup', 'status')).code),
    shown(page, '#/backups', tone, 'backup headline', () => page.locator('.backups-headline')),
    shown(page, '#/backups', tone, 'data at risk', () => figure(page, 'Data at risk')),
    shown(page, '#/overview', tone, 'backup figure', () => page.locator('.stat[href="#/backups"]')),
  ];
}

export function drillVerdicts(page) {
  return [
    verdict('API, drills', true, false, async () => {
      const [{ last, outdated }] = (await read('v1/drills')).drills;
      return last.passed && !outdated;
    }),
    shown(page, '#/backups', 'unknown', 'last drill', () => figure(page, 'Last restore drill')),
  ];
}

export function adapterVerdicts(page) {
  const inApi = async () => (await read('v1/flows')).adapters.find(({ adapter }) => adapter === 'wms');
  return [
    verdict('API, flows', 'running', 'paused', async () => (await inApi()).state),
    verdict('tool, flow status', 'running', 'paused', async () => (await rowOf('adapter', 'wms', 'flow', 'status')).state),
    verdict('API, reconciliation', 'passed', 'paused', reconciliationResult),
    shown(page, '#/integration', 'warning', 'adapter', () => tableRow(page, 'Adapters', /^wms/)),
    shown(page, '#/overview', 'warning', 'integration figure', () => figure(page, 'Integration delay')),
  ];
}

export function actorVerdicts(page) {
  const hasLetters = ({ dead_letters: count = 0 }) => count > 0;
  const inApi = async () => (await read('v1/services')).services.find(({ service }) => service === 'credit_check');
  return [
    verdict('API, dead letters of the kind', false, true, async () => hasLetters(await inApi())),
    verdict('tool, service list', false, true, async () => hasLetters(await rowOf('service', 'credit_check', 'service', 'list'))),
    verdict('console, dead letters of the kind', 'none', 'some', async () => {
      await show(page, '#/services');
      const row = page.getByRole('row', { name: /^credit_check/ });
      await row.first().waitFor();
      return (await row.locator('.badge.tone-warning').count()) > 0 ? 'some' : 'none';
    }),
  ];
}

/** `order` returns the number of the order to trace, and `code` is the trace's verdict during the fault. */
export function traceVerdicts(page, order, code) {
  const judge = ({ status, verdict: found }) => `${status}: ${found.code}`;
  const [green, alarm] = ['done: delivered', `blocked: ${code}`];
  return [
    verdict('API, trace', green, alarm, async () => judge(await read(`v1/trace/${order()}/summary`))),
    verdict('tool, flow trace', green, alarm, async () => {
      return judge(JSON.parse((await lab.tool('flow', 'trace', order(), '--summary', '--json')).output));
    }),
    shown(page, () => `#/integration/trace/${order()}`, 'warning', 'trace', () => page.locator('.integration-verdict')),
  ];
}
