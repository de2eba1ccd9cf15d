// A share group in the group list, its page, and the redrive of a dead letter.

import {spawn} from 'node:child_process';
import fs from 'node:fs';

/** Requires quoting in a command, and must not be parsed as markup. */
const GROUP = 'queue <b>';
const TOPIC = 'queues-jobs';

export default async function ({page, broker, check, until, capture}) {
  const post = async (path, form) => {
    const response = await page.request.post(`${broker.url}/api/${path}`, {form, headers: {'X-Dure-Console': '1'}});
    if (!response.ok()) throw new Error(await response.text());
  };
  const state = async () => (await page.request.get(`${broker.url}/api/group`, {params: {group: GROUP}})).json();
  const shows = (what, where, pattern) => until(what, async () => pattern.test((await page.locator(where).allInnerTexts()).join()));

  await post('topics', {topic: TOPIC, partitions: 1});
  for (const [key, value] of [['a', 'reject'], ['b', 'retry'], ['b', 'next'], ['c', 'hold']]) await post('messages', {topic: TOPIC, key, value});
  await broker.dure(['queue', 'create', GROUP, '--topic', TOPIC, '--dead-letter-topic', 'dlq.queues', '--ordering', 'key', '--retry-delay', '10m']);

  // The worker holds the last record until the file exists, and then rejects it.
  const file = broker.directory + '.queues';
  const script = 'case $(cat) in retry) exit 1;; hold) until [ -e "$RELEASE" ]; do sleep 0.1; done;; esac; exit 65';
  const worker = spawn(process.env.DURE, ['consume', TOPIC, '--queue', GROUP, '--exec', script, '-b', broker.address], {stdio: 'ignore', env: {...process.env, RELEASE: file}});
  const exited = new Promise((done) => worker.once('exit', done));
  try {
    await until('the worker reaches the last record', async () => {
      const g = await state();
      return g.failed === 1 && g.archiving === 0 && g.delayed === 1 && g.inFlight === 1;
    });
    await page.goto(broker.url + '/#/groups?filter=queue');
    await shows('the list has the group with its lag and type', '.list', /queue <b>\s+3\s.*share/s);
    await page.getByRole('link', {name: GROUP}).click();
    await shows('the partition shows the holder, the blocked record and the next retry', '#queue', /queues-jobs-0\s+0\s+1\s.*\(127\.0\.0\.1\): 1 from offset 3\s+1\s+1\s+in 10 min\s+1/s);
    await shows('the settings are shown', '#queue-settings', /share\.ordering\s+key\s+group/);
    await shows('the dead letter is listed', '#dead', /queues-jobs-0, offset 0\s.*\sa\s+Offset rejected by client\.\s+1\s/s);
    check('no action for consumer groups is offered', await page.locator('.head button:visible').count() === 0);
    await shows('the pending records have their reasons', '#pending', /offset 1\s+b\s.*Waits for a retry until.*blocks its key.*offset 2\s+b\s.*Behind offset 1 of its key.*offset 3\s+c\s.*Held by/s);
    await page.locator('#pending').scrollIntoViewIfNeeded();
    await capture('page');

    await page.getByRole('button', {name: 'Redrive'}).click();
    await shows('Redrive shows the equivalent command', '#dead .command', /dure queue redrive 'queue <b>' --topic queues-jobs --partition 0 --offset 0$/);
    await shows('the record waits again', '#lag', /Lag\s+4\s+Waiting\s+1\s/);
    await page.mouse.move(0, 0);
    await shows('its dead letter leaves the list', '#dead', /No dead letters/);
    await capture('redrive');

    const act = (offset, name) => page.locator('#pending tr', {hasText: `offset ${offset}`}).first().getByRole('button', {name}).click();
    const submit = (name) => page.locator('dialog[open]').getByRole('button', {name}).click();
    await act(3, 'Send to dead letters');
    await submit('Send to dead letters');
    await shows('a held record is not changed without force', 'dialog[open]', /is held by worker/);
    await page.keyboard.press('Escape');
    await act(1, 'Retry now');
    await submit('Retry now');
    await shows('the retried record waits for a member', '#pending', /offset 1\s+b\s[^]{0,30}Waits for a member/);
    await act(1, 'Skip');
    await page.locator('dialog[open] [name=confirm]').fill('1');
    await shows('Skip shows the equivalent command', 'dialog[open]', /queue skip 'queue <b>' --topic queues-jobs --partition 0 --offset 1 --yes/);
    await capture('skip');
    await submit('Skip');
    await shows('the next record of the key is no longer blocked', '#pending', /offset 2\s+b\s[^]{0,30}Waits for a member/);
    check('the metrics have the age', /dure_queue_oldest_waiting_seconds\{group="queue <b>"\} [1-9]/.test(await (await page.request.get(broker.url + '/metrics')).text()));

    await post('topic/delete', {topic: 'dlq.queues', confirm: 'dlq.queues'});
    fs.writeFileSync(file, '');
    await until('the leader notices the missing dead-letter topic', async () => (await state()).problems.length > 0);
    await page.locator('#language').selectOption('ko');
    await shows('the problem is shown, in Korean', '#problems', /queues-jobs-0에 문제가 있습니다.*dlq\.queues/s);
    await capture('problem-ko');
    await page.locator('#language').selectOption('en');
    await until('the doctor reports the problem', async () => (await (await page.request.get(broker.url + '/api/findings')).text()).includes('QUEUE_PROBLEM'));
    const metrics = await (await page.request.get(broker.url + '/metrics')).text();
    check('the metrics count the unwritten dead letters', /dure_queue_archiving_records\{group="queue <b>"\} [1-3]\./.test(metrics));
    await post('topics', {topic: 'dlq.queues', partitions: 1, 'set.errors.deadletterqueue.group.enable': 'true'});
  } finally {
    fs.writeFileSync(file, '');
    worker.kill();
    await exited;
  }
}
