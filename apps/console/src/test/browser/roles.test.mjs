// The counts of one cluster are exact for an administrator, and are exact or marked as partial for users who see less.

import {logIn, secureBroker} from './logins.mjs';

/** The audit log is omitted, because it names everything to a user who may alter the cluster. */
const VIEWS = ['overview', 'topics', 'topics?deleted', 'groups', 'team', 'brokers', 'map', 'charts', 'events', 'health', 'moves', 'clients', 'denials', 'security'];

export default async function ({page, startBroker, check, until, capture}) {
  const {broker, as} = await secureBroker(startBroker, 'roles', ['ann', 'ops']);
  const main = page.locator('#main');
  async function shows(what, path, pattern, within = main) {
    await page.goto(`${broker.url}/#/${path}`);
    await until(what, async () => pattern.test((await within.allInnerTexts()).join().replace(/\s+/g, ' ')));
  }
  async function lacks(what, pattern) {
    for (const view of VIEWS) {
      await page.goto(`${broker.url}/#/${view}`);
      await page.waitForResponse(/api\/pulse/);
      await until(`${view} is loaded`, async () => !(await main.innerText()).includes('loading …'));
      const found = pattern.exec(await main.innerText());
      check(`${view} ${what} ${found ?? ''}`, found === null);
    }
  }
  const row = (name) => main.locator('tr', {has: page.getByRole('link', {name, exact: true})});

  await as('admin', 'team create web');
  await Promise.all([
    as('admin', 'team add web ann --role reader'),
    as('admin', 'topic create web.clicks payroll -p 1'),
    as('admin', 'acl add ops describe cluster'),
    as('admin', 'acl add ops alter cluster'),
  ]);
  await Promise.all([as('admin', 'produce web.clicks -m a -m b'), as('admin', 'produce payroll -m a -m b -m c')]);
  await Promise.all([
    as('admin', 'group reset web.app --topic web.clicks --topic payroll --create --to earliest'),
    as('admin', 'group reset audit --topic web.clicks --create --to earliest'),
  ]);

  await logIn(page, broker.url, 'admin');
  await shows('an administrator sees both groups of a topic', 'topics', /^web\.clicks 2 .* 2 1 1 in sync/, row('web.clicks'));
  await shows('an administrator sees the whole lag', 'groups', /^web\.app 5 /, row('web.app'));
  await lacks('has only exact counts for an administrator', /at least|are not counted|NaN|undefined/);
  await shows('the overview counts the internal topic too', 'overview', /Topics: 3 · Partitions: 18/);
  await shows('the broker is listed with its replicas', 'brokers', /online/, row('Broker 1'));
  const replicas = await row('Broker 1').locator('[data-label=Replicas]').innerText();

  const value = page.locator('.record-writer [name=value]');
  async function replaceSession(user) {
    await page.context().clearCookies();
    await page.locator('.login [name=user]').fill(user);
    await page.locator('.login [name=password]').fill('secret');
    await page.keyboard.press('Enter');
    await page.locator('#logout').waitFor();
  }
  await page.goto(`${broker.url}/#/topics/web.clicks`);
  await page.getByRole('button', {name: 'Write a record'}).click();
  await value.fill('unsent');
  await replaceSession('admin');
  check('a draft outlasts the session of its user', await value.inputValue() === 'unsent');
  await replaceSession('ann');
  check('it does not reach the next user', await value.inputValue() === '');

  await logIn(page, broker.url, 'ann');
  await shows('a member may not see all groups of a topic', 'topics', /at least 1 /, row('web.clicks'));
  await shows('a hidden topic makes the lag a lower bound', 'groups', /^web\.app at least 2 .* at least 1 /, row('web.app'));
  await shows('the map counts only the topics of a member', 'map', /at least 1 as leader/);
  await capture('member');
  await shows('the events name the missing permission', 'events', /require the DESCRIBE permission/);
  await lacks('neither names nor denies what a member may not see', /payroll|No topics yet|No groups yet|No events since|NaN|undefined/);

  await logIn(page, broker.url, 'ops');
  await shows('the totals of the cluster include hidden topics', 'overview', /Topics: 3 · Partitions: 18/);
  await shows('so do those of a broker', 'brokers', new RegExp(`^${replicas}$`), row('Broker 1').locator('[data-label=Replicas]'));
  await shows('an empty list of topics names the cause', 'topics', /permission to see any topic/);
  await shows('the map has no false zero', 'map', /unknown as leader/);
  await lacks('neither names nor denies what an operator may not see', /payroll|web\.clicks|No topics yet|No events since|No reassignments in progress|NaN|undefined/);
  await as('admin', 'config set broker all brokers.drained=1');
  await shows('the events say that a broker is drained', 'events', /Broker 1 is being drained/);
  await shows('so does the map', 'map', /not drained: leads/, page.locator('#broker-1'));
  await page.locator('#language').selectOption('ko');
  await shows('the map is translated', 'map', /드레인 미완료/, page.locator('#broker-1'));
  await capture('operator-ko');
}
