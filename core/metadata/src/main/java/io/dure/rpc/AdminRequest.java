package io.dure.rpc;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.codec.Id;
import io.dure.codec.Tag;
import io.dure.model.LagPoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The administrative requests that Kafka's protocol lacks. A client may send any of them to any
 * broker. Their IDs are 100 to 199, of which 101 and 133 are reserved.
 */
public sealed interface AdminRequest<R> extends TypedRequest<R>
    permits BackupAdminRequest,
        ClientAdminRequest,
        MirrorAdminRequest,
        TeamAdminRequest,
        PasswordAdminRequest,
        CollectDiagnostics,
        CheckPermissions,
        PreviewChanges,
        ExplainGroups,
        RegistryRequest,
        AdminRequest.NodeRequest,
        AdminRequest.DescribeLagHistory,
        AdminRequest.RunCheckup,
        AdminRequest.ReadAuditLog,
        AdminRequest.DescribeQueue,
        AdminRequest.RedriveRecords,
        AdminRequest.DescribeDeadRecords,
        AdminRequest.ListQueuedRecords,
        AdminRequest.RemedyRecord,
        AdminRequest.DescribeBalance,
        AdminRequest.CreateJoinToken,
        AdminRequest.ListJoinTokens,
        AdminRequest.RevokeJoinToken,
        AdminRequest.DescribeAuthorities,
        AdminRequest.AddAuthority,
        AdminRequest.UseAuthority,
        AdminRequest.DropAuthority,
        AdminRequest.DeletedTopicRequest {
  /** Returns whether a client may send the request again although its outcome is unknown. */
  default boolean isRepeatable() {
    return switch (this) {
      case BackupAdminRequest.RestoreBackup it -> it.validateOnly();
      case BackupAdminRequest.PurgeFromBackup it -> it.validateOnly();
      case RegistryRequest<?> it -> it instanceof RegistryRequest.ReadRegistry;
      case RedriveRecords _,
          GiveUpRecords _,
          ClientAdminRequest.DisconnectClients _,
          RemedyRecord _,
          RestoreTopic _,
          PurgeTopic _,
          CreateJoinToken _,
          RevokeJoinToken _,
          AddAuthority _,
          UseAuthority _,
          DropAuthority _,
          BackupAdminRequest.CancelRestore _,
          BackupAdminRequest.AcceptRestoreGaps _,
          BackupAdminRequest.AcceptDamage _,
          PasswordAdminRequest.ChangePassword _,
          TeamAdminRequest.ChangeTeam _,
          TeamAdminRequest.ShareTopics _,
          MirrorAdminRequest.CreateMirror _,
          MirrorAdminRequest.AlterMirror _,
          MirrorAdminRequest.RecoverMirror _,
          MirrorAdminRequest.DeleteMirror _,
          MirrorAdminRequest.SwitchMirror _,
          MirrorAdminRequest.CancelPromotion _ ->
          false;
      default -> true;
    };
  }

  /** A request for the state of one node. A broker forwards a client's request to that node. */
  sealed interface NodeRequest<R> extends AdminRequest<R> {
    NodeId node();
  }

  @Id(100)
  record DescribeNode(NodeId node) implements NodeRequest<NodeStatus> {}

  /** Requests the state of the node's replicas of at most {@value #MAX_PARTITIONS} partitions. */
  @Id(102)
  record DescribeReplicas(NodeId node, List<Partition> partitions)
      implements NodeRequest<DescribeReplicas.Response> {
    public static final int MAX_PARTITIONS = 200;

    public DescribeReplicas {
      if (partitions.size() > MAX_PARTITIONS) {
        throw new IllegalArgumentException("more than " + MAX_PARTITIONS + " partitions");
      }
    }

    public record Partition(String topic, int index) {}

    /** Omits the partitions for which the node has no open replica. */
    public record Response(Map<Partition, ReplicaReport> replicas) {}
  }

  /**
   * Makes a leader give up its {@linkplain CorruptRange corrupt ranges} within these offsets,
   * unless another replica has their records. The node's status shows when they are gone.
   *
   * @param end exclusive
   */
  @Id(115)
  record GiveUpRecords(NodeId node, String topic, int partition, long from, long end)
      implements NodeRequest<GiveUpRecords.Response> {
    public record Response(Optional<String> rejection) {}
  }

  /** Requests the clients that have written to a topic through the node. */
  @Id(130)
  record ListTopicProducers(NodeId node, String topic)
      implements NodeRequest<ListTopicProducers.Response> {
    public static final int MAX_PRODUCERS = 1_000;

    /**
     * @param truncated whether only the {@value #MAX_PRODUCERS} busiest producers are listed
     */
    public record Response(List<TopicProducer> producers, boolean truncated) {}
  }

  /** Requests what the broker has observed of a consumer group's lag on these topics. */
  @Id(131)
  record DescribeLagHistory(String groupId, List<String> topics)
      implements AdminRequest<DescribeLagHistory.Response> {
    /**
     * @param observedMs how long the broker has been observing the groups
     */
    public record Response(List<LagPoint> trend, List<Waiting> waiting, long observedMs) {}

    /** How long a committed offset has not changed while records were waiting. */
    public record Waiting(String topic, int partition, long offset, long durationMs) {}
  }

  /**
   * Requests the problems of the cluster, as the receiving broker sees them. Only the topics and
   * groups that the client may describe are checked.
   */
  @Id(134)
  record RunCheckup() implements AdminRequest<RunCheckup.Response> {
    /**
     * @param findings most urgent first
     * @param brokers the number of registered brokers, without controller-only nodes
     * @param partitions the number of partitions that were checked
     */
    public record Response(List<Finding> findings, int brokers, int partitions) {}

    /** The code and the severity are names, because a later release may add to them. */
    public record Finding(String code, String severity, Map<String, String> facts) {}
  }

  /**
   * Requests the newest matching entries in the audit logs of all nodes.
   *
   * @param sinceMs inclusive
   * @param untilMs exclusive
   * @param resource a name that the change must contain
   */
  @Id(135)
  record ReadAuditLog(
      long sinceMs, long untilMs, Optional<String> user, Optional<String> resource, int limit)
      implements AdminRequest<ReadAuditLog.Response> {
    public static final int MAX_ENTRIES = 5_000;

    public ReadAuditLog {
      if (limit < 1 || limit > MAX_ENTRIES) {
        throw new IllegalArgumentException("the limit must be between 1 and " + MAX_ENTRIES);
      }
    }

    /**
     * @param entries oldest first
     * @param truncated whether older matching entries are omitted
     * @param missingBrokers the nodes that did not respond or do not support the request
     */
    public record Response(List<Line> entries, boolean truncated, List<Integer> missingBrokers) {}

    /**
     * @param client empty if the line is damaged
     */
    public record Line(long timeMs, int broker, String client, String change) {}
  }

  /** Requests the oldest records that a share group has not completed. */
  @Id(145)
  record ListQueuedRecords(
      String groupId,
      Optional<String> topic,
      Optional<Integer> partition,
      boolean onlyBlocking,
      int max)
      implements AdminRequest<ListQueuedRecords.Response> {
    public ListQueuedRecords {
      if (max < 1 || max > QueuedRecord.MAX_LISTED) {
        throw new IllegalArgumentException("invalid number of records: " + max);
      }
    }

    /**
     * @param problems one for each partition whose records are missing
     */
    public record Response(List<QueuedRecord> records, List<String> problems, long wallMs) {}
  }

  /** Changes one pending record of a share group; see {@link ShareRequest.ApplyRemedy}. */
  @Id(146)
  record RemedyRecord(
      String groupId,
      String topic,
      int partition,
      long offset,
      QueuedRecord.Remedy remedy,
      boolean force)
      implements AdminRequest<RemedyRecord.Response> {
    public RemedyRecord {
      if (offset < 0) {
        throw new IllegalArgumentException("negative offset");
      }
    }

    public record Response() {}
  }

  /**
   * Requests the state of a share group's partitions whose topics the client may describe.
   *
   * @param withAges whether the leaders read their logs to find the oldest waiting records
   */
  @Id(140)
  record DescribeQueue(String groupId, @Tag(0) boolean withAges)
      implements AdminRequest<QueueReport> {
    public DescribeQueue(String groupId) {
      this(groupId, false);
    }
  }

  /**
   * Delivers dead records to a share group again; see {@link ShareRequest.Redrive}.
   *
   * @param topicId the ID that the topic must have, as in a dead letter
   */
  @Id(141)
  record RedriveRecords(
      String groupId,
      String topic,
      int partition,
      List<Long> offsets,
      @Tag(0) Optional<String> topicId)
      implements AdminRequest<RedriveRecords.Response> {
    public RedriveRecords {
      checkOffsets(offsets);
    }

    /**
     * @param states the state of each offset before the redrive
     */
    public record Response(int redriven, @Tag(0) List<DeadRecords.State> states) {}
  }

  /** Finds out which records are dead now; see {@link ShareRequest.FindDead}. */
  @Id(149)
  record DescribeDeadRecords(
      String groupId,
      String topic,
      int partition,
      List<Long> offsets,
      Optional<String> topicId,
      Optional<Long> listFrom)
      implements AdminRequest<DeadRecords> {
    public DescribeDeadRecords {
      checkOffsets(offsets);
    }
  }

  private static void checkOffsets(List<Long> offsets) {
    if (offsets.size() > ShareRequest.Redrive.MAX_OFFSETS) {
      throw new IllegalArgumentException(
          "more than " + ShareRequest.Redrive.MAX_OFFSETS + " offsets");
    }
  }

  /** Requests the state of the controller's balancer. */
  @Id(103)
  record DescribeBalance() implements AdminRequest<BalanceReport> {}

  /**
   * @param maxUses empty if any number of nodes may join with the token
   */
  @Id(104)
  record CreateJoinToken(int minutes, Optional<Integer> maxUses)
      implements AdminRequest<CreateJoinToken.Response> {
    public record Response(String token) {
      @Override
      public String toString() {
        return "CreateJoinToken.Response";
      }
    }
  }

  /** Requests the recorded join tokens that have not expired. */
  @Id(105)
  record ListJoinTokens() implements AdminRequest<ListJoinTokens.Response> {
    public record Response(List<Token> tokens) {}

    /**
     * @param endMs the expiration time, in milliseconds since the Unix epoch
     * @param creator the principal and address; empty if the creation was not recorded
     */
    public record Token(
        String id,
        State state,
        long endMs,
        int uses,
        Optional<Integer> maxUses,
        Optional<String> creator) {}

    public enum State {
      ACTIVE,
      USED,
      REVOKED,
      /** Another CA has replaced the one that signed the token. */
      SUPERSEDED
    }
  }

  /**
   * @param endMs the token's expiration time; required only if the cluster has no record of the
   *     token
   */
  @Id(106)
  record RevokeJoinToken(String id, Optional<Long> endMs)
      implements AdminRequest<RevokeJoinToken.Response> {
    public RevokeJoinToken {
      if (!isId(id)) {
        throw new IllegalArgumentException("a join token ID must have 16 hexadecimal digits");
      }
    }

    public static boolean isId(String text) {
      return text.matches("[0-9a-f]{16}");
    }

    public record Response() {}
  }

  @Id(107)
  record DescribeAuthorities() implements AdminRequest<Authorities> {}

  /** Creates an additional CA, which all nodes trust. */
  @Id(108)
  record AddAuthority() implements AdminRequest<Authorities> {}

  /** Switches all nodes to certificates issued by a CA. */
  @Id(109)
  record UseAuthority(String name) implements AdminRequest<Authorities> {}

  /** Removes a CA from all nodes. */
  @Id(110)
  record DropAuthority(String name) implements AdminRequest<Authorities> {}

  /** A request that requires permissions on a deleted topic instead of the cluster. */
  sealed interface DeletedTopicRequest<R> extends AdminRequest<R> {}

  /**
   * Requests the {@value #MAX_TOPICS} most recently deleted topics that can be restored and that
   * the client may describe, newest first.
   *
   * @param name if present, only topics with this name are listed
   */
  @Id(120)
  record ListDeletedTopics(Optional<String> name)
      implements DeletedTopicRequest<ListDeletedTopics.Response> {
    public static final int MAX_TOPICS = 10_000;

    /**
     * @param unused always empty; an untagged field keeps its position
     */
    public record Response(List<Topic> topics, Optional<String> unused) {}

    /**
     * @param deletedMs milliseconds since the Unix epoch, like {@code expiresMs}
     */
    public record Topic(TopicId id, String name, int partitions, long deletedMs, long expiresMs) {}
  }

  /** Restores a deleted topic under {@code name}. */
  @Id(121)
  record RestoreTopic(TopicId topic, String name)
      implements DeletedTopicRequest<RestoreTopic.Response> {
    public record Response() {}
  }

  /**
   * Erases a deleted topic, for an administrator also from the backup. Succeeds if it has already
   * been erased.
   */
  @Id(122)
  record PurgeTopic(TopicId topic) implements DeletedTopicRequest<PurgeTopic.Response> {
    /**
     * @param fromBackup whether the topic also leaves the backup
     * @param keptInBackupMs the retention of the restore points, if they keep the topic
     * @param earlierLocations the directories outside the backup that may still have its records
     */
    public record Response(
        @Tag(0) boolean fromBackup,
        @Tag(1) Optional<Long> keptInBackupMs,
        @Tag(2) List<String> earlierLocations) {}
  }

  /**
   * The CAs that the nodes trust.
   *
   * @param nodes the CA names by node ID, starting with the CA that signed the node's certificate;
   *     empty for a node that does not respond
   * @param certificates the certificates of all these CAs, in PEM format
   */
  record Authorities(Map<Integer, List<String>> nodes, String certificates) {}
}
