package io.dure.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.Addresses;
import io.dure.config.ConfigException;
import io.dure.runtime.storage.FileDisk;
import io.dure.server.config.Config;
import io.dure.server.directory.MetaProperties;
import io.dure.wire.PeerHello;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a broker discovers the voters of its cluster. */
class MembershipTest {
  private static final String LIST = "h1:1,h2:2,h3:3";
  private static final UUID CLUSTER = new UUID(1, 2);

  @TempDir Path directory;

  @Test
  void singleBrokerIsOnlyVoter() throws ConfigException {
    assertThat(membership(Map.of(), fresh(7), "h1:1").voters()).contains(ids(7));
  }

  @Test
  void initialVoterWaitsForOthersEvenIfIdsAreListed() throws ConfigException {
    Membership membership = membership(Map.of("cluster", "1@h1:1,2@h2:2,3@h3:3"), fresh(1), "h1:1");
    assertThat(membership.waitsFor()).contains("h1:1", "h2:2", "h3:3");

    // Another initial voter may already belong to a cluster in which this broker had data.
    assertThat(membership.voters()).isEmpty();
    assertThat(membership.onHello(founder(2))).isFalse();
    assertThat(membership.onHello(founder(3))).isTrue();

    assertThat(membership.voters()).contains(ids(1, 2, 3));
  }

  @Test
  void unlistedVoterIdsAreLearnedFromHellos() throws ConfigException {
    Membership membership = membership(Map.of("cluster", LIST), fresh(1), "h1:1");
    assertThat(membership.voters()).isEmpty();

    assertThat(membership.onHello(founder(2))).isFalse();
    assertThat(membership.onHello(founder(2))).isFalse();
    assertThat(membership.onHello(founder(3))).isTrue();

    assertThat(membership.voters()).contains(ids(1, 2, 3));
  }

  @Test
  void lateInitialVoterLearnsVotersFromMember() throws ConfigException {
    Membership membership = membership(Map.of("cluster", LIST), fresh(1), "h1:1");

    assertThat(membership.onHello(member(2, ids(1, 2, 3)))).isTrue();

    assertThat(membership.voters()).contains(ids(1, 2, 3));
  }

  @Test
  void clusterFormedWithoutThisBrokerIsNotFormedAgain() throws ConfigException {
    Membership membership = membership(Map.of("cluster", LIST), fresh(4), "h1:1");

    assertThatThrownBy(() -> membership.onHello(member(2, ids(1, 2, 3))))
        .hasMessageContaining("--join");
  }

  @Test
  void joiningBrokerLearnsVotersFromMember() throws ConfigException {
    Membership membership = membership(Map.of("join", "h1:1,h2:2"), fresh(4), "h4:4");
    assertThat(membership.voters()).isEmpty();

    assertThat(membership.onHello(founder(2))).isFalse();
    assertThat(membership.onHello(member(2, ids(1, 2, 3)))).isTrue();

    assertThat(membership.voters()).contains(ids(1, 2, 3));
  }

  @Test
  void storedVotersRequireNoHello() throws ConfigException {
    var meta = new MetaProperties(new NodeId(1), Optional.of(CLUSTER), ids(1, 2), List.of("h2:2"));

    Membership membership = membership(Map.of(), meta, "h1:1");

    assertThat(membership.voters()).contains(ids(1, 2));
    assertThat(Membership.storedAddresses(meta)).containsExactly(new Endpoint("h2", 2));
  }

  @Test
  void clusterListInconsistentWithBrokerIsRejected() {
    assertThatThrownBy(() -> membership(Map.of("cluster", "1@h1:1,2@h2:2"), fresh(3), "h1:1"))
        .hasMessageContaining("as broker 1")
        .hasMessageContaining("has ID 3");
    assertThatThrownBy(() -> membership(Map.of("cluster", "1@h1:1,2@h2:2"), fresh(3), "h9:9"))
        .hasMessageContaining("--join");
    assertThatThrownBy(() -> membership(Map.of("cluster", "h1"), fresh(3), "h9:9"))
        .hasMessageContaining("h1");
  }

  @Test
  void brokerIdDefaultsToPositionInList() throws ConfigException {
    assertThat(Membership.defaultId(Config.of(Map.of("cluster", LIST)), new Endpoint("h3", 3)))
        .isEqualTo(new NodeId(3));
    assertThat(Membership.defaultId(Config.of(Map.of()), new Endpoint("h3", 3)))
        .isEqualTo(new NodeId(1));
  }

  @Test
  void identityIsStoredInDataDirectory() throws ConfigException {
    try (FileDisk disk = FileDisk.open(directory)) {
      assertThat(MetaProperties.read(disk, "here")).isEmpty();
      var meta =
          new MetaProperties(
              new NodeId(4), Optional.of(CLUSTER), ids(1, 2, 3), List.of("h1:1", "[::1]:2"));
      fresh(4).write(disk);
      assertThat(MetaProperties.read(disk, "here")).contains(fresh(4));
      meta.write(disk);
      assertThat(MetaProperties.read(disk, "here")).contains(meta);
    }
  }

  private static Membership membership(
      Map<String, String> settings, MetaProperties meta, String own) throws ConfigException {
    return Membership.of(Config.of(settings), meta, Addresses.read(own));
  }

  private static MetaProperties fresh(int node) {
    return new MetaProperties(new NodeId(node), Optional.empty(), List.of(), List.of());
  }

  private static PeerHello founder(int node) {
    return new PeerHello(
        new NodeId(node),
        new UUID(9, node),
        Optional.empty(),
        new Endpoint("h" + node, node),
        List.of(LIST.split(",")),
        List.of());
  }

  private static PeerHello member(int node, List<NodeId> voters) {
    return founder(node).with(Optional.of(CLUSTER), voters);
  }

  private static List<NodeId> ids(int... values) {
    return Arrays.stream(values).mapToObj(NodeId::new).toList();
  }
}
