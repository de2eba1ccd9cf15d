// Runs the browser tests NAME.test.mjs of this directory. Each exports a function that receives the context below.

import {spawn, execFile} from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import {chromium} from 'playwright-core';

const TIMEOUT_MS = 60_000;
const data = fs.mkdtempSync(path.join(os.tmpdir(), 'dure-console-'));
const children = [];

function check(what, passed) {
  console.log((passed ? '  ok     ' : '  FAILED ') + what);
  if (!passed) throw new Error(what);
}

/** Polls until the condition holds. The timeout only detects a failure; it is not a performance target. */
async function until(what, condition) {
  const deadline = Date.now() + TIMEOUT_MS;
  while (!await condition()) {
    if (Date.now() > deadline) check(what, false);
    await new Promise((again) => setTimeout(again, 100));
  }
  check(what, true);
}

/** Starts a broker on free ports. Returns its addresses and `dure(args, input)`, which runs a command against it. */
function startBroker(name, options = []) {
  const directory = path.join(data, name);
  const child = spawn(process.env.DURE, ['start', '--listen', '127.0.0.1:0', '--console', '127.0.0.1:0', '--data', directory, ...options],
    {stdio: ['ignore', 'pipe', fs.openSync(directory + '.log', 'a')]});
  children.push(child);
  return new Promise((done, fail) => {
    let out = '';
    child.stdout.on('data', (text) => {
      out += text;
      const ready = /ready .*listen=(\S+) .*console=(\S+)[^\n]*\n/.exec(out);
      if (ready) done({address: ready[1], url: 'http://' + ready[2], directory, child, dure: (args, input) => command([...args, '-b', ready[1]], input)});
    });
    child.on('exit', () => fail(new Error(`broker ${name} exited; see ${directory}.log`)));
  });
}

/** Runs a dure command and returns its standard output. Fails unless it exits with status 0. */
function command(args, input = '') {
  return new Promise((done, fail) => {
    execFile(process.env.DURE, args, {timeout: TIMEOUT_MS, maxBuffer: 64 << 20}, (error, out) => error ? fail(error) : done(out)).stdin.end(input);
  });
}

/** Starts a dure command that runs until the tests end. Its output is discarded. */
function background(args) {
  children.push(spawn(process.env.DURE, args, {stdio: ['pipe', 'ignore', 'ignore']}));
  return children.at(-1);
}

/** Checks that the page fits a phone. With SCREENSHOTS=1, also saves it wide in light mode and narrow in dark mode. */
async function capture(page, name) {
  const saving = process.env.SCREENSHOTS === '1';
  const wide = page.viewportSize();
  if (saving) await page.screenshot({path: `${name}-wide.png`});
  await page.setViewportSize({width: 400, height: 820});
  await page.emulateMedia({colorScheme: 'dark'});
  if (saving) await page.screenshot({path: `${name}-phone.png`});
  check(`${name} fits a phone`, await page.evaluate('document.documentElement.scrollWidth <= innerWidth'));
  await page.emulateMedia({colorScheme: 'light'});
  await page.setViewportSize(wide);
}

/** Closes the topmost dialog, and waits for its navigation, which would otherwise undo the test's next one. */
async function dismiss(page) {
  const remaining = await page.locator('dialog').count() - 1;
  await page.keyboard.press('Escape');
  await until('Escape closes the dialog', async () => await page.locator('dialog').count() <= remaining && (remaining > 0 || !page.url().includes('open=')));
}

/** Clicks twice at one point. The second click follows `between`, but has a timestamp 200 ms after the first. */
async function doubleClick(page, target, between) {
  await target.hover();
  const {x, y, width, height} = await target.boundingBox();
  const session = await page.context().newCDPSession(page);
  const click = async (ms) => {
    for (const type of ['mousePressed', 'mouseReleased'])
      await session.send('Input.dispatchMouseEvent', {type, x: x + width / 2, y: y + height / 2, button: 'left', clickCount: 1, timestamp: ms / 1000});
  };
  const firstMs = Date.now();
  await click(firstMs);
  await between?.();
  await click(firstMs + 200);
  await session.detach();
}

const all = fs.readdirSync('.').filter((file) => file.endsWith('.test.mjs')).map((file) => file.replace('.test.mjs', ''));
const names = process.argv.length > 2 ? process.argv.slice(2) : all;
const browser = await chromium.launch({executablePath: process.env.CHROMIUM,
  args: ['--headless', '--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync']});
const failed = [];
try {
  const broker = await startBroker('shared');
  for (const name of names) {
    console.log(name);
    const page = await browser.newPage({locale: 'en-US', viewport: {width: 1360, height: 860}});
    page.setDefaultTimeout(TIMEOUT_MS);
    // Keeps interception on, so that a route which a test adds applies to the very next request.
    await page.route('**/never-requested', (route) => route.abort());
    const errors = [];
    page.on('pageerror', (error) => errors.push(error.message));
    try {
      const test = await import(all.includes(name) ? `./${name}.test.mjs` : `./${name}.mjs`);
      await test.default({page, broker, startBroker, command, background, check, until, dismiss: () => dismiss(page), doubleClick: (target, between) => doubleClick(page, target, between), capture: (what) => capture(page, `${name}-${what}`)});
      const missing = await page.evaluate('import("./words.js").then((words) => words.missing())');
      check('every text exists in both languages ' + missing, missing.length === 0);
      check('no script errors occurred ' + errors, errors.length === 0);
    } catch (failure) {
      console.log(`  FAILED ${failure.message} ${errors}`);
      await page.screenshot({path: `${name}-failed.png`});
      failed.push(name);
    }
    await page.close();
  }
} finally {
  await browser.close();
  const running = children.filter((child) => child.exitCode === null && child.signalCode === null);
  await Promise.all(running.map((child) => new Promise((exited) => child.once('exit', exited).kill('SIGKILL'))));
}
if (failed.length > 0) {
  console.log(`failed: ${failed.join(', ')}; the brokers' logs are in ${data}`);
  process.exitCode = 1;
} else {
  fs.rmSync(data, {recursive: true});
}
