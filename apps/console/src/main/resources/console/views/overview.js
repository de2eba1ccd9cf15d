// The first page: problems, then throughput, disk usage and lag, the brokers and the latest incidents.

import {h, fill, renew, shortName} from '../dom.js';
import {count, omissions} from '../figures.js';
import {get} from '../net.js';
import {t, addWords} from '../words.js';
import {brokerLink, brokerTable, diskOf, loadBrokers} from './brokers.js';
import {chartGrid} from './charts.js';
import {feed} from './events.js';
import {findingOf, problemsOf, summary} from './health.js';
import {age, deletedOf, diagnosisOf, lagOf} from './lag.js';
import {reloading} from './listing.js';

addWords({
  en: {
    ov_size: 'Topics: {topics} · Partitions: {partitions}',
    ov_backup: ' · Age of the last restore point: {age}',
    ov_problems: 'Problems',
    ov_findings: 'All findings ({n})',
    ov_remedy: 'What to do',
    ov_lag: 'Highest lag',
    ov_groups: 'All groups ({n})',
  },
  ko: {
    ov_size: '토픽 {topics}개 · 파티션 {partitions}개',
    ov_backup: ' · 최신 복원 지점 이후 경과: {age}',
    ov_problems: '문제',
    ov_findings: '모든 점검 결과({n})',
    ov_remedy: '권장 조치',
    ov_lag: '지연(lag) 상위 그룹',
    ov_groups: '모든 그룹({n})',
  },
});

const EVERY_MS = 5000;
const MOST_ROWS = 5;
const BROKER_FACTS = ['broker_', 'state', 'br_leaders', 'replicas', 'late'];

const heading = (key, href, link) => h('h2', {}, t(key), href && h('a', {href}, link));
const pairs = rows =>
  h(
    'dl',
    {},
    rows.slice(0, MOST_ROWS).map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]),
  );

export function open(main, {state}) {
  const size = h('span', {class: 'soft'});
  const [problems, disks, lags, brokers] = ['findings', 'disks', 'top-lags', 'broker-list'].map(id =>
    h('section', {class: 'card', id}, t('loading')),
  );
  const charts = chartGrid(state, {keys: ['c_bytes'], namesOffline: false});
  const events = feed(MOST_ROWS);
  main.append(
    h('div', {class: 'head'}, h('h1', {}, t('overview')), size),
    h(
      'div',
      {class: 'overview'},
      problems,
      h('div', {id: 'throughput'}, charts.grid, charts.missing),
      disks,
      lags,
      brokers,
      events.element,
    ),
  );

  let drawn = '';
  function drawProblems() {
    const [kind, words] = summary(state);
    const now = JSON.stringify([kind, words, state.findings]);
    if (now === drawn) return;
    drawn = now;
    const found = problemsOf(state);
    const unfolded = [...problems.querySelectorAll('details[open]')].map(({dataset}) => dataset.code);
    const problem = f => {
      const [severity, what, remedy] = findingOf(f);
      const attributes = {class: 'problem', 'data-code': f.code, open: unfolded.includes(f.code)};
      return h('details', attributes, h('summary', {}, severity, what, h('span', {}, t('ov_remedy'))), remedy);
    };
    const link = state.findings?.length > 0 && ['#/health', t('ov_findings', {n: state.findings.length})];
    problems.className = 'card ' + kind;
    // The findings are a few seconds older than the summary, which therefore decides whether all is well.
    renew(
      problems,
      found.length
        ? [heading('ov_problems', ...link), found.slice(0, MOST_ROWS).map(problem)]
        : heading(kind === 'good' ? 'nofindings' : words, ...(link || [])),
    );
  }

  function drawBrokers({brokers: all}) {
    const free = ({disk}) => (disk ? disk.usableBytes / disk.totalBytes : -1);
    const fullestFirst = all.toSorted((a, b) => free(a).toFixed(2) - free(b).toFixed(2));
    renew(disks, heading('disk'), pairs(fullestFirst.map(b => [brokerLink(b), diskOf(b)])));
    return [heading('brokers', '#/map', t('map')), brokerTable(all, state.pulse, BROKER_FACTS)];
  }

  async function askBrokers() {
    try {
      return await loadBrokers(state);
    } catch (failure) {
      fill(disks, heading('disk'), t('unknown'));
      throw failure;
    }
  }

  const drawLags = ({groups, total}) => [
    heading('ov_lag', total > 0 && '#/groups', t('ov_groups', {n: count(total)})),
    omissions(total),
    total > 0
      ? pairs(
          groups.map(g => [
            [
              h('a', {href: g.described && '#/groups/' + encodeURIComponent(g.id)}, shortName(g.id)),
              h('small', {}, diagnosisOf(g)),
              deletedOf(g),
            ],
            h('b', {}, lagOf(g)),
          ]),
        )
      : total === 0 && h('p', {class: 'soft'}, t('nogroups')),
  ];

  const parts = [
    charts,
    events,
    reloading(brokers, EVERY_MS, askBrokers, drawBrokers),
    reloading(lags, EVERY_MS, () => get('groups', {sort: 'lag', descending: true, limit: MOST_ROWS}), drawLags),
  ];
  const busy = new Set();
  return {
    async beat(_, changed) {
      if (!state.pulse.may.cluster) return location.replace('#/map');
      size.textContent = t('ov_size', {topics: count(state.pulse.topics), partitions: count(state.pulse.partitions)});
      const ageMs = state.backup?.ageMs;
      if (state.backup)
        size.append(t('ov_backup', {age: ageMs === undefined ? t('unknown') : age(Math.max(1, ageMs) / 1000)}));
      drawProblems();
      // A part that waits for a failing broker must not delay the next poll, and with it the other parts.
      for (const part of parts.filter(it => !busy.has(it))) {
        busy.add(part);
        part.beat(state, changed).finally(() => busy.delete(part));
      }
    },
    silent: drawProblems,
    close: charts.close,
  };
}
