package io.dure.group.assignor;

import io.dure.base.TopicId;
import io.dure.group.member.PartitionSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Assigns the partitions of the subscribed topics to the members of a group. */
public interface Assignor {
  /**
   * Returns the partitions of each member. Each partition of a subscribed topic is assigned to
   * exactly one of its subscribers.
   */
  Map<String, PartitionSet<TopicId>> assign(List<MemberSpec> members, Map<TopicId, Topic> topics);

  /**
   * A member of the group.
   *
   * @param topics the subscribed topics; members with the same subscription share one set
   * @param before the member's previous target assignment
   */
  record MemberSpec(
      String memberId,
      Optional<String> instanceId,
      Optional<String> rack,
      Set<TopicId> topics,
      PartitionSet<TopicId> before) {}

  /**
   * A topic. {@code racks} contains the racks of each partition's replicas, indexed by partition.
   */
  record Topic(TopicId id, String name, List<Set<String>> racks) {
    public int partitions() {
      return racks.size();
    }
  }

  /** Returns the assignor with the given protocol name, or empty if the name is unknown. */
  static Optional<Assignor> named(String name) {
    return switch (name) {
      case "uniform" -> Optional.of(new UniformAssignor());
      case "range" -> Optional.of(new RangeAssignor());
      default -> Optional.empty();
    };
  }
}
