// Shared helpers of the JavaScript checks. Each check has its own timeout and prints one line.
import { strict as assert } from 'node:assert';
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';

export { assert };
export const brokers = process.env.BOOTSTRAP.split(',');
export const canKillBrokers = Boolean(process.env.CLUSTER);

const LONGEST_CHECK_MS = 90_000;
let failed = 0;

/** Loads a package that was installed for this client. */
export const installed = (client, name) => createRequire(`${process.env.CACHE}/${client}/package.json`)(name);

/** Runs one check, unless ONLY is set and the name does not contain it. The check fails if it throws or times
 * out. */
export async function check(name, body) {
  if (!name.includes(process.env.ONLY ?? '')) return;
  let timer;
  const tooLong = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`timed out after ${LONGEST_CHECK_MS} ms`)), LONGEST_CHECK_MS);
  });
  try {
    await Promise.race([body(), tooLong]);
    console.log(`ok    ${name}`);
  } catch (e) {
    failed++;
    console.log(`FAIL  ${name}: ${String(e?.message ?? e).replaceAll('\n', ' ').slice(0, 400)} ${e?.type ?? e?.code ?? ''}`);
    if (process.env.VERBOSE) console.log(e);
  } finally {
    clearTimeout(timer);
  }
}

/** Exits the process, with status 1 if a check has failed. */
export const finish = () => process.exit(failed ? 1 : 0);

/** Runs a cluster command: kill, restart, freeze or wake. */
export const cluster = (what, node) => execFileSync(process.env.CLUSTER, [what, String(node)], { stdio: 'inherit' });

export const pause = (ms) => new Promise((done) => setTimeout(done, ms));

/** Waits until the condition is true. */
export async function until(what, condition, ms = 30_000) {
  for (const end = Date.now() + ms; Date.now() < end; await pause(50)) {
    if (await condition()) return;
  }
  assert.fail(`timed out after ${ms} ms waiting for: ${what}`);
}

export const names = (prefix) => {
  let next = 0;
  return (what) => `${prefix}-${process.pid}-${what}-${next++}`;
};

export const numbers = (count, prefix = 'v') => Array.from({ length: count }, (_, i) => `${prefix}${i}`);

/** Asserts that both collections have the same values, in any order. */
export const sameValues = (actual, expected) => assert.deepEqual([...actual].sort(), [...expected].sort());
