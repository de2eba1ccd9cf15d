// The Schemas tab of a topic, and its records decoded with the built-in registry.

import fs from 'node:fs';
import path from 'node:path';

const HOSTILE = '<img src=x onerror=alert(1)>\u202e';
const order = (...more) => JSON.stringify({type: 'record', name: 'Order', doc: HOSTILE, fields: [{name: 'id', type: 'long'}, ...more]});

export default async function ({page, startBroker, check, until, capture}) {
  // The other tests have records whose schema IDs must stay unknown.
  const broker = await startBroker('schemas');

  async function register(subject, name, text, ...options) {
    const file = path.join(path.dirname(broker.directory), name);
    fs.writeFileSync(file, text);
    await broker.dure(['schema', 'register', subject, file, ...options]);
  }

  await broker.dure(['topic', 'create', 'schemas-orders']);
  await page.goto(`${broker.url}/#/topics/schemas-orders/schemas`);
  await until('a topic without schemas names the command', () => page.getByText('schema register schemas-orders FILE').isVisible());
  await capture('empty');

  await register('schemas-orders', 'order.avsc', order());
  await broker.dure(['produce', 'schemas-orders', '--value-schema', 'schemas-orders', '-m', '{"id": 4242}']);
  const fields = Array.from({length: 2000}, (_, i) => ({name: 'field' + i, type: 'string', default: i ? '' : 'x'.repeat(500)}));
  await register('schemas-orders', 'order.avsc', order(...fields).replace('"long"', '"long","default":9007199254740993'));
  await register('<b>money</b>' + 'y'.repeat(100), 'money.proto', 'syntax = "proto3";\nmessage Money { int64 cents = 1; }\n');
  await register('schemas-orders-key', 'key.proto', `syntax = "proto3";\nimport "money.proto";\n// ${HOSTILE}\nmessage Key {\n\tMoney total = 1;\n}\n`,
    '--reference', 'money.proto=<b>money</b>' + 'y'.repeat(100), '--compatibility', 'full');
  await register('schemas-orders-eu-value', 'other.json', '{"type": "object"}');

  const key = page.locator('.schema').filter({hasText: 'schemas-orders-key'});
  const value = page.locator('.schema').filter({hasText: 'schemas-orders-value'});
  await until('new schemas appear by themselves', async () => await key.getByText('Protobuf · compatibility FULL').isVisible() && await value.getByText('field1999').isVisible());
  check('the subject of another topic is not shown', await page.locator('.schema').count() === 2);
  check('a long number keeps its digits', (await value.innerText()).includes('9007199254740993'));
  check('names and schemas stay text', await page.locator('.schema img, .schema b').count() === 0
    && (await key.innerText()).includes('<b>money</b>') && (await key.innerText()).includes('alert(1)>\\u202e'));
  await capture('tab');

  await value.getByLabel('Version').selectOption('1');
  await until('an older version can be selected', async () => !(await value.innerText()).includes('field1999'));
  check('with its command', await value.getByText('schema show schemas-orders-value --version 1').isVisible());

  await page.goto(`${broker.url}/#/topics/schemas-orders`);
  await until('a record is decoded without any setting', () => page.getByRole('row').filter({hasText: /"id":\s*4242/}).isVisible());
  await capture('records');

  const resend = {source: 'schemas-orders', sourcePartition: 0, sourceOffset: 0, topic: 'schemas-orders', value: '{"id": 7}'};
  await page.evaluate(`import("/net.js").then((net) => net.post("record/resend", ${JSON.stringify(resend)}))`);
  const exported = await broker.dure(['consume', 'schemas-orders', '--to-end', '-o', 'json']);
  const [original, corrected] = exported.trim().split('\n').map(line => JSON.parse(line));
  check('a corrected record is encoded with its schema', corrected.valueSchema.id === original.valueSchema.id && corrected.valueDecoded.id === 7);

  await broker.dure(['topic', 'create', 'schemas-new']);
  await page.goto(`${broker.url}/#/topics/schemas-new/schemas`);
  const dialog = page.locator('dialog[open]');
  const submit = async text => {
    await dialog.locator('textarea').fill(text);
    await dialog.getByRole('button', {name: 'Register', exact: true}).click();
  };
  await page.getByRole('button', {name: 'Add a schema for the values'}).click();
  await submit(order());
  await page.getByRole('button', {name: 'Add a version'}).click();
  await submit(order({name: 'tip', type: 'int'}));
  await until('an incompatible change is explained', async () => (await dialog.locator('.schema li').allInnerTexts()).some(text => /tip.*default/s.test(text)));
  await capture('incompatible');
  await submit(order({name: 'tip', type: 'int', default: 0}));
  await page.getByLabel('Changes since').selectOption('1');
  await until('the changes between versions are shown', () => page.locator('.schema ins').getByText('"tip"').isVisible());
  await capture('changes');

  const write = more => page.evaluate(`import("/net.js").then((net) => net.post("messages", ${JSON.stringify({topic: 'schemas-new', partition: 0, ...more})})).then(() => 'written', String)`);
  check('a record that does not match is rejected', (await write({value: '{"idd": 1}'})).includes('idd'));
  await write({value: '{"id": 1}'});
  await write({value: 'bytes', raw: true});
  check('a record is encoded unless it is raw', await broker.dure(['consume', 'schemas-new', '-e']) === '{"id":1,"tip":0}\nbytes\n');

  await page.goto(`${broker.url}/#/topics/schemas-orders/schemas`);
  await page.locator('#language').selectOption('ko');
  await until('the tab is translated', () => value.getByText('호환성 BACKWARD').isVisible());
  await capture('korean');
}
