package io.dure.group.assignor;

import io.dure.base.TopicId;
import io.dure.group.member.PartitionSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Assigns each subscriber of a topic a contiguous range of its partitions. Members are ordered the
 * same way for all topics, so topics with the same partition count and subscribers are
 * co-partitioned, and both partitions of a join are assigned to the same member.
 */
final class RangeAssignor implements Assignor {
  /** Static members are ordered first, so that they keep their ranges across restarts. */
  private static final Comparator<MemberSpec> ORDER =
      Comparator.<MemberSpec>comparingInt(r -> r.instanceId().isPresent() ? 0 : 1)
          .thenComparing(r -> r.instanceId().orElse(""))
          .thenComparing(MemberSpec::memberId);

  @Override
  public Map<String, PartitionSet<TopicId>> assign(
      List<MemberSpec> members, Map<TopicId, Topic> topics) {
    var ordered = new ArrayList<>(members);
    ordered.sort(ORDER);
    var drafts = new HashMap<String, PartitionSet.Builder>();
    ordered.forEach(r -> drafts.put(r.memberId(), new PartitionSet.Builder<TopicId>()));
    for (Topic topic : topics.values()) {
      List<MemberSpec> its = ordered.stream().filter(r -> r.topics().contains(topic.id())).toList();
      int from = 0;
      for (int i = 0; i < its.size(); i++) {
        int more = i < topic.partitions() % its.size() ? 1 : 0;
        int end = from + topic.partitions() / its.size() + more;
        Objects.requireNonNull(drafts.get(its.get(i).memberId())).addRange(topic.id(), from, end);
        from = end;
      }
    }
    var result = new HashMap<String, PartitionSet<TopicId>>();
    drafts.forEach((member, draft) -> result.put(member, draft.build()));
    return result;
  }
}
