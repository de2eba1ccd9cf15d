// Renews the pictures of the README and the tour from a real cluster. It runs in target/console.

import {execFileSync} from 'node:child_process';

const IMAGES = '../../docs/images/';
const SIZE = {width: 1280, height: 760};
/** The length of the history that the README's chart shows. */
const LOAD_MS = 45_000;

export default async function ({page, startBroker, background, until}) {
  const api = async (path) => (await page.request.get(`${first.url}/api/${path}`)).json();
  const isSettled = async (brokers) => {
    const pulse = await api('pulse');
    const {plan} = await api('moves');
    const {findings} = await api('findings');
    return pulse.brokers.filter((b) => b.live).length === brokers && pulse.quorum.voters.length === 3
      && pulse.offline + pulse.behind + pulse.moving + plan.length === 0 && findings.every((f) => f.severity === 'LOW');
  };
  const join = (id, address = '127.0.0.1:0') => startBroker('pictures-' + id, ['--node', String(id), '--listen', address, '--join', first.address]);

  /** Saves a view in each language, once everything that `ready` selects is visible. */
  async function picture(name, view, ready, languages = ['en', 'ko']) {
    for (const language of languages) {
      await page.goto(`${first.url}/#/${view}`);
      await page.locator('#language').selectOption(language);
      await page.reload();
      for (const selector of ready) await page.locator(selector).first().waitFor();
      const file = IMAGES + name + (language === 'en' ? '' : '.' + language) + '.png';
      execFileSync('pngquant', ['--force', '--strip', '--nofs', '--output', file, '128', '-'], {input: await page.screenshot({animations: 'disabled'})});
    }
  }

  async function kill(broker, id) {
    broker.child.kill('SIGKILL');
    await until(`broker ${id} is offline and its leaders have moved`, async () => {
      const {brokers, offline} = await api('pulse');
      return offline === 0 && brokers.some((b) => b.id === id && !b.live && b.leads === 0);
    });
  }
  const FAILOVER = ['#findings .problem', '.feed .bad summary', '#disks .meter', '#top-lags h2', '.chart path.a'];

  await page.setViewportSize(SIZE);
  const first = await startBroker('pictures-1', ['--node', '1']);
  await join(2);
  const third = await join(3);
  await until('three brokers are ready', () => isSettled(3));
  await first.dure(['topic', 'create', 'orders', '-p', '6']);
  await first.dure(['produce', 'orders', '-K', ':', '-m', 'alice:apple', '-m', 'bob:bread', '-m', 'alice:avocado']);
  await until('the topic is in sync', () => isSettled(3));
  await picture('tour-map', 'map', ['#summary.good', '#broker-3 .tile.leader']);
  await picture('tour-records', 'topics/orders', ['#summary.good', 'text=avocado']);
  await kill(third, 3);
  await picture('tour-failover', 'overview', FAILOVER);

  const restarted = await join(3, third.address);
  await join(4);
  const TOPICS = {orders: 'billing', payments: 'fraud-check', clicks: 'analytics'};
  await first.dure(['topic', 'create', 'payments', 'clicks', '-p', '8']);
  const producers = Object.entries(TOPICS).map(([topic, group]) => {
    background(['consume', topic, '-g', group, '-b', first.address]);
    return background(['produce', topic, '-K', ':', '-b', first.address]).stdin.on('error', () => {});
  });
  let id = 0;
  const line = () => `${++id}:${JSON.stringify({id, note: 'x'.repeat(400)})}\n`;
  const load = setInterval(() => {
    const lines = 60 + 15 * Math.sin(Date.now() / 4000);
    for (const input of producers) if (!input.writableNeedDrain) input.write(Array.from({length: lines}, line).join(''));
  }, 100);
  try {
    await page.waitForTimeout(LOAD_MS);
    await until('four brokers are balanced', () => isSettled(4));
    await kill(restarted, 3);
    await picture('console', 'overview', [...FAILOVER, '#top-lags dd'], ['en']);
  } finally {
    clearInterval(load);
  }
}
