package io.dure.server;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The topics that a broker creates when it starts. */
final class InitialTopics {
  static final Setting<List<Topic>> SETTING =
      new Setting<>(
          "create.topics",
          Setting.Type.LIST,
          "",
          "NAME:PARTITIONS:REPLICAS[:POLICY], with commas",
          "",
          "Topics that the broker creates at each start, unless they exist. POLICY is the topic's"
              + " cleanup.policy.",
          InitialTopics::read);

  /** One topic; the policy may be a list, so a comma alone does not end the entry. */
  private static final Pattern ENTRY =
      Pattern.compile(
          "\\G([\\w.-]{1,249}):([1-9]\\d{0,8}):([1-9]\\d{0,3})"
              + "(?::((?:compact|delete)(?:,(?:compact|delete))?)?)?(?:[,\\s]+|$)");

  private static final int TIMEOUT_MS = 5_000;

  record Topic(String name, int partitions, short replicas, Optional<String> cleanupPolicy) {}

  private InitialTopics() {}

  private static List<Topic> read(String value) throws ConfigException {
    List<Topic> topics = new ArrayList<>();
    Matcher entry = ENTRY.matcher(value);
    int end = 0;
    while (entry.find()) {
      topics.add(
          new Topic(
              entry.group(1),
              Integer.parseInt(entry.group(2)),
              Short.parseShort(entry.group(3)),
              Optional.ofNullable(entry.group(4))));
      end = entry.end();
    }
    if (end < value.length()) {
      throw new ConfigException("cannot parse \"" + value.substring(end) + "\"");
    }
    return topics;
  }

  /** Creates the topic unless it exists. Returns the reason of a failure. Blocks. */
  static Optional<String> create(NodeClient client, NodeId self, Topic topic) {
    var creatable =
        new CreatableTopic()
            .setName(topic.name())
            .setNumPartitions(topic.partitions())
            .setReplicationFactor(topic.replicas());
    topic
        .cleanupPolicy()
        .ifPresent(policy ->
            creatable
                .configs()
                .add(new CreatableTopicConfig().setName("cleanup.policy").setValue(policy)));
    var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    request.topics().add(creatable);
    Optional<CreateTopicsResponseData> response =
        client.ask(self, ApiKeys.CREATE_TOPICS, 7, request, 2L * TIMEOUT_MS);
    if (response.isEmpty()) {
      return Optional.of("the request timed out");
    }
    var result = response.get().topics().iterator().next();
    return result.errorCode() == WireError.NONE.code()
            || result.errorCode() == WireError.TOPIC_ALREADY_EXISTS.code()
        ? Optional.empty()
        : Optional.of(WireError.of(result.errorCode()) + ": " + result.errorMessage());
  }
}
