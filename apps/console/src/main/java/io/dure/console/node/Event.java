package io.dure.console.node;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A cluster event, derived from the committed metadata.
 *
 * @param id a sequence number starting at 1
 * @param atMs when this broker observed the event, in milliseconds since the epoch
 * @param facts the values for the placeholders in the event's text, which is defined in the pages
 */
public record Event(long id, long atMs, Kind kind, Map<String, String> facts) {
  public enum Kind {
    BROKER_JOINED,
    BROKER_AWAY,
    BROKER_BACK,
    BROKER_DRAINED,
    BROKER_DECOMMISSIONED,
    BROKER_IN_SERVICE,
    BROKER_REMOVED,
    CONTROLLER_MOVED,
    LEADER_DIED,
    LEADER_HOME,
    LEADER_MOVED,
    LEADER_MISSING,
    LEADER_FOUND,
    COPY_BEHIND,
    COPY_IN_STEP,
    MOVE_BEGUN,
    MOVE_DONE,
    TOPIC_CREATED,
    TOPIC_DELETED,
    TOPIC_RESTORED,
    TOPIC_SET
  }

  public Event {
    facts = Map.copyOf(facts);
  }

  /** Returns the names of the topics that the event mentions. */
  public List<String> topics() {
    String partitions = facts.getOrDefault("partitions", "");
    return Stream.concat(
            Stream.ofNullable(facts.get("topic")),
            Stream.of(partitions.split(", ", -1))
                .filter(each -> !each.isEmpty())
                .map(Event::topicOf))
        .distinct()
        .toList();
  }

  /** Returns the topic of a partition name such as orders-3. */
  private static String topicOf(String partition) {
    return partition.substring(0, Math.max(0, partition.lastIndexOf('-')));
  }
}
