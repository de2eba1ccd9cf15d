package io.dure.backup.restore;

import io.dure.backup.format.RestorePoint;
import io.dure.config.TopicKeys;
import io.dure.model.RestoreGap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What gaps cost beyond their own records. */
public final class GapNotices {
  private static final String TRANSACTIONS =
      "A transaction that is open at a gap may be aborted in that partition, even if it was committed.";
  private static final String COMPACTED =
      "A gap in a compacted topic can bring back older values and deleted keys.";
  private static final String OFFSETS =
      "A gap in __consumer_offsets can bring back older offsets and deleted groups, or omit a group's offsets.";

  private GapNotices() {}

  static List<String> of(RestorePlan plan, List<RestoreGap.Found> found) {
    return of(plan.opened().point(), found.stream().map(RestoreGap.Found::gap).toList());
  }

  /** Returns the notices for gaps in this point. */
  public static List<String> of(RestorePoint point, List<RestoreGap> gaps) {
    Set<String> names = gaps.stream().map(RestoreGap::topic).collect(Collectors.toSet());
    Set<String> notices = new TreeSet<>();
    for (RestorePoint.Topic topic : point.topics()) {
      if (topic.kind() == RestorePoint.Kind.GROUP_OFFSETS && names.contains(topic.name())) {
        notices.add(OFFSETS);
      } else if (topic.kind() == RestorePoint.Kind.USER && names.contains(topic.name())) {
        notices.add(TRANSACTIONS);
        if (isCompacted(point, topic)) {
          notices.add(COMPACTED);
        }
      }
    }
    return List.copyOf(notices);
  }

  private static boolean isCompacted(RestorePoint point, RestorePoint.Topic topic) {
    String key = TopicKeys.CLEANUP_POLICY.key();
    String inherited = point.topicDefaults().getOrDefault(key, "");
    return topic.settings().getOrDefault(key, inherited).contains("compact");
  }
}
