// The console below a path prefix, behind a proxy that rewrites the Host header and removes the prefix.

import http from 'node:http';

const PREFIX = '/tools/kafka';

export const WITH_LOGIN = ['--listen', 'SASL_PLAINTEXT://127.0.0.1:0', '-c', 'sasl.enabled.mechanisms=PLAIN', '-c',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret" user_admin="secret";'];

export async function logIn(page) {
  await page.locator('.login [name=user]').fill('admin');
  await page.locator('.login [name=password]').fill('secret');
  await page.keyboard.press('Enter');
}

export async function createTopic(page, topic) {
  await page.locator('#to-topics').click();
  await page.getByRole('button', {name: 'Create a topic'}).click();
  await page.locator('dialog [name=topic]').fill(topic);
  await page.locator('dialog button.main').click();
  await page.locator('dialog').waitFor({state: 'detached'});
}

export default async function ({page, startBroker, check, until, capture}) {
  let target;
  let forwardsCookies = false;
  const proxy = http.createServer((request, response) => {
    if (!request.url.startsWith(PREFIX)) return response.writeHead(404).end();
    const headers = {...request.headers, host: target.host, 'x-forwarded-host': request.headers.host, ...(!forwardsCookies && {cookie: ''})};
    const forwarded = http.request(target.origin + (request.url.slice(PREFIX.length) || '/'), {method: request.method, headers},
      (reply) => reply.pipe(response.writeHead(reply.statusCode, reply.headers)));
    return request.pipe(forwarded.on('error', () => response.writeHead(502).end()));
  });
  await new Promise((listening) => proxy.listen(0, '127.0.0.1', listening));
  try {
    // Chromium resolves every name below localhost to the loopback address.
    const url = `http://kafka.localhost:${proxy.address().port}${PREFIX}`;
    const broker = await startBroker('proxy', [...WITH_LOGIN, '-c', 'console.public.urls=' + url]);
    target = new URL(broker.url);

    await page.goto(url + '#/groups', {waitUntil: 'commit'});
    await logIn(page);
    check('a missing slash after the prefix is added', page.url() === url + '/#/groups');
    await until('a session that is not recognized is explained', () => page.getByText('requires session affinity').isVisible());
    await capture('session');
    forwardsCookies = true;
    await logIn(page);
    await createTopic(page, 'proxy-orders');
    await until('a change is accepted', () => page.getByText('proxy-orders').first().isVisible());
    check('the cookie is limited to the prefix', String((await page.context().cookies()).map((cookie) => cookie.path)) === PREFIX + '/api');
    broker.child.kill('SIGKILL');
  } finally {
    proxy.close();
    proxy.closeAllConnections();
  }
}
