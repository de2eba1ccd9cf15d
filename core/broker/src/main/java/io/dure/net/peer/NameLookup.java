package io.dure.net.peer;

import io.dure.runtime.loop.Loop;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Resolves a host name without blocking an event loop.
 *
 * <p>The JVM caches a name for a second, and keeps its last address for an hour while lookups fail.
 */
final class NameLookup {
  private static final long TIMEOUT_MS = 2_000;

  private NameLookup() {}

  /**
   * Calls {@code done} once, in a later task of the loop. The result is empty if the name is
   * unknown or the name service does not respond in time.
   */
  static void resolve(String host, Loop loop, Consumer<Optional<InetAddress>> done) {
    var isComplete = new AtomicBoolean();
    Consumer<Optional<InetAddress>> complete =
        result -> {
          if (!isComplete.getAndSet(true)) {
            loop.execute(() -> done.accept(result));
          }
        };
    try {
      complete.accept(Optional.of(InetAddress.ofLiteral(host)));
    } catch (IllegalArgumentException e) {
      Thread.ofVirtual().name("resolve " + host).start(() -> complete.accept(lookUp(host)));
      loop.schedule(TIMEOUT_MS, () -> complete.accept(Optional.empty()));
    }
  }

  private static Optional<InetAddress> lookUp(String host) {
    try {
      return Optional.of(InetAddress.getByName(host));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
