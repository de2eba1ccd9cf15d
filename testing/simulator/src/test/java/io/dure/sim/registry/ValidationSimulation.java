package io.dure.sim.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.backup.MemoryBuckets;
import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord;
import io.dure.rpc.RegistrySchema;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import io.dure.sim.broker.BrokerCluster;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.broker.Connections;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.store.StoreContents;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Idempotent producers write valid and invalid records to a topic that rejects the latter, under
 * the faults of the nodes. Meanwhile the topic's rule changes, and its subject gets new versions.
 */
public final class ValidationSimulation {
  private static final String TOPIC = "checked";
  private static final int PRODUCERS = 4;
  private static final long TIMEOUT_MS = 60_000;

  private enum Kind {
    VALID,
    /** Only one of the two rules accepts it. */
    DISPUTED,
    AGAINST_BOTH_RULES,
    AGAINST_THE_SCHEMA,
    UNKNOWN_ID;

    boolean isAlwaysInvalid() {
      return this != VALID && this != DISPUTED;
    }
  }

  private final FaultyCluster cluster;
  private final BrokerCluster site;
  private final Trace trace;
  private final SimRng rng;
  private final RegistryModel registry = new RegistryModel();
  private final Map<String, Long> counts = new TreeMap<>();
  private final List<Integer> ids = new ArrayList<>();

  /** The kind of each batch, by its number, which is also the key of its records. */
  private final List<Kind> kinds = new ArrayList<>();

  private final Map<Integer, Errors> outcomes = new TreeMap<>();
  private List<PartitionId> partitions = List.of();
  private int versions;
  private boolean isRunning = true;

  private ValidationSimulation(long seed, Trace.Sink sink) {
    cluster = new FaultyCluster(seed, sink, Map.of());
    trace = new Trace(cluster.scheduler(), sink);
    rng = new SimRng(seed);
    site = new BrokerCluster(cluster, new StoreContents(new MemoryBuckets()), rng.split(), trace);
  }

  public static Simulation.Stats run(long seed, Trace.Sink sink) {
    return new ValidationSimulation(seed, sink).run();
  }

  private Simulation.Stats run() {
    cluster.configure(
        Map.of("default.replication.factor", "" + Math.max(3, cluster.minReplicas())));
    cluster.start(site);
    Connections owner = site.brokers.connect(CompleteBrokers.ADMINISTRATOR);
    keepTrying(() -> register(owner), () -> {});
    cluster.await(() -> "the subject exists", TIMEOUT_MS, () -> !ids.isEmpty());
    partitions = cluster.createTopic(TOPIC, 2, Map.of("record.rule", rule(1)));
    for (int i = 0; i < PRODUCERS; i++) {
      new Producer(1_000_000 + i, partitions.get(i % partitions.size())).next();
    }
    administer(owner);
    cluster.runFaults();
    isRunning = false;
    cluster.await(
        () -> "every batch has an outcome", TIMEOUT_MS, () -> outcomes.size() == kinds.size());
    site.scheduler.runForMs(2_000);
    checkLogs();
    return cluster.stats(counts).including(List.of("acknowledged", "rejected", "rule changes"));
  }

  private static String rule(int minLevel) {
    return "value.level >= " + minLevel;
  }

  private void administer(Connections owner) {
    if (isRunning) {
      Async<?> step = rng.chance(200) ? register(owner) : changeRule();
      step.andAlways(
          () -> site.scheduler.afterMs(rng.anyMagnitude(5, 500), () -> administer(owner)));
    }
  }

  private Async<?> register(Connections owner) {
    String text =
        """
        {"title": "%d", "type": "object", "properties": {"level": {"type": "integer"}}}\
        """
            .formatted(++versions);
    return registry
        .register(owner, TOPIC + "-value", new RegistrySchema("JSON", text, List.of()))
        .accept(ids::add);
  }

  private Async<?> changeRule() {
    var topic = new AlterConfigsResource().setResourceType((byte) 2).setResourceName(TOPIC);
    topic
        .configs()
        .add(new AlterableConfig().setName("record.rule").setValue(rule(1 + rng.below(2))));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(topic);
    return site.brokers
        .<IncrementalAlterConfigsResponseData>call(site.brokers.any(), 1, request)
        .accept(it ->
            count(it.responses().getFirst().errorCode() == 0 ? "rule changes" : "unavailable"));
  }

  private void keepTrying(Supplier<Async<?>> step, Runnable then) {
    step.get()
        .run(
            _ -> then.run(),
            _ -> site.scheduler.afterMs(rng.anyMagnitude(1, 300), () -> keepTrying(step, then)));
  }

  /** Sends one batch at a time. After a rejection it begins a new epoch, as Kafka's clients do. */
  private final class Producer {
    private final Connections connections = site.brokers.connect(CompleteBrokers.ADMINISTRATOR);
    private final long id;
    private final PartitionId partition;
    private short epoch;
    private int sequence;

    Producer(long id, PartitionId partition) {
      this.id = id;
      this.partition = partition;
    }

    void next() {
      if (!isRunning) {
        return;
      }
      int number = kinds.size();
      kinds.add(rng.chance(500) ? Kind.DISPUTED : rng.pick(List.of(Kind.values())));
      byte[] key = String.valueOf(number).getBytes(UTF_8);
      long nowMs =
          site.brokers.alive().stream().findFirst().map(it -> it.view().wallMs()).orElse(0L);
      ByteBuffer batch =
          new BatchBuilder()
              .add(key, Optional.of(value(Kind.VALID)), nowMs)
              .add(key, Optional.of(value(kinds.get(number))), nowMs)
              .buildIdempotent(id, epoch, sequence);
      keepTrying(
          () -> send(batch).accept(it -> onResponse(number, it)),
          () -> site.scheduler.afterMs(rng.anyMagnitude(1, 100), this::next));
    }

    private Async<PartitionProduceResponse> send(ByteBuffer batch) {
      var data =
          new PartitionProduceData()
              .setIndex(partition.index())
              .setRecords(MemoryRecords.readableRecords(batch.duplicate()));
      var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000);
      request
          .topicData()
          .add(new TopicProduceData().setName(TOPIC).setPartitionData(List.of(data)));
      return connections
          .<ProduceResponseData>call(site.brokers.leaderOf(partition), 12, request)
          .map(it -> it.responses().iterator().next().partitionResponses().getFirst());
    }

    private void onResponse(int number, PartitionProduceResponse response) {
      Errors error = Errors.forCode(response.errorCode());
      if (rng.chance(300)) {
        throw new StepException("the response is lost");
      }
      trace.log(
          "client",
          () -> "batch %d is %s, and gets %s".formatted(number, kinds.get(number), error));
      if (error == Errors.INVALID_RECORD) {
        Violation.require(
            kinds.get(number) != Kind.VALID
                && response.recordErrors().stream().allMatch(it -> it.batchIndex() == 1),
            "a valid record is not rejected",
            response::toString);
        epoch++;
        sequence = 0;
      } else {
        Client.require(response.errorCode());
        sequence += 2;
      }
      outcomes.put(number, error);
      count(error == Errors.NONE ? "acknowledged" : "rejected");
    }
  }

  private byte[] value(Kind kind) {
    String level =
        switch (kind) {
          case VALID, UNKNOWN_ID -> "2";
          case DISPUTED -> "1";
          case AGAINST_BOTH_RULES -> "0";
          case AGAINST_THE_SCHEMA -> "2.5";
        };
    byte[] json = ("{\"level\": " + level + "}").getBytes(UTF_8);
    int id = kind == Kind.UNKNOWN_ID ? 7 : rng.chance(500) ? ids.getLast() : rng.pick(ids);
    return ByteBuffer.allocate(5 + json.length).put((byte) 0).putInt(id).put(json).array();
  }

  private void checkLogs() {
    Map<Integer, Integer> stored = new HashMap<>();
    for (PartitionId partition : partitions) {
      for (LogRecord record : site.committed(partition).visible(0, Long.MAX_VALUE)) {
        stored.merge(Integer.valueOf(RecordLog.text(record.key())), 1, Integer::sum);
      }
    }
    outcomes.forEach((number, error) -> {
      int records = stored.getOrDefault(number, 0);
      Supplier<String> facts =
          () ->
              "batch %d is %s, got %s, and has %d records"
                  .formatted(number, kinds.get(number), error, records);
      Violation.require(
          records == 0 || !kinds.get(number).isAlwaysInvalid(),
          "no invalid record is stored",
          facts);
      Violation.require(
          records == 0 || error == Errors.NONE, "no stored record is reported as rejected", facts);
      Violation.require(
          records == 2 || error != Errors.NONE, "an acknowledged batch is stored once", facts);
    });
  }

  private void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }
}
