package io.dure.net;

/**
 * Limits of the network layer.
 *
 * @param maxFrameBytes size of the largest request ({@code socket.request.max.bytes})
 * @param requestBytes total size of the requests of all clients that are being read or processed
 *     ({@code queued.max.request.bytes}); a single request may be larger
 * @param idleMs client connections without traffic are closed after this time ({@code
 *     connections.max.idle.ms})
 * @param maxConnections limit of client connections; further ones are closed at once ({@code
 *     max.connections})
 * @param peerQueueBytes size of the messages queued for one peer; further ones are dropped
 */
public record NetSettings(
    int maxFrameBytes, long requestBytes, long idleMs, int maxConnections, long peerQueueBytes) {
  /**
   * Maximum number of requests of one connection that are in flight or whose responses are not
   * sent.
   */
  static final int IN_FLIGHT = 100;

  /** Maximum size of the requests in flight on one connection; a single request may be larger. */
  static final long IN_FLIGHT_BYTES = 32L << 20;

  /**
   * Size of the unsent responses of one connection, on the heap, above which nothing more is read
   * from it.
   */
  static final long UNSENT_BYTES = 4L << 20;

  /**
   * Connections accepted beyond {@link #maxConnections}, for peers. A client among them is closed
   * at its first request.
   */
  static final int PEER_RESERVE = 64;

  /** A connection in that reserve without a request or hello is closed after this time. */
  static final long RESERVED_SILENCE_MS = 2_000;

  /** A connection on a port with TLS is closed if its handshake takes longer than this. */
  static final long HANDSHAKE_MS = 10_000;

  /** A connection on a listener with logins is closed if its login does not go on for this time. */
  static final long LOGIN_MS = 10_000;

  /** Memory for the requests of all connections before their login; less on a small heap. */
  static final long LOGIN_BYTES = 16L << 20;

  /**
   * A connection is closed when a request has begun to arrive and no byte has followed for this
   * time.
   */
  static final long STALLED_MS = 30_000;

  /** A request that waits for memory is given up when its queue has not moved for this time. */
  static final int NO_ROOM_SECONDS = 30;

  /** While requests wait for memory, a request that holds some may pause for this time. */
  static final int GRACE_SECONDS = 2;

  /**
   * While requests wait for memory, a request that holds some must arrive at a pace that completes
   * it in this time, which is the default {@code request.timeout.ms} of clients.
   */
  static final int ARRIVAL_SECONDS = 30;

  /** Decoded requests up to this size are not counted in {@link #requestBytes}. */
  static final int UNCOUNTED_DECODED_BYTES = 64 << 10;

  /** Size of the largest frame between brokers; above the largest batch that a log may hold. */
  static final int PEER_FRAME_BYTES = 110 << 20;

  public static NetSettings defaults() {
    return new NetSettings(100 << 20, 256L << 20, 600_000, 10_000, 32L << 20);
  }
}
