// A broker with logins and ACLs for the browser tests. Its super user is admin.

import fs from 'node:fs';

/** Returns the broker, and `as(user, line)`, which runs a command. */
export async function secureBroker(startBroker, name, users) {
  const passwords = ['admin', ...users].map((user) => `user_${user}="secret"`).join(' ');
  const settings = {
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret" ${passwords};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
  };
  const broker = await startBroker(name, ['--listen', 'SASL_PLAINTEXT://127.0.0.1:0', ...Object.entries(settings).flatMap(([key, value]) => ['-c', `${key}=${value}`])]);
  function as(user, line) {
    const file = `${broker.directory}-${user}.properties`;
    fs.writeFileSync(file, 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n'
      + `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="secret";\n`);
    return broker.dure([...line.split(' '), '--command-config', file]);
  }
  return {broker, as};
}

/** Opens a page as a user, instead of any previous one. */
export async function logIn(page, url, user) {
  await page.goto('about:blank');
  await page.context().clearCookies();
  await page.goto(url);
  await page.locator('.login [name=user]').fill(user);
  await page.locator('.login [name=password]').fill('secret');
  await page.keyboard.press('Enter');
  await page.locator('#logout').waitFor();
}
