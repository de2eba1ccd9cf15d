package io.dure.broker.topic;

import io.dure.broker.request.Access;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.MetadataLag;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TopicCatalog;
import io.dure.broker.request.TopicNames;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/**
 * Metadata (API key 3): the brokers, topics and partition leaders. Creates missing topics if the
 * client and the settings allow it.
 *
 * <p>The response is built from one image. If a topic has to be created first, the request waits,
 * without blocking a thread, until this node's image has its leaders, but at most {@value
 * #CREATION_WAIT_MS} ms. This saves the client a retry.
 *
 * <p>Topics that the client may not describe are left out or refused, whether or not they exist.
 *
 * <p>Only a node with current metadata reports a topic as unknown. Clients act upon that error at
 * once: librdkafka drops all records that it buffers for the topic. A node that has just started,
 * or is cut off from the majority, returns LEADER_NOT_AVAILABLE instead, upon which clients retry.
 */
public final class MetadataHandler implements Handler<MetadataRequestData, MetadataResponseData> {
  public static final int CREATION_WAIT_MS = 1_500;
  private static final short FIRST_VERSION_WITH_NULL_FOR_ALL = 1;
  private static final short FIRST_VERSION_WITH_TOPIC_IDS = 12;

  private final Cluster cluster;
  private final TopicCreation creation;
  private final BrokerSettings settings;

  public MetadataHandler(Cluster cluster, TopicCreation creation, BrokerSettings settings) {
    this.cluster = cluster;
    this.creation = creation;
    this.settings = settings;
  }

  @Override
  public void handle(
      MetadataRequestData request, RequestContext context, Reply<MetadataResponseData> reply) {
    Set<String> missing = toBeCreated(request, context);
    Set<String> forbidden = notToBeCreated(missing, context.access());
    missing.removeAll(forbidden);
    // A client takes a refusal for final, so the topic must not be one that has just been created.
    MetadataLag.await(
        cluster,
        context.loop(),
        image -> forbidden.stream().allMatch(name -> image.topic(name).isPresent()),
        () -> create(missing, context, () -> reply.send(answer(request, context, forbidden))));
  }

  private void create(Set<String> missing, RequestContext context, Runnable then) {
    if (missing.isEmpty()) {
      then.run();
    } else {
      creation.create(missing, cluster.nowMs() + CREATION_WAIT_MS, context, then);
    }
  }

  private Set<String> toBeCreated(MetadataRequestData request, RequestContext context) {
    Set<String> missing = new LinkedHashSet<>();
    if (!settings.autoCreateTopics()
        || !request.allowAutoTopicCreation()
        || wantsAll(request, context.version())) {
      return missing;
    }
    ClusterImage image = cluster.image();
    for (MetadataRequestTopic topic : request.topics()) {
      boolean byName = topic.name() != null && topic.topicId().equals(Uuid.ZERO_UUID);
      if (byName
          && TopicNames.valid(topic.name())
          && image.topic(topic.name()).isEmpty()
          && context.access().shows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
        missing.add(topic.name());
      }
    }
    return missing;
  }

  private static Set<String> notToBeCreated(Set<String> missing, Access access) {
    return missing.isEmpty() || access.showsOnCluster(AclOperation.CREATE)
        ? Set.of()
        : missing.stream()
            .filter(name -> !access.allows(AclOperation.CREATE, ResourceType.TOPIC, name))
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Version 0 asks for all topics with an empty list, later versions with none at all. */
  private static boolean wantsAll(MetadataRequestData request, short version) {
    return request.topics() == null
        || (version < FIRST_VERSION_WITH_NULL_FOR_ALL && request.topics().isEmpty());
  }

  /**
   * @param forbidden topics that the client may not create
   */
  private MetadataResponseData answer(
      MetadataRequestData request, RequestContext context, Set<String> forbidden) {
    boolean current =
        cluster.isCurrent(); // read before the image, so that the image is at least as new
    var words =
        new MetadataResponseBuilder(
            TopicCatalog.of(cluster), context, request.includeTopicAuthorizedOperations());
    MetadataResponseData response = words.cluster(request.includeClusterAuthorizedOperations());
    if (wantsAll(request, context.version())) {
      for (TopicImage topic : words.image().topics()) {
        if (context.access().shows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
          response.topics().add(words.topic(topic));
        }
      }
      return response;
    }
    for (MetadataRequestTopic topic : distinct(request)) {
      response.topics().add(answer(topic, words, current, forbidden));
    }
    return response;
  }

  /** The result for one topic. If {@code current}, a topic that the image lacks does not exist. */
  private static MetadataResponseTopic answer(
      MetadataRequestTopic topic,
      MetadataResponseBuilder words,
      boolean current,
      Set<String> forbidden) {
    boolean byId = !topic.topicId().equals(Uuid.ZERO_UUID);
    boolean supported = words.context().version() >= FIRST_VERSION_WITH_TOPIC_IDS;
    if (byId ? !supported : topic.name() == null) {
      return words.unknown(
          WireError.INVALID_REQUEST, Optional.ofNullable(topic.name()).orElse(""), topic.topicId());
    }
    return byId
        ? ofId(topic.topicId(), words, current)
        : ofName(topic.name(), words, current, forbidden.contains(topic.name()));
  }

  private static MetadataResponseTopic ofId(
      Uuid id, MetadataResponseBuilder words, boolean current) {
    Optional<TopicImage> topic = words.image().topic(Ids.topic(id));
    if (topic.isEmpty()) {
      return words.unknown(
          current ? WireError.UNKNOWN_TOPIC_ID : WireError.LEADER_NOT_AVAILABLE, null, id);
    }
    return words.mayDescribe(topic.get().name())
        ? words.topic(topic.get())
        : MetadataResponseBuilder.forbidden(null, id);
  }

  private static MetadataResponseTopic ofName(
      String name, MetadataResponseBuilder words, boolean current, boolean mayNotCreate) {
    if (!words.mayDescribe(name)) {
      return MetadataResponseBuilder.forbidden(name, Uuid.ZERO_UUID);
    }
    Optional<TopicImage> topic = words.image().topic(name);
    if (topic.isPresent()) {
      return words.topic(topic.get());
    }
    if (!TopicNames.valid(name)) {
      return words.unknown(WireError.INVALID_TOPIC_EXCEPTION, name, Uuid.ZERO_UUID);
    }
    if (!current) {
      return words.unknown(WireError.LEADER_NOT_AVAILABLE, name, Uuid.ZERO_UUID);
    }
    return mayNotCreate
        ? MetadataResponseBuilder.forbidden(name, Uuid.ZERO_UUID)
        : words.unknown(WireError.UNKNOWN_TOPIC_OR_PARTITION, name, Uuid.ZERO_UUID);
  }

  /** The requested topics without duplicates, as the response is keyed by topic. */
  private static List<MetadataRequestTopic> distinct(MetadataRequestData request) {
    return new ArrayList<>(new LinkedHashSet<>(request.topics()));
  }
}
