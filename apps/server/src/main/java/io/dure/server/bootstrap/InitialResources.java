package io.dure.server.bootstrap;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.config.ConfigException;
import io.dure.config.InitialTopic;
import io.dure.config.NodeKeys;
import io.dure.server.config.Config;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the topics and users specified in the settings, on a separate thread. Failures are
 * retried for ten minutes, because the brokers that a topic needs may not have registered yet.
 */
public final class InitialResources {
  private static final Logger log = LoggerFactory.getLogger(InitialResources.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_RETRIES = 600;

  private final List<InitialTopic> topics;
  private final Map<String, String> users;

  public InitialResources(Config config) throws ConfigException {
    topics =
        config.isGiven(NodeKeys.CREATE_TOPICS) ? config.get(NodeKeys.CREATE_TOPICS) : List.of();
    users = InitialUsers.read(config);
  }

  /**
   * Starts creating the missing topics and users.
   *
   * @param afterFirstAttempt called once, on any thread
   */
  public void create(NodeClient client, NodeId self, Runnable afterFirstAttempt) {
    var pending = new LinkedHashMap<String, Supplier<Optional<String>>>();
    users.forEach((user, password) ->
        pending.put("user " + user, () -> InitialUsers.create(client, self, user, password)));
    topics.forEach(topic ->
        pending.put("topic " + topic.name(), () -> InitialTopics.create(client, self, topic)));
    if (pending.isEmpty()) {
      afterFirstAttempt.run();
    } else {
      Thread.ofVirtual().name("initial-resources").start(() -> run(pending, afterFirstAttempt));
    }
  }

  private static void run(
      Map<String, Supplier<Optional<String>>> pending, Runnable afterFirstAttempt) {
    Map<String, String> failures = attempt(pending);
    failures.forEach((name, reason) -> log.warn("cannot create {} yet: {}", name, reason));
    afterFirstAttempt.run();
    try {
      for (int i = 0; i < MAX_RETRIES && !pending.isEmpty(); i++) {
        Thread.sleep(RETRY_INTERVAL);
        failures = attempt(pending);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    failures.forEach((name, reason) -> log.error("failed to create {}: {}", name, reason));
  }

  /**
   * Attempts each pending task, removes those that succeed, and returns the errors of the others.
   */
  private static Map<String, String> attempt(Map<String, Supplier<Optional<String>>> pending) {
    var failures = new TreeMap<String, String>();
    pending.forEach((name, task) -> task.get().ifPresent(reason -> failures.put(name, reason)));
    pending.keySet().retainAll(failures.keySet());
    return failures;
  }
}
