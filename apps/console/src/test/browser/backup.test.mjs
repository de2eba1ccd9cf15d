// The age of the last restore point, the problems of a backup, a lost object, a topic that is being restored, and a tiered one.

import fs from 'node:fs';
import path from 'node:path';

/** Returns the files below a directory that contain a text. The broker may delete them meanwhile. */
function filesWith(directory, text) {
  return fs.readdirSync(directory, {recursive: true}).map((name) => path.join(directory, name)).filter((file) => {
    try {
      return fs.readFileSync(file).includes(text);
    } catch {
      return false;
    }
  });
}

export default async function ({page, broker: plain, startBroker, check, until, capture}) {
  const shows = (text) => until(text, () => page.getByText(text).first().isVisible());
  await page.goto(plain.url + '/#/overview');
  await shows('Partitions:');
  check('a cluster without a backup has no age', !('backup' in await (await page.request.get(plain.url + '/api/findings')).json()));

  const store = path.join(path.dirname(plain.directory), 'store');
  fs.writeFileSync(store, 'not a directory');
  const broker = await startBroker('backup', ['-c', 'backup.url=file://' + store, '-c', 'log.retention.check.interval.ms=500']);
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

  const cluster = fs.readdirSync(store).find((name) => !name.startsWith('.'));
  await loseTieredObject(path.join(store, cluster, 'log'));
  await page.goto(broker.url + '/#/overview');
  // A restore detects missing objects before it starts, but corrupted ones only when it reads them.
  for (const file of filesWith(path.join(store, cluster, 'log'), '')) {
    const bytes = fs.readFileSync(file);
    bytes[30] ^= 1;
    fs.writeFileSync(file, bytes);
  }
  await broker.dure(['backup', 'restore', '--topic', 'orders', '--as', 'copy']).catch(() => {});
  await shows('A restore is failing.');
  await page.goto(broker.url + '/#/topics/copy');
  await shows('The topic is being restored from a backup');
  await capture('restoring');

  async function loseTieredObject(logs) {
    const settings = ['remote.storage.enable=true', 'local.retention.ms=1', 'segment.ms=1'].flatMap((it) => ['-c', it]);
    await broker.dure(['topic', 'create', 'logs', '-p', '1', ...settings]);
    for (const value of ['lost-value', 'later-value']) {
      await broker.dure(['produce', 'logs'], value + '\n');
      await broker.dure(['backup', 'create']);
    }
    const segments = path.join(broker.directory, 'logs-0');
    await until('the first record has left the disk', () => filesWith(segments, 'lost-value').length === 0);
    await page.goto(broker.url + '/#/health');
    await shows('None is needed');
    filesWith(logs, 'lost-value').forEach((file) => fs.rmSync(file));
    const failure = await broker.dure(['backup', 'create']).then(() => '', (error) => error.message);
    check('a point that needs a lost object is reported as a failure', failure.includes('the point lacks the offsets'));
    await shows('Consumers cannot read the offsets 0 to 0 of logs-0.');
    await shows('Consumers and restore points');
    await capture('damaged');

    await page.goto(broker.url + '/#/topics/logs?from=earliest');
    await shows('The offsets 0 to 0 of partition 0 cannot be read');
    await capture('lost');
    await page.getByText('Continue at offset 1').click();
    await shows('later-value');
  }
}
