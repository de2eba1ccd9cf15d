// The page of a share group: the state of its records, its problems, members and settings.

import {h} from '../dom.js';
import {count} from '../figures.js';
import {t, tn, addWords} from '../words.js';
import {deadLetters} from './dead-letters.js';
import {age, diagnosisOf, hasNoMembers, lagOf} from './lag.js';
import {listTable} from './listing.js';
import {pendingRecords} from './pending-records.js';
import {recordRoute, routeOf} from './record-query.js';

addWords({
  en: {
    q_waiting: 'Waiting',
    q_inFlight: 'In flight',
    q_blocked: 'Blocked',
    q_delayed: 'Delayed',
    q_dead: 'Dead',
    q_next: 'Next retry',
    q_holders: 'Held by',
    qhint_waiting: 'Records that no member has acquired yet.',
    qhint_inFlight: 'Records that members have acquired and not acknowledged yet.',
    qhint_blocked: 'Records that wait for an earlier record with the same key.',
    qhint_delayed: 'Records that wait for a retry or for their delivery time.',
    qhint_dead: 'Records that were rejected or archived at the delivery limit, and have not been redriven.',
    q_in: 'in {time}',
    q_now: 'now',
    q_holds: '{n} from offset {offset}',
    q_lock: 'Member {member}. Its next lock expires in {time}.',
    q_more: 'and {n} more',
    q_notstarted: 'not started',
    q_nopartitions: 'The group has not subscribed to any topic that you can see.',
    src_GROUP: 'group',
    q_problem_1: 'Problem on {name}',
    q_problem: 'Problem on {n} partitions, including {name}',
    q_deleted_1: '1 record was deleted before the group completed it.',
    q_deleted: '{n} records were deleted before the group completed them.',
    q_deletedhint: 'Increase the retention of the topics, or add consumers so that the group keeps up.',
    q_unmeasured_1: 'The leader of 1 partition is not responding.',
    q_unmeasured: 'The leaders of {n} partitions are not responding.',
    q_unmeasuredhint: 'The numbers are incomplete.',
  },
  ko: {
    q_waiting: '대기',
    q_inFlight: '처리 중',
    q_blocked: '키 대기',
    q_delayed: '지연됨',
    q_dead: '실패',
    q_next: '다음 재시도',
    q_holders: '처리 중인 멤버',
    qhint_waiting: '아직 어떤 멤버도 가져가지 않은 레코드입니다.',
    qhint_inFlight: '멤버가 가져갔지만 아직 확인 응답하지 않은 레코드입니다.',
    qhint_blocked: '키가 같은 이전 레코드의 완료를 기다리는 레코드입니다.',
    qhint_delayed: '재시도 또는 전달 시각을 기다리는 레코드입니다.',
    qhint_dead: '거부되었거나 전달 횟수 제한에서 전달이 중단된 뒤 다시 전달되지 않은 레코드입니다.',
    q_in: '{time} 후',
    q_now: '지금',
    q_holds: '오프셋 {offset}부터 {n}개',
    q_lock: '멤버 {member}. 다음 잠금은 {time} 후에 만료됩니다.',
    q_more: '외 {n}개',
    q_notstarted: '시작 전',
    q_nopartitions: '이 그룹이 구독하는 토픽 중 조회할 수 있는 토픽이 없습니다.',
    src_GROUP: '그룹',
    q_problem_1: '{name}에 문제가 있습니다',
    q_problem: '{name} 등 파티션 {n}개에 문제가 있습니다',
    q_deleted: '그룹이 처리를 완료하기 전에 레코드 {n}개가 삭제되었습니다.',
    q_deletedhint: '토픽의 보존 기간을 늘리거나, 그룹이 뒤처지지 않도록 컨슈머를 추가하세요.',
    q_unmeasured: '파티션 {n}개의 리더가 응답하지 않습니다.',
    q_unmeasuredhint: '표시된 수치는 불완전합니다.',
  },
});

/** The numbers that only the leader of a partition knows. */
const COUNTS = ['waiting', 'inFlight', 'blocked', 'delayed', 'dead'];
const HOLDERS_SHOWN = 5;
const hostOf = ({host}) => host.replace(/^\//, '');

/** Returns a function that renders the group's data and a pager. `reload` is called after a change. */
export function queueView(group, reload) {
  const dead = deadLetters(group, reload);
  const pending = pendingRecords(group, reload);
  return (g, pager) => [
    problems(g),
    summary(g),
    partitions(g, pager),
    // A redrive lengthens the list of pending records, which would move the dead letters if it were above them.
    dead(g),
    pending(g),
    !hasNoMembers(g) && members(g),
    g.settings && settings(g),
  ];
}

function problems(g) {
  const finding = (kind, severity, what, remedy) =>
    h(
      'div',
      {class: 'finding'},
      h('span', {class: 'pill ' + kind}, t(severity)),
      h('p', {}, h('b', {}, what)),
      h('p', {}, remedy),
    );
  const all = [
    ...g.problems.map(p => finding('bad', 'HIGH', tn('q_problem', p.total, {name: t('move', p)}), p.text)),
    g.unmeasured > 0 && finding('warn', 'MEDIUM', tn('q_unmeasured', g.unmeasured), t('q_unmeasuredhint')),
    g.deleted > 0 && finding('warn', 'MEDIUM', tn('q_deleted', g.deleted), t('q_deletedhint')),
  ].filter(Boolean);
  return all.length > 0 && h('section', {class: 'card', id: 'problems'}, all);
}

function summary(g) {
  const fact = (words, value, title) => h('div', {title}, h('div', {class: 'soft'}, words), h('b', {}, value));
  return h(
    'section',
    {class: 'card', id: 'lag'},
    h(
      'div',
      {class: 'row facts'},
      fact(t('lag'), lagOf(g)),
      COUNTS.map(name => fact(t('q_' + name), count(g[name]), t('qhint_' + name))),
      fact(t('lag_diagnosis'), diagnosisOf(g)),
      fact(t('type'), g.type),
      fact(t('coordinator'), String(g.coordinator)),
    ),
  );
}

function partitions(g, pager) {
  const byId = new Map(g.members.map(m => [m.id, m]));
  const holder = (p, {member, records, offset, lockRemainingMs}) =>
    h(
      'div',
      {title: t('q_lock', {member, time: age(Math.max(1, lockRemainingMs) / 1000)})},
      byId.has(member) ? `${byId.get(member).client} (${hostOf(byId.get(member))})` : member,
      ': ',
      h('a', {href: recordRoute(p.topic, p.partition, offset)}, t('q_holds', {n: count(records), offset})),
    );
  const holders = p =>
    !p.holders?.length
      ? '–'
      : [
          p.holders.slice(0, HOLDERS_SHOWN).map(each => holder(p, each)),
          p.holders.length > HOLDERS_SHOWN &&
            h('div', {class: 'soft'}, t('q_more', {n: count(p.holders.length - HOLDERS_SHOWN)})),
        ];
  const next = ({nextDueInMs: ms}) =>
    ms === undefined ? '–' : ms === 0 ? t('q_now') : t('q_in', {time: age(ms / 1000)});
  const row = p => [
    h('a', {href: routeOf(p.topic, {partition: p.partition})}, t('move', p)),
    p.start === undefined ? t('q_notstarted') : h('b', {}, count(p.waiting)),
    count(p.inFlight),
    holders(p),
    count(p.blocked),
    count(p.delayed),
    next(p),
    count(p.dead),
  ];
  return h(
    'section',
    {class: 'card', id: 'queue'},
    h('h2', {}, t('partitions')),
    g.total > 0
      ? listTable(
          [
            [t('partition')],
            [t('q_waiting'), 'num'],
            [t('q_inFlight'), 'num'],
            [t('q_holders')],
            [t('q_blocked'), 'num'],
            [t('q_delayed'), 'num'],
            [t('q_next'), 'num'],
            [t('q_dead'), 'num'],
          ],
          g.partitions.map(row),
        )
      : h('p', {class: 'soft'}, t('q_nopartitions')),
    pager,
  );
}

function members(g) {
  return h(
    'section',
    {class: 'card'},
    h('h2', {}, t('members')),
    g.members.length > 0
      ? listTable(
          [[t('member')], [t('client')], [t('host')], [t('q_inFlight'), 'num']],
          g.members.map(m => [h('code', {}, m.id), m.client, hostOf(m), count(m.inFlight)]),
        )
      : h('p', {class: 'soft'}, t('nomembers')),
  );
}

function settings(g) {
  const own = s => s.source === 'GROUP';
  return h(
    'section',
    {class: 'card', id: 'queue-settings'},
    h('h2', {}, t('settings')),
    listTable(
      [[t('setting')], [t('value')], [t('source'), 'minor']],
      [...g.settings.filter(own), ...g.settings.filter(s => !own(s))].map(s => [
        h('code', {title: s.description}, s.name),
        h(own(s) ? 'b' : 'span', {}, s.value || '–'),
        t('src_' + s.source),
      ]),
    ),
  );
}
