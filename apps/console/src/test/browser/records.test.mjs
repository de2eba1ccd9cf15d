// The records view: filters, links, the writer, Send again, export and schemas.

import fs from 'node:fs';
import http from 'node:http';

const SECRET = 'registry-s3cret';
const ORDER = {type: 'record', name: 'Order', fields: [{name: 'customer', type: 'string'}, {name: 'amount', type: 'int'}]};

/** Encodes an Order with a short name and a small amount in the schema registry wire format. */
const avro = (schema, customer, amount) => Buffer.from([0, 0, 0, 0, schema, customer.length * 2, ...Buffer.from(customer), amount * 2]);

/** Starts a schema registry that requires a password and knows only schema 7. */
async function startRegistry() {
  const server = http.createServer((request, response) => {
    const known = /^\/schemas\/ids\/7(\?|$)/.test(request.url);
    const status = request.headers.authorization !== 'Basic ' + btoa('dure:' + SECRET) ? 401 : known ? 200 : 404;
    response.writeHead(status, {'Content-Type': 'application/json', Connection: 'close'});
    response.end(JSON.stringify(status === 200 ? {schema: JSON.stringify(ORDER)} : {error_code: 40403, message: 'Schema not found'}));
  });
  await new Promise((listening) => server.listen(0, '127.0.0.1', listening));
  return server.unref();
}

/** Returns functions that use a broker's JSON API. */
function apiOf({page, until}, {url}) {
  const get = async (path) => (await page.request.get(`${url}/api/${path}`)).json();
  async function post(path, form) {
    const response = await page.request.post(`${url}/api/${path}`, {form, headers: {'X-Dure-Console': '1'}});
    if (!response.ok()) throw new Error(await response.text());
    return response.json();
  }
  return {
    get,
    async create(topic, partitions) {
      await post('topics', {topic, partitions});
      await until(`${topic} has leaders`, async () => {
        const {leaderless, silent} = await get('records?topic=' + topic);
        return leaderless?.length === 0 && silent.length === 0;
      });
    },
    write(topic, partition, key, value, headers = []) {
      const form = {topic, partition, base64: true, key: btoa(key), value: Buffer.from(value).toString('base64')};
      headers.forEach(([name, bytes], i) => Object.assign(form, {[`header.${i}.key`]: name}, bytes === null ? {} : {[`header.${i}.value`]: Buffer.from(bytes).toString('base64')}));
      return post('messages', form);
    },
  };
}

export default async function (context) {
  const {page, broker, startBroker} = context;
  const registry = await startRegistry();
  const starting = startBroker('records-registry', ['-c', `schema.registry.url=http://127.0.0.1:${registry.address().port}`, '-c', `schema.registry.basic.auth.user.info=dure:${SECRET}`]);
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  const rows = page.locator('.records tbody tr');
  const test = {...context, rows, api: apiOf(context, broker),
    lists: (what, ...keys) => context.until(what, async () => await page.locator('.records.old').count() === 0
      && (await rows.evaluateAll((all) => all.map((row) => row.dataset.key))).sort().join() === keys.join()),
    sees: (what, text) => context.until(what, () => page.getByText(text).first().isVisible())};
  await Promise.all([['rec-orders', 2], ['rec-copy', 1], ['rec-many', 2], ['rec-json', 1], ['rec-common', 1]].map(([topic, partitions]) => test.api.create(topic, partitions)));
  await filters(test);
  await limit(test);
  await trees(test);
  await commonData(test);
  await exporting(test);
  await writing(test);
  await resending(test);
  await schemas(test, await starting);
  registry.close();
}

async function search(page, values) {
  for (const label of ['Search', 'Exact key', 'Header', 'JSON field']) {
    await page.locator('.reader-form').getByLabel(label, {exact: true}).evaluate((input, value) => { input.value = value; }, values[label] ?? '');
  }
  await page.getByRole('button', {name: 'Search', exact: true}).click();
}

async function filters({page, broker, api, rows, lists, sees, check, capture}) {
  await api.write('rec-orders', 0, 'cust-100', '{"currency":"KRW","total":{"n":5}}', [['source', 'web']]);
  await api.write('rec-orders', 1, 'cust-100', '{"currency":"USD","total":{"n":50}}', [['source', 'app']]);
  await api.write('rec-orders', 1, 'cust-1000', '{"currency":"EUR"}', [['source', 'webshop']]);
  await api.write('rec-orders', 1, 'framed', avro(7, 'ann', 5));
  const list = broker.url + '/#/topics/rec-orders';
  await page.goto(list);
  await sees('without a registry, a record shows its schema ID', 'schema 7');
  await page.getByRole('button', {name: 'More filters'}).click();
  await sees('times name their zone', `Until (${await page.evaluate('Intl.DateTimeFormat().resolvedOptions().timeZone')})`);
  await search(page, {'Exact key': 'cust-100'});
  await lists('an exact key is found in all partitions', '0:0', '1:0');
  await search(page, {Header: 'source=web'});
  await lists('a header matches exactly', '0:0');
  await search(page, {'JSON field': 'total.n=50'});
  await lists('a JSON field is found', '1:0');
  await search(page, {'JSON field': 'total'});
  await sees('a malformed filter is explained', 'PATH=VALUE');
  await search(page, {Search: '"currency": "KRW" '});
  await lists('several words are found', '0:0');
  await capture('search');

  await page.getByRole('button', {name: 'Copy link'}).click();
  await sees('the link is copied', 'Link copied.');
  check('the link contains the search', await page.evaluate('navigator.clipboard.readText()') === page.url());
  await rows.click();
  await page.locator('dialog').getByRole('button', {name: 'Copy link'}).click();
  await page.locator('dialog').getByText('Link copied.').waitFor();
  const link = await page.evaluate('navigator.clipboard.readText()');
  check('the link to a record contains no search', link === list + '?partition=0&from=offset%3A0&open=0%3A0');
  await page.goto(list + '?from=offset:99');
  await sees('an offset beyond the end names the range', 'Offsets range from 0 to 2.');
  await page.goto(link);
  await sees('the link opens the record', '"currency": "KRW"');

  await page.goto(list);
  await lists('all records are listed', '0:0', '1:0', '1:1', '1:2');
  await page.getByLabel('From').selectOption('time');
  await page.getByRole('button', {name: 'Search', exact: true}).click();
  check('an empty time is not submitted', page.url() === list);
  await page.getByLabel(/^Time/).fill('2001-01-01T00:00');
  await page.getByLabel('Until').fill('2002-01-01T00:00');
  await sees('the end time excludes later records', 'No matching records.');
  await page.getByLabel('Until').fill('2200-01-01T00:00');
  await lists('a time range includes its records', '0:0', '1:0', '1:1', '1:2');

  await page.route('**/api/records?*', async (route) => route.fulfill({json: {...await (await route.fetch()).json(), silent: [1]}}), {times: 1});
  await page.goto(list + '?key=absent');
  await sees('a leader that does not respond is reported', 'The leader of partition 1 did not respond');
  check('an incomplete search does not claim that nothing matches', !await page.getByText('No matching records.').isVisible());
}

async function limit({page, broker, api, rows, check, until}) {
  await Promise.all(Array.from({length: 5}, (_, i) => api.write('rec-many', i % 2, 'k', 'v')));
  // The first response cannot tell up to which time it is complete, so the page requests a second one.
  await page.route('**/api/records?*', async (route) => route.fulfill({json: {...await (await route.fetch()).json(), reached: undefined}}), {times: 1});
  await page.goto(broker.url + '/#/topics/rec-many?limit=3');
  await page.locator('#more').waitFor();
  check('the list is no longer than the limit', await rows.count() === 3);
  await page.locator('#more').click();
  await until('the remaining records follow', async () => await rows.count() === 5 && await page.locator('#more').count() === 0);
  await page.getByRole('button', {name: 'Live'}).click();
  await Promise.all([0, 1].map((partition) => api.write('rec-many', partition, 'k', 'live')));
  await until('live records are added beyond the limit', async () => await rows.count() === 7);
}

async function trees({page, broker, api, rows, lists, sees, check, until, capture, dismiss}) {
  const order = (id, tier) => `{"id":${id},"total":1.10,"pad":"${'x'.repeat(2000)}","a.b":{"tier":"${tier}"},"user":{"note":"<b>\\"]}\\ub450"}}`;
  for (const value of [order('9007199254740993', 'gold'), order('9007199254740992', 'silver'), '['.repeat(50_000) + ']'.repeat(50_000), JSON.stringify(Array(50_000).fill(0))]) {
    await api.write('rec-json', 0, 'k', value, [['source', 'web']]);
  }
  await page.goto(broker.url + '/#/topics/rec-json');
  await sees('the topic is summarized', /^4 records · \d+ KB · 1 partition · retention 7d$/);
  await lists('the records are listed', '0:0', '0:1', '0:2', '0:3');
  await page.setViewportSize({width: 390, height: 844});
  check('a record is on the first screen of a phone', (await rows.first().boundingBox()).y < 700);
  await page.setViewportSize({width: 1360, height: 860});
  check('headers are folded', !await rows.first().getByText('source').isVisible());
  await rows.first().getByRole('button', {name: '1 header'}).click();
  await sees('a button unfolds them', 'source web');

  const items = page.getByRole('treeitem');
  const line = (text) => page.locator('.json .line', {hasText: text}).last();
  await rows.first().getByRole('link').click();
  await page.getByText('Show more').click();
  check('a long array is shown in parts', await items.count() === 201);
  await page.getByRole('button', {name: 'Next record'}).click();
  await until('deep nesting is folded', async () => await items.count() === 10);
  await dismiss();
  await rows.last().getByRole('link').click();
  await sees('all digits are preserved', '"id": 9007199254740993');
  check('decimals and text are preserved', await line('"total": 1.10').isVisible() && await line('"note": "<b>\\"]}두"').isVisible());
  await items.first().focus();
  for (const key of ['End', 'ArrowLeft', 'ArrowLeft']) await page.keyboard.press(key);
  check('the arrow keys fold a branch', await page.locator(':focus').getAttribute('aria-expanded') === 'false' && page.url().endsWith('open=0%3A0'));
  for (const key of ['ArrowUp', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
  await capture('tree');
  await dismiss();
  await page.reload();
  await until('the URL keeps a column, which shows a field beyond the excerpt', async () => String(await page.locator('td.chosen').allTextContents()) === '–,–,"silver","gold"');
  await capture('columns');
  await rows.last().getByRole('link').click();
  await line('"id"').hover();
  await line('"id"').getByRole('button', {name: 'Filter'}).click();
  await lists('a value of the tree becomes a filter', '0:0');
  await page.locator('.chips button').click();
  await lists('its chip removes the filter', '0:0', '0:1', '0:2', '0:3');
}

async function commonData({page, broker, api, rows, lists, sees, check, capture, dismiss}) {
  const envelope = (payload) => `{"schema":{"type":"struct","fields":[],"optional":false,"name":"${'n'.repeat(2000)}"},"payload":${payload}}`;
  for (const [op, id] of [['c', 1], ['u', 1], ['u', 2]]) await api.write('rec-common', 0, 'k', envelope(`{"op":"${op}","a b":[{"in":1844674407370955161${id}}]}`));
  await api.write('rec-common', 0, 'count', [0, 0, 0, 0, 1, 0x31, 0x2d, 0]);
  const list = broker.url + '/#/topics/rec-common';
  await page.goto(list);
  await sees('a row shows the payload of an envelope', '{"op":"c"');
  check('a number is not taken for a schema ID', /binary.*= 20000000/.test(await rows.first().textContent()));
  const filterBy = async (text) => {
    await page.locator('[data-key="0:1"] a').click();
    const line = page.locator('.json .line', {hasText: text}).last();
    await line.hover();
    await line.getByRole('button', {name: 'Filter'}).click();
  };
  await filterBy('"op"');
  await lists('a field of a payload becomes a filter', '0:1', '0:2');
  await sees('a search counts what it could not examine', '1 could not be examined.');
  await filterBy('"in"');
  await lists('a second filter narrows the search', '0:1');
  await capture('notices');
  await page.getByRole('button', {name: 'Export', exact: true}).click();
  await sees('the command has both filters', `--field 'op="u"' --where 'value["a b"].exists(e, e["in"] == 18446744073709551611u)'`);
  await sees('such a list is not called complete', 'The list is not complete.');
  await dismiss();
  await page.goto(list + '?where=value+%3D%3D+20000000&valueType=long');
  await lists('a value is searched as its type', '0:3');
  await rows.click();
  await page.locator('dialog').getByText('20000000', {exact: true}).waitFor();
  await dismiss();
}

async function exported(page, format) {
  await page.getByRole('button', {name: 'Export', exact: true}).click();
  await page.getByLabel('Format').selectOption(format);
  const saving = page.waitForEvent('download');
  await page.locator('dialog').getByRole('button', {name: 'Export'}).click();
  return fs.readFileSync(await (await saving).path(), 'utf8');
}

async function exporting({page, broker, api, rows, lists, sees, check, capture, dismiss}) {
  const long = '=1+1;=2' + '두'.repeat(30_000);
  const headers = [['binary', [255, 0]], ['null', null], ['long', 'h'.repeat(70_000)]];
  const {offset} = await api.write('rec-orders', 0, '@export', long, headers);
  await page.goto(broker.url + '/#/topics/rec-orders?key=@export');
  await lists('the long record is listed', '0:' + offset);
  const line = JSON.parse(await exported(page, 'jsonl'));
  check('JSON lines contain complete values and headers', line.value === long && line.headers[0].valueBase64 === '/wA=' && line.headers[1].value === null && line.headers[2].value.length === 70_000);
  const csv = await exported(page, 'csv');
  check('CSV contains complete values and no formula', csv.includes(`,"'@export","'${long}",`));
  await page.getByRole('button', {name: 'Export', exact: true}).click();
  await sees('the export shows its command', 'dure consume rec-orders --key @export -e -o json');
  await capture('export');
  await dismiss();

  await rows.click();
  await page.getByRole('button', {name: 'Send again'}).click();
  await page.getByLabel('Target topic').fill('rec-copy');
  await sees('Send again shows its command', /consume rec-orders --partition 0 --offset 1 -n 1 --uncommitted -o json \| \S*dure produce rec-copy --input json/);
  await capture('resend');
  await page.locator('dialog.action textarea').first().waitFor();
  await page.keyboard.press('Enter');
  check('Enter in the topic moves to the text to correct', await page.evaluate('document.activeElement.localName') === 'textarea');
  await page.locator('dialog.action button.main').click();
  await sees('the record is sent again', 'Written to rec-copy, partition 0, offset 0.');
  const content = async (position) => JSON.stringify(await api.get('record?partition=0&' + position), ['key', 'value', 'valueSize', 'headers']);
  check('the copy has the same key, value and headers', await content('topic=rec-copy&offset=0') === await content('topic=rec-orders&offset=' + offset));
}

async function writing({page, broker, api, sees, check, capture}) {
  await page.goto(broker.url + '/#/topics/rec-copy');
  await page.getByRole('button', {name: 'Write a record'}).click();
  const form = page.locator('.record-writer');
  await form.getByLabel('Key').fill('cust-1');
  await form.locator('textarea').fill('half written');
  await form.getByRole('button', {name: 'Add header'}).click();
  await form.getByLabel('Header name').fill('reason');
  await form.getByLabel('Header value').fill('closed account');
  await page.locator('#language').selectOption('ko');
  await form.getByLabel('헤더 값').waitFor();
  check('a language change keeps the draft', await form.locator('textarea').inputValue() === 'half written' && await form.getByLabel('헤더 값').inputValue() === 'closed account');
  await form.getByLabel('툼스톤').check();
  await sees('the writer shows its command', "dure produce rec-copy --key cust-1 -H 'reason=closed account' --tombstone");
  await form.getByRole('button', {name: '쓰기'}).click();
  await sees('the tombstone is listed', 'null (툼스톤)');
  const record = await api.get('record?topic=rec-copy&offset=1');
  check('the tombstone has its header', record.valueSize === -1 && atob(record.headers[0].value) === 'closed account');
  await capture('writer-ko');
  await page.locator('#language').selectOption('en');

  await broker.dure(['topic', 'create', 'rec-state', '--partitions', '4', '-c', 'cleanup.policy=compact']);
  for (const [partition, value] of [[1, 'old'], [3, 'new']]) {
    await page.request.post(broker.url + '/api/messages', {form: {topic: 'rec-state', partition, key: 'k', value}, headers: {'X-Dure-Console': '1'}});
  }
  await page.goto(broker.url + '/#/topics/rec-state');
  await page.reload();
  await page.getByRole('button', {name: 'Write a record'}).click();
  await form.getByLabel('Key', {exact: true}).fill('k');
  await form.getByLabel('Tombstone').check();
  await form.getByRole('button', {name: 'Write', exact: true}).click();
  await sees('a tombstone follows its key', 'Written to 2 partitions. The key had values in partitions 1, 3');
  await capture('writer-placed');
  await form.getByLabel('Partition').selectOption('all');
  await sees('all partitions have their option', 'dure produce rec-state --all-partitions --key k --tombstone');
}

async function resending({page, broker, api, sees, check, capture}) {
  await page.goto(broker.url + '/#/topics/rec-many?key=k&limit=3');
  await page.getByRole('button', {name: 'Send all again'}).click();
  await sees('the search is completed before its results are counted', 'Writes copies of 7 records');
  await page.getByLabel('Target topic').fill('rec-copy');
  await sees('Send all again shows its command', /consume rec-many --key k -e -o json \| \S*dure produce rec-copy --input json/);
  let requests = 0;
  await page.route('**/api/record/resend', (route) => ++requests === 3 ? route.fulfill({status: 429, json: {error: 'quota exceeded'}}) : route.continue());
  await page.keyboard.press('Enter');
  await sees('a failure is reported', 'quota exceeded');
  await sees('with the number of copies', 'Sent 2 of 7 to rec-copy.');
  await capture('resend-all');
  await page.keyboard.press('Shift'); // the next Enter could otherwise count as a double press
  await page.keyboard.press('Enter');
  await page.locator('dialog').waitFor({state: 'detached'});
  const {records} = await api.get('records?topic=rec-copy&key=k&from=earliest');
  check('a second attempt sends only the rest, in log order', records.map(({value}) => atob(value)).join() === 'v,v,v,live,v,v,live');
}

async function schemas(test, broker) {
  const {page, rows, lists, sees, check, capture} = test;
  const api = apiOf(test, broker);
  await api.create('rec-avro', 1);
  for (const value of [avro(7, 'ann', 5), avro(7, 'bob', 42), avro(8, 'eve', 1)]) await api.write('rec-avro', 0, 'order', value);
  await page.goto(broker.url + '/#/topics/rec-avro');
  await sees('Avro is shown as JSON', /"customer": ?"bob"/);
  await search(page, {'JSON field': 'amount=42'});
  await lists('a search sees the decoded text', '0:1');
  await sees('a value that was not decoded is reported', /1 record: Decoding failed \(schema 8/);
  check('CSV has a column for each field', /,customer,amount\r\n.*,"bob",42\r\n/.test(await exported(page, 'csv')));
  check('JSON lines contain the stored bytes', JSON.parse(await exported(page, 'jsonl')).value === avro(7, 'bob', 42).toString());
  await capture('schema-list');
  await rows.click();
  await sees('the dialog shows the decoded value', '"amount": 42');
  await capture('schema');
  await page.getByRole('button', {name: 'hex'}).last().click();
  await sees('hex shows the stored bytes', '00 00 00 00 07 06 62 6f 62 54');
  await page.getByRole('button', {name: 'Send again'}).click();
  const edited = page.getByLabel('Value (encoded with schema 7)');
  await edited.fill((await edited.inputValue()).replace('"amount"', '"amuont"'));
  await page.locator('dialog.action button.main').press('Enter');
  await sees('a misspelled field is rejected', 'the field amuont is not in the schema; did you mean amount?');
  await edited.fill((await edited.inputValue()).replace('"amuont": 42', '"amount": 43,'));
  await page.locator('dialog.action button.main').press('Enter');
  await sees('so is JSON that the edit has broken', /invalid JSON/);
  await edited.fill((await edited.inputValue()).replace('43,', '43'));
  await capture('correct');
  await page.locator('dialog.action button.main').press('Enter');
  await sees('the corrected record is sent', 'Written to rec-avro, partition 0, offset 3.');
  check('it has the original schema', (await api.get('record?topic=rec-avro&partition=0&offset=3')).value === avro(7, 'bob', 43).toString('base64'));
  const shown = JSON.stringify(await api.get('records?topic=rec-avro')) + fs.readFileSync(broker.directory + '.log', 'utf8');
  check('the password is in neither the responses nor the log', shown.includes('valueSchemaError') && !shown.includes(SECRET));
}
