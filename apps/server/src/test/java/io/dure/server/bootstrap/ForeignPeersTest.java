package io.dure.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.server.directory.MetaProperties;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Broker N advertises hN:1. */
class ForeignPeersTest {
  private static final Optional<UUID> REAL = Optional.of(new UUID(1, 1));
  private static final Optional<UUID> OTHER = Optional.of(new UUID(2, 2));
  private static final MetaProperties ALONE = broker(1, OTHER);
  private static final MetaProperties MEMBER = knowing(broker(2, REAL), 1, "h1");

  @Test
  void memberGivesWayOnlyToItsOwnCluster() {
    assertThat(mayEndStartup(MEMBER, ALONE)).isFalse();
    assertThat(mayEndStartup(MEMBER, broker(1, Optional.empty()))).isFalse();
    assertThat(ForeignPeers.mayEndStartup(MEMBER, Optional.empty())).isFalse();
    assertThat(mayEndStartup(MEMBER, broker(3, REAL))).isTrue();
  }

  @Test
  void newOrSingleBrokerGivesWayToAnyPeer() {
    assertThat(mayEndStartup(ALONE, MEMBER)).isTrue();
    assertThat(mayEndStartup(broker(3, Optional.empty()), MEMBER)).isTrue();
  }

  @Test
  void singleFounderIsClaimedOnlyWithItsIdAndItsAddress() {
    assertThat(isClaimed(ALONE, MEMBER)).isTrue();
    assertThat(isClaimed(broker(1, Optional.empty()), MEMBER)).isTrue();
    assertThat(isClaimed(ALONE, knowing(MEMBER, 1, "elsewhere"))).isFalse();
    assertThat(isClaimed(ALONE, knowing(MEMBER, 3, "h1"))).isFalse();
  }

  @Test
  void founderWithMembersOrOfTheSameClusterIsNotClaimed() {
    assertThat(isClaimed(knowing(ALONE, 4, "h4"), MEMBER)).isFalse();
    assertThat(isClaimed(broker(1, REAL), MEMBER)).isFalse();
  }

  private static boolean mayEndStartup(MetaProperties own, MetaProperties peer) {
    return ForeignPeers.mayEndStartup(own, Optional.of(hello(peer)));
  }

  private static boolean isClaimed(MetaProperties own, MetaProperties peer) {
    return ForeignPeers.isClaimedBy(own, hello(own), hello(peer));
  }

  private static MetaProperties broker(int node, Optional<UUID> cluster) {
    return new MetaProperties(new NodeId(node), cluster, List.of(new NodeId(1)), List.of());
  }

  private static MetaProperties knowing(MetaProperties meta, int node, String host) {
    return meta.withMembers(Map.of(new NodeId(node), new Endpoint(host, 1)));
  }

  private static PeerHello hello(MetaProperties meta) {
    var address = new Endpoint("h" + meta.node().value(), 1);
    return new PeerHello(
            meta.node(), new UUID(3, 3), meta.cluster(), address, List.of(), meta.voters())
        .withMembers(meta.membersById());
  }
}
