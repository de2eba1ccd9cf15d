// The Security, Denials and login views, on a broker with logins and ACLs.

import fs from 'node:fs';

const PASSWORD = 'first-비밀번호';
const NEW_PASSWORD = 'second&pass word';
const SETTINGS = {
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret" user_admin="secret";',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
};

export default async function ({page, broker: shared, startBroker, check, until, capture}) {
  const broker = await startBroker('security', ['--listen', 'SASL_PLAINTEXT://127.0.0.1:0', ...Object.entries(SETTINGS).flatMap(([key, value]) => ['-c', `${key}=${value}`])]);
  const dialog = page.locator('dialog');
  const rows = page.locator('main tbody tr');
  const click = (name) => page.getByRole('main').getByRole('button', {name, exact: true}).click();
  const tab = (name) => page.locator('.tabs').getByRole('link', {name}).click();
  const shows = (what, locator) => until(what, () => locator.first().isVisible());
  const hasRows = (what, n) => until(what, async () => await rows.count() === n);
  const hasCommand = async (text) => check('the dialog shows ' + text, await dialog.locator('.command code').textContent() === './dure ' + text);
  const enter = async (values) => { for (const [name, value] of Object.entries(values)) await dialog.locator(`[name="${name}"]`).fill(value); };
  const confirm = () => dialog.locator('button.main, button.danger').click();
  const submit = async () => { await confirm(); await dialog.waitFor({state: 'detached'}); };
  const logIn = async (user, password) => {
    await page.locator('.login [name=user]').fill(user);
    await page.locator('.login [name=password]').fill(password);
    await page.keyboard.press('Enter');
    await page.locator('#user').waitFor();
  };
  /** Sends a request without the browser's session. */
  const send = (user, password, path, form) => fetch(`${broker.url}/api/${path}`, {method: form ? 'POST' : 'GET', body: form && new URLSearchParams(form),
    headers: {'X-Dure-Console': '1', Authorization: 'Basic ' + Buffer.from(`${user}:${password}`).toString('base64')}});

  await page.goto(broker.url + '/#/security');
  await logIn('admin', 'secret');
  await shows('there are no users at first', page.getByText('No users yet.'));
  await page.locator('#summary.good').waitFor();
  const wide = page.viewportSize();
  await page.setViewportSize({width: 390, height: 844});
  check('the header has one line on a phone, also with a long user name', await page.locator('#top').evaluate((top) => {
    top.querySelector('#user').append('-of-the-payments-team');
    return top.querySelector('#theme').offsetTop < top.querySelector('#summary').offsetTop + top.querySelector('#summary').offsetHeight;
  }));
  await page.setViewportSize(wide);
  check('a topic is created', (await send('admin', 'secret', 'topics', {topic: 'orders', partitions: 1})).ok);

  // Users
  await click('Create a user');
  await enter({user: 'ann ', password: PASSWORD, repeated: 'typo', read: 'orders pay*', group: ' night shift '});
  await hasCommand("user create ann --ask-password --read orders 'pay*' --group 'night shift'");
  await confirm();
  await shows('different passwords are rejected', dialog.getByText('The passwords do not match.'));
  await enter({repeated: PASSWORD});
  await capture('create');
  await submit();
  await shows('the user is listed with three ACLs', page.getByRole('link', {name: 'ACLs of ann: 3'}));
  check('the password is valid', (await send('ann', PASSWORD, 'pulse')).ok);
  await click('Change password: ann');
  await enter({password: NEW_PASSWORD, repeated: NEW_PASSWORD});
  await hasCommand('user password ann --ask-password');
  await submit();
  check('the old password is invalid', (await send('ann', PASSWORD, 'pulse')).status === 401);
  await capture('users');
  const properties = broker.directory + '.properties';
  fs.writeFileSync(properties, 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n'
    + `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ann" password="${NEW_PASSWORD}";\n`);
  const listing = broker.dure(['topic', 'list', '--command-config', properties, '--timeout', '60000']).catch((failure) => failure.message);

  // ACLs
  await page.getByRole('link', {name: 'ACLs of ann'}).click();
  await click('Add an ACL');
  await dialog.locator('[name=permission]').selectOption('DENY');
  await dialog.locator('[name=type]').selectOption('GROUP');
  await enter({name: '<b>x</b>*', host: '10.0.0.0/8'});
  await hasCommand("acl add ann read group '<b>x</b>*' --deny --from 10.0.0.0/8");
  await submit();
  await shows('a name is shown as text', rows.getByText('group <b>x</b>* (prefix)'));
  await click('Grant permissions');
  await enter({user: 'User: ann ', read: 'payments'});
  await hasCommand('acl add ann --read payments');
  await shows('the new ACL is previewed', dialog.getByText('ann · ALLOW · read topic payments'));
  await submit();
  await hasRows('the ACLs of the user are listed', 5);
  await capture('acls');
  await click('Remove: ann · ALLOW · read topic payments');
  await shows('the preview names the ACL that still allows reading', dialog.getByText('still allowed by another ACL: ann may read topic pay*'));
  await hasCommand('acl remove ann read topic payments');
  await capture('remove');
  await submit();
  await hasRows('the ACL is removed', 4);
  await send('admin', 'secret', 'security/acls/add', {principal: 'User:ann', operation: 'READ', type: 'GROUP', name: 'literal*'});
  await click('Remove: ann · ALLOW · read group literal*');
  check('no command is shown for a name that it would read as a prefix', await dialog.locator('.no-command').isVisible() && !await dialog.locator('.command').isVisible());
  await submit();

  // Teams, which the console cannot create
  await tab('Teams');
  await shows('there are no teams', page.getByText('No teams.'));
  const team = {name: 'web', prefix: 'web.', members: 2, owners: ['User:ann'], partitions: 6, limits: {partitions: 300}, rules: ['replicas>=3']};
  await page.route('**/api/security/teams*', (route) => route.fulfill({json: {total: 1, from: 0, page: 100, teams: [team]}}));
  await shows('a team is listed with its limit', rows.getByText('6 / 300'));
  await page.unroute('**/api/security/teams*');

  // Quotas
  await tab('Quotas');
  await click('Set a quota');
  await enter({user: 'ann', producer_byte_rate: 'fast'});
  await confirm();
  await shows('an invalid limit is rejected', dialog.getByText('Produce rate: enter a positive number'));
  await enter({producer_byte_rate: '10MB'});
  await hasCommand('quota set --user ann --produce 10MB');
  await submit();
  await click('Edit: User ann');
  await send('admin', 'secret', 'security/quotas/set', {user: 'ann', producer_byte_rate: 20 << 20});
  await enter({request_percentage: '12.5'});
  await hasCommand('quota set --user ann --request-time 12.5');
  await submit();
  await shows('an edit keeps what another administrator has changed', rows.filter({hasText: 'Produce rate: 20 MB/s'}).getByText('Request time: 12.5 %'));
  await click('Edit: User ann');
  await send('admin', 'secret', 'security/quotas/set', {user: 'ann', request_percentage: 30});
  await enter({producer_byte_rate: '20MiB', request_percentage: '40'});
  await confirm();
  await shows('an edit of a limit that has changed is rejected', dialog.getByRole('alert').filter({hasText: 'changed'}));
  await send('admin', 'secret', 'security/quotas/set', {user: 'ann', request_percentage: 12.5});
  await enter({request_percentage: ''});
  await submit();
  await shows('one limit is cleared', rows.filter({hasText: 'Produce rate: 20 MB/s', hasNotText: 'Request time'}));
  await click('Set a quota');
  await dialog.locator('[name=kind]').selectOption('ip');
  await enter({ip: '*', connection_creation_rate: '0.5'});
  await confirm();
  await shows('the broker validates a quota', dialog.getByText('cannot be a fractional value'));
  await enter({connection_creation_rate: '500'});
  await hasCommand("quota set --ip '*' --connections 500");
  await submit();
  await capture('quotas');
  await click('Remove: User ann');
  await send('admin', 'secret', 'security/quotas/set', {user: 'ann', consumer_byte_rate: 30 << 20});
  await submit();
  await shows('a limit that the dialog did not list remains', rows.filter({hasText: 'Consume rate: 30 MB/s', hasNotText: 'Produce rate'}));
  await click('Remove: IP address (default)');
  await hasCommand("quota remove --ip '*'");
  await submit();
  await hasRows('the quota is removed', 1);
  const topics = await listing;
  check('a Kafka client authenticates with SCRAM and the new password: ' + topics.trim(), /^orders\b/m.test(topics));

  // A restricted user
  const write = () => send('ann', NEW_PASSWORD, 'messages', {topic: 'orders', value: '1'});
  check('the user may not write', (await write()).status === 403);
  await click('Set a quota');
  await page.context().clearCookies();
  await page.locator('.login').waitFor();
  check('a dialog ends with the session', await page.locator('dialog[open]').count() === 0);
  await logIn('ann', NEW_PASSWORD);
  await shows('a restricted user sees no security data', page.getByText('You do not have permission to see users, ACLs or quotas.'));
  check('the view is not offered', await page.locator('#to-security').count() === 0);
  check('another topic is created', (await send('admin', 'secret', 'topics', {topic: 'hidden', partitions: 1})).ok);
  await page.goto(broker.url + '/#/topics/hidden');
  await shows('a hidden topic is not declared deleted', page.getByText('Topic hidden does not exist, or you do not have permission to see it.'));
  await page.goBack();
  await send('admin', 'secret', 'security/acls/add', {principal: 'User:ann', operation: 'DESCRIBE', type: 'CLUSTER'});
  await shows('DESCRIBE on the cluster shows the users', rows.getByText('ann'));
  check('changes and quotas are not offered', await page.locator('main button').count() === 0 && await page.locator('.tabs a').count() === 3);
  check('a change is denied', (await send('ann', NEW_PASSWORD, 'security/acls/add', {principal: 'User:ann', admin: true})).status === 403);
  await page.locator('#to-denials').click();
  await shows('the denial has a suggestion', page.getByText('./dure acl add ann write topic orders'));
  check('the suggestion has no button', await page.locator('main button').count() === 0);

  // Denials
  await page.locator('#logout').click();
  await logIn('admin', 'secret');
  await click('Allow: ./dure acl add ann write topic orders');
  await hasCommand('acl add ann write topic orders');
  await submit();
  await shows('the suggestion is marked as added', page.locator('.suggestion', {hasText: 'write topic orders'}).getByText('added'));
  check('the user may now write', (await write()).ok);
  await capture('denials');
  await click('Allow: ./dure acl add ann alter cluster');
  await shows('an administrative permission is pointed out', dialog.getByText('obtain every permission'));
  await page.keyboard.press('Escape');

  const deny = {principal: 'User:ann', permission: 'DENY', operation: 'WRITE', type: 'TOPIC', name: 'orders'};
  await send('admin', 'secret', 'security/acls/add', deny);
  await broker.dure(['produce', 'orders', '--command-config', properties], '1\n').catch(() => {});
  const producerId = page.locator('main tbody tr', {hasText: 'idempotent write'});
  await shows('a denied producer ID names the DENY', producerId.getByText('Denied by ACL: DENY WRITE TOPIC orders'));
  await capture('deny');
  await producerId.getByRole('button', {name: 'Remove'}).click();
  await submit();

  // Deletion, in Korean
  await page.locator('#language').selectOption('ko');
  await page.locator('#to-security').click();
  await click('삭제: ann');
  await shows('the deletion previews the ACLs of the user', dialog.getByText('다음 ACL 6개를 삭제합니다:'));
  await hasCommand('user delete ann');
  await enter({confirm: 'ann'});
  await capture('delete-ko');
  await submit();
  check('its quota is removed', (await (await send('admin', 'secret', 'security/quotas')).json()).total === 0);
  check('a deleted user cannot log in', (await send('ann', NEW_PASSWORD, 'pulse')).status === 401);
  await send('admin', 'secret', 'security/acls/add', {principal: 'User:bob', read: 'a b'});
  await tab('ACL');
  await hasRows('only the ACLs of another user remain', 2);
  await capture('acls-ko');
  await rows.getByRole('link', {name: 'bob'}).first().click();
  await click('모든 ACL 삭제');
  await hasCommand('acl remove bob --all');
  await shows('both ACLs are previewed', dialog.getByText('다음 ACL 2개를'));
  await send('admin', 'secret', 'security/acls/add', {principal: 'User:bob', group: 'g '});
  await confirm();
  await shows('an ACL that the preview lacks is not removed', dialog.getByText('아무것도 변경하지 않았습니다'));
  await page.keyboard.press('Escape');
  await shows('a name with a trailing space is quoted', rows.getByText('group "g "'));
  await click('모든 ACL 삭제');
  await submit();
  await shows('all ACLs of a user are removed', page.getByText('ACL이 없습니다.'));

  const logs = [broker.directory + '.log', ...fs.readdirSync(broker.directory).filter((name) => name.endsWith('.log')).map((name) => `${broker.directory}/${name}`)];
  check('no password is logged', logs.every((file) => !/first-|second(&|%26)/.test(fs.readFileSync(file, 'utf8'))));

  await page.goto(shared.url + '/#/security/acls');
  await shows('a cluster without an authorizer says so', page.getByText('ACLs are disabled'));
  await tab('Users');
  await shows('a cluster without authentication says so', page.getByText('no listener with password authentication'));
  check('creating a user is not offered there', await page.getByRole('button', {name: 'Create a user'}).count() === 0);
}
