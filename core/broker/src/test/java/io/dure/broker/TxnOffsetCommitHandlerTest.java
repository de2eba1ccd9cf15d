package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.broker.group.GroupShards;
import io.dure.broker.group.OffsetFetchHandler;
import io.dure.broker.group.TxnOffsetCommitHandler;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Ids;
import io.dure.broker.request.InternalTopics;
import io.dure.group.GroupSettings;
import io.dure.log.format.TxnMarker;
import io.dure.memory.MemoryBudgets;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions;
import io.dure.txn.NamedPartition;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests TxnOffsetCommit in every version. The verifier confirms the transaction, the offsets become
 * pending, and the marker commits or discards them.
 */
class TxnOffsetCommitHandlerTest {
  private static final String GROUP = "g";
  private static final long PRODUCER = 7;

  /** A request to the verifier. */
  private record VerificationRequest(
      String transactionalId, List<NamedPartition> partitions, boolean add) {}

  /** A verifier that returns the same result for every partition. */
  private static final class FakeVerifier implements TransactionVerifier {
    final List<VerificationRequest> requests = new ArrayList<>();
    WireError response = WireError.NONE;

    @Override
    public void confirm(
        String transactionalId,
        long producerId,
        short producerEpoch,
        List<NamedPartition> partitions,
        boolean add,
        long deadlineMs,
        Loop caller,
        Consumer<Map<NamedPartition, WireError>> done) {
      requests.add(new VerificationRequest(transactionalId, partitions, add));
      var responses = new HashMap<NamedPartition, WireError>();
      partitions.forEach(p -> responses.put(p, response));
      caller.run(() -> done.accept(responses));
    }
  }

  private final FakeCluster cluster = new FakeCluster();
  private final FakeLoop loop = cluster.loop;
  private final GroupShards groups =
      new GroupShards(cluster, GroupSettings.DEFAULTS, MemoryBudgets.ofHeap(1L << 30), clock());
  private final FakeVerifier verifier = new FakeVerifier();
  private final TxnOffsetCommitHandler commit =
      new TxnOffsetCommitHandler(cluster, groups, verifier);
  private final OffsetFetchHandler fetch = new OffsetFetchHandler(cluster, groups);
  private final FakeOffsetsLog log = new FakeOffsetsLog(loop);
  private TopicId read = TopicId.ZERO;
  private String clientId = "test";
  private PartitionId partition = PartitionId.METADATA;

  private Clock clock() {
    return new Clock() {
      @Override
      public long nowMs() {
        return loop.nowMs();
      }

      @Override
      public long wallMs() {
        return 1_700_000_000_000L + loop.nowMs();
      }
    };
  }

  @BeforeEach
  void setUp() {
    partition = new PartitionId(cluster.topic(InternalTopics.OFFSETS, 1), 0);
    read = cluster.topic("t", 2);
    groups.opened(partition, 5, log);
  }

  static IntStream versions() {
    return IntStream.rangeClosed(0, 6);
  }

  private TxnOffsetCommitRequestData request(int version, int index, long offset) {
    var topic = new TxnOffsetCommitRequestTopic();
    if (version >= 6) {
      topic.setTopicId(Ids.wire(read));
    } else {
      topic.setName("t");
    }
    var of = new TxnOffsetCommitRequestPartition();
    topic
        .partitions()
        .add(of.setPartitionIndex(index).setCommittedOffset(offset).setCommittedMetadata(null));
    return new TxnOffsetCommitRequestData()
        .setTransactionalId("x")
        .setGroupId(GROUP)
        .setProducerId(PRODUCER)
        .setProducerEpoch((short) 3)
        .setTopics(List.of(topic));
  }

  private WireError answer(int version, TxnOffsetCommitRequestData request) {
    var reply = new FakeReply<TxnOffsetCommitResponseData>(ApiKeys.TXN_OFFSET_COMMIT, version);
    commit.handle(request, cluster.request(version, clientId), reply);
    loop.turn();
    return WireError.of(reply.get().topics().getFirst().partitions().getFirst().errorCode());
  }

  private OffsetFetchResponsePartitions fetched(boolean stable) {
    var reply = new FakeReply<OffsetFetchResponseData>(ApiKeys.OFFSET_FETCH, 8);
    var of =
        new OffsetFetchRequestGroup()
            .setGroupId(GROUP)
            .setTopics(
                List.of(
                    new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(List.of(0))));
    fetch.handle(
        new OffsetFetchRequestData().setGroups(List.of(of)).setRequireStable(stable),
        cluster.request(8),
        reply);
    loop.turn();
    return reply.get().groups().getFirst().topics().getFirst().partitions().getFirst();
  }

  private void end(boolean commits) {
    end(commits, log.endOffset());
  }

  private void end(boolean commits, long markerAt) {
    groups.markerCommitted(
        partition, new TxnMarker(PRODUCER, (short) 4, 1, commits, (short) 2), markerAt);
  }

  /**
   * A duplicate marker of the previous transaction is committed while the next transaction is open.
   */
  @Test
  void markerAtEarlierOffsetDoesNotCompleteTransaction() {
    long before = log.endOffset();
    answer(5, request(5, 0, 42));

    end(true, before - 1);
    assertThat(fetched(false).committedOffset()).isEqualTo(-1);

    end(true);
    assertThat(fetched(true).committedOffset()).isEqualTo(42);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void offsetIsVisibleOnlyAfterCommitMarker(int version) {
    assertThat(answer(version, request(version, 0, 42))).isEqualTo(WireError.NONE);
    assertThat(fetched(false).committedOffset()).isEqualTo(-1);
    assertThat(fetched(true).errorCode()).isEqualTo(WireError.UNSTABLE_OFFSET_COMMIT.code());

    end(true);
    assertThat(fetched(true).committedOffset()).isEqualTo(42);
    assertThat(fetched(true).metadata()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("versions")
  void offsetsPartitionIsVerifiedOrAddedToTransaction(int version) {
    answer(version, request(version, 0, 42));

    assertThat(verifier.requests)
        .containsExactly(
            new VerificationRequest(
                "x", List.of(new NamedPartition(InternalTopics.OFFSETS, 0)), version >= 5));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void verificationErrorIsMappedForRequestVersion(int version) {
    WireError tryAgain =
        version >= 2 ? WireError.COORDINATOR_LOAD_IN_PROGRESS : WireError.COORDINATOR_NOT_AVAILABLE;
    Map<WireError, WireError> told =
        Map.of(
            WireError.NOT_ENOUGH_REPLICAS,
            tryAgain,
            WireError.CONCURRENT_TRANSACTIONS,
            version >= 5 ? WireError.CONCURRENT_TRANSACTIONS : tryAgain,
            WireError.INVALID_TXN_STATE,
            version >= 4 ? WireError.TRANSACTION_ABORTABLE : WireError.INVALID_TXN_STATE,
            WireError.TRANSACTION_ABORTABLE,
            version >= 4 ? WireError.TRANSACTION_ABORTABLE : WireError.INVALID_TXN_STATE,
            WireError.PRODUCER_FENCED,
            WireError.INVALID_PRODUCER_EPOCH);
    told.forEach((says, expected) -> {
      verifier.response = says;
      assertThat(answer(version, request(version, 0, 42))).isEqualTo(expected);
    });
    assertThat(log.endOffset()).isZero();
  }

  @ParameterizedTest
  @MethodSource("versions")
  void unknownPartitionOrInvalidGroupSkipsVerification(int version) {
    TxnOffsetCommitRequestData unknown = request(version, 0, 42);
    unknown.topics().getFirst().setName(version >= 6 ? "" : "nothing");
    unknown.topics().getFirst().setTopicId(Ids.wire(TopicId.ZERO));

    assertThat(answer(version, unknown))
        .isEqualTo(
            version >= 6 ? WireError.UNKNOWN_TOPIC_ID : WireError.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(answer(version, request(version, 2, 42)))
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(answer(version, request(version, 0, 42).setGroupId("")))
        .isEqualTo(WireError.INVALID_GROUP_ID);
    assertThat(verifier.requests).isEmpty();
  }

  @Test
  void abortDiscardsPendingOffsets() {
    answer(5, request(5, 0, 42));
    end(false);

    assertThat(fetched(true).committedOffset()).isEqualTo(-1);
    assertThat(fetched(true).errorCode()).isZero();
  }

  @Test
  void fencedProducerIsRejectedWithoutAffectingCoordinator() {
    log.rejecting = Optional.of(WireError.INVALID_PRODUCER_EPOCH);
    assertThat(answer(5, request(5, 0, 42))).isEqualTo(WireError.INVALID_PRODUCER_EPOCH);
    log.rejecting = Optional.empty();

    assertThat(fetched(true).errorCode()).isZero();
    assertThat(answer(5, request(5, 0, 43))).isEqualTo(WireError.NONE);
  }

  @Test
  void unknownMemberGetsVersionSpecificError() {
    for (int version = 3; version <= 6; version++) {
      TxnOffsetCommitRequestData request =
          request(version, 0, 42).setMemberId("m").setGenerationIdOrMemberEpoch(4);
      assertThat(answer(version, request))
          .isEqualTo(version >= 6 ? WireError.GROUP_ID_NOT_FOUND : WireError.ILLEGAL_GENERATION);
    }
  }

  @Test
  void newCoordinatorRestoresPendingOffsets() {
    answer(5, request(5, 0, 42));
    groups.resigned(partition, 5);
    groups.opened(partition, 6, log);
    loop.turn();
    assertThat(fetched(true).errorCode()).isEqualTo(WireError.UNSTABLE_OFFSET_COMMIT.code());

    end(true);
    assertThat(fetched(true).committedOffset()).isEqualTo(42);
  }

  @Test
  void commitWaitsForThePreviousMarker() {
    log.preparations.add(
        new Partitions.Preparation.Rejected(
            WireError.CONCURRENT_TRANSACTIONS, "", Optional.empty()));

    assertThat(answer(5, request(5, 0, 42))).isEqualTo(WireError.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    "producer-1, TRANSACTION_ABORTABLE",
    "app-StreamThread-1-producer, INVALID_PRODUCER_EPOCH"
  })
  void timeoutThatOvertakesTheCommitIsReportedSoThatTheClientRecovers(
      String client, WireError expected) {
    clientId = client;
    log.preparations.add(new Partitions.Preparation.Open());
    log.rejecting = Optional.of(WireError.INVALID_PRODUCER_EPOCH);
    log.preparations.add(
        new Partitions.Preparation.Rejected(
            WireError.INVALID_PRODUCER_EPOCH, "", Optional.empty()));
    verifier.response = TxnResponse.TIMED_OUT;

    assertThat(answer(5, request(5, 0, 42))).isEqualTo(expected);
  }
}
