package io.dure.sim.mirror;

import io.dure.sim.SimRng;
import io.dure.sim.mirror.SourcePermissions.Permission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/**
 * The share groups of the source and their workers. Each topic has one, which shares the
 * coordinator and the permissions of the topic's consumer group.
 */
final class SourceQueues {
  static final long UNSET = -1;

  private static final String SUFFIX = "-queue";
  private static final String RESET = "share.auto.offset.reset";

  /**
   * The stored state of a share-partition.
   *
   * @param start {@link #UNSET} until a worker has acknowledged a record
   * @param completed the number of completed records after the start
   */
  record State(long start, long completed) {}

  /** One share group. */
  final class Queue {
    final String id;
    final String topic;
    final boolean startsAtEnd = rng.below(2) == 0;
    final Timeline<Boolean> active = new Timeline<>(source.scheduler, false);
    final Timeline<Map<String, String>> settings;
    private final Map<SourceLog, Timeline<Optional<State>>> states = new HashMap<>();

    /** The starts that leaders have chosen for the current members, and have not stored. */
    private final Map<SourceLog, Long> chosen = new HashMap<>();

    private Queue(String topic) {
      this.id = SourceApplications.groupOf(topic) + SUFFIX;
      this.topic = topic;
      this.settings = new Timeline<>(source.scheduler, anySettings());
    }

    /** The state is empty until the group has been assigned the partition. */
    Timeline<Optional<State>> of(SourceLog log) {
      return states.computeIfAbsent(log, _ -> new Timeline<>(source.scheduler, Optional.empty()));
    }

    private Map<String, String> anySettings() {
      Map<String, String> values = new TreeMap<>();
      if (!startsAtEnd) {
        values.put(RESET, "earliest");
      }
      if (rng.below(2) == 0) {
        values.put("share.isolation.level", "read_committed");
      }
      if (rng.below(2) == 0) {
        values.put("share.delivery.count.limit", Long.toString(rng.between(2, 9)));
      }
      return values;
    }

    private void act(SourceTopic original) {
      SourceLog log = rng.pick(original.logs);
      if (!source.isPublished(log)) {
        return;
      }
      if (rng.below(20) == 0 && original.inUse) {
        settings.set(anySettings());
      } else if (active.current() && (!original.inUse || rng.below(10) == 0)) {
        leave();
      } else if (original.inUse && !active.current() && rng.below(3) == 0) {
        set(log, new State(rng.between(log.start(), log.end()), 0)); // an operator's reset
      } else if (original.inUse) {
        work(log);
      } else if (rng.below(4) == 0) {
        // The operator removes the completed records, which block the promotion, by a reset.
        of(log)
            .current()
            .filter(it -> it.completed() > 0)
            .ifPresent(it -> set(log, new State(it.start(), 0)));
      }
    }

    private void work(SourceLog log) {
      if (!active.current()) {
        active.set(true);
      }
      long stored = of(log).current().map(State::start).orElse(UNSET);
      long from =
          stored != UNSET
              ? stored
              : chosen.computeIfAbsent(log, _ -> startsAtEnd ? log.end() : log.start());
      if (stored == UNSET && rng.below(8) > 0) {
        set(log, new State(UNSET, 0));
      } else if (from < log.end()) {
        long start = rng.between(Math.max(from, log.end() - 10), log.end());
        set(log, new State(start, rng.below(3) == 0 ? Math.max(0, log.end() - start - 1) : 0));
      }
    }

    private void leave() {
      source.log(() -> "the workers of %s leave".formatted(id));
      active.set(false);
      chosen.clear();
    }

    private void set(SourceLog log, State state) {
      source.log(() -> "%s: %s has %s".formatted(log, id, state));
      of(log).set(Optional.of(state));
    }
  }

  final SortedMap<String, Queue> queues = new TreeMap<>();
  private final SourceCluster source;
  private final SimRng rng;

  SourceQueues(SourceCluster source, SimRng rng) {
    this.source = source;
    this.rng = rng;
  }

  /** Returns the consumer group with the same coordinator; for such a group, the group itself. */
  static String hostOf(String group) {
    return group.endsWith(SUFFIX) ? group.substring(0, group.length() - SUFFIX.length()) : group;
  }

  void begin() {
    if (source.profile.release() == MirrorProfile.Release.KAFKA_4) {
      SourceTopic topic = rng.pick(List.copyOf(source.topics.values()));
      queues
          .computeIfAbsent(
              SourceApplications.groupOf(topic.name) + SUFFIX, _ -> new Queue(topic.name))
          .act(topic);
      source.scheduler.afterMs(rng.between(1, 40), this::begin);
    }
  }

  /** Stops the workers of a topic's queue, and deletes its state. */
  void delete(SourceTopic topic) {
    Queue queue = queues.get(SourceApplications.groupOf(topic.name) + SUFFIX);
    if (queue != null) {
      queue.leave();
      source.log(() -> "deletes the state of " + queue.id);
      topic.logs.forEach(log -> queue.of(log).set(Optional.empty()));
    }
  }

  /** Adds the share groups to a broker's list of consumer groups. */
  ListGroupsResponseData addTo(ListGroupsResponseData response) {
    for (Queue queue : queues.values()) {
      if (isCoordinated(queue, response)) {
        response
            .groups()
            .add(
                new ListedGroup()
                    .setGroupId(queue.id)
                    .setProtocolType("share")
                    .setGroupType("Share")
                    .setGroupState(queue.active.current() ? "Stable" : "Empty"));
      }
    }
    return response;
  }

  private static boolean isCoordinated(Queue queue, ListGroupsResponseData listed) {
    return listed.groups().stream().anyMatch(it -> it.groupId().equals(hostOf(queue.id)));
  }

  private boolean isDenied(String group) {
    return source.permissions.denies(Permission.DESCRIBE_GROUP, hostOf(group));
  }

  void describeSettings(DescribeConfigsResult result) {
    if (isDenied(result.resourceName())) {
      result.setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code());
      return;
    }
    Map<String, String> overrides = queues.get(result.resourceName()).settings.current();
    Map<String, String> all =
        new TreeMap<>(Map.of(RESET, "latest", "streams.num.standby.replicas", "0"));
    all.putAll(overrides);
    all.forEach((name, value) -> {
      ConfigSource from =
          overrides.containsKey(name) ? ConfigSource.GROUP_CONFIG : ConfigSource.DEFAULT_CONFIG;
      result
          .configs()
          .add(
              new DescribeConfigsResourceResult()
                  .setName(name)
                  .setValue(value)
                  .setConfigSource(from.id()));
    });
  }

  /**
   * @param listed the consumer groups that the broker coordinates
   */
  DescribeShareGroupOffsetsResponseData describeOffsets(
      DescribeShareGroupOffsetsRequestData request, ListGroupsResponseData listed) {
    var response = new DescribeShareGroupOffsetsResponseData();
    for (var asked : request.groups()) {
      Queue queue = queues.get(asked.groupId());
      var group = new DescribeShareGroupOffsetsResponseGroup().setGroupId(queue.id);
      response.groups().add(group);
      if (isDenied(queue.id)) {
        group.setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code());
      } else if (!isCoordinated(queue, listed)) {
        group.setErrorCode(Errors.NOT_COORDINATOR.code());
      } else if (!source.permissions.denies(Permission.DESCRIBE_TOPIC, queue.topic)) {
        group.topics().add(offsetsOf(queue));
      }
    }
    return response;
  }

  private DescribeShareGroupOffsetsResponseTopic offsetsOf(Queue queue) {
    SourceTopic original = source.topics.get(queue.topic);
    var topic =
        new DescribeShareGroupOffsetsResponseTopic()
            .setTopicName(queue.topic)
            .setTopicId(original.id);
    for (SourceLog log : original.logs) {
      queue
          .of(log)
          .current()
          .ifPresent(it ->
              topic
                  .partitions()
                  .add(
                      new DescribeShareGroupOffsetsResponsePartition()
                          .setPartitionIndex(original.logs.indexOf(log))
                          .setStartOffset(it.start())
                          .setLag(
                              it.start() == UNSET ? -1 : log.end() - it.start() - it.completed())));
    }
    return topic;
  }
}
