package org.apache.kafka.common.test;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import java.io.File;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kafka.integration.KafkaServerTestHarness;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.implementation.MethodDelegation;
import net.bytebuddy.implementation.StubMethod;
import net.bytebuddy.implementation.bind.annotation.Argument;
import net.bytebuddy.implementation.bind.annotation.This;
import net.bytebuddy.pool.TypePool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.mockito.Mockito;
import scala.Option;
import scala.collection.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Replaces the brokers of Apache Kafka's older Scala test harness with {@code dure start}
 * processes. All brokers start when a test creates the first one.
 */
public final class HarnessBrokers {
  private static final String HARNESS = "kafka.server.QuorumTestHarness";

  private static final Map<Object, DureProcesses> CLUSTERS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private HarnessBrokers() {}

  /** Rewrites the harness classes. The argument is the output directory. */
  public static void main(String[] args) throws IOException {
    File classes = new File(args[0]);
    redefine(HARNESS)
        .method(namedOneOf("createBroker", "controllerServer", "controllerServers"))
        .intercept(MethodDelegation.to(HarnessBrokers.class))
        .method(namedOneOf("newKRaftQuorum", "shutdownKRaftController"))
        .intercept(StubMethod.INSTANCE)
        .make()
        .saveIn(classes);
    redefine("kafka.integration.KafkaServerTestHarness")
        .method(namedOneOf("getTopicIds", "getTopicNames"))
        .intercept(MethodDelegation.to(HarnessBrokers.class))
        .method(named("ensureConsistentKRaftMetadata"))
        .intercept(StubMethod.INSTANCE)
        .make()
        .saveIn(classes);
    redefine("kafka.utils.TestUtils$")
        .method(namedOneOf("ensureConsistentKRaftMetadata", "waitUntilBrokerMetadataIsPropagated"))
        .intercept(StubMethod.INSTANCE)
        .method(namedOneOf("awaitLeaderChange", "waitUntilLeaderIsKnown"))
        .intercept(MethodDelegation.to(HarnessBrokers.class))
        .make()
        .saveIn(classes);
  }

  static DynamicType.Builder<?> redefine(String type) {
    return redefine(new ByteBuddy(), type);
  }

  static DynamicType.Builder<?> redefine(ByteBuddy rewriter, String type) {
    return rewriter.redefine(
        TypePool.Default.ofSystemLoader().describe(type).resolve(),
        ClassFileLocator.ForClassLoader.ofSystemLoader());
  }

  public static KafkaBroker createBroker(@This Object harness, @Argument(0) KafkaConfig config) {
    DureProcesses dure =
        CLUSTERS.computeIfAbsent(harness, _ -> cluster((KafkaServerTestHarness) harness));
    dure.start();
    int node = config.brokerId();
    return dure.broker(
        node,
        Map.of(
            "config", () -> config,
            "shutdown", () -> dure.kill(node),
            "startup", () -> dure.isAlive(node) ? null : dure.call(node, "startup")));
  }

  /**
   * Returns a mock controller that points to a broker, since every broker accepts controller
   * requests.
   */
  public static ControllerServer controllerServer(@This Object harness) {
    DureProcesses dure = CLUSTERS.get(harness);
    int first = dure.ids().iterator().next();
    return Mockito.mock(
        ControllerServer.class,
        called -> {
          if (called.getMethod().getName().equals("socketServer")) {
            return BrokerMocks.listeningOn(listener -> dure.port(first, listener));
          }
          throw new UnsupportedOperationException(
              DureProcesses.INTERNAL_ACCESS + "controllerServer." + called.getMethod().getName());
        });
  }

  /** Returns an empty sequence, because Dure has no separate controllers. */
  public static Seq<ControllerServer> controllerServers() {
    return CollectionConverters.asScala(List.<ControllerServer>of());
  }

  public static scala.collection.immutable.Map<String, Uuid> getTopicIds(@This Object harness)
      throws Exception {
    var ids = new HashMap<String, Uuid>();
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", CLUSTERS.get(harness).bootstrap()))) {
      var all = new ListTopicsOptions().listInternal(true);
      admin
          .listTopics(all)
          .listings()
          .get()
          .forEach(topic -> ids.put(topic.name(), topic.topicId()));
    }
    return toScala(ids);
  }

  public static scala.collection.immutable.Map<String, Uuid> getTopicIds(
      @This Object harness, @Argument(0) Seq<String> names) throws Exception {
    return getTopicIds(harness);
  }

  public static scala.collection.immutable.Map<Uuid, String> getTopicNames(@This Object harness)
      throws Exception {
    var names = new HashMap<Uuid, String>();
    CollectionConverters.asJava(getTopicIds(harness)).forEach((name, id) -> names.put(id, name));
    return toScala(names);
  }

  public static int awaitLeaderChange(
      @Argument(0) Seq<KafkaBroker> brokers,
      @Argument(1) TopicPartition partition,
      @Argument(2) Option<Object> former,
      @Argument(3) Option<Object> expected)
      throws InterruptedException {
    long startedNs = System.nanoTime();
    while (System.nanoTime() - startedNs < TimeUnit.SECONDS.toNanos(30)) {
      for (KafkaBroker broker : CollectionConverters.asJava(brokers)) {
        if (!broker.isShutdown()) {
          int leader =
              broker
                  .metadataCache()
                  .getLeaderAndIsr(partition.topic(), partition.partition())
                  .map(LeaderAndIsr::leader)
                  .orElse(LeaderAndIsr.NO_LEADER);
          boolean changed = former.isEmpty() || !former.get().equals(leader);
          boolean meant = expected.isEmpty() || expected.get().equals(leader);
          if (leader != LeaderAndIsr.NO_LEADER && changed && meant) {
            return leader;
          }
        }
      }
      Thread.sleep(50);
    }
    throw new AssertionError("timed out after 30 s waiting for a leader change of " + partition);
  }

  public static int waitUntilLeaderIsKnown(
      @Argument(0) Seq<KafkaBroker> brokers, @Argument(1) TopicPartition partition)
      throws InterruptedException {
    return awaitLeaderChange(brokers, partition, Option.empty(), Option.empty());
  }

  private static <K, V> scala.collection.immutable.Map<K, V> toScala(Map<K, V> map) {
    return scala.collection.immutable.Map.from(CollectionConverters.asScala(map));
  }

  private static DureProcesses cluster(KafkaServerTestHarness harness) {
    Map<Integer, Map<String, String>> own = new HashMap<>();
    for (KafkaConfig config : CollectionConverters.asJava(harness.configs())) {
      own.put(
          config.brokerId(),
          config.originals().entrySet().stream()
              .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().toString())));
    }
    BrokerListeners listeners = listeners(own.values().iterator().next());
    if (listeners == BrokerListeners.OPEN) {
      // The tests give every broker TLS files, but Dure does not start with unused TLS settings.
      own.values().forEach(settings -> settings.keySet().removeIf(key -> key.startsWith("ssl.")));
    }
    return new DureProcesses(own.keySet(), Map.of(), own, listeners);
  }

  /**
   * Emulates the test's principal builder, if it has one, which derives the user from the listener.
   */
  private static BrokerListeners listeners(Map<String, String> settings) {
    if (!settings.containsKey("principal.builder.class")) {
      return BrokerListeners.OPEN;
    }
    String ofBrokers = settings.get("inter.broker.listener.name");
    List<String> others =
        Arrays.stream(settings.get("listeners").split(","))
            .map(listener -> listener.substring(0, listener.indexOf(':')))
            .filter(listener -> !listener.equals(ofBrokers))
            .toList();
    return new UserByListener(ofBrokers, others);
  }
}
