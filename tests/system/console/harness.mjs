// What the browser tests share. console_test.py starts the cluster and describes it in MAINSTAY_CONSOLE_LAB.
// The tests wait for conditions with a generous limit and assert no durations, because they share the machine with other tests.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import { launchChromium, require } from './browser.mjs';

export const settings = JSON.parse(process.env.MAINSTAY_CONSOLE_LAB);
export const tests = [];
export const test = (name, run) => tests.push({ name, run });

const patienceMs = Number(process.env.MAINSTAY_CONSOLE_PATIENCE_MS ?? 90_000) * Number(process.env.MAINSTAY_TEST_SLOWNESS ?? 1);
const agent = settings.ca ? new https.Agent({ ca: readFileSync(settings.ca) }) : new http.Agent();
const opened = [];
const faults = [];
let browser;

/** Polls until `check` returns a true value, and returns that value. An exception counts as "not yet". */
export async function until(check, what = String(check)) {
  const deadline = Date.now() + patienceMs;
  for (let delay = 50; ; delay = Math.min(500, delay * 1.5)) {
    let cause;
    try {
      const value = await check();
      if (value) return value;
    } catch (error) {
      cause = error;
    }
    if (Date.now() > deadline) throw new Error(`Timed out waiting for: ${what}`, { cause });
    await pause(delay);
  }
}

function exchange(request, body) {
  return new Promise((resolve, reject) => {
    request.on('error', reject).on('response', (response) => {
      const chunks = [];
      response.on('error', reject).on('data', (chunk) => chunks.push(chunk));
      response.on('end', () => resolve({ status: response.statusCode, headers: response.headers, text: Buffer.concat(chunks).toString() }));
    });
    if (body !== undefined) request.setHeader('Content-Length', Buffer.byteLength(body));
    request.end(body);
  });
}

async function call(name, ...values) {
  const body = JSON.stringify({ name, arguments: values, fixtures: `${import.meta.dirname}/${settings.folder ?? ''}` });
  const { status, text } = await exchange(http.request({ socketPath: settings.socket, method: 'POST', agent: false }), body);
  if (status !== 200) throw new Error(`The fixture ${name} failed:\n${text}`);
  return JSON.parse(text);
}

/** `call` runs a function of a file fixtures_*.py. */
export const lab = {
  call,
  origins: settings.origins,
  tokens: settings.tokens,
  tool: (...words) => call('tool', ...words),
  leader: () => call('leader'),
  kill: (node) => call('kill', node),
  start: (...nodes) => call('start', ...nodes),
};

/** Sends a request as an administrator to the first node that responds. It is repeated with the same key while the cluster is busy. */
async function raw(method, path, body, extra = {}) {
  const key = method === 'GET' ? {} : { 'Idempotency-Key': randomUUID() };
  const token = settings.tokens.admin ? { Authorization: `Bearer ${settings.tokens.admin}` } : {};
  const headers = { ...token, ...key, ...extra };
  const text = body === undefined || typeof body === 'string' ? body : JSON.stringify(body);
  const origins = Object.values(settings.origins);
  let attempt = 0;
  const reply = await until(async () => {
    const origin = origins[attempt++ % origins.length];
    const result = await exchange((settings.ca ? https : http).request(`${origin}/${path}`, { method, headers, agent }), text);
    if (result.status === 503 || result.status === 504) throw new Error(result.text);
    return result;
  }, `a response to ${method} ${path}`);
  return { ...reply, json: reply.headers['content-type']?.includes('json') ? JSON.parse(reply.text) : undefined };
}

export async function api(method, path, body, headers) {
  const reply = await raw(method, path, body, headers);
  assert.ok(reply.status < 400, `${method} ${path}: ${reply.status} ${reply.text}`);
  return reply;
}
api.raw = raw;

/** With --sources, the browser gets a fresh bundle in place of the node's own. */
async function replaceBundle(context) {
  const served = (address) => /\/console\/[^/]+$/.test(address.pathname);
  await context.route(served, (route) => route.fulfill({ path: `${settings.bundle}/${route.request().url().split('/').at(-1)}` }));
}

function watch(page, origins) {
  page.on('pageerror', (error) => faults.push(`Uncaught exception at ${page.url()}: ${error.stack ?? error}`));
  page.on('console', (message) => message.text().includes('Content Security Policy') && faults.push(message.text()));
  page.on('request', (request) => {
    const address = request.url();
    const allowed = [...origins, ...Object.values(settings.origins)].some((known) => address.startsWith(`${known}/`));
    if (!allowed && !/^(data|blob):/.test(address)) faults.push(`Request outside the console's address: ${address}`);
    if (/mst_[a-z0-9]{8}_/.test(address)) faults.push(`A token is in an address: ${address}`);
  });
}

/** Opens a view in a new browser profile. `token: ''` opens it signed out, and `origin` may include a path prefix. */
export async function open(hash, options = {}) {
  const { role = 'admin', token = settings.tokens[role], language = 'en', theme = 'light', width = 1280, height = 800 } = options;
  const { reducedMotion = 'no-preference' } = options;
  const origin = options.origin ?? settings.origins[options.node ?? 1];
  browser ??= await launchChromium();
  const context = await browser.newContext({
    ignoreHTTPSErrors: true,
    locale: language === 'zh' ? 'zh-CN' : 'en-US',
    timezoneId: 'Asia/Shanghai',
    colorScheme: theme,
    reducedMotion,
    viewport: { width, height },
  });
  context.setDefaultTimeout(patienceMs);
  if (settings.bundle) await replaceBundle(context);
  const page = await context.newPage();
  opened.push(page);
  watch(page, [origin, options.provider ?? origin]);
  if (token !== '') await page.addInitScript((secret) => sessionStorage.setItem(`mainstay.token:${location.pathname}`, secret), token);
  await page.goto(`${origin}/${hash}`);
  return page;
}

/** Goes to another view without loading the console again. */
export const visit = (page, hash) => page.evaluate((address) => (location.hash = address), hash);

const visibleText = (scope, text) => scope.getByText(text).filter({ visible: true }).first();

export const see = (scope, text) => visibleText(scope, text).waitFor();
export const gone = (scope, text) => visibleText(scope, text).waitFor({ state: 'detached' });

export async function checkAccessibility(page) {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8'));
  const found = await page.evaluate(async () => {
    const { violations } = await window.axe.run({ preload: false, resultTypes: ['violations'] });
    return violations
      .filter(({ impact }) => impact === 'serious' || impact === 'critical')
      .flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`));
  });
  assert.deepEqual(found, [], `axe-core on ${page.url()}`);
}

/** Confirms the open dialog and waits until it closes. Like a user, it tries again if the cluster was busy. */
export async function confirmDialog(page, name) {
  const dialog = page.getByRole('dialog');
  const button = dialog.locator('.dialog-foot').getByRole('button', { name, exact: true, disabled: false });
  const busy = /outcome is unknown|did not respond in time|is overloaded|cannot serve this now|has no leader now/;
  const element = await dialog.elementHandle();
  await button.click();
  const failure = await until(async () => {
    if (!(await element.evaluate((node) => node.isConnected))) return { text: '' };
    const [text] = await dialog.locator('.dialog-body > [role=alert]').allInnerTexts();
    if (text === undefined || !busy.test(text)) return text && { text };
    await button.click();
    return false;
  }, `the dialog closes after "${name}"`);
  assert.equal(failure.text, '', `"${name}" failed`);
}

/** Clicks an action's button, checks the equivalent command, and confirms. */
export async function act(scope, label, { command, confirm = label, axe = false } = {}) {
  const page = typeof scope.page === 'function' ? scope.page() : scope;
  await scope.getByRole('button', { name: label, exact: true }).click();
  const shown = page.getByRole('dialog').locator('.copyable code').last();
  await page.getByRole('dialog').locator('.dialog-foot').getByRole('button', { name: confirm, exact: true, disabled: false }).waitFor();
  if (command instanceof RegExp) assert.match(await shown.innerText(), command);
  else if (command !== undefined) assert.equal(await shown.innerText(), command);
  if (axe) await checkAccessibility(page);
  await confirmDialog(page, confirm);
}

/** Runs one test and closes its pages. Any fault that the browser reported meanwhile fails the test. */
export async function runTest({ name, run }) {
  try {
    await run();
    assert.deepEqual(faults, []);
  } catch (error) {
    const path = `${settings.failures}/${name.replace(/\W+/g, '-')}.png`;
    const saved = await opened.at(-1)?.screenshot({ path, fullPage: true }).catch(() => undefined);
    console.log([...faults, ...(saved ? [`Screenshot: ${path}`] : [])].join('\n'));
    throw error;
  } finally {
    for (const page of opened.splice(0)) await page.context().close();
    faults.length = 0;
  }
}

export const closeBrowser = () => browser?.close();
