package io.dure.group.consumer;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The rights by which the patterns of a group match topics. Members with the same pattern share the
 * topics that it matches, so one of them decides: the first that this coordinator hears, until it
 * leaves. Not durable; confined to the group's shard.
 */
final class PatternRights {
  private record Holder(String memberId, TopicRights rights) {}

  private final Map<String, Holder> byPattern = new HashMap<>();

  /** Returns whether the member is the one that decides from now on. */
  boolean hear(String regex, String memberId, TopicRights rights) {
    return byPattern.putIfAbsent(regex, new Holder(memberId, rights)) == null;
  }

  /** Empty until a member with the pattern is heard. */
  Optional<TopicRights> of(String regex) {
    return Optional.ofNullable(byPattern.get(regex)).map(Holder::rights);
  }

  void forget(String memberId) {
    byPattern.values().removeIf(holder -> holder.memberId().equals(memberId));
  }
}
