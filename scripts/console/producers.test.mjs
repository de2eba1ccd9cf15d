// The Producers tab, the equivalent command, and the audit entry of a console action.

import fs from 'node:fs';

export default async function ({page, broker, check, until, capture}) {
  await broker.dure(['produce', 'producers-orders', '--create'], 'a\nb\nc\n');
  await page.goto(`${broker.url}/#/topics/producers-orders/producers`);
  const row = page.getByRole('row').filter({hasText: 'dure-cli'});
  await until('the producer is listed', () => row.isVisible());
  check('with its user, address and records', /ANONYMOUS\s+127\.0\.0\.1\s+3\s/.test(await row.innerText()));
  await capture('tab');

  const {producers} = JSON.parse(await broker.dure(['topic', 'producers', 'producers-orders', '-o', 'json']));
  check('the command lists the same producer', producers.length === 1 && producers[0].records === 3);

  await page.evaluate('import("/net.js").then((net) => net.post("topic/delete", {topic: "producers-orders", confirm: "producers-orders"}))');
  check('a deletion in the console is audited',
    fs.readFileSync(`${broker.directory}/audit.log`, 'utf8').includes('console without login: deleted topic producers-orders'));
}
