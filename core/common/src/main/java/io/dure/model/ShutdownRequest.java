package io.dure.model;

import java.util.Map;
import java.util.Optional;

/**
 * A stream thread's request that its application shut down. Kafka's member record and
 * StreamsGroupDescribe have no field for it, so both carry it in two reserved client tags of each
 * member to which it applies. Kafka Streams does not allow tag names of their length.
 *
 * <p>A member that joins again keeps the request; the successor of a static member does not inherit
 * it.
 *
 * <p>Every thread of the failed process repeats the request until it has stopped. A repetition is
 * recognized by the process ID in the sender's own record, and changes nothing. The records of that
 * process are written last, so a repetition completes a decision that was committed only in part. A
 * request is never rejected for lack of memory, and adds less than 1 KiB to a member.
 *
 * @param member the ID of the member that made the request
 * @param process the ID of that member's process
 */
public record ShutdownRequest(String member, String process) {
  /** The prefix of the reserved tag names. */
  public static final String TAG_PREFIX = "dure.shutdown.requester.";

  private static final String MEMBER_TAG = TAG_PREFIX + "member";
  private static final String PROCESS_TAG = TAG_PREFIX + "process";

  /** Bounds what a request adds to each member. Kafka Streams uses UUIDs. */
  private static final int MAX_ID_CODE_POINTS = 64;

  public ShutdownRequest {
    member = truncate(member);
    process = truncate(process);
  }

  private static String truncate(String id) {
    int length = Math.min(id.codePointCount(0, id.length()), MAX_ID_CODE_POINTS);
    return id.substring(0, id.offsetByCodePoints(0, length));
  }

  /** Returns the request in a member's tags, if there is one. */
  public static Optional<ShutdownRequest> in(Map<String, String> tags) {
    return Optional.ofNullable(tags.get(MEMBER_TAG))
        .map(member -> new ShutdownRequest(member, tags.getOrDefault(PROCESS_TAG, "")));
  }

  public static boolean isReservedTag(String name) {
    return name.startsWith(TAG_PREFIX);
  }

  public Map<String, String> toTags() {
    return Map.of(MEMBER_TAG, member, PROCESS_TAG, process);
  }
}
