package io.dure.server.bootstrap;

import io.dure.base.Endpoint;
import io.dure.base.ErrorText;
import io.dure.net.BrokerSecurity;
import io.dure.server.config.VoterConfig.Voter;
import io.dure.wire.PeerHello;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeatedly requests the inter-broker address of each voter from its voter address, until stopped.
 * The response grants no access: the node then connects to that address with the security settings
 * of the inter-broker listener. Uses one virtual thread per voter. Thread-safe.
 */
final class VoterLocator {
  private static final Logger log = LoggerFactory.getLogger(VoterLocator.class);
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
  private final BrokerSecurity brokers;
  private final List<Voter> ofEarlierReleases;
  private final Supplier<PeerHello> hello;
  private final Results results;
  private volatile boolean stopped;

  /**
   * @param controllers the security settings for the voter addresses
   * @param brokers the security settings of the inter-broker listener
   * @param ofEarlierReleases see {@code VoterConfig#ofEarlierReleases}
   */
  VoterLocator(
      BrokerSecurity controllers,
      BrokerSecurity brokers,
      List<Voter> ofEarlierReleases,
      Supplier<PeerHello> hello,
      Results results) {
    this.controllers = controllers;
    this.brokers = brokers;
    this.ofEarlierReleases = List.copyOf(ofEarlierReleases);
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
      results.onLocated(voter, greet(voter.address(), controllers));
      return REPEAT_MS;
    } catch (PeerSocket.Rejected | PeerHello.VersionMismatchException e) {
      results.onRejected(voter, String.valueOf(e.getMessage()));
      return REPEAT_MS;
    } catch (IOException e) {
      Optional<PeerHello> earlier =
          e instanceof ConnectException ? findEarlierRelease(voter) : Optional.empty();
      earlier.ifPresentOrElse(
          peer -> results.onLocated(voter, peer),
          () -> results.onUnreachable(voter, ErrorText.of(e)));
      return earlier.isPresent() ? REPEAT_MS : RETRY_MS;
    }
  }

  /**
   * Finds a voter that runs an earlier release, during a rolling upgrade. It is accepted only if it
   * has derived the same founders from its own voter list.
   */
  private Optional<PeerHello> findEarlierRelease(Voter voter) {
    Set<String> founders =
        ofEarlierReleases.stream().map(Voter::toString).collect(Collectors.toSet());
    for (Voter earlier : ofEarlierReleases) {
      if (earlier.address().host().equals(voter.address().host())) {
        try {
          return Optional.of(greet(earlier.address(), brokers))
              .filter(peer -> Set.copyOf(peer.founders()).equals(founders));
        } catch (IOException | PeerHello.VersionMismatchException e) {
          log.debug(
              "no broker of an earlier release at {}: {}", earlier.address(), ErrorText.of(e));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the hello of the node at the address. A controller listener always rejects the
   * connection but includes its hello; an inter-broker listener may accept it.
   */
  private PeerHello greet(Endpoint address, BrokerSecurity security) throws IOException {
    try (PeerSocket socket = PeerSocket.connect(address, security)) {
      return switch (socket.greet(hello.get())) {
        case PeerHello.Response.Welcome(PeerHello peer) -> peer;
        case PeerHello.Response.Rejection(String _, PeerHello peer) -> peer;
      };
    }
  }
}
