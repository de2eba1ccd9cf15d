// The Charts, Events, Clients and Health views. Data that takes days or several brokers to produce is supplied by the test.

const COLUMNS = ['t', 'records', 'inBytes', 'outBytes', 'requests', 'produceP50', 'produceP99', 'commitP50', 'commitP99', 'flushP99', 'refused', 'connections', 'heapMb', 'diskPercent'];
const MINUTE_MS = 60_000;
const END_MS = Date.UTC(2030, 0, 8, 12);

/** Returns a full series. A broker writes 100 records per second, except for 400 in the first sample of each series. */
function series(everyMs, spanMs) {
  const rows = Array.from({length: spanMs / everyMs}, (_, i) => {
    const wave = 2 + Math.sin(i / 9);
    return [END_MS - spanMs + (i + 1) * everyMs, i === 0 ? 400 : 100, 4e5 * wave, 9e5 * wave, 50 * wave, wave, 4 * wave, wave, 3 * wave, wave, 0, 12, 90 + i % 40, 35];
  });
  return {rows, everyMs, spanMs};
}

export default async function ({page, broker, check, until, capture}) {
  const shows = (what, locator) => until(what, () => locator.first().isVisible());
  const chart = page.getByRole('region', {name: 'Records written'});
  const plot = chart.locator('.plot');
  const readout = chart.locator('.readout');
  const selectedMs = () => readout.locator('time').evaluate((time) => new Date(time.textContent.replace(' ', 'T')).getTime());

  await page.goto(broker.url + '/#/events');
  const created = await page.request.post(broker.url + '/api/topics', {form: {topic: 'cluster-events', partitions: 3}, headers: {'X-Dure-Console': '1'}});
  check('a topic is created', created.ok());
  await shows('the creation is an event', page.getByText('Topic cluster-events was created with 3 partitions.'));
  await capture('events');

  await page.locator('#to-health').click();
  await shows('the health checks are listed', page.getByText('Checked: brokers'));
  await capture('health');

  await page.locator('#to-clients').click();
  await page.getByRole('link', {name: 'Reported metrics'}).click();
  await shows('the view explains how to collect client metrics', page.getByText('No client metrics yet.'));
  await page.getByRole('button', {name: 'Collect client metrics'}).click();
  await page.locator('dialog button.main').click();
  await page.locator('dialog').waitFor({state: 'detached'});
  const client = {client: 'billing-<b>1</b>', instance: 'i', software: 'apache-kafka-java 4.4.0', address: '10.0.0.7:40000', silentMs: 700, labels: {group_id: 'billing'}, figures: {fetchMs: 2.5, lag: 1200}};
  await page.route('**/api/clients?filter=bill', (route) => route.fulfill({json: {most: 200, nodes: [{node: 1, clients: [client]}]}}));
  await page.getByLabel('Filter').fill('bill');
  await shows('a client is listed with its lag', page.locator('tr', {hasText: client.client}).getByText('1,200'));
  await capture('clients');

  await page.locator('#to-charts').click();
  await shows('the samples of the broker are drawn', plot);

  // Broker 2 has no coarse samples yet.
  const recent = series(2000, 15 * MINUTE_MS);
  const nodes = [
    {node: 1, history: {columns: COLUMNS, ...recent, coarse: [series(MINUTE_MS, 360 * MINUTE_MS), series(10 * MINUTE_MS, 7 * 24 * 60 * MINUTE_MS)]}},
    {node: 2, history: {columns: COLUMNS, ...recent, coarse: []}},
  ];
  await page.route('**/api/numbers*', (route) => route.fulfill({json: {everyMs: 2000, nodes}}));
  await page.reload();
  await shows('the latest values of two brokers are summed', chart.getByRole('heading').getByText('200/s'));

  check('an axis has round values', String(await page.getByRole('region', {name: 'Bytes in and out'}).locator('text[text-anchor=end]').allTextContents()).startsWith('0 B/s,3.0 MB/s,6.0 MB/s'));

  const box = await plot.boundingBox();
  await page.mouse.move(box.x + 5, box.y + 50);
  check('the value under the pointer is shown', await readout.locator('b').textContent() === '800/s' && await selectedMs() === recent.rows[0][0]);
  check('all charts mark the same time', await page.locator('.chart .cursor').count() === await page.locator('.chart').count());
  await page.mouse.move(0, 0);
  check('the value disappears with the pointer', await readout.textContent() === '');

  await plot.press('Home');
  await plot.press('ArrowRight');
  check('the keyboard selects a sample', await selectedMs() === recent.rows[1][0] && await readout.locator('b').textContent() === '200/s');
  await plot.press('Escape');
  check('Escape clears the selection', await readout.textContent() === '');

  for (const [button, interval, rangeMs] of [['5 min', '2 s', 5 * MINUTE_MS], ['1 h', '1 min', 60 * MINUTE_MS], ['24 h', '10 min', 24 * 60 * MINUTE_MS]]) {
    await page.getByRole('button', {name: button, exact: true}).click();
    await page.getByRole('button', {name: button, exact: true, pressed: true}).waitFor();
    await plot.press('Home');
    check(`the range ${button} has a sample every ${interval}`, await selectedMs() === END_MS - rangeMs && await page.getByText(`Each sample covers ${interval}.`).isVisible());
  }
  await page.reload();
  await shows('a reload keeps the range', page.getByText('Each sample covers 10 min.'));

  const session = await page.context().newCDPSession(page);
  await session.send('Input.dispatchTouchEvent', {type: 'touchStart', touchPoints: [{x: box.x + 5, y: box.y + 50}]});
  await session.send('Input.dispatchTouchEvent', {type: 'touchEnd', touchPoints: []});
  await shows('a touch selects a sample', readout.locator('time'));
  await capture('charts');
  check('the selection remains after the finger is lifted', await selectedMs() === END_MS - 24 * 60 * MINUTE_MS);

  await page.locator('#language').selectOption('ko');
  await page.getByRole('button', {name: '1시간'}).click();
  await shows('the charts are shown in Korean', page.getByText('샘플 간격은 1분입니다.'));
  await page.locator('.plot').nth(1).press('PageUp');
  await capture('charts-ko');
}
