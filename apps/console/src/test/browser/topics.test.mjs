// The topic list, the actions on a topic, the map and the reassignments view.

export default async function ({page, broker, check, until, capture}) {
  const post = async (path, form) => {
    const response = await page.request.post(`${broker.url}/api/${path}`, {form, headers: {'X-Dure-Console': '1'}});
    if (!response.ok()) throw new Error(await response.text());
  };
  const dialog = page.locator('dialog');
  const click = (name) => page.getByRole('button', {name, exact: true}).last().click();
  const act = async (name) => {
    await page.locator('.menu summary').click();
    await click(name);
  };
  const shows = (what, text) => until(what, () => page.getByText(text).first().isVisible());
  const showsCommand = async (line) => check('the dialog shows ' + line, (await dialog.locator('.command code').textContent()).endsWith('dure ' + line));
  const column = async (label) => String(await page.locator(`td[data-label="${label}"]`).allTextContents());
  const submit = async (name) => {
    await dialog.getByRole('button', {name, exact: true}).click();
    await dialog.waitFor({state: 'detached'});
  };

  const status = broker.dure(['status']);
  await post('topics', {topic: 'topics-b', partitions: 2});
  for (let i = 0; i < 10; i++) await post('messages', {topic: 'topics-b', partition: i % 2, value: 'record ' + i});

  await page.goto(broker.url + '/#/topics');
  await page.getByLabel('Filter').fill('topics-');
  await click('Create a topic');
  await dialog.getByLabel('Name').fill('topics-a');
  await dialog.getByLabel('Partitions').fill('1');
  await dialog.getByLabel('Cleanup policy').selectOption('compact');
  await showsCommand('topic create topics-a --partitions 1 -c cleanup.policy=compact');
  await submit('Create a topic');
  await click('Records');
  await until('the list is sorted by records', async () => /^10,[0–]$/.test(await column('Records')));
  check('the list shows sizes', /^\d+ B,/.test(await column('Size')));
  await capture('list');
  check('the cluster ID is the one that status prints', (await status).includes('cluster ' + await page.locator('#cluster').textContent()));
  await page.getByRole('link', {name: 'topics-b'}).click();
  await page.locator('.tabs a').first().waitFor();
  await page.goBack();
  await until('Back restores the filter and the order', async () => /^10,[0–]$/.test(await column('Records')) && await page.getByLabel('Filter').inputValue() === 'topics-');

  await page.goto(broker.url + '/#/topics/topics-b/settings');
  const overrides = page.locator('.settings section').first();
  await click('Edit retention.ms');
  check('a duration is shown with its unit', await dialog.getByLabel('Value').inputValue() === '7d');
  await dialog.getByLabel('Value').fill('-5');
  await click('Save');
  await shows('an invalid value is rejected', /must be at least -1/);
  await dialog.getByLabel('Value').fill('7');
  await shows('a short retention shows its effect', 'delete up to about 10 of 10 records');
  await click('Save');
  check('the loss of records must be confirmed', await dialog.locator('input[type=checkbox]:invalid').count() === 1);
  await capture('loss');
  await dialog.getByLabel('Value').fill('36h');
  await shows('a harmless retention needs no confirmation', 'deletes no existing records');
  await showsCommand('config set topic topics-b retention.ms=36h');
  await capture('edit');
  await submit('Save');
  await until('an override is listed first, with its meaning and default', async () => /retention.ms\s+The maximum time.*\s36h\s+7d/s.test(await overrides.innerText()));
  check('the focus stays on the setting', await page.locator(':focus').getAttribute('aria-label') === 'Edit retention.ms');
  await shows('the summary shows the new retention', 'retention 36h');
  check('settings without effect are listed separately', await page.locator('details code', {hasText: 'flush.ms'}).count() === 1 && await page.locator('section code', {hasText: 'flush.ms'}).count() === 0);
  await capture('settings');
  await click('Edit retention.ms');
  await dialog.getByLabel('Use the default (7d)').check();
  await showsCommand('config unset topic topics-b retention.ms');
  await submit('Save');
  await shows('the override is removed', 'All settings use the cluster defaults.');

  await page.locator('.tabs').getByRole('link', {name: 'Partitions'}).click();
  await until('the partitions are listed', async () => await column('End offset') === '5,5');
  await act('Delete records');
  await shows('the preview counts all records', 'deleted: 10 of 10.');
  await dialog.getByLabel('Records to delete').selectOption('time');
  await shows('no record is older than an hour', 'deleted: 0 of 10.');
  await dialog.getByLabel('Records to delete').selectOption('offset');
  await dialog.locator('[name=offset]').fill('6');
  await shows('an offset beyond the end is rejected', /offset 6 is out of range/);
  check('the dialog cannot be submitted without a preview', await dialog.getByRole('button', {name: 'Delete records'}).isDisabled());
  await dialog.locator('[name=offset]').fill('3');
  await dialog.getByLabel('Partition').fill('1');
  await shows('the preview follows the form', 'deleted: 3 of 5.');
  await showsCommand('topic truncate topics-b --partition 1 --to 3 --yes');
  await dialog.getByLabel('Type the topic name').fill('topics-b');
  await capture('truncate');
  await submit('Delete records');
  await until('records are deleted up to the offset', async () => await column('Start offset') === '0,3');

  await act('Add partitions');
  await showsCommand('topic add-partitions topics-b --to 3');
  await submit('Add partitions');
  await until('a partition is added', async () => await column('End offset') === '5,5,0');
  await capture('partitions');

  await click('Move');
  await dialog.getByLabel('Brokers').fill('1, 7');
  await showsCommand('topic reassign topics-b --partition 2 --to 1,7');
  await click('Move');
  await until('an unknown broker is rejected', async () => /7/.test(String(await dialog.getByRole('alert').allTextContents())));
  await dialog.getByLabel('Brokers').fill('1');
  await submit('Move');
  await shows('a valid assignment is accepted', 'Requested the reassignment of topics-b-2.');

  await page.locator('.tabs').getByRole('link', {name: 'Records'}).click();
  await shows('the remaining records are shown', 'record 9');
  await act('Delete records');
  await dialog.getByLabel('Type the topic name').fill('topics-b');
  await submit('Delete records');
  await shows('all records are deleted', /All records in this topic have been deleted/);

  await page.goto(broker.url + '/#/map?filter=topics-');
  await until('the map has a tile for each partition', async () => await page.locator('.broker .tile.leader').count() === 4);
  await capture('map');
  await page.getByLabel('Filter').fill('topics-a');
  await until('the map is filtered', async () => await page.locator('.broker .tile').count() === 1);
  await page.locator('.broker .tile').click();
  await act('Delete records');
  await dialog.getByRole('button', {name: 'Cancel'}).click();
  await act('Delete topic');
  await showsCommand('topic delete topics-a');
  await dialog.getByLabel('Type the topic name').fill('topics-a');
  await submit('Delete topic');
  await until('the topic is deleted', async () => await page.getByRole('link', {name: 'topics-b'}).isVisible() && await page.getByRole('link', {name: 'topics-a'}).count() === 0);
  await page.locator('#to-moves').click();
  await shows('the reassignments view is empty', 'No reassignments in progress.');

  await page.goto(broker.url + '/#/topics/topics-b/settings');
  await page.locator('#language').selectOption('ko');
  await shows('settings are described in Korean', '레코드를 삭제하기 전까지');
  const {settings} = await (await page.request.get(broker.url + '/api/topic/settings?topic=topics-b')).json();
  const korean = await page.evaluate('import("./views/topic-settings-ko.js").then((texts) => texts.KOREAN_DESCRIPTIONS)');
  const outdated = settings.filter(({name, hasEffect}) => !korean[name] || /효과가 없습니다|지원하지 않/.test(korean[name]) === hasEffect);
  check('each setting has a Korean description that agrees on its effect ' + outdated.map(({name}) => name), outdated.length === 0);
  await capture('settings-ko');
  await page.setViewportSize({width: 360, height: 740});
  check('the navigation is not cut on a phone', await page.locator('#nav, .tabs').evaluateAll((bars) => bars.every((bar) => bar.scrollWidth <= bar.clientWidth)));
  const tops = await page.locator('#nav > :visible').evaluateAll((items) => items.map((item) => item.offsetTop));
  check('the navigation has one line on a phone', new Set(tops).size === 1);
  await page.locator('#more-views').click();
  await capture('navigation-ko');
  await page.locator('#to-brokers').click();
  await until('the button names a view that is folded away', async () => await page.locator('#more-views[aria-expanded=false]').textContent() === '브로커');
  check('shortcuts are not shown as numbers', await page.locator('#to-groups').textContent() === '그룹');
  await page.keyboard.press(await page.locator('#to-groups').getAttribute('aria-keyshortcuts'));
  await page.locator('#to-groups[aria-current]').waitFor();
}
