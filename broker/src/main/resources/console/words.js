// All that the console says, in each language. {name} is filled in; a key with _1 is for exactly one.

const EN = {
  map: 'Map', topics: 'Topics', groups: 'Groups', clients: 'Clients', charts: 'Charts', moves: 'Moves', events: 'Events', health: 'Health', denials: 'Denials',
  login: 'Log in', logout: 'Log out', user: 'User', password: 'Password', wrongpassword: 'The name or the password is wrong.', loginhint: 'The users are those of the cluster: ./dure user create NAME makes one.',
  nonevisible: 'There is no topic that you may see. An administrator gives rights: ./dure acl add USER --read TOPIC',
  denialshint: 'What brokers did not allow since they started, the latest first.', nodenials: 'Nothing was denied.', deniedwhat: 'Wanted to', times: 'Times', norule: 'No rule allows it.', deniedby: 'Denied by the rule: {rule}.',
  for_CONSUME: 'To consume:', for_PRODUCE: 'To produce:', for_PRODUCE_TO_UNKNOWN: 'To produce (replace TOPIC with the name of the topic):', for_EXACT: 'To allow only this operation:', for_REMOVE_RULE: 'To remove the rule:',
  nocommand: 'No command is suggested, because a command line could misread this name.',
  hiddendenials_1: '1 denial is hidden, because you may not describe its resource.', hiddendenials: '{n} denials are hidden, because you may not describe their resources.',
  views: 'Views', skip: 'Skip to content', language: 'Language', theme: 'Light or dark', node: 'asked at broker {node}', readonly: 'read only',
  well: 'all well', starting: 'starting', offline_1: '1 partition without leader', offline: '{n} partitions without leader',
  away_1: 'broker {list} is away', away: 'brokers {list} are away', behind_1: '1 partition with a copy behind', behind: '{n} partitions with a copy behind',
  moving_1: '1 partition moving', moving: '{n} partitions moving', nocontroller: 'no controller',
  silent: 'Broker {node} does not respond', noresponse: 'The broker does not respond', outdated: 'out of date',
  stalesince: 'This page shows the state at {time}.', resumes: 'It resumes automatically.', otherconsoles: 'Other consoles:', noconsolelinks: 'Open the console of another broker; its ready line names the address.',
  notopicmatch: 'No topic matches.', nogroupmatch: 'No group matches.', noclientmatch: 'No client matches.',
  nocommits: 'no commits', atleast: 'at least {n}', uncommitted: 'Partitions without commits', uncommittedhint: 'These partitions are assigned to members, but the group has committed no offset for them, so their lag is not known.',
  failed: 'This could not be shown: {why}', loading: 'loading …', filter: 'Filter', internal: 'internal topics', of: '{from}–{to} of {total}', back: 'Back', forward: 'Next',
  broker: 'Broker {id}', controller: 'controller', voter: 'voter', gone: 'away', leads: 'leads', copies: 'copies', follows: 'follows', late: 'behind', rack: 'rack {rack}',
  mapempty: 'No topics yet. A producer or ./dure topic create NAME makes one.', maphint: 'Arrow keys walk over the tiles, Enter opens the topic.',
  leader: 'leader', follower: 'follower, in sync', adding: 'new copy, still copying', removing: 'on its way out', lost: 'on a broker that is away', orphan: 'no leader', nocopy: 'no copy here',
  told: '{topic}-{p} on broker {broker}: {state}. Leader: {leader}. In sync: {inSync}. Epoch {epoch}.', none: 'none',
  sums: '{partitions} partitions are too many to draw one by one: each cell says how many are led, copied and behind there. Choose a topic to see its partitions.',
  topic: 'Topic', partitions: 'Partitions', replicas: 'Replicas', state: 'State', ok: 'in sync', settings: 'Settings', setting: 'Setting', value: 'Value', source: 'From',
  changed: 'Changed', everything: 'Show all {n} settings', size: 'Size', records: 'Records', start: 'Start', end: 'End', partition: 'Partition', epoch: 'Epoch', quorum: 'Acknowledged by', quorumof: '{q} of {n}',
  src_TOPIC: 'this topic', src_BROKER: 'a broker', src_CLUSTER: 'the cluster', src_START: "the brokers' start", src_DEFAULT: 'default',
  messages: 'Messages', from: 'From', latest: 'newest', earliest: 'oldest', fromoffset: 'offset …', fromtime: 'time …', offset: 'Offset', time: 'Time', read: 'Read', all: 'all', number: 'Number',
  find: 'Search', findhint: 'in key, value and headers', live: 'Live', pause: 'Pause', livenow: 'New records come on top. The last {n} are kept.', shownof: '{found} of {total} records', shownall_1: 'The only record', shownall: 'All {n} records', stop: 'Stop',
  searched: 'Searched {looked} of {total} records, {found} found.', searchon: 'Search on', older: 'Older ones', newer: 'Newer ones',
  quotawait: 'Your read quota is used up. Reading continues in {n} s.',
  passedover_1: '1 record came too fast to be shown.', passedover: '{n} records came too fast to be shown.',
  key: 'Key', nokey: 'no key', tombstone: 'no value (deletes the key)', emptytext: 'empty', binary: 'binary', schema: 'schema {schema}', moreheaders: 'and {n} more', headers: 'Headers',
  aborted: 'aborted', abortedhint: 'Its transaction was aborted: consumers with isolation.level=read_committed do not get it.',
  waiting: 'not committed yet', waitinghint: 'A transaction is still open: consumers with isolation.level=read_committed get this record only when that has ended, and not at all if it belongs to one that is aborted.',
  neverwritten: 'Nothing has been written to this topic yet.', alldeleted: 'All records of this topic have been deleted, for their age or the size of the topic, or on demand.', nomessages: 'Nothing to read there.', notfound: 'No record has that in it.',
  notopic: 'There is no topic {topic}. It was deleted, or never made.', firstpartitions: 'These are the first {n} of {all} partitions. Choose one to see the others.',
  p_leaderless_1: 'Partition {partitions} has no leader now: its records are missing here.', p_leaderless: 'Partitions {partitions} have no leader now: their records are missing here.',
  p_silent_1: 'The leader of partition {partitions} did not answer, or is of an earlier release: its records are missing here.', p_silent: 'The leaders of partitions {partitions} did not answer, or are of an earlier release: their records are missing here.',
  p_unreadable_1: 'Some records of partition {partitions} could not be read and are missing here.', p_unreadable: 'Some records of partitions {partitions} could not be read and are missing here.',
  record: '{name}, offset {offset}', above: 'The one above', below: 'The one below', close: 'Close', keysize: 'Size of the key', valuesize: 'Size of the value', as_json: 'JSON', as_text: 'text', as_hex: 'hex', asnumber: 'as a number: {number}',
  copy: 'Copy', copied: 'Copied.', nocopying: 'This browser does not let pages copy. Select the text instead.', download: 'Download', showall: 'Show all {size}', fetched: '{n} of {all} …',
  norecord: '{name} has no record with offset {offset}: it was deleted or compacted away, or none was written there.', alldefaults: 'All settings are as the cluster has them.', seeunread: 'See what is unread',
  write: 'Write', writeone: 'Write a record', written: 'Written to partition {partition}, offset {offset}.', anypartition: 'by key', create: 'Create a topic', name: 'Name', defaults: 'default', cleanup: 'Keeps', delete: 'by time and size', compact: 'the last of each key',
  cancel: 'Cancel', created: 'Topic {topic} is created.', remove: 'Delete topic', sure: 'This deletes {topic} and all its records on every broker. Type its name to confirm.', deleted: 'Topic {topic} is deleted.',
  group: 'Group', type: 'Type', members: 'Members', member: 'Member', coordinator: 'Coordinator', lag: 'Unread', seconds: 'Behind by', committed: 'Committed', client: 'Client', host: 'From', holds: 'Holds', nogroups: 'No groups yet. A consumer with a group.id makes one.', nomembers: 'Nobody reads in this group now.', mostunread: 'Partitions with the most unread records come first.',
  library: 'Library', node_: 'Broker', fetches: 'Fetch requests', heard: 'Heard of', mostclients: 'The {n} of a broker that came last are shown: filter by client id to see others.',
  noclients: 'No client tells of itself. Ask for it: ./dure config set client-metrics all metrics=org.apache.kafka. interval.ms=10000',
  unknown: 'not known', s: '{n} s', min: '{n} min', h: '{n} h', d: '{n} days', uptodate: 'up to date',
  c_records: 'Records written', c_bytes: 'Bytes in and out', c_commit: 'Append to commit', c_produce: 'Produce requests', c_flush: 'Waits for the disk', c_requests: 'Requests', c_heap: 'Heap', c_connections: 'Connections',
  persecond: '{n}/s', ms: '{n} ms', written_: 'written', read_: 'read', p50: 'half are faster', p99: '99 of 100 are faster', worst: 'Times are those of the slowest broker at each moment; the rest is the sum over brokers. The last 15 minutes.', nonumbers: 'Numbers come in a few seconds.', without: 'No numbers of brokers {list}: they are away, or their console is off.',
  nomoves: 'Nothing is moving.', move: '{topic}-{partition}', movewhat: 'from {from} to {to}', movestate: 'in sync: {inSync}', why: 'Why', planned: 'What the planner is about to do', progress: 'Progress', balance_on: 'balancing is on', balance_paused: 'balancing is paused',
  carried: 'What brokers carry', broker_: 'Broker', disk: 'Copies on its disk', takesin: 'Takes in as leader', carriedhint: 'As leaders told the controller of late. Disks and traffic are evened where they stay plainly uneven; small differences are left alone.',
  noevents: 'Nothing has happened since this broker started.', recent: 'What happened', allEvents: 'All events', sinceStart: 'As this broker saw it since it started, newest first.',
  nofindings: 'Nothing is wrong.', checked: 'Checked: brokers, leaders, copies, majorities, addresses, clocks, disks.', what: 'What to do', HIGH: 'now', MEDIUM: 'soon', LOW: 'note',
  e_BROKER_JOINED: 'Broker {broker} joined the cluster ({address}).', e_BROKER_AWAY: 'Broker {broker} is away: it is not heard any more.', e_BROKER_BACK: 'Broker {broker} is back.', e_BROKER_REMOVED: 'Broker {broker} was removed from the cluster.',
  e_CONTROLLER_MOVED: 'The controller moved from broker {from} to broker {to}.',
  e_LEADER_DIED_1: 'Leader of {partitions} moved from {from} to {to} because {from} is away.', e_LEADER_DIED: 'Leaders of {count} partitions moved from {from} to {to} because {from} is away: {partitions}{and}.',
  e_LEADER_HOME_1: 'Leader of {partitions} moved back from {from} to {to}, its first choice.', e_LEADER_HOME: 'Leaders of {count} partitions moved back from {from} to {to}, their first choice: {partitions}{and}.',
  e_LEADER_MOVED_1: 'Leader of {partitions} moved from {from} to {to}.', e_LEADER_MOVED: 'Leaders of {count} partitions moved from {from} to {to}: {partitions}{and}.',
  e_LEADER_MISSING_1: '{partitions} has no leader: {from} led it and nobody can take over yet.', e_LEADER_MISSING: '{count} partitions have no leader: {from} led them and nobody can take over yet: {partitions}{and}.',
  e_LEADER_FOUND_1: '{partitions} has a leader again: {to}.', e_LEADER_FOUND: '{count} partitions have a leader again, broker {to}: {partitions}{and}.',
  e_COPY_BEHIND_1: 'The copy of {partitions} on broker {to} fell behind.', e_COPY_BEHIND: '{count} copies on broker {to} fell behind: {partitions}{and}.',
  e_COPY_IN_STEP_1: 'The copy of {partitions} on broker {to} is in sync again.', e_COPY_IN_STEP: '{count} copies on broker {to} are in sync again: {partitions}{and}.',
  e_MOVE_BEGUN_1: '{partitions} begins to move from {from} to {to}.', e_MOVE_BEGUN: '{count} partitions begin to move from {from} to {to}: {partitions}{and}.',
  e_MOVE_DONE_1: '{partitions} is now on {to}.', e_MOVE_DONE: '{count} partitions are now on {to}: {partitions}{and}.',
  e_TOPIC_CREATED: 'Topic {topic} was created with {count} partitions.', e_TOPIC_DELETED: 'Topic {topic} was deleted.', e_TOPIC_SET: 'Settings of {topic} changed: {settings}.', and: ' and others',
};

const KO = {
  map: '지도', topics: '토픽', groups: '그룹', clients: '클라이언트', charts: '그래프', moves: '이동', events: '기록', health: '진단', denials: '거부',
  login: '로그인', logout: '로그아웃', user: '사용자', password: '비밀번호', wrongpassword: '이름이나 비밀번호가 틀렸습니다.', loginhint: '클러스터의 사용자로 로그인합니다. ./dure user create 이름 으로 만듭니다.',
  nonevisible: '볼 수 있는 토픽이 없습니다. 관리자가 권한을 줍니다: ./dure acl add 사용자 --read 토픽',
  denialshint: '브로커가 시작한 뒤로 허용하지 않은 것, 최신부터.', nodenials: '거부한 것이 없습니다.', deniedwhat: '하려던 일', times: '횟수', norule: '허용하는 규칙이 없습니다.', deniedby: '거부한 규칙: {rule}.',
  for_CONSUME: '읽게 하려면:', for_PRODUCE: '쓰게 하려면:', for_PRODUCE_TO_UNKNOWN: '쓰게 하려면 (TOPIC을 토픽 이름으로 바꾸세요):', for_EXACT: '이 작업만 허용하려면:', for_REMOVE_RULE: '이 규칙을 지우려면:',
  nocommand: '명령줄이 이 이름을 잘못 읽을 수 있어 명령을 제안하지 않습니다.',
  hiddendenials: '조회(describe) 권한이 없는 리소스의 거부 {n}건은 숨겼습니다.',
  views: '화면', skip: '본문으로', language: '언어', theme: '밝게 또는 어둡게', node: '브로커 {node}에서 본 모습', readonly: '보기 전용',
  well: '모두 정상', starting: '시작하는 중', offline_1: '리더 없는 파티션 1개', offline: '리더 없는 파티션 {n}개',
  away_1: '브로커 {list} 응답 없음', away: '브로커 {list} 응답 없음', behind_1: '복제가 뒤처진 파티션 1개', behind: '복제가 뒤처진 파티션 {n}개',
  moving_1: '옮기는 파티션 1개', moving: '옮기는 파티션 {n}개', nocontroller: '컨트롤러 없음',
  silent: '브로커 {node}의 응답이 없습니다', noresponse: '브로커의 응답이 없습니다', outdated: '최신 정보 아님',
  stalesince: '이 화면은 {time} 기준입니다.', resumes: '브로커가 응답하면 자동으로 이어집니다.', otherconsoles: '다른 콘솔:', noconsolelinks: '다른 브로커의 콘솔을 여세요. 주소는 그 브로커의 ready 줄에 있습니다.',
  notopicmatch: '일치하는 토픽이 없습니다.', nogroupmatch: '일치하는 그룹이 없습니다.', noclientmatch: '일치하는 클라이언트가 없습니다.',
  nocommits: '커밋 없음', atleast: '{n} 이상', uncommitted: '커밋이 없는 파티션', uncommittedhint: '구성원에게 할당되었지만 그룹이 오프셋을 커밋한 적이 없어, 얼마나 뒤처졌는지 알 수 없습니다.',
  failed: '보여 줄 수 없습니다: {why}', loading: '불러오는 중 …', filter: '거르기', internal: '내부 토픽', of: '{total}개 중 {from}–{to}', back: '이전', forward: '다음',
  broker: '브로커 {id}', controller: '컨트롤러', voter: '투표권', gone: '응답 없음', leads: '리더', copies: '복제본', follows: '팔로워', late: '뒤처짐', rack: '랙 {rack}',
  mapempty: '아직 토픽이 없습니다. 프로듀서가 쓰거나 ./dure topic create 이름 으로 만듭니다.', maphint: '화살표 키로 칸을 옮겨 다니고, Enter로 토픽을 엽니다.',
  leader: '리더', follower: '팔로워, 따라잡음', adding: '새 복제본, 복사하는 중', removing: '곧 사라질 복제본', lost: '응답 없는 브로커에 있음', orphan: '리더 없음', nocopy: '여기에는 복제본 없음',
  told: '브로커 {broker}의 {topic}-{p}: {state}. 리더: {leader}. 따라잡은 복제본: {inSync}. 에포크 {epoch}.', none: '없음',
  sums: '파티션 {partitions}개는 하나씩 그리기에 너무 많아, 칸마다 리더·복제본·뒤처진 수를 적었습니다. 토픽을 고르면 파티션이 보입니다.',
  topic: '토픽', partitions: '파티션', replicas: '복제본', state: '상태', ok: '따라잡음', settings: '설정', setting: '설정', value: '값', source: '정한 곳',
  changed: '바꾼 것', everything: '설정 {n}개 모두 보기', size: '크기', records: '레코드', start: '처음', end: '끝', partition: '파티션', epoch: '에포크', quorum: '확인하는 수', quorumof: '{n}개 중 {q}개',
  src_TOPIC: '이 토픽', src_BROKER: '브로커', src_CLUSTER: '클러스터', src_START: '브로커 시작 설정', src_DEFAULT: '기본값',
  messages: '메시지', from: '어디부터', latest: '최신', earliest: '가장 오래된 것', fromoffset: '오프셋 …', fromtime: '시각 …', offset: '오프셋', time: '시각', read: '읽기', all: '전체', number: '개수',
  find: '찾기', findhint: '키, 값, 헤더에서', live: '실시간', pause: '잠시 멈추기', livenow: '새 레코드가 위에 나타납니다. 최근 {n}개를 남겨 둡니다.', shownof: '레코드 {total}개 중 {found}개', shownall: '레코드 {n}개 모두', stop: '멈추기',
  searched: '레코드 {total}개 중 {looked}개를 살펴 {found}개를 찾았습니다.', searchon: '이어서 찾기', older: '더 오래된 것', newer: '더 최근 것',
  quotawait: '읽기 쿼터를 모두 썼습니다. {n}초 뒤에 이어서 읽습니다.',
  passedover: '너무 빨리 들어온 레코드 {n}개는 보여 주지 못했습니다.',
  key: '키', nokey: '키 없음', tombstone: '값 없음 (이 키를 지움)', emptytext: '빈 값', binary: '이진', schema: '스키마 {schema}', moreheaders: '외 {n}개', headers: '헤더',
  aborted: '취소됨', abortedhint: '트랜잭션이 취소된 레코드입니다. isolation.level=read_committed인 컨슈머는 받지 않습니다.',
  waiting: '아직 커밋 안 됨', waitinghint: '아직 끝나지 않은 트랜잭션이 있습니다. isolation.level=read_committed인 컨슈머는 그 트랜잭션이 끝난 뒤에 이 레코드를 받고, 취소된 트랜잭션의 것이면 받지 않습니다.',
  neverwritten: '이 토픽에는 아직 쓰인 것이 없습니다.', alldeleted: '이 토픽의 레코드는 모두 지워졌습니다. 보관 시간이나 크기가 넘었거나, 누군가 지웠습니다.', nomessages: '읽을 것이 없습니다.', notfound: '그런 내용이 든 레코드가 없습니다.',
  notopic: '{topic} 토픽이 없습니다. 지워졌거나 만들어진 적이 없습니다.', firstpartitions: '파티션 {all}개 중 처음 {n}개입니다. 다른 것은 파티션을 골라 보세요.',
  p_leaderless: '파티션 {partitions}에 지금 리더가 없어, 그 레코드는 여기에 없습니다.',
  p_silent: '파티션 {partitions}의 리더가 응답하지 않거나 이전 버전이어서, 그 레코드는 여기에 없습니다.',
  p_unreadable: '파티션 {partitions}의 레코드 일부는 읽을 수 없어 여기에 없습니다.',
  record: '{name}, 오프셋 {offset}', above: '위 레코드', below: '아래 레코드', close: '닫기', keysize: '키 크기', valuesize: '값 크기', as_json: 'JSON', as_text: '글자', as_hex: '16진수', asnumber: '숫자로 보면 {number}',
  copy: '복사', copied: '복사했습니다.', nocopying: '이 브라우저에서는 페이지가 복사할 수 없습니다. 글자를 직접 골라 복사하세요.', download: '내려받기', showall: '{size} 모두 보기', fetched: '{all} 중 {n} …',
  norecord: '{name}에는 오프셋 {offset}인 레코드가 없습니다. 지워졌거나 압축으로 사라졌거나, 거기에 쓰인 것이 없습니다.', alldefaults: '모든 설정이 클러스터의 것과 같습니다.', seeunread: '안 읽은 것 보기',
  write: '쓰기', writeone: '레코드 쓰기', written: '파티션 {partition}, 오프셋 {offset}에 썼습니다.', anypartition: '키에 따라', create: '토픽 만들기', name: '이름', defaults: '기본값', cleanup: '보관', delete: '시간과 크기에 따라', compact: '키마다 마지막 것',
  cancel: '취소', created: '토픽 {topic} 만듦.', remove: '토픽 지우기', sure: '{topic} 토픽과 그 레코드를 모든 브로커에서 지웁니다. 확인하려면 이름을 적어 주세요.', deleted: '토픽 {topic} 지움.',
  group: '그룹', type: '방식', members: '구성원', member: '구성원', coordinator: '코디네이터', lag: '안 읽은 수', seconds: '늦은 시간', committed: '커밋', client: '클라이언트', host: '접속한 곳', holds: '맡은 파티션', nogroups: '아직 그룹이 없습니다. group.id가 있는 컨슈머가 만듭니다.', nomembers: '지금 이 그룹에서 읽는 구성원이 없습니다.', mostunread: '안 읽은 레코드가 많은 파티션부터 보여 줍니다.',
  library: '라이브러리', node_: '브로커', fetches: '읽기 요청', heard: '마지막 소식', mostclients: '브로커마다 최근 {n}개를 보여 줍니다. 다른 것은 클라이언트 이름으로 거르세요.',
  noclients: '지표를 알려 주는 클라이언트가 없습니다. 이렇게 요청합니다: ./dure config set client-metrics all metrics=org.apache.kafka. interval.ms=10000',
  unknown: '알 수 없음', s: '{n}초', min: '{n}분', h: '{n}시간', d: '{n}일', uptodate: '모두 읽음',
  c_records: '쓰인 레코드', c_bytes: '들어오고 나간 바이트', c_commit: '쓰기부터 커밋까지', c_produce: '쓰기 요청', c_flush: '디스크를 기다린 시간', c_requests: '요청', c_heap: '힙', c_connections: '연결',
  persecond: '{n}/초', ms: '{n} ms', written_: '쓰기', read_: '읽기', p50: '절반은 더 빠름', p99: '100에 99는 더 빠름', worst: '시간은 그때 가장 느린 브로커의 값이고, 나머지는 모든 브로커의 합입니다. 최근 15분.', nonumbers: '몇 초 뒤에 숫자가 나옵니다.', without: '브로커 {list}의 숫자가 없습니다. 응답이 없거나 콘솔이 꺼져 있습니다.',
  nomoves: '옮기고 있는 것이 없습니다.', move: '{topic}-{partition}', movewhat: '{from} → {to}', movestate: '따라잡음: {inSync}', why: '까닭', planned: '곧 할 일', progress: '진행', balance_on: '균형 맞추기 켜짐', balance_paused: '균형 맞추기 멈춤',
  carried: '브로커가 지닌 것', broker_: '브로커', disk: '디스크의 복제본', takesin: '리더로서 받는 양', carriedhint: '리더들이 얼마 전에 컨트롤러에 알린 값입니다. 디스크와 들어오는 양은 뚜렷하게 치우쳐 있을 때만 고르게 하고, 작은 차이는 그대로 둡니다.',
  noevents: '이 브로커가 시작한 뒤로 일어난 일이 없습니다.', recent: '일어난 일', allEvents: '모든 기록', sinceStart: '이 브로커가 시작한 뒤에 본 것, 최신부터.',
  nofindings: '문제가 없습니다.', checked: '살핀 것: 브로커, 리더, 복제본, 과반수, 주소, 시계, 디스크.', what: '할 일', HIGH: '지금', MEDIUM: '곧', LOW: '참고',
  e_BROKER_JOINED: '브로커 {broker} 합류 ({address}).', e_BROKER_AWAY: '브로커 {broker}에서 소식이 끊겼습니다.', e_BROKER_BACK: '브로커 {broker} 복귀.', e_BROKER_REMOVED: '브로커 {broker}, 클러스터에서 빠짐.',
  e_CONTROLLER_MOVED: '컨트롤러: 브로커 {from} → 브로커 {to}.',
  e_LEADER_DIED_1: '{partitions}의 리더: {from} → {to}. 브로커 {from}의 소식이 끊겼기 때문입니다.', e_LEADER_DIED: '파티션 {count}개의 리더: {from} → {to}. 브로커 {from}의 소식이 끊겼기 때문입니다: {partitions}{and}.',
  e_LEADER_HOME_1: '{partitions}의 리더가 첫째 자리로 돌아옴: {from} → {to}.', e_LEADER_HOME: '파티션 {count}개의 리더가 첫째 자리로 돌아옴: {from} → {to}: {partitions}{and}.',
  e_LEADER_MOVED_1: '{partitions}의 리더: {from} → {to}.', e_LEADER_MOVED: '파티션 {count}개의 리더: {from} → {to}: {partitions}{and}.',
  e_LEADER_MISSING_1: '{partitions}에 리더가 없습니다. 리더였던 브로커 {from} 대신 아직 아무도 이어받을 수 없습니다.', e_LEADER_MISSING: '파티션 {count}개에 리더가 없습니다. 리더였던 브로커 {from} 대신 아직 아무도 이어받을 수 없습니다: {partitions}{and}.',
  e_LEADER_FOUND_1: '{partitions}에 다시 리더가 생김: {to}.', e_LEADER_FOUND: '파티션 {count}개에 다시 리더가 생김: 브로커 {to}: {partitions}{and}.',
  e_COPY_BEHIND_1: '브로커 {to}의 {partitions} 복제본이 뒤처졌습니다.', e_COPY_BEHIND: '브로커 {to}의 복제본 {count}개가 뒤처졌습니다: {partitions}{and}.',
  e_COPY_IN_STEP_1: '브로커 {to}의 {partitions} 복제본이 다시 따라잡았습니다.', e_COPY_IN_STEP: '브로커 {to}의 복제본 {count}개가 다시 따라잡았습니다: {partitions}{and}.',
  e_MOVE_BEGUN_1: '{partitions} 옮기기 시작: {from} → {to}.', e_MOVE_BEGUN: '파티션 {count}개 옮기기 시작: {from} → {to}: {partitions}{and}.',
  e_MOVE_DONE_1: '{partitions}, 이제 {to}에 있습니다.', e_MOVE_DONE: '파티션 {count}개, 이제 {to}에 있습니다: {partitions}{and}.',
  e_TOPIC_CREATED: '토픽 {topic} 만들어짐, 파티션 {count}개.', e_TOPIC_DELETED: '토픽 {topic} 지워짐.', e_TOPIC_SET: '{topic} 설정 바뀜: {settings}.', and: ' 등',
};

const LANGUAGES = {en: EN, ko: KO};
let language = stored('language') ?? (navigator.languages.some((l) => l.toLowerCase().startsWith('ko')) && navigator.language.toLowerCase().startsWith('ko') ? 'ko' : 'en');

function stored(key) {
  try { return localStorage.getItem('dure.' + key); } catch { return null; }
}

export function store(key, value) {
  try { localStorage.setItem('dure.' + key, value); } catch { /* it is forgotten, then */ }
}

export {stored};

export function currentLanguage() {
  return language;
}

export function speak(code) {
  language = code in LANGUAGES ? code : 'en';
  store('language', language);
  document.documentElement.lang = language;
}

/** The words for a key, with facts filled in. */
export function t(key, facts = {}) {
  const words = LANGUAGES[language][key] ?? EN[key] ?? key;
  return words.replace(/\{(\w+)\}/g, (_, name) => facts[name] ?? '');
}

/** As t, choosing the words for one where there are some. */
export function tn(key, n, facts = {}) {
  return t(n === 1 && (key + '_1') in LANGUAGES[language] ? key + '_1' : key, {n: n.toLocaleString(), ...facts});
}

/** An event in a sentence. */
export function sentence(event) {
  const n = Number(event.facts.count ?? 1);
  const named = (event.facts.partitions ?? '').split(', ').length;
  return tn('e_' + event.kind, n, {...event.facts, count: n.toLocaleString(), and: n > named ? t('and') : ''});
}

export function missing() {
  return Object.keys(EN).filter((key) => !(key in KO)).concat(Object.keys(KO).filter((key) => !(key in EN)));
}
