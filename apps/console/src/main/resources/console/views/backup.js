// The state of the backup, below the findings of the health view.

import {h, table} from '../dom.js';
import {bytes, count} from '../figures.js';
import {t, addWords} from '../words.js';
import {age} from './lag.js';

addWords({
  en: {
    bk_title: 'Backup',
    bk_ago: '{age} ago',
    bk_point: 'Newest restore point',
    bk_checked: 'Last check for missing objects',
    bk_damaged: 'Damaged ranges',
    bk_unreadable: 'Ranges that consumers cannot read',
    bk_locations: 'Other locations',
    bk_nolocation: 'None is needed',
    bk_location: '{url} ({bytes} left to copy)',
    bk_awaited: '{url} (until the next restore point)',
    bk_purges: 'Pending purges',
    bk_partition: 'Partition',
    bk_offsets: 'Offsets',
    bk_affects: 'Affects',
    bk_consumers: 'Consumers and restore points',
    bk_points: 'Restore points',
    bk_cause: 'Cause',
  },
  ko: {
    bk_title: '백업',
    bk_ago: '{age} 전',
    bk_point: '최신 복원 지점',
    bk_checked: '마지막 누락 객체 검사',
    bk_damaged: '손상된 구간',
    bk_unreadable: '컨슈머가 읽을 수 없는 구간',
    bk_locations: '다른 위치',
    bk_nolocation: '필요한 위치 없음',
    bk_location: '{url} (복사할 데이터 {bytes})',
    bk_awaited: '{url} (다음 복원 지점까지)',
    bk_purges: '대기 중인 영구 삭제',
    bk_partition: '파티션',
    bk_offsets: '오프셋',
    bk_affects: '영향',
    bk_consumers: '컨슈머와 복원 지점',
    bk_points: '복원 지점',
    bk_cause: '원인',
  },
});

const ago = ms => (ms === undefined ? t('unknown') : t('bk_ago', {age: age(Math.max(1, ms) / 1000)}));

const locations = (all, isChecked) =>
  all.length
    ? all.map(it => h('div', {}, t(it.bytes ? 'bk_location' : 'bk_awaited', {url: it.url, bytes: bytes(it.bytes)})))
    : t(isChecked ? 'bk_nolocation' : 'unknown');

const damageTable = damage =>
  table(
    ['bk_partition', 'bk_offsets', 'bk_affects', 'bk_cause'].map(key => [t(key), key === 'bk_cause' && 'cause']),
    damage.map(it => [
      `${it.topic}-${it.partition}`,
      `${it.from}–${it.end - 1}`,
      t(it.isUnreadable ? 'bk_consumers' : 'bk_points'),
      it.cause,
    ]),
  );

/** Returns the content of the backup's card. The absence of damage is unknown until the first check. */
export function backupFacts({ageMs, checkAgeMs, health}) {
  const isChecked = ageMs !== undefined && checkAgeMs !== undefined;
  const none = isChecked && !health?.checkProblem ? count(0) : t('unknown');
  const ranges = n => (n > 0 ? h('b', {class: 'badtext'}, count(n)) : none);
  const facts = [
    ['bk_point', ago(ageMs)],
    ['bk_checked', ago(checkAgeMs)],
    ['bk_damaged', ranges(health?.damagedRanges)],
    ['bk_unreadable', ranges(health?.unreadableRanges)],
    ['bk_locations', health ? locations(health.otherLocations, isChecked) : t('unknown')],
    ['bk_purges', health ? count(health.pendingPurges.length) : t('unknown')],
  ];
  return [
    h('h2', {}, t('bk_title')),
    h(
      'dl',
      {},
      facts.map(([key, value]) => [h('dt', {class: 'soft'}, t(key)), h('dd', {}, value)]),
    ),
    health?.damage.length ? damageTable(health.damage) : null,
  ];
}
