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
 * Decides whether a cluster member accepts another broker, based on the metadata and the clocks.
 * Checks that need only the two hellos are in {@code net.ClusterMembershipCheck}.
 */
public final class Admission {
  /**
   * The maximum clock skew; a larger skew suggests that a clock is not set. No safety rule depends
   * on clocks, but record timestamps, retention and lookups by time do.
   */
  private static final long MAX_CLOCK_SKEW_MS = 60_000;

  private Admission() {}

  /**
   * Returns the reason for rejecting {@code peer}, or empty if it is accepted. The reason
   * identifies both brokers and suggests a fix.
   *
   * @param meta the identity of the deciding broker
   * @param image that broker's metadata
   * @param wallMs that broker's wall clock time
   */
  public static Optional<String> rejection(
      MetaProperties meta, ClusterImage image, long wallMs, PeerHello peer) {
    NodeId self = meta.node();
    boolean isNew = peer.cluster().isEmpty();
    boolean isMember = image.broker(peer.node()).isPresent();
    Optional<FeatureMismatch> mismatch = FeatureMismatch.between(image.features(), peer.features());
    if (mismatch.isPresent()) {
      return Optional.of(mismatch.get().message(peer.node(), peer.endpoint()));
    }
    if (isMember && peer.isIdClaim()) {
      return Optional.of(
          "broker ID %d is already registered, so the new broker at %s requests the next ID"
              .formatted(peer.node().value(), peer.endpoint()));
    }
    if (isNew && !isMember && image.clusterId().isPresent()) {
      return clockRejection(self, wallMs, peer);
    }
    return Optional.empty();
  }

  /**
   * Rejects a new broker whose clock is skewed. An existing member is never rejected for skew,
   * because its replicas are needed.
   */
  private static Optional<String> clockRejection(NodeId self, long wallMs, PeerHello peer) {
    long apartMs = Math.abs(peer.wallMs() - wallMs);
    return apartMs <= MAX_CLOCK_SKEW_MS
        ? Optional.empty()
        : Optional.of(
            ("clock skew of %d s exceeds the limit of %d s: the time on broker %d at %s is %s,"
                    + " and on broker %d it is %s; correct the clock and restart the broker")
                .formatted(
                    Duration.ofMillis(apartMs).toSeconds(),
                    MAX_CLOCK_SKEW_MS / 1000,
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
