package io.dure.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.config.Feature;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.server.directory.MetaProperties;
import io.dure.wire.PeerHello;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests which brokers a cluster member admits. */
class AdmissionTest {
  private static final UUID CLUSTER = new UUID(7, 7);
  private static final MetaProperties SELF =
      new MetaProperties(new NodeId(1), Optional.of(CLUSTER), voters(1, 2, 3), List.of());

  /** 2026-11-26T12:00:00Z. */
  private static final long NOON_MS = 1_795_694_400_000L;

  private static final ClusterImage FOUNDED =
      ClusterImage.EMPTY.apply(List.of(new MetadataRecord.ClusterFormed(CLUSTER)), 1);

  private static List<NodeId> voters(int... ids) {
    return Arrays.stream(ids).mapToObj(NodeId::new).toList();
  }

  private static PeerHello node(int id, Optional<UUID> cluster, long wallMs) {
    return new PeerHello(
            new NodeId(id),
            new UUID(9, id),
            cluster,
            new Endpoint("h" + id, 9092),
            List.of(),
            List.of())
        .withFeatures(Feature.supported())
        .at(wallMs);
  }

  private static Optional<String> rejection(ClusterImage image, PeerHello peer) {
    return Admission.rejection(SELF, image, NOON_MS, peer);
  }

  @Test
  void newBrokerWithClockSkewIsRejectedWithBothTimes() {
    Optional<String> early = rejection(FOUNDED, node(4, Optional.empty(), NOON_MS - 3_600_000));
    Optional<String> late = rejection(FOUNDED, node(4, Optional.empty(), NOON_MS + 61_000));

    assertThat(early.orElseThrow())
        .contains("3600 s", "broker 4 at h4:9092 is 2026-11-26T11:00:00Z")
        .contains("broker 1 it is 2026-11-26T12:00:00Z", "correct the clock");
    assertThat(late).isPresent();
  }

  @Test
  void newBrokerWithSmallClockSkewIsAccepted() {
    assertThat(rejection(FOUNDED, node(4, Optional.empty(), NOON_MS + 59_000))).isEmpty();
  }

  @Test
  void existingMemberWithClockSkewIsAccepted() {
    assertThat(rejection(FOUNDED, node(4, Optional.of(CLUSTER), 0))).isEmpty();
  }

  @Test
  void memberWithEmptyDataDirectoryIsAccepted() {
    ClusterImage shrunk = FOUNDED.apply(List.of(new MetadataRecord.VotersChanged(voters(1, 2))), 2);

    assertThat(rejection(FOUNDED, node(3, Optional.empty(), NOON_MS))).isEmpty();
    assertThat(rejection(shrunk, node(3, Optional.empty(), NOON_MS))).isEmpty();
  }

  @Test
  void registeredIdCanBeConfiguredButNotClaimed() {
    PeerHello claim = node(4, Optional.empty(), NOON_MS);
    PeerHello replacement = claim.withHistory(DataDirectoryHistory.NONE.with(claim.process()));
    var registration =
        new MetadataRecord.BrokerRegistered(
            claim.node(),
            new UUID(8, 4),
            new Incarnation(2),
            claim.endpoint(),
            Optional.empty(),
            List.of(),
            false,
            false);
    ClusterImage registered = FOUNDED.apply(List.of(registration), 2);

    assertThat(rejection(FOUNDED, claim)).isEmpty();
    assertThat(rejection(registered, claim)).get().asString().contains("4 is already registered");
    assertThat(rejection(registered, replacement)).isEmpty();
  }

  @Test
  void brokerWithoutRequiredFeatureIsRejectedWithHint() {
    ClusterImage later =
        FOUNDED.apply(List.of(new MetadataRecord.FeatureLevelSet("group.version", 1)), 2);
    List<FeatureRange> earlier = List.of(new FeatureRange("group.version", 0, 0));
    PeerHello member = node(4, Optional.of(CLUSTER), NOON_MS);

    assertThat(rejection(later, member)).isEmpty();
    assertThat(rejection(FOUNDED, member.withFeatures(earlier))).isEmpty();
    assertThat(rejection(later, member.withFeatures(earlier)).orElseThrow())
        .contains(
            "is at level 1 of group.version",
            "broker 4 at h4:9092 supports no level of this feature")
        .contains("the same release as the other brokers", "upgrade set-level group.version=0");
  }

  @Test
  void unsupportedDowngradeIsNotSuggested() {
    ClusterImage later =
        FOUNDED.apply(List.of(new MetadataRecord.FeatureLevelSet("metadata.version", 33)), 2);
    PeerHello earlier =
        node(4, Optional.of(CLUSTER), NOON_MS)
            .withFeatures(List.of(new FeatureRange("metadata.version", 30, 32)));

    assertThat(rejection(later, earlier).orElseThrow())
        .contains("supports only 30-32")
        .doesNotContain("set-level");
  }

  @Test
  void clocksAreNotComparedBeforeClusterIsFormed() {
    assertThat(rejection(ClusterImage.EMPTY, node(4, Optional.empty(), 0))).isEmpty();
  }
}
