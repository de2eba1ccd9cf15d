// Queries the Prometheus at PROMETHEUS. Exits with 1 and a message if the expected result does not appear in time.
//   ask.mjs dashboard FILE   every query of the dashboard returns at least one value
//   ask.mjs quiet            no alert is pending or firing
//   ask.mjs firing NAME      the alert fires
import { readFileSync } from 'node:fs';

const LONGEST_MS = 120_000;
const pause = (ms) => new Promise((done) => setTimeout(done, ms));

const get = async (path) => {
  const response = await (await fetch(`${process.env.PROMETHEUS}/api/v1/${path}`, { signal: AbortSignal.timeout(10_000) })).json();
  if (response.status !== 'success') throw new Error(`${path}: ${response.error}`);
  return response.data;
};

/** Retries until `wrong` reports no problem. On timeout, fails with the last problem. */
async function untilRight(wrong) {
  let found;
  for (const end = Date.now() + LONGEST_MS; Date.now() < end; await pause(500)) {
    try {
      found = await wrong();
    } catch (e) {
      found = String(e.cause?.message ?? e.message);
    }
    if (!found) return;
  }
  console.error(found);
  process.exit(1);
}

const queries = (file) => {
  const found = [];
  const walk = (node) => {
    if (Array.isArray(node)) node.forEach(walk);
    else if (node && typeof node === 'object') {
      if (typeof node.expr === 'string') found.push(node.expr.replaceAll('$job', 'dure'));
      Object.values(node).forEach(walk);
    }
  };
  walk(JSON.parse(readFileSync(file, 'utf8')));
  return [...new Set(found)];
};

const finds = async (query) => {
  const { result } = await get(`query?query=${encodeURIComponent(query)}`);
  return result.some(({ value }) => Number.isFinite(Number(value[1])));
};

const [what, argument] = process.argv.slice(2);
switch (what) {
  case 'dashboard':
    await untilRight(async () => {
      const empty = [];
      for (const query of queries(argument)) if (!(await finds(query))) empty.push(query);
      return empty.length && `no data for ${empty.join('; ')}`;
    });
    break;
  case 'quiet':
    await untilRight(async () => {
      const { activeTargets } = await get('targets?state=active');
      const { alerts } = await get('alerts');
      const missing = activeTargets.filter((target) => target.health !== 'up').map((target) => `${target.scrapeUrl} is ${target.health}`);
      return [...missing, ...alerts.map((alert) => `${alert.labels.alertname} ${alert.state}`)].join(', ');
    });
    break;
  case 'firing':
    await untilRight(async () => {
      const { alerts } = await get('alerts');
      const states = alerts.map((alert) => `${alert.labels.alertname} ${alert.state}`);
      return !states.includes(`${argument} firing`) && `only: ${states.join(', ') || 'none'}`;
    });
    break;
  default:
    console.error(`unknown: ${what}`);
    process.exit(2);
}
