// What the user has typed remains, and live mode counts the records that it does not list.

export default async function ({page, broker, check, until}) {
  const sees = (what, text) => until(what, () => page.getByText(text).first().isVisible());
  const write = (n, text) => broker.dure(['produce', 'drafts', ...Array.from({length: n}, () => ['-m', text]).flat()]);
  await broker.dure(['topic', 'create', 'drafts', '-p', '1']);
  await write(5, 'first');
  await page.goto(`${broker.url}/#/topics/drafts`);

  await page.getByRole('button', {name: 'Write a record'}).click();
  const form = page.locator('.record-writer');
  await form.locator('[name=key]').fill('k');
  await page.keyboard.press('Enter');
  await page.keyboard.type('unsent');
  await form.getByRole('button', {name: 'Add header'}).click();
  await page.keyboard.type('trace');
  await page.keyboard.press('Enter');
  await page.keyboard.type('7');
  await sees('Enter in the name of a header moves to its value', '-H trace=7');
  await page.goto(`${broker.url}/#/topics/drafts/schemas`);
  await sees('the schemas are shown', 'schema register drafts FILE');
  await page.goto(`${broker.url}/#/topics/drafts`);
  await sees('Enter in a field has written nothing', 'All 5 records');
  check('the draft has remained', await form.locator('[name=value]').inputValue() === 'unsent');
  const search = page.locator('.search-line input[type=search]');
  await search.fill('unsubmitted');
  for (const language of ['ko', 'en']) await page.locator('#language').selectOption(language);
  check('so has a search, in another language', await search.inputValue() === 'unsubmitted');
  await search.fill('');
  const asked = page.waitForEvent('dialog');
  await page.evaluate('setTimeout(() => location.reload())');
  await (await asked).dismiss();
  check('a reload can be canceled', await form.locator('[name=value]').inputValue() === 'unsent');

  await page.getByRole('button', {name: 'Live'}).click();
  await sees('live mode has begun', 'New records appear');
  await write(650, 'burst');
  await sees('a burst is skipped in part', 'were skipped');
  await page.getByRole('button', {name: 'Pause'}).click();
  await sees('the list does not claim to have all records', /\d+ of 655 records/);
  await page.getByRole('button', {name: 'Load the records again'}).click();
  await until('the gap can be closed', async () => await page.getByText('were skipped').count() === 0);

  await page.locator('.search-line input[type=search]').fill('first');
  await page.getByRole('button', {name: 'Live'}).click();
  await sees('live mode follows the typed search', '5 found');
}
