// Shows a mirror of the shared broker on a second broker, and the states that a healthy mirror does not reach.

export default async function ({page, broker: source, startBroker, check, until, capture}) {
  const starting = startBroker('mirrors');
  await page.goto(source.url + '/#/mirrors');
  await page.getByText('This cluster has no mirrors.').waitFor();
  check('the view is not offered without mirrors', await page.locator('#to-mirrors').count() === 0);
  await page.evaluate(() => import('/net.js').then((net) => net.post('topics', {topic: 'mirrored-orders', partitions: 2})));

  const broker = await starting;
  await Promise.all([broker.dure(['mirror', 'create', 'old', '--from', source.address, '--topics', 'mirrored-.*']), page.goto(broker.url + '/#/topics')]);
  await page.locator('tr', {hasText: 'mirrored-orders'}).getByText('read-only').waitFor();
  await page.getByRole('link', {name: 'mirrored-orders'}).click();
  await page.locator('#mirrored').getByRole('link', {name: 'old'}).waitFor();
  check('a mirrored topic offers no changes', await page.locator('.record-writer:visible, button.danger:visible').count() === 0);
  await capture('topic');

  const read = () => page.evaluate(() => import('/net.js').then((net) => net.get('mirror', {mirror: 'old'})));
  await until('the mirror catches up', async () => (await read()).state === 'IN_SYNC');
  await page.locator('#to-mirrors').click();
  await page.locator('tr', {hasText: source.address}).getByText('in sync').waitFor();
  await capture('list');
  await page.getByRole('link', {name: 'old', exact: true}).click();
  const rows = page.locator('#mirror-partitions tbody tr');
  await until('both partitions are in sync', async () => await rows.filter({hasText: 'in sync'}).count() === 2);
  await capture('healthy');

  const real = await read();
  const markup = 'The source said <img src=x> and ends at offset 40.';
  const unknown = {lag: undefined, percent: undefined, behindMs: 420_000, contactAgeMs: 420_000};
  await page.route('**/api/mirror?*', (route) => route.fulfill({json: {
    ...real, ...unknown, state: 'STOPPED',
    rows: [{...real.rows[0], ...unknown, state: 'STOPPED', reason: markup}, {...real.rows[1], ...unknown, state: 'WAITING', reason: 'Connection refused.'}],
    findings: [{code: 'MIRROR_STOPPED', severity: 'HIGH', en: {what: 'Mirror old has stopped copying 1 partition.', remedy: markup}}],
    sync: {...real.sync, blockers: ['Group billing has members.'], problems: ['Topic audit already exists.'], grown: [{topic: 'jobs', partition: 0, end: 5, sourceEnd: 9}]},
    abortedTotal: 1, aborted: [{topic: 'jobs', partition: 0, producerId: '9007199254740993', firstOffset: 3}],
  }}));
  await page.getByRole('searchbox').fill('orders');
  await rows.getByText(markup).waitFor();
  check('an unknown lag is not shown as 0', await rows.getByText('unknown').count() === 2 && await page.locator('#lag').getByText('unknown').count() === 1);
  const text = await page.locator('#mirror').textContent();
  check('blockers, problems and aborted transactions are listed', ['Group billing', 'Topic audit', '9007199254740993'].every((part) => text.includes(part)));
  await capture('troubled');
}
