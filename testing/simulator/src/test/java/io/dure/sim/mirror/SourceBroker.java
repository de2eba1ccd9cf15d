package io.dure.sim.mirror;

import io.dure.base.Endpoint;
import io.dure.broker.request.InternalTopics;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import io.dure.sim.mirror.SourcePermissions.Permission;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** A broker of the source. It dispatches requests, and serves those for metadata and offsets. */
final class SourceBroker {
  enum Health {
    UP,
    /** It refuses connections, and the other brokers do not list it. */
    DOWN,
    /** It serves other clients, but the mirror's requests time out. */
    UNREACHABLE
  }

  /** A partition that this broker leads, or the error for a request to it. */
  record Lookup(Errors error, Optional<SourceLog> log) {
    static Lookup failed(Errors error) {
      return new Lookup(error, Optional.empty());
    }
  }

  final int id;
  Health state = Health.UP;

  /** The number of restarts, each of which closes all connections. */
  int restarts;

  /** The time until which the mirror exceeds its quota. */
  long throttledUntilMs;

  private final SourceCluster cluster;
  private final SourceFetches fetches;
  private final SourceAdminApis admin;
  private SourceCluster.View view =
      new SourceCluster.View(0, List.of(), new TreeMap<>(), new TreeMap<>());

  SourceBroker(SourceCluster cluster, int id, SimRng rng) {
    this.cluster = cluster;
    this.id = id;
    this.fetches = new SourceFetches(cluster, this, rng);
    this.admin = new SourceAdminApis(cluster, this);
  }

  /** Returns the address, which only a {@link SimSourceLink} resolves. */
  Endpoint endpoint() {
    return new Endpoint("source" + id, 9092);
  }

  SourceCluster.View view() {
    return view;
  }

  void learn(SourceCluster.View next) {
    if (next.version() > view.version()) {
      view = next;
    }
  }

  void wakeFetches() {
    fetches.wake();
  }

  void evictSessions() {
    fetches.evictSessions();
  }

  void restart() {
    restarts++;
    fetches.evictSessions();
    fetches.completeAll();
  }

  void handle(ApiMessage request, short version, Consumer<ApiMessage> respond) {
    switch (request) {
      case FetchRequestData it -> fetches.handle(it, version, respond);
      case MetadataRequestData it -> respond.accept(metadata(it));
      case ListOffsetsRequestData it -> respond.accept(listOffsets(it));
      case OffsetForLeaderEpochRequestData it -> respond.accept(epochEnds(it));
      case DescribeConfigsRequestData it -> respond.accept(admin.describeConfigs(it));
      case DescribeAclsRequestData _ -> respond.accept(admin.describeAcls());
      case ListGroupsRequestData _ -> respond.accept(cluster.queues.addTo(admin.listGroups()));
      case DescribeShareGroupOffsetsRequestData it ->
          respond.accept(cluster.queues.describeOffsets(it, admin.listGroups()));
      case FindCoordinatorRequestData it -> respond.accept(admin.findCoordinator(it, version));
      case OffsetFetchRequestData it -> respond.accept(admin.fetchOffsets(it, version));
      case DescribeProducersRequestData it -> respond.accept(transactions().describeProducers(it));
      case ListTransactionsRequestData it -> respond.accept(transactions().list(it));
      case DescribeTransactionsRequestData it -> respond.accept(transactions().describe(it));
      default -> throw new Violation("a mirror only reads its source, but it sent " + request);
    }
  }

  private SourceTransactionApis transactions() {
    return new SourceTransactionApis(cluster, this);
  }

  Lookup find(String topic, int index, int clientEpoch, Permission required) {
    if (cluster.permissions.denies(required, topic)) {
      return Lookup.failed(Errors.TOPIC_AUTHORIZATION_FAILED);
    }
    SourceCluster.TopicView known = view.topics().get(topic);
    if (known == null || index >= known.leaders().size()) {
      return Lookup.failed(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    SourceCluster.Leader leader = known.leaders().get(index);
    SourceLog log = known.topic().logs.get(index);
    if (clientEpoch >= 0 && clientEpoch != leader.epoch()) {
      return Lookup.failed(
          clientEpoch < leader.epoch() ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH);
    }
    return leader.broker() == id && leader.epoch() == log.epoch() && !known.topic().deleted
        ? new Lookup(Errors.NONE, Optional.of(log))
        : Lookup.failed(Errors.NOT_LEADER_OR_FOLLOWER);
  }

  private MetadataResponseData metadata(MetadataRequestData request) {
    var response =
        new MetadataResponseData().setClusterId(SourceCluster.CLUSTER_ID).setControllerId(id);
    for (int each : view.brokers()) {
      Endpoint at = cluster.brokers.get(each).endpoint();
      response
          .brokers()
          .add(new MetadataResponseBroker().setNodeId(each).setHost(at.host()).setPort(at.port()));
    }
    if (request.topics() != null
        && request.allowAutoTopicCreation()
        && !request.topics().isEmpty()) {
      throw new Violation("a mirror only reads its source, but it may create " + request.topics());
    }
    Collection<String> names =
        request.topics() == null
            ? view.topics().keySet().stream()
                .filter(it -> !cluster.permissions.denies(Permission.DESCRIBE_TOPIC, it))
                .toList()
            : request.topics().stream().map(it -> it.name()).toList();
    names.forEach(name -> response.topics().add(describe(name)));
    if (request.topics() == null) {
      response
          .topics()
          .add(
              withLeaders(
                  new MetadataResponseTopic().setName(InternalTopics.OFFSETS).setIsInternal(true),
                  view.coordinators().values()));
    }
    return response;
  }

  private MetadataResponseTopic describe(String name) {
    var topic = new MetadataResponseTopic().setName(name);
    if (cluster.permissions.denies(Permission.DESCRIBE_TOPIC, name)) {
      return topic.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
    SourceCluster.TopicView known = view.topics().get(name);
    if (known == null) {
      return topic.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }
    topic.setTopicId(cluster.profile.release().hasTopicIds() ? known.topic().id : Uuid.ZERO_UUID);
    return withLeaders(topic, known.leaders());
  }

  private MetadataResponseTopic withLeaders(
      MetadataResponseTopic topic, Collection<SourceCluster.Leader> leaders) {
    for (SourceCluster.Leader leader : leaders) {
      boolean isLed = view.brokers().contains(leader.broker());
      topic
          .partitions()
          .add(
              new MetadataResponsePartition()
                  .setPartitionIndex(topic.partitions().size())
                  .setErrorCode((isLed ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE).code())
                  .setLeaderId(isLed ? leader.broker() : -1)
                  .setLeaderEpoch(leader.epoch())
                  .setReplicaNodes(view.brokers())
                  .setIsrNodes(view.brokers()));
    }
    return topic;
  }

  private ListOffsetsResponseData listOffsets(ListOffsetsRequestData request) {
    var response = new ListOffsetsResponseData();
    for (var topic : request.topics()) {
      var results = new ListOffsetsTopicResponse().setName(topic.name());
      response.topics().add(results);
      for (var asked : topic.partitions()) {
        Lookup found =
            find(
                topic.name(),
                asked.partitionIndex(),
                asked.currentLeaderEpoch(),
                Permission.DESCRIBE_TOPIC);
        var result =
            new ListOffsetsPartitionResponse()
                .setPartitionIndex(asked.partitionIndex())
                .setErrorCode(found.error().code());
        results.partitions().add(result);
        found
            .log()
            .ifPresent(log -> {
              if (asked.timestamp() == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
                result.setOffset(log.start()).setLeaderEpoch(log.firstEpoch());
              } else if (log.highWatermark() < log.end()) {
                result.setErrorCode(Errors.OFFSET_NOT_AVAILABLE.code());
              } else {
                result
                    .setOffset(request.isolationLevel() == 0 ? log.end() : log.lastStable())
                    .setLeaderEpoch(log.epoch());
              }
            });
      }
    }
    return response;
  }

  private OffsetForLeaderEpochResponseData epochEnds(OffsetForLeaderEpochRequestData request) {
    var response = new OffsetForLeaderEpochResponseData();
    for (var topic : request.topics()) {
      var results = new OffsetForLeaderTopicResult().setTopic(topic.topic());
      response.topics().add(results);
      for (var asked : topic.partitions()) {
        Lookup found =
            find(
                topic.topic(),
                asked.partition(),
                asked.currentLeaderEpoch(),
                Permission.DESCRIBE_TOPIC);
        var result =
            new EpochEndOffset().setPartition(asked.partition()).setErrorCode(found.error().code());
        results.partitions().add(result);
        found
            .log()
            .flatMap(log -> log.endOf(asked.leaderEpoch()))
            .ifPresent(it -> result.setLeaderEpoch(it.epoch()).setEndOffset(it.end()));
      }
    }
    return response;
  }
}
