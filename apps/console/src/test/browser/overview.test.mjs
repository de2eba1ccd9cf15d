// The Overview, Brokers and Map views, incidents, focus and contrast. Failures and large clusters are supplied by the test.
/* global document, getComputedStyle -- used by functions that run in the page */

const LONG_NAME = 'enrichment-KSTREAM-AGGREGATE-STATE-STORE-0000000017-' + 'KTABLE-FK-JOIN-SUBSCRIPTION-'.repeat(5) + 'changelog';

/** Runs in the page. Returns the texts whose contrast is below 4.5, including tiles of every kind and hue. */
function faintTexts() {
  const samples = document.querySelector('main').appendChild(document.createElement('div'));
  samples.className = 'broker';
  const kinds = ['leader', 'follower', 'behind', 'adding', 'removing', 'gone', 'orphan'].map((kind) => 'tile ' + kind);
  for (let hue = 0; hue < 360; hue += 15) {
    for (const className of [...kinds, 'warntext', 'goodtext', 'badtext', 'soft', 'tag', 'tag warn', 'tag bad', 'topicname']) {
      const sample = samples.appendChild(Object.assign(document.createElement('div'), {className}));
      sample.style.setProperty('--hue', hue);
      sample.appendChild(document.createElement('b')).textContent = `${className} ${hue}`;
    }
  }
  const canvas = document.createElement('canvas').getContext('2d', {willReadFrequently: true});
  const paint = (color) => {
    canvas.fillStyle = color;
    canvas.fillRect(0, 0, 1, 1);
  };
  const luminance = () => [...canvas.getImageData(0, 0, 1, 1).data.slice(0, 3)].map((byte) => byte / 255)
    .map((c) => c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4).reduce((sum, c, i) => sum + c * [0.2126, 0.7152, 0.0722][i], 0.05);
  const faint = [...document.querySelectorAll('body *')].filter((element) => {
    if (!element.checkVisibility() || ![...element.childNodes].some((node) => node.nodeType === 3)) return false;
    const styles = [];
    for (let at = element; at; at = at.parentElement) styles.unshift(getComputedStyle(at));
    styles.forEach((style) => paint(style.backgroundColor));
    const background = luminance();
    canvas.globalAlpha = styles.reduce((alpha, style) => alpha * style.opacity, 1);
    paint(styles.at(-1).color);
    canvas.globalAlpha = 1;
    return Math.max(luminance() / background, background / luminance()) < 4.5;
  }).map((element) => element.textContent);
  samples.remove();
  return faint;
}

/** The events of a controller's failure and return, with an unrelated problem in between. */
const EVENTS = [
  [0, 'COPY_BEHIND', {to: '1', count: '2'}],
  [1, 'CONTROLLER_MOVED', {from: '1', to: '2'}],
  [3, 'BROKER_AWAY', {broker: '1'}],
  [3, 'LEADER_DIED', {from: '1', to: '2', count: '20'}],
  [3, 'LEADER_DIED', {from: '1', to: '3', count: '20'}],
  [4, 'COPY_IN_STEP', {to: '3', count: '5'}],
  [5, 'COPY_BEHIND', {to: '2', count: '1'}],
  [6, 'COPY_IN_STEP', {to: '2', count: '1'}],
  [20, 'BROKER_BACK', {broker: '1'}],
  [90, 'COPY_IN_STEP', {to: '1', count: '2'}],
  [95, 'LEADER_HOME', {from: '2', to: '1', count: '40'}],
  [99, 'TOPIC_CREATED', {topic: 'one', count: '1'}],
].map(([seconds, kind, facts], i) => ({id: i + 1, at: Date.UTC(2030, 0) + 1000 * seconds, kind, facts: {partitions: 'a-0', ...facts}}));

/** The expected sizes of the incidents, newest first, and the events after broker 2 has joined. */
const ARRIVALS = [
  ['2', [5, 'MOVE_BEGUN', {from: '1', to: '2'}], [60, 'MOVE_DONE', {to: '2'}]],
  ['0', [180, 'MOVE_BEGUN', {from: '1', to: '2'}], [181, 'MOVE_DONE', {to: '2'}]],
  ['0', [30, 'MOVE_BEGUN', {from: '2, 1', to: '2'}], [31, 'MOVE_DONE', {to: '2'}]],
  ['1,0', [40, 'LEADER_MOVED', {from: '3', to: '2'}], [43, 'BROKER_AWAY', {broker: '3'}]],
  ['0,0', [10, 'BROKER_AWAY', {broker: '3'}], [50, 'LEADER_HOME', {from: '1', to: '2'}]],
  ['2,0', [5, 'BROKER_DRAINED', {broker: '3'}], [6, 'LEADER_HOME', {from: '3', to: '2'}], [40, 'LEADER_MOVED', {from: '3', to: '1'}]],
  ['2,0', [5, 'BROKER_DECOMMISSIONED', {broker: '3'}], [6, 'MOVE_BEGUN', {from: '3', to: '1'}], [30, 'MOVE_DONE', {to: '1'}]],
  ['0,1', [1, 'BROKER_JOINED', {broker: '3'}], [5, 'MOVE_BEGUN', {from: '1', to: '2'}]],
];

export default async function ({page, startBroker, check, until, capture}) {
  const broker = await startBroker('overview');
  const shows = (what, locator) => until(what, () => locator.first().isVisible());
  const dialog = page.locator('dialog');
  const post = (path, form) => page.request.post(`${broker.url}/api/${path}`, {form, headers: {'X-Dure-Console': '1'}});
  const isLegible = async (name) => {
    for (const colorScheme of ['dark', 'light']) {
      await page.emulateMedia({colorScheme, reducedMotion: 'reduce'});
      const faint = await page.evaluate(faintTexts);
      check(`${name} has a contrast of 4.5 in the ${colorScheme} theme ${faint}`, faint.length === 0);
    }
  };

  await page.route('**/api/findings', (route) => route.fulfill({status: 503, json: {error: 'unavailable'}}));
  await page.goto(broker.url);
  await shows('the first page shows the disk usage', page.locator('#disks').getByText('free'));
  check('a failed health check is not shown as healthy', await page.locator('#findings').innerText() === 'health not checked' && await page.locator('#summary').innerText() === 'health not checked');
  const finding = {code: 'X', severity: 'MEDIUM', en: {what: 'A group is stuck.', remedy: 'Restart it.'}};
  await page.route('**/api/findings', (route) => route.fulfill({json: {findings: [finding]}}));
  await page.route('**/api/pulse*', async (route) => {
    const response = await page.request.get(route.request().url()).catch(() => null);
    await route.fulfill({json: {...await response?.json(), events: EVENTS}}).catch(() => {});
  });
  await page.reload();
  await page.getByText('A group is stuck.').click();
  await shows('a problem unfolds to its remedy', page.getByText('Restart it.'));
  check('the header counts the problem', await page.locator('#summary').innerText() === '1 problem');
  const entries = (await page.locator('.events > li > div').allInnerTexts()).map((text) => text.trim().replace(/\s+/g, ' '));
  check('each incident is one entry: ' + entries, entries.join('|') === [
    'Topic one was created with 1 partition.',
    'Broker 1 is back online. 2 replicas caught up, 40 leaders changed',
    'The replica of a-0 on broker 2 is back in sync.',
    'The replica of a-0 on broker 2 is out of sync.',
    'Broker 1 went offline. 2 replicas fell out of sync, the controller moved, 40 leaders changed',
  ].join('|'));
  const folded = await page.evaluate(async (cases) => {
    const {incidents} = await import('/views/incidents.js');
    return cases.map((rows) => incidents(rows.map(([seconds, kind, facts], id) => ({id, at: 1000 * seconds, kind, facts})))
      .filter(({cause}) => cause).map(({details}) => details.length).join());
  }, ARRIVALS.map(([, ...rows]) => [[0, 'BROKER_JOINED', {broker: '2'}], ...rows]));
  check('an incident has only its own consequences: ' + folded.join('|'), folded.join('|') === ARRIVALS.map(([sizes]) => sizes).join('|'));
  await isLegible('the overview');
  await capture('first');
  await page.unrouteAll({behavior: 'ignoreErrors'});

  await page.locator('#broker-list a', {hasText: 'Broker 1'}).click();
  await shows('a broker has its version', page.locator('.facts').getByText(/^\d+\.\d+\.\d+$/));
  await shows('a broker has its startup settings', page.locator('tr', {hasText: 'log.dirs'}).getByText(broker.directory));
  await page.locator('#decommission').click();
  check('the dialog shows the command', await dialog.locator('.command code').textContent() === './dure broker decommission 1 --no-wait');
  await dialog.locator('[name=confirm]').fill('1');
  await page.keyboard.press('Enter');
  await shows('the last broker cannot be decommissioned', dialog.getByText('no other broker is available'));
  await page.keyboard.press('Escape');
  await post('topics', {topic: 'single', partitions: 1});
  await shows('the broker leads the new partition', page.locator('.facts > div', {hasText: /^Leaders1$/}));
  const change = async (action, next) => {
    await dialog.locator('button.main').click();
    await until(`after ${action}, the focus is on ${next}`, () => page.evaluate((id) => document.activeElement.id === id, next));
  };
  await page.locator('#drain').click();
  await shows('a drain warns of a partition with one replica', dialog.getByText('remains the leader of single-0'));
  await change('drain', 'undrain');
  check('a broker that leads is not drained', await page.locator('.facts .tag.warn').innerText() === 'not drained: leads 1');
  await until('the cluster is not healthy meanwhile', async () => /problem/.test(await page.locator('#summary').innerText()));
  await capture('drain');
  await page.locator('#undrain').click();
  await change('undrain', 'drain');
  await capture('broker');

  check('the focus stays on a link whose target and text change', await page.evaluate(async () => {
    const {h, fill} = await import('/dom.js');
    const links = (offset) => [h('a', {href: '#a'}, 'a'), h('a', {href: '#' + offset}, String(offset))];
    const box = document.querySelector('main').appendChild(h('div', {}, links(1)));
    box.lastChild.focus();
    fill(box, links(2));
    return document.activeElement === box.lastChild;
  }));

  for (const topic of [LONG_NAME, ...Array.from({length: 12}, (_, i) => 'enrichment-' + i)]) await post('topics', {topic, partitions: 1});
  await page.goto(broker.url + '/#/topics/enrichment-0/settings');
  await page.getByRole('button', {name: 'Edit max.message.bytes'}).click();
  await dialog.locator('[name=value]').fill('2MiB');
  await dialog.locator('button.main').click();
  await page.locator('section', {hasText: 'Overrides'}).getByText('max.message.bytes').waitFor();
  await until('the focus follows a saved setting', () => page.evaluate(() => document.activeElement.ariaLabel === 'Edit max.message.bytes'));

  await page.goto(broker.url + '/#/map?filter=enrichment');
  await until('many topics are shown as totals', async () => await page.locator('.totals tbody tr').count() === 13);
  check('a long name pushes no broker out', await page.locator('.all').evaluate((all) => all.scrollWidth <= all.clientWidth));
  await capture('totals');
  await page.getByLabel('Filter').fill('changelog');
  await shows('a filter brings the tiles back', page.locator('#broker-1 .tile.leader'));
  await isLegible('the map');
  await capture('tiles');

  await page.route(/api\/(map|pulse)/, async (route) => {
    const text = await page.request.get(route.request().url()).then((response) => response.text()).catch(() => '');
    const body = text.replaceAll('"leader":1', '"leader":-1').replaceAll('"live":true', '"live":false');
    await route.fulfill({contentType: 'application/json', body}).catch(() => {});
  });
  await page.reload();
  await shows('a partition without a leader is red on an offline broker', page.locator('#broker-1.away .tile.orphan'));
  await page.unrouteAll({behavior: 'ignoreErrors'});

  const pulse = await (await page.request.get(broker.url + '/api/pulse')).json();
  const brokers = [1, 2, 3].map((id) => ({...pulse.brokers[0], id, live: id !== 2, heard: id === 1}));
  await page.route('**/api/pulse*', (route) => route.fulfill({json: {...pulse, offline: 1, brokers, quorum: {leader: -1, epoch: 2, voters: [1, 2, 3]}}}));
  await shows('the header says that the majority is lost', page.locator('#summary', {hasText: 'majority lost: 1 of 3 voters reachable'}));
  await page.locator('#to-brokers').click();
  await shows('replicas are not called in sync meanwhile', page.locator('td[data-label="Out of sync"]', {hasText: 'unknown'}));
  await capture('minority');
}
