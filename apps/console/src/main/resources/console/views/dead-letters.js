// The dead letters of a share group, as `queue dead` lists them, and their redrive.

import {h, fill, renew, moment} from '../dom.js';
import {count} from '../figures.js';
import {commandLine, option, withName} from '../dialog.js';
import {get, inTurn, post} from '../net.js';
import {t, tn, addWords} from '../words.js';
import {briefOf} from './content.js';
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
    dl_gone: 'Source deleted; an earlier redrive may have completed it',
    dl_unread: 'Not in the queue',
    dl_unknown: 'state unknown',
    dl_unknownhint: 'The record may have been completed since. A redrive can then deliver it again.',
    dl_none: 'No dead letters.',
    dl_partial: 'Some partitions of {topic} cannot be read, so dead letters may be missing.',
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
    dl_gone: '원본 삭제됨. 이전에 다시 전달되어 완료되었을 수 있습니다',
    dl_unread: '큐에 없음',
    dl_unknown: '상태 알 수 없음',
    dl_unknownhint: '이 레코드는 이미 처리되었을 수 있습니다. 이 경우에도 다시 전달될 수 있습니다.',
    dl_none: '데드 레터가 없습니다.',
    dl_partial: '{topic}의 일부 파티션을 읽을 수 없어 데드 레터가 누락되었을 수 있습니다.',
    dl_archiving: '데드 레터 {n}개가 아직 기록되지 않았습니다.',
    dl_done: '{name} 레코드를 그룹에 다시 전달합니다.',
    dl_pending: '{name} 레코드는 이미 전달을 기다리거나 처리 중입니다.',
  },
});

/** The rows that are listed at first, and that each step adds. */
const ROWS = 20;
/** The size of a page after the first. Redriven records can fill many pages. */
const PAGE = 200;
const REQUESTS_PER_STEP = 25;
/** The search is repeated when the group's numbers change, and otherwise at this interval. */
const EVERY_MS = 30_000;

const nameOf = letter => t('record', {name: t('move', letter), offset: letter.offset});
const sourceOf = ({topic, topicId, partition, offset}) => [topic, topicId, partition, offset].join(':');

/** Returns a function that updates and returns the section for the group's data. `reload` is called after a redrive. */
export function deadLetters(group, reload) {
  const status = h('div', {role: 'status', class: 'note stack outcome'});
  const list = h('div', {onpointermove: hold, onpointerleave: release}, t('loading'));
  const unwritten = h('p', {class: 'warntext note'});
  const below = h('div', {class: 'row below'});
  const section = h(
    'section',
    {class: 'card stack', id: 'dead'},
    h('h2', {}, t('dl_title')),
    list,
    below,
    unwritten,
    status,
  );
  let known = null;
  let searched = {state: '', atMs: 0};
  /** The search that is shown, or null if it must start again. */
  let search = null;
  let steps = 1;
  /** Redrive needs one click, so the rows stay in place while a mouse is over them. */
  let isHeld = false;
  let deferred = null;

  function hold({pointerType}) {
    isHeld = pointerType === 'mouse' && list.querySelector('tbody') !== null;
  }

  function release() {
    isHeld = false;
    if (deferred) show(...deferred);
  }

  function show(rows, ...rest) {
    deferred = isHeld ? [rows, ...rest] : null;
    if (!isHeld) renew(list, rows);
    fill(below, rest);
  }

  const command = l =>
    commandLine(
      'queue',
      'redrive',
      withName(group, option('--topic', l.topic), '--partition', l.partition, '--offset', l.offset),
    );

  async function redrive(letter, button) {
    const {topic, topicId, partition, offset} = letter;
    try {
      const {redriven} = await post('group/redrive', {group, topic, partition, offset, ...(topicId && {topicId})});
      button.disabled = true;
      fill(
        status,
        h('span', {class: 'goodtext'}, t(redriven ? 'dl_done' : 'dl_pending', {name: nameOf(letter)})),
        h('div', {class: 'command'}, h('span', {class: 'soft'}, t('equivalent')), h('code', {}, command(letter))),
      );
    } catch (failure) {
      fill(status, h('span', {class: 'badtext'}, `${nameOf(letter)}: ${failure.message}`));
    }
    restart();
    reload();
  }

  function row(topic, l) {
    const isGone = l.state === 'deleted' || l.state === 'replaced';
    return [
      [
        isGone ? nameOf(l) : h('a', {href: recordRoute(l.topic, l.partition, l.offset)}, nameOf(l)),
        l.state === 'unknown' && h('span', {class: 'tag quiet', title: t('dl_unknownhint')}, t('dl_unknown')),
      ],
      h('a', {href: recordRoute(topic, l.record.partition, l.record.offset)}, moment(l.record.time)),
      l.record.keySize < 0 ? '–' : briefOf(l.record, 'key', ''),
      [l.reason, l.copyError].filter(Boolean).join(' '),
      count(l.deliveries ?? -1),
      isGone || l.state === 'unread'
        ? t(isGone ? 'dl_gone' : 'dl_unread')
        : known.may.redrive.includes(l.topic) &&
          h(
            'button',
            // The ID keeps the focus with its record when rows are added.
            {id: 'redrive:' + sourceOf(l), title: command(l), onclick: ({target}) => redrive(l, target)},
            t('dl_redrive'),
          ),
    ];
  }

  function draw({topic, letters, rest, looked, total, hasGaps}) {
    const listed = [...letters.values()].sort((a, b) => b.record.time - a.record.time).slice(0, steps * ROWS);
    const isShort = rest !== '' && listed.length < steps * ROWS;
    const further = () => {
      steps++;
      load().then(release);
    };
    show(
      listed.length > 0 &&
        listTable(
          [[t('dl_source')], [t('time')], [t('key'), 'minor'], [t('why')], [t('dl_deliveries'), 'num'], ['']],
          listed.map(l => row(topic, l)),
        ),
      hasGaps && h('span', {class: 'warntext'}, t('dl_partial', {topic})),
      !hasGaps && rest === '' && listed.length === 0 && h('span', {class: 'soft'}, t('dl_none')),
      isShort &&
        h('span', {class: 'soft'}, t('searched', {looked: count(looked), total: count(total), found: letters.size})),
      (rest !== '' || listed.length < letters.size) &&
        h('button', {id: 'older-letters', onclick: further}, t(isShort ? 'searchon' : 'older')),
      h('a', {href: routeOf(topic, {header: '__dlq.errors.group=' + group})}, t('dl_all', {topic})),
    );
  }

  const load = inTurn(async () => {
    const topic = known.deadLetterTopic;
    if (!known.may.readDeadLetters)
      return show(h('p', {class: 'soft'}, t(topic ? 'dl_denied' : 'dl_notopic', {topic})));
    const mine = (search ??= {topic, letters: new Map(), requests: 0, looked: 0});
    try {
      while (mine.rest !== '' && mine.letters.size < steps * ROWS && mine.requests < steps * REQUESTS_PER_STEP) {
        const canContinue = await readPage(group, mine);
        if (!canContinue) break;
      }
      return draw(mine);
    } catch (failure) {
      // The topic may be created only with the first dead letter.
      if (failure.status === 404) return show(h('p', {class: 'soft'}, t('dl_none')));
      searched = {state: '', atMs: 0};
      return show(h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });

  function restart() {
    search = null;
    load();
  }

  return g => {
    known = g;
    fill(unwritten, g.archiving > 0 && tn('dl_archiving', g.archiving));
    if (!list.matches(':hover')) release();
    if (isHeld) keepInPlace(list);
    const state = JSON.stringify([g.deadLetterTopic, g.may, g.failed, g.dead, g.archiving]);
    if (state !== searched.state || Date.now() - searched.atMs > EVERY_MS) {
      searched = {state, atMs: Date.now()};
      restart();
    }
    return section;
  };
}

/** Scrolls after the current update of the page, so that the element stays where it is although the content above it changes. */
function keepInPlace(element) {
  const {top} = element.getBoundingClientRect();
  queueMicrotask(() => scrollBy(0, element.getBoundingClientRect().top - top));
}

/** Adds the next page to a search, and returns false if only unavailable partitions remain. */
async function readPage(group, search) {
  const page = await get('group/letters', {
    group,
    topic: search.topic,
    limit: search.requests++ === 0 ? ROWS : PAGE,
    at: search.rest,
  });
  // A record that has failed several times is listed with its last dead letter.
  for (const letter of page.letters) {
    const other = search.letters.get(sourceOf(letter));
    if (!other || other.record.time < letter.record.time) search.letters.set(sourceOf(letter), letter);
  }
  const isUnavailable = page.leaderless.length + page.silent.length > 0;
  search.total ??= page.looked + page.left;
  search.looked += page.looked;
  search.rest = page.rest;
  search.isDamaged ||= page.unreadable.length + page.unexamined > 0;
  search.hasGaps = search.isDamaged || isUnavailable;
  return page.left > 0 || !isUnavailable;
}
