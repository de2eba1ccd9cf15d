package io.dure.broker.audit;

import io.dure.broker.request.RequestContext;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;

/**
 * Describes the offset commits from outside a group. A reset uses the same request as the commit of
 * a consumer that assigns its own partitions, so only their number tells them apart: a consumer
 * keeps committing, however long its interval is and however often it reconnects. Only the first
 * commits of a series are therefore recorded. A series has one user, IP address, client ID, group
 * and first partition. Thread-safe.
 */
public final class OffsetResets
    implements Changes<OffsetCommitRequestData, OffsetCommitResponseData> {
  private static final int RECORDED_COMMITS = 10;

  /** The pause that ends a series. */
  private static final long PAUSE_MS = 3_600_000;

  private static final int MAX_SERIES = 20_000;

  /** The counters and UUIDs by which the instances of one application differ. */
  private static final Pattern INSTANCE = Pattern.compile("[-0-9a-f]+");

  private record Series(long commits, long lastMs) {
    Series then(Series next) {
      return next.lastMs - lastMs >= PAUSE_MS ? next : new Series(commits + 1, next.lastMs);
    }
  }

  /** The keys are checksums, because a client chooses the names. */
  private final Map<Long, Series> series = new ConcurrentHashMap<>();

  private final LongSupplier nowMs;

  /**
   * @param nowMs a monotonic clock
   */
  public OffsetResets(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  @Override
  public void describeFor(
      RequestContext client,
      Entries entries,
      OffsetCommitRequestData request,
      OffsetCommitResponseData response) {
    if (request.generationIdOrMemberEpoch() >= 0) {
      return;
    }
    long commits =
        firstChanged(response)
            .filter(_ -> client.origin() != RequestContext.Origin.CONSOLE)
            .map(it -> count(client, request.groupId(), it))
            .orElse(0L);
    if (commits <= RECORDED_COMMITS) {
      describe(entries, request, response);
    } else if (commits == RECORDED_COMMITS + 1) {
      entries.add(
          "commits regularly for group %s; its further commits are not recorded"
              .formatted(request.groupId()));
    }
  }

  /** Distinguishes the requests of a script that resets one topic or partition at a time. */
  private static Optional<String> firstChanged(OffsetCommitResponseData response) {
    return response.topics().stream()
        .flatMap(topic ->
            topic.partitions().stream()
                .filter(it -> Entries.mayHaveChanged(it.errorCode()))
                .map(it -> key(topic.name(), topic.topicId()) + " " + it.partitionIndex()))
        .min(Comparator.naturalOrder());
  }

  /** Adds a commit to its series, and returns the length of the series. */
  private long count(RequestContext client, String groupId, String partition) {
    String application = INSTANCE.matcher(client.clientId()).replaceAll("");
    var crc = new CRC32C();
    crc.update(
        String.join(" ", client.principal(), client.clientHost(), application, groupId, partition)
            .getBytes(StandardCharsets.UTF_8));
    if (series.size() >= MAX_SERIES) {
      series.clear(); // the first commits of each consumer are then recorded again
    }
    return series.merge(crc.getValue(), new Series(1, nowMs.getAsLong()), Series::then).commits();
  }

  /** Adds one entry for each topic. A request identifies its topics either by name or by ID. */
  @Override
  public void describe(
      Entries entries, OffsetCommitRequestData request, OffsetCommitResponseData response) {
    Map<String, Map<Integer, Long>> requested = new HashMap<>();
    for (var topic : request.topics()) {
      Map<Integer, Long> offsets =
          requested.computeIfAbsent(key(topic.name(), topic.topicId()), _ -> new HashMap<>());
      topic.partitions().forEach(it -> offsets.put(it.partitionIndex(), it.committedOffset()));
    }
    String format = "set the offsets of group %.300s for topic %s to %s";
    for (var topic : response.topics()) {
      String key = key(topic.name(), topic.topicId());
      Map<Integer, Long> offsets = requested.getOrDefault(key, Map.of());
      Map<Short, Map<Integer, Long>> byError = new TreeMap<>();
      for (var each : topic.partitions()) {
        byError
            .computeIfAbsent(each.errorCode(), _ -> new TreeMap<>())
            .put(each.partitionIndex(), offsets.getOrDefault(each.partitionIndex(), -1L));
      }
      String name = topic.name().isEmpty() ? "with ID " + key : topic.name();
      byError.forEach((error, set) -> entries.add(error, format, request.groupId(), name, set));
    }
  }

  private static String key(String name, Uuid id) {
    return id.equals(Uuid.ZERO_UUID) ? name : id.toString();
  }
}
