// The Korean descriptions of topic settings. The broker provides the English ones, which are shown for settings missing here.

const NO_COPY_LAG = '레코드는 백업이 업로드하므로 효과가 없습니다.';
const NO_FLUSH = '플러시 시점은 durability 설정이 결정하므로 효과가 없습니다.';

export const KOREAN_DESCRIPTIONS = {
  'backup.enable': '브로커에 backup.url이 설정되어 있으면 토픽을 백업에 포함합니다.',
  'cleanup.policy': '오래된 레코드의 보존 정책입니다: delete, compact 또는 둘 다.',
  'compression.type': '로그에 저장되는 배치의 압축 방식입니다. producer는 프로듀서가 사용한 코덱을 유지합니다.',
  'compression.gzip.level': 'compression.type이 gzip일 때의 압축 수준입니다. 0은 1과 같습니다.',
  'compression.lz4.level': 'compression.type이 lz4일 때의 압축 수준입니다.',
  'confluent.key.schema.validation': '서브젝트 TOPIC-key의 스키마 ID가 없는 키를 거부합니다. 내용은 검사하지 않습니다.',
  'confluent.key.subject.name.strategy': '검증할 때 키의 서브젝트를 찾는 방식입니다.',
  'confluent.value.schema.validation':
    '서브젝트 TOPIC-value의 스키마 ID가 없는 값을 거부합니다. 내용은 검사하지 않습니다.',
  'confluent.value.subject.name.strategy': '검증할 때 값의 서브젝트를 찾는 방식입니다.',
  'record.rule':
    '모든 레코드가 만족해야 하는 조건입니다(예: value.total >= 0). schema.validation이 warn이 아니면 위반한 레코드를 거부합니다.',
  'schema.validation':
    '레코드가 토픽 서브젝트의 스키마와 맞는지 검사합니다. warn이면 잘못된 레코드도 저장하고 클라이언트별로 집계합니다.',
  'compression.zstd.level': 'compression.type이 zstd일 때의 압축 수준입니다.',
  'delete.retention.ms': '컴팩션 토픽에서 툼스톤을 보존하는 기간입니다.',
  'deletion.protection': '토픽 삭제 요청을 거부합니다. 레코드 삭제, 보존 정책, 컴팩션은 막지 않습니다.',
  description: '토픽의 내용과 문의할 곳입니다. 콘솔과 topic describe 명령에 표시됩니다.',
  durability:
    '복제본이 레코드를 확인 응답하는 시점입니다. flushed는 디스크에 기록된 뒤, replicated는 Apache Kafka처럼 메모리에 기록된 뒤입니다.',
  'errors.deadletterqueue.group.enable':
    '토픽을 공유 그룹의 데드 레터 토픽으로 사용할 수 있게 합니다. 컴팩션 토픽에는 사용할 수 없습니다.',
  'file.delete.delay.ms': '세그먼트 파일을 즉시 삭제하므로 효과가 없습니다.',
  'flush.messages': NO_FLUSH,
  'flush.ms': NO_FLUSH,
  'follower.replication.throttled.replicas':
    'follower.replication.throttled.rate로 속도를 제한할 새 복제본입니다(PARTITION:BROKER, 전체는 *).',
  'index.interval.bytes': '오프셋 인덱스 항목 사이의 바이트 수입니다.',
  'leader.replication.throttled.replicas':
    'leader.replication.throttled.rate로 속도를 제한할 리더 복제본입니다(PARTITION:BROKER, 전체는 *).',
  'local.retention.bytes':
    '계층형 스토리지에서 이 크기를 초과하면 레코드를 디스크에서 내보냅니다. -2이면 retention.bytes를 따릅니다.',
  'local.retention.ms':
    '계층형 스토리지에서 이 기간이 지나면 레코드를 디스크에서 내보냅니다. -2이면 retention.ms를 따릅니다.',
  'max.compaction.lag.ms': '레코드가 컴팩션되지 않고 로그에 남는 최대 기간입니다.',
  'max.decompressed.message.bytes': '압축된 배치에 든 레코드의 압축 해제 후 최대 크기입니다.',
  'max.message.bytes': '압축 후 레코드 배치의 최대 크기입니다.',
  'message.timestamp.after.max.ms': '레코드의 타임스탬프가 브로커 시각보다 미래일 수 있는 최대 시간입니다.',
  'message.timestamp.before.max.ms': '레코드의 타임스탬프가 브로커 시각보다 과거일 수 있는 최대 시간입니다.',
  'message.timestamp.type':
    '레코드의 타임스탬프가 생성 시각(CreateTime)인지 로그 추가 시각(LogAppendTime)인지 지정합니다.',
  'min.cleanable.dirty.ratio': '컴팩션을 시작하는 데 필요한, 전체 크기 대비 컴팩션되지 않은 크기의 최소 비율입니다.',
  'min.compaction.lag.ms': '레코드가 컴팩션되지 않고 로그에 남는 최소 기간입니다.',
  'min.insync.replicas':
    '확인 응답 전에 쓰기가 저장되어야 하는 최소 복제본 수입니다. 과반수 이상이며, 전체 복제본 수를 넘지 않습니다. 예외로, 토픽에 직접 1을 설정하면 두 복제본 중 하나만으로 계속 씁니다. 이 값을 직접 설정하지 않은 토픽은 복제본을 두 개 대신 세 개 받습니다.',
  preallocate: '새 세그먼트를 만들 때 파일 공간을 미리 할당합니다.',
  'registry.enable':
    '_schemas 토픽을 내장 스키마 레지스트리의 저장소로 사용합니다. 그러면 클라이언트는 이 토픽에 쓰거나 토픽을 삭제할 수 없습니다.',
  'registry.id':
    '레코드의 스키마 ID가 속한 스키마 레지스트리입니다. _schemas에서는 레지스트리의 이름입니다. 미러, 복원, _schemas 삭제가 이 값을 설정합니다.',
  'remote.copy.lag.bytes': NO_COPY_LAG,
  'remote.copy.lag.ms': NO_COPY_LAG,
  'remote.log.copy.disable': '레코드를 디스크에서 내보내는 것을 중단합니다. 원격 레코드는 계속 읽을 수 있습니다.',
  'remote.log.delete.on.disable': '계층형 스토리지의 비활성화를 허용합니다. 비활성화하면 원격 레코드가 삭제됩니다.',
  'remote.storage.enable': 'backup.url의 위치를 사용하는 계층형 스토리지를 활성화합니다.',
  'restore.window.ms': '삭제된 토픽을 복원할 수 있는 기간입니다. 0이면 삭제할 때 바로 지웁니다.',
  'retention.bytes': '파티션의 최대 크기입니다. 초과하면 오래된 레코드를 삭제합니다. -1이면 제한이 없습니다.',
  'retention.ms': '레코드를 삭제하기 전까지 보존하는 최대 기간입니다. -1이면 제한이 없습니다.',
  'segment.bytes': '새 세그먼트로 전환하는 크기입니다.',
  'segment.index.bytes': '세그먼트 인덱스의 최대 크기입니다.',
  'segment.jitter.ms': '세그먼트 전환 시간에 적용하는 무작위 편차의 최댓값입니다.',
  'segment.ms': '새 세그먼트로 전환하기까지의 기간입니다.',
  'share.deliver.later.enable':
    'dure-deliver-at 헤더에 지정된 시각까지 공유 컨슈머에게 레코드를 숨깁니다. 컴팩션 토픽에는 사용할 수 없습니다.',
  'share.retention.bytes':
    '파티션이 이 크기에 이를 때까지 공유 그룹이 완료하지 않은 레코드를 보존합니다. 기본값은 retention.ms, retention.bytes, remote.storage.enable이 모두 기본값일 때만 적용되며, 그 밖에는 0입니다.',
  'unclean.leader.election.enable':
    '효과가 없습니다. 리더에 확인 응답된 레코드가 없을 수 있는 경우는 durability=replicated뿐입니다.',
};
