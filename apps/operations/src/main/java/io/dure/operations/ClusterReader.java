package io.dure.operations;

import static io.dure.operations.ClusterClient.READ_TIMEOUT_MS;
import static io.dure.operations.ClusterClient.check;

import io.dure.admin.RegistryClient;
import io.dure.base.NodeId;
import io.dure.config.Scope;
import io.dure.config.Settings;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.rpc.AdminRequest.DescribeBalance;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.ReadAuditLog;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.Consequence;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.ExplainGroups;
import io.dure.rpc.PreviewChanges;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.TeamAdminRequest;
import io.dure.rpc.TeamReport;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;

/**
 * Reads offsets, settings and reports with the permissions of a client, and cannot change anything.
 * Methods block, and throw {@link Rejected}. Thread-safe.
 */
public final class ClusterReader {
  /** The timestamp that selects the end offset in {@link #offsets}, as in ListOffsets. */
  public static final long LATEST = -1;

  /** The timestamp that selects the start offset in {@link #offsets}, as in ListOffsets. */
  public static final long EARLIEST = -2;

  private static final int MAX_PARTITIONS_PER_LOOKUP = 1_000;

  /**
   * A lookup by time may read from the device. In small requests, slow lookups still finish, and a
   * timeout leaves little abandoned work in front of other readers.
   */
  private static final int MAX_PARTITIONS_PER_TIME_LOOKUP = 50;

  private final NodeView nodeView;
  private final ClusterClient client;

  public ClusterReader(NodeView nodeView, ClusterClient client) {
    this.nodeView = nodeView;
    this.client = client;
  }

  /** Returns the client for other requests that change nothing. */
  public ClusterClient client() {
    return client;
  }

  public RegistryClient registry() {
    return client.registry();
  }

  /**
   * Returns the first offset at or after the timestamp for each partition, or -1 if there is none.
   * Partitions whose leader does not respond are omitted.
   */
  public Map<TopicPartition, Long> offsets(
      Collection<TopicPartition> partitions, long timestampMs) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    int most = timestampMs < 0 ? MAX_PARTITIONS_PER_LOOKUP : MAX_PARTITIONS_PER_TIME_LOOKUP;
    PeerConsoles.byLeader(nodeView, partitions)
        .forEach((leader, led) -> {
          try {
            for (int i = 0; i < led.size(); i += most) {
              var batch = led.subList(i, Math.min(led.size(), i + most));
              offsets.putAll(lookUp(leader, batch, timestampMs));
            }
          } catch (Rejected _) {
            // The leader did not respond, so its remaining partitions are omitted.
          }
        });
    return offsets;
  }

  private Map<TopicPartition, Long> lookUp(
      NodeId leader, List<TopicPartition> partitions, long timestampMs) {
    var request = new ListOffsetsRequestData().setReplicaId(-1);
    for (var ofTopic : byTopic(partitions).entrySet()) {
      var topic = new ListOffsetsTopic().setName(ofTopic.getKey());
      for (TopicPartition each : ofTopic.getValue()) {
        var partition = new ListOffsetsPartition().setPartitionIndex(each.partition());
        topic.partitions().add(partition.setTimestamp(timestampMs));
      }
      request.topics().add(topic);
    }
    ListOffsetsResponseData response = client.send(leader, request, 7, READ_TIMEOUT_MS);
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        if (each.errorCode() == WireError.NONE.code()) {
          offsets.put(new TopicPartition(topic.name(), each.partitionIndex()), each.offset());
        }
      }
    }
    return offsets;
  }

  public static Map<String, List<TopicPartition>> byTopic(Collection<TopicPartition> partitions) {
    return partitions.stream().collect(Collectors.groupingBy(TopicPartition::topic));
  }

  /**
   * @param source Kafka's name for the source of the value
   * @param defaultValue the value that applies if the resource does not override it
   * @param hasEffect false if the setting is accepted only for compatibility with Kafka
   */
  public record Setting(
      String name,
      String value,
      String source,
      boolean isDefault,
      String defaultValue,
      String description,
      boolean hasEffect) {}

  /** Returns the effective settings of a topic, a group or a broker. */
  public List<Setting> settings(Scope scope, String name) {
    ConfigResource.Type type = ConfigResource.Type.valueOf(scope.name());
    // Only a broker itself knows its startup settings.
    NodeId node = scope == Scope.BROKER ? new NodeId(Integer.parseInt(name)) : nodeView.self();
    var resource =
        new DescribeConfigsResource()
            .setResourceType(type.id())
            .setResourceName(name)
            .setConfigurationKeys(null);
    var request =
        new DescribeConfigsRequestData().setResources(List.of(resource)).setIncludeSynonyms(true);
    DescribeConfigsResponseData response = client.send(node, request, 4, READ_TIMEOUT_MS);
    var result = response.results().getFirst();
    check(result.errorCode(), result.errorMessage(), name);
    return result.configs().stream().map(config -> setting(scope, config)).toList();
  }

  private static Setting setting(Scope scope, DescribeConfigsResourceResult config) {
    var declared = Settings.find(scope, config.name());
    String description = declared.map(it -> it.text()).orElse("");
    String defaultValue =
        config.synonyms().stream()
            .filter(synonym -> !source(synonym.source()).equals(scope.name()))
            .findFirst()
            .map(DescribeConfigsSynonym::value)
            .or(() -> declared.map(it -> it.defaultValue()))
            .orElse("");
    return new Setting(
        config.name(),
        config.value() == null ? "" : config.value(),
        source(config.configSource()),
        config.configSource() == 5,
        defaultValue,
        description,
        declared.flatMap(it -> it.noEffect()).isEmpty());
  }

  /** Returns the name of a Kafka config source code. */
  private static String source(byte code) {
    return switch (code) {
      case 1 -> "TOPIC";
      case 2 -> "BROKER";
      case 3 -> "CLUSTER";
      case 4 -> "START";
      case 8 -> "GROUP";
      default -> "DEFAULT";
    };
  }

  /** Returns the balancer's report, or empty if there is no controller. */
  public Optional<BalanceReport> balance() {
    try {
      return Optional.of(client.send(new DescribeBalance(), READ_TIMEOUT_MS));
    } catch (Rejected _) {
      return Optional.empty();
    }
  }

  public ReadAuditLog.Response auditLog(ReadAuditLog query) {
    return client.send(query, ClusterClient.RESPONSE_TIMEOUT_MS);
  }

  public ListClients.Response clients(ListClients query) {
    return client.send(query, ClusterClient.RESPONSE_TIMEOUT_MS);
  }

  public List<Consequence> preview(List<ProposedChange> changes) {
    return client
        .send(new PreviewChanges(changes), ClusterClient.RESPONSE_TIMEOUT_MS)
        .consequences();
  }

  public ExplainGroups.Response explain(List<String> groups) {
    return client.send(new ExplainGroups(groups, true), ClusterClient.RESPONSE_TIMEOUT_MS);
  }

  /** Returns a team with its topics, or empty if it does not exist or is hidden. */
  public Optional<TeamReport> team(String name) {
    var request = new TeamAdminRequest.DescribeTeams(Optional.of(name));
    return client.send(request, ClusterClient.RESPONSE_TIMEOUT_MS).teams().stream().findFirst();
  }

  public ListDeletedTopics.Response deletedTopics() {
    return client.send(new ListDeletedTopics(Optional.empty()), READ_TIMEOUT_MS);
  }
}
