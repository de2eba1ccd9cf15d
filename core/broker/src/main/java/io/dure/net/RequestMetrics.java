package io.dure.net;

import io.dure.base.Latencies;
import io.dure.wire.RequestKind;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

/**
 * Counts the requests and bytes of an event loop's client connections since the broker started.
 * Confined to that loop. Peer connections are not counted.
 */
public final class RequestMetrics {
  private final Latencies[] requests = new Latencies[RequestKind.values().length];
  private long inBytes;
  private long outBytes;
  private int connections;
  private long rejectedConnections;
  private long delayedConnections;

  RequestMetrics() {
    Arrays.setAll(requests, _ -> new Latencies());
  }

  void onCompleted(short apiKey, long tookNs) {
    requests[RequestKind.of(apiKey).ordinal()].record(tookNs);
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
  public Map<RequestKind, Latencies> requests() {
    Map<RequestKind, Latencies> byKind = new EnumMap<>(RequestKind.class);
    for (RequestKind kind : RequestKind.values()) {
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
