package io.dure.sim.registry;

import io.dure.backup.MemoryBuckets;
import io.dure.metadata.RegistryTopic;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.broker.BrokerCluster;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.broker.Connections;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.store.StoreContents;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;

/**
 * Clients register, read and delete schemas through all brokers, under the faults of the nodes. The
 * first registrations create the topic, whose segments are then made small enough to be compacted.
 */
public final class RegistrySimulation {
  private static final int CLIENTS = 4;
  private static final long TIMEOUT_MS = 30_000;
  private static final Map<String, String> EAGER_COMPACTION =
      new TreeMap<>(
          Map.of(
              "internal.segment.bytes", "2000",
              "segment.ms", "500",
              "min.cleanable.dirty.ratio", "0.01",
              "delete.retention.ms", "500"));

  private final FaultyCluster cluster;
  private final BrokerCluster site;
  private final Trace trace;
  private final SimRng rng;
  private final RegistryModel model = new RegistryModel();
  private final Map<String, Long> counts = new TreeMap<>();
  private long lastSchema;
  private boolean isRunning = true;

  private RegistrySimulation(long seed, Trace.Sink sink) {
    cluster = new FaultyCluster(seed, sink, Map.of());
    trace = new Trace(cluster.scheduler(), sink);
    rng = new SimRng(seed);
    site = new BrokerCluster(cluster, new StoreContents(new MemoryBuckets()), rng.split(), trace);
  }

  public static Simulation.Stats run(long seed, Trace.Sink sink) {
    return new RegistrySimulation(seed, sink).run();
  }

  private Simulation.Stats run() {
    cluster.configure(
        Map.of("default.replication.factor", "" + Math.max(3, cluster.minReplicas())));
    cluster.start(site);
    for (int i = 0; i < CLIENTS; i++) {
      repeat(connect());
    }
    complete("the topic is compacted eagerly", this::compactEagerly);
    cluster.runFaults();
    isRunning = false;
    site.scheduler.runForMs(2_000);

    // Only the counter remembers the highest ID after its schema has been compacted away.
    Connections client = connect();
    complete("the newest schema is deleted", () -> registerAndDelete(client));
    site.scheduler.runForMs(3_000);
    cluster.restartAll();
    complete("a schema is registered", () -> register(client, "last", ++lastSchema));
    for (int id : model.ids()) {
      complete("an ID is read", () -> model.read(client, id));
    }
    return cluster.stats(counts).including(List.of("registrations", "deletions", "unavailable"));
  }

  private Connections connect() {
    return site.brokers.connect(CompleteBrokers.ADMINISTRATOR);
  }

  private void repeat(Connections client) {
    if (isRunning) {
      step(client)
          .onFailure(_ -> count("unavailable"))
          .andAlways(() -> site.scheduler.afterMs(rng.anyMagnitude(1, 300), () -> repeat(client)));
    }
  }

  private Async<?> step(Connections client) {
    List<Integer> ids = model.ids();
    String subject = "s" + rng.below(3);
    return switch (rng.below(ids.isEmpty() ? 2 : 5)) {
      case 0 -> register(client, subject, ++lastSchema);
      case 1 -> register(client, subject, lastSchema);
      case 2 -> registerAndDelete(client);
      case 3 -> model.read(client, rng.pick(ids));
      // The next ID may belong to a registration that is never committed.
      default -> model.read(client, ids.getLast() + rng.below(2));
    };
  }

  private Async<?> register(Connections client, String subject, long number) {
    return model
        .register(client, subject, RegistryModel.schema(number))
        .then(id -> {
          count("registrations");
          trace.log("client", () -> "schema " + number + " has the ID " + id + " in " + subject);
          return model.read(client, id);
        });
  }

  private Async<?> registerAndDelete(Connections client) {
    long number = ++lastSchema;
    return register(client, "temporary" + number, number)
        .then(_ -> model.delete(client, "temporary" + number))
        .accept(_ -> count("deletions"));
  }

  private Async<?> compactEagerly() {
    var topic =
        new AlterConfigsResource().setResourceType((byte) 2).setResourceName(RegistryTopic.NAME);
    EAGER_COMPACTION.forEach(
        (key, value) -> topic.configs().add(new AlterableConfig().setName(key).setValue(value)));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(topic);
    return site.brokers
        .<IncrementalAlterConfigsResponseData>call(site.brokers.any(), 1, request)
        .accept(it -> Client.require(it.responses().getFirst().errorCode()));
  }

  /** Repeats a step until it succeeds. */
  private void complete(String description, Supplier<Async<?>> step) {
    var isDone = new AtomicBoolean();
    retry(step, isDone);
    cluster.await(() -> description, TIMEOUT_MS, isDone::get);
  }

  private void retry(Supplier<Async<?>> step, AtomicBoolean isDone) {
    step.get()
        .run(_ -> isDone.set(true), _ -> site.scheduler.afterMs(50, () -> retry(step, isDone)));
  }

  private void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }
}
