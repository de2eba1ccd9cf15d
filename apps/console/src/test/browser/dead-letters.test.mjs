// The dead letters of a queue are those of `queue dead`, and its actions affect the records that the user has seen.

const TOPIC = 'letters-jobs';
const GROUP = 'letters';

export default async function ({page, broker, background, check, until, capture}) {
  async function post(path, form) {
    const response = await page.request.post(`${broker.url}/api/${path}`, {form, headers: {'X-Dure-Console': '1'}});
    if (!response.ok()) throw new Error(await response.text());
  }
  const hasFailed = (n) => until(`${n} dead letters are written`, async () =>
    (await (await page.request.get(`${broker.url}/api/records?topic=dlq.letters&limit=1`)).json()).stored === n);
  const redrive = (offset) => post('group/redrive', {group: GROUP, topic: TOPIC, partition: 0, offset});
  const rows = page.locator('#dead tbody tr');
  const offsets = async () => (await rows.allInnerTexts()).map((text) => Number(/offset (\d+)/.exec(text)[1]));

  await post('topics', {topic: TOPIC, partitions: 1});
  await Promise.all([
    broker.dure(['produce', TOPIC, '-H', 'trace=1', '-H', 'type=job'], 'job\n'.repeat(200)),
    broker.dure(['queue', 'create', GROUP, '--topic', TOPIC, '--dead-letter-topic', 'dlq.letters']),
  ]);
  const worker = background(['consume', TOPIC, '--queue', GROUP, '--exec', 'exit 65', '-b', broker.address]);
  await hasFailed(200);
  await redrive(5);
  await hasFailed(201);
  await new Promise((exited) => worker.once('exit', exited).kill());
  for (let first = 33; first < 200; first += 8) await Promise.all(Array.from({length: Math.min(8, 200 - first)}, (_, i) => redrive(first + i)));

  await page.goto(`${broker.url}/#/groups/${GROUP}`);
  await until('dead letters are found behind many redriven ones', async () => await rows.count() === 20);
  await page.locator('#older-letters').click();
  await until('Older lists the others', async () => await page.locator('#older-letters').count() === 0 && await rows.count() > 20);
  const listed = await offsets();
  check('a record that has failed twice is listed once, with its last failure', listed[0] === 5 && String(listed.toSorted((a, b) => a - b)) === String([...Array(33).keys()]));

  const button = rows.nth(3).getByRole('button');
  await button.hover();
  const places = () => rows.evaluateAll((all) => all.map((row) => row.cells[0].innerText + Math.round(row.getBoundingClientRect().top)).join());
  const before = await places();
  const searched = page.waitForResponse(/group\/letters.*at=/);
  await button.click();
  await searched;
  await until('the numbers follow a redrive', async () => /Dead\s+32\s/.test(await page.locator('#lag').innerText()));
  check('no row moves under the pointer', await places() === before && await button.isDisabled());
  await page.mouse.move(0, 0);
  await until('the redriven record then leaves the list', async () => String(await offsets()) === String(listed.toSpliced(3, 1)));
  await capture('redriven');

  await page.locator('#pending').getByRole('button', {name: 'Skip'}).first().click();
  const [, offset] = /offset (\d+)/.exec(await page.locator('dialog').innerText());
  await page.locator('dialog [name=confirm]').fill(offset);
  await post('topic/delete', {topic: TOPIC, confirm: TOPIC});
  await post('topics', {topic: TOPIC, partitions: 1});
  await page.keyboard.press('Enter');
  await until('Skip stops if the topic is another one', async () => /recreated/.test(await page.locator('dialog').innerText()));
  await page.keyboard.press('Escape');
  await page.locator('#language').selectOption('ko');
  await until('a dead letter does not link to a record of the other topic', async () => await rows.first().getByText('원본 삭제됨').isVisible() && await rows.first().getByRole('link').count() === 1);
  await page.locator('#dead h2').scrollIntoViewIfNeeded();
  await capture('replaced-ko');
}
