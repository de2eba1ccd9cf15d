package io.dure.doctor;

import static io.dure.text.ProgramName.DURE;

import io.dure.doctor.Finding.Code;

/** The Korean texts of findings. */
final class KoreanFindings {
  private static final String SEE_BACKUP = "자세한 내용을 확인하세요: " + DURE + " backup status";
  private static final String ACCEPT_DAMAGE =
      DURE + " backup accept-damage --topic={topic} --partition {index}";

  private KoreanFindings() {}

  static FindingText of(Code code) {
    return switch (code) {
      case BOOTSTRAP_UNRESOLVED ->
          new FindingText(
              "{address}의 호스트 이름을 확인할 수 없습니다.", "-b에 지정한 호스트 이름을 확인하거나 DNS 또는 /etc/hosts에 추가하세요.");
      case BOOTSTRAP_REFUSED ->
          new FindingText(
              "{address}에 연결할 수 없습니다: {why}.",
              "해당 주소에서 브로커를 시작하거나("
                  + DURE
                  + " start 또는 "
                  + DURE
                  + " up), -b에 지정한 포트를 확인하거나, 방화벽에서 포트를 여세요.");
      case BOOTSTRAP_NOT_KAFKA ->
          new FindingText(
              "{address} 주소는 Kafka 포트가 아닙니다.",
              "다른 프로그램이 그 포트를 사용하고 있습니다. 콘솔 포트(기본값 9080)가 아닌 브로커" + " 포트에 연결하세요.");
      case BOOTSTRAP_NEEDS_TLS ->
          new FindingText(
              "{address}의 브로커는 TLS를 요구합니다.",
              "클라이언트에 security.protocol=SASL_SSL(비밀번호가 없는 클러스터에서는 SSL)과 브로커 인증서를 서명한 CA를"
                  + " 설정하세요(이 명령에서는 --command-config FILE).");
      case BOOTSTRAP_TLS_FAILED ->
          new FindingText(
              "{address} 주소와의 TLS 핸드셰이크에 실패했습니다: {why}.",
              "주요 원인: 클라이언트가 브로커의 CA를 신뢰하지 않거나, 인증서가 만료되었거나 호스트"
                  + " 이름과 일치하지 않거나, 브로커가 클라이언트 인증서를 요구하거나, 브로커가 TLS를"
                  + " 사용하지 않습니다. 자세한 내용은 브로커 로그를 확인하세요.");
      case LOGIN_REFUSED ->
          new FindingText(
              "{address}의 브로커 인증에 실패했습니다: {why}.",
              "--command-config FILE로 사용자의 클라이언트 파일을 지정하세요. 관리자는 "
                  + DURE
                  + " user create NAME 명령으로 파일을 만들거나 "
                  + DURE
                  + " user password NAME 명령으로 교체할 수 있습니다.");
      case METADATA_SILENT ->
          new FindingText(
              "{address}의 동작 여부를 알 수 없습니다. 연결은 되지만 클러스터 메타데이터를 반환하지 않았습니다: {why}.",
              "부하가 큰 머신에서는 --timeout 30s 옵션으로 다시 점검하세요."
                  + " 브로커가 아직 시작 중이거나, 멈췄거나, 과부하 상태이거나, 과반수에 연결하지 못했을 수"
                  + " 있습니다. 무엇을 기다리는지는 브로커 로그에서 확인하세요. max.connections 또는"
                  + " max.connection.creation.rate 한도에 도달해도 연결이 대기합니다.");
      case RIGHTS_MISSING ->
          new FindingText(
              "이 사용자에게 클러스터 조회 권한이 없어 연결만 확인했습니다.", "--command-config FILE로 관리자의 클라이언트 파일을 지정하세요.");
      case CHECKUP_UNSUPPORTED ->
          new FindingText(
              "브로커가 Apache Kafka이거나 이전 릴리스의 Dure여서 연결만 확인했습니다."
                  + " 컨트롤러, 파티션, 디스크, 시계, 링크, 그룹, 미러, 백업은 검사하지 않았습니다.",
              "Dure라면 브로커와 같은 릴리스의 명령이나 브로커의 콘솔을 사용하세요. "
                  + DURE
                  + " status 명령으로 브로커와 파티션을 볼 수 있습니다.");
      case CHECKUP_FAILED ->
          new FindingText(
              "{address}의 브로커가 검사를 끝내지 못해 연결만 확인했습니다: {why}.",
              "브로커의 로그를 확인하거나 --timeout 값을 늘려 다시 시도하세요. "
                  + DURE
                  + " status 명령으로 브로커와 파티션을 볼 수 있습니다.");
      case NO_CONTROLLER ->
          new FindingText(
              "클러스터에 컨트롤러가 없어 토픽, 설정, 파티션 할당을 변경할 수 없습니다.",
              "메타데이터 쿼럼(브로커 {voters})에서 투표자 {majority}개가 실행 중이고"
                  + " 서로 연결되어야 합니다. 오프라인 브로커를 시작하세요. 어느 브로커가 빠졌는지는 로그에서"
                  + " 확인할 수 있습니다. 비정상 종료 후에는 과반수만 모인 경우 다른 브로커를 최대"
                  + " unclean.restart.wait.ms 동안 기다립니다.");
      case BROKER_AWAY ->
          new FindingText(
              "{broker}번 브로커({address})가 오프라인입니다.",
              "아직 실행 중이라면 디스크가 응답하지 않아 스스로 물러난 것일 수 있습니다. 이 경우 브로커의 로그와"
                  + " /health/ready에 표시되며, 디스크가 응답하면 자동으로 복귀합니다. 그렇지 않으면"
                  + " 기존 데이터 디렉터리로 다시 시작하세요. 자동으로 동기화됩니다. 영구적으로 손실되었다면 "
                  + DURE
                  + " broker decommission {broker} 명령으로 복제본을 다른 브로커로"
                  + " 옮기세요.");
      case BROKER_UNRESPONSIVE ->
          new FindingText(
              "{brokers}번 브로커가 응답하지 않아 디스크, 시계, 메모리, 공유 그룹을 검사하지 못했습니다.",
              "브로커가 종료되었거나, 멈췄거나, 과부하 상태이거나, 검사를 실행한 브로커와 연결이 끊겼을 수 있습니다."
                  + " 프로세스와 로그, 네트워크를 확인하세요.");
      case REPLICAS_LOST ->
          new FindingText(
              "최신 레코드가 있던 브로커 {brokers}의 복제본에 장애가 생겼거나 데이터가 사라져, 파티션 {count}개가 자동으로 복구되지 않습니다: {partitions}.",
              "해당 브로커를 원래 디스크로 다시 시작하지 않으면, 남은 복제본의 끝 이후에 있던 레코드는 손실됩니다. 남은 레코드를 확인하고 손실된 레코드 없이 계속하려면 실행하세요: "
                  + DURE
                  + " broker recover");
      case PARTITION_OFFLINE ->
          new FindingText(
              "파티션 {count}개에 리더가 없습니다: {partitions}.",
              "리더를 선출하려면 파티션 복제본의 과반수가 필요합니다. 빠진 복제본이 있는 브로커를"
                  + " 시작하세요: {brokers}. 비정상 종료 후에는 과반수만 모인 경우 다른 복제본을"
                  + " 최대 unclean.restart.wait.ms 동안 기다립니다. 복제본의 레코드가 손실되었다면 실행하세요: "
                  + DURE
                  + " broker recover --dry-run");
      case WRITES_REFUSED ->
          new FindingText(
              "온라인 복제본이 부족해 파티션 {count}개가 쓰기를 거부합니다:" + " {partitions}.", "{brokers}번 브로커를 시작하세요.");
      case ADDRESS_UNRESOLVED ->
          new FindingText(
              "브로커 {broker}의 공개 주소는 {address}이지만 이 컴퓨터에서 호스트 이름을" + " 확인할 수 없습니다.",
              "클라이언트가 확인할 수 있는 이름이나 주소를 --advertise에 지정해 브로커를 다시"
                  + " 시작하거나, 그 이름을 클라이언트의 DNS에 추가하세요.");
      case ADDRESS_SILENT ->
          new FindingText(
              "브로커 {broker}의 공개 주소 {address}에 연결할 수 없습니다: {why}.",
              "브로커가 실행 중이라면 클라이언트가 연결할 수 있는 주소를 --advertise"
                  + " HOST:PORT에 지정하거나 방화벽에서 포트를 여세요. 실행 중이 아니라면 브로커를"
                  + " 시작하세요.");
      case ADDRESS_LOOPBACK ->
          new FindingText(
              "브로커 {broker}의 공개 주소({address})는 루프백 주소여서 원격" + " 클라이언트가 연결할 수 없습니다: {why}.",
              "--listen에 네트워크 주소를 지정해 브로커를 다시 시작하거나, 클라이언트가 연결할 수"
                  + " 있는 주소를 --advertise HOST:PORT에 지정하세요.");
      case ADDRESS_OF_ANOTHER ->
          new FindingText(
              "브로커 {broker}의 공개 주소 {address}에서 다른 서버가 응답합니다:" + " {who}.",
              "두 브로커의 --advertise 값이 같거나, 프록시 또는 포트 매핑이 다른 브로커를"
                  + " 가리킬 수 있습니다. 브로커마다 고유한 주소가 필요합니다.");
      case ADDRESS_TWICE ->
          new FindingText(
              "브로커 {brokers}의 공개 주소가 같습니다: {address}.",
              "브로커마다 고유한 --advertise 값을 지정하세요. 호스트 이름이 같다면 포트가" + " 달라야 합니다.");
      case PROBE_FAILED ->
          new FindingText(
              "{topic}에 테스트 레코드를 쓰고 다시 읽지 못했습니다: {why}.",
              "위의 문제를 먼저 해결하세요. 그래도 원인을 알 수 없다면 실패한 시각의 브로커 로그를 확인하세요.");
      case REPLICA_FAILED ->
          new FindingText(
              "디스크 장애 또는 데이터 누락으로 브로커 {broker}의 복제본 {count}개가 선출과" + " 커밋에서 제외되었습니다: {folders}.",
              "다른 복제본이 계속 요청을 처리합니다. 레코드만 누락된 복제본은 자동으로 복구됩니다. 그"
                  + " 밖의 경우에는 디스크를 점검하고(dmesg, smartctl) 정상으로 돌아오면 브로커를"
                  + " 다시 시작하세요. 브로커가 복제본을 검증하고 누락된 레코드를 가져옵니다. 디스크를"
                  + " 교체해야 한다면 "
                  + DURE
                  + " broker decommission {broker} 명령을 실행하세요.");
      case REPLICA_CORRUPT ->
          new FindingText(
              "브로커 {broker}에 아직 복구되지 않은 손상된 레코드 구간이 {count}개 있습니다: {partitions}.",
              "브로커가 다른 복제본에서 레코드를 복사하므로 오프라인 복제본의 브로커를 시작하세요."
                  + " 디스크를 점검하세요(dmesg, smartctl). 오프셋은 브로커 로그에 있습니다.");
      case DIRECTORIES_KEPT ->
          new FindingText(
              "복구된 메타데이터에 없는 파티션 디렉터리가 브로커 {broker}에 {count}개 있습니다.",
              "이름이 .kept로 끝나며, 해당 레코드의 유일한 사본일 수 있습니다. 필요한 레코드를 저장한 뒤" + " 데이터 디렉터리에서 제거하세요.");
      case BROKER_DEGRADED ->
          new FindingText("브로커 {broker}의 일부 기능이 작동하지 않습니다({component}).", "{detail}");
      case REGISTRY_RECORDS_SKIPPED ->
          new FindingText(
              "스키마 레지스트리가 _schemas의 레코드 {count}개를 전부 또는 일부 무시합니다. 첫 번째: {first}.",
              "다른 레지스트리가 기록한 것이며, 해당 스키마나 설정은 빠져 있습니다. 토픽에서 읽고," + " 클라이언트에 아직 필요한 스키마를 가져오세요.");
      case REGISTRY_NOT_SERVED ->
          new FindingText(
              "_schemas 토픽에 registry.enable=true가 없어 스키마 레지스트리의 리스너가 모든 요청을 거부합니다.",
              "이 토픽의 스키마를 넘겨받으려면 토픽에 쓰는 레지스트리를 중지하고 registry.enable=true를 설정하세요."
                  + " 스키마가 없으면 토픽을 삭제하세요. 다른 레지스트리를 계속 쓰려면 브로커를 --registry 없이 시작하세요.");
      case SCHEMA_IDS_AMBIGUOUS ->
          new FindingText(
              "토픽 {count}개의 스키마 ID가 다른 레지스트리에 속하며, 일부는 여기서 다른 스키마를 뜻할 수 있습니다: {topics}.",
              "이런 ID를 가진 레코드는 디코딩되지 않습니다. 원래 레지스트리로 읽으세요. 두 레지스트리의 스키마가 같거나"
                  + " 레코드에 스키마가 없으면 이 토픽에 registry.id=local을 설정하세요.");
      case DISK_LOW ->
          new FindingText(
              "디스크 여유 공간이 {mib} MiB뿐이어서 {broker}번 브로커가 쓰기를 거부하고" + " 있거나 곧 거부합니다({folder}).",
              "프로듀서는 재시도하고, 읽기는 계속되며, 확인 응답된 레코드는 안전합니다. 공간을"
                  + " 확보하거나(retention.ms 또는 retention.bytes 축소,"
                  + " DeleteRecords, 토픽 삭제) 용량을 늘리면 쓰기가 자동으로 재개됩니다. 그동안"
                  + " 여유 공간이 있는 복제본이 이 브로커의 파티션 리더를 맡습니다."
                  + " 남겨 둘 여유 공간은 disk.reserve.bytes로 설정합니다.");
      case REPLICAS_WAIT_FOR_SPACE ->
          new FindingText(
              "복제본 {count}개({size})가 디스크 공간이 없어 복구 또는 이동을 기다립니다: {partitions}.",
              "오프라인 브로커를 다시 시작하거나, 브로커나 디스크 공간을 추가하거나, 큰 토픽의 보존 기간을 줄이세요. 그러면 복사가 자동으로 시작됩니다.");
      case BROKER_LOSS_LACKS_SPACE ->
          new FindingText(
              "브로커 {brokers} 중 하나를 잃으면 복구할 수 없습니다. 나머지 디스크가 너무 차서 복제본 최대 {count}개({size})를 받을 수 없습니다.",
              "브로커나 디스크 공간을 추가하거나 큰 토픽의 보존 기간을 줄이세요. 브로커를 잃으면 해당 파티션은 복제본이 하나 부족한 채로 동작합니다.");
      case RACK_LOSS_LACKS_SPACE ->
          new FindingText(
              "랙({racks}) 하나를 잃으면 복구할 수 없습니다. 나머지 디스크가 너무 차서 복제본 최대 {count}개({size})를 받을 수 없습니다.",
              "랙이 돌아올 때까지 복제본이 부족해도 되는 경우가 아니라면 다른 랙에 브로커나 디스크 공간을 추가하세요.");
      case DISK_CANNOT_SHED ->
          new FindingText(
              "브로커 {brokers}의 디스크가 거의 찼지만 다른 곳으로 옮길 수 있는 복제본이 부족합니다.",
              "디스크 공간이나 같은 랙의 브로커를 추가하거나 큰 토픽의 보존 기간을 줄이세요. 수동으로 할당한 복제본은 balance.move.manually.placed를 설정해야 이동합니다.");
      case DISK_FILLING ->
          new FindingText(
              "현재 쓰기 속도라면 보존 한도에 이르기 전인 약 {time} 뒤부터 브로커 {brokers}의 디스크가 가득 찹니다.",
              "가장 빨리 커지는 토픽의 retention.ms 또는 retention.bytes를 줄이거나 디스크 공간을 추가하세요. 보존 정책은 세그먼트 단위로 삭제하므로 디스크가 작으면 segment.bytes도 줄여야 합니다.");
      case UNEVEN_FOR_SPACE ->
          new FindingText(
              "브로커 {brokers}의 디스크에 여유가 없어 다른 브로커보다 복제본이 적습니다.", "같은 몫을 맡기려면 디스크를 늘리세요.");
      case UNEVEN_FOR_RACKS ->
          new FindingText(
              "랙 구성 때문에 다르게 배치할 수 없어 브로커 {brokers}에 부하가 몰립니다.",
              "랙마다 브로커 수를 같게 하고 leader.racks를 확인하세요.");
      case UNEVEN_FOR_MANUAL_ASSIGNMENTS ->
          new FindingText(
              "수동으로 할당한 파티션 때문에 브로커 {brokers}에 부하가 몰립니다.",
              "파티션을 재할당하거나, balance.move.manually.placed=true로 자동 이동을 허용하세요.");
      case UNEVEN_FOR_HOT_PARTITION ->
          new FindingText(
              "파티션 하나의 트래픽이 브로커 평균보다 많아 브로커 {brokers}의 송신량이 많습니다: {partitions}.",
              "토픽에 파티션을 추가하거나 키를 더 고르게 분산하세요.");
      case UNEVEN_FOR_LEADER_COUNTS ->
          new FindingText(
              "브로커 {brokers}의 송신량이 많지만, 토픽별 리더 수를 고르게 유지하면서 이를 줄일 리더 교환이 없습니다.",
              "트래픽이 많은 토픽의 파티션을 늘리세요. 복제본이 하나인 파티션은 리더를 바꿀 수 없습니다.");
      case COPIES_PAUSED ->
          new FindingText(
              "브로커 {brokers}의 replica.copy.bytes.per.second가 0이므로 이동이 대기 중입니다.",
              "이동을 재개하려면 이 설정을 높이거나 제거하세요.");
      case UNEVEN_FOR_RECENT_MOVES ->
          new FindingText(
              "브로커 {brokers}의 송신량이 많지만 최근에 리더를 교환했습니다.",
              "조치할 필요가 없습니다. 불균형이 계속되면 약 한 시간 안에 다시 조정합니다.");
      case BALANCE_UNKNOWN ->
          new FindingText("디스크에 복구할 여유가 있는지 알 수 없습니다.", "1분 뒤에 다시 확인하세요. 컨트롤러가 파티션 크기를 받아야 합니다.");
      case DISK_FULL ->
          new FindingText(
              "브로커 {broker}의 디스크 사용률이 {percent}%입니다({folder}).",
              "큰 토픽의 retention.ms 또는 retention.bytes를 줄이거나, 사용하지"
                  + " 않는 토픽을 삭제하거나, 용량을 늘리세요. 토픽별 파티션 크기는 콘솔에서 확인할 수"
                  + " 있습니다.");
      case MAJORITY_AT_RISK ->
          new FindingText(
              "메타데이터 쿼럼의 {brokers}번 브로커가 오프라인입니다. 장애가 하나만 더" + " 발생하면 클러스터에 컨트롤러가 없어집니다.",
              "{brokers:이 브로커를|이 브로커 중 하나 이상을} 다시 시작하세요.");
      case LINK_BROKEN ->
          new FindingText(
              "{brokers}번 브로커가 {seconds}초째 서로 연결되지 않습니다. 두 브로커 모두 실행 중입니다.",
              "두 컴퓨터 사이의 네트워크를 점검하세요: 방화벽, 라우팅, MTU, 각 브로커의 공개"
                  + " 주소(--advertise). 충분한 복제본에 연결되는 브로커가 리더를 맡으며, 연결이"
                  + " 복구되면 영향을 받은 복제본은 자동으로 동기화됩니다.");
      case LINK_ONE_WAY ->
          new FindingText(
              "{from}번 브로커에서 {to}번 브로커로 {seconds}초째 연결되지 않습니다. 두 브로커 모두 실행 중입니다.",
              "{from}번 브로커에서 {to}번 브로커로 가는 네트워크 경로를 점검하세요: 방화벽,"
                  + " 라우팅, MTU, 각 브로커의 공개 주소(--advertise). 충분한 복제본에 연결되는"
                  + " 브로커가 리더를 맡으며, 연결이 복구되면 영향을 받은 복제본은 자동으로 동기화됩니다.");
      case UNDER_REPLICATED ->
          new FindingText(
              "파티션 {count}개에 동기화되지 않은 복제본이 있습니다: {partitions}.",
              "브로커 {brokers}의 복제본이 동기화되지 않았습니다. 복제본의 과반수가 남아 있는 한"
                  + " 데이터는 손실되지 않습니다. 브로커가 실행 중이라면 디스크와 네트워크를 점검하세요.");
      case SLOW_FOLLOWER ->
          new FindingText(
              "{broker}번 브로커가 실행 중이지만 복제가 지연되고 있습니다. 팔로워 복제본"
                  + " {copies}개 중 {behind}개가 동기화되지 않았습니다.",
              "방금 다시 시작했다면 따라잡을 때까지 기다리세요. 과반수나 min.insync.replicas를"
                  + " 채우는 데 이 복제본이 필요한 파티션에서만 쓰기가 영향을 받습니다. 지연이 계속되면"
                  + " 디스크나 네트워크가 느린 것이므로 dure_flush_seconds 메트릭을 확인하세요. 이때는 "
                  + DURE
                  + " broker drain {broker} 명령으로 부하를 줄일 수 있습니다.");
      case SLOW_DISK ->
          new FindingText(
              "브로커 {broker}의 디스크가 느립니다. 플러시 시간 p99가 {ms} ms입니다.",
              "이 디스크를 사용하는 다른 프로세스가 있는지 확인하세요. 쓰기는 가장 빠른 과반수로"
                  + " 커밋되므로 대부분의 디스크가 느릴 때만 영향을 받습니다.");
      case CLOCK_SKEW ->
          new FindingText(
              "브로커 {broker}의 시계가 검사를 실행한 브로커와 {seconds}초 차이 납니다(양수면 빠름," + " 음수면 느림).",
              "모든 컴퓨터를 시간 서버와 동기화하세요(chrony, systemd-timesyncd)."
                  + " 보존 기간, 타임스탬프 검색, 시간 지연은 이 시계를 기준으로 합니다. 데이터는"
                  + " 안전합니다.");
      case CERTIFICATE_EXPIRES ->
          new FindingText(
              "브로커 {broker}의 인증서가 {days}일 후에 만료됩니다(음수면 이미 만료됨).",
              "브로커의 ssl.keystore.location에 있는 인증서를 교체하세요. 다시 시작하지" + " 않아도 몇 초 안에 적용됩니다.");
      case VOTER_BEHIND ->
          new FindingText(
              "브로커 {broker}의 메타데이터 로그가 레코드 {records}개만큼 뒤처져 있습니다.",
              "동기화될 때까지 컨트롤러가 될 수 없습니다. 디스크와 네트워크를 점검하세요.");
      case ONE_VOTER ->
          new FindingText(
              "실행 중인 브로커가 3개 이상이지만 메타데이터 쿼럼의 투표자는 브로커" + " {voters}뿐입니다.",
              "다른 브로커의 메타데이터 로그가 동기화되면 컨트롤러가 자동으로 투표자를 추가합니다."
                  + " 그때까지는 {voters}번 브로커가 오프라인이면 메타데이터를 변경할 수 없습니다."
                  + " 이 상태가 계속되면 다른 브로커가 뒤처져 있거나 제거 중이 아닌지 확인하세요("
                  + DURE
                  + " broker list).");
      case LEADERS_UNEVEN ->
          new FindingText(
              "파티션 {count}개의 리더가 선호 리더가 아닙니다.",
              "재시작 후 몇 초 안에 자동으로 선호 리더로 돌아갑니다. 이 상태가 계속되면 " + DURE + " broker balance 명령을 실행하세요.");
      case DRAIN_INCOMPLETE ->
          new FindingText(
              "{broker}번 브로커의 드레인이 끝나지 않았습니다. 서비스 중인 다른 브로커에 복제본이 없는 파티션 {count}개의 리더를 계속 맡고 있습니다({partitions}).",
              "이 브로커를 중지하면 해당 파티션이 오프라인이 됩니다. "
                  + DURE
                  + " topic reassign 명령으로 복제본을 추가하거나 옮기세요. 복제본이 있는 다른 브로커를 서비스에 복귀시키거나, "
                  + DURE
                  + " broker undrain {broker} 명령으로 취소할 수도 있습니다.");
      case BROKER_EMPTY ->
          new FindingText(
              "브로커 {broker}에 복제본이 없습니다.",
              "새 브로커에는 복제본이 자동으로 이동합니다. "
                  + DURE
                  + " broker balance --dry-run 명령으로 이동 계획을 확인할 수 있습니다."
                  + " drain 또는 decommission 상태라면 먼저 다음을 실행하세요: "
                  + DURE
                  + " broker undrain {broker}");
      case WRITES_ON_ONE_DISK ->
          new FindingText(
              "파티션 {count}개가 새 레코드를 디스크 하나에만 저장하고 있습니다: {partitions}.",
              "브로커 {brokers}의 두 번째 복제본이 오프라인이거나 뒤처져 있습니다. 브로커를 시작하거나 디스크와 네트워크를 확인하고, 따라잡을 때까지 다른 브로커를 중지하지 마세요.");
      case TWO_REPLICAS ->
          new FindingText(
              "토픽 {count}개는 아직 세 번째 복제본이 없습니다: {topics}. 두 복제본 중 하나가 오프라인이면 쓰기를 거부합니다.",
              "밸런싱이 켜져 있고 디스크에 공간이 있으면 밸런서가 복제본을 추가합니다. 지금 추가하려면 "
                  + DURE
                  + " topic reassign NAME -r 3 명령을 실행하세요. 복제본을 두 개로 유지하려면 토픽의 min.insync.replicas를 1(디스크 하나로 계속 쓰기)이나 2로 설정하세요.");
      case BOTH_REPLICAS_REQUIRED ->
          new FindingText(
              "토픽 {count}개는 수동으로 할당한 복제본이 두 개입니다: {topics}. 하나가 오프라인이면 쓰기를 거부합니다.",
              DURE
                  + " topic reassign NAME -r 3 명령으로 복제본을 세 개로 늘리세요. 또는 토픽의 min.insync.replicas를 2(그대로 허용)나 1(디스크 하나로 계속 쓰기)로 설정하세요.");
      case SINGLE_COPY ->
          new FindingText(
              "토픽 {count}개의 복제본이 하나뿐입니다: {topics}. 브로커가 손실되면 그" + " 브로커의 파티션도 손실됩니다.",
              DURE + " topic reassign NAME -r 3 명령으로 복제 팩터를 3으로 늘리세요.");
      case RACK_HAS_MAJORITY ->
          new FindingText(
              "파티션 {count}개의 복제본 과반수가 랙 {rack}에 있습니다: {partitions}. 이 랙에 장애가"
                  + " 발생하면 해당 파티션을 사용할 수 없고, 확인 응답된 레코드가 이 랙에만 있을 수 있습니다.",
              "디스크 사용률이 balance.disk.limit.percent를 넘은 브로커는 복제본을 받지 않습니다. "
                  + "다른 랙(broker.rack)에 브로커가 충분하면 복제본이 자동으로 분산됩니다. 복제본이 3개이면 랙이"
                  + " 3개 필요하고, 5개이면 가장 큰 랙 밖에 브로커도 3개 있어야 합니다. 브로커를 추가하거나"
                  + " 복제본 수를 줄이세요."
                  + " 수동으로 할당한 파티션은 "
                  + DURE
                  + " topic reassign 명령으로 옮기세요.");
      case RACK_HAS_VOTER_MAJORITY ->
          new FindingText(
              "메타데이터 쿼럼의 투표자 과반수가 랙 {rack}에 있습니다. 이 랙에 장애가 발생하면" + " 컨트롤러가 없어 파티션의 리더를 교체할 수 없습니다.",
              "세 개 이상의 랙(broker.rack)에서 브로커가 실행 중이고 동기화되어 있으면 컨트롤러가" + " 투표자를 자동으로 분산합니다.");
      case RACK_MISSING ->
          new FindingText(
              "다른 브로커와 달리 브로커 {brokers}에는 랙이 없습니다.",
              "broker.rack을 설정해 다시 시작하고, 빠진 설정이 더 없는지 확인하세요.");
      case LEADER_RACK_EMPTY ->
          new FindingText(
              "leader.racks에 {rack} 랙이 있지만 이 랙에는 브로커가 없습니다.",
              "broker.rack={rack} 설정으로 브로커를 시작하거나 "
                  + DURE
                  + " config set broker all leader.racks=RACKS 명령으로 목록을 변경하세요.");
      case ACKNOWLEDGED_UNFLUSHED ->
          new FindingText(
              "토픽 {count}개가 레코드를 디스크에 플러시하기 전에 확인 응답합니다:" + " {topics}.",
              "durability=replicated 설정 때문입니다. 과반수 복제본의 전원이 몇 초"
                  + " 안에 함께 꺼지면 최근 레코드가 손실됩니다. 이를 허용할 수 없다면 다음 명령을"
                  + " 실행하세요: "
                  + DURE
                  + " config set topic TOPIC durability=flushed");
      case MIN_INSYNC_BELOW_MAJORITY ->
          new FindingText(
              "토픽 {count}개의 min.insync.replicas가 복제본의 과반수보다 작습니다: {topics}.",
              "쓰기에는 여전히 과반수가 필요하지만, 롤링 재시작 도구가 이 값을 읽고 브로커를 너무 많이"
                  + " 중지할 수 있습니다. 이 설정을 제거하려면 다음 명령을 실행하세요: "
                  + DURE
                  + " config unset topic TOPIC min.insync.replicas");
      case OPEN_TO_ALL ->
          new FindingText(
              "브로커 {brokers}에 연결할 수 있는 모든 원격 클라이언트가 모든 데이터를 읽고," + " 변경하고, 삭제할 수 있습니다.",
              "신뢰할 수 있는 네트워크라면 괜찮을 수 있습니다. 그렇지 않다면 클러스터에 보안을"
                  + " 적용하세요. 중단 없이 적용할 수 있습니다. docs/secure/overview.md를 참고하세요.");
      case MEMORY_NEARLY_FULL ->
          new FindingText(
              "{broker}번 브로커가 {share}에 배정된 힙 {mib} MiB 중"
                  + " {percent}%를 사용합니다. 메모리가 더 필요한 요청은 거부됩니다(시작 후"
                  + " {rejections}건).",
              "{share}에 배정된 메모리의 용도와 확보 방법은 docs/reference/limits.md를 참고하세요."
                  + " 그래도 부족하면 DURE_JVM_OPTS의 -Xmx로 모든 브로커의 힙을 늘리세요.");
      case MEMORY_FILLED_BY ->
          new FindingText(
              "{broker}번 브로커의 코디네이터에서 {share}에 배정된 메모리가 거의 찼습니다."
                  + " 가장 큰 애플리케이션은 \"{prefix}*\" 형태의 ID {count}개로 {kib} KiB를 사용합니다.",
              "이 애플리케이션이 ID를 재사용하게 하세요. 메모리가 필요하면 브로커가 방치된 ID를 제거하지만,"
                  + " 커밋된 오프셋이 있는 그룹과 15분 이내에 재사용된 트랜잭션 ID는 유지합니다. docs/reference/limits.md를 참고하세요.");
      case TOO_MANY_SEGMENTS ->
          new FindingText(
              "{broker}번 브로커의 세그먼트가 너무 많아 {share}에 배정된 힙 {mib} MiB 중 {percent}%를 사용합니다.",
              "작은 세그먼트가 많은 토픽의 segment.bytes와 segment.ms를 늘리거나, DURE_JVM_OPTS의 -Xmx로 힙을 늘리세요.");
      case MEMORY_BUSY ->
          new FindingText(
              "{broker}번 브로커가 {share}에 배정된 힙 {mib} MiB 중"
                  + " {percent}%를 사용합니다(시작 후 거부 {rejections}건, 제거"
                  + " {evictions}건).",
              "브로커가 클라이언트를 대기시키거나 유휴 항목을 제거해 공간을 확보합니다. 이 상태가"
                  + " 계속되면 DURE_JVM_OPTS의 -Xmx로 힙을 늘리세요."
                  + " docs/reference/limits.md를 참고하세요.");
      case COMPACTION_FAILED ->
          new FindingText(
              "{broker}번 브로커가 디스크 오류로 파티션 {count}개의 컴팩션을 중단했습니다. 밀린 양은 {mib} MiB입니다.",
              "브로커 로그에서 오류를 확인하고 디스크를 복구한 뒤 브로커를 다시 시작하세요.");
      case COMPACTION_KEEPS_TOMBSTONES ->
          new FindingText(
              "{broker}번 브로커가 파티션 {topic}-{partition}의 오프셋 {offset}에 있는 배치를 컴팩션할 수 없어"
                  + " 그 배치와 이후의 모든 툼스톤을 보존합니다.",
              "원인은 브로커 로그에 있습니다. 필요한 값을 다시 쓴 뒤 그 배치의 끝까지 레코드를 삭제하세요.");
      case COMPACTION_LACKS_SPACE ->
          new FindingText(
              "{broker}번 브로커의 디스크 공간이 부족해 파티션 {count}개를 컴팩션할 수 없습니다. 밀린 양은 {mib} MiB입니다.",
              "컴팩션에는 세그먼트 하나만큼의 여유 공간이 필요합니다. 볼륨을 늘리거나 다른 데이터를 삭제하세요.");
      case COMPACTION_BEHIND ->
          new FindingText(
              "{broker}번 브로커에서 파티션 {count}개, {mib} MiB의 컴팩션이 최대 {minutes}분째 밀려 있습니다.",
              "브로커 로그에서 연기된 컴팩션이 있는지 확인하세요. 디스크나 프로세서가 포화 상태라면"
                  + " min.cleanable.dirty.ratio를 높이거나 브로커를 추가하세요.");
      case MIRROR_SOURCE_AHEAD ->
          new FindingText(
              "미러 {mirror}의 소스에 이 클러스터에 없는 오프셋이 {count}개 있습니다(예: 이미 쓰기 가능한 {partition}).",
              "전환 후에 기록되었거나 장애 조치 전에 복사되지 않은 레코드입니다. 남은 프로듀서를 이 클러스터로 옮기고, 필요하면 이 레코드를 복구하세요. 미러를 삭제할 때까지 소스를 계속 감시합니다.");
      case MIRROR_STOPPED ->
          new FindingText("{mirror} 미러가 파티션 {count}개의 복사를 중지했습니다(예: {partition}).", "{detail}");
      case MIRROR_SOURCE_UNREACHABLE ->
          new FindingText(
              "{mirror} 미러가 소스에 연결할 수 없어 지연(lag)을 알 수 없습니다.",
              "{detail} 소스가 응답하면 복사가 재개됩니다. 소스를 복구할 수 없다면 다음 명령을 실행하세요: "
                  + DURE
                  + " mirror failover {mirror}");
      case MIRROR_WAITING ->
          new FindingText(
              "{mirror} 미러가 파티션 {count}개를 복사하지 못하고 있습니다(예: {partition}).",
              "{detail} 미러는 계속 재시도합니다.");
      case MIRROR_BEHIND ->
          new FindingText(
              "{mirror} 미러의 {partition} 파티션이 소스보다 {count}분 뒤처져 있습니다.",
              "최초 복사 중에는 정상입니다. 지연이 줄지 않으면 네트워크와 소스의 쿼터를 확인하거나 속도 제한을 높이세요: "
                  + DURE
                  + " mirror alter {mirror} --rate-limit SIZE");
      case MIRROR_PROMOTION_BLOCKED ->
          new FindingText("미러 {mirror}의 승격을 막는 조건이 {count}개 있습니다.", "{detail}");
      case MIRROR_NOT_COPIED ->
          new FindingText("미러 {mirror}에 토픽, 설정, 오프셋 또는 ACL 문제가 {count}개 있습니다.", "{detail}");
      case MIRROR_PAUSED ->
          new FindingText(
              "{mirror} 미러가 일시 중지되어 있습니다.",
              "복사되지 않은 레코드를 소스가 삭제하기 전에 재개하세요: " + DURE + " mirror resume {mirror}");
      case MIRRORS_UNKNOWN ->
          new FindingText("상태를 읽을 수 없어 미러를 검사하지 못했습니다.", "자세한 내용을 확인하세요: " + DURE + " mirror list");
      case RESTORE_STUCK ->
          new FindingText(
              "복원이 실패하고 있습니다.", "{detail} 취소하려면 실행하세요: " + DURE + " backup restore --cancel");
      case RESTORE_RUNNING -> new FindingText("복원 중입니다. 끝날 때까지 해당 토픽을 사용할 수 없습니다.", SEE_BACKUP);
      case BACKUP_FAILING -> new FindingText("백업이 실패하고 있습니다.", "{detail}");
      case TIERS_FAILING -> new FindingText("토픽 {topic}의 계층형 스토리지가 실패하고 있습니다.", "{detail}");
      case RECORDS_UNREADABLE ->
          new FindingText(
              "컨슈머가 {topic}-{index} 파티션의 오프셋 {from}~{last} 구간을 읽을 수 없습니다.",
              "{detail} {onDisk:오프라인 복제본의 브로커를 시작하거나|객체를 원래 위치에 되돌려 놓거나}, 해당 레코드를 포기하려면 실행하세요: "
                  + DURE
                  + " {onDisk:broker|backup} accept-damage --topic={topic} --partition {index}");
      case BACKUP_DAMAGED ->
          new FindingText(
              "복원 지점에 {topic}-{index} 파티션의 오프셋 {from}~{last} 구간이 없습니다.",
              "{detail} 객체를 원래 위치에 되돌려 놓거나, 해당 복원 지점의 손상을 수용하려면 실행하세요: " + ACCEPT_DAMAGE);
      case BACKUP_DAMAGE_UNLISTED ->
          new FindingText(
              "여기에 표시되지 않은 손상 구간이 백업에 {count}개 있습니다.",
              "모든 토픽을 조회할 수 있는 사용자로 실행하세요: " + DURE + " backup status");
      case BACKUP_CHECK_FAILING -> new FindingText("백업의 누락 객체 검사가 실패하고 있습니다.", "{detail}");
      case BACKUP_UNCHECKED -> new FindingText("컨트롤러가 아직 백업의 누락 객체를 검사하지 않았습니다.", SEE_BACKUP);
      case BACKUP_CHECK_OLD -> new FindingText("백업의 누락 객체를 마지막으로 검사한 것이 {time} 전입니다.", SEE_BACKUP);
      case BACKUP_PURGE_PENDING ->
          new FindingText("영구 삭제한 토픽 {count}개의 레코드가 {time} 후에도 백업에 남아 있습니다.", SEE_BACKUP);
      case BACKUP_NEEDS_LOCATION ->
          new FindingText(
              "파티션 {count}개에 아직 {url} 위치가 필요합니다.",
              "레코드가 복원 지점에 포함될 때까지 해당 위치를 유지하세요. " + SEE_BACKUP);
      case BACKUP_POINTS_MISSING ->
          new FindingText("복원 지점 {count}개가 백업에서 사라졌습니다.", "저장소의 수명 주기 규칙을 확인하세요. " + SEE_BACKUP);
      case BACKUP_OMITS_TOPICS ->
          new FindingText("최신 복원 지점에 사용하거나 읽을 수 없는 토픽 {count}개가 빠져 있습니다.", SEE_BACKUP);
      case BACKUP_NO_POINT -> new FindingText("아직 확인된 복원 지점이 없습니다.", SEE_BACKUP);
      case BACKUP_OLD -> new FindingText("최신 복원 지점이 {time} 전의 것입니다.", SEE_BACKUP);
      case BACKUP_EXPIRY_FAILING -> new FindingText("만료되거나 영구 삭제된 데이터가 백업에 남아 있습니다.", "{detail}");
      case BACKUP_WITHOUT_USERS ->
          new FindingText("백업에 사용자가 포함되지 않습니다.", "모든 브로커에 backup.secret을 설정하세요.");
      case BACKUP_SETTINGS_DIFFER -> new FindingText("브로커마다 백업 설정이 다를 수 있습니다.", "{detail}");
      case BACKUP_UNKNOWN -> new FindingText("상태를 읽을 수 없어 백업을 검사하지 못했습니다.", SEE_BACKUP);
      case UPGRADE_NOT_FINALIZED ->
          new FindingText(
              "모든 브로커를 업그레이드했지만 업그레이드를 확정하지 않아 새 릴리스의 기능이 꺼져 있습니다.",
              "다운그레이드가 더 이상 필요하지 않으면 다음을 실행하세요: " + DURE + " upgrade finalize");
      case TIERS_UNKNOWN ->
          new FindingText(
              "파티션 {count}개의 계층형 스토리지를 검사하지 못했습니다.", "리더가 없거나 응답하지 않았습니다. 다른 문제를 해결한 뒤 다시 검사하세요.");
      case FINDING_UNKNOWN ->
          new FindingText(
              "이 릴리스의 명령이 알지 못하는 문제를 브로커가 보고했습니다: {code}.", "브로커와 같은 릴리스의 명령이나 브로커의 콘솔을 사용하세요.");
      case FINDINGS_OMITTED ->
          new FindingText("위와 같은 종류의 문제 {count}개는 표시하지 않았습니다.", "콘솔에서 모든 문제를 볼 수 있습니다.");
      case GROUP_STUCK ->
          new FindingText(
              "{group} 그룹이 {partition} 파티션에서 {time} 동안 멈춰 있습니다.",
              "파티션의 컨슈머, 다음 레코드, 열린 트랜잭션을 확인하세요: {command}");
      case GROUP_FAR_BEHIND ->
          new FindingText(
              "{group} 그룹이 {partition} 파티션에서 {time} 뒤처져 있습니다.",
              "따라잡는 중이 아니라면 컨슈머를 추가하거나 처리 시간을 줄이세요: {command}");
      case GROUP_STOPPED ->
          new FindingText(
              "{group} 그룹에 멤버가 없으며 {partition} 파티션에서 {time} 뒤처져 있습니다.",
              "레코드가 계속 들어오고 있습니다. 컨슈머를 시작하거나, 사용하지 않는 그룹이면 삭제하세요.");
      case GROUP_NOT_READY ->
          new FindingText(
              "{group} 스트림즈 그룹이 준비되지 않아 레코드를 처리하지 않습니다.",
              "토픽이 없거나 파티션 수가 잘못되었습니다. 다음 명령으로 해당 토픽을 확인하세요: {command}");
      case GROUPS_UNEXAMINED ->
          new FindingText(
              "지연된 그룹 {count}개를 검사하지 못했습니다.",
              "1분 후에 다시 검사하거나 다음 명령으로 확인하세요: " + DURE + " group list");
      case LAG_UNKNOWN -> new FindingText("컨슈머 그룹을 검사하지 못했습니다.", "{why}");
      case QUEUE_PROBLEM ->
          new FindingText("공유 그룹 {group}의 파티션 {partition}에 문제가 있습니다.", "{problem}");
      case QUEUE_RECORDS_DELETED ->
          new FindingText(
              "{group} 공유 그룹이 처리를 완료하기 전에 레코드 {count}개가 삭제되었습니다.",
              "그룹이 읽는 토픽의 보존 기간을 늘리거나, share.retention.bytes를 설정 또는 상향하거나, 그룹이 뒤처지지 않도록 컨슈머를 추가하세요.");
      case TEAM_STORAGE_FULL ->
          new FindingText(
              "{team} 팀의 저장 용량({stored})이 한도({limit})에 도달하여 이 팀의 토픽에 대한 쓰기가 거부됩니다.",
              "한도를 늘리거나 토픽을 삭제하세요. 이때 삭제한 토픽은 복구할 수 없습니다. cleanup.policy에 delete가 포함된 토픽은 레코드를 삭제하거나 보존 기간을 줄일 수도 있습니다."
                  + " 토픽을 크기순으로 보려면 다음 명령을 실행하세요: {command}");
      case TEAM_STORAGE_NEARLY_FULL ->
          new FindingText(
              "{team} 팀의 저장 용량({stored})이 한도({limit})의 {percent}%입니다.",
              "한도에 도달하면 이 팀의 토픽에 대한 쓰기가 거부됩니다. 토픽을 크기순으로 보려면 다음 명령을 실행하세요: {command}");
      case TEAM_STORAGE_UNKNOWN ->
          new FindingText(
              "{team} 팀의 저장 용량을 모두 측정하지 못했습니다.",
              "정상 리더가 없는 파티션은 한도 계산에 포함되지 않습니다. 몇 초 후에 다시 확인하세요.");
      case TEAM_RULE_BROKEN ->
          new FindingText(
              "{team} 팀에 {rule} 규칙을 위반하는 토픽이 있습니다: {topics}.",
              "규칙보다 먼저 만들어진 토픽은 계속 동작합니다. 토픽이나 규칙을 변경하세요.");
      case CLIENT_FAILING ->
          new FindingText(
              "사용자 {user}의 요청이 {error} 오류로 계속 실패합니다: {count}회. 마지막 실패는 {address}의 클라이언트 {client}({request})입니다.",
              "클라이언트를 고치거나, 요청을 거부하는 설정 또는 ACL을 수정하세요. 자세한 내용을 확인하세요: {command}");
      case INVALID_RECORDS ->
          new FindingText(
              "{user} 사용자가 {topic} 토픽에 유효하지 않은 레코드 {count}개를 보냈습니다. 마지막 레코드는 {address}의 클라이언트 {client}에서 왔습니다: {reason}.",
              "클라이언트를 고치거나, 토픽의 스키마 또는 규칙을 수정하세요. 자세한 내용을 확인하세요: {command}");
      case LOGINS_FAILING ->
          new FindingText(
              "사용자 {user}의 로그인이 계속 실패합니다: {count}회. 마지막 실패는 {address}의 클라이언트 {client}입니다.",
              "해당 클라이언트의 비밀번호와 SASL 메커니즘을 확인하세요. 자세한 내용을 확인하세요: {command}");
      case MANY_CLIENTS_FAILING ->
          new FindingText(
              "오류가 있는 클라이언트가 너무 많아 오류가 가장 많은 클라이언트만 검사했습니다.",
              "자세한 내용을 확인하세요: " + DURE + " client list --sort errors");
      case CLIENTS_UNKNOWN -> new FindingText("브로커 {brokers}의 클라이언트를 검사하지 못했습니다.", "검사를 다시 실행하세요.");
      case CLIENT_THROTTLED ->
          new FindingText(
              "쿼터를 초과한 클라이언트가 있습니다: {client}. 지난 10분 동안 브로커"
                  + " {brokers}에서 연결이 총 {seconds}초 스로틀링되었습니다.",
              "이미 끝난 스로틀링은 총 30초 이상일 때만 보고됩니다."
                  + " 현재 쿼터는 {quota}입니다. 두 배로 늘리려면 다음 명령을 실행하세요:"
                  + " {command}");
    };
  }
}
