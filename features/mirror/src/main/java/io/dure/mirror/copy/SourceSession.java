package io.dure.mirror.copy;

import io.dure.base.TopicId;
import io.dure.broker.request.Ids;
import io.dure.mirror.source.FetchQuery;
import io.dure.mirror.source.FetchQuery.Position;
import io.dure.mirror.source.SourcePartition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * The client side of an incremental fetch session (KIP-227), with which the cost of a fetch depends
 * only on the partitions that have changed. Without a session, each request lists all partitions.
 */
final class SourceSession {
  /** The positions that the source knows, or will know after the next request. */
  private final Map<SourcePartition, Position> positions = new LinkedHashMap<>();

  private final Map<SourcePartition, Position> changed = new LinkedHashMap<>();
  private final Map<SourcePartition, TopicId> forgotten = new LinkedHashMap<>();
  private final Map<TopicId, String> names = new HashMap<>();
  private int withoutTopicId;
  private int id;
  private int epoch;

  boolean isEmpty() {
    return positions.isEmpty();
  }

  Optional<Position> position(SourcePartition partition) {
    return Optional.ofNullable(positions.get(partition));
  }

  /** Sets or removes a partition for the next request. No request may be in flight. */
  void set(SourcePartition partition, Optional<Position> next) {
    Optional<Position> previous = position(partition);
    if (previous.equals(next)) {
      return;
    }
    int before = withoutTopicId;
    withoutTopicId += countWithoutId(next) - countWithoutId(previous);
    // The source would omit the unchanged state of a partition that it has not forgotten yet.
    boolean replaced =
        next.isPresent()
            && (forgotten.containsKey(partition)
                || previous.filter(it -> !it.topicId().equals(next.get().topicId())).isPresent());
    if (replaced || (before == 0) != (withoutTopicId == 0)) {
      restart();
    }
    // A partition that has advanced moves to the end, so that the others are served first.
    positions.remove(partition);
    changed.remove(partition);
    if (next.isPresent()) {
      positions.put(partition, next.get());
      changed.put(partition, next.get());
      names.put(next.get().topicId(), partition.topic());
      forgotten.remove(partition);
    } else {
      forgotten.put(partition, previous.orElseThrow().topicId());
    }
  }

  private static int countWithoutId(Optional<Position> position) {
    return position.filter(it -> it.topicId().equals(TopicId.ZERO)).isPresent() ? 1 : 0;
  }

  /** Makes the next request list all partitions, and replace the session on the source. */
  void restart() {
    epoch = 0;
  }

  int maxVersion() {
    return FetchQuery.maxVersion(withoutTopicId == 0);
  }

  /** Returns the next request, which is valid in every version from 12. */
  FetchRequestData request(int maxBytes, int maxWaitMs) {
    var request =
        new FetchRequestData()
            .setMaxBytes(maxBytes)
            .setMinBytes(1)
            .setMaxWaitMs(maxWaitMs)
            .setSessionId(id)
            .setSessionEpoch(epoch);
    if (epoch == 0) {
      names.clear();
      positions.forEach((partition, at) -> names.put(at.topicId(), partition.topic()));
    } else {
      forgotten.forEach((partition, topicId) ->
          request
              .forgottenTopicsData()
              .add(
                  new FetchRequestData.ForgottenTopic()
                      .setTopic(partition.topic())
                      .setTopicId(Ids.wire(topicId))
                      .setPartitions(List.of(partition.index()))));
    }
    (epoch == 0 ? positions : changed)
        .forEach((partition, at) -> FetchQuery.add(request, partition, at));
    changed.clear();
    forgotten.clear();
    return request;
  }

  void onResponse(int sessionId) {
    id = sessionId;
    epoch = sessionId == 0 ? 0 : Math.max(1, epoch + 1);
  }

  /** Returns the name of a topic in a response. */
  String nameOf(FetchResponseData.FetchableTopicResponse topic, int version) {
    return FetchQuery.nameOf(topic, version, names);
  }
}
