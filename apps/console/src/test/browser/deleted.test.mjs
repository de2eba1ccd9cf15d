// Restores and purges deleted topics.

export default async function ({page, broker, check, until, capture}) {
  await page.goto(broker.url + '/#/topics');
  const post = (path, values) => page.evaluate(
    ([where, form]) => import('/net.js').then((net) => net.post(where, form)), [path, values]);
  for (const topic of ['deleted-orders', 'deleted-junk']) {
    await post('topics', {topic});
    await post('topic/delete', {topic, confirm: topic});
  }
  await post('topics', {topic: 'deleted-orders'});

  await page.getByRole('link', {name: 'Deleted topics'}).click();
  await page.getByRole('heading', {name: 'Deleted topics'}).waitFor();
  await page.getByRole('searchbox').fill('deleted-');
  const rows = page.locator('tbody tr');
  await until('both deleted topics are listed', async () => await rows.count() === 2);
  await capture('list');

  const dialog = page.getByRole('dialog');
  await rows.filter({hasText: 'deleted-orders'}).getByRole('button', {name: 'Restore'}).click();
  await dialog.getByRole('button', {name: 'Restore'}).click();
  await until('a name that is in use is rejected', async () => (await dialog.getByRole('alert').textContent()).includes('already exists'));
  await dialog.getByLabel('Restore as').fill('deleted-again');
  check('the dialog shows the command', (await dialog.locator('code').textContent()).includes('topic restore deleted-orders --as deleted-again --id '));
  await capture('restore');
  await dialog.getByRole('button', {name: 'Restore'}).click();
  await page.getByRole('link', {name: 'deleted-again'}).waitFor();
  const restored = await page.evaluate(() => import('/net.js').then((net) => net.get('topic', {topic: 'deleted-again'})));
  check('the topic exists under its new name', restored.name === 'deleted-again');

  await rows.filter({hasText: 'deleted-junk'}).getByRole('button', {name: 'Purge'}).click();
  await dialog.getByRole('textbox').fill('deleted-orders');
  await dialog.getByRole('button', {name: 'Purge'}).click();
  await until('a wrong confirmation is rejected', async () => (await dialog.getByRole('alert').textContent()).includes('does not match'));
  await dialog.getByRole('textbox').fill('deleted-junk');
  await dialog.getByRole('button', {name: 'Purge'}).click();
  await until('no deleted topic is left', async () => await rows.count() === 0);
}
