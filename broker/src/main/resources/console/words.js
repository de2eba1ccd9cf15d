// The texts of the console in each language. {name} is a placeholder; a key ending in _1 is the singular form.

const EN = {
  map: 'Map', topics: 'Topics', groups: 'Groups', clients: 'Clients', charts: 'Charts', moves: 'Reassignments', events: 'Events', health: 'Health', denials: 'Denials',
  login: 'Log in', logout: 'Log out', user: 'User', password: 'Password', wrongpassword: 'Invalid user name or password.', loginhint: 'Log in as a cluster user. To create a user, run: ./dure user create NAME',
  nonevisible: 'You do not have permission to see any topic. An administrator can grant it with: ./dure acl add USER --read TOPIC',
  denialshint: 'Requests that the brokers have denied since startup, newest first.', nodenials: 'No requests have been denied.', deniedwhat: 'Operation', times: 'Count', norule: 'No ACL allows this operation.', deniedby: 'Denied by ACL: {rule}.',
  for_CONSUME: 'To allow consuming:', for_PRODUCE: 'To allow producing:', for_PRODUCE_TO_UNKNOWN: 'To allow producing (replace TOPIC with the topic name):', for_EXACT: 'To allow only this operation:', for_REMOVE_RULE: 'To remove the ACL:',
  nocommand: 'No command is suggested because this name is not safe to use on a command line.',
  hiddendenials_1: '1 denial is hidden because you do not have permission to describe its resource.', hiddendenials: '{n} denials are hidden because you do not have permission to describe their resources.',
  views: 'Views', skip: 'Skip to content', language: 'Language', theme: 'Toggle dark mode', node: 'connected to broker {node}', readonly: 'read-only',
  well: 'healthy', starting: 'starting', offline_1: '1 offline partition', offline: '{n} offline partitions',
  away_1: 'broker {list} is offline', away: 'brokers {list} are offline', behind_1: '1 under-replicated partition', behind: '{n} under-replicated partitions',
  moving_1: '1 partition being reassigned', moving: '{n} partitions being reassigned', nocontroller: 'no controller',
  silent: 'Broker {node} is not responding', noresponse: 'The broker is not responding', outdated: 'out of date',
  stalesince: 'This page shows the state as of {time}.', resumes: 'Updates resume automatically when the broker responds.', otherconsoles: 'Other consoles:', noconsolelinks: 'Open the console of another broker. Its address is in the ready line of that broker.',
  notopicmatch: 'No matching topics.', nogroupmatch: 'No matching groups.', noclientmatch: 'No matching clients.',
  nocommits: 'no commits', atleast: 'at least {n}', uncommitted: 'Partitions without committed offsets', uncommittedhint: 'These partitions are assigned to members, but the group has not committed offsets for them, so their lag is unknown.',
  failed: 'Failed to load: {why}', loading: 'loading …', filter: 'Filter', internal: 'internal topics', of: '{from}–{to} of {total}', back: 'Previous', forward: 'Next',
  broker: 'Broker {id}', controller: 'controller', voter: 'voter', gone: 'offline', leads: 'as leader', copies: 'replicas', follows: 'as follower', late: 'out of sync', rack: 'rack {rack}',
  mapempty: 'No topics yet. Start a producer, or run: ./dure topic create NAME', maphint: 'Use the arrow keys to move between tiles, and Enter to open the topic.',
  leader: 'leader', follower: 'follower, in sync', adding: 'new replica, catching up', removing: 'being removed', lost: 'on an offline broker', orphan: 'no leader', nocopy: 'no replica',
  told: '{topic}-{p} on broker {broker}: {state}. Leader: {leader}. ISR: {inSync}. Epoch: {epoch}.', none: 'none',
  sums: 'There are too many partitions ({partitions}) to show individually. Each cell shows the number of leaders, followers and out-of-sync replicas. Select a topic to see its partitions.',
  topic: 'Topic', partitions: 'Partitions', replicas: 'Replicas', state: 'State', ok: 'in sync', settings: 'Settings', setting: 'Setting', value: 'Value', source: 'Source',
  changed: 'Overrides', writerate: 'Write rate', clusterid: 'Cluster ID', notopicgroups: 'No group has committed offsets for this topic.', size: 'Size', records: 'Records', start: 'Start offset', end: 'End offset', partition: 'Partition', leader_: 'Leader', epoch: 'Epoch', quorum: 'Write quorum', quorumof: '{q} of {n}',
  src_TOPIC: 'topic', src_BROKER: 'broker', src_CLUSTER: 'cluster', src_START: 'broker startup setting', src_DEFAULT: 'default',
  messages: 'Records', from: 'From', latest: 'newest', earliest: 'oldest', fromoffset: 'offset …', fromtime: 'time …', offset: 'Offset', time: 'Time', read: 'Read', all: 'all', number: 'Limit',
  find: 'Search', findhint: 'in key, value and headers', live: 'Live', pause: 'Pause', livenow: 'New records appear at the top. The latest {n} are kept.', shownof: '{found} of {total} records', shownall_1: '1 record', shownall: 'All {n} records', stop: 'Stop',
  searched: 'Searched {looked} of {total} records, {found} found.', searchon: 'Continue search', older: 'Older', newer: 'Newer',
  quotawait: 'Your read quota is exceeded. Reading resumes in {n} s.',
  passedover_1: '1 record was skipped because records arrived too fast.', passedover: '{n} records were skipped because records arrived too fast.',
  key: 'Key', nokey: 'no key', tombstone: 'null (tombstone)', emptytext: 'empty', binary: 'binary', schema: 'schema {schema}', moreheaders: 'and {n} more', headers: 'Headers',
  aborted: 'aborted', abortedhint: 'The transaction of this record was aborted. Consumers with isolation.level=read_committed do not receive it.',
  waiting: 'not committed yet', waitinghint: 'A transaction is still open. Consumers with isolation.level=read_committed receive this record only after that transaction has ended, and never if the record belongs to an aborted transaction.',
  neverwritten: 'No records have been written to this topic yet.', alldeleted: 'All records in this topic have been deleted, either by retention or on request.', nomessages: 'No records at this position.', notfound: 'No matching records.',
  notopic: 'Topic {topic} does not exist. It may have been deleted.', firstpartitions: 'Showing the first {n} of {all} partitions. Select a partition to see any of the others.',
  p_leaderless_1: 'Partition {partitions} has no leader, so its records are not shown.', p_leaderless: 'Partitions {partitions} have no leader, so their records are not shown.',
  p_silent_1: 'The leader of partition {partitions} did not respond, so its records are not shown.', p_silent: 'The leaders of partitions {partitions} did not respond, so their records are not shown.',
  p_unreadable_1: 'Some records of partition {partitions} could not be read and are not shown.', p_unreadable: 'Some records of partitions {partitions} could not be read and are not shown.',
  record: '{name}, offset {offset}', above: 'Previous record', below: 'Next record', close: 'Close', keysize: 'Key size', valuesize: 'Value size', as_json: 'JSON', as_text: 'text', as_hex: 'hex', asnumber: 'as a number: {number}',
  copy: 'Copy', copied: 'Copied.', nocopying: 'This browser does not allow clipboard access. Select the text and copy it manually.', download: 'Download', showall: 'Show all {size}', fetched: '{n} of {all} …',
  norecord: '{name} has no record at offset {offset}. It was deleted, removed by compaction, or never written.', alldefaults: 'All settings use the cluster defaults.', seeunread: 'Show unconsumed records',
  write: 'Write', writeone: 'Write a record', written: 'Written to partition {partition}, offset {offset}.', anypartition: 'by key', create: 'Create a topic', name: 'Name', defaults: 'default', cleanup: 'Cleanup policy', delete: 'delete (by time and size)', compact: 'compact (latest per key)',
  cancel: 'Cancel', created: 'Created topic {topic}.', remove: 'Delete topic', sure: 'This deletes {topic} and all its records. If restoring is enabled, it is listed under Deleted topics for a limited time. Type the topic name to confirm.', deleted: 'Deleted topic {topic}.',
  group: 'Group', type: 'Type', members: 'Members', member: 'Member', coordinator: 'Coordinator', lag: 'Lag', seconds: 'Time lag', committed: 'Committed offset', client: 'Client', host: 'Host', holds: 'Assignment', nogroups: 'No groups yet. Start a consumer with a group.id to create one.', nomembers: 'This group has no active members.', mostunread: 'Partitions are sorted by lag, highest first.',
  library: 'Library', node_: 'Broker', fetches: 'Fetch requests', heard: 'Last seen', mostclients: 'Showing the {n} most recent clients per broker. Filter by client ID to see others.',
  noclients: 'No client metrics yet. To collect them, run: ./dure config set client-metrics all metrics=org.apache.kafka. interval.ms=10000',
  unknown: 'unknown', s: '{n} s', min: '{n} min', h: '{n} h', d: '{n} days',
  c_records: 'Records written', c_bytes: 'Bytes in and out', c_commit: 'Commit latency', c_produce: 'Produce latency', c_flush: 'Flush latency', c_requests: 'Requests', c_heap: 'Heap', c_connections: 'Connections',
  persecond: '{n}/s', ms: '{n} ms', written_: 'written', read_: 'read', p50: 'p50', p99: 'p99', nonumbers: 'Metrics will appear in a few seconds.',
  nomoves: 'No reassignments in progress.', move: '{topic}-{partition}', movewhat: 'from {from} to {to}', movestate: 'ISR: {inSync}', why: 'Reason', planned: 'Planned reassignments', progress: 'Progress', balance_on: 'balancing is enabled', balance_paused: 'balancing is paused',
  carried: 'Broker load', broker_: 'Broker', disk: 'Disk usage', takesin: 'Bytes in as leader', carriedhint: 'As last reported to the controller. Disk usage and traffic are rebalanced if they remain clearly uneven; small differences are ignored.',
  noevents: 'No events since this broker started.', recent: 'Recent events', allEvents: 'All events', sinceStart: 'Events observed by this broker since startup, newest first.',
  nofindings: 'No problems found.', checked: 'Checked: brokers, leaders, replicas, quorums, addresses, clocks and disks.', what: 'Recommended action', HIGH: 'critical', MEDIUM: 'warning', LOW: 'info',
  e_BROKER_JOINED: 'Broker {broker} joined the cluster ({address}).', e_BROKER_AWAY: 'Broker {broker} went offline.', e_BROKER_BACK: 'Broker {broker} is back online.', e_BROKER_REMOVED: 'Broker {broker} was removed from the cluster.',
  e_CONTROLLER_MOVED: 'The controller moved from broker {from} to broker {to}.',
  e_LEADER_DIED_1: 'Leadership of {partitions} moved from broker {from} to broker {to} because broker {from} is offline.', e_LEADER_DIED: 'Leadership of {count} partitions moved from broker {from} to broker {to} because broker {from} is offline: {partitions}{and}.',
  e_LEADER_HOME_1: 'Leadership of {partitions} moved from broker {from} back to the preferred leader, broker {to}.', e_LEADER_HOME: 'Leadership of {count} partitions moved from broker {from} back to the preferred leader, broker {to}: {partitions}{and}.',
  e_LEADER_MOVED_1: 'Leadership of {partitions} moved from broker {from} to broker {to}.', e_LEADER_MOVED: 'Leadership of {count} partitions moved from broker {from} to broker {to}: {partitions}{and}.',
  e_LEADER_MISSING_1: '{partitions} has no leader. Broker {from} was the leader, and no replica can take over yet.', e_LEADER_MISSING: '{count} partitions have no leader. Broker {from} was the leader, and no replica can take over yet: {partitions}{and}.',
  e_LEADER_FOUND_1: '{partitions} is back online with broker {to} as leader.', e_LEADER_FOUND: '{count} partitions are back online with broker {to} as leader: {partitions}{and}.',
  e_COPY_BEHIND_1: 'The replica of {partitions} on broker {to} is out of sync.', e_COPY_BEHIND: '{count} replicas on broker {to} are out of sync: {partitions}{and}.',
  e_COPY_IN_STEP_1: 'The replica of {partitions} on broker {to} is back in sync.', e_COPY_IN_STEP: '{count} replicas on broker {to} are back in sync: {partitions}{and}.',
  e_MOVE_BEGUN_1: 'Started reassigning {partitions} from replicas {from} to {to}.', e_MOVE_BEGUN: 'Started reassigning {count} partitions from replicas {from} to {to}: {partitions}{and}.',
  e_MOVE_DONE_1: 'Reassignment of {partitions} ended with replicas {to}.', e_MOVE_DONE: 'Reassignment of {count} partitions ended with replicas {to}: {partitions}{and}.',
  e_TOPIC_CREATED: 'Topic {topic} was created with {count} partitions.', e_TOPIC_DELETED: 'Topic {topic} was deleted.', e_TOPIC_SET: 'The settings of topic {topic} changed: {settings}.', and: ' and others',
};

const KO = {
  map: '맵', topics: '토픽', groups: '그룹', clients: '클라이언트', charts: '차트', moves: '재할당', events: '이벤트', health: '상태 점검', denials: '접근 거부',
  login: '로그인', logout: '로그아웃', user: '사용자', password: '비밀번호', wrongpassword: '사용자 이름 또는 비밀번호가 올바르지 않습니다.', loginhint: '클러스터 사용자로 로그인하세요. 사용자 생성: ./dure user create NAME',
  nonevisible: '조회 권한이 있는 토픽이 없습니다. 관리자가 다음 명령으로 권한을 부여할 수 있습니다: ./dure acl add USER --read TOPIC',
  denialshint: '브로커가 시작된 이후 거부한 요청입니다(최신순).', nodenials: '거부된 요청이 없습니다.', deniedwhat: '작업', times: '횟수', norule: '이 작업을 허용하는 ACL이 없습니다.', deniedby: '다음 ACL에 의해 거부됨: {rule}.',
  for_CONSUME: '읽기를 허용하려면:', for_PRODUCE: '쓰기를 허용하려면:', for_PRODUCE_TO_UNKNOWN: '쓰기를 허용하려면(TOPIC을 토픽 이름으로 바꾸세요):', for_EXACT: '이 작업만 허용하려면:', for_REMOVE_RULE: '이 ACL을 삭제하려면:',
  nocommand: '이 이름은 명령줄에서 안전하게 사용할 수 없어 명령을 제안하지 않습니다.',
  hiddendenials: '조회(describe) 권한이 없는 리소스의 거부 {n}건은 숨겼습니다.',
  views: '화면', skip: '본문으로 건너뛰기', language: '언어', theme: '다크 모드 전환', node: '브로커 {node}에 연결됨', readonly: '읽기 전용',
  well: '정상', starting: '시작 중', offline_1: '오프라인 파티션 1개', offline: '오프라인 파티션 {n}개',
  away_1: '브로커 {list} 오프라인', away: '브로커 {list} 오프라인', behind_1: '복제 부족 파티션 1개', behind: '복제 부족 파티션 {n}개',
  moving_1: '재할당 중인 파티션 1개', moving: '재할당 중인 파티션 {n}개', nocontroller: '컨트롤러 없음',
  silent: '브로커 {node}의 응답이 없습니다', noresponse: '브로커의 응답이 없습니다', outdated: '최신 정보 아님',
  stalesince: '이 화면은 {time} 기준입니다.', resumes: '브로커가 응답하면 자동으로 다시 갱신됩니다.', otherconsoles: '다른 콘솔:', noconsolelinks: '다른 브로커의 콘솔을 여세요. 주소는 그 브로커의 ready 줄에 있습니다.',
  notopicmatch: '일치하는 토픽이 없습니다.', nogroupmatch: '일치하는 그룹이 없습니다.', noclientmatch: '일치하는 클라이언트가 없습니다.',
  nocommits: '커밋 없음', atleast: '{n} 이상', uncommitted: '커밋된 오프셋이 없는 파티션', uncommittedhint: '멤버에게 할당되었지만 그룹이 오프셋을 커밋하지 않아 지연(lag)을 알 수 없는 파티션입니다.',
  failed: '불러오지 못했습니다: {why}', loading: '불러오는 중 …', filter: '필터', internal: '내부 토픽', of: '{total}개 중 {from}–{to}', back: '이전', forward: '다음',
  broker: '브로커 {id}', controller: '컨트롤러', voter: '투표자', gone: '오프라인', leads: '리더', copies: '복제본', follows: '팔로워', late: '동기화 안 됨', rack: '랙 {rack}',
  mapempty: '아직 토픽이 없습니다. 프로듀서를 시작하거나 다음 명령을 실행하세요: ./dure topic create NAME', maphint: '화살표 키로 타일 사이를 이동하고 Enter로 토픽을 엽니다.',
  leader: '리더', follower: '팔로워, 동기화됨', adding: '새 복제본, 동기화 중', removing: '제거 중', lost: '오프라인 브로커에 있음', orphan: '리더 없음', nocopy: '복제본 없음',
  told: '브로커 {broker}의 {topic}-{p}: {state}. 리더: {leader}. ISR: {inSync}. 에포크: {epoch}.', none: '없음',
  sums: '파티션이 너무 많아({partitions}개) 개별적으로 표시할 수 없습니다. 각 칸은 리더, 팔로워, 동기화되지 않은 복제본의 수를 나타냅니다. 토픽을 선택하면 파티션을 볼 수 있습니다.',
  topic: '토픽', partitions: '파티션', replicas: '복제본', state: '상태', ok: '동기화됨', settings: '설정', setting: '설정', value: '값', source: '출처',
  changed: '재정의', writerate: '쓰기 속도', clusterid: '클러스터 ID', notopicgroups: '이 토픽에 오프셋을 커밋한 그룹이 없습니다.', size: '크기', records: '레코드', start: '시작 오프셋', end: '끝 오프셋', partition: '파티션', leader_: '리더', epoch: '에포크', quorum: '쓰기 쿼럼', quorumof: '{n}개 중 {q}개',
  src_TOPIC: '토픽', src_BROKER: '브로커', src_CLUSTER: '클러스터', src_START: '브로커 시작 설정', src_DEFAULT: '기본값',
  messages: '레코드', from: '시작 위치', latest: '최신', earliest: '가장 오래된 레코드', fromoffset: '오프셋 …', fromtime: '시각 …', offset: '오프셋', time: '시각', read: '읽기', all: '전체', number: '최대 개수',
  find: '검색', findhint: '키, 값, 헤더에서', live: '실시간', pause: '일시 정지', livenow: '새 레코드가 맨 위에 표시됩니다. 최근 {n}개를 유지합니다.', shownof: '레코드 {total}개 중 {found}개', shownall: '전체 레코드 {n}개', stop: '중지',
  searched: '레코드 {total}개 중 {looked}개를 검색해 {found}개를 찾았습니다.', searchon: '계속 검색', older: '이전 레코드', newer: '이후 레코드',
  quotawait: '읽기 쿼터를 초과했습니다. {n}초 후에 다시 읽습니다.',
  passedover: '레코드가 너무 빨리 들어와 {n}개를 건너뛰었습니다.',
  key: '키', nokey: '키 없음', tombstone: 'null (툼스톤)', emptytext: '빈 값', binary: '바이너리', schema: '스키마 {schema}', moreheaders: '외 {n}개', headers: '헤더',
  aborted: '중단됨', abortedhint: '트랜잭션이 중단된 레코드입니다. isolation.level=read_committed인 컨슈머는 이 레코드를 받지 않습니다.',
  waiting: '아직 커밋 안 됨', waitinghint: '아직 열려 있는 트랜잭션이 있습니다. isolation.level=read_committed인 컨슈머는 그 트랜잭션이 끝난 뒤에 이 레코드를 받으며, 중단된 트랜잭션의 레코드라면 받지 않습니다.',
  neverwritten: '이 토픽에는 아직 기록된 레코드가 없습니다.', alldeleted: '이 토픽의 레코드는 보존 정책 또는 삭제 요청에 따라 모두 삭제되었습니다.', nomessages: '이 위치에는 레코드가 없습니다.', notfound: '일치하는 레코드가 없습니다.',
  notopic: '{topic} 토픽이 존재하지 않습니다. 삭제되었을 수 있습니다.', firstpartitions: '파티션 {all}개 중 처음 {n}개를 표시합니다. 나머지는 파티션을 선택해서 볼 수 있습니다.',
  p_leaderless: '파티션 {partitions}에 리더가 없어 해당 레코드는 표시되지 않습니다.',
  p_silent: '파티션 {partitions}의 리더가 응답하지 않아 해당 레코드는 표시되지 않습니다.',
  p_unreadable: '파티션 {partitions}의 일부 레코드는 읽을 수 없어 표시되지 않습니다.',
  record: '{name}, 오프셋 {offset}', above: '이전 레코드', below: '다음 레코드', close: '닫기', keysize: '키 크기', valuesize: '값 크기', as_json: 'JSON', as_text: '텍스트', as_hex: '16진수', asnumber: '숫자 값: {number}',
  copy: '복사', copied: '복사했습니다.', nocopying: '이 브라우저는 클립보드 접근을 허용하지 않습니다. 텍스트를 선택해서 직접 복사하세요.', download: '다운로드', showall: '{size} 모두 보기', fetched: '{all} 중 {n} …',
  norecord: '{name}의 오프셋 {offset}에 레코드가 없습니다. 삭제되었거나, 컴팩션으로 제거되었거나, 기록된 적이 없습니다.', alldefaults: '모든 설정이 클러스터 기본값을 사용합니다.', seeunread: '소비되지 않은 레코드 보기',
  write: '쓰기', writeone: '레코드 쓰기', written: '파티션 {partition}, 오프셋 {offset}에 기록했습니다.', anypartition: '키에 따라', create: '토픽 생성', name: '이름', defaults: '기본값', cleanup: '정리 정책', delete: 'delete (시간과 크기 기준)', compact: 'compact (키별 최신 값)',
  cancel: '취소', created: '{topic} 토픽을 생성했습니다.', remove: '토픽 삭제', sure: '{topic} 토픽과 모든 레코드를 삭제합니다. 복원 기능이 켜져 있으면 일정 시간 동안 삭제된 토픽 목록에 표시됩니다. 확인하려면 토픽 이름을 입력하세요.', deleted: '{topic} 토픽을 삭제했습니다.',
  group: '그룹', type: '유형', members: '멤버', member: '멤버', coordinator: '코디네이터', lag: '지연(lag)', seconds: '지연 시간', committed: '커밋된 오프셋', client: '클라이언트', host: '호스트', holds: '할당', nogroups: '아직 그룹이 없습니다. group.id를 설정한 컨슈머를 시작하면 생성됩니다.', nomembers: '이 그룹에는 활성 멤버가 없습니다.', mostunread: '지연(lag)이 큰 파티션부터 표시합니다.',
  library: '라이브러리', node_: '브로커', fetches: 'Fetch 요청', heard: '마지막 확인', mostclients: '브로커별로 최근 클라이언트 {n}개를 표시합니다. 나머지는 클라이언트 ID로 필터링하세요.',
  noclients: '아직 클라이언트 메트릭이 없습니다. 수집하려면 다음 명령을 실행하세요: ./dure config set client-metrics all metrics=org.apache.kafka. interval.ms=10000',
  unknown: '알 수 없음', s: '{n}초', min: '{n}분', h: '{n}시간', d: '{n}일',
  c_records: '기록된 레코드', c_bytes: '송수신 바이트', c_commit: '커밋 지연 시간', c_produce: 'Produce 지연 시간', c_flush: '플러시 지연 시간', c_requests: '요청', c_heap: '힙', c_connections: '연결',
  persecond: '{n}/초', ms: '{n} ms', written_: '쓰기', read_: '읽기', p50: 'p50', p99: 'p99', nonumbers: '몇 초 후에 메트릭이 표시됩니다.',
  nomoves: '진행 중인 재할당이 없습니다.', move: '{topic}-{partition}', movewhat: '{from} → {to}', movestate: 'ISR: {inSync}', why: '사유', planned: '예정된 재할당', progress: '진행률', balance_on: '밸런싱 활성화됨', balance_paused: '밸런싱 일시 중지됨',
  carried: '브로커 부하', broker_: '브로커', disk: '디스크 사용량', takesin: '리더 수신량', carriedhint: '컨트롤러에 마지막으로 보고된 값입니다. 디스크 사용량과 트래픽은 불균형이 뚜렷하게 지속될 때만 재조정하며, 작은 차이는 무시합니다.',
  noevents: '이 브로커가 시작된 이후 이벤트가 없습니다.', recent: '최근 이벤트', allEvents: '모든 이벤트', sinceStart: '이 브로커가 시작된 이후 관찰한 이벤트입니다(최신순).',
  nofindings: '발견된 문제가 없습니다.', checked: '점검 항목: 브로커, 리더, 복제본, 쿼럼, 주소, 시계, 디스크.', what: '권장 조치', HIGH: '심각', MEDIUM: '경고', LOW: '정보',
  e_BROKER_JOINED: '브로커 {broker}({address})이(가) 클러스터에 참여했습니다.', e_BROKER_AWAY: '브로커 {broker}이(가) 오프라인 상태가 되었습니다.', e_BROKER_BACK: '브로커 {broker}이(가) 다시 온라인 상태가 되었습니다.', e_BROKER_REMOVED: '브로커 {broker}이(가) 클러스터에서 제거되었습니다.',
  e_CONTROLLER_MOVED: '컨트롤러가 변경되었습니다: 브로커 {from} → 브로커 {to}.',
  e_LEADER_DIED_1: '브로커 {from}이(가) 오프라인이어서 {partitions}의 리더가 변경되었습니다(브로커 {from} → {to}).', e_LEADER_DIED: '브로커 {from}이(가) 오프라인이어서 파티션 {count}개의 리더가 변경되었습니다(브로커 {from} → {to}): {partitions}{and}.',
  e_LEADER_HOME_1: '{partitions}의 리더가 선호 리더로 복귀했습니다(브로커 {from} → {to}).', e_LEADER_HOME: '파티션 {count}개의 리더가 선호 리더로 복귀했습니다(브로커 {from} → {to}): {partitions}{and}.',
  e_LEADER_MOVED_1: '{partitions}의 리더가 변경되었습니다(브로커 {from} → {to}).', e_LEADER_MOVED: '파티션 {count}개의 리더가 변경되었습니다(브로커 {from} → {to}): {partitions}{and}.',
  e_LEADER_MISSING_1: '{partitions}에 리더가 없습니다. 이전 리더는 브로커 {from}이며, 아직 리더가 될 수 있는 복제본이 없습니다.', e_LEADER_MISSING: '파티션 {count}개에 리더가 없습니다. 이전 리더는 브로커 {from}이며, 아직 리더가 될 수 있는 복제본이 없습니다: {partitions}{and}.',
  e_LEADER_FOUND_1: '{partitions}이(가) 다시 온라인 상태가 되었습니다(리더: 브로커 {to}).', e_LEADER_FOUND: '파티션 {count}개가 다시 온라인 상태가 되었습니다(리더: 브로커 {to}): {partitions}{and}.',
  e_COPY_BEHIND_1: '브로커 {to}의 {partitions} 복제본이 동기화되지 않은 상태입니다.', e_COPY_BEHIND: '브로커 {to}의 복제본 {count}개가 동기화되지 않은 상태입니다: {partitions}{and}.',
  e_COPY_IN_STEP_1: '브로커 {to}의 {partitions} 복제본이 다시 동기화되었습니다.', e_COPY_IN_STEP: '브로커 {to}의 복제본 {count}개가 다시 동기화되었습니다: {partitions}{and}.',
  e_MOVE_BEGUN_1: '{partitions} 재할당을 시작했습니다(복제본 {from} → {to}).', e_MOVE_BEGUN: '파티션 {count}개의 재할당을 시작했습니다(복제본 {from} → {to}): {partitions}{and}.',
  e_MOVE_DONE_1: '{partitions} 재할당이 끝났습니다(복제본 {to}).', e_MOVE_DONE: '파티션 {count}개의 재할당이 끝났습니다(복제본 {to}): {partitions}{and}.',
  e_TOPIC_CREATED: '{topic} 토픽이 생성되었습니다(파티션 {count}개).', e_TOPIC_DELETED: '{topic} 토픽이 삭제되었습니다.', e_TOPIC_SET: '{topic} 토픽의 설정이 변경되었습니다: {settings}.', and: ' 등',
};

const LANGUAGES = {en: EN, ko: KO};
let language = stored('language') ?? (navigator.languages.some((l) => l.toLowerCase().startsWith('ko')) && navigator.language.toLowerCase().startsWith('ko') ? 'ko' : 'en');

function stored(key) {
  try { return localStorage.getItem('dure.' + key); } catch { return null; }
}

export function store(key, value) {
  try { localStorage.setItem('dure.' + key, value); } catch { /* storage is unavailable, so the value is not saved */ }
}

export {stored};

/** Adds the texts of one module. Keys are global, so a key that is already defined is an error. */
export function addWords(words) {
  for (const [code, texts] of Object.entries(words)) {
    const duplicate = Object.keys(texts).find((key) => key in LANGUAGES[code]);
    if (duplicate) throw new Error('duplicate text key: ' + duplicate);
    Object.assign(LANGUAGES[code], texts);
  }
}

export function currentLanguage() {
  return language;
}

export function speak(code) {
  language = code in LANGUAGES ? code : 'en';
  store('language', language);
  document.documentElement.lang = language;
}

/** Returns the text for a key, with its placeholders filled in. */
export function t(key, facts = {}) {
  const words = LANGUAGES[language][key] ?? EN[key] ?? key;
  return words.replace(/\{(\w+)\}/g, (_, name) => facts[name] ?? '');
}

/** Like t, but uses the singular form if n is 1 and the language has one. */
export function tn(key, n, facts = {}) {
  return t(n === 1 && (key + '_1') in LANGUAGES[language] ? key + '_1' : key, {n: n.toLocaleString(), ...facts});
}

/** Formats an event as a sentence. */
export function sentence(event) {
  const n = Number(event.facts.count ?? 1);
  const named = (event.facts.partitions ?? '').split(', ').length;
  return tn('e_' + event.kind, n, {...event.facts, count: n.toLocaleString(), and: n > named ? t('and') : ''});
}

export function missing() {
  return Object.keys(EN).filter((key) => !(key in KO) && !key.endsWith('_1')).concat(Object.keys(KO).filter((key) => !(key in EN)));
}
