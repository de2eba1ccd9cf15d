// The page of a team, and the previews of an owner's actions, on a broker with logins and ACLs.

import fs from 'node:fs';
import {logIn, secureBroker} from './logins.mjs';

export default async function ({page, startBroker, check, until, capture}) {
  const {broker, as} = await secureBroker(startBroker, 'team', ['web-ops', 'etl']);
  const shows = (what, text, within = page) => until(what, () => within.getByText(text).first().isVisible());
  const dialog = page.locator('dialog');

  await as('admin', 'team create web --storage 1GiB --consume 5MB');
  await as('admin', 'team add web web-ops --role owner');
  await as('web-ops', 'topic create web.clicks -p 1 -c description=<b>Clicks</b>');
  await as('web-ops', 'team share web etl --write web.clicks');
  await as('etl', 'produce web.clicks -m a');

  await logIn(page, broker.url + '/#/topics', 'web-ops');
  await shows('the topic list says that groups are hidden', 'Groups that you may not describe are hidden');
  await page.getByRole('button', {name: 'Create a topic'}).click();
  await page.keyboard.type('w');
  await shows('the preview names a missing permission', 'requires CREATE on topic w', dialog.locator('.preview'));
  check('a name that is being typed is not denied', !fs.readFileSync(broker.directory + '.log', 'utf8').includes('LITERAL:w '));
  await page.keyboard.press('Escape');
  await page.locator('#to-team').click();
  await shows('the page has the limits', /of 1\.0 GB/);
  await shows('the page lists the members', 'owner', page.locator('#team-members'));
  await shows('the page lists the shared topics', 'etl · ALLOW · write topic web.clicks');
  await capture('team');
  await page.getByRole('button', {name: 'Readers and writers of web.clicks'}).click();
  await shows('an owner sees the writer of another team', 'etl', dialog);
  await capture('clients');
  await dialog.getByRole('button', {name: 'Close'}).click();

  await page.getByRole('link', {name: 'web.clicks'}).click();
  await shows('the description of a topic stays text', '<b>Clicks</b>');
  await page.locator('.tabs').getByRole('link', {name: 'Groups'}).click();
  await shows('the groups of a topic are not called complete', 'Groups that you may not describe are hidden');
  await page.locator('.menu summary').click();
  await page.locator('.menu button').last().click();
  await shows('the deletion names its consequences', 'deletes about 1 record', dialog);
  await capture('delete');
  await page.keyboard.press('Escape');

  await as('admin', 'team alter web --storage 1');
  await page.locator('#to-team').click();
  await shows('the page names the limit that rejects writes', 'has reached its limit');
  await until('the header does not call a full team healthy', () => page.locator('#summary.bad').isVisible());
}
