package io.dure.broker.group;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.streams.Status;
import io.dure.group.streams.Topology.InternalTopic;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Creates the internal topics of streams groups as if a member had sent CreateTopics, so that its
 * permissions and quota apply and the audit log names it. A heartbeat does not wait for the result;
 * a later one reports a failure. Thread-safe.
 */
public final class InternalTopicCreation {
  /** All members report the same missing topics, so an attempt suppresses others for this long. */
  private static final int RETRY_MS = 3_000;

  private static final int MAX_ATTEMPTS = 1_000;
  private static final int MAX_FAILURE_CHARS = 1_000;

  private record Attempt(long startedMs, Optional<String> failure) {}

  private final Cluster cluster;
  private final Handler<CreateTopicsRequestData, CreateTopicsResponseData> createTopics;

  /** The latest attempts by their first topic. */
  private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

  public InternalTopicCreation(
      Cluster cluster, Handler<CreateTopicsRequestData, CreateTopicsResponseData> createTopics) {
    this.cluster = cluster;
    this.createTopics = createTopics;
  }

  /** Starts to create the topics unless that was tried recently. Returns the known obstacle. */
  Optional<String> create(List<InternalTopic> topics, RequestContext context) {
    Access access = context.access();
    List<String> denied =
        access.allowsQuietlyOnCluster(AclOperation.CREATE)
            ? List.of()
            : topics.stream()
                .map(InternalTopic::name)
                .filter(it -> !access.allows(AclOperation.CREATE, ResourceType.TOPIC, it))
                .toList();
    if (!denied.isEmpty()) {
      return Optional.of("Unauthorized to CREATE on topics " + Status.summary(denied) + ".");
    }
    String key = topics.getFirst().name();
    if (tryStart(key)) {
      var request = new CreateTopicsRequestData().setTimeoutMs(RETRY_MS);
      topics.forEach(it -> request.topics().add(creatable(it)));
      createTopics.handle(
          request, context.withVersion(ApiKeys.CREATE_TOPICS.latestVersion()), new Result(key));
    }
    return failureOf(key);
  }

  private static CreatableTopic creatable(InternalTopic topic) {
    var creatable =
        new CreatableTopic()
            .setName(topic.name())
            .setNumPartitions(topic.partitions())
            .setReplicationFactor(
                topic.replicationFactor() == 0 ? (short) -1 : topic.replicationFactor());
    topic
        .configs()
        .forEach((name, value) ->
            creatable.configs().add(new CreatableTopicConfig().setName(name).setValue(value)));
    return creatable;
  }

  private boolean tryStart(String key) {
    if (attempts.size() > MAX_ATTEMPTS) {
      attempts.clear();
    }
    Attempt last = attempts.get(key);
    var next = new Attempt(cluster.nowMs(), failureOf(key));
    return last == null
        ? attempts.putIfAbsent(key, next) == null
        : next.startedMs() >= last.startedMs() + RETRY_MS && attempts.replace(key, last, next);
  }

  private Optional<String> failureOf(String key) {
    return Optional.ofNullable(attempts.get(key)).flatMap(Attempt::failure);
  }

  private void finish(String key, Optional<String> failure) {
    attempts.computeIfPresent(
        key,
        (_, it) ->
            new Attempt(
                it.startedMs(),
                failure.map(
                    text -> text.substring(0, Math.min(text.length(), MAX_FAILURE_CHARS)))));
  }

  private final class Result implements Reply<CreateTopicsResponseData> {
    private final String key;

    Result(String key) {
      this.key = key;
    }

    @Override
    public void send(CreateTopicsResponseData response) {
      finish(
          key,
          response.topics().stream()
              .filter(it ->
                  it.errorCode() != WireError.NONE.code()
                      && it.errorCode() != WireError.TOPIC_ALREADY_EXISTS.code())
              .findFirst()
              .map(it ->
                  "Creation failed: %s (%s)."
                      .formatted(
                          it.name(),
                          Objects.requireNonNullElse(
                              it.errorMessage(), WireError.of(it.errorCode()).name()))));
    }

    @Override
    public void completeWithoutResponse() {
      finish(key, Optional.empty());
    }

    @Override
    public void closeConnection(String reason) {
      finish(key, Optional.of(reason));
    }
  }
}
