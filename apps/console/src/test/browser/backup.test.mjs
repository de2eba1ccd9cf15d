// The age of the last restore point, the problems of a backup, a topic that is being restored, and a tiered one.

import fs from 'node:fs';
import path from 'node:path';

export default async function ({page, broker: plain, startBroker, check, until, capture}) {
  const shows = (text) => until(text, () => page.getByText(text).first().isVisible());
  await page.goto(plain.url + '/#/overview');
  await shows('Partitions:');
  check('a cluster without a backup has no age', !('backup' in await (await page.request.get(plain.url + '/api/findings')).json()));

  const store = path.join(path.dirname(plain.directory), 'store');
  fs.writeFileSync(store, 'not a directory');
  const broker = await startBroker('backup', ['-c', 'backup.url=file://' + store]);
  await page.goto(broker.url + '/#/overview');
  await shows('Age of the last restore point: unknown');
  await shows('No restore point is known yet.');
  await page.getByText('The backup is failing.').click();
  await shows(store);
  await capture('failing');

  fs.rmSync(store);
  fs.mkdirSync(store);
  await broker.dure(['topic', 'create', 'orders', '-p', '1']);
  await broker.dure(['produce', 'orders'], 'a\nb\n');
  await broker.dure(['backup', 'create']);
  await shows(/Age of the last restore point: .*\d/);
  await shows('No problems found');
  await capture('healthy');

  await broker.dure(['topic', 'create', 'tiered', '-p', '1', '-c', 'remote.storage.enable=true']);
  await page.goto(broker.url + '/#/topics/tiered');
  await shows(/local, .* remote · all records uploaded/);
  await broker.dure(['produce', 'tiered'], 'a\n');
  await shows(/upload lag .*\d/);
  await capture('tiered');
  await page.goto(broker.url + '/#/overview');

  const cluster = fs.readdirSync(store).find((name) => !name.startsWith('.'));
  fs.rmSync(path.join(store, cluster, 'log'), {recursive: true});
  await broker.dure(['backup', 'restore', '--topic', 'orders', '--as', 'copy']).catch(() => {});
  await shows('A restore is failing.');
  await page.goto(broker.url + '/#/topics/copy');
  await shows('The topic is being restored from a backup');
  await capture('restoring');
}
