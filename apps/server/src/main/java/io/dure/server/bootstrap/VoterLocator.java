package io.dure.server.bootstrap;

import io.dure.base.Endpoint;
import io.dure.net.BrokerSecurity;
import io.dure.server.config.VoterConfig.Voter;
import io.dure.text.ErrorText;
import io.dure.wire.PeerHello;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Repeatedly requests the inter-broker address of each voter from its voter address, until stopped.
 * The response grants no access: the node then connects to that address with the security settings
 * of the inter-broker listener. Uses one virtual thread per voter. Thread-safe.
 */
final class VoterLocator {
  private static final long RETRY_MS = 200;

  /**
   * The delay before repeating a successful request. A voter may restart with a different
   * inter-broker address.
   */
  private static final long REPEAT_MS = 1_000;

  /** Receives the results, on the locator's threads. */
  interface Results {
    /** Returns whether the voter still has to be located. */
    boolean isWanted(Voter voter);

    void onLocated(Voter voter, PeerHello peer);

    /** Called if the voter is running but the credentials or protocols do not match. */
    void onRejected(Voter voter, String reason);

    void onUnreachable(Voter voter, String reason);
  }

  private final BrokerSecurity controllers;
  private final Supplier<PeerHello> hello;
  private final Results results;
  private volatile boolean stopped;

  /**
   * @param controllers the security settings for the voter addresses
   */
  VoterLocator(BrokerSecurity controllers, Supplier<PeerHello> hello, Results results) {
    this.controllers = controllers;
    this.hello = hello;
    this.results = results;
  }

  void locate(Voter voter) {
    Thread.ofVirtual().name("locate " + voter).start(() -> run(voter));
  }

  void stop() {
    stopped = true;
  }

  private void run(Voter voter) {
    try {
      while (!stopped) {
        Thread.sleep(results.isWanted(voter) ? attempt(voter) : REPEAT_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Tries to locate the voter, and returns the delay before the next attempt in milliseconds. */
  private long attempt(Voter voter) {
    try {
      results.onLocated(voter, greet(voter.address()));
      return REPEAT_MS;
    } catch (PeerSocket.Rejected | PeerHello.VersionMismatchException e) {
      results.onRejected(voter, String.valueOf(e.getMessage()));
      return REPEAT_MS;
    } catch (IOException e) {
      results.onUnreachable(voter, ErrorText.of(e));
      return RETRY_MS;
    }
  }

  /**
   * Returns the hello of the node at the address. A controller listener always rejects the
   * connection but includes its hello; an inter-broker listener may accept it.
   */
  private PeerHello greet(Endpoint address) throws IOException {
    try (PeerSocket socket = PeerSocket.connect(address, controllers)) {
      return switch (socket.greet(hello.get())) {
        case PeerHello.Response.Welcome(PeerHello peer) -> peer;
        case PeerHello.Response.Rejection(String _, PeerHello peer) -> peer;
      };
    }
  }
}
