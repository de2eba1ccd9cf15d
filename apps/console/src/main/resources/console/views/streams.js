// The parts of a streams group's page: the conditions that prevent it from running, and its tasks by process.

import {h} from '../dom.js';
import {count} from '../figures.js';
import {t, tn, addWords} from '../words.js';
import {listTable} from './listing.js';

addWords({
  en: {
    st_process: 'Process',
    st_endpoint: 'Endpoint',
    st_active: 'Active tasks',
    st_standby: 'Standby tasks',
    st_lag: '{task} (lag {n})',
    st_size_1: '{name} (1 partition{needs})',
    st_size: '{name} ({n} partitions{needs})',
    st_needs: ', needs {n}',
    st_shutdown: 'Shutdown requested',
    st_requester: 'Member {member} of process {process}',
    st_shutdownhint:
      'The log of that process has the error. The request does not apply to instances that started after it. Members that have yet to stop: {n}.',
    st_replaceable: 'The next instance may bring a new topology. The offsets remain.',
    st_inuse: 'The topology is in use. To deploy another one, stop all instances first.',
    st_MISSING_SOURCE_TOPICS: 'Missing source topics',
    sthint_MISSING_SOURCE_TOPICS: 'The broker never creates source topics. Create them on the Topics page.',
    st_UNEQUAL_PARTITION_COUNTS: 'Unequal partition counts',
    sthint_UNEQUAL_PARTITION_COUNTS:
      'Topics that are joined need the same count. Add partitions, or repartition in the application.',
    st_WRONG_PARTITION_COUNTS: 'Internal topics with a wrong partition count',
    sthint_WRONG_PARTITION_COUNTS:
      'This usually follows the growth of a source. Stop the application. When the group is empty, delete its internal topics and its local state, and reset its offsets to the earliest. It then reads its input again.',
    st_MISSING_INTERNAL_TOPICS: 'Missing internal topics',
    sthint_MISSING_INTERNAL_TOPICS:
      'The broker creates them once the other topics are correct. If they stay missing, the log of the application has the reason, such as a missing CREATE permission.',
  },
  ko: {
    st_process: '프로세스',
    st_endpoint: '엔드포인트',
    st_active: '활성 태스크',
    st_standby: '스탠바이 태스크',
    st_lag: '{task} (지연 {n})',
    st_size: '{name} (파티션 {n}개{needs})',
    st_needs: ', {n}개 필요',
    st_shutdown: '종료 요청됨',
    st_requester: '프로세스 {process}의 멤버 {member}',
    st_shutdownhint:
      '오류는 해당 프로세스의 로그에 있습니다. 요청 이후에 시작한 인스턴스에는 적용되지 않습니다. 아직 종료되지 않은 멤버: {n}개.',
    st_replaceable: '다음 인스턴스는 새 토폴로지를 사용할 수 있습니다. 오프셋은 유지됩니다.',
    st_inuse: '토폴로지가 사용 중입니다. 다른 토폴로지를 배포하려면 먼저 모든 인스턴스를 중지하세요.',
    st_MISSING_SOURCE_TOPICS: '소스 토픽 없음',
    sthint_MISSING_SOURCE_TOPICS: '브로커는 소스 토픽을 생성하지 않습니다. 토픽 페이지에서 생성하세요.',
    st_UNEQUAL_PARTITION_COUNTS: '파티션 수 불일치',
    sthint_UNEQUAL_PARTITION_COUNTS:
      '조인하는 토픽은 파티션 수가 같아야 합니다. 파티션을 추가하거나 애플리케이션에서 리파티션하세요.',
    st_WRONG_PARTITION_COUNTS: '파티션 수가 잘못된 내부 토픽',
    sthint_WRONG_PARTITION_COUNTS:
      '주로 소스 토픽의 파티션을 늘린 뒤에 발생합니다. 애플리케이션을 중지하고 그룹이 비면 내부 토픽과 로컬 상태를 삭제한 다음 오프셋을 처음으로 재설정하세요. 그러면 입력을 처음부터 다시 읽습니다.',
    st_MISSING_INTERNAL_TOPICS: '내부 토픽 없음',
    sthint_MISSING_INTERNAL_TOPICS:
      '다른 토픽에 문제가 없으면 브로커가 생성합니다. 계속 생성되지 않으면 애플리케이션 로그에서 CREATE 권한 부족 등의 원인을 확인하세요.',
  },
});

const MAX_NAMED = 50;

function listOf(items, format) {
  const list = items.slice(0, MAX_NAMED).map(format).join(', ') || '–';
  return items.length > MAX_NAMED ? t('lag_more', {list, n: count(items.length - MAX_NAMED)}) : list;
}

function topicText({name, partitions, required}) {
  const needs = required ? t('st_needs', {n: count(required)}) : '';
  return partitions ? tn('st_size', partitions, {name, needs}) : name;
}

export const problemCard = ({kind, topics}) =>
  h(
    'section',
    {class: 'card topology'},
    h('h2', {class: 'badtext'}, t('st_' + kind)),
    h('p', {}, h('b', {}, listOf(topics, topicText))),
    h('p', {}, t('sthint_' + kind)),
  );

export const shutdownCard = ({requester, members}) =>
  h(
    'section',
    {class: 'card'},
    h('h2', {class: 'badtext'}, t('st_shutdown')),
    h('p', {}, h('b', {}, t('st_requester', requester))),
    h('p', {}, t('st_shutdownhint', {n: count(members)})),
  );

export const topologyNote = ({acceptsNewTopology}) =>
  h('p', {class: 'soft'}, t(acceptsNewTopology ? 'st_replaceable' : 'st_inuse'));

/** Lists members, which are sorted by process. Only the first row of a process describes it. */
export function threadTable(members, hostOf) {
  const standbyText = ({task, lag}) => (lag === undefined ? task : t('st_lag', {task, n: count(lag)}));
  return listTable(
    ['st_process', 'host', 'st_endpoint', 'client', 'st_active', 'st_standby'].map(key => [t(key)]),
    members.map((m, i) => [
      ...(m.process === members[i - 1]?.process
        ? ['', '', '']
        : [h('code', {}, m.process), hostOf(m), m.endpoint ?? '–']),
      h('span', {title: m.id}, m.client),
      listOf(m.active, String),
      listOf(m.standby, standbyText),
    ]),
  );
}
