package io.dure.broker.group;

import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.broker.coordinator.VerifiedTransaction;
import io.dure.broker.request.Access;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.coordinator.ProducerRef;
import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.group.GroupCommand.OffsetToCommit;
import io.dure.group.OffsetKey;
import io.dure.log.producer.VerificationGuard;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;

/**
 * TxnOffsetCommit (API key 28): stores offsets of a group as part of a producer's transaction, in
 * three steps after the client's rights are checked. Check whether the transaction is open on the
 * group's partition. If not, the transaction coordinator confirms it or adds the partition to it
 * (KIP-890). Then the group's coordinator decides.
 */
public final class TxnOffsetCommitHandler
    implements Handler<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData> {
  private static final short FIRST_THAT_KNOWS_LOADING = 2;
  private static final short FIRST_THAT_KNOWS_ABORTABLE = 4;
  private static final short FIRST_THAT_ADDS_THE_PARTITION = 5;
  private static final short FIRST_WITH_TOPIC_IDS = 6;
  private static final short FIRST_THAT_KNOWS_EPOCHS = 6;

  /**
   * Maximum wait for the transaction coordinator, in milliseconds; the client retries afterwards.
   */
  private static final long CONFIRM_WITHIN_MS = 5_000;

  private final Cluster cluster;
  private final GroupShards groups;
  private final TransactionVerifier gate;

  public TxnOffsetCommitHandler(Cluster cluster, GroupShards groups, TransactionVerifier gate) {
    this.cluster = cluster;
    this.groups = groups;
    this.gate = gate;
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
    WireError refusalOfAll = refusal(request, context.access());
    for (TxnOffsetCommitRequestTopic topic : request.topics()) {
      var answers =
          new TxnOffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
      response.topics().add(answers);
      OffsetTopic known =
          refusalOfAll == WireError.NONE
              ? topic(image, topic, context)
              : OffsetTopic.refused(refusalOfAll);
      for (TxnOffsetCommitRequestPartition partition : topic.partitions()) {
        var answer =
            new TxnOffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
        answers.partitions().add(answer);
        WireError refusal = known.refusalOf(partition.partitionIndex());
        answer.setErrorCode(refusal.code());
        if (refusal == WireError.NONE) {
          offsets.add(offset(known.image().orElseThrow(), partition));
          undecided.add(answer);
        }
      }
    }
    if (offsets.isEmpty()) {
      reply.send(response);
      return;
    }
    commit(
        request,
        context,
        offsets,
        errors -> {
          for (int i = 0; i < undecided.size(); i++) {
            undecided.get(i).setErrorCode(told(errors.get(i), context.version()).code());
          }
          reply.send(response);
        });
  }

  /** Why nothing of the request is done, whatever its topics are; NONE if they decide. */
  private static WireError refusal(TxnOffsetCommitRequestData request, Access access) {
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
        new OffsetKey(topic.name(), topic.id(), partition.partitionIndex()),
        partition.committedOffset(),
        partition.committedLeaderEpoch(),
        Objects.requireNonNullElse(partition.committedMetadata(), ""));
  }

  // ---- the three steps

  private void commit(
      TxnOffsetCommitRequestData request,
      RequestContext context,
      List<OffsetToCommit> offsets,
      Consumer<List<WireError>> done) {
    Consumer<WireError> refused = error -> done.accept(offsets.stream().map(_ -> error).toList());
    groups.prepare(
        request.groupId(),
        request.producerId(),
        request.producerEpoch(),
        context.loop(),
        coordinatorReply -> {
          switch (coordinatorReply) {
            case CoordinatorReply.Unavailable<Preparation>(WireError error) ->
                refused.accept(error);
            case CoordinatorReply.Answered<Preparation>(Preparation preparation) -> {
              switch (preparation) {
                case Preparation.Open _ ->
                    decide(request, context, VerificationGuard.NONE, offsets, done);
                case Preparation.ToConfirm(VerificationGuard guard) ->
                    confirm(
                        request,
                        context,
                        () -> decide(request, context, guard, offsets, done),
                        refused);
                case Preparation.Refused r -> refused.accept(r.error());
              }
            }
          }
        });
  }

  private void confirm(
      TxnOffsetCommitRequestData request,
      RequestContext context,
      Runnable confirmed,
      Consumer<WireError> refused) {
    int index = groups.coordinatorOf(request.groupId()).map(p -> p.index()).orElse(-1);
    var partition = new NamedPartition(InternalTopics.OFFSETS, index);
    gate.confirm(
        request.transactionalId(),
        request.producerId(),
        request.producerEpoch(),
        List.of(partition),
        context.version() >= FIRST_THAT_ADDS_THE_PARTITION,
        cluster.nowMs() + CONFIRM_WITHIN_MS,
        context.loop(),
        errors -> {
          WireError error = errors.getOrDefault(partition, WireError.UNKNOWN_SERVER_ERROR);
          if (error == WireError.NONE) {
            confirmed.run();
          } else {
            refused.accept(error);
          }
        });
  }

  private void decide(
      TxnOffsetCommitRequestData request,
      RequestContext context,
      VerificationGuard guard,
      List<OffsetToCommit> offsets,
      Consumer<List<WireError>> done) {
    var command =
        new GroupCommand.CommitInTransaction(
            request.groupId(),
            new ProducerRef(request.producerId(), request.producerEpoch()),
            GroupResponses.member(request.memberId(), request.groupInstanceId()),
            request.generationIdOrMemberEpoch(),
            context.version() >= FIRST_THAT_KNOWS_EPOCHS,
            offsets);
    groups.submit(
        request.groupId(),
        command,
        new VerifiedTransaction(request.producerId(), request.producerEpoch(), guard),
        context.loop(),
        coordinatorReply ->
            done.accept(
                GroupResponses.either(
                    coordinatorReply,
                    GroupAnswer.Committed::errors,
                    error -> offsets.stream().map(_ -> error).toList())));
  }

  /**
   * Maps an error to one that clients of this version handle correctly: a retry without a search
   * for another coordinator, or the end of this transaction.
   */
  private static WireError told(WireError error, short version) {
    return switch (error) {
      case NOT_ENOUGH_REPLICAS, NETWORK_EXCEPTION, COORDINATOR_LOAD_IN_PROGRESS ->
          tryAgain(version);
      case CONCURRENT_TRANSACTIONS ->
          version >= FIRST_THAT_ADDS_THE_PARTITION ? error : tryAgain(version);
      case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH -> WireError.NOT_COORDINATOR;
      case INVALID_TXN_STATE, TRANSACTION_ABORTABLE ->
          version >= FIRST_THAT_KNOWS_ABORTABLE
              ? WireError.TRANSACTION_ABORTABLE
              : WireError.INVALID_TXN_STATE;
      case PRODUCER_FENCED -> WireError.INVALID_PRODUCER_EPOCH;
      default -> error;
    };
  }

  private static WireError tryAgain(short version) {
    return version >= FIRST_THAT_KNOWS_LOADING
        ? WireError.COORDINATOR_LOAD_IN_PROGRESS
        : WireError.COORDINATOR_NOT_AVAILABLE;
  }
}
