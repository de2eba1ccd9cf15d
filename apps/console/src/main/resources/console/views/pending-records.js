// The oldest records that a share group has not completed, and the remedies for one of them.

import {h, fill, renew, moment} from '../dom.js';
import {count} from '../figures.js';
import {actionDialog, confirmationField, option, withName} from '../dialog.js';
import {expectTopic, get, inTurn, post} from '../net.js';
import {t, addWords} from '../words.js';
import {age} from './lag.js';
import {listTable} from './listing.js';
import {recordRoute} from './record-query.js';

addWords({
  en: {
    pend_title: 'Oldest pending records',
    pend_blocking: 'Only records that block their key',
    pend_none: 'No such records were found.',
    pend_record: 'Record',
    pend_age: 'Age',
    pend_blocks: 'blocks its key',
    pend_WAITING: 'Waits for a member',
    pend_RETRY_DELAY: 'Waits for a retry until {time}',
    pend_DELIVERY_TIME: 'Waits for its delivery time {time}',
    pend_BLOCKED: 'Behind offset {offset} of its key',
    pend_IN_FLIGHT: 'Held by {member}',
    pend_ARCHIVING: 'Its dead letter is being written',
    pend_retry: 'Retry now',
    pend_skip: 'Skip',
    pend_reject: 'Send to dead letters',
    pend_hint_retry: '{name} becomes due now. With key order, it still waits for earlier records of its key.',
    pend_hint_skip: '{name} is never delivered to this group, and cannot be redriven.',
    pend_hint_reject: '{name} becomes a dead letter, and can be redriven later.',
    pend_confirm: 'Type the offset to confirm',
    pend_force: 'End the lock if a member holds the record. The member is not stopped.',
  },
  ko: {
    pend_title: '가장 오래된 미완료 레코드',
    pend_blocking: '같은 키를 막고 있는 레코드만',
    pend_none: '해당하는 레코드를 찾지 못했습니다.',
    pend_record: '레코드',
    pend_age: '경과 시간',
    pend_blocks: '같은 키를 막고 있음',
    pend_WAITING: '멤버를 기다리는 중',
    pend_RETRY_DELAY: '{time}까지 재시도 대기',
    pend_DELIVERY_TIME: '전달 시각 {time}까지 대기',
    pend_BLOCKED: '같은 키의 오프셋 {offset} 완료 대기',
    pend_IN_FLIGHT: '{member} 처리 중',
    pend_ARCHIVING: '데드 레터 기록 중',
    pend_retry: '지금 재시도',
    pend_skip: '건너뛰기',
    pend_reject: '데드 레터로 보내기',
    pend_hint_retry: '{name} 레코드의 지연을 끝냅니다. 키 순서를 사용하면 같은 키의 이전 레코드는 계속 기다립니다.',
    pend_hint_skip: '{name} 레코드는 이 그룹에 전달되지 않으며 다시 전달할 수도 없습니다.',
    pend_hint_reject: '{name} 레코드를 데드 레터로 보냅니다. 나중에 다시 전달할 수 있습니다.',
    pend_confirm: '확인하려면 오프셋을 입력하세요',
    pend_force: '멤버가 처리 중이면 잠금을 해제합니다. 멤버는 중지되지 않습니다.',
  },
});

/** The leaders read their logs for the list, so it is refreshed less often than the page. */
const EVERY_MS = 10_000;

const nameOf = r => t('record', {name: t('move', r), offset: r.offset});

/** Returns a function that updates and returns the section for the group's data. `reload` is called after a remedy. */
export function pendingRecords(group, reload) {
  const blocking = h('input', {type: 'checkbox', onchange: () => load()});
  const list = h('div', {}, t('loading'));
  const title = h('h2', {}, t('pend_title'));
  const section = h(
    'section',
    {class: 'card stack', id: 'pending'},
    title,
    h('label', {}, blocking, t('pend_blocking')),
    list,
  );
  let known = null;
  let loadedMs = 0;

  const ask = (remedy, r) =>
    actionDialog({
      title: t('pend_' + remedy),
      danger: remedy === 'skip',
      fields: [
        h('p', {}, t('pend_hint_' + remedy, {name: nameOf(r)})),
        h('label', {}, h('input', {type: 'checkbox', name: 'force', value: 'true'}), t('pend_force')),
        remedy === 'skip' && confirmationField(t('pend_confirm')),
      ],
      command: data => [
        'queue',
        remedy,
        withName(
          group,
          option('--topic', r.topic),
          '--partition',
          r.partition,
          '--offset',
          r.offset,
          data.has('force') && '--force',
          remedy === 'skip' && '--yes',
        ),
      ],
      async submit(data) {
        const {topic, topicId, partition, offset} = r;
        await post('group/remedy', {
          ...Object.fromEntries(data),
          ...expectTopic(topic, topicId),
          group,
          topic,
          partition,
          offset,
          remedy,
        });
        load();
        reload();
      },
    });

  const remedies = r =>
    known.may.redrive.includes(r.topic) && r.reason !== 'ARCHIVING'
      ? [(r.dueMs || r.holder) && 'retry', 'skip', known.deadLetterTopic && 'reject'].filter(Boolean)
      : [];

  const row = (r, wallMs) => [
    h('a', {href: recordRoute(r.topic, r.partition, r.offset)}, nameOf(r)),
    h('bdi', {title: r.key}, r.key?.slice(0, 40) ?? '–'),
    age(r.timestampMs === undefined ? -1 : Math.max(1, wallMs - r.timestampMs) / 1000),
    count(r.deliveries),
    [
      t('pend_' + r.reason, {
        time: r.dueMs && moment(r.dueMs),
        offset: r.behind ?? '?',
        member: known.members.find(m => m.id === r.holder)?.client ?? r.holder,
      }),
      r.isBlocking && h('div', {class: 'warntext'}, t('pend_blocks')),
    ],
    h(
      'div',
      {class: 'row'},
      remedies(r).map(remedy => h('button', {onclick: () => ask(remedy, r)}, t('pend_' + remedy))),
    ),
  ];

  const load = inTurn(async () => {
    loadedMs = Date.now();
    try {
      const {records, problems, wallMs, topicIds} = await get('group/pending', {group, blocking: blocking.checked});
      renew(
        list,
        records.length > 0
          ? listTable(
              [[t('pend_record')], [t('key')], [t('pend_age'), 'num'], [t('dl_deliveries'), 'num'], [t('why')], ['']],
              records.map(r => row({...r, topicId: topicIds[r.topic]}, wallMs)),
            )
          : problems.length === 0 && h('p', {class: 'soft'}, t('pend_none')),
        problems.slice(0, 5).map(text => h('p', {class: 'warntext'}, text)),
      );
    } catch (failure) {
      fill(list, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });

  return g => {
    known = g;
    if (Date.now() - loadedMs > EVERY_MS) load();
    return section;
  };
}
