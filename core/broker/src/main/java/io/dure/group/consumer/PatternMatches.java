package io.dure.group.consumer;

import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the stored matches of a group's patterns up to date.
 *
 * <p>Patterns are matched a bounded amount per tick, so a member with an expensive pattern receives
 * its partitions later. Members with the same pattern share the result, based on the first member's
 * permissions until that member leaves. A change of ACLs matches all topics again.
 */
final class PatternMatches {
  private PatternMatches() {}

  /**
   * Finds the topics that match a pattern and that its members are authorized to describe. The
   * matches are unchanged while the members' permissions are unknown. If the shard's work credit
   * runs out, the group is queued to continue later.
   */
  static void update(
      ConsumerGroup group, String regex, GroupEnvironment environment, RecordSink recordSink) {
    ClusterImage image = environment.topics().image();
    Optional<TopicPermissions> permissions = group.patternPermissions().of(regex);
    if (permissions.isEmpty() && image.acls().size() > 0) {
      group.scans().remove(regex);
      return;
    }
    // Without any ACL, all members may describe the same topics.
    PatternScan scan =
        group
            .scans()
            .computeIfAbsent(
                regex, _ -> new PatternScan(regex, permissions.orElse(TopicPermissions.ALL)));
    while (!scan.isUpToDate(image)) {
      Set<String> before = group.patterns().getOrDefault(regex, Set.of());
      Optional<Set<String>> found =
          scan.advance(before, environment.topics(), environment.refresh());
      if (found.isEmpty()) {
        environment.refresh().add(group.id());
        return;
      }
      long growth = ConsumerSize.ofNames(found.get()) - ConsumerSize.ofNames(before);
      if (!environment.memory().admit(group.id(), MemoryBudget.Growth.EXTENSION, growth)) {
        var kept = new TreeSet<>(before);
        kept.retainAll(found.get());
        store(group, regex, kept, environment, recordSink);
        group.scans().remove(regex);
        environment.refresh().retryLater(group.id());
        return;
      }
      store(group, regex, found.get(), environment, recordSink);
    }
  }

  private static void store(
      ConsumerGroup group,
      String regex,
      Set<String> topics,
      GroupEnvironment environment,
      RecordSink recordSink) {
    if (!topics.equals(group.patterns().get(regex))) {
      recordSink.store(
          new ConsumerRecord.RegexStored(
              group.id(), regex, topics, environment.topics().imageEnd(), recordSink.wallMs()));
    }
  }
}
