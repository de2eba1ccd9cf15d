// The records view lists records in one order, and its actions write exactly what the user has chosen, once.

export default async function (context) {
  const {page, broker, until} = context;
  const get = async (path) => (await page.request.get(`${broker.url}/api/${path}`)).json();
  async function post(path, form) {
    const response = await page.request.post(`${broker.url}/api/${path}`, {form, headers: {'X-Dure-Console': '1'}});
    if (!response.ok()) throw new Error(await response.text());
  }
  const test = {...context, post,
    async create(topic, partitions, ...values) {
      await post('topics', {topic, partitions});
      await until(`${topic} has leaders`, async () => (await get('records?topic=' + topic)).rest === '');
      for (const value of values) await post('messages', {topic, partition: 0, value});
    },
    values: async (topic) => (await get(`records?from=earliest&topic=${topic}`)).records.map(({value}) => Buffer.from(value, 'base64').toString()),
    open: (route) => page.goto(`${broker.url}/#/topics/${route}`),
    ids: () => page.locator('.records:visible tbody tr').evaluateAll((all) => all.map((row) => row.dataset.key)),
    sees: (what, text) => until(what, () => page.getByText(text).first().isVisible()),
    // A key between two clicks tells the page that they are not a double click.
    async press(name) {
      await page.keyboard.press('Shift');
      await page.getByRole('button', {name, exact: true}).last().click();
    }};
  for (const part of [order, liveSearch, recreation, lostResponses, editing]) await part(test);
}

async function order({page, broker, create, open, ids, sees, check, until, capture}) {
  await create('safe-order', 3);
  const now = Date.now();
  const lines = Array.from({length: 400}, (_, i) => JSON.stringify({partition: i % 3, value: 'v' + i, timestamp: now - (i < 300 ? 1000 : 86_400_000) + i}));
  await broker.dure(['produce', 'safe-order', '--input', 'json', '--keep-partitions', '--keep-timestamps'], lines.join('\n'));
  await open('safe-order');
  let before = [];
  for (let rows = 50; rows <= 400; rows += 50) {
    if (rows > 50) await page.locator('#more').click();
    await until(`${rows} records are listed`, async () => (await ids()).length === rows && await page.locator('#more').count() === (rows < 400 ? 1 : 0));
    const listed = await ids();
    check('Older only adds rows', before.every((id, i) => listed[i] === id));
    before = listed;
  }
  check('each partition is listed by offset', [0, 1, 2].every((partition) => before.filter((id) => id.startsWith(partition + ':')).reverse().every((id, i) => id === `${partition}:${i}`)));
  await sees('the page states the order', 'Each partition is listed by offset');
  await page.evaluate('scrollTo(0, 0)');
  await capture('order');
}

async function liveSearch({page, post, create, open, ids, sees, until}) {
  await create('safe-live', 1);
  for (const key of ['sought', 'other']) await post('messages', {topic: 'safe-live', key, value: 'v'});
  // As on a slow broker, the first response to a search does not reach the oldest offset of its range.
  let resume;
  const resumed = new Promise((done) => resume = done);
  await page.route('**/api/records?*', async (route) => {
    const [, from = '0', to = ''] = new URL(route.request().url()).searchParams.get('at')?.split(':') ?? [];
    if (to && from === '0') await resumed;
    const answer = await (await route.fetch()).json();
    const size = answer.looked + answer.left;
    const slow = !to && size > 1 && {records: [], looked: 1, left: size - 1, rest: `0:${from}:${answer.endOffset - 1}:-1`};
    await route.fulfill({json: {...answer, ...slow}});
  });
  await open('safe-live?key=sought&live=true');
  await sees('the search has begun', 'Searched 1 of 2');
  await post('messages', {topic: 'safe-live', key: 'sought', value: 'new'});
  await until('Live adds a record while the search runs', async () => String(await ids()) === '0:2');
  resume();
  await sees('the search continues to the end with Live on', 'Searched 3 of 3 records, 2 found.');
  await page.getByRole('button', {name: 'Pause'}).click();
  for (const key of ['sought', 'other']) await post('messages', {topic: 'safe-live', key, value: 'v'});
  await page.getByRole('button', {name: 'Live'}).click();
  await until('Live searches all new records', async () => String(await ids()) === '0:3,0:2,0:0');
  await page.unroute('**/api/records?*');
}

async function recreation({page, post, create, values, open, ids, sees, press, check, until, dismiss}) {
  const bad = JSON.stringify({s: 'bad', pad: 'x'.repeat(2000)});
  async function recreate(...records) {
    await post('topic/delete', {topic: 'safe-old', confirm: 'safe-old'});
    await create('safe-old', 1, ...records);
  }
  await create('safe-old', 1, bad, bad);
  await create('safe-target', 1);
  await open('safe-old?field=s%3Dbad');
  await page.getByRole('button', {name: 'Send all again'}).waitFor();
  await sees('the results are listed', '2 found');
  // The page must not depend on noticing the new topic in time.
  const rights = await (await page.request.get(new URL('/api/rights?topic=safe-old', page.url()).href)).json();
  await page.route('**/api/rights?*', (route) => route.fulfill({json: rights}));
  await recreate(bad.replace('bad', 'good'), '{"s":"good"}');
  const stops = (what) => until(what, async () => /recreated/.test(await page.locator('dialog').last().innerText()));

  await press('Send all again');
  await page.getByLabel('Target topic').fill('safe-target');
  await press('Send all again');
  await stops('Send all again stops if the topic is another one');
  check('nothing is sent', (await values('safe-target')).length === 0);
  await dismiss();
  await press('Export');
  await press('Export');
  await stops('so does Export');
  await dismiss();
  await page.locator('[data-key="0:0"] a').click();
  await stops('a row does not open a record of the other topic');
  await dismiss();

  await open('safe-old?live=true');
  await until('Live lists the topic', async () => (await ids()).length === 2);
  await recreate('only');
  await until('Live drops the rows of a deleted topic', async () => String(await ids()) === '0:0' && await page.getByText('only', {exact: true}).isVisible());
  await page.unroute('**/api/rights?*');
}

async function lostResponses({page, create, values, open, sees, press, check, capture}) {
  /** The broker handles the nth request, but its response does not arrive. */
  const lose = (path, n) => page.route('**/api/' + path, async (route) => {
    if (--n !== 0) return route.continue();
    await route.fetch();
    return route.abort();
  });
  await create('safe-five', 1, 'v1', 'v2', 'v3', 'v4', 'v5');
  await create('safe-copies', 7);
  await open('safe-five?find=v');
  await lose('record/resend', 3);
  await page.getByRole('button', {name: 'Send all again'}).waitFor();
  await sees('the results are listed', '5 found');
  const firstRow = () => page.locator('.records tbody tr').first().boundingBox();
  const {y: top} = await firstRow();
  await press('Send all again');
  await page.getByLabel('Target topic').fill('safe-copies');
  await press('Send all again');
  await sees('a lost response is reported', 'Sent 2 of 5 to safe-copies. The next one may also have been written.');
  check('its status line moves no rows', (await firstRow()).y === top);
  await capture('lost');
  await press('Send the rest');
  await page.locator('dialog').waitFor({state: 'detached'});
  check('Send the rest writes each record once', String((await values('safe-copies')).sort()) === 'v1,v2,v3,v4,v5');

  await lose('messages', 1);
  await press('Write a record');
  await page.locator('.record-writer textarea').fill('w');
  await press('Write');
  await sees('Write explains a lost response', 'it is not written twice');
  await press('Write');
  await sees('a repetition returns the first position', /partition 0.*offset 5/);
  await press('Write');
  await sees('a further write is a new record', /partition 0.*offset 6/);
  await page.locator('.record-writer textarea').fill('{"a": 1,}');
  await press('Write');
  await sees('Write asks before it writes broken JSON', 'Value: nothing was written');
  check('only the chosen records are written', String(await values('safe-five')) === 'v1,v2,v3,v4,v5,w,w');
}

async function editing({page, create, values, open, sees, press, check, capture, dismiss}) {
  const json = '\ufeff{\r\n  "n": 1\r\n}\r\n';
  await create('safe-edit', 1, json, 'a\r\nb\nc');
  await open('safe-edit?open=0:0');
  await page.locator('dialog .json').waitFor();
  await press('Send again');
  const area = page.locator('dialog textarea').last();
  const edit = async (from, to) => area.fill((await area.inputValue()).replace(from, to));
  await edit('1', '2');
  await press('Send again');
  await sees('JSON with Windows line ends can be corrected', 'Written to safe-edit, partition 0, offset 2.');
  check('it keeps its line ends and its byte order mark', (await values('safe-edit'))[2] === json.replace('1', '2'));
  await dismiss();

  await page.locator('#language').selectOption('ko');
  await page.locator('[data-key="0:0"] a').click();
  await press('다시 보내기');
  await edit('1', '3,');
  await press('다시 보내기');
  await sees('JSON that the edit has broken is not sent', '올바른 JSON이 아니어서 기록하지 않았습니다');
  await capture('broken-ko');
  await page.getByLabel('올바른 JSON이 아니어도 기록').last().check();
  await press('다시 보내기');
  await sees('unless the user confirms it', '오프셋 3에 기록했습니다');
  await dismiss();

  await page.locator('#language').selectOption('en');
  await page.locator('[data-key="0:1"] a').click();
  await press('Send again');
  await sees('text whose line ends an edit would change is not called binary', 'editing would change its mixed line ends');
}
