// Runs the tests of specs/ one after another. They share one cluster, so the tests that kill nodes come last.
import { readdirSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { closeBrowser, lab, runTest, settings, tests } from './harness.mjs';

const directory = new URL(`${settings.folder ?? 'specs'}/`, import.meta.url);
const files = readdirSync(directory).filter((file) => file.endsWith('.mjs'));
const all = files.map((file) => file.replace(/\.mjs$/, '')).sort((a, b) => (a === 'failures') - (b === 'failures'));
for (const spec of settings.specs.length > 0 ? settings.specs : all) {
  await import(spec.includes('/') ? pathToFileURL(spec) : new URL(`${spec}.mjs`, directory));
}

const chosen = tests.filter(({ name }) => name.includes(settings.pattern));
let failed = 0;
for (const test of chosen) {
  const began = Date.now();
  try {
    await runTest(test);
    console.log(`ok      ${test.name} (${((Date.now() - began) / 1000).toFixed(1)} s)`);
  } catch (error) {
    failed += 1;
    console.log(`FAILED  ${test.name}\n`, error);
    await lab.call('heal');
  }
}
await closeBrowser();
console.log(`${chosen.length - failed} of ${chosen.length} tests passed`);
process.exit(failed === 0 && chosen.length > 0 ? 0 : 1);
