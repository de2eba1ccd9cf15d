package io.dure.doctor;

import static io.dure.text.ProgramName.DURE;

import io.dure.doctor.Finding.Code;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The messages for findings in one language. Each has a description of the problem and a remedy.
 *
 * <p>{@code {name}} is replaced with the finding's fact of that name. {@code
 * {name:singular|plural}} is replaced with the form that agrees with that fact.
 */
public enum FindingTexts {
  ENGLISH,
  KOREAN;

  private static final Pattern AGREEMENT = Pattern.compile("\\{(\\w+):([^|}]*)\\|([^}]*)}");

  /** The facts that list broker IDs. All other facts that select a form are counts. */
  private static final Set<String> LISTS = Set.of("brokers", "voters");

  private record Text(String description, String remedy) {}

  public String description(Finding finding) {
    return fill(text(finding.code()).description(), finding.facts());
  }

  public String remedy(Finding finding) {
    return fill(text(finding.code()).remedy(), finding.facts());
  }

  /** Returns the message that is shown when there are no findings. */
  public String noFindings() {
    return this == KOREAN ? "문제가 없습니다." : "No problems found.";
  }

  /** Returns the label for a severity, padded to a fixed width. */
  public String urgency(Finding.Severity severity) {
    return switch (severity) {
      case HIGH -> this == KOREAN ? "지금" : "now ";
      case MEDIUM -> this == KOREAN ? "곧  " : "soon";
      case LOW -> this == KOREAN ? "참고" : "note";
    };
  }

  private static String fill(String template, Map<String, String> facts) {
    String text = AGREEMENT.matcher(template).replaceAll(match -> form(match, facts));
    for (Map.Entry<String, String> fact : facts.entrySet()) {
      text = text.replace("{" + fact.getKey() + "}", fact.getValue());
    }
    return text;
  }

  private static String form(MatchResult match, Map<String, String> facts) {
    String value = facts.getOrDefault(match.group(1), "");
    boolean isSingular = LISTS.contains(match.group(1)) ? value.matches("\\d+") : value.equals("1");
    return match.group(isSingular ? 2 : 3);
  }

  private Text text(Code code) {
    return switch (this) {
      case ENGLISH -> english(code);
      case KOREAN -> korean(code);
    };
  }

  private static Text english(Code code) {
    return switch (code) {
      case BOOTSTRAP_UNRESOLVED ->
          new Text(
              "Cannot resolve the host name in {address}.",
              "Check the host name passed to -b, or add it to DNS or /etc/hosts.");
      case BOOTSTRAP_REFUSED ->
          new Text(
              "Cannot connect to {address}: {why}.",
              "Start a broker at that address ("
                  + DURE
                  + " start or "
                  + DURE
                  + " up), check the port passed to -b, or open the port in the firewall.");
      case BOOTSTRAP_NOT_KAFKA ->
          new Text(
              "{address} is not a Kafka port.",
              "Another program is listening on that port. Connect to the broker's port, not"
                  + " to the console's (9080 by default).");
      case BOOTSTRAP_NEEDS_TLS ->
          new Text(
              "The broker at {address} requires TLS.",
              "Configure the client with security.protocol=SSL and the CA that signed the"
                  + " broker's certificate (for this command, use --command-config FILE).");
      case BOOTSTRAP_TLS_FAILED ->
          new Text(
              "The TLS handshake with {address} failed: {why}.",
              "Common causes: the client does not trust the broker's CA, the certificate has"
                  + " expired or does not match the host name, the broker requires a client"
                  + " certificate, or the broker does not use TLS. See the broker's log for"
                  + " details.");
      case LOGIN_REFUSED ->
          new Text(
              "Authentication with the broker at {address} failed: {why}.",
              "Pass a user's client file with --command-config FILE. An administrator can"
                  + " create one with "
                  + DURE
                  + " user create NAME.");
      case METADATA_SILENT ->
          new Text(
              "{address} accepts connections but does not return cluster metadata: {why}.",
              "The broker may still be starting, may be frozen, or may be unable to reach a"
                  + " majority. Its log shows what it is waiting for.");
      case RIGHTS_MISSING ->
          new Text(
              "Only connectivity was checked, because this user is not authorized to"
                  + " describe the cluster.",
              "Pass an administrator's client file with --command-config FILE.");
      case NO_CONTROLLER ->
          new Text(
              "The cluster has no controller, so topics, settings, and partition assignments"
                  + " cannot be changed.",
              "The metadata quorum ({voters:broker|brokers} {voters}) needs {majority}"
                  + " running and connected {majority:voter|voters}. Start the offline brokers;"
                  + " the logs show which brokers are missing. After an unclean shutdown, a bare"
                  + " majority waits up to unclean.restart.wait.ms for another broker.");
      case BROKER_AWAY ->
          new Text(
              "Broker {broker} ({address}) is offline.",
              "If it is still running, it may have withdrawn because of a stalled disk. Its log and"
                  + " /health/ready then show this, and it returns by itself when the disk responds."
                  + " Otherwise, restart it with its data directory, and it will catch up automatically. If it"
                  + " is permanently lost, "
                  + DURE
                  + " broker decommission {broker} moves its replicas to other brokers.");
      case PARTITION_OFFLINE ->
          new Text(
              "{count} {count:partition has|partitions have} no leader: {partitions}.",
              "A leader election requires a majority of a partition's replicas. Start the"
                  + " {brokers:broker|brokers} with the missing replicas: {brokers}. After an"
                  + " unclean shutdown, a bare majority waits up to unclean.restart.wait.ms for"
                  + " another replica.");
      case WRITES_REFUSED ->
          new Text(
              "{count} {count:partition is|partitions are} rejecting writes because too few"
                  + " replicas are online: {partitions}.",
              "Start {brokers:broker|brokers} {brokers}. Committed records can still be"
                  + " read.");
      case ADDRESS_UNRESOLVED ->
          new Text(
              "Broker {broker} advertises {address}, but that host name cannot be resolved"
                  + " from this machine.",
              "Restart the broker with --advertise set to a name or address that clients can"
                  + " resolve, or add the name to their DNS.");
      case ADDRESS_SILENT ->
          new Text(
              "Broker {broker} advertises {address}, but that address is unreachable: {why}.",
              "If the broker is running, set --advertise HOST:PORT to an address that"
                  + " clients can reach, or open the port in the firewall. Otherwise, start the"
                  + " broker.");
      case ADDRESS_LOOPBACK ->
          new Text(
              "Broker {broker} advertises the loopback address {address}, which remote"
                  + " clients cannot reach: {why}.",
              "Restart the broker with --listen on a network address, or set --advertise"
                  + " HOST:PORT to an address that clients can reach.");
      case ADDRESS_OF_ANOTHER ->
          new Text(
              "Broker {broker} advertises {address}, but a different server responds at that"
                  + " address: {who}.",
              "Two brokers may have the same --advertise value, or a proxy or port mapping"
                  + " may point to the wrong broker. Each broker needs a unique address.");
      case ADDRESS_TWICE ->
          new Text(
              "Brokers {brokers} advertise the same address, {address}.",
              "Give each broker a unique --advertise value. Brokers that share a host name"
                  + " need different ports.");
      case PROBE_FAILED ->
          new Text(
              "A test record could not be written to {topic} and read back: {why}.",
              "Resolve the findings above first. If there are none, check the broker logs"
                  + " for the time of the failure.");
      case REPLICA_FAILED ->
          new Text(
              "{count} {count:replica|replicas} on broker {broker} {count:is|are} excluded"
                  + " from elections and commits because of a disk failure or missing data:"
                  + " {folders}.",
              "The other replicas continue to serve clients. A replica that is only missing"
                  + " records recovers automatically. Otherwise, check the disk (dmesg, smartctl)"
                  + " and restart the broker once the disk is healthy; the broker then verifies"
                  + " its replicas and fetches the missing records. If the disk must be replaced,"
                  + " run "
                  + DURE
                  + " broker decommission {broker}.");
      case DISK_LOW ->
          new Text(
              "Broker {broker} is rejecting writes, or soon will, because its disk has only"
                  + " {mib} MiB free ({folder}).",
              "Producers retry, reads continue, and acknowledged records are safe. Free up"
                  + " space (lower retention.ms or retention.bytes, use DeleteRecords, or delete"
                  + " topics) or add capacity; writes then resume automatically. In the meantime, "
                  + DURE
                  + " broker drain {broker} moves its leaders to other brokers. disk.reserve.bytes"
                  + " sets how much space is kept free.");
      case DISK_FULL ->
          new Text(
              "The disk of broker {broker} is {percent}% full ({folder}).",
              "Lower retention.ms or retention.bytes for the largest topics, delete unused"
                  + " topics, or add capacity. The console shows the size of each topic's"
                  + " partitions.");
      case MAJORITY_AT_RISK ->
          new Text(
              "{brokers:Broker|Brokers} {brokers} of the metadata quorum {brokers:is|are}"
                  + " offline. One more failure would leave the cluster without a controller.",
              "Restart {brokers:the broker|at least one of these brokers}.");
      case LINK_BROKEN ->
          new Text(
              "Brokers {brokers} have been unable to reach each other for {seconds} s,"
                  + " although both are running and can reach the controller.",
              "Check the network between the two machines: firewalls, routes, cables, and"
                  + " each broker's advertised address (--advertise). Leadership moves to brokers"
                  + " that can reach enough replicas, and the affected replicas catch up"
                  + " automatically once the link is restored.");
      case LINK_ONE_WAY ->
          new Text(
              "Broker {from} has been unable to reach broker {to} for {seconds} s, although"
                  + " both are running and can reach the controller.",
              "Check the network path from broker {from} to broker {to}: firewalls, routes,"
                  + " and each broker's advertised address (--advertise). Leadership moves to"
                  + " brokers that can reach enough replicas, and the affected replicas catch up"
                  + " automatically once the link is restored.");
      case UNDER_REPLICATED ->
          new Text(
              "{count} {count:partition is|partitions are} under-replicated: {partitions}.",
              "Replicas on {brokers:broker|brokers} {brokers} are out of sync. No data is"
                  + " lost as long as a majority of the replicas remains. If"
                  + " the {brokers:broker is|brokers are} running, check the disks"
                  + " and network.");
      case SLOW_FOLLOWER ->
          new Text(
              "Broker {broker} is running but lagging: {behind} of its {copies} follower"
                  + " {copies:replica|replicas} {behind:is|are} out of sync.",
              "Its disk or network is slow; check its dure_flush_seconds metric. Writes are"
                  + " not delayed. "
                  + DURE
                  + " broker drain {broker} reduces its load.");
      case SLOW_DISK ->
          new Text(
              "The disk of broker {broker} is slow: its p99 flush time is {ms} ms.",
              "Check for other processes that use the disk. Writes are committed by the"
                  + " fastest majority, so they are affected only if most disks are slow.");
      case CLOCK_SKEW ->
          new Text(
              "The clock of broker {broker} differs from this broker's by {seconds} s"
                  + " (positive is ahead, negative is behind).",
              "Synchronize all machines with a time server (chrony, systemd-timesyncd)."
                  + " Retention, timestamp lookups, and time lag depend on these clocks. No data"
                  + " is at risk.");
      case CERTIFICATE_EXPIRES ->
          new Text(
              "The certificate of broker {broker} expires in {days} {days:day|days} (a"
                  + " negative value means that it has expired).",
              "Replace the certificate at the broker's ssl.keystore.location. The broker"
                  + " reloads it within seconds, without a restart.");
      case VOTER_BEHIND ->
          new Text(
              "Broker {broker} lags the metadata log by {records} records.",
              "It cannot become the controller until it has caught up. Check its disk and"
                  + " network.");
      case ONE_VOTER ->
          new Text(
              "Broker {voters} is the only voter of the metadata quorum, although the"
                  + " cluster has three or more live brokers.",
              "The controller adds voters automatically once other brokers have caught up"
                  + " with the metadata log. Until then, the metadata cannot change while broker"
                  + " {voters} is offline. If this persists, check that the other brokers are not"
                  + " lagging or being decommissioned ("
                  + DURE
                  + " broker list).");
      case LEADERS_UNEVEN ->
          new Text(
              "{count} {count:partition is not led by its|partitions are not led by their}"
                  + " preferred leader.",
              "Leadership returns to the preferred leader automatically within seconds of a"
                  + " restart. If this persists, run kafka-leader-election.sh or "
                  + DURE
                  + " broker balance.");
      case BROKER_EMPTY ->
          new Text(
              "Broker {broker} has no replicas.",
              "Replicas move to a new broker automatically. "
                  + DURE
                  + " broker balance --dry-run shows the planned moves.");
      case SINGLE_COPY ->
          new Text(
              "{count} {count:topic has|topics have} only one replica: {topics}. Losing a"
                  + " broker loses the partitions that it stores.",
              "Increase the replication factor to 3 with kafka-reassign-partitions.sh, or"
                  + " recreate the {count:topic|topics} with the default replication factor.");
      case RACK_HAS_MAJORITY ->
          new Text(
              "Rack {rack} holds a majority of the replicas of {count} {count:partition|partitions}: {partitions}. If this rack fails, {count:the partition is|they are} unavailable, and acknowledged records may exist only there.",
              "The balancer spreads the replicas if the other racks (broker.rack) have enough brokers: three replicas need three racks, and five also need three brokers outside the largest rack. Add brokers or reduce the replication factor. Move manually assigned partitions with "
                  + DURE
                  + " topic reassign.");
      case RACK_HAS_VOTER_MAJORITY ->
          new Text(
              "Rack {rack} holds a majority of the voters of the metadata quorum. If this rack fails, the cluster has no controller, and partitions cannot fail over.",
              "The controller spreads the voters automatically when brokers in at least three racks (broker.rack) are online and in sync.");
      case LEADER_RACK_EMPTY ->
          new Text(
              "leader.racks contains rack {rack}, but no broker is in that rack.",
              "Start a broker with broker.rack={rack}, or change the list with "
                  + DURE
                  + " config set broker all leader.racks=RACKS.");
      case ACKNOWLEDGED_UNFLUSHED ->
          new Text(
              "{count} {count:topic acknowledges|topics acknowledge} records before they are"
                  + " flushed to disk: {topics}.",
              "This is the effect of durability=replicated. If a majority of the replicas"
                  + " loses power within a few seconds of each other, the most recent records are"
                  + " lost. If that is not acceptable, run: "
                  + DURE
                  + " config set topic TOPIC durability=flushed");
      case OPEN_TO_ALL ->
          new Text(
              "Any remote client that can reach {brokers:broker|brokers} {brokers} can read,"
                  + " modify, and delete all data.",
              "This may be acceptable on a trusted network. Otherwise, secure the cluster,"
                  + " which requires no downtime: see docs/security.md.");
      case MEMORY_NEARLY_FULL ->
          new Text(
              "Broker {broker} is using {percent}% of the {mib} MiB of heap reserved for"
                  + " {share}. Requests that need more are rejected ({rejections} since startup).",
              "Delete unused groups, topics, or ACLs, and check for a client that keeps"
                  + " creating group IDs or transactional IDs. Otherwise, increase the heap of"
                  + " every broker with -Xmx in DURE_JVM_OPTS: see docs/sizing.md.");
      case MEMORY_BUSY ->
          new Text(
              "Broker {broker} is using {percent}% of the {mib} MiB of heap reserved for"
                  + " {share} ({rejections} {rejections:rejection|rejections} and {evictions}"
                  + " {evictions:eviction|evictions} since startup).",
              "The broker frees memory by delaying clients or evicting idle entries. If this"
                  + " persists, increase its heap with -Xmx in DURE_JVM_OPTS: see docs/sizing.md.");
      case MIRROR_SOURCE_AHEAD ->
          new Text(
              "The source of mirror {mirror} has {count} {count:offset|offsets} that this cluster lacks, for example in {partition}, which is now writable here.",
              "These records were written after the switch, or were not copied before a failover. Move the remaining producers to this cluster, and recover the records if you need them. The source is watched until the mirror is deleted.");
      case MIRROR_STOPPED ->
          new Text(
              "Mirror {mirror} has stopped copying {count} {count:partition:|partitions, including} {partition}.",
              "{detail}");
      case MIRROR_SOURCE_UNREACHABLE ->
          new Text(
              "Mirror {mirror} cannot reach its source, so its lag is unknown.",
              "{detail} Copying resumes when the source responds. If the source is lost, run: "
                  + DURE
                  + " mirror failover {mirror}");
      case MIRROR_WAITING ->
          new Text(
              "Mirror {mirror} cannot copy {count} {count:partition:|partitions, including} {partition}.",
              "{detail} The mirror keeps retrying.");
      case MIRROR_BEHIND ->
          new Text(
              "Mirror {mirror} is {count} minutes behind its source on partition {partition}.",
              "This is expected during the initial copy. If the lag does not decrease, check the network and the quotas of the source, or raise the limit: "
                  + DURE
                  + " mirror alter {mirror} --rate-limit SIZE");
      case MIRROR_PROMOTION_BLOCKED ->
          new Text(
              "The promotion of mirror {mirror} is blocked by {count} {count:condition|conditions}{count:.|. The first follows; the mirror's status lists all.}",
              "{detail}");
      case MIRROR_NOT_COPIED ->
          new Text(
              "Mirror {mirror} has {count} {count:problem|problems} with topics, settings, offsets or ACLs{count:.|. The first follows; the mirror's status lists all.}",
              "{detail}");
      case MIRROR_PAUSED ->
          new Text(
              "Mirror {mirror} is paused.",
              "Resume it before the source deletes records that have not been copied: "
                  + DURE
                  + " mirror resume {mirror}");
      case QUEUE_PROBLEM ->
          new Text("Share group {group} has a problem on partition {partition}.", "{problem}");
      case QUEUE_RECORDS_DELETED ->
          new Text(
              "{count} {count:record was|records were} deleted before share group {group} completed"
                  + " {count:it|them}.",
              "Increase the retention of the group's topics, or add consumers so that the group"
                  + " keeps up.");
      case CLIENT_THROTTLED ->
          new Text(
              "{client} exceeded its quota: its connections were throttled for a total of"
                  + " {seconds} s in the last ten minutes on {brokers:broker|brokers} {brokers}.",
              "The quota is {quota}. To double it, run: {command}");
    };
  }

  private static Text korean(Code code) {
    return switch (code) {
      case BOOTSTRAP_UNRESOLVED ->
          new Text(
              "{address}의 호스트 이름을 확인할 수 없습니다.", "-b에 지정한 호스트 이름을 확인하거나 DNS 또는 /etc/hosts에 추가하세요.");
      case BOOTSTRAP_REFUSED ->
          new Text(
              "{address}에 연결할 수 없습니다: {why}.",
              "해당 주소에서 브로커를 시작하거나("
                  + DURE
                  + " start 또는 "
                  + DURE
                  + " up), -b에 지정한 포트를 확인하거나, 방화벽에서 포트를 여세요.");
      case BOOTSTRAP_NOT_KAFKA ->
          new Text(
              "{address}은(는) Kafka 포트가 아닙니다.",
              "다른 프로그램이 그 포트를 사용하고 있습니다. 콘솔 포트(기본값 9080)가 아닌 브로커" + " 포트에 연결하세요.");
      case BOOTSTRAP_NEEDS_TLS ->
          new Text(
              "{address}의 브로커는 TLS를 요구합니다.",
              "클라이언트에 security.protocol=SSL과 브로커 인증서를 서명한 CA를"
                  + " 설정하세요(이 명령에서는 --command-config FILE).");
      case BOOTSTRAP_TLS_FAILED ->
          new Text(
              "{address}와(과)의 TLS 핸드셰이크에 실패했습니다: {why}.",
              "주요 원인: 클라이언트가 브로커의 CA를 신뢰하지 않거나, 인증서가 만료되었거나 호스트"
                  + " 이름과 일치하지 않거나, 브로커가 클라이언트 인증서를 요구하거나, 브로커가 TLS를"
                  + " 사용하지 않습니다. 자세한 내용은 브로커 로그를 확인하세요.");
      case LOGIN_REFUSED ->
          new Text(
              "{address}의 브로커 인증에 실패했습니다: {why}.",
              "--command-config FILE로 사용자의 클라이언트 파일을 지정하세요. 관리자는 "
                  + DURE
                  + " user create NAME 명령으로 파일을 만들 수 있습니다.");
      case METADATA_SILENT ->
          new Text(
              "{address}에 연결되지만 클러스터 메타데이터를 반환하지 않습니다: {why}.",
              "브로커가 아직 시작 중이거나, 멈췄거나, 과반수에 연결하지 못했을 수 있습니다. 무엇을" + " 기다리는지는 브로커 로그에서 확인하세요.");
      case RIGHTS_MISSING ->
          new Text(
              "이 사용자에게 클러스터 조회 권한이 없어 연결만 확인했습니다.", "--command-config FILE로 관리자의 클라이언트 파일을 지정하세요.");
      case NO_CONTROLLER ->
          new Text(
              "클러스터에 컨트롤러가 없어 토픽, 설정, 파티션 할당을 변경할 수 없습니다.",
              "메타데이터 쿼럼(브로커 {voters})에서 투표자 {majority}개가 실행 중이고"
                  + " 서로 연결되어야 합니다. 오프라인 브로커를 시작하세요. 어느 브로커가 빠졌는지는 로그에서"
                  + " 확인할 수 있습니다. 비정상 종료 후에는 과반수만 모인 경우 다른 브로커를 최대"
                  + " unclean.restart.wait.ms 동안 기다립니다.");
      case BROKER_AWAY ->
          new Text(
              "브로커 {broker}({address})이(가) 오프라인입니다.",
              "아직 실행 중이라면 디스크가 응답하지 않아 스스로 물러난 것일 수 있습니다. 이 경우 브로커의 로그와"
                  + " /health/ready에 표시되며, 디스크가 응답하면 자동으로 복귀합니다. 그렇지 않으면"
                  + " 기존 데이터 디렉터리로 다시 시작하세요. 자동으로 동기화됩니다. 영구적으로 손실되었다면 "
                  + DURE
                  + " broker decommission {broker} 명령으로 복제본을 다른 브로커로"
                  + " 옮기세요.");
      case PARTITION_OFFLINE ->
          new Text(
              "파티션 {count}개에 리더가 없습니다: {partitions}.",
              "리더를 선출하려면 파티션 복제본의 과반수가 필요합니다. 빠진 복제본이 있는 브로커를"
                  + " 시작하세요: {brokers}. 비정상 종료 후에는 과반수만 모인 경우 다른 복제본을"
                  + " 최대 unclean.restart.wait.ms 동안 기다립니다.");
      case WRITES_REFUSED ->
          new Text(
              "온라인 복제본이 부족해 파티션 {count}개가 쓰기를 거부합니다:" + " {partitions}.",
              "브로커 {brokers}을(를) 시작하세요. 커밋된 레코드는 계속 읽을 수 있습니다.");
      case ADDRESS_UNRESOLVED ->
          new Text(
              "브로커 {broker}의 공개 주소는 {address}이지만 이 컴퓨터에서 호스트 이름을" + " 확인할 수 없습니다.",
              "클라이언트가 확인할 수 있는 이름이나 주소를 --advertise에 지정해 브로커를 다시"
                  + " 시작하거나, 그 이름을 클라이언트의 DNS에 추가하세요.");
      case ADDRESS_SILENT ->
          new Text(
              "브로커 {broker}의 공개 주소 {address}에 연결할 수 없습니다: {why}.",
              "브로커가 실행 중이라면 클라이언트가 연결할 수 있는 주소를 --advertise"
                  + " HOST:PORT에 지정하거나 방화벽에서 포트를 여세요. 실행 중이 아니라면 브로커를"
                  + " 시작하세요.");
      case ADDRESS_LOOPBACK ->
          new Text(
              "브로커 {broker}의 공개 주소 {address}은(는) 루프백 주소여서 원격" + " 클라이언트가 연결할 수 없습니다: {why}.",
              "--listen에 네트워크 주소를 지정해 브로커를 다시 시작하거나, 클라이언트가 연결할 수"
                  + " 있는 주소를 --advertise HOST:PORT에 지정하세요.");
      case ADDRESS_OF_ANOTHER ->
          new Text(
              "브로커 {broker}의 공개 주소 {address}에서 다른 서버가 응답합니다:" + " {who}.",
              "두 브로커의 --advertise 값이 같거나, 프록시 또는 포트 매핑이 다른 브로커를"
                  + " 가리킬 수 있습니다. 브로커마다 고유한 주소가 필요합니다.");
      case ADDRESS_TWICE ->
          new Text(
              "브로커 {brokers}의 공개 주소가 같습니다: {address}.",
              "브로커마다 고유한 --advertise 값을 지정하세요. 호스트 이름이 같다면 포트가" + " 달라야 합니다.");
      case PROBE_FAILED ->
          new Text(
              "{topic}에 테스트 레코드를 쓰고 다시 읽지 못했습니다: {why}.",
              "위의 문제를 먼저 해결하세요. 다른 문제가 없다면 실패한 시각의 브로커 로그를 확인하세요.");
      case REPLICA_FAILED ->
          new Text(
              "디스크 장애 또는 데이터 누락으로 브로커 {broker}의 복제본 {count}개가 선출과" + " 커밋에서 제외되었습니다: {folders}.",
              "다른 복제본이 계속 요청을 처리합니다. 레코드만 누락된 복제본은 자동으로 복구됩니다. 그"
                  + " 밖의 경우에는 디스크를 점검하고(dmesg, smartctl) 정상으로 돌아오면 브로커를"
                  + " 다시 시작하세요. 브로커가 복제본을 검증하고 누락된 레코드를 가져옵니다. 디스크를"
                  + " 교체해야 한다면 "
                  + DURE
                  + " broker decommission {broker} 명령을 실행하세요.");
      case DISK_LOW ->
          new Text(
              "디스크 여유 공간이 {mib} MiB뿐이어서 브로커 {broker}이(가) 쓰기를 거부하고" + " 있거나 곧 거부합니다({folder}).",
              "프로듀서는 재시도하고, 읽기는 계속되며, 확인 응답된 레코드는 안전합니다. 공간을"
                  + " 확보하거나(retention.ms 또는 retention.bytes 축소,"
                  + " DeleteRecords, 토픽 삭제) 용량을 늘리면 쓰기가 자동으로 재개됩니다. 그동안"
                  + " "
                  + DURE
                  + " broker drain {broker} 명령으로 리더를 다른 브로커로 옮길 수 있습니다."
                  + " 남겨 둘 여유 공간은 disk.reserve.bytes로 설정합니다.");
      case DISK_FULL ->
          new Text(
              "브로커 {broker}의 디스크 사용률이 {percent}%입니다({folder}).",
              "큰 토픽의 retention.ms 또는 retention.bytes를 줄이거나, 사용하지"
                  + " 않는 토픽을 삭제하거나, 용량을 늘리세요. 토픽별 파티션 크기는 콘솔에서 확인할 수"
                  + " 있습니다.");
      case MAJORITY_AT_RISK ->
          new Text(
              "메타데이터 쿼럼의 브로커 {brokers}이(가) 오프라인입니다. 장애가 하나만 더" + " 발생하면 클러스터에 컨트롤러가 없어집니다.",
              "{brokers:이 브로커를|이 브로커 중 하나 이상을} 다시 시작하세요.");
      case LINK_BROKEN ->
          new Text(
              "브로커 {brokers}이(가) {seconds}초째 서로 연결되지 않습니다. 두 브로커" + " 모두 실행 중이며 컨트롤러에는 연결됩니다.",
              "두 컴퓨터 사이의 네트워크를 점검하세요: 방화벽, 라우팅, 케이블, 각 브로커의 공개"
                  + " 주소(--advertise). 충분한 복제본에 연결되는 브로커가 리더를 맡으며, 연결이"
                  + " 복구되면 영향을 받은 복제본은 자동으로 동기화됩니다.");
      case LINK_ONE_WAY ->
          new Text(
              "브로커 {from}에서 브로커 {to}(으)로 {seconds}초째 연결되지 않습니다. 두" + " 브로커 모두 실행 중이며 컨트롤러에는 연결됩니다.",
              "브로커 {from}에서 브로커 {to}(으)로 가는 네트워크 경로를 점검하세요: 방화벽,"
                  + " 라우팅, 각 브로커의 공개 주소(--advertise). 충분한 복제본에 연결되는"
                  + " 브로커가 리더를 맡으며, 연결이 복구되면 영향을 받은 복제본은 자동으로 동기화됩니다.");
      case UNDER_REPLICATED ->
          new Text(
              "파티션 {count}개에 동기화되지 않은 복제본이 있습니다: {partitions}.",
              "브로커 {brokers}의 복제본이 동기화되지 않았습니다. 복제본의 과반수가 남아 있는 한"
                  + " 데이터는 손실되지 않습니다. 브로커가 실행 중이라면 디스크와 네트워크를 점검하세요.");
      case SLOW_FOLLOWER ->
          new Text(
              "브로커 {broker}이(가) 실행 중이지만 복제가 지연되고 있습니다. 팔로워 복제본"
                  + " {copies}개 중 {behind}개가 동기화되지 않았습니다.",
              "디스크나 네트워크가 느립니다. 이 브로커의 dure_flush_seconds 메트릭을"
                  + " 확인하세요. 쓰기는 지연되지 않습니다. "
                  + DURE
                  + " broker drain {broker} 명령으로 부하를 줄일 수 있습니다.");
      case SLOW_DISK ->
          new Text(
              "브로커 {broker}의 디스크가 느립니다. 플러시 시간 p99가 {ms} ms입니다.",
              "이 디스크를 사용하는 다른 프로세스가 있는지 확인하세요. 쓰기는 가장 빠른 과반수로"
                  + " 커밋되므로 대부분의 디스크가 느릴 때만 영향을 받습니다.");
      case CLOCK_SKEW ->
          new Text(
              "브로커 {broker}의 시계가 이 브로커와 {seconds}초 차이 납니다(양수면 빠름," + " 음수면 느림).",
              "모든 컴퓨터를 시간 서버와 동기화하세요(chrony, systemd-timesyncd)."
                  + " 보존 기간, 타임스탬프 검색, 시간 지연은 이 시계를 기준으로 합니다. 데이터는"
                  + " 안전합니다.");
      case CERTIFICATE_EXPIRES ->
          new Text(
              "브로커 {broker}의 인증서가 {days}일 후에 만료됩니다(음수면 이미 만료됨).",
              "브로커의 ssl.keystore.location에 있는 인증서를 교체하세요. 다시 시작하지" + " 않아도 몇 초 안에 적용됩니다.");
      case VOTER_BEHIND ->
          new Text(
              "브로커 {broker}의 메타데이터 로그가 레코드 {records}개만큼 뒤처져 있습니다.",
              "동기화될 때까지 컨트롤러가 될 수 없습니다. 디스크와 네트워크를 점검하세요.");
      case ONE_VOTER ->
          new Text(
              "실행 중인 브로커가 3개 이상이지만 메타데이터 쿼럼의 투표자는 브로커" + " {voters}뿐입니다.",
              "다른 브로커의 메타데이터 로그가 동기화되면 컨트롤러가 자동으로 투표자를 추가합니다."
                  + " 그때까지는 브로커 {voters}이(가) 오프라인이면 메타데이터를 변경할 수 없습니다."
                  + " 이 상태가 계속되면 다른 브로커가 뒤처져 있거나 제거 중이 아닌지 확인하세요("
                  + DURE
                  + " broker list).");
      case LEADERS_UNEVEN ->
          new Text(
              "파티션 {count}개의 리더가 선호 리더가 아닙니다.",
              "재시작 후 몇 초 안에 자동으로 선호 리더로 돌아갑니다. 이 상태가 계속되면"
                  + " kafka-leader-election.sh 또는 "
                  + DURE
                  + " broker balance 명령을 실행하세요.");
      case BROKER_EMPTY ->
          new Text(
              "브로커 {broker}에 복제본이 없습니다.",
              "새 브로커에는 복제본이 자동으로 이동합니다. "
                  + DURE
                  + " broker balance --dry-run 명령으로 이동 계획을 확인할 수 있습니다.");
      case SINGLE_COPY ->
          new Text(
              "토픽 {count}개의 복제본이 하나뿐입니다: {topics}. 브로커가 손실되면 그" + " 브로커의 파티션도 손실됩니다.",
              "kafka-reassign-partitions.sh로 복제 팩터를 3으로 늘리거나, 기본" + " 복제 팩터로 토픽을 다시 만드세요.");
      case RACK_HAS_MAJORITY ->
          new Text(
              "파티션 {count}개의 복제본 과반수가 랙 {rack}에 있습니다: {partitions}. 이 랙에 장애가"
                  + " 발생하면 해당 파티션을 사용할 수 없고, 확인 응답된 레코드가 이 랙에만 있을 수 있습니다.",
              "다른 랙(broker.rack)에 브로커가 충분하면 복제본이 자동으로 분산됩니다. 복제본이 3개이면 랙이"
                  + " 3개 필요하고, 5개이면 가장 큰 랙 밖에 브로커도 3개 있어야 합니다. 브로커를 추가하거나"
                  + " 복제본 수를 줄이세요."
                  + " 수동으로 할당한 파티션은 "
                  + DURE
                  + " topic reassign 명령으로 옮기세요.");
      case RACK_HAS_VOTER_MAJORITY ->
          new Text(
              "메타데이터 쿼럼의 투표자 과반수가 랙 {rack}에 있습니다. 이 랙에 장애가 발생하면" + " 컨트롤러가 없어 파티션의 리더를 교체할 수 없습니다.",
              "세 개 이상의 랙(broker.rack)에서 브로커가 실행 중이고 동기화되어 있으면 컨트롤러가" + " 투표자를 자동으로 분산합니다.");
      case LEADER_RACK_EMPTY ->
          new Text(
              "leader.racks에 랙 {rack}이(가) 있지만 이 랙에는 브로커가 없습니다.",
              "broker.rack={rack} 설정으로 브로커를 시작하거나 "
                  + DURE
                  + " config set broker all leader.racks=RACKS 명령으로 목록을 변경하세요.");
      case ACKNOWLEDGED_UNFLUSHED ->
          new Text(
              "토픽 {count}개가 레코드를 디스크에 플러시하기 전에 확인 응답합니다:" + " {topics}.",
              "durability=replicated 설정 때문입니다. 과반수 복제본의 전원이 몇 초"
                  + " 안에 함께 꺼지면 최근 레코드가 손실됩니다. 이를 허용할 수 없다면 다음 명령을"
                  + " 실행하세요: "
                  + DURE
                  + " config set topic TOPIC durability=flushed");
      case OPEN_TO_ALL ->
          new Text(
              "브로커 {brokers}에 연결할 수 있는 모든 원격 클라이언트가 모든 데이터를 읽고," + " 변경하고, 삭제할 수 있습니다.",
              "신뢰할 수 있는 네트워크라면 괜찮을 수 있습니다. 그렇지 않다면 클러스터에 보안을"
                  + " 적용하세요. 중단 없이 적용할 수 있습니다. docs/security.md를 참고하세요.");
      case MEMORY_NEARLY_FULL ->
          new Text(
              "브로커 {broker}이(가) {share}에 배정된 힙 {mib} MiB 중"
                  + " {percent}%를 사용합니다. 메모리가 더 필요한 요청은 거부됩니다(시작 후"
                  + " {rejections}건).",
              "더 이상 필요 없는 그룹, 토픽, ACL을 삭제하고, 그룹 ID나 트랜잭션 ID를 계속"
                  + " 만드는 클라이언트가 있는지 확인하세요. 그래도 부족하면 DURE_JVM_OPTS의"
                  + " -Xmx로 모든 브로커의 힙을 늘리세요. docs/sizing.md를 참고하세요.");
      case MEMORY_BUSY ->
          new Text(
              "브로커 {broker}이(가) {share}에 배정된 힙 {mib} MiB 중"
                  + " {percent}%를 사용합니다(시작 후 거부 {rejections}건, 제거"
                  + " {evictions}건).",
              "브로커가 클라이언트를 대기시키거나 유휴 항목을 제거해 공간을 확보합니다. 이 상태가"
                  + " 계속되면 DURE_JVM_OPTS의 -Xmx로 힙을 늘리세요."
                  + " docs/sizing.md를 참고하세요.");
      case MIRROR_SOURCE_AHEAD ->
          new Text(
              "미러 {mirror}의 소스에 이 클러스터에 없는 오프셋이 {count}개 있습니다(예: 이미 쓰기 가능한 {partition}).",
              "전환 후에 기록되었거나 장애 조치 전에 복사되지 않은 레코드입니다. 남은 프로듀서를 이 클러스터로 옮기고, 필요하면 이 레코드를 복구하세요. 미러를 삭제할 때까지 소스를 계속 감시합니다.");
      case MIRROR_STOPPED ->
          new Text("미러 {mirror}이(가) 파티션 {count}개의 복사를 중지했습니다(예: {partition}).", "{detail}");
      case MIRROR_SOURCE_UNREACHABLE ->
          new Text(
              "미러 {mirror}이(가) 소스에 연결할 수 없어 지연(lag)을 알 수 없습니다.",
              "{detail} 소스가 응답하면 복사가 재개됩니다. 소스를 복구할 수 없다면 다음 명령을 실행하세요: "
                  + DURE
                  + " mirror failover {mirror}");
      case MIRROR_WAITING ->
          new Text(
              "미러 {mirror}이(가) 파티션 {count}개를 복사하지 못하고 있습니다(예: {partition}).",
              "{detail} 미러는 계속 재시도합니다.");
      case MIRROR_BEHIND ->
          new Text(
              "미러 {mirror}의 파티션 {partition}이(가) 소스보다 {count}분 뒤처져 있습니다.",
              "최초 복사 중에는 정상입니다. 지연이 줄지 않으면 네트워크와 소스의 쿼터를 확인하거나 속도 제한을 높이세요: "
                  + DURE
                  + " mirror alter {mirror} --rate-limit SIZE");
      case MIRROR_PROMOTION_BLOCKED ->
          new Text("미러 {mirror}의 승격을 막는 조건이 {count}개 있습니다.", "{detail}");
      case MIRROR_NOT_COPIED ->
          new Text("미러 {mirror}에 토픽, 설정, 오프셋 또는 ACL 문제가 {count}개 있습니다.", "{detail}");
      case MIRROR_PAUSED ->
          new Text(
              "미러 {mirror}이(가) 일시 중지되어 있습니다.",
              "복사되지 않은 레코드를 소스가 삭제하기 전에 재개하세요: " + DURE + " mirror resume {mirror}");
      case QUEUE_PROBLEM -> new Text("공유 그룹 {group}의 파티션 {partition}에 문제가 있습니다.", "{problem}");
      case QUEUE_RECORDS_DELETED ->
          new Text(
              "공유 그룹 {group}이(가) 처리를 완료하기 전에 레코드 {count}개가 삭제되었습니다.",
              "그룹이 읽는 토픽의 보존 기간을 늘리거나, 그룹이 뒤처지지 않도록 컨슈머를 추가하세요.");
      case CLIENT_THROTTLED ->
          new Text(
              "쿼터를 초과한 클라이언트가 있습니다: {client}. 지난 10분 동안 브로커"
                  + " {brokers}에서 연결이 총 {seconds}초 스로틀링되었습니다.",
              "현재 쿼터는 {quota}입니다. 두 배로 늘리려면 다음 명령을 실행하세요:" + " {command}");
    };
  }
}
