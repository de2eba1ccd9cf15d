package io.dure.broker.topic;

import io.dure.broker.request.Access;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TopicCatalog;
import io.dure.broker.request.TopicNames;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;

/**
 * DescribeTopicPartitions (API key 75): topics by name, in pages of partitions. A request without
 * topic names asks for all topics.
 *
 * <p>Only a node with current metadata reports a topic as unknown, as in {@link MetadataHandler}.
 *
 * <p>A page has at most {@value #MAX_PARTITIONS} partitions, or fewer if the client asks for fewer.
 * The cursor is the first partition that did not fit; it need not exist any more when the next page
 * is requested.
 */
public final class DescribeTopicPartitionsHandler
    implements Handler<DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData> {
  static final int MAX_PARTITIONS = 2_000;

  private final Cluster cluster;

  public DescribeTopicPartitionsHandler(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void handle(
      DescribeTopicPartitionsRequestData request,
      RequestContext context,
      Reply<DescribeTopicPartitionsResponseData> reply) {
    DescribeTopicPartitionsRequestData.Cursor cursor = request.cursor();
    if (cursor != null && !isGood(cursor, request)) {
      // The response has error codes only for topics, none for the whole request.
      DescribeTopicPartitionsResponseData nothing = new DescribeTopicPartitionsResponseData();
      request
          .topics()
          .forEach(topic -> nothing.topics().add(refused(topic.name(), WireError.INVALID_REQUEST)));
      reply.send(nothing);
      return;
    }
    boolean current =
        cluster.isCurrent(); // read before the image, so that the image is at least as new
    TopicCatalog catalog = TopicCatalog.of(cluster);
    String from = cursor == null ? "" : cursor.topicName();
    var page =
        new Page(
            Math.max(1, Math.min(MAX_PARTITIONS, request.responsePartitionLimit())),
            current,
            context.access());
    for (String name : names(request, catalog)) {
      if (name.compareTo(from) < 0) {
        continue;
      }
      int first = cursor != null && name.equals(from) ? cursor.partitionIndex() : 0;
      if (!page.add(catalog, name, first, !request.topics().isEmpty())) {
        break;
      }
    }
    reply.send(page.response);
  }

  /** True if the cursor is valid. In a request that names topics it must be at one of them. */
  private static boolean isGood(
      DescribeTopicPartitionsRequestData.Cursor cursor,
      DescribeTopicPartitionsRequestData request) {
    return cursor.partitionIndex() >= 0
        && (request.topics().isEmpty()
            || request.topics().stream().anyMatch(t -> t.name().equals(cursor.topicName())));
  }

  private static Collection<String> names(
      DescribeTopicPartitionsRequestData request, TopicCatalog catalog) {
    if (request.topics().isEmpty()) {
      return catalog.image().topics().stream().map(TopicImage::name).toList();
    }
    var names = new TreeSet<String>();
    request.topics().forEach(topic -> names.add(topic.name()));
    return names;
  }

  private static DescribeTopicPartitionsResponseTopic refused(String name, WireError error) {
    return new DescribeTopicPartitionsResponseTopic().setErrorCode(error.code()).setName(name);
  }

  /** A response under construction. */
  private static final class Page {
    private final DescribeTopicPartitionsResponseData response =
        new DescribeTopicPartitionsResponseData();
    private final WireError missing;
    private final Access access;
    private int left;

    /**
     * @param current whether a topic that the image lacks does not exist
     */
    private Page(int limit, boolean current, Access access) {
      this.left = limit;
      this.access = access;
      this.missing =
          current ? WireError.UNKNOWN_TOPIC_OR_PARTITION : WireError.LEADER_NOT_AVAILABLE;
    }

    /** Adds a topic. Returns false if the page is full; the cursor is then set. */
    private boolean add(TopicCatalog catalog, String name, int first, boolean namedByClient) {
      if (!isVisible(name, namedByClient)) {
        if (namedByClient) {
          response.topics().add(refused(name, WireError.TOPIC_AUTHORIZATION_FAILED));
        }
        return true;
      }
      if (left == 0) {
        response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(first));
        return false;
      }
      Optional<TopicImage> found = catalog.image().topic(name);
      if (found.isEmpty()) {
        if (namedByClient) {
          response
              .topics()
              .add(
                  refused(
                          name,
                          TopicNames.valid(name) ? missing : WireError.INVALID_TOPIC_EXCEPTION)
                      .setIsInternal(TopicNames.internal(name))
                      .setTopicAuthorizedOperations(access.operations(ResourceType.TOPIC, name)));
        }
        return true;
      }
      TopicImage topic = found.get();
      int count = topic.partitions().size();
      int end = (int) Math.min(count, (long) first + left);
      var into =
          new DescribeTopicPartitionsResponseTopic()
              .setName(name)
              .setTopicId(Ids.wire(topic.id()))
              .setIsInternal(topic.internal())
              .setTopicAuthorizedOperations(access.operations(ResourceType.TOPIC, name));
      for (int index = first; index < end; index++) {
        into.partitions().add(described(catalog, topic.partitions().get(index)));
      }
      response.topics().add(into);
      left -= Math.max(0, end - first);
      if (end < count) {
        response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(end));
        return false;
      }
      return true;
    }

    /** Denials are logged only for topics that the client has named. */
    private boolean isVisible(String topic, boolean namedByClient) {
      return namedByClient
          ? access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic)
          : access.shows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    }

    private static DescribeTopicPartitionsResponsePartition described(
        TopicCatalog catalog, PartitionImage partition) {
      Optional<Leadership> leader = catalog.leader(partition);
      return new DescribeTopicPartitionsResponsePartition()
          .setErrorCode(
              (leader.isPresent() ? WireError.NONE : WireError.LEADER_NOT_AVAILABLE).code())
          .setPartitionIndex(partition.id().index())
          .setLeaderId(leader.map(l -> l.leader().value()).orElse(-1))
          .setLeaderEpoch(leader.map(Leadership::epoch).orElse(partition.epoch()))
          .setReplicaNodes(catalog.replicas(partition))
          .setIsrNodes(catalog.inSync(partition))
          .setEligibleLeaderReplicas(List.of())
          .setLastKnownElr(List.of())
          .setOfflineReplicas(catalog.offline(partition));
    }
  }
}
