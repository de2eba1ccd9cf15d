package io.dure.broker.topic;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TopicCatalog;
import io.dure.controller.state.TopicNames;
import io.dure.metadata.Access;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner;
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
 * DescribeTopicPartitions (API key 75): describes topics in name order, paginated by partition. A
 * request without topic names selects all topics.
 *
 * <p>As in {@link MetadataHandler}, a topic is reported as unknown only if this node's metadata is
 * current.
 *
 * <p>A page contains at most {@value #MAX_PARTITIONS} partitions, or fewer if the client sets a
 * lower limit. The cursor points to the first partition that did not fit, which may no longer exist
 * when the next page is requested.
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
    if (cursor != null && !isValid(cursor, request)) {
      // The response has only topic-level error codes.
      DescribeTopicPartitionsResponseData errorResponse = new DescribeTopicPartitionsResponseData();
      request
          .topics()
          .forEach(topic ->
              errorResponse.topics().add(rejected(topic.name(), WireError.INVALID_REQUEST)));
      reply.send(errorResponse);
      return;
    }
    boolean current = cluster.isCurrent(); // read first, so that the image is at least as recent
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

  /**
   * Returns true if the cursor is valid. If the request lists topics, the cursor must point to one
   * of them.
   */
  private static boolean isValid(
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

  private static DescribeTopicPartitionsResponseTopic rejected(String name, WireError error) {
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
     * @param current true if the image is current, so that a topic missing from it does not exist
     */
    private Page(int limit, boolean current, Access access) {
      this.left = limit;
      this.access = access;
      this.missing =
          current ? WireError.UNKNOWN_TOPIC_OR_PARTITION : WireError.LEADER_NOT_AVAILABLE;
    }

    /** Adds a topic. If the page is full, sets the cursor and returns false. */
    private boolean add(TopicCatalog catalog, String name, int first, boolean namedByClient) {
      if (!isVisible(name, namedByClient)) {
        if (namedByClient) {
          response.topics().add(rejected(name, WireError.TOPIC_AUTHORIZATION_FAILED));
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
                  rejected(
                          name,
                          TopicNames.isValid(name) ? missing : WireError.INVALID_TOPIC_EXCEPTION)
                      .setIsInternal(TopicOwner.isInternal(name))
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

    /** Authorizes a topic. Denials are logged only for topics that the client requested by name. */
    private boolean isVisible(String topic, boolean namedByClient) {
      return namedByClient
          ? access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic)
          : access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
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
