package io.dure.config;

import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;
import static io.dure.config.ValueType.onlyClass;

/** The settings of a broker for connections, requests and quotas. */
public final class NetworkKeys {
  public static final Section KEYS = new Section("Connections, requests and quotas");

  private static final String RACK_AWARE_SELECTOR =
      "org.apache.kafka.common.replica.RackAwareReplicaSelector";

  public static final Setting<Integer> FETCH_MAX_BYTES =
      KEYS.node("fetch.max.bytes", int32(1_024).in("bytes"), 55 << 20)
          .text("The most that one answer to a consumer holds; more than 1 GiB counts as that.");
  public static final Setting<Boolean> READ_NEARBY =
      KEYS.node("replica.selector.class", onlyClass(RACK_AWARE_SELECTOR))
          .text(
              "Not given, consumers read from leaders only. With Kafka's rack-aware selector"
                  + " one that says where it stands (client.rack) reads from a follower in its"
                  + " rack (broker.rack) that keeps up. To be the same on every node.");
  public static final Setting<Integer> FETCH_SESSIONS =
      KEYS.node("max.incremental.fetch.session.cache.slots", int32(0, 100_000), 1_000)
          .text("Incremental fetch sessions kept per event loop.");

  /** The batches of a request must fit into one frame between brokers. */
  public static final Setting<Integer> REQUEST_MAX_BYTES =
      KEYS.node("socket.request.max.bytes", int32(1_024, 100 << 20).in("bytes"), 100 << 20)
          .text("The largest request; a connection that announces more is closed.");

  public static final Setting<Long> QUEUED_REQUEST_BYTES =
      KEYS.node("queued.max.request.bytes", int64(1L << 20, 1L << 40).in("bytes").orNone(-1L), -1)
          .text(
              "Memory for the requests of all clients that are being read or processed;"
                  + " further requests wait in their sockets, and a larger one is served alone."
                  + " -1: 15 % of the heap.");
  public static final Setting<Integer> TELEMETRY_MAX_BYTES =
      KEYS.node("telemetry.max.bytes", int32(1, 16 << 20).in("bytes"), 1 << 20)
          .text("The most that a client may push of its metrics at once.");
  public static final Setting<Long> CONNECTIONS_MAX_IDLE_MS =
      KEYS.node("connections.max.idle.ms", int64(1_000).in("ms").orNone(Long.MAX_VALUE), 600_000L)
          .text("A client's connection is closed after so long without traffic; -1: never.");
  public static final Setting<Integer> MAX_CONNECTIONS =
      KEYS.broker("max.connections", int32(0), 10_000)
          .text(
              "Connections at a time; further ones are closed at once. Never more than two"
                  + " thirds of the files that the process may have open (ulimit -n).");
  public static final Setting<Long> PEER_QUEUE_BYTES =
      KEYS.node("peer.queue.max.bytes", int64(1L << 20, 1L << 32).in("bytes"), 32L << 20)
          .text(
              "Waiting to be sent to one other node; what comes beyond is dropped and sent"
                  + " again later.");

  /** The default depends on the machine, so the broker determines it at startup. */
  public static final Setting<Integer> LOOPS =
      KEYS.node("num.network.threads", int32(1, 1_024))
          .text("Event loops; each owns a share of the connections and of the partitions.");

  public static final Setting<Integer> QUOTA_SAMPLES =
      KEYS.node("quota.window.num", int32(1, 1_000), 11)
          .text(
              "For how many times quota.window.size.seconds a client that was idle may use"
                  + " its quota at once.");
  public static final Setting<Integer> QUOTA_SAMPLE_SECONDS =
      KEYS.node("quota.window.size.seconds", int32(1, 3_600).in("s"), 1)
          .text("See quota.window.num; also the longest wait because of request_percentage.");

  private NetworkKeys() {}
}
