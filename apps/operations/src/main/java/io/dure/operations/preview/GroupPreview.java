package io.dure.operations.preview;

import static io.dure.doctor.ConsequenceCode.ENDS_DEAD_LETTERS;
import static io.dure.doctor.ConsequenceCode.FORGETS_DEAD;
import static io.dure.doctor.ConsequenceCode.FORGETS_OFFSETS;
import static io.dure.doctor.ConsequenceCode.FORGETS_OTHERS;
import static io.dure.doctor.ConsequenceCode.FORGETS_UNFINISHED;
import static io.dure.doctor.ConsequenceCode.GROUP_ACTIVE;
import static io.dure.doctor.ConsequenceCode.NO_SUCH_GROUP;

import io.dure.admin.QueueTotals;
import io.dure.config.ShareGroupKeys;
import io.dure.doctor.ConsequenceCode;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Group;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.QueueReport;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Previews the changes of groups and queues. */
record GroupPreview(Scenario scenario, Usage usage) {
  private static final int MAX_NAMED_TOPICS = 10;

  void configure(int change, ProposedChange.ConfigureGroup configuration) {
    String group = configuration.group();
    scenario.require(change, Item.onGroup(AclOperation.ALTER_CONFIGS, group));
    if (scenario.reveals(change, Item.onGroup(AclOperation.DESCRIBE_CONFIGS, group))
        && hasDeadLetters(scenario.before, group)
        && !hasDeadLetters(scenario.configured, group)) {
      scenario.add(change, ENDS_DEAD_LETTERS, "group", group);
    }
  }

  private static boolean hasDeadLetters(ClusterImage image, String group) {
    return !ShareGroupKeys.DEAD_LETTER_TOPIC
        .get(image.configs().of(ConfigResource.group(group)))
        .isBlank();
  }

  void delete(int change, ProposedChange.DeleteGroup deletion) {
    String id = deletion.group();
    scenario.require(change, Item.onGroup(AclOperation.DELETE, id));
    if (!scenario.reveals(change, Item.onGroup(AclOperation.DESCRIBE, id))) {
      return;
    }
    Optional<Group> group = usage.group(id);
    if (group.isEmpty() && usage.listing().isComplete()) {
      scenario.add(change, NO_SUCH_GROUP, "group", id);
      return;
    }
    if (group.filter(it -> !it.isEmpty()).isPresent()) {
      scenario.add(change, GROUP_ACTIVE, "group", id);
    }
    group
        .flatMap(it -> it.isShare() ? lossesOfQueue(id) : lossesOfConsumers(it))
        .ifPresentOrElse(
            it -> report(change, deletion, it),
            () -> scenario.unknown(change, "a coordinator or leader did not respond"));
  }

  /** A loss in one topic. */
  private record Loss(ConsequenceCode code, long records) {}

  private Optional<Map<String, List<Loss>>> lossesOfConsumers(Group group) {
    return usage
        .committed(group)
        .map(all ->
            all.stream()
                .map(Committed::topic)
                .distinct()
                .collect(Collectors.toMap(it -> it, _ -> List.of(new Loss(FORGETS_OFFSETS, 0)))));
  }

  private Optional<Map<String, List<Loss>>> lossesOfQueue(String queue) {
    return usage
        .queue(queue)
        .map(QueueReport::partitions)
        .filter(it -> QueueTotals.of(it).unmeasured() == 0)
        .map(all ->
            all.stream()
                .collect(
                    Collectors.groupingBy(
                        QueueReport.Partition::topic,
                        Collectors.collectingAndThen(
                            Collectors.toList(), it -> losses(QueueTotals.of(it))))));
  }

  private static List<Loss> losses(QueueTotals totals) {
    return Stream.of(
            new Loss(FORGETS_UNFINISHED, totals.lag()), new Loss(FORGETS_DEAD, totals.dead()))
        .filter(it -> it.records() > 0)
        .toList();
  }

  private void report(
      int change, ProposedChange.DeleteGroup deletion, Map<String, List<Loss>> losses) {
    int named = 0;
    int others = 0;
    for (var each : new TreeMap<>(losses).entrySet()) {
      String topic = each.getKey();
      boolean isVisible = scenario.sender.sees(ResourceType.TOPIC, topic);
      boolean isSelected = deletion.topics().isEmpty() || deletion.topics().contains(topic);
      if (each.getValue().isEmpty() || !isSelected) {
        continue;
      }
      if (named < MAX_NAMED_TOPICS && isVisible) {
        named++;
        for (Loss it : each.getValue()) {
          scenario.add(
              change,
              it.code(),
              "group",
              deletion.group(),
              "topic",
              topic,
              "records",
              it.records());
        }
      } else if (isVisible || deletion.topics().isEmpty()) {
        others++;
      }
    }
    if (others > 0) {
      scenario.add(change, FORGETS_OTHERS, "group", deletion.group(), "count", others);
    }
    // Whether the group reads a hidden topic must not show.
    deletion.topics().stream()
        .limit(MAX_NAMED_TOPICS)
        .forEach(it -> scenario.reveals(change, Item.onTopic(AclOperation.DESCRIBE, it)));
  }
}
