package io.dure.doctor;

import static io.dure.rpc.Consequence.Kind.LOSS;
import static io.dure.rpc.Consequence.Kind.NOTE;
import static io.dure.rpc.Consequence.Kind.OBSTACLE;
import static io.dure.rpc.Consequence.Kind.WARNING;

import io.dure.rpc.Consequence;
import io.dure.text.PrintableText;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table of all consequences that a preview can report, with their English and Korean texts. The
 * placeholders are those of {@link FindingTexts}.
 */
public enum ConsequenceCode {
  NOT_PERMITTED(OBSTACLE, "the change requires {permission}", "이 변경에는 다음 권한이 필요합니다: {permission}"),
  BEYOND_OWNER(OBSTACLE, "{reason}", "소유자가 할 수 없는 변경입니다: {reason}"),
  NO_SUCH_TOPIC(OBSTACLE, "no such topic: {topic}", "토픽이 없습니다: {topic}"),
  NO_SUCH_GROUP(OBSTACLE, "no such group: {group}", "그룹이 없습니다: {group}"),
  REJECTED(OBSTACLE, "{reason}", "브로커가 이 변경을 거부합니다: {reason}"),
  GROUP_ACTIVE(
      OBSTACLE,
      "{group} has active members; stop them first",
      "{group} 그룹에 활성 멤버가 있습니다. 먼저 중지하세요."),
  UNKNOWN(
      LOSS,
      "the consequences for {subject} are unknown, so the change may destroy something: {reason}",
      "결과를 알 수 없어 손실이 생길 수 있습니다({subject}): {reason}"),
  HIDDEN(
      LOSS,
      "the consequences for {subject} are hidden without {permission}, so the change may destroy something",
      "{permission} 권한이 없어 결과를 볼 수 없으며, 손실이 생길 수 있습니다({subject})."),
  REPLACES_DELETED(
      LOSS,
      "topic {topic}: replaces a deleted topic with an empty one; to get its records back, use topic restore {topic}",
      "{topic} 토픽: 삭제된 토픽 대신 빈 토픽이 생깁니다. 레코드를 되살리려면 삭제된 토픽을 복원하세요."),
  DELETES_RECORDS(
      LOSS,
      "topic {topic}: deletes about {records} {records:record|records}; topic restore can undo this for {window}",
      "{topic} 토픽: 레코드 약 {records}개가 삭제됩니다. {window} 동안 복원할 수 있습니다."),
  REMOVES_RECORDS(
      LOSS,
      "topic {topic}: deletes about {records} {records:record|records}, possibly permanently",
      "{topic} 토픽: 레코드 약 {records}개가 삭제되며, 복원하지 못할 수 있습니다."),
  ERASES(
      LOSS,
      "this erases topic {topic} permanently, with about {records} {records:record|records}",
      "{topic} 토픽과 레코드 약 {records}개가 영구 삭제됩니다."),
  ERASES_WITHOUT_WINDOW(
      LOSS,
      "this erases topic {topic} permanently, with about {records} {records:record|records}, because restore.window.ms is 0",
      "restore.window.ms 값이 0이므로 {topic} 토픽과 레코드 약 {records}개가 영구 삭제됩니다."),
  ERASES_IF_FULL(
      LOSS,
      "this erases topic {topic} permanently if the space is needed, because team {team} has reached its storage limit",
      "{team} 팀이 저장 용량 한도에 도달했으므로, 공간이 필요하면 {topic} 토픽이 영구 삭제됩니다."),
  ERASES_INTERNAL(
      LOSS,
      "deleting the internal topic {topic} permanently erases the state of all its groups or transactions",
      "내부 토픽 {topic} 삭제 시 모든 그룹이나 트랜잭션의 상태가 영구 삭제됩니다."),
  TRUNCATES(
      LOSS,
      "topic {topic}: deletes {records} {records:record|records} permanently",
      "{topic} 토픽: 레코드 {records}개가 영구 삭제됩니다."),
  MOVES_KEYS(
      LOSS,
      "topic {topic}: moves most keys to other partitions, so new records lose their order with about {records} {records:record|records}; partitions cannot be removed",
      "{topic} 토픽: 대부분의 키가 다른 파티션으로 옮겨져, 새 레코드와 기존 레코드 약 {records}개 사이의 순서가 보장되지 않습니다. 파티션은 줄일 수 없습니다."),
  DELETES_REPLICAS(
      LOSS,
      "this deletes {count} {count:replica|replicas} of {topic}, which then tolerates fewer broker failures",
      "{topic} 토픽의 복제본 {count}개가 삭제되어, 견딜 수 있는 브로커 장애가 줄어듭니다."),
  TWO_REPLICAS(
      WARNING,
      "while one of two replicas is offline, writes are on one disk with min.insync.replicas=1, and are otherwise rejected",
      "복제본 두 개 중 하나가 오프라인이면, min.insync.replicas=1일 때는 디스크 하나에만 기록되고 그 외에는 쓰기가 거부됩니다."),
  KEEPS_OLD_VALUES(
      LOSS,
      "topic {topic}: compaction keeps the old values of moved keys, even after a tombstone",
      "{topic} 토픽: 툼스톤을 기록해도 컴팩션이 옮겨진 키의 이전 값을 남깁니다."),
  RETENTION_DELETES(
      LOSS,
      "topic {topic}: retention will delete up to about {deleted} of {stored} {stored:record|records}",
      "{topic} 토픽: 보존 정책에 따라 레코드 {stored}개 중 최대 약 {deleted}개가 삭제됩니다."),
  COMPACTS(
      LOSS,
      "topic {topic}: compaction will keep only the last record of each key among {compacted} {compacted:record|records}",
      "{topic} 토픽: 컴팩션이 레코드 {compacted}개 중 키마다 마지막 레코드만 남깁니다."),
  UNEXAMINED(
      LOSS,
      "topic {topic}: an unknown number of records may be affected in {unknownPartitions} {unknownPartitions:partition|partitions} that could not be examined",
      "{topic} 토픽: 파티션 {unknownPartitions}개를 확인하지 못해 영향을 받는 레코드 수를 알 수 없습니다."),
  MORE_TOPICS(
      LOSS,
      "{count} more {count:topic|topics} may lose records",
      "토픽 {count}개에서도 레코드가 삭제될 수 있습니다."),
  UNREAD(
      LOSS,
      "group {group} has not read {records} of the lost records of {topic}",
      "{group} 그룹이 {topic} 토픽에서 삭제될 레코드 중 {records}개를 읽지 않았습니다."),
  UNFINISHED(
      LOSS,
      "queue {group} has not finished {records} of the lost records of {topic}",
      "{group} 큐가 {topic} 토픽에서 삭제될 레코드 중 {records}개를 처리하지 않았습니다."),
  OTHER_READERS(
      LOSS,
      "{count} other {count:group has|groups have} not read all lost records of {topic}; groups that the user may not describe are not named",
      "다른 그룹 {count}개가 {topic} 토픽에서 삭제될 레코드를 모두 읽지 않았습니다. 볼 권한이 없는 그룹의 이름은 표시되지 않습니다."),
  READERS_UNKNOWN(
      LOSS,
      "some groups could not be examined, and may not have read the lost records of {topic}",
      "일부 그룹을 확인하지 못했습니다. {topic} 토픽에서 삭제될 레코드를 읽지 않았을 수 있습니다."),
  BLOCKS_DEAD_LETTERS(
      LOSS,
      "queue {group} writes its dead letters to {topic}, and will keep its failing records pending",
      "{group} 큐가 {topic} 토픽에 데드 레터를 기록하므로, 실패한 레코드가 계속 대기하게 됩니다."),
  SHORTER_RESTORE_WINDOW(
      LOSS,
      "topics that were deleted more than {period} ago will be erased, and cannot be restored",
      "삭제된 지 {period} 이상 지난 토픽이 영구 삭제되어 복원할 수 없게 됩니다."),
  SHORTER_BACKUP_RETENTION(
      LOSS,
      "restore points that are older than {period} will be erased, and cannot be restored",
      "{period} 이상 지난 복원 지점이 삭제되어 복원할 수 없게 됩니다."),
  ENDS_DEAD_LETTERS(
      LOSS,
      "queue {group}: records that are rejected will no longer be kept as dead letters",
      "{group} 큐: 거부된 레코드가 더 이상 데드 레터로 보관되지 않습니다."),
  FORGETS_OFFSETS(
      LOSS,
      "deleting group {group} forgets its offsets in topic {topic}",
      "{group} 그룹을 삭제하면 {topic} 토픽의 오프셋이 사라집니다."),
  FORGETS_UNFINISHED(
      LOSS,
      "deleting queue {group} forgets {records} unfinished {records:record|records} in {topic}",
      "{group} 큐를 삭제하면 {topic} 토픽의 미처리 레코드 {records}개가 처리되지 않습니다."),
  FORGETS_DEAD(
      LOSS,
      "deleting queue {group} makes it impossible to redrive {records} dead {records:record|records} of {topic}",
      "{group} 큐를 삭제하면 {topic} 토픽의 실패한 레코드 {records}개를 다시 전달할 수 없습니다."),
  FORGETS_OTHERS(
      LOSS,
      "deleting {group} also forgets its position in {count} other {count:topic|topics}; topics that the user may not describe are not named",
      "{group} 그룹을 삭제하면 다른 토픽 {count}개의 위치도 사라집니다. 볼 권한이 없는 토픽의 이름은 표시되지 않습니다."),
  DELETES_SCHEMA(
      LOSS,
      "producers that look up the deleted versions of {subject} will fail, and new versions are no longer compared with them; records stay readable",
      "{subject} 서브젝트의 삭제된 버전을 조회하는 프로듀서가 실패하고, 새 버전은 그 버전과 비교되지 않습니다. 레코드는 계속 읽을 수 있습니다."),
  ERASES_SCHEMA(
      LOSS,
      "records that were written with the erased versions of {subject} can never be decoded again, unless another version has the same ID",
      "같은 ID의 다른 버전이 없으면 {subject} 서브젝트의 삭제된 버전으로 기록된 레코드를 다시는 디코딩할 수 없습니다."),
  TEAM_FULL(
      LOSS,
      "team {team} stores {stored}, so its writes will be rejected",
      "{team} 팀의 저장량이 {stored}이므로 쓰기가 거부됩니다."),
  TEAM_LOSES_DELETED(
      LOSS,
      "team {team} stores {stored}, so deleted topics will be erased",
      "{team} 팀의 저장량이 {stored}이므로 삭제된 토픽이 영구 삭제됩니다."),
  TEAM_SIZE_UNKNOWN(
      LOSS,
      "the size of team {team} is unknown, so its writes may be rejected",
      "{team} 팀의 저장량을 알 수 없어 쓰기가 거부될 수 있습니다."),
  READ_IN_USE(
      LOSS,
      "{user} loses a permission in use: client {client} at {host} read {name} {ago} ago",
      "{user} 사용자가 사용 중인 권한을 잃습니다: {host}의 {client} 클라이언트가 {ago} 전에 {name} 토픽을 읽었습니다."),
  WRITE_IN_USE(
      LOSS,
      "{user} loses a permission in use: client {client} at {host} wrote to {name} {ago} ago",
      "{user} 사용자가 사용 중인 권한을 잃습니다: {host}의 {client} 클라이언트가 {ago} 전에 {name} 토픽에 기록했습니다."),
  GROUP_IN_USE(
      LOSS,
      "{user} loses a permission in use: client {client} at {host} used group {name} {ago} ago",
      "{user} 사용자가 사용 중인 권한을 잃습니다: {host}의 {client} 클라이언트가 {ago} 전에 {name} 그룹을 사용했습니다."),
  AUTHOR_IN_USE(
      LOSS,
      "{user} loses a permission in use: queue {group} writes its dead letters as this user, so they would stay pending; repeat queue create for it to become their author",
      "{user} 사용자가 사용 중인 권한을 잃습니다: {group} 큐가 이 사용자의 권한으로 데드 레터를 기록하므로 기록이 멈춥니다. queue create 명령을 다시 실행하면 실행한 사용자의 권한을 사용합니다."),
  OTHER_USES(
      LOSS,
      "{user} loses permissions in {count} more {count:use|uses}; resources that the user may not describe are not named",
      "{user} 사용자가 사용 중인 권한을 {count}건 더 잃습니다. 볼 권한이 없는 리소스의 이름은 표시되지 않습니다."),
  PASSWORD_IN_USE(
      LOSS,
      "the password of {user} is in use: client {client} at {host} was seen {ago} ago, and its next login fails",
      "{user} 사용자의 비밀번호가 사용 중입니다: {host}의 {client} 클라이언트가 {ago} 전에 접속했으며, 다음 로그인은 실패합니다."),
  USE_UNLISTED(
      LOSS,
      "the access of {user} may be in use: the list of clients or queues is incomplete",
      "{user} 사용자의 접근 권한이 사용 중일 수 있습니다: 클라이언트나 큐의 목록이 완전하지 않습니다."),
  USE_FORGOTTEN(
      LOSS,
      "the access of {user} may be in use: the brokers know only the clients of the last {period}",
      "{user} 사용자의 접근 권한이 사용 중일 수 있습니다: 브로커는 최근 {period} 동안의 클라이언트만 알고 있습니다."),
  USE_UNTRACKED(
      LOSS,
      "the access of {user} may be in use: the user is active, and brokers record only its reads, writes and groups",
      "{user} 사용자의 접근 권한이 사용 중일 수 있습니다: 활동 중인 사용자이며, 브로커는 읽기, 쓰기, 그룹 사용만 기록합니다."),
  CLOSES(
      LOSS,
      "this closes {resource}, which is now open to all users",
      "지금은 모든 사용자가 접근할 수 있는 리소스({resource})가 닫힙니다."),
  OPENS(
      LOSS,
      "this opens {resource} to all users",
      "이 리소스({resource})에 남는 ACL이 없어 모든 사용자가 접근할 수 있게 됩니다."),
  LOCKS_OUT(
      WARNING,
      "{user}, which makes this change, can no longer change ACLs or users",
      "이 변경 후에는 본인({user})이 사용자와 ACL을 변경할 권한을 잃게 됩니다."),
  UNKNOWN_USER(
      WARNING,
      "{user} has neither a password nor an ACL; unless a certificate or token has this name, check its spelling",
      "{user} 사용자에게는 비밀번호도 ACL도 없습니다. 인증서나 토큰의 이름이 아니라면 철자를 확인하세요."),
  BREAKS_ROLE(
      WARNING,
      "{user} stays in team {team}, but loses ACLs of its role {role}; team remove ends the membership",
      "{user} 사용자는 {team} 팀에 남지만 {role} 역할의 ACL을 잃습니다. 팀에서 빼려면 team remove 명령을 사용하세요."),
  QUOTAS_STAY(
      WARNING,
      "any quota of {user} stays for the next user of that name; removing it requires ALTER_CONFIGS on the cluster",
      "{user} 사용자의 할당량은 같은 이름의 다음 사용자에게 남습니다. 삭제하려면 클러스터의 ALTER_CONFIGS 권한이 필요합니다."),
  TOPICS_STAY(
      WARNING,
      "team {team} leaves {topics} {topics:topic|topics} and {deleted} deleted {deleted:topic|topics} behind; team delete --purge erases them",
      "{team} 팀의 토픽 {topics}개와 삭제된 토픽 {deleted}개가 남습니다. team delete --purge 명령으로 영구 삭제할 수 있습니다."),
  STILL_DENIED(
      NOTE, "still denied by an ACL that takes precedence: {acl}", "우선하는 ACL 때문에 여전히 거부됩니다: {acl}"),
  STILL_ALLOWED(NOTE, "still allowed by another ACL: {acl}", "다른 ACL 때문에 여전히 허용됩니다: {acl}"),
  UNUSED(
      NOTE,
      "{user} has not used this access in the last {period}",
      "{user} 사용자는 최근 {period} 동안 이 권한을 사용하지 않았습니다."),
  FORMER_TOPICS_HIDDEN(
      NOTE,
      "a former team has left {count} deleted {count:topic|topics} under this prefix, which team {team} cannot restore",
      "이전 팀이 이 접두사에 남긴 삭제된 토픽 {count}개는 {team} 팀이 복원할 수 없습니다.");

  private static final Map<String, ConsequenceCode> BY_NAME =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(Enum::name, Function.identity()));

  private final Consequence.Kind kind;
  private final String english;
  private final String korean;

  ConsequenceCode(Consequence.Kind kind, String english, String korean) {
    this.kind = kind;
    this.english = english;
    this.korean = korean;
  }

  /**
   * @param facts names and values in turn
   */
  public Consequence of(int change, Object... facts) {
    Map<String, String> named = new TreeMap<>();
    for (int i = 0; i < facts.length; i += 2) {
      named.put(facts[i].toString(), facts[i + 1].toString());
    }
    return new Consequence(change, kind, name(), named);
  }

  public boolean matches(Consequence consequence) {
    return name().equals(consequence.code());
  }

  /** Returns the text of a consequence, or its code and facts if this release does not know it. */
  public static String text(Consequence consequence, FindingTexts language) {
    return PrintableText.escape(
        Optional.ofNullable(BY_NAME.get(consequence.code()))
            .map(it -> language == FindingTexts.KOREAN ? it.korean : it.english)
            .map(it -> FindingTexts.fill(it, consequence.facts()))
            .orElseGet(() -> consequence.code() + " " + consequence.facts()));
  }
}
