package io.dure.group.share;

import io.dure.base.PartitionId;
import io.dure.rpc.ShareKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The members that hold suspect records, each with the one partition that may deliver to it. They
 * are not stored: each write of a leader replaces the claims of its partition, and a claim expires
 * if the leader fails.
 *
 * <p>Until a new coordinator has learned the claims, records are isolated only per response and
 * partition.
 */
final class IsolatedMembers {
  private record Claim(PartitionId partition, long untilMs) {}

  /** By group ID and member ID. Limited by the number of members. */
  private final Map<String, Map<String, Claim>> groups = new HashMap<>();

  /**
   * Replaces the claims of a partition, and returns the members that other partitions have claimed.
   *
   * @param claimed the remaining time of each member's isolation
   */
  List<String> replace(ShareKey key, Map<String, Long> claimed, ShareGroup group, long nowMs) {
    if (claimed.isEmpty() && !groups.containsKey(key.groupId())) {
      return List.of();
    }
    Map<String, Claim> claims = groups.computeIfAbsent(key.groupId(), _ -> new TreeMap<>());
    claims.values().removeIf(it -> it.partition().equals(key.partition()) || it.untilMs() <= nowMs);
    List<String> others = List.copyOf(claims.keySet());
    claimed.forEach(
        (member, ms) -> claims.putIfAbsent(member, new Claim(key.partition(), nowMs + ms)));
    claims.keySet().removeIf(member -> group.member(member).isEmpty());
    return others;
  }

  /** Forgets the groups whose claims have all ended. */
  void removeExpired(long nowMs) {
    groups.values().removeIf(all -> all.values().stream().allMatch(it -> it.untilMs() <= nowMs));
  }
}
