package io.dure.doctor;

import java.util.HashMap;
import java.util.Map;

/**
 * A problem found in the cluster.
 *
 * @param facts the values for the placeholders in its text, such as brokers, partitions, and
 *     measurements
 */
public record Finding(Code code, Severity severity, Map<String, String> facts) {
  /** The severity of a finding, most urgent first. */
  public enum Severity {
    /** Part of the cluster is not working. */
    HIGH,
    /** The cluster is degraded, or one more failure would cause an outage. */
    MEDIUM,
    /** A recommendation. */
    LOW
  }

  /** The kind of problem. The messages are in {@link FindingTexts}. */
  public enum Code {
    BOOTSTRAP_UNRESOLVED,
    BOOTSTRAP_REFUSED,
    BOOTSTRAP_NOT_KAFKA,
    BOOTSTRAP_NEEDS_TLS,
    BOOTSTRAP_TLS_FAILED,
    LOGIN_REFUSED,
    METADATA_SILENT,
    RIGHTS_MISSING,
    CHECKUP_UNSUPPORTED,
    CHECKUP_FAILED,
    NO_CONTROLLER,
    BROKER_AWAY,
    BROKER_UNRESPONSIVE,
    DRAIN_INCOMPLETE,
    REPLICAS_LOST,
    PARTITION_OFFLINE,
    WRITES_REFUSED,
    ADDRESS_UNRESOLVED,
    ADDRESS_SILENT,
    ADDRESS_LOOPBACK,
    ADDRESS_OF_ANOTHER,
    ADDRESS_TWICE,
    PROBE_FAILED,
    REPLICA_FAILED,
    REPLICA_CORRUPT,
    DIRECTORIES_KEPT,
    BROKER_DEGRADED,
    REGISTRY_RECORDS_SKIPPED,
    REGISTRY_NOT_SERVED,
    SCHEMA_IDS_AMBIGUOUS,
    DISK_LOW,
    DISK_FULL,
    REPLICAS_WAIT_FOR_SPACE,
    BROKER_LOSS_LACKS_SPACE,
    RACK_LOSS_LACKS_SPACE,
    DISK_CANNOT_SHED,
    DISK_FILLING,
    UNEVEN_FOR_SPACE,
    UNEVEN_FOR_RACKS,
    UNEVEN_FOR_MANUAL_ASSIGNMENTS,
    UNEVEN_FOR_HOT_PARTITION,
    UNEVEN_FOR_LEADER_COUNTS,
    UNEVEN_FOR_RECENT_MOVES,
    COPIES_PAUSED,
    BALANCE_UNKNOWN,
    MAJORITY_AT_RISK,
    LINK_BROKEN,
    LINK_ONE_WAY,
    UNDER_REPLICATED,
    WRITES_ON_ONE_DISK,
    TWO_REPLICAS,
    BOTH_REPLICAS_REQUIRED,
    SLOW_FOLLOWER,
    SLOW_DISK,
    CLOCK_SKEW,
    CERTIFICATE_EXPIRES,
    VOTER_BEHIND,
    ONE_VOTER,
    LEADERS_UNEVEN,
    BROKER_EMPTY,
    SINGLE_COPY,
    RACK_HAS_MAJORITY,
    RACK_HAS_VOTER_MAJORITY,
    RACK_MISSING,
    LEADER_RACK_EMPTY,
    ACKNOWLEDGED_UNFLUSHED,
    MIN_INSYNC_BELOW_MAJORITY,
    OPEN_TO_ALL,
    CLIENT_THROTTLED,
    TEAM_STORAGE_FULL,
    TEAM_STORAGE_NEARLY_FULL,
    TEAM_STORAGE_UNKNOWN,
    TEAM_RULE_BROKEN,
    CLIENT_FAILING,
    INVALID_RECORDS,
    LOGINS_FAILING,
    MANY_CLIENTS_FAILING,
    CLIENTS_UNKNOWN,
    MEMORY_NEARLY_FULL,
    MEMORY_FILLED_BY,
    MEMORY_BUSY,
    TOO_MANY_SEGMENTS,
    COMPACTION_FAILED,
    COMPACTION_KEEPS_TOMBSTONES,
    COMPACTION_LACKS_SPACE,
    COMPACTION_BEHIND,
    GROUP_STUCK,
    GROUP_FAR_BEHIND,
    GROUP_STOPPED,
    GROUP_NOT_READY,
    GROUPS_UNEXAMINED,
    LAG_UNKNOWN,
    QUEUE_PROBLEM,
    QUEUE_RECORDS_DELETED,
    MIRROR_SOURCE_AHEAD,
    MIRROR_STOPPED,
    MIRROR_SOURCE_UNREACHABLE,
    MIRROR_WAITING,
    MIRROR_BEHIND,
    MIRROR_PROMOTION_BLOCKED,
    MIRROR_NOT_COPIED,
    MIRROR_PAUSED,
    MIRRORS_UNKNOWN,
    RECORDS_UNREADABLE,
    RESTORE_STUCK,
    RESTORE_RUNNING,
    BACKUP_FAILING,
    BACKUP_DAMAGED,
    BACKUP_DAMAGE_UNLISTED,
    BACKUP_CHECK_FAILING,
    BACKUP_UNCHECKED,
    BACKUP_CHECK_OLD,
    BACKUP_PURGE_PENDING,
    BACKUP_NEEDS_LOCATION,
    BACKUP_POINTS_MISSING,
    BACKUP_OMITS_TOPICS,
    BACKUP_NO_POINT,
    BACKUP_OLD,
    BACKUP_EXPIRY_FAILING,
    BACKUP_WITHOUT_USERS,
    BACKUP_SETTINGS_DIFFER,
    BACKUP_UNKNOWN,
    TIERS_FAILING,
    TIERS_UNKNOWN,
    UPGRADE_NOT_FINALIZED,
    FINDING_UNKNOWN,
    FINDINGS_OMITTED
  }

  public Finding {
    facts = Map.copyOf(facts);
  }

  /** Creates a finding. {@code facts} contains alternating names and values. */
  public static Finding of(Code code, Severity severity, String... facts) {
    var map = new HashMap<String, String>();
    for (int i = 0; i + 1 < facts.length; i += 2) {
      map.put(facts[i], facts[i + 1]);
    }
    return new Finding(code, severity, map);
  }
}
