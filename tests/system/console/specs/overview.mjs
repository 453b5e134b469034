import assert from 'node:assert/strict';
import { api, checkAccessibility, gone, lab, open, see, test, until, visit } from '../harness.mjs';

test('overview: a finding has its fix, its runbook and its event, in both languages', async () => {
  const page = await open('#/', { role: 'reader' });
  await page.getByRole('link', { name: /Fault tolerance\s*1 node\s*3 of 3 voters ready/ }).waitFor();
  await page.getByRole('link', { name: /Data at risk \(RPO\)\s*(Nothing|\d)/ }).waitFor();
  await page.getByRole('img', { name: /Requests per second.*writes: latest/ }).waitFor();

  await api('POST', 'v1/nodes/3/drain');
  await page.getByRole('heading', { level: 1, name: /needs? attention/ }).waitFor();
  const finding = page.locator('.finding', { hasText: 'mainstay drain 3 --end' });
  // A busy machine adds findings of its own, which can push this one into the folded list.
  const unfold = () => page.evaluate(() => document.querySelectorAll('main details').forEach((details) => (details.open = true)));
  await until(async () => (await unfold(), finding.isVisible()));
  await checkAccessibility(page);
  await page.getByRole('button', { name: '中文' }).click();
  await until(async () => (await unfold(), finding.getByText('节点 3 处于排空状态').isVisible()));
  await visit(page, '#/overview/events');
  await see(page, '节点 3 开始排空');
  await page.getByRole('button', { name: 'English' }).click();

  await visit(page, '#/nodes/3');
  await finding.getByRole('link', { name: 'Runbook' }).click();
  await page.getByRole('heading', { level: 1, name: 'Drain a node' }).waitFor();
  await see(page, /mainstay drain \d/);
  await visit(page, '#/overview');
  await api('DELETE', 'v1/nodes/3/drain');
  await see(page, 'Fault tolerance');
  await gone(page, 'mainstay drain 3 --end');
});

test('overview: times are local with UTC on hover, and a figure that the token may not read is unknown', async () => {
  const { token } = (await api('POST', 'v1/tokens', { name: 'overview-limited', role: 'operator', collections: ['orders'] })).json;
  const page = await open('#/overview', { token });
  await page.getByRole('link', { name: /Integration delay\s*Unknown\s*Your token may not read this/ }).waitFor();
  assert.equal(await page.locator('.verdict.tone-ok').count(), 0);
  const [local, utc] = await page.locator('.events time').first().evaluate((time) => [time.textContent, time.title]);
  assert.equal(Number(local.slice(-8, -6)), (Number(utc.slice(11, 13)) + 8) % 24, `${local} in Shanghai is not ${utc}`);
  await visit(page, '#/stock');
  await see(page, 'Your token can see no ledgers');
});

test('overview: stale availability figures say so instead of showing an unused budget', async () => {
  const page = await open('#/nodes', { role: 'reader' });
  const json = {
    measured: true, stale: true, until: '2025-12-02T00:00:00.000Z', availability_percent: 100, down_seconds: 0, budget_seconds: 267.8,
    budget_exceeded: false,
  };
  await page.route(/\/v1\/sla/, (route) => route.fulfill({ json }));
  await visit(page, '#/overview');
  await see(page, /Out of date: nothing was measured after 2025-12-02/);
  await gone(page, 'error budget');
  await page.getByRole('button', { name: '中文' }).click();
  await see(page, /数据已过时：2025-12-02/);
});

test('overview: a warning about an adapter marks the integration delay, but a note does not', async () => {
  const doctor = (await api('GET', 'v1/doctor')).json;
  const out = { pending: 0, parked: 0, complete: true, types: ['order'], collections: [] };
  const adapters = [{ adapter: 'wms', state: 'running', delay_ms: 6, out }];
  const finding = {
    code: 'doubtful-documents', subject: 'adapter wms', params: { adapter: 'wms', count: 1, documents: ['A'], detail: 'refused' },
    meaning: 'doubt', evidence: 'A', risk: 'loss', fix: 'check it', runbook: 'docs/integration/dead-letters.md#check-notices',
  };
  for (const [severity, tone] of [['note', 'ok'], ['warning', 'warning']]) {
    const page = await open('#/nodes', { role: 'reader' });
    await page.route(/\/v1\/flows/, (route) => route.fulfill({ json: { adapters } }));
    await page.route(/\/v1\/doctor/, (route) => route.fulfill({ json: { ...doctor, findings: [{ ...finding, severity }] } }));
    await visit(page, '#/overview');
    await page.getByText(severity === 'note' ? '1 note' : 'check it').first().waitFor();
    await page.getByRole('link', { name: /Integration delay\s*6 ms/ }).locator(`.tone-${tone}`).waitFor();
  }
});

test('overview: a paused service stays in the drawing', async () => {
  for (const name of ['reorder_levels', 'reorder_proposals']) await api('PUT', `v1/collections/${name}`, {});
  await lab.call('define_reorder_service');
  const page = await open('#/overview');
  const idle = page.getByRole('group', { name: 'Not running on any node' });
  const onNode = page.getByRole('group', { name: /^Node \d$/ }).getByRole('link', { name: 'reorder' });
  await onNode.waitFor();
  await api('POST', 'v1/services/reorder/pause');
  await see(idle.locator('.overview-works', { hasText: 'reorder' }), 'Paused');
  await api('POST', 'v1/services/reorder/resume');
  await onNode.waitFor();
  await gone(idle, 'reorder');
});

test('overview: many findings leave the drawing in view, and its chips stay in their boxes', async () => {
  const doctor = (await api('GET', 'v1/doctor')).json;
  const findings = [1, 2, 3, 4].map((node) => ({
    code: 'slow-disk', severity: 'warning', subject: `node ${node}`, params: { node }, meaning: 'slow', evidence: 'see `iostat`',
    risk: 'writes wait', fix: 'mainstay doctor', runbook: null,
  }));
  const out = { pending: 0, parked: 0, complete: true, types: ['order'], collections: [] };
  const adapters = ['erp', 'wms'].map((adapter) => ({ adapter, state: 'running', delay_ms: 6, discrepancies: 1234, out }));
  const page = await open('#/nodes');
  await page.route(/\/v1\/flows/, (route) => route.fulfill({ json: { adapters } }));
  const json = { ...doctor, verdict: 'warning', counts: { warning: 4 }, findings, unchecked: [] };
  await page.route(/\/v1\/doctor/, (route) => route.fulfill({ json }));
  await visit(page, '#/overview');
  await see(page, 'node 4: see iostat');
  const system = page.locator('.integration-system').first();
  const [box, chip] = [await system.boundingBox(), await system.locator('.integration-chip').boundingBox()];
  assert.ok(chip.x + chip.width <= box.x + box.width, 'the chip is wider than its box');
  const lastNode = await page.getByRole('group', { name: 'Node 3' }).boundingBox();
  assert.ok(lastNode.y + lastNode.height <= page.viewportSize().height, 'the drawing ends below the window');
});
