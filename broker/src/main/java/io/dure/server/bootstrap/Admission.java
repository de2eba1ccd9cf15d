package io.dure.server.bootstrap;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.FeatureMismatch;
import io.dure.server.directory.MetaProperties;
import io.dure.wire.PeerHello;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Decides whether a member of a cluster accepts another broker, by the metadata and the clocks.
 * Checks that need only the two hellos are in {@code net.ClusterMembershipCheck}.
 */
public final class Admission {
  /**
   * Clocks that differ by more are taken for not set. No safety rule depends on clocks, but record
   * timestamps, retention and lookups by time do.
   */
  private static final long CLOCKS_APART_MS = 60_000;

  private Admission() {}

  /**
   * Returns why {@code peer} is refused, naming both brokers and what the operator can do; empty if
   * it is accepted.
   *
   * @param meta of the broker that decides
   * @param image the metadata as that broker knows them
   * @param wallMs the wall clock of that broker
   */
  public static Optional<String> objection(
      MetaProperties meta, ClusterImage image, long wallMs, PeerHello peer) {
    NodeId self = meta.node();
    boolean isNew = peer.cluster().isEmpty();
    boolean isMember = image.broker(peer.node()).isPresent();
    Optional<FeatureMismatch> mismatch = FeatureMismatch.between(image.features(), peer.features());
    if (mismatch.isPresent()) {
      return Optional.of(mismatch.get().told(peer.node(), peer.endpoint()));
    }
    if (isNew && !isMember && image.clusterId().isPresent()) {
      return clockObjection(self, wallMs, peer);
    }
    return Optional.empty();
  }

  /**
   * Refuses a new broker whose clock differs. A member is never refused for that, as its replicas
   * are needed.
   */
  private static Optional<String> clockObjection(NodeId self, long wallMs, PeerHello peer) {
    long apartMs = Math.abs(peer.wallMs() - wallMs);
    return apartMs <= CLOCKS_APART_MS
        ? Optional.empty()
        : Optional.of(
            "the clocks differ by %d s, more than %d s: that of node %d at %s says %s, that of node %d %s; set the clock that is wrong and start again"
                .formatted(
                    Duration.ofMillis(apartMs).toSeconds(),
                    CLOCKS_APART_MS / 1000,
                    peer.node().value(),
                    peer.endpoint(),
                    time(peer.wallMs()),
                    self.value(),
                    time(wallMs)));
  }

  private static Instant time(long wallMs) {
    return Instant.ofEpochMilli(wallMs).truncatedTo(ChronoUnit.SECONDS);
  }
}
