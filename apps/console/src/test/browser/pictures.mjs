// Renews the pictures of the README and the tour from a real cluster. It runs in target/console.

import {execFileSync} from 'node:child_process';

const IMAGES = '../../docs/images/';
/** The length of the history that the README's chart shows. */
const LOAD_MS = 60_000;

export default async function ({page, startBroker, background, until}) {
  let first;
  const api = async (path) => (await page.request.get(`${first.url}/api/${path}`)).json();
  const isSettled = async (brokers) => {
    const pulse = await api('pulse');
    const {plan} = await api('moves');
    const {findings} = await api('findings');
    return pulse.brokers.filter((b) => b.live).length === brokers && pulse.quorum.voters.length === 3
      && pulse.offline + pulse.behind + pulse.moving + plan.length === 0 && findings.every((f) => f.severity === 'LOW');
  };

  /** Starts a cluster and returns its brokers. */
  async function cluster(name, size) {
    first = await startBroker(name + 1, ['--node', '1']);
    const brokers = [first];
    for (let id = 2; id <= size; id++) brokers.push(await startBroker(name + id, ['--node', String(id), '--join', first.address]));
    await until(`${size} brokers are ready`, () => isSettled(size));
    return brokers;
  }

  /** Saves a view in each language, once everything that `ready` selects is visible. */
  async function picture(name, view, height, ready, languages = ['en', 'ko']) {
    await page.setViewportSize({width: 1280, height});
    for (const language of languages) {
      await page.goto(`${first.url}/#/${view}`);
      await page.locator('#language').selectOption(language);
      await page.reload();
      for (const selector of ready) await page.locator(selector).first().waitFor();
      const file = IMAGES + name + (language === 'en' ? '' : '.' + language) + '.png';
      execFileSync('pngquant', ['--force', '--strip', '--nofs', '--output', file, '128', '-'], {input: await page.screenshot({animations: 'disabled'})});
    }
  }

  async function kill(broker, id, unreplicated = 0) {
    broker.child.kill('SIGKILL');
    await until(`broker ${id} is offline and its leaders have moved`, async () => {
      const {brokers, offline} = await api('pulse');
      return offline === unreplicated && brokers.some((b) => b.id === id && !b.live && b.leads === 0);
    });
  }
  const FAILOVER = ['#findings .problem', '.feed .bad summary', '#disks .meter', '#top-lags h2', '.chart path.a'];

  const tour = await cluster('tour', 3);
  await first.dure(['topic', 'create', 'clicks', '-p', '3', '-r', '1']);
  await first.dure(['topic', 'create', 'orders', '-p', '6']);
  await first.dure(['produce', 'orders', '-K', ':', '-m', 'alice:apple', '-m', 'bob:bread', '-m', 'alice:avocado']);
  await until('the topic is in sync', () => isSettled(3));
  await picture('tour-map', 'map', 560, ['#summary.good', '#broker-3 .tile.leader']);
  await picture('tour-records', 'topics/orders', 520, ['#summary.good', 'text=avocado']);
  await kill(tour[2], 3, 1);
  await picture('tour-failover', 'overview', 820, FAILOVER);

  tour.forEach(({child}) => child.kill('SIGKILL'));
  const readme = await cluster('readme', 4);
  const TOPICS = {orders: 'billing', payments: 'fraud-check', clicks: 'analytics'};
  await first.dure(['topic', 'create', ...Object.keys(TOPICS), '-p', '4']);
  const producers = Object.entries(TOPICS).map(([topic, group]) => {
    background(['consume', topic, '-g', group, '-b', first.address]);
    return background(['produce', topic, '-K', ':', '-b', first.address]).stdin.on('error', () => {});
  });
  let id = 0;
  const line = () => `${++id}:${JSON.stringify({id, note: 'x'.repeat(1000)})}\n`;
  const load = setInterval(() => {
    const lines = 20 + 4 * Math.sin(Date.now() / 4000);
    for (const input of producers) if (!input.writableNeedDrain) input.write(Array.from({length: lines}, line).join(''));
  }, 100);
  try {
    await page.waitForTimeout(LOAD_MS);
    await until('four brokers are balanced', () => isSettled(4));
    await kill(readme[3], 4);
    await until('the lag is known', async () => (await api('groups')).groups.filter((g) => g.unmeasured === 0 && g.commits > 0).length === 3);
    await picture('console', 'overview', 780, [...FAILOVER, '#top-lags dd'], ['en']);
  } finally {
    clearInterval(load);
  }
}
