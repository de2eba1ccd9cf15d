// The rules for all actions: none runs twice or on stale data, and a dialog ends with its page. Also the router.
/* global window, document -- for the functions that run in the page */

const TOPIC = 'actions-a';
const JOBS = 'actions-jobs';
const QUEUE = 'actions-queue';

export default async function ({page, broker, check, until, capture, doubleClick}) {
  const post = async (path, form) => {
    const response = await page.request.post(`${broker.url}/api/${path}`, {form, headers: {'X-Dure-Console': '1'}});
    if (!response.ok()) throw new Error(await response.text());
  };
  const get = async (path, params) => (await page.request.get(`${broker.url}/api/${path}`, {params})).json();
  const dialog = page.locator('dialog');
  const button = (name) => page.getByRole('button', {name, exact: true}).last();
  const shows = (what, text) => until(what, () => page.getByText(text).first().isVisible());
  const go = (route) => page.goto(`${broker.url}/#/${route}`);
  const act = async (name) => {
    await page.locator('.menu summary').click();
    await button(name).click();
  };
  const recreate = async () => {
    await post('topic/delete', {topic: TOPIC, confirm: TOPIC});
    await post('topics', {topic: TOPIC, partitions: 1});
    await post('messages', {topic: TOPIC, value: 'of the new topic'});
  };
  const setting = async (name) => (await get('topic/settings', {topic: TOPIC})).settings.find((s) => s.name === name).formatted;
  /** Delays the matching requests of the page until the returned function is called. */
  const hold = async (pattern) => {
    let resolve;
    const promise = new Promise((done) => (resolve = done));
    await page.route(pattern, (route) => promise.then(() => route.fallback()));
    return resolve;
  };
  // A handler starts its request at once, so the count is final when the browser has dispatched a click.
  await page.addInitScript(() => {
    const send = window.fetch;
    window.posts = 0;
    window.fetch = (url, options) => {
      if (options.method === 'POST' && !url.endsWith('/producer')) window.posts++;
      return send(url, options);
    };
  });
  const sent = async (what, n) => check(what, await page.evaluate('[posts, posts = 0][0]') === n);

  await post('topics', {topic: JOBS, partitions: 1});
  for (const value of ['a', 'b', 'c']) await post('messages', {topic: JOBS, value});
  const queue = broker.dure(['queue', 'create', QUEUE, '--topic', JOBS, '--dead-letter-topic', 'dlq.actions']);
  queue.catch(() => {}); // reported where it is awaited

  // Create a topic
  await go('topics');
  await button('Create a topic').click();
  await dialog.getByLabel('Name').fill(` ${TOPIC} `);
  await dialog.getByLabel('Partitions').fill('1');
  await dialog.getByLabel('Retention').fill('7');
  check('a retention needs a unit', await dialog.locator('input:invalid').getAttribute('name') === 'retention');
  await dialog.getByLabel('Retention').fill('36h');
  check('the command has the retention', (await dialog.locator('code').textContent()).endsWith(`create ${TOPIC} --partitions 1 -c retention.ms=36h`));
  await capture('create');
  await doubleClick(button('Create a topic'), () => dialog.waitFor({state: 'detached'}));
  check('the second click does not reach what the dialog covered', page.url().endsWith('#/topics') && await dialog.count() === 0);
  check('the topic has the trimmed name and the retention', await setting('retention.ms') === '36h');
  await sent('it is created once', 1);

  // Write
  await go('topics/' + TOPIC);
  await button('Write a record').click();
  const writer = page.locator('.record-writer');
  const write = writer.locator('button.main');
  const isIdle = () => until('the write has finished', () => write.isEnabled());
  await writer.locator('textarea').fill('of the old topic');
  await doubleClick(write, isIdle);
  await sent('a double click writes one record', 1);
  await writer.locator('[name=key]').fill('k');
  await write.focus();
  await page.keyboard.down('Enter');
  await isIdle();
  await page.keyboard.press('Shift'); // excludes the rule for double clicks
  await page.keyboard.down('Enter');
  await page.keyboard.up('Enter');
  await sent('a held Enter writes one record', 1);
  const release = await hold('**/api/messages');
  await write.click();
  await writer.locator('[name=key]').fill('other');
  await write.press('Enter');
  release();
  await isIdle();
  await sent('a form is not submitted while its action runs', 1);
  await page.route('**/api/messages', (route) => route.abort(), {times: 1});
  await write.click();
  await shows('a lost response is not reported as a failure', 'may have taken effect');
  await sent('and the request is not repeated', 1);
  check('the topic has three records', (await get('topic/summary', {topic: TOPIC})).records === 3);

  // A recreated topic
  await act('Delete records');
  await dialog.getByLabel('Type the topic name').fill(TOPIC);
  await shows('the preview is that of the old topic', 'deleted: 3 of 3.');
  const notice = await hold('**/api/rights*');
  await recreate();
  await button('Delete records').click();
  await shows('an action does not reach a recreated topic', 'has been deleted or recreated');
  notice();
  await shows('the page notices the new topic', `${TOPIC} was deleted and created again`);
  await shows('its record is intact', 'of the new topic');
  check('the old rows and the dialog are gone', await page.getByText('of the old topic').count() + await page.locator('dialog[open]').count() === 0);
  await capture('recreated');

  // Changes by another administrator
  await go(`topics/${TOPIC}/settings`);
  await button('Edit retention.ms').click();
  await post('topic/settings', {topic: TOPIC, key: 'retention.ms', value: '30d'});
  await button('Save').click();
  await shows('a setting that has changed meanwhile is not saved', 'the data has changed since it was shown');
  check('the other change holds', await setting('retention.ms') === '30d');
  await go(`topics/${TOPIC}/partitions`);
  await button('Move').click();
  await page.route('**/api/topic?*', async (route) => {
    const json = await get('topic', {topic: TOPIC});
    json.partitions[0].replicas.push(2);
    await route.fulfill({json});
  });
  await button('Move').click();
  await shows('nor are replicas that have changed meanwhile', 'the data has changed since it was shown');

  // Dialogs
  await page.goBack();
  await until('Back closes a dialog', async () => await dialog.count() === 0);
  await go('brokers/1');
  await page.locator('#drain').focus();
  await page.evaluate('posts = 0');
  await page.keyboard.down('Enter');
  await dialog.locator('button.main, button.danger').focus();
  await page.keyboard.down('Enter');
  await page.keyboard.up('Enter');
  await sent('the Enter that opens a dialog does not confirm it', 0);
  await page.goBack();
  await until('Back closes the dialog of Drain', async () => await dialog.count() === 0);
  await go('topics');
  await page.locator('#language').selectOption('ko');
  await button('토픽 생성').click();
  await dialog.locator('[name=topic]').fill(TOPIC);
  await dialog.locator('button.main').click();
  await shows('an error has a Korean sentence and the text of the broker', /같은 이름의 토픽이 이미 있습니다\. \(.*already exists/);
  await capture('error-ko');
  const answer = await hold('**/api/topics');
  await dialog.locator('[name=partitions]').fill('2');
  await dialog.locator('button.main').click();
  await page.keyboard.press('Escape');
  answer();
  await until('a failure after the dialog has closed is shown on the page', () => page.locator('#warning', {hasText: 'already exists'}).isVisible());
  await page.locator('#language').selectOption('en');

  // The router
  await page.locator('#skip').press('Enter');
  check('the skip link stays on the page', page.url().endsWith('#/topics') && await page.locator('main:focus h1').textContent() === 'Topics');
  for (const [route, title] of [['topics/100%', '100%'], ['constructor', 'Overview'], [`topics/${TOPIC}/constructor`, TOPIC], ['%E0%A4', 'Overview']]) {
    await go(route);
    await until(`#/${route} shows ${title}`, async () => (await page.title()).startsWith(title === 'Overview' ? title : `Topics · ${title}`) && await page.locator('main .card:visible').count() > 0);
  }
  await go('audit');
  await page.getByLabel('Resource').fill(TOPIC);
  await page.getByLabel('Before').fill('2099-01-02T03:04');
  await button('Search').click();
  await page.waitForURL(/until=/);
  await page.locator('#to-groups').click();
  await page.getByRole('heading', {name: 'Groups'}).waitFor();
  await page.goBack();
  await shows('Back restores the filters of the audit log', `audit --resource ${TOPIC} --until`);
  check('and shows them', await page.getByLabel('Before').inputValue() === '2099-01-02T03:04' && await page.getByLabel('Resource').inputValue() === TOPIC);
  for (const route of ['topics?deleted&', 'security/users?', 'clients/metrics?']) {
    await go(route + `filter=${route}`.replace('&', ''));
    await until(`${route} takes its filter from the URL`, async () => await page.getByLabel('Filter').inputValue() === route.replace('&', ''));
    await page.getByLabel('Filter').fill('typed');
    await page.waitForURL(/filter=typed/);
  }

  // Redrive
  await queue;
  for (const offset of [0, 1, 2]) await post('group/remedy', {group: QUEUE, topic: JOBS, partition: 0, offset, remedy: 'reject'});
  await until('the dead letters are written', async () => (await get('topic/summary', {topic: 'dlq.actions'})).records === 3);
  await page.evaluate('posts = 0');
  await go('groups/' + QUEUE);
  const redrive = page.locator('#dead').getByRole('button', {name: 'Redrive', exact: true});
  await until('three dead letters are listed', async () => await redrive.count() === 3);
  await redrive.first().hover();
  const point = await redrive.first().boundingBox();
  await doubleClick(redrive.first(), async () => {
    await page.mouse.move(0, 0); // as after a tap, because the rows stay in place under a mouse
    await until('the first click redrives a record', async () => await redrive.count() === 2 && await page.locator('#dead .command').isVisible());
    await until('another row is under the pointer', () => redrive.first().evaluate((next, {x, y, width, height}) => {
      const main = document.getElementById('main');
      main.style.translate = '';
      const at = next.getBoundingClientRect();
      main.style.translate = `${x - at.x}px ${y - at.y}px`;
      return document.elementFromPoint(x + width / 2, y + height / 2) === next;
    }, point));
  });
  await sent('a double click redrives one record', 1);
}
