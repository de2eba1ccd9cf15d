package io.dure.broker.group;

import io.dure.base.PartitionId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.broker.coordinator.TransactionalClient;
import io.dure.broker.coordinator.TransactionalWrite;
import io.dure.broker.coordinator.VerifiedTransaction;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.coordinator.ProducerRef;
import io.dure.group.GroupCommand;
import io.dure.group.GroupCommand.OffsetToCommit;
import io.dure.group.GroupResponse;
import io.dure.group.OffsetKey;
import io.dure.log.producer.VerificationGuard;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;

/**
 * TxnOffsetCommit (API key 28): stores a group's offsets as part of a producer's transaction. The
 * group coordinator processes the commit once a {@link TransactionalWrite} permits it.
 *
 * <p>Unless the transaction is already open on the group's partition, the partition issues a guard,
 * and the transaction coordinator confirms that the partition is part of the transaction. The guard
 * is checked immediately before the coordinator decides, and nothing runs between that check and
 * the append.
 */
public final class TxnOffsetCommitHandler
    implements Handler<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData> {
  private static final short FIRST_WITH_LOAD_IN_PROGRESS = 2;
  private static final short FIRST_WITH_TRANSACTION_ABORTABLE = 4;
  private static final short FIRST_WITH_IMPLICIT_ADD = 5;
  private static final short FIRST_WITH_TOPIC_IDS = 6;
  private static final short FIRST_WITH_MEMBER_EPOCHS = 6;

  /**
   * The maximum time to wait for the transaction coordinator, in milliseconds. After that the
   * client retries.
   */
  private static final long VERIFICATION_TIMEOUT_MS = 5_000;

  private final Cluster cluster;
  private final GroupShards groups;
  private final TransactionVerifier verifier;

  public TxnOffsetCommitHandler(Cluster cluster, GroupShards groups, TransactionVerifier verifier) {
    this.cluster = cluster;
    this.groups = groups;
    this.verifier = verifier;
  }

  @Override
  public void handle(
      TxnOffsetCommitRequestData request,
      RequestContext context,
      Reply<TxnOffsetCommitResponseData> reply) {
    var response = new TxnOffsetCommitResponseData();
    List<OffsetToCommit> offsets = new ArrayList<>();
    List<TxnOffsetCommitResponsePartition> undecided = new ArrayList<>();
    ClusterImage image = cluster.image();
    WireError requestError = rejection(request, context.access());
    for (TxnOffsetCommitRequestTopic topic : request.topics()) {
      var responses =
          new TxnOffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
      response.topics().add(responses);
      OffsetTopic known =
          requestError == WireError.NONE
              ? topic(image, topic, context)
              : OffsetTopic.rejected(requestError);
      for (TxnOffsetCommitRequestPartition partition : topic.partitions()) {
        var answer =
            new TxnOffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
        responses.partitions().add(answer);
        WireError rejection = known.rejectionOf(partition.partitionIndex());
        answer.setErrorCode(rejection.code());
        if (rejection == WireError.NONE) {
          offsets.add(offset(known.image().orElseThrow(), partition));
          undecided.add(answer);
        }
      }
    }
    if (offsets.isEmpty()) {
      reply.send(response);
      return;
    }
    Consumer<List<WireError>> respond =
        errors -> {
          for (int i = 0; i < undecided.size(); i++) {
            undecided.get(i).setErrorCode(errorForVersion(errors.get(i), context.version()).code());
          }
          reply.send(response);
        };
    new Commit(request, context, offsets, respond).start();
  }

  /** Returns the error that applies to the whole request regardless of its topics, or NONE. */
  private static WireError rejection(TxnOffsetCommitRequestData request, Access access) {
    String transactionalId = request.transactionalId();
    if (!access.allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transactionalId)) {
      return WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }
    if (!access.allows(AclOperation.READ, ResourceType.GROUP, request.groupId())) {
      return WireError.GROUP_AUTHORIZATION_FAILED;
    }
    return request.groupId().isEmpty() ? WireError.INVALID_GROUP_ID : WireError.NONE;
  }

  private static OffsetTopic topic(
      ClusterImage image, TxnOffsetCommitRequestTopic topic, RequestContext context) {
    return context.version() >= FIRST_WITH_TOPIC_IDS
        ? OffsetTopic.withId(image.topic(Ids.topic(topic.topicId())), context.access())
        : OffsetTopic.named(topic.name(), image.topic(topic.name()), context.access());
  }

  private static OffsetToCommit offset(
      TopicImage topic, TxnOffsetCommitRequestPartition partition) {
    return new OffsetToCommit(
        OffsetKey.of(topic, partition.partitionIndex()),
        partition.committedOffset(),
        partition.committedLeaderEpoch(),
        Objects.requireNonNullElse(partition.committedMetadata(), ""));
  }

  /** The write to the group's partition. */
  private final class Commit implements TransactionalWrite.Target {
    private final TxnOffsetCommitRequestData request;
    private final RequestContext context;
    private final List<OffsetToCommit> offsets;
    private final Consumer<List<WireError>> done;
    private final ProducerRef producer;
    private boolean isRepeated;

    Commit(
        TxnOffsetCommitRequestData request,
        RequestContext context,
        List<OffsetToCommit> offsets,
        Consumer<List<WireError>> done) {
      this.request = request;
      this.context = context;
      this.offsets = offsets;
      this.done = done;
      this.producer = new ProducerRef(request.producerId(), request.producerEpoch());
    }

    void start() {
      var client =
          new TransactionalClient(
              request.transactionalId(),
              producer,
              context.version() >= FIRST_WITH_IMPLICIT_ADD,
              context.clientId());
      long deadlineMs = cluster.nowMs() + VERIFICATION_TIMEOUT_MS;
      new TransactionalWrite(verifier, client, deadlineMs, context.loop(), () -> {})
          .start(List.of(this));
    }

    @Override
    public NamedPartition name() {
      return new NamedPartition(
          InternalTopics.OFFSETS,
          groups.coordinatorOf(request.groupId()).map(PartitionId::index).orElse(-1));
    }

    @Override
    public void prepare(Consumer<Preparation> prepared) {
      groups.prepare(
          request.groupId(),
          producer.id(),
          producer.epoch(),
          context.loop(),
          reply ->
              prepared.accept(
                  switch (reply) {
                    case CoordinatorReply.Answered<Preparation>(Preparation it) -> it;
                    case CoordinatorReply.Unavailable<Preparation>(WireError error) ->
                        new Preparation.Rejected(error, "", Optional.empty());
                  }));
    }

    @Override
    public void write(VerificationGuard guard) {
      var command =
          new GroupCommand.CommitInTransaction(
              request.groupId(),
              producer,
              GroupResponses.member(request.memberId(), request.groupInstanceId()),
              request.generationIdOrMemberEpoch(),
              context.version() >= FIRST_WITH_MEMBER_EPOCHS,
              offsets);
      groups.submit(
          request.groupId(),
          command,
          new VerifiedTransaction(producer.id(), producer.epoch(), guard),
          context.loop(),
          reply ->
              onWritten(
                  GroupResponses.either(reply, GroupResponse.Committed::errors, this::forAll)));
    }

    private void onWritten(List<WireError> errors) {
      if (errors.contains(WireError.INVALID_PRODUCER_EPOCH) && !isRepeated) {
        // A marker has overtaken the write. The client must not take a timeout for a fencing.
        isRepeated = true;
        start();
      } else {
        done.accept(errors);
      }
    }

    @Override
    public void rejectedByPartition(Preparation.Rejected rejection) {
      done.accept(forAll(rejection.error()));
    }

    @Override
    public void rejectedByCoordinator(WireError error) {
      done.accept(forAll(error));
    }

    private List<WireError> forAll(WireError error) {
      return Collections.nCopies(offsets.size(), error);
    }
  }

  /**
   * Maps an error to one that clients of this version handle correctly, either by retrying without
   * rediscovering the coordinator or by ending the transaction.
   */
  private static WireError errorForVersion(WireError error, short version) {
    return switch (error) {
      case NOT_ENOUGH_REPLICAS, NETWORK_EXCEPTION, COORDINATOR_LOAD_IN_PROGRESS ->
          retriableError(version);
      case CONCURRENT_TRANSACTIONS ->
          version >= FIRST_WITH_IMPLICIT_ADD ? error : retriableError(version);
      case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH -> WireError.NOT_COORDINATOR;
      case INVALID_TXN_STATE, TRANSACTION_ABORTABLE ->
          version >= FIRST_WITH_TRANSACTION_ABORTABLE
              ? WireError.TRANSACTION_ABORTABLE
              : WireError.INVALID_TXN_STATE;
      case PRODUCER_FENCED -> WireError.INVALID_PRODUCER_EPOCH;
      default -> error;
    };
  }

  private static WireError retriableError(short version) {
    return version >= FIRST_WITH_LOAD_IN_PROGRESS
        ? WireError.COORDINATOR_LOAD_IN_PROGRESS
        : WireError.COORDINATOR_NOT_AVAILABLE;
  }
}
