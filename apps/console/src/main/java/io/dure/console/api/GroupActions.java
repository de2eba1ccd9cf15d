package io.dure.console.api;

import io.dure.admin.OffsetReset;
import io.dure.admin.OffsetUndo;
import io.dure.console.api.Omissions.Reason;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.GroupLag;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.NodeView;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.JsonWriter;
import io.dure.text.JsonWriter.Inline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Resets the offsets of a group, reverts a reset, and deletes a group. The coordinator authorizes
 * each topic and request separately, so a change that has several parts checks their permissions
 * first.
 */
record GroupActions(NodeView nodeView, ClusterReader reader, GroupLag lag, VisibleGroups groups) {
  private static final int MAX_PREVIEW_ROWS = 100;

  /** The prefix of the parameters that revert a reset. The topic name follows. */
  private static final String UNDO_PREFIX = "offsets.";

  /** The partition, its offset before the reset if it had one, and its offset after the reset. */
  private static final Pattern UNDO_ENTRY = Pattern.compile("(\\d{1,9}):(\\d{1,18})?:(\\d{1,18})");

  private record Row(
      @Inline TopicPartition partition,
      Optional<Long> offset,
      Optional<Long> previous,
      Optional<Long> distance,
      Optional<Long> uncounted) {
    Row(OffsetReset<TopicPartition> it) {
      this(
          it.partition(),
          it.offset(),
          it.previous(),
          it.distance(),
          Optional.of(it.uncounted()).filter(n -> n > 0));
    }
  }

  /** Returns the old and new offsets of a reset without committing them. */
  Response preview(Query query) {
    Group group = groups.consumerGroup(query);
    JsonWriter json = summary(plan(group, query));
    return Response.json(json.put("members", lag.reader().members(group).size()).end().toString());
  }

  /** Resets offsets. The response contains the parameters that revert the reset. */
  Response reset(Query query, ClusterClient client) {
    query.requireOnly("group", "topic", "partition", "to", "confirm");
    Group group = groups.consumerGroup(query);
    List<OffsetReset<TopicPartition>> resets = plan(group, query);
    Map<TopicPartition, Long> offsets = new HashMap<>();
    Map<String, StringJoiner> undo = new TreeMap<>();
    for (OffsetReset<TopicPartition> reset : resets) {
      TopicPartition partition = reset.partition();
      long offset = reset.offset().orElseThrow();
      offsets.put(partition, offset);
      String previous = reset.previous().map(String::valueOf).orElse("");
      undo.computeIfAbsent(UNDO_PREFIX + partition.topic(), _ -> new StringJoiner(","))
          .add(partition.partition() + ":" + previous + ":" + offset);
    }
    requireRead(group, offsets.keySet());
    change(group, () -> new GroupChanges(client, group).commit(offsets));
    return Response.json(summary(resets).put("undo", undo).end().toString());
  }

  private List<OffsetReset<TopicPartition>> plan(Group group, Query query) {
    Map<TopicPartition, Long> committed = committed(group);
    List<TopicPartition> partitions =
        query.value("topic").isPresent() || query.value("partition").isPresent()
            ? OffsetChange.selected(TopicApi.topic(nodeView, query), query)
            : committed.keySet().stream()
                .map(TopicPartition::topic)
                .distinct()
                .sorted()
                .flatMap(name -> nodeView.image().topic(name).stream())
                .flatMap(topic -> TopicStatistics.partitions(topic).stream())
                .toList();
    if (partitions.isEmpty()) {
      throw new Query.InvalidQueryException(
          "group " + group.id() + " has no committed offsets; specify a topic");
    }
    List<OffsetReset<TopicPartition>> resets = new ArrayList<>();
    for (var to : OffsetChange.resolve(reader, partitions, query)) {
      OffsetChange.requireInRange(to);
      resets.add(OffsetReset.to(to, Optional.ofNullable(committed.get(to.partition()))));
    }
    return resets;
  }

  /** Opens the JSON object of a reset. The caller must close it. */
  private static JsonWriter summary(List<OffsetReset<TopicPartition>> resets) {
    long uncounted = resets.stream().mapToLong(OffsetReset::uncounted).sum();
    return new JsonWriter()
        .begin()
        .put("total", resets.size())
        .put("uncounted", uncounted)
        .put("partial", new Omissions().mark(uncounted > 0, Reason.UNMEASURED, "skipped").partial())
        .put("skipped", resets.stream().mapToLong(it -> it.skipped().orElse(0L)).sum())
        .put("repeated", resets.stream().mapToLong(it -> it.repeated().orElse(0L)).sum())
        .put("partitions", resets.stream().limit(MAX_PREVIEW_ROWS).map(Row::new).toList());
  }

  /** Reverts a reset, unless the group has committed other offsets since. */
  Response undo(Query query, ClusterClient client) {
    Group group = groups.consumerGroup(query);
    Map<TopicPartition, Long> expected = new HashMap<>();
    Map<TopicPartition, Optional<Long>> previous = new HashMap<>();
    for (var parameter : query.values().entrySet()) {
      if (parameter.getKey().startsWith(UNDO_PREFIX)) {
        String topic = parameter.getKey().substring(UNDO_PREFIX.length());
        for (String text : parameter.getValue().split(",", -1)) {
          Matcher entry = UNDO_ENTRY.matcher(text);
          if (!entry.matches()) {
            throw invalidUndo();
          }
          var partition = new TopicPartition(topic, Integer.parseInt(entry.group(1)));
          expected.put(partition, Long.parseLong(entry.group(3)));
          previous.put(partition, Optional.ofNullable(entry.group(2)).map(Long::valueOf));
        }
      }
    }
    if (expected.isEmpty()) {
      throw invalidUndo();
    }
    requireRead(group, expected.keySet());
    var undo = OffsetUndo.of(previous, expected.keySet());
    if (!committed(group).entrySet().containsAll(expected.entrySet())) {
      throw new ClusterClient.Rejected(
          "the offsets of group %s have changed since the reset; reset them again instead"
              .formatted(group.id()));
    }
    change(
        group,
        () -> {
          if (!undo.removed().isEmpty()) {
            new GroupChanges(client, group).deleteOffsets(List.copyOf(undo.removed()));
          }
          if (!undo.restored().isEmpty()) {
            new GroupChanges(client, group).commit(undo.restored());
          }
        });
    return Response.of(Map.of("group", group.id()));
  }

  private static Query.InvalidQueryException invalidUndo() {
    return new Query.InvalidQueryException(
        "the request must contain the parameters in the undo field of the response to the reset");
  }

  /** Deletes a group. {@code confirm} must equal the group ID. */
  Response delete(Query query, ClusterClient client) {
    Group group = groups.consumerGroup(query);
    query.confirm(group.id(), "group ID");
    change(group, () -> new GroupChanges(client, group).delete());
    return Response.of(Map.of("group", group.id()));
  }

  private void change(Group group, Runnable request) {
    // The coordinator also checks this, but its error for a commit does not name the cause.
    if (!lag.reader().members(group).isEmpty()) {
      throw new ClusterClient.Rejected(
          "group " + group.id() + " has active members; stop its consumers first");
    }
    try {
      request.run();
    } finally {
      lag.invalidate(group);
    }
  }

  private void requireRead(Group group, Collection<TopicPartition> partitions) {
    groups.permissions().require(AclOperation.READ, ResourceType.GROUP, group.id());
    partitions.stream()
        .map(TopicPartition::topic)
        .distinct()
        .forEach(
            topic -> groups.permissions().require(AclOperation.READ, ResourceType.TOPIC, topic));
  }

  private Map<TopicPartition, Long> committed(Group group) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (Committed each : lag.reader().committed(group)) {
      offsets.put(each.topicPartition(), each.offset());
    }
    return offsets;
  }
}
