package io.dure.net;

import io.dure.base.Latencies;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Counts the requests and bytes of an event loop's client connections since the broker started.
 * Confined to that loop. Peer connections are not counted.
 */
public final class RequestMetrics {
  /**
   * Groups of APIs that are reported together, because there are too many APIs to monitor
   * individually.
   */
  public enum Kind {
    PRODUCE,
    FETCH,
    METADATA,
    OFFSETS,
    GROUP,
    TRANSACTION,
    ADMIN;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final Kind[] KIND_OF = kinds();

  private final Latencies[] requests = new Latencies[Kind.values().length];
  private long inBytes;
  private long outBytes;
  private int connections;
  private long rejectedConnections;
  private long delayedConnections;

  RequestMetrics() {
    Arrays.setAll(requests, _ -> new Latencies());
  }

  private static Kind[] kinds() {
    int last = Arrays.stream(ApiKeys.values()).mapToInt(api -> api.id).max().orElse(0);
    var kinds = new Kind[last + 1];
    Arrays.fill(kinds, Kind.ADMIN);
    for (ApiKeys api : ApiKeys.values()) {
      kinds[api.id] = kindOf(api);
    }
    return kinds;
  }

  private static Kind kindOf(ApiKeys api) {
    return switch (api) {
      case PRODUCE -> Kind.PRODUCE;
      case FETCH, SHARE_FETCH -> Kind.FETCH;
      case METADATA, API_VERSIONS, FIND_COORDINATOR, DESCRIBE_CLUSTER, DESCRIBE_TOPIC_PARTITIONS ->
          Kind.METADATA;
      case LIST_OFFSETS,
          OFFSET_COMMIT,
          OFFSET_FETCH,
          OFFSET_FOR_LEADER_EPOCH,
          SHARE_ACKNOWLEDGE,
          DESCRIBE_SHARE_GROUP_OFFSETS ->
          Kind.OFFSETS;
      case JOIN_GROUP,
          SYNC_GROUP,
          HEARTBEAT,
          LEAVE_GROUP,
          CONSUMER_GROUP_HEARTBEAT,
          CONSUMER_GROUP_DESCRIBE,
          STREAMS_GROUP_HEARTBEAT,
          STREAMS_GROUP_DESCRIBE,
          SHARE_GROUP_HEARTBEAT,
          SHARE_GROUP_DESCRIBE ->
          Kind.GROUP;
      case INIT_PRODUCER_ID,
          ADD_PARTITIONS_TO_TXN,
          ADD_OFFSETS_TO_TXN,
          TXN_OFFSET_COMMIT,
          END_TXN,
          WRITE_TXN_MARKERS ->
          Kind.TRANSACTION;
      default -> Kind.ADMIN;
    };
  }

  void onCompleted(short apiKey, long tookNs) {
    requests[(apiKey < KIND_OF.length ? KIND_OF[apiKey] : Kind.ADMIN).ordinal()].record(tookNs);
  }

  void read(int bytes) {
    inBytes += bytes;
  }

  void written(long bytes) {
    outBytes += bytes;
  }

  void connected(int more) {
    connections += more;
  }

  void onRejected() {
    rejectedConnections++;
  }

  void onDelayed() {
    delayedConnections++;
  }

  public void add(RequestMetrics other) {
    for (int i = 0; i < requests.length; i++) {
      requests[i].add(other.requests[i]);
    }
    inBytes += other.inBytes;
    outBytes += other.outBytes;
    connections += other.connections;
    rejectedConnections += other.rejectedConnections;
    delayedConnections += other.delayedConnections;
  }

  /** Returns an empty instance to aggregate into. */
  public static RequestMetrics none() {
    return new RequestMetrics();
  }

  /**
   * Returns the time from the arrival of a request until its response is next to be sent. For a
   * fetch, this includes the time spent waiting for records.
   */
  public Map<Kind, Latencies> requests() {
    Map<Kind, Latencies> byKind = new EnumMap<>(Kind.class);
    for (Kind kind : Kind.values()) {
      byKind.put(kind, requests[kind.ordinal()]);
    }
    return byKind;
  }

  public long inBytes() {
    return inBytes;
  }

  public long outBytes() {
    return outBytes;
  }

  /** Returns the number of connections that were closed because of a connection limit. */
  public long rejectedConnections() {
    return rejectedConnections;
  }

  /** Returns the number of connections that {@code max.connection.creation.rate} delayed. */
  public long delayedConnections() {
    return delayedConnections;
  }

  /** Returns the number of open connections. */
  public int connections() {
    return connections;
  }
}
