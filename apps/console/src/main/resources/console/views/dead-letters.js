// The most recent dead letters of a share group, and their redrive. They are read like any other records of a topic.

import {h, fill, renew, count, moment} from '../dom.js';
import {commandLine, option, withName} from '../dialog.js';
import {get, inTurn, post} from '../net.js';
import {t, tn, addWords} from '../words.js';
import {briefOf, bytesOf} from './content.js';
import {listTable} from './listing.js';
import {recordRoute, routeOf} from './record-query.js';

addWords({
  en: {
    dl_title: 'Dead letters',
    dl_source: 'Source record',
    dl_deliveries: 'Deliveries',
    dl_redrive: 'Redrive',
    dl_all: 'All dead letters of this group in {topic}',
    dl_notopic:
      'The group has no dead-letter topic, so dead records are skipped. To keep them, set errors.deadletterqueue.topic.name on the group.',
    dl_denied: 'You do not have permission to read the dead-letter topic {topic}.',
    dl_gone: 'Source deleted',
    dl_none: 'No dead letters.',
    dl_partial: 'Not all of {topic} has been searched.',
    dl_archiving_1: '1 dead letter has not been written yet.',
    dl_archiving: '{n} dead letters have not been written yet.',
    dl_done: '{name} will be delivered to the group again.',
    dl_pending: '{name} is already waiting for delivery or in flight.',
  },
  ko: {
    dl_title: '데드 레터',
    dl_source: '원본 레코드',
    dl_deliveries: '전달 횟수',
    dl_redrive: '다시 전달',
    dl_all: '{topic}에 있는 이 그룹의 모든 데드 레터',
    dl_notopic:
      '이 그룹에는 데드 레터 토픽이 없어 실패한 레코드를 건너뜁니다. 보관하려면 그룹에 errors.deadletterqueue.topic.name을 설정하세요.',
    dl_denied: '데드 레터 토픽({topic})을 읽을 권한이 없습니다.',
    dl_gone: '원본 삭제됨',
    dl_none: '데드 레터가 없습니다.',
    dl_partial: '{topic}의 일부만 검색했습니다.',
    dl_archiving: '데드 레터 {n}개가 아직 기록되지 않았습니다.',
    dl_done: '{name} 레코드를 그룹에 다시 전달합니다.',
    dl_pending: '{name} 레코드는 이미 전달을 기다리거나 처리 중입니다.',
  },
});

const PREFIX = '__dlq.errors.';
const LIMIT = 20;
const MAX_REQUESTS = 8;
/** The search is repeated when the group's numbers change, and otherwise at this interval. */
const EVERY_MS = 30_000;

/** Returns a function that updates and returns the section for the group's data. `reload` is called after a redrive. */
export function deadLetters(group, reload) {
  const header = `${PREFIX}group=${group}`;
  const status = h('div', {role: 'status', class: 'note stack'});
  const list = h('div', {}, t('loading'));
  const unwritten = h('p', {class: 'warntext note'});
  const section = h('section', {class: 'card stack', id: 'dead'}, h('h2', {}, t('dl_title')), unwritten, status, list);
  let known = null;
  let searched = {state: '', atMs: 0};

  const command = l =>
    commandLine(
      'queue',
      'redrive',
      withName(group, option('--topic', l.topic), '--partition', l.partition, '--offset', l.offset),
    );

  async function redrive(letter) {
    const {topic, topicId, partition, offset} = letter;
    try {
      const {redriven} = await post('group/redrive', {group, topic, partition, offset, ...(topicId && {topicId})});
      fill(
        status,
        h('span', {class: 'goodtext'}, t(redriven ? 'dl_done' : 'dl_pending', {name: nameOf(letter)})),
        h('div', {class: 'command'}, h('span', {class: 'soft'}, t('equivalent')), h('code', {}, command(letter))),
      );
      reload();
    } catch (failure) {
      fill(status, h('span', {class: 'badtext'}, failure.message));
    }
    status.scrollIntoView({block: 'nearest'});
  }

  const row = (topic, l) => [
    h('a', {href: recordRoute(l.topic, l.partition, l.offset)}, nameOf(l)),
    h('a', {href: recordRoute(topic, l.record.partition, l.record.offset)}, moment(l.record.time)),
    l.record.keySize < 0 ? '–' : briefOf(l.record, 'key', ''),
    [l.message, l.copyError].filter(Boolean).join(' '),
    count(Number(l.deliveries ?? -1)),
    ['deleted', 'replaced'].includes(l.state)
      ? t('dl_gone')
      : known.may.redrive.includes(l.topic) &&
        h('button', {title: command(l), onclick: () => redrive(l)}, t('dl_redrive')),
  ];

  const load = inTurn(async () => {
    const topic = known.deadLetterTopic;
    if (!known.may.readDeadLetters)
      return fill(list, h('p', {class: 'soft'}, t(topic ? 'dl_denied' : 'dl_notopic', {topic})));
    try {
      const {letters, whole} = await search(topic, header, group);
      return renew(
        list,
        letters.length > 0 &&
          listTable(
            [[t('dl_source')], [t('time')], [t('key'), 'minor'], [t('why')], [t('dl_deliveries'), 'num'], ['']],
            letters.map(l => row(topic, l)),
          ),
        h(
          'p',
          {class: 'soft'},
          !whole ? t('dl_partial', {topic}) : letters.length === 0 && t('dl_none'),
          ' ',
          h('a', {href: routeOf(topic, {header})}, t('dl_all', {topic})),
        ),
      );
    } catch (failure) {
      // The topic may be created only with the first dead letter.
      if (failure.status === 404) return renew(list, h('p', {class: 'soft'}, t('dl_none')));
      searched = {state: '', atMs: 0};
      return renew(list, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });

  return g => {
    known = g;
    fill(unwritten, g.archiving > 0 && tn('dl_archiving', g.archiving));
    const state = JSON.stringify([g.deadLetterTopic, g.may, g.failed, g.dead, g.archiving]);
    if (state !== searched.state || Date.now() - searched.atMs > EVERY_MS) {
      searched = {state, atMs: Date.now()};
      load();
    }
    return section;
  };
}

const nameOf = letter => t('record', {name: t('move', letter), offset: letter.offset});

/** Returns those of the newest dead letters whose records were not redriven, and whether no others can be newer. */
async function search(topic, header, group) {
  const letters = [];
  let page = null;
  for (let i = 0; i < MAX_REQUESTS && letters.length < LIMIT && page?.rest !== ''; i++) {
    page = await get('records', {topic, header, limit: LIMIT, at: page?.rest});
    for (const record of page.records) {
      const letter = parse(await headersOf(topic, record));
      if (letter.group !== group || !letter.topic || !/^\d+:\d+$/.test(`${letter.partition}:${letter.offset}`))
        continue;
      const found = await stateOf(letter);
      if (found.state !== 'pending' && found.state !== 'completed') letters.push({...letter, ...found, record});
    }
  }
  letters.sort((a, b) => b.record.time - a.record.time);
  return {letters: letters.slice(0, LIMIT), whole: page.rest === '' || letters.length >= LIMIT};
}

async function headersOf(topic, record) {
  const isWhole =
    record.headerCount === record.headers.length &&
    record.headers.every(each => each.valueSize < 0 || bytesOf(each.value).length === each.valueSize);
  return (isWhole ? record : await get('record', {topic, partition: record.partition, offset: record.offset})).headers;
}

/**
 * Returns the record's state, and the topic that has it now. A dead letter remains visible while its source is
 * unavailable, or hidden from the user.
 */
async function stateOf({group, topic, topicId, partition, offset}) {
  try {
    return await get('group/dead', {group, topic, topicId, partition, offset});
  } catch {
    return {state: 'unknown'};
  }
}

/** A copied record may have such headers of its own. The broker's headers follow them. */
function parse(headers) {
  const text = name => {
    const value = headers.findLast(({key}) => key === PREFIX + name)?.value;
    return value && new TextDecoder().decode(bytesOf(value));
  };
  return {
    group: text('group'),
    topic: text('topic'),
    topicId: text('topic.id'),
    copyError: text('copy.error'),
    partition: text('partition'),
    offset: text('offset'),
    message: text('message'),
    deliveries: text('delivery.count'),
  };
}
