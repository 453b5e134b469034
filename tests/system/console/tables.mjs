// Reads the console's tables and the files that it saves.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { until } from './harness.mjs';

/** Waits until the table has these rows. Only the given columns are compared. */
export async function expectRows(page, label, columns, rows) {
  let shown;
  const cells = (all) => all.map((row) => [...row.cells].map((cell) => cell.textContent.trim()));
  const matches = async () => {
    const all = await page.getByRole('table', { name: label }).locator('tbody tr').evaluateAll(cells);
    shown = all.map((row) => columns.map((column) => row[column]));
    return JSON.stringify(shown) === JSON.stringify(rows);
  };
  await until(matches).catch(() => assert.deepEqual(shown, rows));
}

const reader = 'import csv, json, sys; print(json.dumps(list(csv.DictReader(open(sys.argv[1], encoding="utf-8-sig", newline="")))))';

/** Clicks the first download button of a page or a card, and returns the file's name and its rows as Python reads them. */
export async function download(scope) {
  const button = scope.getByRole('button', { name: /^(Download|导出) CSV$/ }).first();
  const [file] = await Promise.all([button.page().waitForEvent('download'), button.click()]);
  const path = await file.path();
  assert.match(readFileSync(path, 'utf8'), /^\uFEFF[^\uFEFF]/);
  return { name: file.suggestedFilename(), rows: JSON.parse(execFileSync('python3', ['-c', reader, path], { maxBuffer: 2 ** 26 })) };
}
