// The Producers and Charts tabs of a topic, the equivalent command, and the audit entry of a console action.

import fs from 'node:fs';

export default async function ({page, broker, check, until, capture}) {
  await broker.dure(['produce', 'producers-orders', '--create'], 'a\nb\nc\n');
  await page.goto(`${broker.url}/#/topics/producers-orders/producers`);
  const row = page.getByRole('row').filter({hasText: 'dure-cli'});
  await until('the producer is listed', () => row.isVisible());
  check('with its user, address and records', /ANONYMOUS\s+127\.0\.0\.1\s+3\s/.test(await row.innerText()));
  await capture('tab');

  await page.locator('main').getByRole('link', {name: 'Charts'}).click();
  await page.getByRole('button', {name: '5 min'}).click();
  const chart = page.locator('.plot');
  await until('the chart has a sample for every interval of the range', async () => (await chart.locator('path.a').getAttribute('d')).split('L').length === 30);
  const {samples} = await page.evaluate('import("/net.js").then((net) => net.get("topic/rates", {topic: "producers-orders", range: 300000}))');
  check('the samples add up to the records written', samples.reduce((sum, {records}) => sum + records, 0) === 3);
  await chart.hover();
  await until('the value under the pointer is shown', async () => (await chart.getByRole('status').textContent()).includes('/s'));
  await capture('chart');

  const {producers} = JSON.parse(await broker.dure(['topic', 'producers', 'producers-orders', '-o', 'json']));
  check('the command lists the same producer', producers.length === 1 && producers[0].records === 3);

  await page.evaluate('import("/net.js").then((net) => net.post("topic/delete", {topic: "producers-orders", confirm: "producers-orders"}))');
  check('a deletion in the console is audited',
    fs.readFileSync(`${broker.directory}/audit.log`, 'utf8').includes('console without login: deleted topic producers-orders'));
}
