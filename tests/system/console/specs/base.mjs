// The console's logic that needs no browser: exact JSON, edits, differences and shell quoting.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { api, test } from '../harness.mjs';

async function load(module) {
  const options = ['--bundle', '--format=esm', '--define:process.env.NODE_ENV="production"', '--define:navigator.language="en"'];
  const source = execFileSync('esbuild', [`clients/console/src/base/${module}.ts`, '--tsconfig=clients/console/build.json', ...options], {
    env: { ...process.env, NODE_PATH: '/usr/share/nodejs' },
  });
  return import(`data:text/javascript;base64,${source.toString('base64')}`);
}

test('base: numbers, key order and escapes survive parsing, formatting and sending', async () => {
  const json = await load('json');
  const value = '{"9":12345678901234567890,"1":[1.10,1E400,-0],"__proto__":"\\u4e2d \\" ,:{ 文","1":{}}';
  assert.equal(json.compactJson(json.prettyJson(value)), value);
  assert.deepEqual(json.jsonFields(value).map(([name]) => name), ['9', '1', '__proto__', '1']);
  const page = json.parseJson(`{"records":[{"value": ${value},"version":2,"id":18446744073709551615}]}`, ['value']);
  assert.deepEqual(page, { records: [{ value, version: 2, id: '18446744073709551615' }] });
  assert.equal(json.serializeJson({ absent: undefined, list: [json.exact(value), null] }), `{"list":[${value},null]}`);
  assert.deepEqual(json.jsonLines('{"a/b":[0,{"~":1}]}').map((line) => line.pointer).slice(3, 5), ['/a~1b/1', '/a~1b/1/~0']);
});

test('base: each cause of a dead letter is translated, and the words of users and external systems are not', async () => {
  const { chineseCause, setCatalog } = await load('../pages/integration/causes/index');
  const rows = setCatalog((await api('GET', 'console/causes-zh.txt')).text);
  const misread = rows.filter((row) => !row.isPhrase).flatMap(({ parts, chinese }) => {
    let next = 0;
    const english = parts.reduce((text, part, index) => `${text}${index}#${part}`);
    const found = chineseCause(`invalid_argument: ${english}`).replace(/^invalid_argument(: |：)/, '');
    return found === chinese.replace(/\{(\d?)\*?\}/g, (_, number) => `${number || ++next}#`) ? [] : [`${english} => ${found}`];
  });
  assert.deepEqual(misread, []);
  for (const [english, chinese = english] of [
    ["at '/u': records[0].u: the table units has no row 'is missing $& {}'. Superseded by version 2",
      '位置“/u”：records[0].u：对照表 units 中没有“is missing $& {}”。已被版本 2 取代'],
    ["the message has a different structure than earlier messages of type 'order': /a: is a new field of type string or null; " +
      '/b: is missing, but was present in all earlier messages. To accept the new structure, replay this dead letter',
    '该消息的结构与此前的“order”类消息不同：/a：新增字段，类型为字符串或空值；/b：字段缺失，但此前的消息都有该字段。如接受新结构，请重放这条死信'],
    ['a b.csv: line 3 has 2 fields, but the header in line 1 has 4', 'a b.csv：第 3 行有 2 个字段，但第 1 行的表头有 4 列'],
    ["at '/lines': has more than 3 items", '位置“/lines”：多于 3 个元素'],
    ["at '/day': '10: 30' is not a valid date", "位置“/day”：'10: 30' 不是有效的日期"],
    ['status 422: amount: is missing', '状态码 422：amount: is missing'],
    ['status 400: the amount is negative', '状态码 400：the amount is negative'],
    ['customer 7 is blocked or unknown'],
    ['line is stopped'],
    ['status is locked'],
    ['ERROR: relation "orders" does not exist'],
    ['a: b; '.repeat(700)],
  ]) assert.equal(chineseCause(english), chinese);
});

test('base: invalid JSON is located, and is shown as it is', async () => {
  const json = await load('json');
  for (const text of ['', '01', '1.', '[1,]', '{"a":1,}', '{a:1}', '"\\x"', '"\t"', '"open', 'nul', '1 2', '['.repeat(100_000)]) {
    assert.ok(json.jsonError(text), text.slice(0, 20));
    assert.equal(json.prettyJson(text), text);
  }
  assert.equal(json.jsonError('{\n  "a": tru\n}'), 'Invalid JSON at line 2, column 8.');
});

test('base: an edit keeps the line ends of the original, and a difference names only the changed lines', async () => {
  const { applyEdit, difference } = await load('edits');
  assert.equal(applyEdit('a\r\nb\nc\rd', 'a\nB\nc\nd'), 'a\r\nB\nc\rd');
  assert.equal(applyEdit('a\r\nb', 'a\nnew\nb'), 'a\r\nnew\r\nb');
  const signs = { same: ' ', removed: '-', added: '+' };
  const changes = (before, after) => difference([...before], [...after], String).map(({ change, item }) => signs[change] + item).join('');
  assert.equal(changes('abcde', 'axcdye'), ' a-b+x c d+y e');
  assert.equal(changes('', 'ab'), '+a+b');
  assert.equal(changes('aa', 'a'), ' a-a');
});

test('base: a shell reads each quoted word back unchanged', async () => {
  const { commandWords, shellWord } = await load('format');
  assert.deepEqual(commandWords(['flow', 'explain'], ['erp', '- agreed']), ['flow', 'explain', '--', 'erp', '- agreed']);
  const words = ['plain', '', 'two words', "it's", '$HOME', '`date`', 'wms-*', '~', '#1', 'a;b', '订单/1', '{"a":"\\n"}', 'line\nbreak'];
  const printed = execFileSync('sh', ['-c', `printf '%s\\0' ${words.map(shellWord).join(' ')}`], { encoding: 'utf8' });
  assert.deepEqual(printed.split('\0').slice(0, -1), words);
});

test('base: a spreadsheet neither runs nor alters a cell of a download', async () => {
  const { toCsv } = await load('csv');
  const cell = (text, kind) => toCsv([text], [{ title: 'A', text: String, ...kind }]).text.slice(3, -2);
  for (const text of ['=1+1', '+1', '-1', '@A1', ' =1', '＝1', '007', '1E5', '3-4', 'MAR-1', 'Dec.26', 'true', '6901234567892', "'a"]) {
    assert.equal(cell(text), `'${text}`);
  }
  for (const text of ['', '螺栓', 'F-02', 'MARK-1', '4711']) assert.equal(cell(text), text);
  for (const text of ['0', '-4.5', '0.000001', '123456789012.345']) assert.equal(cell(text, { numeric: true }), text);
  for (const text of ['1234567890123.456', '-1+1']) assert.equal(cell(text, { numeric: true }), `'${text}`);
  assert.equal(cell('2024-03-01', { date: true }), '2024-03-01');
  assert.equal(cell('\t=a,"b"\n'), '"\'\t=a,""b""\n"');
});

test('base: a column of a download never mixes numbers with numbers as text', async () => {
  const { toCsv } = await load('csv');
  const column = (texts, kind) => toCsv(texts, [{ title: 'A', text: String, ...kind }]).text.split('\r\n').slice(1, -1);
  assert.deepEqual(column(['20', '20.4', '', '-3'], { numeric: true }), ['20', '20.4', '', '-3']);
  assert.deepEqual(column(['20', '1234567890123.456'], { numeric: true }), ["'20", "'1234567890123.456"]);
  assert.deepEqual(column(['104', '000104', 'F-1']), ["'104", "'000104", 'F-1']);
  assert.deepEqual(column(['20', '20.4']), ["'20", "'20.4"]);
});

test('base: each gap of an answer is worded in both languages', () => {
  const sources = readdirSync('runtime/integration/answers')
    .map((file) => readFileSync(`runtime/integration/answers/${file}`, 'utf8')).join('');
  // A remainder without a text makes no gap.
  const codes = [...sources.matchAll(/(?:add_gap\(\s*|Gap \w+\s*)\{\s*"(\w+)"(?!, nullptr)/g)].map(([, code]) => code);
  const texts = readFileSync('clients/console/src/pages/plant/texts.ts', 'utf8');
  assert.ok(codes.includes('untraced_lots'));
  // Only the node's own CSV file has the gap unknown_lot.
  assert.deepEqual(codes.filter((code) => code !== 'unknown_lot' && texts.split(` ${code}: (names`).length !== 3), []);
});
