// The mirrors view: the list, and a single mirror with its problems and partitions. It changes nothing.

import {h} from '../dom.js';
import {bytes, count} from '../figures.js';
import {get} from '../net.js';
import {t, addWords, currentLanguage} from '../words.js';
import {age} from './lag.js';
import {listState, listTable, reloading} from './listing.js';
import {pager} from './pager.js';

addWords({
  en: {
    mirrors: 'Mirrors',
    mi_mirror: 'Mirror',
    mi_source: 'Source',
    mi_none: 'This cluster has no mirrors. To copy another cluster, run: ./dure mirror create NAME --from HOST:PORT',
    mi_FAILING_OVER: 'failing over',
    mi_STOPPED: 'stopped',
    mi_PAUSED: 'paused',
    mi_WAITING: 'waiting',
    mi_PROMOTING: 'promoting',
    mi_COPYING: 'copying',
    mi_INCOMPLETE: 'incomplete',
    mi_IN_SYNC: 'in sync',
    mi_FAILED_OVER: 'failed over',
    mi_PROMOTED: 'promoted',
    mi_progress: 'Copied',
    mi_behind: 'Time behind',
    mi_contact: 'Last contact',
    mi_ago: '{age} ago',
    mi_rate: 'Rate',
    mi_limit: 'Limit per broker: {rate}',
    mi_offsets: 'Group offsets copied',
    mi_acls: 'ACLs',
    mi_end: 'End of copy',
    mi_sourceend: 'End on source',
    mi_sourceendhint: 'The end on the source is that of the last contact.',
    mi_nosync: 'The controller has not reported on this mirror, so the state of its groups and ACLs is unknown.',
    mi_blockers: 'The promotion is blocked',
    mi_problems: 'Not copied',
    mi_remaining: 'Known when the topics became writable',
    mi_grown: 'Records that only the source has',
    mi_ahead: 'The source has records that this cluster lacks.',
    mi_aborted: 'Aborted transactions',
    mi_producer: 'Producer ID',
    mi_first: 'First offset',
    mi_abortedshown: 'Showing {n} of {all}.',
    mi_abortedhint:
      'These transactions were open at the failover. A transaction may be committed on one partition and aborted on another.',
    mi_notopics: 'This mirror has no topics.',
    mi_readonly: 'read-only',
    mi_copy: 'This topic is read-only until it is promoted. It is a copy in mirror',
  },
  ko: {
    mirrors: '미러',
    mi_mirror: '미러',
    mi_source: '소스',
    mi_none:
      '이 클러스터에는 미러가 없습니다. 다른 클러스터를 복사하려면 다음 명령을 실행하세요: ./dure mirror create NAME --from HOST:PORT',
    mi_FAILING_OVER: '장애 조치 중',
    mi_STOPPED: '중지됨',
    mi_PAUSED: '일시 중지됨',
    mi_WAITING: '대기 중',
    mi_PROMOTING: '승격 중',
    mi_COPYING: '복사 중',
    mi_INCOMPLETE: '불완전',
    mi_IN_SYNC: '동기화됨',
    mi_FAILED_OVER: '장애 조치됨',
    mi_PROMOTED: '승격됨',
    mi_progress: '복사율',
    mi_behind: '지연 시간',
    mi_contact: '마지막 응답',
    mi_ago: '{age} 전',
    mi_rate: '속도',
    mi_limit: '브로커당 제한: {rate}',
    mi_offsets: '그룹 오프셋 복사',
    mi_acls: 'ACL',
    mi_end: '복사본의 끝',
    mi_sourceend: '소스의 끝',
    mi_sourceendhint: '소스의 끝 오프셋은 마지막 응답 시점의 값입니다.',
    mi_nosync: '컨트롤러가 이 미러의 상태를 보고하지 않아 그룹과 ACL의 상태를 알 수 없습니다.',
    mi_blockers: '승격이 막혀 있습니다',
    mi_problems: '복사되지 않은 항목',
    mi_remaining: '토픽이 쓰기 가능해진 시점에 알려진 차이',
    mi_grown: '소스에만 있는 레코드',
    mi_ahead: '이 클러스터에 없는 레코드가 소스에 있습니다.',
    mi_aborted: '중단된 트랜잭션',
    mi_producer: '프로듀서 ID',
    mi_first: '첫 오프셋',
    mi_abortedshown: '전체 {all}개 중 {n}개를 표시합니다.',
    mi_abortedhint:
      '장애 조치 시점에 열려 있던 트랜잭션입니다. 한 트랜잭션이 어떤 파티션에서는 커밋되고 다른 파티션에서는 중단되었을 수 있습니다.',
    mi_notopics: '이 미러에는 토픽이 없습니다.',
    mi_readonly: '읽기 전용',
    mi_copy: '이 토픽은 승격될 때까지 읽기 전용입니다. 이 토픽을 복사하는 미러:',
  },
});

const EVERY_MS = 2000;
const STATE_CLASS = {
  STOPPED: 'badtext',
  WAITING: 'warntext',
  PAUSED: 'warntext',
  INCOMPLETE: 'warntext',
  FAILING_OVER: 'warntext',
  IN_SYNC: 'goodtext',
  PROMOTED: 'goodtext',
};
const SEVERITY_CLASS = {HIGH: 'bad', MEDIUM: 'warn', LOW: 'good'};
/** The findings that the page replaces with complete lists. */
const LISTED = ['MIRROR_PROMOTION_BLOCKED', 'MIRROR_NOT_COPIED'];

const linkTo = mirror => h('a', {href: '#/mirrors/' + encodeURIComponent(mirror)}, mirror);
const partitionOf = p => h('a', {href: '#/topics/' + encodeURIComponent(p.topic)}, p.topic + '-' + p.partition);
const isWritable = ({state}) => state === 'PROMOTED' || state === 'FAILED_OVER';
const known = (value, format = count) => (value === undefined ? '–' : format(value));
const duration = ms => (ms === 0 ? t('s', {n: 0}) : age(ms / 1000));
const ago = ms => t('mi_ago', {age: duration(Math.max(1, ms))});
const rate = n => t('persecond', {n: bytes(n)});
const stateOf = m => h('span', {class: STATE_CLASS[m.state]}, t('mi_' + m.state));
const lagOf = m =>
  m.lag !== undefined ? count(m.lag) : isWritable(m) ? '–' : h('span', {class: 'warntext'}, t('unknown'));
const percentOf = m =>
  known(m.percent, n =>
    h('span', {class: 'copied'}, h('progress', {max: 100, value: n, 'aria-label': t('mi_progress')}), n + '%'),
  );
const explained = (m, reason) => h('span', {}, stateOf(m), reason && h('div', {class: 'soft reason'}, reason));

/** Returns the mark of a mirrored topic in the topic list. */
export function readOnlyMark(mirror) {
  return h('span', {class: 'tag quiet', title: t('mi_copy') + ' ' + mirror}, t('mi_readonly'));
}

/** Returns the note on the page of a mirrored topic. */
export function readOnlyNote(mirror, mayOpen) {
  return [t('mi_copy'), ' ', mayOpen ? linkTo(mirror) : mirror, '.'];
}

export function open(main, context) {
  return context.argument ? one(main, context) : list(main);
}

function list(main) {
  const body = h('div', {class: 'card'}, t('loading'));
  main.append(h('div', {class: 'head'}, h('h1', {}, t('mirrors'))), body);
  return reloading(
    body,
    EVERY_MS,
    () => get('mirrors'),
    ({mirrors}) =>
      mirrors.length === 0
        ? h('p', {class: 'empty'}, t('mi_none'))
        : listTable(
            [
              [t('mi_mirror')],
              [t('mi_source'), 'reason'],
              [t('state')],
              [t('mi_progress')],
              [t('lag'), 'num'],
              [t('mi_behind'), 'num'],
              [t('mi_rate'), 'num minor'],
              [t('topics'), 'num minor'],
              [t('partitions'), 'num minor'],
            ],
            mirrors.map(m => [
              linkTo(m.name),
              m.source,
              explained(m, m.sourceAhead > 0 ? h('span', {class: 'badtext'}, t('mi_ahead')) : m.reason),
              percentOf(m),
              lagOf(m),
              known(m.behindMs, duration),
              rate(m.bytesPerSecond),
              count(m.topics),
              count(m.partitions),
            ]),
          ),
  );
}

function one(main, {argument: name, values}) {
  const body = h('div', {class: 'stack', id: 'mirror'}, t('loading'));
  const listing = listState('mirrors/' + encodeURIComponent(name), values, () => load());
  main.append(
    h(
      'div',
      {class: 'head'},
      h('a', {href: '#/mirrors'}, t('mirrors')),
      h('span', {class: 'soft'}, '/'),
      h('h1', {}, name),
      h('span', {class: 'grow'}),
      listing.filter,
    ),
    body,
  );
  const {load, beat} = reloading(
    body,
    EVERY_MS,
    () => get('mirror', {...listing.values(), mirror: name}),
    m => [
      summary(m),
      findings(m),
      sentences('blockers', m.sync?.blockers),
      sentences('problems', m.sync?.problems),
      sentences('remaining', m.remaining),
      grown(m),
      aborted(m),
      partitions(m, listing),
    ],
  );
  return {
    beat,
    turn(to) {
      if (to.argument === name) listing.show(to.values);
      return to.argument === name;
    },
  };
}

function summary(m) {
  const fact = (words, value, title) => h('div', {title}, h('div', {class: 'soft'}, words), h('b', {}, value));
  const copying = [
    fact(t('mi_progress'), percentOf(m)),
    fact(t('lag'), lagOf(m)),
    fact(t('mi_behind'), known(m.behindMs, duration)),
    fact(t('mi_contact'), known(m.contactAgeMs, ago)),
    fact(t('mi_rate'), rate(m.bytesPerSecond), t('mi_limit', {rate: rate(m.rateLimit)})),
    fact(t('groups'), known(m.sync?.groups)),
    fact(t('mi_offsets'), known(m.sync?.offsetsAgeMs, ago)),
    fact(t('mi_acls'), known(m.sync?.acls)),
  ];
  return h(
    'section',
    {class: 'card', id: 'lag'},
    h(
      'div',
      {class: 'row facts'},
      fact(t('state'), stateOf(m)),
      fact(t('mi_source'), m.source, t('clusterid') + ' ' + m.sourceClusterId),
      fact(t('topics'), count(m.topics)),
      !isWritable(m) && copying,
    ),
    m.state === 'WAITING' && m.findings.length === 0 && h('p', {class: 'soft'}, m.reason),
    !m.sync && !isWritable(m) && h('p', {class: 'warntext'}, t('mi_nosync')),
  );
}

function findings(m) {
  const shown = m.findings.filter(f => !LISTED.includes(f.code));
  return (
    shown.length > 0 &&
    h(
      'section',
      {class: 'card', id: 'findings'},
      shown.map(f =>
        h(
          'div',
          {class: 'finding'},
          h('span', {class: 'pill ' + SEVERITY_CLASS[f.severity]}, t(f.severity)),
          h('p', {}, h('b', {}, f[currentLanguage()].what)),
          h('p', {}, f[currentLanguage()].remedy),
        ),
      ),
    )
  );
}

function section(name, ...content) {
  return h('section', {class: 'card', id: 'mirror-' + name}, h('h2', {}, t('mi_' + name)), content);
}

function sentences(name, texts) {
  return (
    texts?.length > 0 &&
    section(
      name,
      h(
        'ul',
        {},
        texts.map(text => h('li', {}, text)),
      ),
    )
  );
}

function grown(m) {
  return (
    m.sync?.grown.length > 0 &&
    section(
      'grown',
      listTable(
        [[t('partition')], [t('mi_end'), 'num'], [t('mi_sourceend'), 'num']],
        m.sync.grown.map(p => [partitionOf(p), count(p.end), count(p.sourceEnd)]),
      ),
    )
  );
}

function aborted(m) {
  return (
    m.abortedTotal > 0 &&
    section(
      'aborted',
      h(
        'p',
        {class: 'soft'},
        t('mi_abortedhint'),
        m.abortedTotal > m.aborted.length &&
          ' ' + t('mi_abortedshown', {n: count(m.aborted.length), all: count(m.abortedTotal)}),
      ),
      listTable(
        [[t('partition')], [t('mi_producer'), 'num'], [t('mi_first'), 'num']],
        m.aborted.map(p => [partitionOf(p), p.producerId, count(p.firstOffset)]),
      ),
    )
  );
}

function partitions(m, listing) {
  return h(
    'section',
    {class: 'card', id: 'mirror-partitions'},
    h('h2', {}, t('partitions')),
    m.rows.length === 0
      ? h('p', {class: 'empty'}, t(m.topics ? 'notopicmatch' : 'mi_notopics'))
      : [
          listTable(
            [
              [t('partition')],
              [t('state')],
              [t('lag'), 'num'],
              [t('mi_behind'), 'num'],
              [t('mi_end'), 'num'],
              [t('mi_sourceend'), 'num'],
              [t('mi_contact'), 'num minor'],
              [t('leader_'), 'num minor'],
            ],
            m.rows.map(p => [
              partitionOf(p),
              explained(p, p.reason),
              lagOf(p),
              known(p.behindMs, duration),
              known(p.end),
              known(p.sourceEnd),
              known(p.contactAgeMs, ago),
              known(p.leader, String),
            ]),
          ),
          h('p', {class: 'soft'}, t('mi_sourceendhint')),
        ],
    pager(m, from => listing.set({from})),
  );
}
