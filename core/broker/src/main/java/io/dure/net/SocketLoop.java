package io.dure.net;

import io.dure.base.Check;
import io.dure.base.CheckFailed;
import io.dure.net.tls.TlsBuffers;
import io.dure.runtime.loop.IoSource;
import io.dure.runtime.loop.Loop;
import io.dure.text.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sockets of an event loop. Frames queued for a socket during one loop iteration are written at
 * the start of the next, in as few writes as possible. Confined to the loop's thread, except for
 * {@link #wakeup}.
 */
public final class SocketLoop implements IoSource {
  private static final Logger log = LoggerFactory.getLogger(SocketLoop.class);
  static final int BUFFER_BYTES = 256 << 10;
  private static final long CHECK_INTERVAL_MS = 1_000;

  /** A socket and its handler. */
  public interface Channel {
    /**
     * Called when the socket is ready for an operation in its key's interest set. An exception
     * closes the socket.
     */
    void onReady(SelectionKey key) throws IOException;

    /** Writes queued frames, after {@link #requestFlush}. An exception closes the socket. */
    void flush() throws IOException;

    /** Closes the socket if it is idle or makes no progress. Called about once a second. */
    void check();

    /**
     * Asks a client to leave, because the broker stops. Returns whether the broker should wait for
     * it and call this again.
     */
    default boolean dismiss() throws IOException {
      return false;
    }

    /**
     * Returns a test of whether the bytes that the client has sent by now have been processed.
     * Empty unless they may be a backlog of a producer without idempotence.
     */
    default Optional<BooleanSupplier> markUnreadWrites() {
      return Optional.empty();
    }

    /** Closes the socket; does nothing if it is closed. */
    void close(String reason);
  }

  private final Selector selector;
  private final ByteBuffer readBuffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final ByteBuffer writeBuffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private Optional<TlsBuffers> tlsBuffers = Optional.empty();
  private final RequestMetrics requestMetrics = new RequestMetrics();
  private final Set<Channel> channels = new LinkedHashSet<>();
  private ArrayList<Channel> dirty = new ArrayList<>();
  private ArrayList<Channel> flushing = new ArrayList<>();
  private Loop loop = Unattached.LOOP;
  private WriteTurns writeTurns = new WriteTurns(loop);
  private boolean rejectsNewClients;

  public SocketLoop() {
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to open a selector", e);
    }
  }

  /** Sets the event loop that polls these sockets. Called once, before that loop starts. */
  public void attach(Loop owner) {
    loop = owner;
    writeTurns = new WriteTurns(owner);
    owner.schedule(CHECK_INTERVAL_MS, this::check);
  }

  public Loop loop() {
    return loop;
  }

  WriteTurns writeTurns() {
    return writeTurns;
  }

  /** Returns the read buffer shared by all sockets of the loop. Valid until the next read. */
  public ByteBuffer readBuffer() {
    return readBuffer.clear();
  }

  ByteBuffer writeBuffer() {
    return writeBuffer;
  }

  /** Returns the buffers shared by all TLS connections of the loop. */
  public TlsBuffers tlsBuffers() {
    if (tlsBuffers.isEmpty()) {
      tlsBuffers = Optional.of(new TlsBuffers());
    }
    return tlsBuffers.get();
  }

  /** Returns the client request metrics of this loop. Confined to the loop. */
  public RequestMetrics traffic() {
    return requestMetrics;
  }

  public SelectionKey register(SelectableChannel socket, int interest, Channel channel)
      throws IOException {
    SelectionKey key = socket.register(selector, interest, channel);
    channels.add(channel);
    return key;
  }

  public void unregister(Channel channel) {
    channels.remove(channel);
  }

  /** Requests a call to {@link Channel#flush} at the start of the next iteration. */
  void requestFlush(Channel channel) {
    dirty.add(channel);
  }

  @Override
  public void poll(long timeoutMs) {
    try {
      if (timeoutMs == 0) {
        selector.selectNow(this::onKey);
      } else {
        selector.select(this::onKey, timeoutMs);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("failed to poll the selector", e);
    }
  }

  private void onKey(SelectionKey key) {
    if (key.isValid() && key.attachment() instanceof Channel channel) {
      call(channel, () -> channel.onReady(key));
    }
  }

  @Override
  public void flush() {
    while (!dirty.isEmpty()) {
      ArrayList<Channel> due = dirty;
      dirty = flushing;
      flushing = due;
      for (Channel channel : due) {
        call(channel, channel::flush);
      }
      due.clear();
    }
  }

  public interface Io {
    void run() throws IOException;
  }

  /**
   * Calls a handler. An error closes only the handler's socket; a violated invariant terminates the
   * process.
   */
  public void call(Channel channel, Io io) {
    try {
      io.run();
    } catch (IOException | UncheckedIOException e) {
      channel.close(closeReason(e));
    } catch (CheckFailed e) {
      throw e;
    } catch (RuntimeException e) {
      log.error("closing a connection after an unexpected failure", e);
      channel.close("unexpected failure: " + ErrorText.of(e));
    }
  }

  /**
   * Returns an empty reason, which is not logged, for ordinary disconnects, because clients may
   * disconnect at any time.
   */
  private static String closeReason(Exception e) {
    String message = String.valueOf(e.getMessage());
    boolean usual = message.contains("Connection reset") || message.contains("Broken pipe");
    return usual ? "" : "connection lost: " + message;
  }

  private void check() {
    for (Channel channel : new ArrayList<>(channels)) {
      call(channel, channel::check);
    }
    loop.schedule(CHECK_INTERVAL_MS, this::check);
  }

  /** Calls {@link Channel#dismiss} for all sockets, and returns whether any needs more time. */
  public boolean dismissClients() {
    var pending = new ArrayList<Channel>();
    for (Channel channel : new ArrayList<>(channels)) {
      call(
          channel,
          () -> {
            if (channel.dismiss()) {
              pending.add(channel);
            }
          });
    }
    return !pending.isEmpty();
  }

  /** Closes further client connections at their first request, because the broker will exit. */
  public void rejectNewClients() {
    rejectsNewClients = true;
  }

  boolean rejectsNewClients() {
    return rejectsNewClients;
  }

  /** Returns a modifiable list of the results of {@link Channel#markUnreadWrites}. */
  List<BooleanSupplier> markUnreadWrites() {
    List<BooleanSupplier> marks = new ArrayList<>();
    for (Channel channel : new ArrayList<>(channels)) {
      call(channel, () -> channel.markUnreadWrites().ifPresent(marks::add));
    }
    return marks;
  }

  @Override
  public void wakeup() {
    selector.wakeup();
  }

  @Override
  public void close() {
    flush();
    for (Channel channel : new ArrayList<>(channels)) {
      channel.close("");
    }
    try {
      selector.close();
    } catch (IOException e) {
      log.debug("failed to close the selector", e);
    }
  }

  /** Placeholder until {@link #attach}. */
  private enum Unattached implements Loop {
    LOOP;

    @Override
    public void execute(Runnable task) {
      Check.that(false, "the sockets are not attached to an event loop");
    }

    @Override
    public boolean isCurrent() {
      return false;
    }

    @Override
    public void atTurnEnd(Runnable task) {
      execute(task);
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
      execute(task);
    }
  }
}
