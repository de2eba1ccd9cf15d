package io.dure.registry;

import io.dure.broker.BrokerServices;
import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.topic.CreateTopicsApi;
import io.dure.config.TopicKeys;
import io.dure.metadata.RegistryTopic;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;

/** Creates the registry's topic, with one request for all waiting clients. Thread-safe. */
final class TopicCreator {
  /** How long a rejection is reported before the next attempt. */
  private static final long PAUSE_MS = 1_000;

  private static final List<WireError> TRANSIENT =
      List.of(
          WireError.NONE,
          WireError.TOPIC_ALREADY_EXISTS,
          WireError.REQUEST_TIMED_OUT,
          WireError.NOT_CONTROLLER);

  /** The size limit allows another registry or a copying tool to write the largest record. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          TopicKeys.REGISTRY.key(),
          "true",
          TopicKeys.CLEANUP_POLICY.key(),
          "compact",
          TopicKeys.MAX_MESSAGE_BYTES.key(),
          Integer.toString(3 << 20),
          TopicKeys.SEGMENT_BYTES.key(),
          Integer.toString(16 << 20));

  private final BrokerServices broker;
  private final AtomicBoolean isBusy = new AtomicBoolean();
  private volatile Optional<String> rejection = Optional.empty();

  TopicCreator(BrokerServices broker) {
    this.broker = broker;
  }

  /** Starts an attempt unless one is running. Returns the reason if one has just been rejected. */
  Optional<String> create() {
    if (isBusy.compareAndSet(false, true)) {
      broker.home().execute(this::send);
    }
    return rejection;
  }

  private void send() {
    var topic =
        new CreatableTopic()
            .setName(RegistryTopic.NAME)
            .setNumPartitions(1)
            .setReplicationFactor((short) -1);
    SETTINGS.keySet().stream()
        .sorted()
        .forEach(it ->
            topic.configs().add(new CreatableTopicConfig().setName(it).setValue(SETTINGS.get(it))));
    var request = new CreateTopicsRequestData();
    request.topics().add(topic);
    new ControllerForwarder(broker.cluster())
        .forward(
            new CreateTopicsApi(broker.rng()),
            request,
            ApiKeys.CREATE_TOPICS.latestVersion(),
            "",
            broker.home(),
            response -> onResult(response.topics().iterator().next()));
  }

  private void onResult(CreatableTopicResult result) {
    if (!TRANSIENT.contains(WireError.of(result.errorCode()))) {
      rejection = Optional.of("The topic _schemas cannot be created: " + result.errorMessage());
    }
    broker
        .home()
        .schedule(
            PAUSE_MS,
            () -> {
              rejection = Optional.empty();
              isBusy.set(false);
            });
  }
}
