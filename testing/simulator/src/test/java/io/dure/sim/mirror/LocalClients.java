package io.dure.sim.mirror;

import io.dure.broker.request.Ids;
import io.dure.model.MirrorPhase;
import io.dure.sim.SimRng;
import io.dure.sim.broker.Client;
import io.dure.sim.node.FaultyCluster;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The clients that try to change mirrored topics, in every phase. Each producer has one record for
 * each partition, so sending it again is a retry. The first producer got its ID before the mirror
 * was created, and the source has a producer with the same ID.
 */
final class LocalClients {
  private static final String PREFIX = "local-";
  private static final int COORDINATOR_EPOCH = 1_000;
  private static final int TIMEOUT_MS = 1_000;
  private static final int MAX_PRODUCERS = 4;

  private record Acknowledged(CopiedLog log, long offset, String value) {}

  private final FaultyCluster cluster;
  private final Brokers brokers;
  private final Copies copies;
  private final Coverage coverage;
  private final SimRng rng;
  private final List<Long> producers = new ArrayList<>();
  private final List<Acknowledged> acknowledged = new ArrayList<>();

  LocalClients(
      FaultyCluster cluster, Brokers brokers, Copies copies, Coverage coverage, SimRng rng) {
    this.cluster = cluster;
    this.brokers = brokers;
    this.copies = copies;
    this.coverage = coverage;
    this.rng = rng;
  }

  static boolean isTheirs(LogBatch batch) {
    return batch
        .marker()
        .map(it -> it.coordinatorEpoch() == COORDINATOR_EPOCH)
        .orElseGet(() -> batch.items().stream().allMatch(it -> it.key().startsWith(PREFIX)));
  }

  /** Starts a producer, and returns its ID. */
  long awaitProducer() {
    var ids = new ArrayList<Long>();
    cluster.await(
        () -> "a producer gets an ID",
        MirrorWorld.TIMEOUT_MS,
        () -> {
          if (ids.isEmpty()) {
            startProducer(ids::add);
          }
          return !ids.isEmpty();
        });
    producers.add(ids.getFirst());
    return ids.getFirst();
  }

  private void startProducer(Consumer<Long> done) {
    brokers
        .any()
        .ifPresent(broker ->
            brokers.<InitProducerIdResponseData>send(
                broker,
                new InitProducerIdRequestData().setTransactionalId(null),
                response -> {
                  Client.requireNotFatal(response.errorCode());
                  if (response.errorCode() == 0) {
                    done.accept(response.producerId());
                  }
                }));
  }

  /** Sends one request for a random partition. */
  void act() {
    if (copies.logs().isEmpty()) {
      return;
    }
    CopiedLog log = rng.pick(copies.logs());
    int choice = rng.below(6);
    if (choice == 0 && producers.size() < MAX_PRODUCERS) {
      startProducer(producers::add);
    } else if (choice == 1 && !log.topic.isWritable()) {
      abortTransaction(log);
    } else if (choice == 2 && log.topic.state.phase() == MirrorPhase.FOLLOWING) {
      deleteRecords(log);
    } else {
      produce(log, rng.pick(producers));
    }
  }

  /** Acts as a transaction coordinator of this cluster whose producer has an ID of the source. */
  private void abortTransaction(CopiedLog log) {
    long producer = rng.between(1, 3);
    var marker =
        new WritableTxnMarker()
            .setProducerId(producer)
            .setProducerEpoch(
                log.original.lastOf(producer).map(it -> it.writer().epoch()).orElse((short) 0))
            .setCoordinatorEpoch(COORDINATOR_EPOCH)
            .setTopics(
                List.of(
                    new WritableTxnMarkerTopic()
                        .setName(copies.image().topic(log.id.topic()).orElseThrow().storageName())
                        .setPartitionIndexes(List.of(log.id.index()))));
    brokers
        .leaderOf(log.id)
        .ifPresent(leader ->
            brokers.send(
                leader, new WriteTxnMarkersRequestData().setMarkers(List.of(marker)), _ -> {}));
  }

  private void deleteRecords(CopiedLog log) {
    var partition =
        new DeleteRecordsPartition()
            .setPartitionIndex(log.id.index())
            .setOffset(log.committedEnd());
    var request =
        new DeleteRecordsRequestData()
            .setTimeoutMs(TIMEOUT_MS)
            .setTopics(
                List.of(
                    new DeleteRecordsTopic()
                        .setName(log.topic.state.name())
                        .setPartitions(List.of(partition))));
    brokers
        .leaderOf(log.id)
        .filter(it -> !it.sim.isFrozen())
        .ifPresent(leader -> brokers.send(leader, request, _ -> {}));
  }

  private void produce(CopiedLog log, long producer) {
    brokers
        .leaderOf(log.id)
        .ifPresent(leader -> {
          String value = PREFIX + producer;
          var batch =
              new LogBatch(
                  0,
                  1,
                  leader.view.wallMs(),
                  new LogBatch.Writer(producer, (short) 0, 0),
                  LogBatch.Content.PLAIN,
                  List.of(new LogBatch.Item(0, value, Optional.of(value))),
                  Optional.empty());
          var data =
              new PartitionProduceData()
                  .setIndex(log.id.index())
                  .setRecords(
                      MemoryRecords.readableRecords(
                          ByteBuffer.wrap(batch.encode(-1, Optional.empty()))));
          var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
          request
              .topicData()
              .add(
                  new TopicProduceData()
                      .setTopicId(Ids.wire(log.id.topic()))
                      .setPartitionData(List.of(data)));
          brokers.<ProduceResponseData>send(
              leader,
              request,
              response -> {
                var result = response.responses().iterator().next().partitionResponses().getFirst();
                if (result.errorCode() == 0) {
                  log.require(
                      log.topic.isWritable(), "a read-only topic rejects records", () -> value);
                  acknowledged.add(new Acknowledged(log, result.baseOffset(), value));
                } else if (result.errorCode() == Errors.POLICY_VIOLATION.code()) {
                  coverage.count(Coverage.Case.REJECTED_WRITES);
                } else {
                  Client.requireNotFatal(result.errorCode());
                }
              });
        });
  }

  /** Waits until a new producer has written to every partition, and checks all acknowledgments. */
  void checkWrites() {
    long producer = awaitProducer();
    copies.logs().forEach(log -> produce(log, producers.getFirst()));
    Supplier<List<CopiedLog>> missing =
        () ->
            copies.logs().stream()
                .filter(log ->
                    acknowledged.stream()
                        .noneMatch(
                            it -> it.log().equals(log) && it.value().equals(PREFIX + producer)))
                .toList();
    cluster.await(
        () -> "a new producer writes to " + missing.get(),
        MirrorWorld.TIMEOUT_MS,
        () -> {
          missing.get().forEach(log -> produce(log, producer));
          return missing.get().isEmpty();
        });
    for (Acknowledged each : acknowledged) {
      var record = new LogBatch.Item(each.offset(), each.value(), Optional.of(each.value()));
      each.log()
          .require(
              each.log().batches().stream().anyMatch(it -> it.items().contains(record)),
              "an acknowledged record is stored",
              record::toString);
      coverage.count(Coverage.Case.STORED_WRITES);
    }
  }
}
