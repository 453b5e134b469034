// Opens every view and dialog that the console's own links, buttons and forms lead to. It knows no page.
// It presses no button inside a dialog. Every write of the console needs such a button, so the crawler changes no data.
import assert from 'node:assert/strict';
import { api, until, visit } from './harness.mjs';

const nowhere = '#/nowhere';

/** The console can treat a part of an address specially only if its code has that word. */
export const wordsOfConsole = async () => (await api('GET', 'console/console.js')).text.match(/[a-z][\w-]*/g);

/**
 * Returns the path and the parameters of an address. The address is worth opening if one of them is new. A value that is not among
 * `words`, alone or as `previous/value`, is a key, a time or a cursor, and any other such value stands for it.
 */
function traitsOf(address, words) {
  const general = (value, previous) => (words.has(value) || words.has(`${previous}/${value}`) ? value : '*');
  const [path, query] = address.split('?');
  const parts = path.split('/').slice(1).map((part, index, all) => general(part, all[index - 1]));
  const parameters = [...new URLSearchParams(query)].map(([name, value]) => `${parts[0]} ${parts.length} ${name}=${general(value)}`);
  return [parts.join('/'), ...parameters];
}

const pageOf = (address) => address.split(/[/?]/)[1];

/** Runs in the page. It looks only at the open dialog, if there is one. */
async function readPage() {
  await new Promise((resolve) => window.requestAnimationFrame(() => setTimeout(resolve)));
  const dialog = document.querySelector('dialog[open]');
  const scope = dialog ?? document.querySelector('main');
  const all = (selector, root = scope) => [...root.querySelectorAll(selector)];
  const usable = all('button').filter((button) => !button.disabled && !button.ariaDisabled && button.checkVisibility());
  return {
    address: location.hash,
    title: scope.querySelector('h1, h2')?.textContent,
    isDialog: dialog !== null,
    isLoading: scope.querySelector('.loading') !== null,
    links: all('a[href^="#/"]', document).map((link) => link.getAttribute('href')),
    buttons: usable.map((button) => ({ label: button.textContent, card: button.closest('section')?.querySelector('h2')?.textContent })),
    fields: all('form').flatMap((form) => form.querySelector('input[type=text]')?.labels[0].textContent ?? []),
    hasEditor: scope.querySelector('textarea') !== null,
    commands: all('.copyable code').map((code) => code.textContent),
    failures: all('[role=alert]').map((alert) => alert.textContent).filter(Boolean),
    slips: scope.textContent.match(/.{0,40}(\bundefined\b|\bNaN\b|\[object Object\]|Invalid Date).{0,40}/g) ?? [],
  };
}

/** Runs in the page, so that no refresh of the data comes between finding the button and pressing it. */
function pressButton({ label, card }) {
  const button = [...document.querySelectorAll('main button')]
    .filter((one) => one.textContent === label && !one.disabled && !one.ariaDisabled)
    .find((one) => one.closest('section')?.querySelector('h2')?.textContent === card);
  button?.click();
  return button !== undefined;
}

export class Crawler {
  /** The addresses that were opened. */
  views = [];
  /** The title and the commands of each dialog that was opened. */
  dialogs = [];
  #page;
  #words;
  #sample;
  #within;
  #missingTitle;
  #waiting = [];
  #known = new Set();

  /**
   * `words` are the parts of an address that can select different code. `sample` is typed into each form. Only addresses that begin
   * with `within` are opened.
   */
  constructor(page, { words, sample, within = '#/' }) {
    this.#page = page;
    this.#words = new Set(words);
    this.#sample = sample;
    this.#within = within;
    // The browser asks before the crawler leaves an edited text.
    page.on('dialog', (question) => question.accept());
  }

  async run() {
    await this.#page.locator('main').waitFor();
    await visit(this.#page, nowhere);
    this.#missingTitle = (await this.#read()).title;
    for (const address of this.#waiting) {
      this.views.push(address);
      const shown = await this.#open(address);
      await this.#pressButtons(address, [], shown);
      await this.#submitForms(address, shown);
    }
  }

  #isNew(traits) {
    const isNew = traits.some((trait) => !this.#known.has(trait));
    for (const trait of traits) this.#known.add(trait);
    return isNew;
  }

  #note(addresses) {
    this.#waiting.push(...addresses.filter((address) => address.startsWith(this.#within) && this.#isNew(traitsOf(address, this.#words))));
  }

  /** Waits until the view has loaded, checks it, and notes its links. The console repeats a request that a busy cluster has failed. */
  async #read() {
    const state = await until(async () => {
      const found = await this.#page.evaluate(readPage);
      assert.deepEqual(found.failures, []);
      return !found.isLoading && found;
    }, `${this.#page.url()} loads without a failure`);
    assert.deepEqual(state.slips, [], `${state.address}: ${state.title}`);
    this.#note(state.links);
    return state;
  }

  async #open(address) {
    await visit(this.#page, address);
    const state = await this.#read();
    assert.notEqual(state.title, this.#missingTitle, `a link leads to ${address}`);
    return state;
  }

  /** Presses each new button of the view that the buttons of `trail` have led to. A button is known by its page, card and label. */
  async #pressButtons(address, trail, shown) {
    const { buttons } = await this.#edit(shown);
    const isNew = ({ label, card }) => this.#isNew([`${pageOf(address)} button ${card} ${label}`.replace(/\d+/g, '')]);
    for (const button of buttons.filter(isNew)) {
      if (!(await this.#page.evaluate(pressButton, button))) await this.#pressAfresh(address, [...trail, button]);
      const state = await this.#read();
      if (state.isDialog) await this.#closeDialog(state);
      else if (state.address === address) await this.#pressButtons(address, [...trail, button], state);
      else await this.#open(address);
    }
  }

  /** Some views, such as a recall, are reached only through a form. */
  async #submitForms(address, { fields }) {
    for (const label of fields.filter((one) => this.#isNew([`${pageOf(address)} field ${one}`]))) {
      await this.#reopen(address);
      const field = this.#page.locator('main form').getByLabel(label, { exact: true }).first();
      await field.fill(this.#sample);
      await field.press('Enter');
      this.#note([(await this.#read()).address]);
    }
  }

  async #reopen(address) {
    await visit(this.#page, nowhere);
    await this.#read();
    await this.#open(address);
  }

  /** An earlier button may have removed this one, for example by closing an editor. */
  async #pressAfresh(address, buttons) {
    await this.#reopen(address);
    for (const button of buttons) {
      await this.#edit(await this.#read());
      await until(() => this.#page.evaluate(pressButton, button), `${address} has the button "${button.label}"`);
    }
  }

  /** An editor offers to save only after a change. */
  async #edit(shown) {
    if (!shown.hasEditor) return shown;
    const editor = this.#page.locator('main textarea').first();
    const text = await editor.inputValue();
    if (!text.includes('"edited"')) await editor.fill(text.replace('{', '{"edited": true,'));
    return this.#read();
  }

  async #closeDialog({ title, commands }) {
    this.dialogs.push({ title, commands });
    await this.#page.keyboard.press('Escape');
    assert.equal((await this.#read()).isDialog, false, `Escape closes "${title}"`);
  }
}
