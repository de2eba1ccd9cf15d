package io.dure.config;

import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;
import static io.dure.config.ValueType.onlyClass;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The settings of a broker for connections, requests and quotas. */
public final class NetworkKeys {
  public static final Section KEYS = new Section("Connections, requests and quotas");

  private static final String RACK_AWARE_SELECTOR =
      "org.apache.kafka.common.replica.RackAwareReplicaSelector";

  public static final Setting<Integer> FETCH_MAX_BYTES =
      KEYS.node("fetch.max.bytes", int32(1_024).in("bytes"), 55 << 20)
          .text("The maximum size of a fetch response, capped at 1 GiB.");
  public static final Setting<Boolean> FETCH_FROM_FOLLOWER =
      KEYS.node("replica.selector.class", onlyClass(RACK_AWARE_SELECTOR))
          .text(
              "Lets consumers with client.rack fetch from a follower with the same"
                  + " broker.rack. Must be the same on every broker.");
  public static final Setting<Integer> FETCH_SESSIONS =
      KEYS.node("max.incremental.fetch.session.cache.slots", int32(0, 100_000), 1_000)
          .text("The maximum number of fetch sessions per event loop.");

  /** The batches of a request must fit into one frame between brokers. */
  public static final Setting<Integer> REQUEST_MAX_BYTES =
      KEYS.node("socket.request.max.bytes", int32(1_024, 100 << 20).in("bytes"), 100 << 20)
          .text("The maximum request size. A larger request closes the connection.");

  public static final Setting<Integer> RECEIVE_BUFFER_BYTES =
      KEYS.node("socket.receive.buffer.bytes", int32(-1, Integer.MAX_VALUE).in("bytes"), 100 << 10)
          .text(
              "The receive buffer for Java producers that write to more than 128 partitions of the"
                  + " broker at once. Smaller sizes than the default are raised to it. With -1 or 0,"
                  + " which suit distant producers, the system sizes it, as it does all others.");

  public static final Setting<Long> QUEUED_REQUEST_BYTES =
      KEYS.node("queued.max.request.bytes", int64(1L << 20, 1L << 40).in("bytes").orNone(-1L), -1)
          .text(
              "The memory for requests in progress. Further requests wait, and a larger"
                  + " one is processed alone. -1 means 15% of the heap.");
  public static final Setting<Integer> TELEMETRY_MAX_BYTES =
      KEYS.node("telemetry.max.bytes", int32(1, 16 << 20).in("bytes"), 1 << 20)
          .text("The maximum size of a client's metrics push.");
  public static final Setting<Long> CONNECTIONS_MAX_IDLE_MS =
      KEYS.node("connections.max.idle.ms", int64(1_000).in("ms").orNone(Long.MAX_VALUE), 600_000L)
          .text("The time after which an idle client connection is closed. -1 means never.");
  public static final Setting<Integer> MAX_CONNECTIONS =
      KEYS.broker("max.connections", int32(0), Integer.MAX_VALUE)
          .text(
              "The maximum number of connections; further ones are closed. The default means one"
                  + " per 24 KiB of heap, and at least 10,000. Any value is capped at two thirds of"
                  + " the open file limit (ulimit -n).");
  public static final Setting<Integer> MAX_CONNECTIONS_PER_IP =
      KEYS.broker("max.connections.per.ip", int32(0), Integer.MAX_VALUE)
          .text(
              "The maximum number of connections from one address, except for brokers. Can"
                  + " be 0 only with overrides.");
  public static final Setting<Map<String, Integer>> MAX_CONNECTIONS_OVERRIDES =
      KEYS.broker(
              "max.connections.per.ip.overrides",
              new ValueType<>(
                  ValueType.Code.STRING, "a list of HOST:COUNT", NetworkKeys::hostLimits))
          .text(
              "Limits for individual addresses or host names, such as"
                  + " gateway:1000,127.0.0.1:200. Names are resolved at startup and when a limit"
                  + " changes.");
  public static final Setting<Integer> CONNECTION_RATE =
      KEYS.broker("max.connection.creation.rate", int32(0), Integer.MAX_VALUE)
          .with(Setting.Trait.PER_LISTENER)
          .text(
              "The maximum number of new connections per second; further ones are delayed,"
                  + " except for brokers. The prefix listener.name.NAME. adds a limit for one"
                  + " listener.");
  public static final Setting<Long> PEER_QUEUE_BYTES =
      KEYS.node("peer.queue.max.bytes", int64(1L << 20, 1L << 32).in("bytes"), 32L << 20)
          .text("The maximum bytes queued for another broker. Further data is resent later.");

  /** The default depends on the machine, so the broker determines it at startup. */
  public static final Setting<Integer> LOOPS =
      KEYS.node("num.network.threads", int32(1, 1_024))
          .text(
              "The number of event loops, which also do the work of Kafka's I/O threads."
                  + " With num.io.threads, Kafka's default of 3 is therefore a minimum.");

  public static final Setting<Integer> QUOTA_SAMPLES =
      KEYS.node("quota.window.num", int32(1, 1_000), 11)
          .text("The number of windows whose quota an idle client may use at once.");
  public static final Setting<Integer> QUOTA_SAMPLE_SECONDS =
      KEYS.node("quota.window.size.seconds", int32(1, 3_600).in("s"), 1)
          .text(
              "The length of a quota window, and the maximum throttle time for"
                  + " request_percentage.");

  private NetworkKeys() {}

  /** Returns the reason for rejecting these limits per address if they admit no client at all. */
  public static Optional<String> lockout(int perAddress, Map<String, Integer> overrides) {
    return perAddress == 0 && overrides.isEmpty()
        ? Optional.of(
            "max.connections.per.ip=0 would reject every client; also set"
                + " max.connections.per.ip.overrides")
        : Optional.empty();
  }

  private static Map<String, Integer> hostLimits(String text) throws InvalidValue {
    Map<String, Integer> limits = new LinkedHashMap<>();
    for (String item : ValueType.items(text)) {
      int colon = item.lastIndexOf(':'); // an IPv6 address also contains colons
      String host = item.substring(0, Math.max(0, colon)).strip();
      if (!host.matches("[0-9a-zA-Z%._:-]+")) {
        throw new InvalidValue("'" + item + "' is not a host name or IP address with a count");
      }
      limits.put(host, int32(Integer.MIN_VALUE).read(item.substring(colon + 1)));
    }
    return Collections.unmodifiableMap(limits);
  }
}
