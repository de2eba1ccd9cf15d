package io.dure.server.bootstrap;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.config.InitialTopic;
import io.dure.wire.WireError;
import java.util.Optional;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Creates the topics that are configured to exist at startup. */
final class InitialTopics {
  private static final int TIMEOUT_MS = 5_000;

  private InitialTopics() {}

  /** Creates the topic unless it exists, and returns the error if that fails. Blocks. */
  static Optional<String> create(NodeClient client, NodeId self, InitialTopic topic) {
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
        client.send(self, ApiKeys.CREATE_TOPICS, 7, request, 2L * TIMEOUT_MS);
    if (response.isEmpty()) {
      return Optional.of("the request timed out");
    }
    var result = response.get().topics().iterator().next();
    return result.errorCode() == WireError.NONE.code()
            || result.errorCode() == WireError.TOPIC_ALREADY_EXISTS.code()
        ? Optional.empty()
        : Optional.of(WireError.of(result.errorCode()).describe(result.errorMessage()));
  }
}
