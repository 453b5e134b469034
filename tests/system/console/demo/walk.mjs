import assert from 'node:assert/strict';
import { Crawler, wordsOfConsole } from '../crawler.mjs';
import { api, open, test, until } from '../harness.mjs';
import { plantStockDifference, read, run } from '../planting.mjs';

/** Some views and dialogs exist only while something is wrong. */
async function causeTrouble() {
  await run('demo', 'check');
  await plantStockDifference();
  await run('demo', 'faulty-order');
  const { total, ...withoutTotal } = await read('v1/collections/orders/records/erp%2FSO-000001');
  assert.ok(total);
  await api('PUT', 'v1/collections/orders/records/erp%2FSO-NO-TOTAL', { ...withoutTotal, order: 'SO-NO-TOTAL' });
  await run('flow', 'pause', 'mes');
  await until(async () => (await read('v1/services/credit_check/letters')).letters.length > 0);
  await until(async () => (await read('v1/adapters/wms/discrepancies')).discrepancies.length > 0);
}

/** Each definition of an adapter or a service is a case of its own, because the console displays its content. */
async function significantWords() {
  const adapters = (await read('v1/flows')).adapters.map(({ adapter }) => `adapters/${adapter}`);
  const services = (await read('v1/services')).services.map(({ service }) => `services/${service}`);
  return [...(await wordsOfConsole()), ...adapters, ...services];
}

async function walk(language, words) {
  const crawler = new Crawler(await open('', { language, reducedMotion: 'reduce' }), { words, sample: 'L000001' });
  await crawler.run();
  console.log(`${language}: opened ${crawler.views.length} views and ${crawler.dialogs.length} dialogs`);

  // These lie deepest, behind a list, a tab, a form or an editor. A crawler that stops early misses them.
  for (const view of [/^#\/integration\/adapters\/wms\/definition/, /^#\/recall\?lot=/, /^#\/manual\//]) {
    assert.ok(crawler.views.some((address) => view.test(address)), `no view matches ${view}`);
  }
  assert.ok(crawler.dialogs.some(({ title }) => title.includes('F-01/OPENING-F-01/')), 'no dialog is about the discrepancy');
  const commands = crawler.dialogs.flatMap((dialog) => dialog.commands);
  for (const command of ['put', 'flow edit', 'service retry']) {
    assert.ok(commands.some((text) => text.startsWith(`mainstay ${command} `)), `no dialog shows "mainstay ${command}"`);
  }
}

test('walk: every page, tab and dialog opens without an error, in English and in Chinese', async () => {
  await causeTrouble();
  const words = await significantWords();
  await Promise.all([walk('en', words), walk('zh', words)]);
});
