package io.dure.broker.topic;

import io.dure.base.Rng;
import io.dure.broker.audit.AuditTrail;
import io.dure.broker.audit.Entries;
import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicOwner;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.team.ViolationLog;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Automatically creates missing topics that a client requests, and internal topics on first use.
 * Callers check the image afterward, because another node may have created the topic concurrently.
 */
public final class TopicCreation {
  private static final int MAX_WAIT_MS = 10_000;

  private final Cluster cluster;
  private final BrokerSettings settings;
  private final ControllerForwarder forwarder;
  private final CreateTopicsApi api;
  private final AuditTrail audit;
  private final ViolationLog violationLog = new ViolationLog();

  public TopicCreation(Cluster cluster, BrokerSettings settings, Rng rng, AuditTrail audit) {
    this.audit = audit;
    this.cluster = cluster;
    this.settings = settings;
    this.forwarder = new ControllerForwarder(cluster);
    this.api = new CreateTopicsApi(rng);
  }

  /**
   * Creates as many of the topics as the client's quota allows, and then runs {@code then} exactly
   * once on the context's event loop. It runs when this node's image contains leaders for all
   * topics that the controller reported as existing, or at {@code deadlineMs} (monotonic).
   */
  public void create(
      Collection<String> names, long deadlineMs, RequestContext context, Runnable then) {
    create(names, deadlineMs, context, new HashSet<>(), then);
  }

  /**
   * @param violations receives the topics of teams that the controller has rejected by policy
   */
  void create(
      Collection<String> names,
      long deadlineMs,
      RequestContext context,
      Set<String> violations,
      Runnable then) {
    var request = new CreateTopicsRequestData().setTimeoutMs(MAX_WAIT_MS);
    names.stream()
        .filter(name -> TopicOwner.isInternal(name) || context.allowance().tryCountPartitions(1))
        .forEach(name -> request.topics().add(creatable(name)));
    if (request.topics().isEmpty()) {
      then.run();
      return;
    }
    var once = new Once(then);
    context.loop().schedule(Math.max(0, deadlineMs - cluster.nowMs()), once::run);
    forwarder.forward(
        api,
        request,
        ApiKeys.CREATE_TOPICS.latestVersion(),
        context,
        response -> {
          response.topics().stream()
              .filter(topic -> topic.numPartitions() > 1 && !TopicOwner.isInternal(topic.name()))
              .forEach(topic -> context.allowance().countPartitions(topic.numPartitions() - 1));
          response.topics().stream()
              .filter(it -> it.errorCode() == WireError.POLICY_VIOLATION.code())
              .filter(it -> cluster.image().teams().ofTopic(it.name()).isPresent())
              .forEach(it -> {
                violations.add(it.name());
                violationLog.onRejected(it.name(), it.errorMessage(), cluster.nowMs());
              });
          var entries = new Entries();
          response.topics().stream()
              .filter(topic -> !TopicOwner.isInternal(topic.name()))
              .forEach(
                  it -> entries.add(it.errorCode(), "created topic %s automatically", it.name()));
          Runnable next = () -> awaitTopics(names, existing(response), deadlineMs, context, once);
          audit.writeThen(context.actor(), entries, () -> context.loop().run(next));
        });
  }

  /** Attempts to create the offsets topic for the broker itself, unless it exists. */
  public static void createOffsetsTopic(
      Cluster cluster, BrokerSettings settings, Rng rng, Loop caller, Runnable done) {
    if (cluster.image().topic(InternalTopics.OFFSETS).isPresent()) {
      done.run();
      return;
    }
    var request = new CreateTopicsRequestData().setTimeoutMs(MAX_WAIT_MS);
    request.topics().add(InternalTopics.creatable(InternalTopics.OFFSETS, settings));
    new ControllerForwarder(cluster)
        .forward(
            new CreateTopicsApi(rng),
            request,
            ApiKeys.CREATE_TOPICS.latestVersion(),
            "",
            caller,
            _ -> done.run());
  }

  /**
   * Returns the topics that were created, either by this request or concurrently by another node.
   */
  private static Set<String> existing(CreateTopicsResponseData response) {
    return response.topics().stream()
        .filter(topic ->
            topic.errorCode() == WireError.NONE.code()
                || topic.errorCode() == WireError.TOPIC_ALREADY_EXISTS.code())
        .map(CreatableTopicResult::name)
        .collect(Collectors.toSet());
  }

  /**
   * Waits until all topics have leaders. A topic is skipped if the controller did not report it as
   * existing and it is also missing from this node's image, which may lag.
   */
  private void awaitTopics(
      Collection<String> names,
      Set<String> existing,
      long deadlineMs,
      RequestContext context,
      Once once) {
    ClusterImage image = cluster.image();
    boolean done =
        names.stream()
            .allMatch(name ->
                CreateTopicsApi.hasLeaders(image.topic(name))
                    || (image.topic(name).isEmpty() && !existing.contains(name)));
    if (done || once.ran || cluster.nowMs() >= deadlineMs) {
      once.run();
    } else {
      context.loop().schedule(5, () -> awaitTopics(names, existing, deadlineMs, context, once));
    }
  }

  private CreatableTopic creatable(String name) {
    return TopicOwner.isInternal(name)
        ? InternalTopics.creatable(name, settings)
        : new CreatableTopic()
            .setName(name)
            .setNumPartitions(settings.autoCreatePartitions().orElse(-1))
            .setReplicationFactor((short) -1);
  }

  /** Runs a task only once. Confined to one event loop. */
  private static final class Once {
    private final Runnable task;
    private boolean ran;

    private Once(Runnable task) {
      this.task = task;
    }

    private void run() {
      if (!ran) {
        ran = true;
        task.run();
      }
    }
  }
}
