package org.apache.kafka.common.test;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kafka.cluster.Partition;
import kafka.server.KafkaBroker;
import kafka.server.ReplicaManager;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.junit.platform.commons.support.ReflectionSupport;
import org.mockito.Mockito;
import scala.Option;

/** Mocks of a broker's logs and replicas, based on the state that the broker reports. */
final class LogMocks {
  private final int node;
  private final String address;

  LogMocks(int node, String address) {
    this.node = node;
    this.address = address;
  }

  /** Returns a {@code LogManager}, whose package depends on the Kafka release. */
  Object manager() {
    return Mockito.mock(
        ReflectionSupport.findMethod(KafkaBroker.class, "logManager").orElseThrow().getReturnType(),
        called ->
            switch (called.getMethod().getName()) {
              case "getLog" -> log(called.getArgument(0));
              case "getLog$default$2" -> false;
              case "producerStateManagerConfig" ->
                  new ProducerStateManagerConfig(
                      Integer.parseInt(
                          describeConfigs(ConfigResource.Type.BROKER, "" + node)
                              .get("producer.id.expiration.ms")),
                      true);
              default -> throw internalAccess("logManager." + called.getMethod().getName());
            });
  }

  ReplicaManager replicas() {
    return Mockito.mock(
        ReplicaManager.class,
        called ->
            switch (called.getMethod().getName()) {
              case "localLog" -> log(called.getArgument(0));
              case "onlinePartition" -> partition(called.getArgument(0));
              case "logManager" -> manager();
              case "metadataCache" -> BrokerMocks.metadataOf(address);
              default -> throw internalAccess("replicaManager." + called.getMethod().getName());
            });
  }

  private Option<Partition> partition(TopicPartition partition) throws Exception {
    Option<UnifiedLog> log = log(partition);
    return log.isEmpty()
        ? Option.empty()
        : Option.apply(
            Mockito.mock(
                Partition.class,
                called ->
                    switch (called.getMethod().getName()) {
                      case "leaderLogIfLocal" -> leads(partition) ? log : Option.empty();
                      case "leaderReplicaIdOpt" -> Option.apply(leader(partition).orElse(null));
                      case "getLeaderEpoch" ->
                          replica(partition).orElseThrow().joinedEpoch();
                      case "leaderIdIfLocal" ->
                          leads(partition) ? Option.apply(node) : Option.empty();
                      default -> throw internalAccess("partition." + called.getMethod().getName());
                    }));
  }

  private boolean leads(TopicPartition partition) {
    return leader(partition).equals(Optional.of(node));
  }

  private Optional<Integer> leader(TopicPartition partition) {
    return BrokerMocks.metadataOf(address)
        .getLeaderAndIsr(partition.topic(), partition.partition())
        .map(LeaderAndIsr::leader)
        .filter(leader -> leader != LeaderAndIsr.NO_LEADER);
  }

  private Option<UnifiedLog> log(TopicPartition partition) throws Exception {
    return Option.apply(replica(partition).map(it -> log(partition, it)).orElse(null));
  }

  private Optional<ReplicaState> replica(TopicPartition partition) throws Exception {
    return ReplicaState.read(address, node, partition.topic(), partition.partition());
  }

  private UnifiedLog log(TopicPartition partition, ReplicaState replica) {
    long end = replica.end();
    return Mockito.mock(
        UnifiedLog.class,
        called ->
            switch (called.getMethod().getName()) {
              case "logEndOffset" -> end;
              case "logStartOffset" -> replica.start();
              case "config" ->
                  new LogConfig(describeConfigs(ConfigResource.Type.TOPIC, partition.topic()));
              case "highWatermark" -> Math.min(end, committed(partition));
              default -> throw internalAccess("log." + called.getMethod().getName());
            });
  }

  private long committed(TopicPartition partition) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      var request = Map.of(partition, OffsetSpec.latest());
      return admin.listOffsets(request).partitionResult(partition).get().offset();
    }
  }

  private Map<String, String> describeConfigs(ConfigResource.Type type, String name)
      throws Exception {
    var resource = new ConfigResource(type, name);
    Map<String, String> values = new HashMap<>();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      Collection<ConfigEntry> entries =
          admin.describeConfigs(List.of(resource)).values().get(resource).get().entries();
      entries.forEach(entry -> values.put(entry.name(), entry.value()));
    }
    return values;
  }

  private static UnsupportedOperationException internalAccess(String what) {
    return new UnsupportedOperationException(DureProcesses.INTERNAL_ACCESS + what);
  }
}
