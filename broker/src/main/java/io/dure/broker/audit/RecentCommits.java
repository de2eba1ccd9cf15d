package io.dure.broker.audit;

import io.dure.broker.request.RequestContext;
import io.dure.wire.WireError;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.message.OffsetCommitResponseData;

/**
 * Recognizes the regular commits of a consumer that assigns its own partitions, which uses the same
 * request as an offset reset. A commit repeats an earlier one only if both have the same errors,
 * because the retry of a reset that was rejected is a new change. Thread-safe.
 */
final class RecentCommits {
  /** The time for which a commit is remembered. */
  private static final long RETENTION_MS = 60_000;

  private static final int MAX_COMMITS = 20_000;

  /** Identifies a series of commits. Holds checksums, because a client chooses the group ID. */
  private record Series(String host, int port, long groupChecksum, long errorsHash) {}

  private final Map<Series, Long> lastCommitMs = new ConcurrentHashMap<>();

  /** Adds a commit, and returns false if it repeats a recent one of the same connection. */
  boolean add(
      RequestContext context, String groupId, OffsetCommitResponseData response, long nowMs) {
    var series =
        new Series(
            context.clientHost(), context.clientPort(), checksum(groupId), errorsHash(response));
    if (lastCommitMs.size() >= MAX_COMMITS) {
      lastCommitMs.clear(); // each consumer is then recorded once more
    }
    Long previousMs = lastCommitMs.put(series, nowMs);
    return previousMs == null || nowMs - previousMs >= RETENTION_MS;
  }

  /** Returns a hash of the partitions with errors that does not depend on their order. */
  private static long errorsHash(OffsetCommitResponseData response) {
    long hash = 0;
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        if (each.errorCode() != WireError.NONE.code()) {
          hash +=
              checksum(
                  topic.name()
                      + " "
                      + topic.topicId()
                      + " "
                      + each.partitionIndex()
                      + " "
                      + each.errorCode());
        }
      }
    }
    return hash;
  }

  /** Unlike {@link String#hashCode}, distinguishes names that differ in two adjacent characters. */
  private static long checksum(String text) {
    var crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return crc.getValue();
  }
}
