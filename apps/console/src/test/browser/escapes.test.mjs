// Control characters in names and records are shown and exported as escapes.

import fs from 'node:fs';

const TOPIC = 'escapes';
const NAME = 'abc\u202efdp.exe\u001b[1m\n\u0085\u2066';
const SHOWN = String.raw`abc\u202efdp.exe\u001b[1m\n\u0085\u2066`;
/** Joiners and right-to-left letters are not controls. */
const KEPT = '👩\u200d💻 שלום';

export default async function ({page, broker, check, until, dismiss, capture}) {
  const post = async (path, form) => {
    const response = await page.request.post(`${broker.url}/api/${path}`, {form, headers: {'X-Dure-Console': '1'}});
    if (!response.ok()) throw new Error(await response.text());
  };
  const dialog = page.locator('dialog[open]').last();
  const hasControls = (text) => /[\p{Bidi_Control}\u0085]/u.test(text) || text.includes('\u001b');
  const shows = async (what, locator, text) => {
    await until(what, async () => (await locator.allTextContents()).join().includes(text));
    check('the document has no control character', !hasControls(await page.content()));
  };

  await post('topics', {topic: TOPIC, partitions: 1});
  await post('messages', {topic: TOPIC, key: KEPT, value: '{\n  "file": "abc\u202efdp.exe"\n}'});
  await post('messages', {topic: TOPIC, key: NAME, value: NAME});
  await broker.dure(['group', 'reset', NAME, '--create', '--topic', TOPIC, '--to', '1']);

  await page.goto(`${broker.url}/#/topics/${TOPIC}`);
  await shows('a key is escaped', page.locator('td.key'), `${SHOWN},${KEPT}`);
  await shows('JSON is escaped, except for its white space', page.locator('td.what'), String.raw`{ "file": "abc\u202efdp.exe" }`);
  await capture('records');

  await page.getByRole('button', {name: 'Export', exact: true}).click();
  await page.getByLabel('Format').selectOption('csv');
  const saving = page.waitForEvent('download');
  await dialog.getByRole('button', {name: 'Export'}).click();
  const csv = fs.readFileSync(await (await saving).path(), 'utf8');
  const lines = SHOWN.replace('\\n', '\n');
  check('CSV has the exact values', csv.includes(`"${NAME}"`) && csv.includes(KEPT));

  await page.locator('td.key').first().click();
  await shows('a whole value keeps its lines', dialog.locator('pre'), lines);
  await capture('record');
  await dialog.getByRole('button', {name: 'Send again'}).click();
  check('an editor has the exact value', await dialog.locator('textarea').last().inputValue() === NAME);
  await until('its text is also shown with escapes', async () => (await dialog.textContent()).includes(lines));
  await capture('resend');
  await dismiss();

  // The dialog's event arrives after the address has changed, and must not navigate back.
  await dialog.evaluate((open, address) => {
    globalThis.location.hash = address;
    open.dispatchEvent(new Event('close'));
  }, `#/topics/${TOPIC}/groups`);
  await shows('a group is escaped', page.locator('.list a'), SHOWN);
  const saysOnce = async () => String((await page.locator('main').innerText()).match(/stopped|empty|none|no (active|members)/gi)) === 'no members';
  check('the list says once that the group has no members', await saysOnce());
  await capture('groups');
  await page.locator('.list a').click();
  await page.locator('#lags').waitFor();
  await shows('the title is escaped', page.locator('head title'), SHOWN);
  check('the page says once that the group has no members', await saysOnce());
  await capture('group');
  await page.getByRole('button', {name: 'Delete group'}).click();
  await dialog.getByLabel('Type the group ID').fill(SHOWN);
  await dialog.getByRole('button', {name: 'Delete group'}).click();
  await until('the name confirms a deletion as it is shown', async () => page.url().endsWith('#/groups'));
}
