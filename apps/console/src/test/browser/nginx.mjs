// Runs the nginx examples of docs/operate/console-proxy.md with TLS, in front of two brokers. Requires nginx and openssl.

import {execFileSync, spawn} from 'node:child_process';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import {WITH_LOGIN, createTopic, logIn} from './proxy.test.mjs';

const manual = fs.readFileSync('../../docs/operate/console-proxy.md', 'utf8');
const [SINGLE, BALANCED] = [...manual.matchAll(/```nginx\n(.*?)```/gs)].map((block) => block[1]);

async function freePort() {
  const server = net.createServer();
  await new Promise((listening) => server.listen(0, '127.0.0.1', listening));
  const {port} = server.address();
  await new Promise((closed) => server.close(closed));
  return port;
}

const accepts = (port) => new Promise((done) => {
  const socket = net.connect(port, '127.0.0.1', () => { socket.destroy(); done(true); }).on('error', () => done(false));
});

export default async function ({page: first, startBroker, check, until}) {
  const port = await freePort();
  const url = `https://kafka.localhost:${port}/kafka/`;
  const start = (id, options) => startBroker('nginx-' + id, [...WITH_LOGIN, '--node', String(id), '-c', 'sasl.mechanism.inter.broker.protocol=PLAIN',
    '-c', `console.public.urls=${url},${url}${id}/`, ...options]);
  const one = await start(1, []);
  const two = await start(2, ['--join', one.address]);
  const directory = path.dirname(one.directory);
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=kafka.localhost', '-keyout', 'console.key', '-out', 'console.crt'],
    {cwd: directory, stdio: 'ignore'});

  /** Runs `test` with a new browser profile while nginx serves the example. */
  async function behind(name, example, test) {
    const servers = example.replace('listen 443', `listen 127.0.0.1:${port}`).replace('kafka.example.com', 'kafka.localhost').replaceAll('/etc/nginx/tls', directory)
      .replace(/(127\.0\.0\.1|broker-1):9080/g, new URL(one.url).host).replaceAll('broker-2:9080', new URL(two.url).host);
    const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`).join(' ');
    fs.writeFileSync(path.join(directory, 'nginx.conf'), `daemon off; master_process off; pid nginx.pid; events {} http { access_log off; ${temporary} ${servers} }`);
    const nginx = spawn('nginx', ['-p', directory, '-c', 'nginx.conf', '-e', 'nginx.log'], {stdio: 'inherit'});
    const exited = new Promise((done) => nginx.once('exit', done));
    const page = await first.context().browser().newPage({ignoreHTTPSErrors: true, locale: 'en-US', viewport: first.viewportSize()});
    try {
      await until('nginx ' + name, () => accepts(port));
      await test(page, (what, text) => until(what, () => page.getByText(text).first().isVisible()));
    } finally {
      if (process.env.SCREENSHOTS === '1') await page.screenshot({path: `nginx-${name.replaceAll(' ', '-')}.png`});
      await page.close();
      nginx.kill();
      await exited;
    }
  }

  const rewriting = (example) => example.replace('Host $http_host', 'X-Forwarded-Host $http_host');
  const stripping = (example) => example.replace(':9080;', ':9080/;');
  const variants = {
    'forwards Host and prefix': SINGLE,
    'removes port and prefix': stripping(SINGLE.replace('$http_host', '$host')),
    'rewrites Host': rewriting(SINGLE),
    'rewrites Host and removes prefix': rewriting(stripping(SINGLE)),
  };
  for (const [name, example] of Object.entries(variants)) {
    await behind(name, example, async (page, shows) => {
      const topic = name.replaceAll(' ', '-');
      const saved = async (button) => {
        const [download] = await Promise.all([page.waitForEvent('download'), button.click()]);
        return fs.readFileSync(await download.path(), 'utf8');
      };
      const other = await page.goto(url.replace('kafka.localhost', 'other.localhost'));
      check('another name is rejected', other.status() === 421 && (await other.text()).includes('console.public.urls'));
      await page.goto(url.slice(0, -1));
      await logIn(page);
      await createTopic(page, topic);
      const [cookie] = await page.context().cookies();
      check('the cookie is secure and limited to the prefix', cookie.secure && cookie.path === '/kafka/api');
      check('a long URL is forwarded', await page.evaluate(`fetch('api/pulse?padding=${'x'.repeat(100_000)}').then((response) => response.ok)`));

      await page.goto(`${url}#/topics/${topic}`);
      await page.getByRole('button', {name: 'Live'}).click();
      await until('a record is written', async () => (await fetch(one.url + '/api/messages', {method: 'POST', body: new URLSearchParams({topic, value: 'hello'}),
        headers: {'X-Dure-Console': '1', Authorization: 'Basic ' + btoa('admin:secret')}})).ok);
      await shows('the record appears', 'hello');
      await page.getByRole('button', {name: 'Export', exact: true}).click();
      check('the export has the record', (await saved(page.locator('dialog').getByRole('button', {name: 'Export'}))).includes('"value":"hello"'));
      await page.getByText('hello').click();
      check('the value is downloaded', await saved(page.getByRole('button', {name: 'Download'})) === 'hello');
      await page.keyboard.press('Escape');
      await page.locator('#logout').click();
      await page.locator('.login').waitFor();
      check('a logout removes the cookie', (await page.context().cookies()).length === 0);
    });
  }

  await behind('has no session affinity', BALANCED.replace('ip_hash;', ''), async (page, shows) => {
    await page.goto(url);
    await logIn(page);
    await shows('the login form names the remedy', 'requires session affinity');
  });

  await behind('balances two brokers', BALANCED, async (page, shows) => {
    await page.goto(url);
    await logIn(page);
    await createTopic(page, 'balanced');
    const serving = Number(/\d/.exec(await page.locator('#node').textContent()));
    const linked = page.waitForResponse(async (response) => response.url().endsWith(`/${serving}/api/consoles`) && (await response.json()).consoles.length === 1);
    await page.goto(`${url}${serving}/#/topics`);
    await logIn(page);
    await linked;
    [one, two][serving - 1].child.kill('SIGKILL');
    await shows('the outage is shown', 'Other consoles');
    check('the other broker is linked by its own URL', await page.locator('#outage a').getAttribute('href') === `${url}${3 - serving}/#/topics`);
    await page.goto(url);
    await logIn(page);
    await shows('the shared URL fails over', 'broker ' + (3 - serving));
  });
  await first.goto([one, two].find((broker) => !broker.child.killed).url);
}
