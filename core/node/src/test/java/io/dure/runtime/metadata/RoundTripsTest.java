package io.dure.runtime.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.runtime.peer.PeerMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoundTripsTest {
  private static final NodeId NEAR = NodeId.of(2);
  private static final NodeId FAR = NodeId.of(3);

  private final Set<NodeId> reachable = new HashSet<>(List.of(NEAR, FAR));
  private final RoundTrips roundTrips = new RoundTrips((_, _) -> {}, reachable::contains);
  private long nowMs;

  RoundTripsTest() {
    reachable.forEach(roundTrips::onPeerConnected);
  }

  @Test
  void delayedResponsesDoNotCountAsDistance() {
    measure(NEAR, 1, 900, 700, 800);

    assertThat(roundTrips.longestMs()).isEqualTo(1);
  }

  @Test
  void pauseAndPingOfAnotherProcessAreIgnored() {
    measure(FAR, 5_000);
    assertThat(roundTrips.longestMs()).isZero();

    measure(FAR, 150, -20);
    assertThat(roundTrips.longestMs()).isEqualTo(150);
  }

  @Test
  void longerRouteReplacesTheOldSamples() {
    measure(FAR, 20, 90, 90, 90, 90, 90, 90, 90, 90);

    assertThat(roundTrips.longestMs()).isEqualTo(90);
  }

  @Test
  void unreachablePeerDoesNotCount() {
    measure(FAR, 150);
    measure(NEAR, 2);
    assertThat(roundTrips.longestMs()).isEqualTo(150);

    reachable.remove(FAR);
    measure(NEAR, 2);
    assertThat(roundTrips.longestMs()).isEqualTo(2);
  }

  private void measure(NodeId peer, long... samplesMs) {
    for (long sampleMs : samplesMs) {
      roundTrips.onTick(nowMs);
      roundTrips.onPong(peer, new PeerMessage.Pong(nowMs), nowMs + sampleMs);
      nowMs += 10_000;
    }
    roundTrips.onTick(nowMs);
  }
}
