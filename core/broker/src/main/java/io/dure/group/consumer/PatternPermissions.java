package io.dure.group.consumer;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The permissions with which a group's patterns are matched against topics. Members with the same
 * pattern share its matches, so a single member's permissions apply: those of the first member to
 * send this coordinator a heartbeat, until that member leaves. Not durable; confined to the group's
 * shard.
 */
final class PatternPermissions {
  private record Holder(String memberId, TopicPermissions permissions) {}

  private final Map<String, Holder> byPattern = new HashMap<>();

  /**
   * Registers a member's permissions. Returns true if they now apply to the pattern and did not
   * before.
   */
  boolean register(String regex, String memberId, TopicPermissions permissions) {
    return byPattern.putIfAbsent(regex, new Holder(memberId, permissions)) == null;
  }

  /**
   * Returns the pattern's permissions, or empty until a member with that pattern sends a heartbeat.
   */
  Optional<TopicPermissions> of(String regex) {
    return Optional.ofNullable(byPattern.get(regex)).map(Holder::permissions);
  }

  void forget(String memberId) {
    byPattern.values().removeIf(holder -> holder.memberId().equals(memberId));
  }
}
