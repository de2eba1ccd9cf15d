package io.dure.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The members were started with the names a, b and c, and advertise h1, h2 and h3. */
class ClusterMembershipCheckTest {
  private static final PeerHello MEMBER =
      empty(1, "h1", "a:1", "b:1", "c:1")
          .with(Optional.of(new UUID(7, 7)), Stream.of(1, 2, 3).map(NodeId::new).toList())
          .withMembers(Map.of(new NodeId(2), "h2:1", new NodeId(3), "h3:1"))
          .withConfiguredClusterId(Optional.of("ours"));

  @Test
  void replacementAtTheMembersAddressMaySpellItsListDifferently() {
    assertThat(rejection(MEMBER, empty(2, "H2", "x:1", "y:1", "z:1"))).isEmpty();
  }

  @Test
  void founderAtAnotherAddressIsRejectedWhateverItsList() {
    assertThat(rejection(MEMBER, empty(2, "y", "h1:1", "y:1", "h3:1")).orElseThrow())
        .contains("--node 2 --join h1:1");
    assertThat(rejection(MEMBER, empty(2, "new", "a:1", "b:1", "c:1"))).isPresent();
    assertThat(rejection(MEMBER, empty(2, "new", "1", "2", "3"))).isPresent();
    assertThat(rejection(MEMBER, empty(2, "h3", "a:1", "b:1", "c:1"))).isPresent();
  }

  @Test
  void brokerThatJoinsOrNamesTheClusterMayHaveAnyAddress() {
    PeerHello moved = empty(2, "y", "x:1", "y:1", "z:1");
    assertThat(rejection(MEMBER, moved.with(MEMBER.cluster(), MEMBER.voters()))).isEmpty();
    assertThat(rejection(MEMBER, moved.withConfiguredClusterId(Optional.of("ours")))).isEmpty();
    assertThat(rejection(MEMBER, empty(2, "y"))).isEmpty();
  }

  @Test
  void founderThatHasNotRegisteredYetNeedsTheSameList() {
    PeerHello early = MEMBER.withMembers(Map.of(new NodeId(3), "h3:1"));

    assertThat(rejection(early, empty(2, "h2", "a:1", "b:1", "c:1"))).isEmpty();
    assertThat(rejection(early, empty(2, "y", "a:1", "y:1", "z:1"))).isPresent();
  }

  @Test
  void brokerThatIsFoundingItsOwnClusterIsRejectedEvenAtTheMembersAddress() {
    PeerHello founding = empty(2, "h2").with(Optional.empty(), List.of(new NodeId(2)));

    assertThat(rejection(MEMBER, founding).orElseThrow()).contains("founding a cluster of its own");
  }

  /** Either broker may have opened the connection. */
  private static Optional<String> rejection(PeerHello one, PeerHello other) {
    Optional<String> rejection = ClusterMembershipCheck.rejection(one, other);
    assertThat(ClusterMembershipCheck.rejection(other, one)).isEqualTo(rejection);
    return rejection;
  }

  private static PeerHello empty(int node, String host, String... founders) {
    return new PeerHello(
        new NodeId(node),
        new UUID(9, node),
        Optional.empty(),
        new Endpoint(host, 1),
        List.of(founders),
        List.of());
  }
}
