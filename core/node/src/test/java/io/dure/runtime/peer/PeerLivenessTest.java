package io.dure.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PeerLivenessTest {
  private static final NodeId PEER = new NodeId(2);

  private long nowMs = 10_000;
  private final PeerLiveness peerLiveness = new PeerLiveness(new NodeId(1), new Time());

  private final class Time implements Clock {
    @Override
    public long nowMs() {
      return nowMs;
    }

    @Override
    public long wallMs() {
      return nowMs;
    }
  }

  @Test
  void peerSilentForOneSecondIsUnreachable() {
    assertThat(peerLiveness.reachable(PEER)).isFalse();
    peerLiveness.onHeard(PEER);
    nowMs += 1_000;
    assertThat(peerLiveness.reachable(PEER)).isTrue();
    nowMs++;
    assertThat(peerLiveness.reachable(PEER)).isFalse();
  }

  @Test
  void peerThatNearlyTimedOutGetsLongerTimeout() {
    peerLiveness.onHeard(PEER);
    nowMs += 900;
    peerLiveness.onHeard(PEER);
    nowMs += 2_000;
    assertThat(peerLiveness.reachable(PEER)).isTrue();
    nowMs++;
    assertThat(peerLiveness.reachable(PEER)).isFalse();
  }

  private ClusterImage image(boolean live) {
    var records = new ArrayList<MetadataRecord>();
    for (int id = 1; id <= 2; id++) {
      var incarnation = new Incarnation(id);
      records.add(
          new MetadataRecord.BrokerRegistered(
              new NodeId(id),
              new UUID(1, id),
              incarnation,
              new Endpoint("host" + id, 9092),
              Optional.empty(),
              List.of(),
              false,
              false));
      if (!live) {
        records.add(new MetadataRecord.BrokerFenced(new NodeId(id), incarnation));
      }
    }
    ClusterImage image = ClusterImage.EMPTY.apply(records, records.size());
    peerLiveness.onImage(image);
    return image;
  }

  @Test
  void silentLivePeerIsReportedWithDuration() {
    image(true);
    assertThat(peerLiveness.silentPeers()).containsExactly(Map.entry(PEER, 0L));
    nowMs += 700;
    peerLiveness.onHeard(PEER);
    assertThat(peerLiveness.silentPeers()).isEmpty();
    nowMs += 5_000;
    assertThat(peerLiveness.silentPeers()).containsExactly(Map.entry(PEER, 5_000L));
    peerLiveness.onGone(PEER);
    assertThat(peerLiveness.silentPeers()).containsExactly(Map.entry(PEER, 5_000L));
  }

  @Test
  void silenceWhileFencedIsNotCounted() {
    image(true);
    peerLiveness.onHeard(PEER);
    image(false);
    nowMs += 60_000;
    assertThat(peerLiveness.silentPeers()).isEmpty();
    image(true);
    nowMs += 100;
    assertThat(peerLiveness.silentPeers()).containsExactly(Map.entry(PEER, 100L));
  }

  @Test
  void disconnectedPeerIsImmediatelyUnreachable() {
    peerLiveness.onHeard(PEER);
    nowMs += 900;
    peerLiveness.onHeard(PEER);
    peerLiveness.onGone(PEER);
    assertThat(peerLiveness.reachable(PEER)).isFalse();
    peerLiveness.onHeard(PEER);
    assertThat(peerLiveness.reachable(PEER)).isTrue();
  }

  @Test
  void peerIsUnresponsiveOnlyWhileFencedAndSilent() {
    long heardMs = nowMs;
    peerLiveness.onHeard(PEER);
    assertThat(peerLiveness.unresponsiveSinceMs(image(false).brokers())).isEmpty();
    nowMs += 1_001;
    assertThat(peerLiveness.unresponsiveSinceMs(image(true).brokers())).isEmpty();
    assertThat(peerLiveness.unresponsiveSinceMs(image(false).brokers())).hasValue(heardMs);
    peerLiveness.onHeard(PEER);
    assertThat(peerLiveness.unresponsiveSinceMs(image(false).brokers())).isEmpty();
  }

  @Test
  void peerWhoseProcessExitedIsNotUnresponsive() {
    peerLiveness.onHeard(PEER);
    peerLiveness.onGone(PEER);
    nowMs += 5_000;
    assertThat(peerLiveness.unresponsiveSinceMs(image(false).brokers())).isEmpty();
  }
}
