// The group list, the lag of a group, and the actions on a group.

import {spawn} from 'node:child_process';

/** Requires quoting in a command, and must not be parsed as markup. */
const GROUP = 'groups <b>';

export default async function ({page, broker, check, until, capture}) {
  const post = async (path, form) => {
    const response = await page.request.post(`${broker.url}/api/${path}`, {form, headers: {'X-Dure-Console': '1'}});
    if (!response.ok()) throw new Error(await response.text());
  };
  const dialog = page.locator('dialog');
  const click = (name) => page.getByRole('button', {name, exact: true}).last().click();
  const shows = (what, text) => until(what, () => page.getByText(text).first().isVisible());
  const showsCommand = async (line) => check('the dialog shows ' + line, (await dialog.locator('.command code').textContent()).endsWith('dure ' + line));
  const column = async (label) => String(await page.locator(`#lags td[data-label="${label}"]`).allTextContents());
  const submit = async (name) => {
    await dialog.getByRole('button', {name, exact: true}).click();
    await dialog.waitFor({state: 'detached'});
  };

  await post('topics', {topic: 'groups-orders', partitions: 2});
  for (let i = 0; i < 10; i++) await post('messages', {topic: 'groups-orders', partition: i % 2, value: 'record ' + i});
  await broker.dure(['group', 'reset', GROUP, '--create', '--topic', 'groups-orders', '--partition', '0', '--to', '2']);

  await page.goto(broker.url + '/#/topics/groups-orders/groups');
  await until('a topic lists its group with lag and diagnosis', async () => /groups <b>\s+at least 3\s.*no members/s.test(await page.locator('main').innerText()));
  await page.locator('#to-groups').click();
  await page.getByLabel('Filter').fill('groups ');
  await click('Lag');
  await page.locator('[aria-sort=descending]').waitFor();
  check('the list has a trend', await page.locator('.list svg.trend').count() === 1);
  await capture('list');
  await page.getByRole('link', {name: GROUP}).click();

  await click('Reset offsets');
  await until('the preview shows old and new offsets', async () => /groups-orders-0\s+2\s+0\s+repeats 2\s+groups-orders-1\s+–\s+0/.test(await dialog.innerText()));
  await dialog.getByLabel('New position').selectOption('time');
  await dialog.locator('[name=time]').fill('2999-01-01T00:00');
  await shows('a time after the last record selects the end', 'Records skipped: at least 3.');
  check('a partition without an offset is not counted as exact', /Up to 5 records are also skipped.*groups-orders-1\s+–\s+5\s+skips up to 5/s.test(await dialog.innerText()));
  await dialog.getByLabel('New position').selectOption('latest');
  await showsCommand("group reset 'groups <b>' --topic groups-orders --to latest");
  await capture('reset');
  await post('group/reset', {group: GROUP, topic: 'groups-orders', partition: 0, to: 'offset:1'});
  await click('Reset offsets');
  await shows('a reset stops if the offsets have changed since its preview', 'Nothing was changed');
  await post('group/reset', {group: GROUP, topic: 'groups-orders', partition: 0, to: 'offset:2'});
  await page.keyboard.press('Shift');
  await submit('Reset offsets');
  await until('the offsets are reset', async () => await column('Committed offset') === '5,5');
  await capture('group');
  await page.locator('#lags').getByRole('link', {name: 'groups-orders-0'}).click();
  await shows('the records of a partition are opened', 'record 8');
  await page.goBack();
  await post('topic/truncate', {topic: 'groups-orders', partition: 0, to: 'offset:4', confirm: 'groups-orders'});
  await page.reload();
  await click('Undo');
  await showsCommand("group reset 'groups <b>' --topic groups-orders --partition 0 --to 2");
  await submit('Undo the reset');
  await until('Undo restores the previous offsets', async () => await column('Committed offset') === '2');
  check('deleted records are not lag', await column('Lag') === '1 (2 deleted unread)');
  check('partial figures are marked', /at least 1 \(2 deleted unread\)\s+Time lag\s+at least/.test(await page.locator('#lag').innerText()));
  await capture('deleted');

  await page.locator('#lags td[data-label="Committed offset"] a').focus();
  await post('group/reset', {group: GROUP, topic: 'groups-orders', partition: 0, to: 'earliest'});
  await until('the committed offset is refreshed', async () => await column('Committed offset') === '4');
  check('the focus stays on the committed offset', await page.locator('#lags a:focus').textContent() === '4');

  await page.locator('#to-audit').click();
  await page.getByLabel('Resource').fill(GROUP);
  await click('Search');
  await shows('the audit log is filtered', "dure audit --resource 'groups <b>'");
  check('the audit log shows the newest reset first', /console.*set the offsets of group groups <b>.*0=4/s.test(await page.locator('tbody tr').first().innerText()));
  await capture('audit');
  await page.goBack();

  const consumer = spawn(process.env.DURE, ['consume', 'groups-orders', '-g', GROUP, '-b', broker.address, '--timeout', '60000'], {stdio: 'ignore'});
  const exited = new Promise((done) => consumer.once('exit', done));
  try {
    await until('a partition is listed with its member', async () => /127\.0\.0\.1/.test(await column('Member')));
    await page.locator('#language').selectOption('ko');
    await click('오프셋 재설정');
    await shows('the preview warns about active members, in Korean', '그룹에 활성 멤버가 있습니다.');
    await capture('reset-ko');
    await click('취소');
    await capture('group-ko');
    await page.locator('#language').selectOption('en');
  } finally {
    consumer.kill();
    await exited;
  }

  await click('Delete group');
  await shows('the preview lists the offsets that are deleted', /Committed offsets: [12]\./);
  await showsCommand("group delete 'groups <b>'");
  await dialog.getByLabel('Type the group ID').fill(GROUP);
  await capture('delete');
  await submit('Delete group');
  await page.getByLabel('Filter').fill(GROUP);
  await shows('the group is deleted', 'No matching groups.');
}
