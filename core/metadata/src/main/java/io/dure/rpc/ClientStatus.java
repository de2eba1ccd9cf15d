package io.dure.rpc;

import io.dure.codec.Tag;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A row of the table of clients, of one broker or merged from several. Times are in milliseconds
 * since the Unix epoch.
 *
 * @param connections the number of open connections
 * @param errors the errors of requests, of their partitions and of logins
 * @param throttledMs the time for which quotas have paused the connections
 * @param requestsByKind omits the kinds without requests
 * @param failures the latest kinds of errors, routine ones last
 * @param uses unless they were requested, only the writes with recent invalid records
 */
public record ClientStatus(
    Key key,
    int connections,
    long lastSeenMs,
    Count receivedBytes,
    Count sentBytes,
    Count requests,
    Count errors,
    Count throttledMs,
    Count newConnections,
    Count producerIds,
    Count failedLogins,
    Map<String, Long> requestsByKind,
    List<Failure> failures,
    List<Use> uses) {

  /**
   * Identifies a client. The client chooses its ID and its software, so they are untrusted text.
   *
   * @param principal the user in Kafka's notation
   * @param software the name and version
   * @param host the IP address; empty for a console without login
   */
  public record Key(String principal, String clientId, String software, String host) {
    /**
     * Returns the key of the sum of a user's evicted rows. The empty principal stands for the users
     * that are unknown or were evicted.
     */
    public static Key other(String principal) {
      return new Key(principal, "", "", "");
    }

    public boolean isOther() {
      return software.isEmpty();
    }

    public String user() {
      return principal.startsWith("User:") ? principal.substring("User:".length()) : principal;
    }
  }

  /** A total since the row was created, and its rate over the last 10 to 20 seconds. */
  public record Count(long total, double perSecond) {
    public Count plus(Count other) {
      return new Count(total + other.total, perSecond + other.perSecond);
    }
  }

  /**
   * The occurrences of one error.
   *
   * @param error Kafka's name of the error
   * @param api the request that failed last
   * @param topic the topic that failed last; may be empty
   * @param isRoutine whether correct clients get this error too, such as when a leader moves
   * @param repeats the occurrences since {@code sinceMs}, without a gap of {@link #QUIET_MS}
   */
  public record Failure(
      String error,
      String api,
      String topic,
      boolean isRoutine,
      Count count,
      long repeats,
      long sinceMs,
      long lastMs) {
    /** The time without an occurrence after which a client counts as recovered. */
    public static final long QUIET_MS = 120_000;

    public static final Comparator<Failure> NOTABLE_FIRST =
        Comparator.comparing(Failure::isRoutine)
            .thenComparing(Failure::lastMs, Comparator.reverseOrder())
            .thenComparing(Failure::error);

    public Failure withoutTopic() {
      return new Failure(error, api, "", isRoutine, count, repeats, sinceMs, lastMs);
    }

    public Failure plus(Failure other) {
      Failure last = lastMs >= other.lastMs ? this : other;
      boolean isOneSeries = Math.abs(lastMs - other.lastMs) < QUIET_MS;
      return new Failure(
          error,
          last.api,
          last.topic,
          isRoutine,
          count.plus(other.count),
          isOneSeries ? repeats + other.repeats : last.repeats,
          isOneSeries ? Math.min(sinceMs, other.sinceMs) : last.sinceMs,
          last.lastMs);
    }
  }

  /**
   * The records that have not matched a topic's schema or rule, whether or not it rejects them.
   *
   * @param reason that of the last batch. It may have the names of a record's fields
   */
  public record Invalid(long records, String reason, long lastMs) {
    private static final long RECENT_MS = 3_600_000;

    public boolean isRecent(long nowMs) {
      return nowMs - lastMs < RECENT_MS;
    }

    public Invalid plus(Invalid other) {
      Invalid last = lastMs >= other.lastMs ? this : other;
      return new Invalid(records + other.records, last.reason, last.lastMs);
    }
  }

  /**
   * The use of a topic or a group. Only writes have records, batches and rejections.
   *
   * @param lastMs the last success, which includes a fetch without records; 0 if there was none
   * @param rejected the batches that were rejected, except for redirections to the leader
   * @param lastError the error of the last rejected batch, or empty
   */
  public record Use(
      Kind kind,
      String name,
      long lastMs,
      Count bytes,
      Count records,
      long batches,
      long rejected,
      String lastError,
      long lastErrorMs,
      @Tag(0) Optional<Invalid> invalid) {
    /** Replaces the name of a group that the user may not describe. */
    public static final String HIDDEN = "(hidden)";

    public static final Comparator<Use> BY_NAME =
        Comparator.comparing(Use::kind).thenComparing(Use::name);

    public enum Kind {
      WRITE,
      READ,
      GROUP
    }

    public Use hidden() {
      return new Use(
          kind,
          HIDDEN,
          lastMs,
          bytes,
          records,
          batches,
          rejected,
          lastError,
          lastErrorMs,
          Optional.empty());
    }

    Use plus(Use other) {
      return new Use(
          kind,
          name,
          Math.max(lastMs, other.lastMs),
          bytes.plus(other.bytes),
          records.plus(other.records),
          batches + other.batches,
          rejected + other.rejected,
          lastErrorMs >= other.lastErrorMs ? lastError : other.lastError,
          Math.max(lastErrorMs, other.lastErrorMs),
          Stream.concat(invalid.stream(), other.invalid.stream()).reduce(Invalid::plus));
    }
  }

  /** Combines the rows that have the same key. */
  public static List<ClientStatus> merge(Stream<ClientStatus> rows) {
    return List.copyOf(merge(rows, ClientStatus::key, ClientStatus::plus));
  }

  private static <T> Collection<T> merge(Stream<T> all, Function<T, ?> key, BinaryOperator<T> sum) {
    Map<Object, T> merged = new LinkedHashMap<>();
    all.forEach(it -> merged.merge(key.apply(it), it, sum));
    return merged.values();
  }

  public ClientStatus with(List<Failure> newFailures, List<Use> newUses) {
    return new ClientStatus(
        key,
        connections,
        lastSeenMs,
        receivedBytes,
        sentBytes,
        requests,
        errors,
        throttledMs,
        newConnections,
        producerIds,
        failedLogins,
        requestsByKind,
        newFailures,
        newUses);
  }

  /** Returns this row without its totals and failures, which cover all of the client's topics. */
  public ClientStatus onlyUses() {
    var none = new Count(0, 0);
    return new ClientStatus(
        key,
        connections,
        lastSeenMs,
        none,
        none,
        none,
        none,
        none,
        none,
        none,
        none,
        Map.of(),
        List.of(),
        uses);
  }

  /** Returns the sum of two rows, with the key of this one. */
  public ClientStatus plus(ClientStatus other) {
    var kinds = new LinkedHashMap<>(requestsByKind);
    other.requestsByKind.forEach((kind, count) -> kinds.merge(kind, count, Long::sum));
    Stream<Failure> allFailures = Stream.concat(failures.stream(), other.failures.stream());
    Stream<Use> allUses = Stream.concat(uses.stream(), other.uses.stream());
    return new ClientStatus(
        key,
        connections + other.connections,
        Math.max(lastSeenMs, other.lastSeenMs),
        receivedBytes.plus(other.receivedBytes),
        sentBytes.plus(other.sentBytes),
        requests.plus(other.requests),
        errors.plus(other.errors),
        throttledMs.plus(other.throttledMs),
        newConnections.plus(other.newConnections),
        producerIds.plus(other.producerIds),
        failedLogins.plus(other.failedLogins),
        kinds,
        merge(allFailures, Failure::error, Failure::plus).stream()
            .sorted(Failure.NOTABLE_FIRST)
            .toList(),
        merge(allUses, it -> List.of(it.kind, it.name), Use::plus).stream()
            .sorted(Use.BY_NAME)
            .toList());
  }
}
