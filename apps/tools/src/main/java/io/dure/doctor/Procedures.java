package io.dure.doctor;

/** The section of the manual that resolves each finding. */
public final class Procedures {
  private Procedures() {}

  /** Returns a path below a checkout, or below the documentation directory of a package. */
  public static String of(Finding.Code code) {
    return switch (code) {
      case BOOTSTRAP_UNRESOLVED, BOOTSTRAP_REFUSED, BOOTSTRAP_NOT_KAFKA, METADATA_SILENT ->
          "docs/operate/troubleshooting.md#a-client-cannot-connect";
      case BOOTSTRAP_NEEDS_TLS, BOOTSTRAP_TLS_FAILED, LOGIN_REFUSED, RIGHTS_MISSING ->
          "docs/operate/troubleshooting.md#a-login-or-a-permission-fails";
      case ADDRESS_UNRESOLVED,
          ADDRESS_SILENT,
          ADDRESS_LOOPBACK,
          ADDRESS_OF_ANOTHER,
          ADDRESS_TWICE ->
          "docs/operate/troubleshooting.md#an-advertised-address-is-wrong";
      case CHECKUP_UNSUPPORTED,
          CHECKUP_FAILED,
          BALANCE_UNKNOWN,
          GROUPS_UNEXAMINED,
          LAG_UNKNOWN,
          MIRRORS_UNKNOWN,
          CLIENTS_UNKNOWN,
          BACKUP_UNKNOWN,
          TIERS_UNKNOWN,
          FINDING_UNKNOWN,
          FINDINGS_OMITTED ->
          "docs/operate/troubleshooting.md#the-checkup-is-incomplete";
      case REPLICAS_LOST -> "docs/operate/lost-majority.md#loss-of-a-majority-of-replicas";
      case NO_CONTROLLER, PARTITION_OFFLINE, WRITES_REFUSED, PROBE_FAILED ->
          "docs/operate/troubleshooting.md#writes-time-out";
      case BROKER_AWAY,
          BROKER_UNRESPONSIVE,
          MAJORITY_AT_RISK,
          UNDER_REPLICATED,
          SLOW_FOLLOWER,
          VOTER_BEHIND ->
          "docs/operate/troubleshooting.md#a-broker-is-offline-or-behind";
      case TEAM_STORAGE_FULL, TEAM_STORAGE_NEARLY_FULL, TEAM_STORAGE_UNKNOWN ->
          "docs/secure/teams.md#storage";
      case TEAM_RULE_BROKEN -> "docs/secure/teams.md#rules";
      case CLIENT_FAILING, LOGINS_FAILING, MANY_CLIENTS_FAILING ->
          "docs/operate/troubleshooting.md#a-client-floods-or-keeps-failing";
      case INVALID_RECORDS -> "docs/develop/validation.md#find-who-sends-invalid-records";
      case SLOW_DISK, CLIENT_THROTTLED -> "docs/operate/troubleshooting.md#writes-are-slow";
      case DISK_LOW, DISK_FULL, DISK_CANNOT_SHED, DISK_FILLING, COMPACTION_LACKS_SPACE ->
          "docs/operate/troubleshooting.md#a-disk-fills";
      case MEMORY_NEARLY_FULL, MEMORY_FILLED_BY, MEMORY_BUSY, TOO_MANY_SEGMENTS ->
          "docs/operate/troubleshooting.md#memory-grows";
      case GROUP_STUCK, GROUP_FAR_BEHIND, GROUP_STOPPED ->
          "docs/operate/troubleshooting.md#a-group-is-stuck";
      case QUEUE_PROBLEM -> "docs/operate/troubleshooting.md#a-queue-is-stuck";
      case COMPACTION_KEEPS_TOMBSTONES -> "docs/operate/failures.md#malformed-batches";
      case REPLICA_FAILED, COMPACTION_FAILED -> "docs/operate/failures.md#disk-errors";
      case LINK_BROKEN, LINK_ONE_WAY -> "docs/operate/failures.md#network-failures-between-brokers";
      case CLOCK_SKEW -> "docs/operate/failures.md#clock-skew";
      case ACKNOWLEDGED_UNFLUSHED -> "docs/operate/failures.md#topics-that-skip-the-fsync";
      case REPLICAS_WAIT_FOR_SPACE,
          BROKER_LOSS_LACKS_SPACE,
          RACK_LOSS_LACKS_SPACE,
          UNEVEN_FOR_SPACE,
          UNEVEN_FOR_RACKS,
          UNEVEN_FOR_MANUAL_ASSIGNMENTS,
          UNEVEN_FOR_HOT_PARTITION,
          UNEVEN_FOR_LEADER_COUNTS,
          UNEVEN_FOR_RECENT_MOVES ->
          "docs/operate/balancing.md#warnings";
      case COPIES_PAUSED -> "docs/operate/balancing.md#speed";
      case LEADERS_UNEVEN, BROKER_EMPTY -> "docs/operate/balancing.md";
      case UPGRADE_NOT_FINALIZED -> "docs/operate/upgrade.md#finalizing-the-upgrade";
      case ONE_VOTER -> "docs/deploy/cluster.md#metadata-quorum";
      case MIN_INSYNC_BELOW_MAJORITY, DRAIN_INCOMPLETE ->
          "docs/deploy/cluster.md#restarting-and-stopping-brokers";
      case WRITES_ON_ONE_DISK, TWO_REPLICAS, BOTH_REPLICAS_REQUIRED ->
          "docs/deploy/two-replicas.md";
      case RACK_HAS_MAJORITY, RACK_HAS_VOTER_MAJORITY, RACK_MISSING, LEADER_RACK_EMPTY ->
          "docs/deploy/sites.md";
      case SINGLE_COPY -> "docs/develop/topics.md#change-partitions-or-replicas";
      case COMPACTION_BEHIND -> "docs/develop/topics.md#keep-the-last-value-of-each-key";
      case GROUP_NOT_READY -> "docs/develop/streams.md#a-group-that-is-not-ready";
      case QUEUE_RECORDS_DELETED -> "docs/develop/queues.md#retention";
      case CERTIFICATE_EXPIRES -> "docs/secure/tls.md#replacing-certificates";
      case OPEN_TO_ALL -> "docs/secure/overview.md#securing-an-existing-cluster";
      case MIRROR_SOURCE_AHEAD -> "docs/reference/mirror.md#after-the-switch";
      case MIRROR_STOPPED -> "docs/reference/mirror.md#stopped-partitions";
      case MIRROR_SOURCE_UNREACHABLE, MIRROR_WAITING, MIRROR_BEHIND, MIRROR_PAUSED ->
          "docs/operate/troubleshooting.md#a-mirror-is-behind";
      case MIRROR_PROMOTION_BLOCKED -> "docs/reference/mirror.md#promotion";
      case MIRROR_NOT_COPIED -> "docs/reference/mirror.md#accepting-differences";
      case RECORDS_UNREADABLE, REPLICA_CORRUPT -> "docs/operate/failures.md#corrupt-records";
      case REGISTRY_RECORDS_SKIPPED, REGISTRY_NOT_SERVED -> "docs/design/registry.md#the-topic";
      case SCHEMA_IDS_AMBIGUOUS -> "docs/develop/schemas.md#records-from-another-registry";
      case BROKER_DEGRADED -> "docs/operate/failures.md#degraded-broker";
      case DIRECTORIES_KEPT -> "docs/operate/lost-majority.md#kept-directories";
      case BACKUP_DAMAGED, BACKUP_DAMAGE_UNLISTED ->
          "docs/data/backup.md#repairing-or-accepting-damage";
      case BACKUP_FAILING,
          BACKUP_CHECK_FAILING,
          BACKUP_POINTS_MISSING,
          BACKUP_OMITS_TOPICS,
          BACKUP_NO_POINT,
          BACKUP_OLD ->
          "docs/data/backup.md#problems";
      case BACKUP_UNCHECKED, BACKUP_CHECK_OLD -> "docs/data/backup.md#checking-the-backup";
      case BACKUP_PURGE_PENDING, BACKUP_EXPIRY_FAILING -> "docs/data/backup.md#expiry";
      case BACKUP_NEEDS_LOCATION -> "docs/data/backup.md#moving-the-backup";
      case BACKUP_WITHOUT_USERS, BACKUP_SETTINGS_DIFFER ->
          "docs/data/backup.md#enabling-the-backup";
      case RESTORE_STUCK, RESTORE_RUNNING ->
          "docs/data/restore-backup.md#watching-or-canceling-a-restore";
      case TIERS_FAILING -> "docs/data/tiered-storage.md#when-the-object-store-fails";
    };
  }
}
