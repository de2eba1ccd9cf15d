// Started by scripts/console-test. Each check prints a line. The first failure exits with status 1.
/* global document, innerWidth, getComputedStyle -- used by functions that run in the page */

import {spawn, spawnSync} from 'node:child_process';
import fs from 'node:fs';
import net from 'node:net';
import {chromium} from 'playwright-core';

const DURE = process.env.DURE;
const data = fs.mkdtempSync('/tmp/dure-console-');
const brokers = [];
let consumer = null;
let failed = false;

function check(what, passed) {
  console.log((passed ? '  ok     ' : '  FAILED ') + what);
  if (!passed) { failed = true; throw new Error(what); }
}

const freePort = () => new Promise((done) => {
  const server = net.createServer().listen(0, '127.0.0.1', () => { const {port} = server.address(); server.close(() => done(port)); });
});

function start(i, ports, consoleAddress) {
  const cluster = ports.map((port, n) => `${n + 1}@127.0.0.1:${port}`).join(',');
  return launch(i, ['--node', String(i + 1), '--listen', '127.0.0.1:' + ports[i], '--cluster', cluster], consoleAddress);
}

function launch(i, settings, consoleAddress = '127.0.0.1:0') {
  const child = spawn(DURE, ['start', ...settings, '--data', `${data}/${i}`, '--console', consoleAddress],
    {stdio: ['ignore', 'pipe', fs.openSync(`${data}/${i}.log`, 'a')]});
  brokers[i] = {child};
  return new Promise((done, fail) => {
    let out = '';
    child.stdout.on('data', (text) => {
      out += text;
      const ready = /ready .*console=(\S+)/.exec(out);
      if (ready) { brokers[i].console = 'http://' + ready[1]; done(); }
    });
    child.on('exit', () => fail(new Error(`broker ${i + 1} exited; see ${data}/${i}.log`)));
  });
}

async function until(what, milliseconds, condition) {
  const began = Date.now();
  while (Date.now() - began < milliseconds) {
    if (await condition()) { check(`${what} (${Date.now() - began} ms)`, true); return; }
    await new Promise((again) => setTimeout(again, 25));
  }
  check(`${what} within ${milliseconds} ms`, false);
}

/** Delays the first response, as on a slow network, and checks that the results still match the latest input. */
async function filterWithSlowResponse(page, endpoint, shown) {
  let first = true;
  await page.route(`**/api/${endpoint}?*`, async (route) => {
    const late = first;
    first = false;
    if (late) await new Promise((later) => setTimeout(later, 500));
    await route.continue();
  });
  const filter = page.getByLabel('Filter');
  await filter.pressSequentially('ox', {delay: 20});
  await page.waitForTimeout(1_000);
  check(`${endpoint}: the results match the latest filter`, await shown() === 0);
  await filter.fill('');
  await until(`${endpoint}: clearing the filter restores the results`, 2_000, async () => await shown() > 0);
  await page.unroute(`**/api/${endpoint}?*`);
}

/** Checks that a broker with users and ACLs offers each user only the permitted operations. */
async function logins(browser) {
  const port = await freePort();
  const login = (user, more = '') => `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="secret"${more};`;
  const settings = {
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': login('admin', ' user_admin="secret" user_ann="other"'),
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
  };
  await launch(3, ['--listen', 'SASL_PLAINTEXT://127.0.0.1:' + port, ...Object.entries(settings).flatMap(([key, value]) => ['-c', `${key}=${value}`])]);
  const base = brokers[3].console;
  const page = await browser.newPage({locale: 'en-US'});
  const enter = async (user, password) => {
    await page.getByLabel('User').fill(user);
    await page.getByLabel('Password').fill(password);
    await page.keyboard.press('Enter');
  };
  await page.goto(base + '/#/topics');
  await until('only the login form is shown', 5_000, async () => await page.getByRole('button', {name: 'Log in'}).isVisible() && await page.locator('#nav a').count() === 0);
  await page.screenshot({path: 'login.png'});
  await enter('admin', 'wrong');
  await until('a wrong password is rejected', 5_000, () => page.getByText('Invalid user name or password.').isVisible());
  await enter('admin', 'secret');
  for (const topic of ['orders', 'secrets']) {
    await page.getByRole('button', {name: 'Create a topic'}).click();
    await page.getByLabel('Name').fill(topic);
    await page.keyboard.press('Enter');
    await until(`an administrator creates topic ${topic}`, 10_000, async () => await page.getByRole('link', {name: topic}).isVisible() && await page.locator('dialog').count() === 0);
  }
  await page.reload();
  await until('a reload keeps the session', 5_000, () => page.getByRole('link', {name: 'secrets'}).isVisible());

  fs.writeFileSync(`${data}/admin.properties`, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login('admin')}\n`);
  const given = spawnSync(DURE, ['acl', 'add', 'ann', '--read', 'orders', '-b', '127.0.0.1:' + port, '--command-config', `${data}/admin.properties`, '--timeout', '60000'], {encoding: 'utf8'});
  check('a permission is granted to a user' + given.stderr, given.status === 0);

  await page.getByRole('button', {name: 'Log out'}).click();
  await until('logging out hides all data', 5_000, async () => await page.getByLabel('Password').isVisible() && await page.getByText('secrets').count() === 0);
  await enter('ann', 'other');
  await until('a user sees a permitted topic', 5_000, () => page.getByRole('link', {name: 'orders'}).isVisible());
  check('other topics are hidden', await page.getByText('secrets').count() === 0);
  check('topic creation is not offered', !await page.getByRole('button', {name: 'Create a topic'}).isVisible());
  check('cluster-wide views are not offered', String(await page.locator('#nav a').allTextContents()) === 'Topics,Groups,Map,Clients');
  await page.getByRole('link', {name: 'orders'}).click();
  await until('the user can read the topic', 5_000, () => page.getByText('No records have been written to this topic yet.').isVisible());
  check('writing and deleting are not offered', !await page.getByRole('button', {name: 'Write a record'}).isVisible() && !await page.locator('.menu').isVisible());
  await page.screenshot({path: 'reader.png'});
  const denied = await page.request.post(base + '/api/messages', {form: {topic: 'orders', value: '1'}, headers: {'X-Dure-Console': '1'}});
  check('a denied write reports the missing permission', denied.status() === 403 && (await denied.text()).includes('./dure acl add ann write topic orders'));

  await page.getByRole('button', {name: 'Log out'}).click();
  await enter('admin', 'secret');
  await page.getByRole('link', {name: 'Denials'}).click();
  await until('an administrator sees the denial and the command that allows it', 5_000, () => page.getByText('./dure acl add ann write topic orders').isVisible());

  fs.writeFileSync(`${data}/ann.properties`, fs.readFileSync(`${data}/admin.properties`, 'utf8').replace('"admin" password="secret"', '"ann" password="other"'));
  const as = (user, ...args) => spawnSync(DURE, [...args, '-b', '127.0.0.1:' + port, '--command-config', `${data}/${user}.properties`, '--timeout', '60000'], {encoding: 'utf8'});
  as('ann', 'consume', 'orders', '-e', '-g', 'night  shift');
  const suggested = page.locator('.suggestion code', {hasText: '--group'});
  await until('a group ACL is suggested for a denied consumer', 5_000, () => suggested.isVisible());
  await suggested.selectText();
  check('the copied command preserves spaces in the name', await page.evaluate(() => document.getSelection().toString()) === "./dure acl add ann --group 'night  shift'");
  await page.screenshot({path: 'denials.png'});

  await write(page, base, {value: 'x'.repeat(2_000)});
  check('a quota is set', as('admin', 'quota', 'set', '--user', 'admin', '--consume', '100').status === 0);
  await page.goto(base + '/#/topics/orders');
  await page.locator('.records tbody tr').click();
  await until('loading a record is throttled by the quota', 5_000, () => page.locator('dialog').getByText(/read quota is exceeded/).isVisible());
  await until('the record is shown after the throttle time', 20_000, () => page.locator('dialog').getByRole('button', {name: 'Download'}).isVisible());
  await page.close();
}

const write = async (page, base, values) => {
  const response = await page.request.post(base + '/api/messages', {form: {topic: 'orders', ...values}, headers: {'X-Dure-Console': '1'}});
  if (!response.ok()) throw new Error(await response.text());
};

/** Checks that a text selection survives the table refresh, which occurs every two or three seconds. */
async function staysSelected(page, what, selector) {
  await page.locator(selector).first().waitFor();
  await page.waitForTimeout(500);
  await page.evaluate((at) => document.getSelection().selectAllChildren([...document.querySelectorAll(at)].at(-1)), selector);
  const selected = await page.evaluate(() => document.getSelection().toString());
  await page.waitForTimeout(4_000);
  check(`${what}: a text selection survives a refresh`, selected !== '' && await page.evaluate(() => document.getSelection().toString()) === selected);
}

/** Checks the common operations of the records view. */
async function messages(page, base) {
  const rows = page.locator('.records tbody tr');
  const top = () => rows.first().locator('.excerpt').textContent();
  const value = '<img src=x onerror="document.title=1">{"id": 9007199254740993}';
  for (let i = 0; i < 12; i++) await write(page, base, {partition: i % 6, key: 'k' + i, value: `{"id":9007199254740993,"name":"\\ub450\\ub808 ${i}"}`});
  await write(page, base, {partition: 3, key: 'html', value});
  await write(page, base, {partition: 4, value: Buffer.from([0, 255, 1, 2]).toString('base64'), base64: true});

  await page.goto(base + '/#/topics/orders?limit=20');
  await page.reload();
  await until('records of all partitions are shown, newest first', 5_000, async () => await rows.count() === 15 && /binary/.test(await top()));
  check('record content is not parsed as HTML', (await rows.nth(1).locator('.excerpt').textContent()) === value && await page.locator('.records img').count() === 0);

  await page.getByLabel('Search').fill('두레 k1');
  await page.keyboard.press('Enter');
  await until('a search matches JSON-escaped text', 5_000, async () => await rows.count() === 3 && await page.getByText('3 found').isVisible());
  check('the search field keeps the focus', await page.evaluate(() => document.activeElement.type === 'search'));
  const searched = page.url();
  await page.reload();
  await until('a reload preserves the search', 5_000, async () => await rows.count() === 3 && await page.getByLabel('Search').inputValue() === '두레 k1');
  await rows.first().click();
  const dialog = page.locator('dialog');
  await until('the record dialog preserves long numbers', 5_000, () => dialog.getByText('"id": 9007199254740993').isVisible());
  await page.screenshot({path: 'record.png'});
  const linked = page.url();
  const saving = page.waitForEvent('download');
  await dialog.getByRole('button', {name: 'Download'}).last().click();
  const saved = fs.readFileSync(await (await saving).path(), 'utf8');
  check('a downloaded value equals the stored bytes', saved === '{"id":9007199254740993,"name":"\\ub450\\ub808 11"}');
  await page.keyboard.press('Escape');
  await until('Escape closes the dialog', 2_000, async () => await dialog.count() === 0 && page.url() === searched);
  await page.goBack();
  await until('Back restores the previous list', 5_000, async () => await rows.count() === 15 && await page.getByLabel('Search').inputValue() === '');
  const other = await page.context().browser().newPage({locale: 'en-US'});
  await other.goto(linked);
  await until('a shared link opens the same record', 5_000, () => other.locator('dialog').getByText('"id": 9007199254740993').isVisible());
  await other.close();

  await page.getByRole('button', {name: 'Live'}).click();
  await write(page, base, {value: 'first live record'});
  await until('live mode shows new records automatically', 5_000, async () => await top() === 'first live record');
  await rows.nth(1).locator('.excerpt').selectText();
  const selected = await page.evaluate(() => document.getSelection().toString());
  await write(page, base, {value: 'second live record'});
  await page.waitForTimeout(2_500);
  check('live updates are deferred while text is selected', selected !== '' && await page.evaluate(() => document.getSelection().toString()) === selected && await top() === 'first live record');
  await page.evaluate(() => document.getSelection().removeAllRanges());
  await until('live updates resume when the selection is cleared', 5_000, async () => await top() === 'second live record');
  await page.getByRole('button', {name: 'Pause'}).click();
  await write(page, base, {value: 'after the pause'});
  await page.waitForTimeout(1_500);
  check('pausing keeps the current rows', await top() === 'second live record' && await rows.count() === 17);
  await page.getByRole('button', {name: 'Live'}).click();
  await until('resuming shows the records written during the pause', 5_000, async () => await top() === 'after the pause');
  await page.screenshot({path: 'messages.png'});
  await page.setViewportSize({width: 420, height: 860});
  await page.screenshot({path: 'messages-narrow.png'});
  check('a narrow window has no horizontal overflow', await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  await page.setViewportSize({width: 1360, height: 860});

  await page.locator('.reader-form').getByLabel('Partition').selectOption('3');
  await page.getByLabel('From').selectOption('offset');
  await page.getByLabel('Offset').fill('1');
  await page.keyboard.press('Enter');
  await until('a single partition is read from an offset', 5_000, async () => /partition=3&from=offset%3A1/.test(page.url()) && (await rows.allTextContents()).length > 0 && /k9/.test(await rows.first().textContent()));
}

/** Moves a partition to another broker, which requires a cluster. */
async function moveReplicas(page, base) {
  await page.request.post(base + '/api/topics', {form: {topic: 'moved', partitions: 1, replicas: 1}, headers: {'X-Dure-Console': '1'}});
  await page.goto(base + '#/topics/moved/partitions');
  await page.getByRole('button', {name: 'Move', exact: true}).click();
  const target = String(Number(await page.getByLabel('Brokers').inputValue()) % 3 + 1);
  await page.getByLabel('Brokers').fill(target);
  await page.keyboard.press('Enter');
  await until('a replica is moved to another broker', 30_000, async () => String(await page.locator('td[data-label="Replicas"]').allTextContents()) === target);
}

/** Checks the messages for empty lists and completed searches. */
async function wording(page, base, bootstrap) {
  await page.request.post(base + '/api/topics', {form: {topic: 'uneven', partitions: 3}, headers: {'X-Dure-Console': '1'}});
  await until('all partitions of the topic have leaders', 10_000, async () => /"leaderless":\[\],"silent":\[\]/.test(await (await page.request.get(base + '/api/records?topic=uneven')).text()));
  for (let i = 0; i < 25; i++) await write(page, base, {topic: 'uneven', partition: 0, value: 'hit'});
  await write(page, base, {topic: 'uneven', partition: 1, value: 'hit'});
  await page.goto(base + '#/topics/uneven?limit=20&find=hit');
  await page.getByRole('button', {name: 'Continue search'}).click();
  await until('the search completes', 5_000, () => page.getByText('Searched 26 of 26 records, 26 found.').isVisible());
  check('no partitions are reported as omitted', await page.getByText(/Showing the first/).count() === 0);

  // The consumer reads only new records, so it has no offsets to commit.
  consumer = spawn(DURE, ['consume', 'uneven', '-g', 'fresh', '--new', '-b', bootstrap, '--timeout', '60000'], {stdio: 'ignore'});
  await page.goto(base + '#/groups');
  await until('a group without commits shows its topic count and "no commits"', 30_000, async () => /no commits.*Stable\s+1\s/s.test(await page.locator('main').innerText()));
  await page.getByRole('link', {name: 'fresh'}).click();
  await until('the partitions of the group are listed', 5_000, async () => await page.getByRole('link', {name: 'uneven'}).count() === 3);
  check('the group is not shown as up to date', await page.getByText('up to date').count() === 0);
  await page.screenshot({path: 'no-commits.png'});
  consumer.kill('SIGKILL');

  for (const [view, words] of [['map', 'No matching topics.'], ['topics', 'No matching topics.'], ['groups', 'No matching groups.'], ['clients', 'No matching clients.']]) {
    await page.goto(base + '#/' + view);
    await page.locator(`#to-${view}[aria-current]`).waitFor();
    await page.getByLabel('Filter').fill('nothing');
    await until(`${view}: a filter without matches shows a message`, 5_000, () => page.getByText(words).isVisible());
  }
  const untranslated = await page.evaluate(async () => (await import('/words.js')).missing());
  check('every text exists in both languages ' + untranslated, untranslated.length === 0);
}

/** Kills the broker that serves the page, and restarts it at the same address. */
async function outage(browser, ports) {
  const base = brokers[0].console;
  const page = await browser.newPage({locale: 'en-US', viewport: {width: 1360, height: 860}});
  const errors = [];
  page.on('pageerror', (error) => errors.push(error.message));
  const linksLoaded = page.waitForResponse(async (response) => response.url().endsWith('/api/consoles') && (await response.json()).consoles.length === 2);
  await page.goto(base + '/#/map');
  await linksLoaded;
  await page.locator('#broker-1 .counts b').first().waitFor();
  brokers[0].child.removeAllListeners('exit');
  brokers[0].child.kill('SIGKILL');
  const notice = page.locator('#outage');
  await until('the page reports that its broker is not responding', 3_000, () => notice.getByText('Broker 1 is not responding').isVisible());
  check('the page is grayed out', await page.locator('main').evaluate((main) => getComputedStyle(main).filter) === 'grayscale(1)');
  check('the broker is shown as offline, without counts', await page.locator('#broker-1 header .tag').innerText() === 'offline' && await page.locator('#broker-1 .counts b').count() === 0);
  check('the events and the logo remain visible', await page.locator('.feed li').count() > 0 && await page.locator('.brand img').evaluate((logo) => logo.naturalWidth > 0));
  check('the notice links to the same view in the other consoles', String(await notice.locator('a').evaluateAll((links) => links.map((a) => a.href))) === String([1, 2].map((i) => brokers[i].console + '/#/map')));
  await page.screenshot({path: 'outage.png'});
  await page.locator('#to-health').click();
  await until('another view shows the cause of the failure', 3_000, () => page.locator('main').getByText(/The broker is not responding/).isVisible());
  await page.locator('#language').selectOption('ko');
  await page.setViewportSize({width: 420, height: 860});
  await until('the notice is shown in Korean', 2_000, () => notice.getByText('브로커 1의 응답이 없습니다').isVisible());
  await page.screenshot({path: 'outage-ko-narrow.png'});
  await start(0, ports, new URL(base).host);
  await until('the page resumes when the broker restarts', 10_000, async () => !await notice.isVisible() && await page.locator('body.stale').count() === 0);
  await page.locator('#language').selectOption('en');
  for (const broker of brokers.slice(1)) {
    broker.child.removeAllListeners('exit');
    broker.child.kill('SIGKILL');
  }
  await until('the loss of the majority is reported', 10_000, () => page.locator('#summary').getByText('majority lost').isVisible());
  await page.goto(base + '/#/topics');
  const states = page.locator('td[data-label="State"]');
  await until('no topic is then called in sync', 30_000, async () => await states.count() > 0 && (await states.allTextContents()).every((it) => it === 'unknown'));
  await page.goto(base + '/#/topics/orders?find=absent');
  await until('a search does not claim to cover the lost partitions', 30_000, () => page.getByText(/Searched \d+ of (at least \d+|unknown) record/).isVisible());
  check('no script errors occurred during the outage ' + errors, errors.length === 0);
  await page.close();
}

const browser = await chromium.launch({executablePath: process.env.CHROMIUM, args: ['--headless', '--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync']});
try {
  const ports = [await freePort(), await freePort(), await freePort()];
  await Promise.all([0, 1, 2].map((i) => start(i, ports)));
  const base = brokers[0].console;
  const page = await browser.newPage({locale: 'en-US', viewport: {width: 1360, height: 860}});
  const errors = [];
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (message) => { if (message.type() === 'error') errors.push(message.text()); });
  const foreign = [];
  page.on('request', (request) => { if (!request.url().startsWith(base)) foreign.push(request.url()); });
  await page.goto(base);

  await page.keyboard.press('2');
  await page.getByRole('button', {name: 'Create a topic'}).click();
  await page.getByLabel('Name').fill('orders');
  await page.getByLabel('Partitions').fill('6');
  await page.keyboard.press('Enter');
  await until('a topic is created with the keyboard', 10_000, () => page.getByRole('link', {name: 'orders'}).isVisible());

  await page.getByRole('link', {name: 'orders'}).click();
  await until('an empty topic shows a message', 10_000, () => page.getByText('No records have been written to this topic yet.').isVisible());
  await page.getByRole('button', {name: 'Write a record'}).click();
  await page.locator('form textarea').fill('{"amount": 7}');
  await page.locator('details form select').selectOption('0'); // a record without a key goes to a random partition, and later checks depend on offsets
  await page.locator('details form button.main').click();
  await until('a record is written', 10_000, () => page.getByText(/Written to partition/).isVisible());
  await until('the record is shown immediately', 5_000, () => page.getByText('{"amount": 7}', {exact: true}).isVisible());
  await messages(page, base);

  await page.keyboard.press('Escape');
  await page.goto(base + '#/map');
  await until('each broker has two leaders and four followers', 10_000, () => page.evaluate(() =>
    [1, 2, 3].every((id) => document.querySelectorAll(`#broker-${id} .tile.leader`).length === 2 && document.querySelectorAll(`#broker-${id} .tile.follower`).length === 4)));
  await page.screenshot({path: 'map.png'});
  await page.locator('.tile[tabindex="0"]').focus();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowRight');
  check('arrow keys move between tiles', /orders-1 on broker 2: leader/.test(await page.locator('#told').textContent()));

  await filterWithSlowResponse(page, 'map', () => page.locator('.tile[data-key]').count());
  await page.goto(base + '#/topics');
  await filterWithSlowResponse(page, 'topics', () => page.getByRole('link', {name: 'orders'}).count());
  await page.goto(base + '#/map');

  await until('the controller and the voters are shown', 2_000, () => page.evaluate(() =>
    document.querySelectorAll('.broker .tag').length === 3 && document.querySelectorAll('.broker .tag.quiet').length === 2));
  brokers[1].child.removeAllListeners('exit');
  brokers[1].child.kill('SIGKILL');
  await until('a killed broker is shown as offline', 1_500, () => page.locator('#broker-2 .tag.bad').isVisible());
  await page.screenshot({path: 'killed.png'});
  await until('its leaders move to the other brokers', 2_000, () => page.evaluate(() =>
    document.querySelectorAll('#broker-1 .tile.leader, #broker-3 .tile.leader').length === 6));
  await page.locator('.feed li.bad', {hasText: 'Broker 2 went offline.'}).locator('summary').click();
  await until('an event explains the leader change', 2_000, () => page.getByText(/because broker 2 is offline/).first().isVisible());
  await page.goto(base + '#/health');
  const showsRemedy = async (language) => {
    const {findings} = await (await page.request.get(base + '/api/findings')).json();
    const finding = findings.find((each) => each.code === 'BROKER_AWAY');
    return finding !== undefined && page.getByText(finding[language].remedy).first().isVisible();
  };
  await until('the health view recommends an action', 8_000, () => showsRemedy('en'));
  await page.locator('#language').selectOption('ko');
  await until('the action is shown in Korean', 2_000, () => showsRemedy('ko'));
  await page.screenshot({path: 'health-ko.png'});

  await start(1, ports);
  await page.goto(base + '#/map');
  await until('leaders are balanced again', 30_000, () => page.evaluate(() =>
    [1, 2, 3].every((id) => document.querySelectorAll(`#broker-${id} .tile.leader`).length === 2)));
  await page.goto(base + '#/charts');
  await until('charts are drawn', 10_000, () => page.locator('.chart svg').first().isVisible());
  await page.screenshot({path: 'charts-ko.png'});

  const made = await page.request.post(base + '/api/topics', {form: {topic: 'many', partitions: 700}, headers: {'X-Dure-Console': '1'}});
  check('a topic of 700 partitions is created' + (made.ok() ? '' : ': ' + await made.text()), made.ok());
  await page.locator('#language').selectOption('en');
  await page.goto(base + '#/map');
  await until('totals are shown below the brokers', 10_000, () => page.evaluate(() =>
    document.querySelectorAll('.broker').length === 3 && document.querySelectorAll('.brokers tbody tr').length === 2));
  const many = page.getByRole('button', {name: 'many'});
  await many.focus();
  await page.keyboard.press('Enter');
  await until('selecting a topic shows its individual partitions', 5_000, () => page.evaluate(() => document.querySelectorAll('.brokers tbody .tile').length === 3 * 600));
  check('the selected topic keeps the focus', await page.evaluate(() => document.activeElement.textContent === 'many'));
  await page.screenshot({path: 'sums.png'});
  await page.goto(base + '#/topics/many/partitions');
  await until('the first page of partitions is shown', 10_000, () => page.getByText('1–100 of 700').isVisible());
  await page.getByRole('button', {name: 'Next'}).focus();
  await page.keyboard.press('Enter');
  await until('the next page is shown', 5_000, () => page.getByText('101–200 of 700').isVisible());
  await page.waitForTimeout(2_500);
  check('the button keeps the focus during a refresh', await page.evaluate(() => document.activeElement.textContent === 'Next'));

  await page.goto(base + '#/topics/orders/partitions');
  await staysSelected(page, "a topic's partitions", 'main tbody tr');
  await page.goto(base + '#/topics/orders/settings');
  await staysSelected(page, "a topic's settings", 'main section tbody tr');
  await page.goto(base + '#/groups');
  await staysSelected(page, 'the groups', 'main h1, main .empty, main tbody tr');

  await moveReplicas(page, base);
  await wording(page, base, '127.0.0.1:' + ports[0]);
  await logins(browser);

  check('no external resources were requested', foreign.length === 0);
  check('no script errors occurred' + errors.map((c) => '\n           ' + c).join(''), errors.length === 0);
  await page.close();

  await outage(browser, ports);
} catch (failure) {
  failed = true;
  console.error(String(failure.message ?? failure));
} finally {
  await browser.close();
  consumer?.kill('SIGKILL');
  for (const broker of brokers) {
    broker?.child.removeAllListeners('exit');
    broker?.child.kill('SIGKILL');
  }
  fs.rmSync(data, {recursive: true, force: true});
}
process.exit(failed ? 1 : 0);
