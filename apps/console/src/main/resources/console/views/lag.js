// The presentation of a group's lag: its amount, trend and diagnosis.

import {h, svg, clock} from '../dom.js';
import {count, derived, figure} from '../figures.js';
import {t, tn, addWords} from '../words.js';

addWords({
  en: {
    lag_trend: 'Trend',
    lag_deleted: '({n} deleted unread)',
    lag_deletedhint:
      'Retention or a truncation deleted records before the group read them. They are not part of the lag.',
    lag_diagnosis: 'Diagnosis',
    lag_change: 'From {first} at {since} to {last} now. Maximum: {most}.',
    lag_PROBLEM: 'needs attention',
    laghint_PROBLEM:
      'Records cannot be delivered, or dead letters cannot be written. The page of the group shows the cause.',
    lag_NO_MEMBERS: 'no members',
    lag_SHUTTING_DOWN: 'shutting down',
    laghint_SHUTTING_DOWN: 'An instance has failed, and has asked the others to stop.',
    lag_NOT_READY: 'not ready',
    laghint_NOT_READY:
      'No task runs until the topics are corrected. The log of the application has the reason that the broker reports.',
    lag_REBALANCING: 'rebalancing',
    lag_NO_COMMITS: 'not committing',
    lag_UNKNOWN: 'partly unknown',
    lag_HIDDEN: 'partly hidden',
    laghint_HIDDEN: 'Ask the owners of its other topics, or an administrator.',
    lag_THROTTLED: 'slowed by a quota',
    laghint_THROTTLED: 'Read less, or ask an administrator to raise the quota.',
    lag_hidden: 'hidden',
    lag_omits: 'The lag omits topics that you may not describe. Their partitions: {n}.',
    lag_UP_TO_DATE: 'up to date',
    lag_STUCK_1: 'stuck on partition {list}',
    lag_STUCK: 'stuck on partitions {list}',
    lag_UNASSIGNED_1: 'no member for partition {list}',
    lag_UNASSIGNED: 'no member for partitions {list}',
    lag_FALLING_BEHIND: 'falling behind',
    lag_CATCHING_UP: 'catching up',
    lag_CONSUMING: 'consuming',
    lagbadge_STUCK: 'stuck',
    lagbadge_FAR_BEHIND: 'far behind',
    lagbadge_STOPPED: 'stopped',
    lag_more: '{list} and {n} more',
    laghint_NO_MEMBERS: 'Start the consumers, or delete the group if it is no longer used.',
    laghint_REBALANCING:
      'Partitions are being assigned to members. If this persists, check for consumers that restart or exceed max.poll.interval.ms.',
    laghint_STUCK:
      'Records are waiting, but the committed offset has not changed for at least a minute. Check the member, and click the committed offset to see the next record.',
    laghint_UNASSIGNED:
      'The group has offsets for partitions that no member reads. Check the subscriptions of its consumers.',
    laghint_NO_COMMITS: 'The group has members but no committed offsets, so its lag is unknown.',
    laghint_UNKNOWN: 'Some partitions have no committed offset, or their leader is not responding.',
    laghint_UP_TO_DATE: 'No records are waiting for the group.',
    laghint_FALLING_BEHIND:
      'Records are written faster than they are consumed. Add consumers, or reduce the processing time.',
    laghint_CATCHING_UP: 'The lag has decreased in the last minutes.',
    laghint_CONSUMING: 'The lag shows no clear trend, and no partition has been stuck for a minute.',
  },
  ko: {
    lag_trend: '추이',
    lag_deleted: '(읽기 전 삭제 {n}개)',
    lag_deletedhint:
      '그룹이 읽기 전에 보존 정책이나 삭제 요청으로 레코드가 삭제되었습니다. 이 레코드는 지연에 포함되지 않습니다.',
    lag_diagnosis: '진단',
    lag_change: '{since}에 {first}, 현재 {last}. 최댓값: {most}.',
    lag_PROBLEM: '확인 필요',
    laghint_PROBLEM: '레코드를 전달할 수 없거나 데드 레터를 기록할 수 없습니다. 원인은 그룹 페이지에 표시됩니다.',
    lag_NO_MEMBERS: '멤버 없음',
    lag_SHUTTING_DOWN: '종료 중',
    laghint_SHUTTING_DOWN: '한 인스턴스에서 오류가 발생해 다른 인스턴스에 종료를 요청했습니다.',
    lag_NOT_READY: '준비되지 않음',
    laghint_NOT_READY:
      '토픽 문제를 해결할 때까지 태스크가 실행되지 않습니다. 브로커가 보고한 원인은 애플리케이션 로그에 있습니다.',
    lag_REBALANCING: '리밸런싱 중',
    lag_NO_COMMITS: '커밋하지 않음',
    lag_UNKNOWN: '일부 알 수 없음',
    lag_HIDDEN: '일부 숨겨짐',
    laghint_HIDDEN: '다른 토픽의 소유자나 관리자에게 문의하세요.',
    lag_THROTTLED: '할당량으로 느려짐',
    laghint_THROTTLED: '읽는 양을 줄이거나 관리자에게 할당량을 늘려 달라고 요청하세요.',
    lag_hidden: '숨겨짐',
    lag_omits: '볼 권한이 없는 토픽의 파티션 {n}개는 지연에 포함되지 않습니다.',
    lag_UP_TO_DATE: '지연 없음',
    lag_STUCK_1: '파티션 {list}에서 멈춤',
    lag_STUCK: '파티션 {list}에서 멈춤',
    lag_UNASSIGNED_1: '파티션 {list}에 멤버 없음',
    lag_UNASSIGNED: '파티션 {list}에 멤버 없음',
    lag_FALLING_BEHIND: '지연 증가 중',
    lag_CATCHING_UP: '따라잡는 중',
    lag_CONSUMING: '소비 중',
    lagbadge_STUCK: '멈춤',
    lagbadge_FAR_BEHIND: '크게 뒤처짐',
    lagbadge_STOPPED: '중지됨',
    lag_more: '{list} 외 {n}개',
    laghint_NO_MEMBERS: '컨슈머를 시작하거나, 더 이상 사용하지 않는 그룹이면 삭제하세요.',
    laghint_REBALANCING:
      '파티션을 멤버에게 할당하는 중입니다. 계속되면 컨슈머가 재시작되거나 max.poll.interval.ms를 초과하는지 확인하세요.',
    laghint_STUCK:
      '대기 중인 레코드가 있지만 커밋된 오프셋이 1분 이상 바뀌지 않았습니다. 멤버를 확인하고, 커밋된 오프셋을 클릭해 다음 레코드를 살펴보세요.',
    laghint_UNASSIGNED: '그룹의 오프셋은 있지만 읽는 멤버가 없는 파티션이 있습니다. 컨슈머의 구독을 확인하세요.',
    laghint_NO_COMMITS: '그룹에 멤버는 있지만 커밋된 오프셋이 없어 지연을 알 수 없습니다.',
    laghint_UNKNOWN: '일부 파티션에 커밋된 오프셋이 없거나 리더가 응답하지 않습니다.',
    laghint_UP_TO_DATE: '그룹이 읽을 레코드가 남아 있지 않습니다.',
    laghint_FALLING_BEHIND:
      '레코드가 소비되는 속도보다 빠르게 기록되고 있습니다. 컨슈머를 추가하거나 처리 시간을 줄이세요.',
    laghint_CATCHING_UP: '최근 몇 분 동안 지연이 줄었습니다.',
    laghint_CONSUMING: '지연에 뚜렷한 추세가 없으며, 1분 이상 멈춘 파티션도 없습니다.',
  },
});

const SEVERITY = {
  PROBLEM: 'badtext',
  SHUTTING_DOWN: 'badtext',
  NOT_READY: 'badtext',
  STUCK: 'badtext',
  UNASSIGNED: 'warntext',
  FALLING_BEHIND: 'warntext',
  REBALANCING: 'warntext',
  UP_TO_DATE: 'goodtext',
  CATCHING_UP: 'goodtext',
};

export function age(seconds) {
  if (seconds < 0) return t('unknown');
  if (seconds < 1) return seconds === 0 ? '–' : '< ' + t('s', {n: 1});
  if (seconds < 120) return t('s', {n: Math.round(seconds)});
  if (seconds < 7200) return t('min', {n: Math.round(seconds / 60)});
  if (seconds < 172800) return t('h', {n: Math.round(seconds / 3600)});
  return t('d', {n: Math.round(seconds / 86400)});
}

/** Formats a group's lag. It is never "up to date" while the lag of a partition is unknown. */
export function lagOf(g) {
  if (g.commits === 0 && !g.hidden) return t('nocommits');
  if (g.hidden && Number(g.lag) === 0) return t('lag_hidden');
  return count(g.lag);
}

/** Formats the age of a group's oldest unconsumed record. */
export const timeLagOf = g => figure(g.seconds, age);

/** Marks the lag of a consumer group, or of one of its partitions, if records were deleted before it read them. */
export const deletedOf = ({type, deleted}) =>
  type !== 'share' &&
  deleted > 0 &&
  h(
    'small',
    {class: 'warntext', title: t('lag_deletedhint')},
    ' ',
    h('span', {class: 'unbroken'}, t('lag_deleted', {n: count(deleted)})),
  );

/** Returns whether the diagnosis is that the group has no members. A page then omits its other ways of showing this. */
export const hasNoMembers = g => g.diagnosis?.kind === 'NO_MEMBERS';

/** Marks a group that Health lists as a finding, unless the diagnosis already states that finding. */
export const badgeOf = g =>
  g.problem &&
  !hasNoMembers(g) &&
  g.problem !== g.diagnosis?.kind &&
  h('span', {class: 'tag bad'}, t('lagbadge_' + g.problem));

function severityOf(g) {
  if (!hasNoMembers(g)) return SEVERITY[g.diagnosis.kind];
  return g.problem ? 'badtext' : g.lag > 0 && 'warntext';
}

export function diagnosisOf(g) {
  if (!g.diagnosis) return '–';
  const {kind, partitions, total} = g.diagnosis;
  const named = partitions.map(p => (g.topics > 1 ? `${p.topic}-${p.partition}` : p.partition)).join(', ');
  const list = total > partitions.length ? t('lag_more', {list: named, n: count(total - partitions.length)}) : named;
  const text = tn('lag_' + kind, total, {list});
  return h(
    'span',
    {class: severityOf(g), title: t('laghint_' + kind)},
    list ? text : h('span', {class: 'unbroken'}, text),
  );
}

/** Describes the trend of a group, which is a list of [time, lag], in words. */
export function trendText({trend, lag: now}) {
  const text = lag => count(derived(now, lag));
  return t('lag_change', {
    first: text(trend[0][1]),
    since: clock(trend[0][0]),
    last: text(trend.at(-1)[1]),
    most: text(Math.max(...trend.map(([, lag]) => lag))),
  });
}

/** Draws the trend of a group from zero to its maximum. */
export function trendOf(g) {
  const {trend} = g;
  if (!(trend?.length > 1)) return '–';
  const since = trend[0][0];
  const span = Math.max(1, trend.at(-1)[0] - since);
  const most = Math.max(1, ...trend.map(([, lag]) => lag));
  const points = trend
    .map(([time, lag]) => `${((100 * (time - since)) / span).toFixed(1)},${(100 - (100 * lag) / most).toFixed(1)}`)
    .join(' ');
  return svg(
    'svg',
    {class: 'trend', viewBox: '0 0 100 100', preserveAspectRatio: 'none', role: 'img'},
    svg('title', {}, trendText(g)),
    svg('polygon', {points: `0,100 ${points} 100,100`}),
    svg('polyline', {points}),
  );
}
