package io.dure.operations.preview;

import io.dure.admin.RecordLoss;
import io.dure.admin.RetentionChange;
import io.dure.config.Scope;
import io.dure.config.Settings;
import io.dure.doctor.ConsequenceCode;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Estimates the records that retention and compaction remove after a change of settings. */
final class RetentionPreview {
  private record Stricter(int change, TopicImage topic, RetentionChange policy) {}

  private final Scenario scenario;
  private final Usage usage;
  private final Readers readers;
  private final List<Stricter> topics = new ArrayList<>();
  private boolean hasBrokers;

  RetentionPreview(Scenario scenario, Usage usage, Readers readers) {
    this.scenario = scenario;
    this.usage = usage;
    this.readers = readers;
  }

  /** Returns true once, because each change of the brokers' settings would examine all topics. */
  boolean claimBrokers() {
    boolean isFirst = !hasBrokers;
    hasBrokers = true;
    return isFirst;
  }

  /**
   * Returns the change of a topic's policy if one of its replicas keeps less afterward.
   *
   * @param broker if present, only this broker's replicas count
   */
  Optional<RetentionChange> changeOf(TopicImage topic, Optional<Integer> broker) {
    return topic.partitions().stream()
        .flatMap(it -> it.replicas().stream())
        .distinct()
        .filter(it -> broker.orElse(it.value()) == it.value())
        .map(it ->
            new RetentionChange(
                policy(scenario.settings(scenario.before, topic, it)),
                policy(scenario.settings(scenario.configured, topic, it))))
        .filter(RetentionChange::isStricter)
        .findFirst();
  }

  private static RetentionChange.Policy policy(TopicSettings settings) {
    Function<String, TopicSettings.Layer> effective =
        key -> settings.layers(Settings.find(Scope.TOPIC, key).orElseThrow()).getFirst();
    return RetentionChange.Policy.of(
        key -> effective.apply(key).value(),
        key -> effective.apply(key).source() != TopicSettings.Source.DEFAULT);
  }

  void add(int change, TopicImage topic, RetentionChange policy) {
    RetentionChange effective =
        policy.sparesLess() && !readers.mayHaveUnfinished(topic.name())
            ? policy.withoutQueues()
            : policy;
    if (effective.isStricter()) {
      topics.add(new Stricter(change, topic, effective));
    }
  }

  void measure() {
    var offsets = Offsets.read(usage, topics.stream().map(Stricter::topic));
    long nowMs = usage.wallMs();
    Map<Long, Set<TopicPartition>> byCutoff = new HashMap<>();
    for (Stricter each : topics) {
      TopicStatistics.partitions(each.topic()).stream()
          .filter(it -> offsets.records(it) > 0)
          .forEach(it ->
              byCutoff
                  .computeIfAbsent(each.policy().cutoffMs(nowMs), _ -> new HashSet<>())
                  .add(it));
    }
    Map<TopicPartition, Long> firstKept = new HashMap<>();
    byCutoff.forEach(
        (cutoffMs, partitions) -> firstKept.putAll(usage.offsets(partitions, cutoffMs)));
    Map<TopicPartition, Long> sizes = usage.sizes(List.copyOf(firstKept.keySet()));
    var tiers =
        usage.tiers(
            topics.stream()
                .map(Stricter::topic)
                .filter(TopicImage::isTiered)
                .map(TopicImage::name)
                .toList());
    for (Stricter each : topics) {
      Map<TopicPartition, RecordLoss> losses = new HashMap<>();
      for (TopicPartition it : TopicStatistics.partitions(each.topic())) {
        losses.put(
            it,
            each.policy()
                .loss(
                    Optional.of(offsets.records(it)).filter(_ -> offsets.isKnown(it)),
                    Optional.ofNullable(firstKept.get(it))
                        .map(first -> first < 0 ? 0 : offsets.between(it, first, Long.MAX_VALUE)),
                    Optional.ofNullable(sizes.get(it)),
                    Optional.ofNullable(tiers.of(it.topic()).get(it.partition()))));
      }
      conclude(each, losses, offsets);
    }
  }

  private void conclude(
      Stricter stricter, Map<TopicPartition, RecordLoss> losses, Offsets offsets) {
    RecordLoss total = losses.values().stream().reduce(RecordLoss.NONE, RecordLoss::plus);
    Object[] facts = total.facts(stricter.topic().name()).toArray();
    if (total.deleted() > 0) {
      scenario.add(stricter.change(), ConsequenceCode.RETENTION_DELETES, facts);
    }
    if (total.compacted() > 0) {
      scenario.add(stricter.change(), ConsequenceCode.COMPACTS, facts);
    }
    if (total.unknownPartitions() > 0) {
      scenario.add(stricter.change(), ConsequenceCode.UNEXAMINED, facts);
    }
    ToLongFunction<TopicPartition> end =
        it -> {
          RecordLoss loss = losses.getOrDefault(it, RecordLoss.NONE);
          return offsets.start(it) + loss.deleted() + loss.compacted();
        };
    boolean sparesQueues =
        stricter.policy().after().spared() > 0 && !stricter.policy().sparesLess();
    readers.addUnread(stricter.change(), stricter.topic(), offsets, end, !sparesQueues);
  }
}
