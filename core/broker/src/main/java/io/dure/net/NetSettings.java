package io.dure.net;

/**
 * The limits of the network layer.
 *
 * @param maxFrameBytes the maximum request size ({@code socket.request.max.bytes})
 * @param requestBytes the maximum total size of all client requests being read or processed ({@code
 *     queued.max.request.bytes}); a single request may be larger
 * @param idleMs the time after which idle client connections are closed ({@code
 *     connections.max.idle.ms})
 * @param maxConnections the maximum number of client connections; additional connections are closed
 *     immediately ({@code max.connections})
 * @param peerQueueBytes the maximum size of the messages queued for a peer; additional messages are
 *     dropped
 * @param receiveBufferBytes the socket buffer of a connection with too many {@link
 *     PartitionsInFlight}; unchanged unless positive
 */
public record NetSettings(
    int maxFrameBytes,
    long requestBytes,
    long idleMs,
    int maxConnections,
    long peerQueueBytes,
    int receiveBufferBytes) {
  /** The maximum number of requests per connection that are in flight or have unsent responses. */
  static final int IN_FLIGHT = 100;

  /** Maximum size of the requests in flight on one connection; a single request may be larger. */
  static final long IN_FLIGHT_BYTES = 32L << 20;

  /**
   * The heap size of a connection's unsent responses above which the broker stops reading from it.
   */
  static final long UNSENT_BYTES = 4L << 20;

  /**
   * The number of connections accepted above {@link #maxConnections}, reserved for peers. A client
   * that uses one is disconnected at its first request.
   */
  static final int PEER_RESERVE = 64;

  /** The time after which a reserved connection is closed if it has not sent a request or hello. */
  public static final long RESERVED_IDLE_MS = 2_000;

  /**
   * A connection stalls if its buffer shrinks below the size of the segments that it has agreed to.
   */
  private static final int MIN_RECEIVE_BYTES = 100 << 10;

  /** The TLS handshake timeout. */
  public static final long HANDSHAKE_MS = 10_000;

  /** The time after which a connection is closed if its SASL authentication makes no progress. */
  static final long LOGIN_MS = 10_000;

  /** The memory for requests from all unauthenticated connections; less on a small heap. */
  static final long LOGIN_BYTES = 16L << 20;

  /**
   * The time after which a connection is closed if a partially received request makes no progress.
   */
  static final long STALLED_MS = 30_000;

  /**
   * The time after which a request that is waiting for memory fails if its queue has not advanced.
   */
  static final int MEMORY_WAIT_SECONDS = 30;

  /**
   * The time for which a request that holds memory may stall while other requests are waiting for
   * memory.
   */
  static final int GRACE_SECONDS = 2;

  /**
   * While other requests are waiting for memory, a request that holds memory must arrive fast
   * enough to complete in this time, which is the default {@code request.timeout.ms} of clients.
   */
  static final int ARRIVAL_SECONDS = 30;

  /** Decoded requests up to this size are not counted in {@link #requestBytes}. */
  static final int UNCOUNTED_DECODED_BYTES = 64 << 10;

  /**
   * The maximum size of an inter-broker frame; larger than the largest batch that a log may
   * contain.
   */
  static final int PEER_FRAME_BYTES = 110 << 20;

  public NetSettings {
    if (receiveBufferBytes > 0) {
      receiveBufferBytes = Math.max(MIN_RECEIVE_BYTES, receiveBufferBytes);
    }
  }

  /** Leaves the socket buffers to the operating system. */
  public NetSettings(
      int maxFrameBytes, long requestBytes, long idleMs, int maxConnections, long peerQueueBytes) {
    this(maxFrameBytes, requestBytes, idleMs, maxConnections, peerQueueBytes, -1);
  }
}
