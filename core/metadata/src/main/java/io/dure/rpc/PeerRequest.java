package io.dure.rpc;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.Id;
import io.dure.codec.Tag;
import io.dure.metadata.JoinTokenEvent;
import io.dure.metadata.JoinTokenImage;
import io.dure.metadata.password.PasswordChange;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamUsage;
import io.dure.security.AclOperation;
import io.dure.security.Author;
import io.dure.security.ResourceType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The requests that only nodes send to each other. Their IDs are below 100 or above 199. ID 9 is
 * reserved, because releases up to 0.3.0 serve another request under it.
 */
public sealed interface PeerRequest<R> extends TypedRequest<R> {
  /**
   * A Kafka protocol request, with its header.
   *
   * @param author the client whose authorized request is forwarded to the controller
   */
  @Id(1)
  record Kafka(ByteBuffer request, @Tag(1) Optional<Author> author)
      implements PeerRequest<Kafka.Response> {
    public Kafka(ByteBuffer request) {
      this(request, Optional.empty());
    }

    public record Response(ByteBuffer body) {}
  }

  /** Requests the part of the result that is in the node's own audit log. */
  @Id(71)
  record ReadAuditFile(AdminRequest.ReadAuditLog query)
      implements PeerRequest<AdminRequest.ReadAuditLog.Response> {}

  /**
   * Requests the part of the result that is in the node's own table of clients.
   *
   * @param principals the users whose rows may be listed; empty for all
   */
  @Id(240)
  record ListLocalClients(ClientAdminRequest.ListClients query, Optional<Set<String>> principals)
      implements PeerRequest<ClientAdminRequest.ListClients.Response> {}

  /**
   * @param spared the address and port of the connection that sent the admin request
   */
  @Id(241)
  record DisconnectLocalClients(ClientAdminRequest.Selection selection, String spared)
      implements PeerRequest<ClientAdminRequest.DisconnectClients.Response> {}

  /** Requests the epochs that the node's replicas have adopted. */
  @Id(2)
  record AdoptedEpochs(List<PartitionId> partitions)
      implements PeerRequest<AdoptedEpochs.Response> {
    /**
     * One epoch for each partition; empty if the replica is not on the node, or may have lost its
     * epoch.
     */
    public record Response(List<Optional<Integer>> epochs) {}
  }

  /**
   * Requests about 1 MiB of committed batches, from {@code from} (inclusive) to {@code end}
   * (exclusive), to repair a damaged log.
   *
   * @param unused always false; part of the released layout
   */
  @Id(3)
  record Repair(PartitionId partition, long from, long end, boolean unused)
      implements PeerRequest<Batches> {}

  /**
   * Like {@link Repair}, for compacted batches that fit between the records that the sender keeps.
   *
   * @param compactedEnd the offset (exclusive) up to which the sender's log is compacted
   * @param touchedEnd compaction has removed no records at or after this offset from the sender's
   *     log
   */
  @Id(4)
  record CompactedRepair(
      PartitionId partition, long from, long end, long compactedEnd, long touchedEnd)
      implements PeerRequest<Batches> {}

  /**
   * Record batches for a repair.
   *
   * @param purgedEnd tombstones or markers below this offset may be missing from the batches
   */
  record Batches(ByteBuffer batches, long purgedEnd) {}

  /** Requests the offset (exclusive) to which a replica has compacted its log. */
  @Id(5)
  record CleanedEnd(PartitionId partition) implements PeerRequest<CleanedEnd.Response> {
    public record Response(long offset) {}
  }

  /**
   * The leader of {@code epoch} notifies a follower that it is about to send records from below its
   * purged end offset.
   */
  @Id(6)
  record PrepareCopy(PartitionId partition, int epoch, long purgedEnd)
      implements PeerRequest<PrepareCopy.Response> {
    public record Response(boolean ready) {}
  }

  /**
   * Requests that the controller record the creation, a use or the revocation of a join token.
   *
   * @param token the token's state if the cluster has no record of it yet
   */
  @Id(7)
  record ChangeJoinToken(JoinTokenEvent event, JoinTokenImage token, long wallMs)
      implements PeerRequest<ChangeJoinToken.Response> {
    public record Response(short errorCode, Optional<String> message) {}
  }

  /**
   * Requests the CAs that a node trusts.
   *
   * @param replacement keys and certificates in PEM format that the node adopts first
   */
  @Id(8)
  record Authorities(Optional<String> replacement) implements PeerRequest<Authorities.Response> {
    @Override
    public String toString() {
      return "Authorities";
    }

    /** The node's CAs, or the reason why it does not disclose or adopt them. */
    public sealed interface Response {}

    /** Keys and certificates in PEM format. */
    @Id(1)
    public record Trusted(String pem) implements Authorities.Response {
      @Override
      public String toString() {
        return "Trusted";
      }
    }

    @Id(2)
    public record Rejected(String reason) implements Authorities.Response {}
  }

  /** The groups or transactional IDs of one coordinator. */
  interface Listing<T> {
    /** Returns empty if the coordinator is loading or is not on the node. */
    Optional<List<T>> entries();
  }

  /**
   * Requests the groups of one partition of {@code __consumer_offsets}.
   *
   * @param states the states to list, or empty for all
   * @param types the group types to list, or empty for all
   */
  @Id(72)
  record ListGroups(int partition, List<String> states, List<String> types)
      implements PeerRequest<ListGroups.Response> {
    public record Entry(String groupId, String protocolType, String state, String type) {}

    public record Response(Optional<List<ListGroups.Entry>> entries)
        implements Listing<ListGroups.Entry> {}
  }

  /** Requests the transactional IDs of one partition of {@code __transaction_state}. */
  @Id(73)
  record ListTransactions(int partition) implements PeerRequest<ListTransactions.Response> {
    /**
     * @param startMs the wall-clock time at which the last transaction started, or -1
     */
    public record Entry(String transactionalId, long producerId, String state, long startMs) {}

    public record Response(Optional<List<ListTransactions.Entry>> entries)
        implements Listing<ListTransactions.Entry> {}
  }

  /**
   * Requests the end offset (exclusive) of the committed metadata from the controller, which first
   * confirms that it has not been replaced.
   */
  @Id(74)
  record CommittedMetadataEnd() implements PeerRequest<CommittedMetadataEnd.Response> {
    public record Response(long offset) {}
  }

  /**
   * Requests the epoch of the metadata log that a voter has adopted. There is no response if it may
   * have lost its epoch.
   */
  @Id(75)
  record QuorumEpoch() implements PeerRequest<QuorumEpoch.Response> {
    public record Response(int epoch) {}
  }

  /**
   * A former leader passes on validated batches without a producer ID, to be appended in order.
   *
   * @param timeoutMs how long the leader waits for their commit
   */
  @Id(78)
  record ForwardBatches(
      NodeId from, PartitionId partition, List<ByteBuffer> batches, long timeoutMs)
      implements PeerRequest<ForwardBatches.Response> {
    /** One result for each batch, or none if nothing was appended and the sender must retry. */
    public record Response(List<Result> results) {}

    public sealed interface Result {}

    @Id(1)
    public record Committed(long baseOffset, long appendTimeMs, long logStart) implements Result {}

    @Id(2)
    public record Rejected(short errorCode, String reason) implements Result {}
  }

  /**
   * The leader of an epoch waits until the node has forwarded the partition's batches that clients
   * have sent to it so far.
   */
  @Id(79)
  record AwaitForwarded(PartitionId partition, int epoch)
      implements PeerRequest<AwaitForwarded.Response> {
    /**
     * @param forwards whether the node still forwards the partition's batches
     */
    public record Response(boolean forwards) {}
  }

  /** One deletion of a topic, identified by its wall-clock time. */
  record Deletion(TopicId topic, long deletedMs) {}

  /** Requests that the controller restore a deleted topic under {@code name}. */
  @Id(20)
  record RestoreTopic(Deletion deletion, String name) implements PeerRequest<Outcome> {}

  /**
   * Requests that the controller erase deleted topics.
   *
   * @param cause the cause for the audit log, with which the topics stay in the backup. If it is
   *     empty, they also leave the backup
   */
  @Id(21)
  record PurgeTopics(List<Deletion> deletions, @Tag(1) Optional<String> cause)
      implements PeerRequest<Outcome> {}

  /** Requests that the controller change a team. */
  @Id(250)
  record DecideTeamChange(TeamChange change) implements PeerRequest<TeamDecision> {}

  record TeamDecision(Outcome outcome, boolean hasChanged) {}

  /** A broker announces the usage of the partitions that it leads, by team. */
  @Id(251)
  record ReportTeamUsage(NodeId from, Map<String, TeamUsage> teams)
      implements PeerRequest<ReportTeamUsage.Response> {
    public record Response() {}
  }

  /** Requests the usage of the partitions of a team that the node leads, by topic. */
  @Id(252)
  record DescribeTeamTopics(String team) implements PeerRequest<DescribeTeamTopics.Response> {
    public record Response(Map<TopicId, TeamUsage> topics) {}
  }

  /**
   * A request for the leader of the registry's topic. The sender has checked the permissions that
   * do not depend on the registry's state.
   *
   * @param user empty for a request of a node, which has all permissions
   */
  @Id(230)
  record CallRegistry(Optional<UserKafka.User> user, RegistryRequest<?> request)
      implements PeerRequest<CallRegistry.Response> {
    /**
     * @param result empty if the receiver does not serve the registry now
     * @param mayHaveChanged whether a request without a result may nevertheless take effect
     */
    public record Response(Optional<RegistryResponse> result, boolean mayHaveChanged) {}
  }

  /** Requests that the controller begin or finish the rotation of a password. */
  @Id(260)
  record DecidePasswordChange(PasswordChange change) implements PeerRequest<Outcome> {}

  /** The result of a controller command. */
  record Outcome(short errorCode, Optional<String> message) {}

  /**
   * A Kafka protocol request, with its header, that the receiver authorizes, throttles and audits
   * as a request of a console user. It is not a tagged field of {@link Kafka}, because a broker of
   * an earlier release would skip that field and execute the request with all permissions.
   */
  @Id(22)
  record UserKafka(User user, ByteBuffer request) implements PeerRequest<UserKafka.Response> {
    /**
     * @param principal the principal in Kafka's notation
     * @param host the user's IP address; empty if the console requires no login
     */
    public record User(String principal, String host) {}

    public sealed interface Response {}

    /** The handler's response, without a header. It may contain errors. */
    @Id(1)
    public record Handled(ByteBuffer body) implements UserKafka.Response {}

    public sealed interface Rejection extends UserKafka.Response {}

    /** The first permission that the handler found missing. */
    @Id(2)
    public record Denied(AclOperation operation, ResourceType type, String name)
        implements Rejection {}

    /** The request was not executed, because the user has exceeded the quota of this name. */
    @Id(3)
    public record Throttled(String quota, long waitMs) implements Rejection {}

    /** The request was not executed, because the receiver has not loaded the metadata. */
    @Id(4)
    public record NotReady() implements Rejection {}

    @Id(5)
    public record Failed(short errorCode, String message) implements Rejection {}
  }
}
