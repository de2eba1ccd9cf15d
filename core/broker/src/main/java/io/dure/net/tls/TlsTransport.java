package io.dure.net.tls;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.Principal;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TLS connection. Unlike the transport layer in {@code kafka-clients}, it runs the expensive
 * handshake steps on other threads and holds no buffers unless it has partial data. Confined to an
 * event loop.
 */
public final class TlsTransport implements TransportLayer {
  private static final Logger log = LoggerFactory.getLogger(TlsTransport.class);
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /**
   * The maximum number of file bytes encrypted per call, so that the event loop can serve other
   * connections.
   */
  private static final long MAX_FILE_BYTES_PER_CALL = 1L << 20;

  private SelectionKey key;
  private final SocketChannel socket;
  private final SSLEngine engine;
  private final boolean checked;
  private TlsBuffers buffers;
  private final Executor workers;
  private Executor loop;
  private final Runnable whenComputed;

  /** An incomplete record that has been received but not yet decrypted. */
  private ByteBuffer undecrypted;

  /** Encrypted bytes that have not been written to the socket. */
  private ByteBuffer unsent = NOTHING;

  /**
   * Whether another thread is running a handshake task, during which the engine must not be used.
   */
  private boolean computing;

  private boolean receivedData;
  private boolean ready;
  private boolean ended;
  private boolean closed;

  /**
   * @param checked whether the handshake verifies the peer's certificate
   * @param first bytes that have already been read from the socket
   * @param workers runs the handshake tasks
   * @param loop the event loop that owns the connection
   * @param whenComputed runs on the event loop after a handshake task has finished; must call
   *     {@link #handshake} again
   */
  TlsTransport(
      SelectionKey key,
      SSLEngine engine,
      boolean checked,
      ByteBuffer first,
      TlsBuffers buffers,
      Executor workers,
      Executor loop,
      Runnable whenComputed)
      throws SSLException {
    this.key = key;
    this.socket = (SocketChannel) key.channel();
    this.engine = engine;
    this.checked = checked;
    this.buffers = buffers;
    this.workers = workers;
    this.loop = loop;
    this.whenComputed = whenComputed;
    this.undecrypted = copy(first);
    engine.beginHandshake();
  }

  /** Continues on another event loop. Called there, after the former loop has stopped using it. */
  public void moveTo(SelectionKey newKey, TlsBuffers newBuffers, Executor newLoop) {
    key = newKey;
    buffers = newBuffers;
    loop = newLoop;
  }

  // ---- handshake

  /**
   * Advances the handshake as far as possible without blocking. Until it is complete (see {@link
   * #ready}), this method must be called again whenever the socket is ready for an operation in its
   * key's interest set.
   */
  @Override
  public void handshake() throws IOException {
    try {
      proceed();
    } catch (SSLException e) {
      sendAlert();
      throw e;
    }
  }

  private void proceed() throws IOException {
    while (!computing && !closed) {
      if (!flushPending()) {
        key.interestOps(SelectionKey.OP_WRITE);
        return;
      }
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> compute();
        case NEED_WRAP -> sendHandshake();
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
          if (!receiveHandshake()) {
            key.interestOps(SelectionKey.OP_READ);
            return;
          }
        }
        case FINISHED, NOT_HANDSHAKING -> {
          key.interestOps(SelectionKey.OP_READ);
          ready = true;
          return;
        }
      }
    }
  }

  private void compute() {
    computing = true;
    key.interestOps(0);
    workers.execute(() -> {
      try {
        for (Runnable task = engine.getDelegatedTask();
            task != null;
            task = engine.getDelegatedTask()) {
          task.run();
        }
      } catch (RuntimeException e) {
        log.debug("a TLS handshake task failed", e); // the engine also reports it
      } finally {
        loop.execute(() -> {
          computing = false;
          if (!closed) {
            whenComputed.run();
          }
        });
      }
    });
  }

  private void sendHandshake() throws IOException {
    ByteBuffer out = buffers.toSend();
    if (engine.wrap(NOTHING, out).getStatus() == Status.CLOSED && out.position() == 0) {
      throw new EOFException("connection closed during the TLS handshake");
    }
    send(out.flip());
  }

  /** Returns false if more data is needed. */
  private boolean receiveHandshake() throws IOException {
    ByteBuffer in = buffers.received().put(undecrypted);
    undecrypted = NOTHING;
    while (true) {
      in.flip();
      SSLEngineResult result = engine.unwrap(in, buffers.plain());
      in.compact();
      if (result.getStatus() == Status.OK) {
        undecrypted = copy(in.flip());
        return true;
      }
      int n = result.getStatus() == Status.BUFFER_UNDERFLOW ? socket.read(in) : -1;
      receivedData |= n > 0;
      if (n <= 0) {
        undecrypted = copy(in.flip());
      }
      if (n < 0) {
        throw new EOFException("connection closed during the TLS handshake");
      }
      if (n == 0) {
        return false;
      }
    }
  }

  /**
   * Sends the peer an alert with the reason for the handshake failure, if this is possible without
   * blocking.
   */
  private void sendAlert() {
    try {
      for (int i = 0; i < 3 && !engine.isOutboundDone(); i++) {
        ByteBuffer out = buffers.toSend();
        engine.wrap(NOTHING, out);
        socket.write(out.flip());
      }
    } catch (IOException e) {
      log.debug("failed to send a TLS alert", e);
    }
  }

  /** Returns whether any data has been received from the peer since the handshake started. */
  public boolean hasReceivedData() {
    return receivedData;
  }

  // ---- reading

  /**
   * Reads once from the socket and decrypts all complete records into {@code target}, which must be
   * large enough for the data that the socket can deliver. Decrypted data is therefore never
   * buffered here.
   */
  @Override
  public int read(ByteBuffer target) throws IOException {
    if (ended) {
      return -1;
    }
    ByteBuffer in = buffers.received().put(undecrypted);
    undecrypted = NOTHING;
    in.limit(Math.min(in.capacity(), target.remaining()));
    int n = socket.read(in);
    int before = target.position();
    decrypt(in.flip(), target);
    undecrypted = copy(in);
    int got = target.position() - before;
    return got == 0 && (n < 0 || ended) ? -1 : got;
  }

  private void decrypt(ByteBuffer in, ByteBuffer target) throws IOException {
    while (in.hasRemaining()) {
      SSLEngineResult result = engine.unwrap(in, target);
      switch (result.getStatus()) {
        case OK -> afterRecord(result.getHandshakeStatus());
        case BUFFER_UNDERFLOW -> {
          return;
        }
        case BUFFER_OVERFLOW -> throw new SSLException("a TLS record is larger than announced");
        case CLOSED -> {
          ended = true;
          return;
        }
      }
    }
  }

  private void afterRecord(HandshakeStatus status) throws IOException {
    if (status == HandshakeStatus.NEED_TASK) {
      throw new SSLException("TLS renegotiation is not supported");
    }
    if (status == HandshakeStatus.NEED_WRAP && flushPending()) {
      sendHandshake(); // respond to a key update
    }
  }

  @Override
  public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
    return length == 0 ? 0 : read(targets[offset]);
  }

  @Override
  public long read(ByteBuffer[] targets) throws IOException {
    return read(targets, 0, targets.length);
  }

  @Override
  public boolean hasBytesBuffered() {
    return false;
  }

  // ---- writing

  /**
   * Encrypts and sends as much of {@code source} as the socket accepts, plus one buffer that is
   * sent by the next call; see {@link #hasPendingWrites}.
   */
  @Override
  public int write(ByteBuffer source) throws IOException {
    int before = source.position();
    while (flushPending() && source.hasRemaining()) {
      int record = engine.getSession().getPacketBufferSize();
      ByteBuffer out = buffers.toSend();
      while (source.hasRemaining() && out.remaining() >= record) {
        SSLEngineResult result = engine.wrap(source, out);
        if (result.getStatus() != Status.OK) {
          throw new EOFException("the TLS connection is closed");
        }
      }
      send(out.flip());
    }
    return source.position() - before;
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    long written = 0;
    boolean free = flushPending();
    for (int i = offset; free && i < offset + length; i++) {
      written += write(sources[i]);
      free = !hasPendingWrites();
    }
    return written;
  }

  @Override
  public long write(ByteBuffer[] sources) throws IOException {
    return write(sources, 0, sources.length);
  }

  /** Sends part of a file. The data is copied to memory because it must be encrypted. */
  @Override
  public long transferFrom(FileChannel file, long position, long count) throws IOException {
    long maxBytes = Math.min(count, MAX_FILE_BYTES_PER_CALL);
    long sent = 0;
    while (sent < maxBytes && flushPending()) {
      ByteBuffer part = buffers.plain();
      part.limit((int) Math.min(part.capacity(), maxBytes - sent));
      if (file.read(part, position + sent) <= 0) {
        break;
      }
      sent += write(part.flip());
    }
    return sent;
  }

  private void send(ByteBuffer encrypted) throws IOException {
    socket.write(encrypted);
    unsent = copy(encrypted);
  }

  /** Writes pending encrypted bytes and returns whether all of them have been written. */
  private boolean flushPending() throws IOException {
    if (unsent.hasRemaining()) {
      socket.write(unsent);
    }
    if (unsent.hasRemaining()) {
      return false;
    }
    unsent = NOTHING;
    return true;
  }

  @Override
  public boolean hasPendingWrites() {
    return unsent.hasRemaining();
  }

  private static ByteBuffer copy(ByteBuffer bytes) {
    return bytes.hasRemaining()
        ? ByteBuffer.allocate(bytes.remaining()).put(bytes).flip()
        : NOTHING;
  }

  // ---- peer

  /** Returns the peer's certificate chain, which is empty if the peer presented no certificate. */
  X509Certificate[] certificates() {
    try {
      Certificate[] shown = engine.getSession().getPeerCertificates();
      return Arrays.copyOf(shown, shown.length, X509Certificate[].class);
    } catch (SSLPeerUnverifiedException e) {
      return new X509Certificate[0];
    }
  }

  /**
   * Returns true unless the peer presented a certificate that was verified during the handshake.
   */
  public boolean isAnonymous() {
    return !checked || certificates().length == 0;
  }

  @Override
  public Principal peerPrincipal() {
    return isAnonymous() ? KafkaPrincipal.ANONYMOUS : certificates()[0].getSubjectX500Principal();
  }

  // ---- socket

  @Override
  public boolean ready() {
    return ready;
  }

  @Override
  public boolean finishConnect() throws IOException {
    return socket.finishConnect();
  }

  @Override
  public void disconnect() {
    key.cancel();
  }

  @Override
  public boolean isConnected() {
    return socket.isConnected();
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public SocketChannel socketChannel() {
    return socket;
  }

  @Override
  public SelectionKey selectionKey() {
    return key;
  }

  @Override
  public void addInterestOps(int ops) {
    key.interestOpsOr(ops);
  }

  @Override
  public void removeInterestOps(int ops) {
    key.interestOpsAnd(~ops);
  }

  @Override
  public boolean isMute() {
    return key.isValid() && (key.interestOps() & SelectionKey.OP_READ) == 0;
  }

  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try (socket) {
      if (ready && !unsent.hasRemaining()) {
        engine.closeOutbound();
        ByteBuffer out = buffers.toSend();
        engine.wrap(NOTHING, out);
        socket.write(out.flip());
      }
    } catch (IOException e) {
      log.debug("the peer disconnected before the TLS connection was shut down", e);
    } finally {
      key.cancel();
    }
  }
}
