package io.dure.sim.cost;

import static io.dure.sim.cost.Allowance.BLOCKING_READS;
import static io.dure.sim.cost.Allowance.EACH_RECORD;
import static io.dure.sim.cost.Allowance.OPENING;
import static io.dure.sim.cost.SizedCluster.FIRST;
import static io.dure.sim.cost.SizedCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.config.StorageKeys;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.log.segment.LogSlice;
import io.dure.sim.broker.Client;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The requests of groups and transactions, and the loading of their coordinators and the metadata.
 */
final class CoordinatorScenarios {

  private CoordinatorScenarios() {}

  /** Creates the internal topics, and returns the requests of a member of this group. */
  static Requests memberOf(SizedCluster site, String group) {
    var requests = new Requests(site);
    requests.set(
        "groupId",
        group,
        "groupIds",
        group,
        "groups",
        group,
        "groupsNames",
        group,
        "coordinatorKeys",
        group,
        "transactionalId",
        group,
        "transactionalIds",
        group);
    requests.send(ApiKeys.FIND_COORDINATOR);
    requests.send(ApiKeys.FIND_COORDINATOR, "keyType", 1);
    return requests;
  }

  static void groups(SizedCluster site) {
    Requests requests = memberOf(site, "classic");
    requests.set("protocolType", "connect", "protocolName", TOPIC);
    var joined = (JoinGroupResponseData) requests.send(ApiKeys.JOIN_GROUP, "apiVersion", 3);
    Stream.of(
            ApiKeys.SYNC_GROUP,
            ApiKeys.HEARTBEAT,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.LIST_GROUPS,
            ApiKeys.LEAVE_GROUP)
        .forEach(it ->
            requests.send(
                it, "memberId", joined.memberId(), "generationId", joined.generationId()));
    Stream.of(
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.DELETE_GROUPS)
        .forEach(requests::send);
    requests.set("memberId", "member", "groupId", "consumer", "groupIds", "consumer");
    requests.send(ApiKeys.CONSUMER_GROUP_HEARTBEAT, "topicPartitions", List.of());
    requests.send(ApiKeys.CONSUMER_GROUP_DESCRIBE);
    requests.set("groupId", "streams", "groupIds", "streams", "processId", "process");
    var topology =
        new StreamsGroupHeartbeatRequestData.Topology()
            .setSubtopologies(
                List.of(
                    new StreamsGroupHeartbeatRequestData.Subtopology()
                        .setSubtopologyId("0")
                        .setSourceTopics(List.of(TOPIC))));
    requests.send(
        ApiKeys.STREAMS_GROUP_HEARTBEAT,
        "topology",
        topology,
        "activeTasks",
        List.of(),
        "standbyTasks",
        List.of(),
        "warmupTasks",
        List.of());
    requests.send(ApiKeys.STREAMS_GROUP_DESCRIBE);
    requests.reject(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, Errors.UNSUPPORTED_VERSION);
  }

  static void transactions(SizedCluster site) {
    Requests requests = memberOf(site, "writer");
    var producer = (InitProducerIdResponseData) requests.send(ApiKeys.INIT_PRODUCER_ID);
    requests.set("producerId", producer.producerId(), "producerEpoch", producer.producerEpoch());
    requests.send(ApiKeys.ADD_PARTITIONS_TO_TXN);
    ByteBuffer batch =
        Client.add(new BatchBuilder(), "key", Optional.of("value"), site.wallMs())
            .buildTransactional(producer.producerId(), producer.producerEpoch(), 0);
    requests.send(ApiKeys.PRODUCE, "acks", -1, "records", MemoryRecords.readableRecords(batch));
    Stream.of(
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.TXN_OFFSET_COMMIT,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.END_TXN)
        .forEach(requests::send);
    requests.send(
        ApiKeys.WRITE_TXN_MARKERS,
        "producerEpoch",
        producer.producerEpoch() + 2,
        "coordinatorEpoch",
        100);
  }

  /**
   * An internal topic has the default settings, and a history that overwrites the same few keys.
   * The other one stays short, because the killed broker may lead both.
   */
  static void loading(SizedCluster site, String topic) {
    Requests requests = memberOf(site, "group");
    requests.call(
        ApiKeys.OFFSET_COMMIT, "committedOffset", 7L, "committedMetadata", "m".repeat(2_000));
    requests.call(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, "groupId", "queue");
    requests.set("transactionalId", "t".repeat(1_000), "transactionalIds", "t".repeat(1_000));
    requests.call(ApiKeys.INIT_PRODUCER_ID);
    site.settings.put(StorageKeys.COMPACTION_CHECK_MS.key(), "3600000");
    site.write(topic, (log, epoch) -> repeat(log, epoch, site));
    Runnable load =
        () -> {
          assertThat(requests.call(ApiKeys.OFFSET_FETCH).toString()).contains("committedOffset=7,");
          requests.call(ApiKeys.DESCRIBE_TRANSACTIONS);
          requests.call(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, "groupId", "queue");
        };
    failOver(site, topic, "before a compaction", load, EACH_RECORD);
    site.settings.put(StorageKeys.COMPACTION_CHECK_MS.key(), "500");
    site.restart();
    site.cluster.runForMs(TaskScenarios.FREE_MS);
    failOver(site, topic, "after a compaction", load);
  }

  private static void failOver(
      SizedCluster site, String topic, String when, Runnable load, Allowance... allowed) {
    site.restart();
    site.cluster.runForMs(2_000);
    NodeId leader = site.admin.awaitLeader(site.partition(topic));
    site.measure(
        "loading " + topic + " " + when,
        () -> {
          site.cluster.kill(leader);
          site.cluster.runForMs(1_000);
          load.run();
        },
        allowed);
    site.cluster.start(leader);
    site.admin.awaitServing();
  }

  private static void repeat(PartitionLog log, int epoch, SizedCluster site) {
    LogSlice all = log.read(0, 1 << 20, log.endOffset());
    while (log.sizeBytes() < site.size.bytes()) {
      log.appendAsLeader(all.bytes(), epoch, site.wallMs());
    }
  }

  static void metadata(SizedCluster site) {
    site.settings.put(StorageKeys.SNAPSHOT_RECORDS.key(), "50");
    site.restart();
    for (int i = 0; i < site.size.segments() * 10; i++) {
      site.configure("max.message.bytes", 1_000_000 + i);
    }
    site.cluster.voters().forEach(site.cluster::stop);
    site.measure("start with a long metadata log", site::start, OPENING, BLOCKING_READS);
    site.cluster.voters().forEach(it -> site.cluster.disconnect(FIRST, it));
    site.cluster.runForMs(3_000);
    site.configure("max.message.bytes", 2_000_000);
    // A log assumes that its most recent appends are in the page cache.
    List<NodeId> others = site.cluster.voters().subList(1, 3);
    others.forEach(site.cluster::stop);
    others.forEach(site.cluster::start);
    site.cluster.runForMs(3_000);
    others.forEach(it -> site.cluster.disk(it).evictPages());
    site.steps.measure(
        new Step("sending old metadata", Set.of()),
        () -> {
          site.cluster.reconnectAll();
          site.await(
              "the metadata is current",
              () -> site.cluster.node(FIRST).image().endOffset() == site.image().endOffset());
        });
  }
}
