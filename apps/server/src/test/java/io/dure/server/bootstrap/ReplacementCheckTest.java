package io.dure.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The members were started with the names a, b and c, and advertise h1, h2 and h3. */
class ReplacementCheckTest {
  private static final PeerHello SELF =
      empty(1, "h1", "1@a:1", "2@b:1", "3@c:1")
          .with(Optional.of(new UUID(7, 7)), List.of(new NodeId(1), new NodeId(2), new NodeId(3)))
          .withConfiguredClusterId(Optional.of("ours"));

  private static PeerHello empty(int node, String host, String... founders) {
    return new PeerHello(
        new NodeId(node),
        new UUID(9, node),
        Optional.empty(),
        new Endpoint(host, 1),
        List.of(founders),
        List.of());
  }

  private static Optional<String> rejection(PeerHello peer) {
    return ReplacementCheck.rejection(SELF, List.of("h2:1", "h3:1"), peer);
  }

  @Test
  void founderOfAnotherClusterWithOneStaleAddressIsRejected() {
    assertThat(rejection(empty(2, "y", "alias:1", "y:1", "z:1"))).isPresent();
    assertThat(rejection(empty(2, "y", "h1:1", "y:1", "z:1")).orElseThrow())
        .contains("--node 2 --join h1:1");
  }

  @Test
  void replacementAtTheSameAddressMaySpellItsListDifferently() {
    assertThat(rejection(empty(2, "h2", "x:1", "y:1", "z:1"))).isEmpty();
  }

  @Test
  void replacementAtANewAddressIsRecognizedByItsList() {
    assertThat(rejection(empty(2, "new", "a:1", "b:1", "c:1"))).isEmpty();
    assertThat(rejection(empty(2, "new", "1@A:1", "2@new:1", "3@h3:1"))).isEmpty();
    assertThat(rejection(empty(2, "new", "1", "2", "3"))).isEmpty();
  }

  @Test
  void brokerThatJoinsOrNamesTheClusterIsAccepted() {
    PeerHello moved = empty(2, "y", "x:1", "y:1", "z:1");
    assertThat(rejection(moved.with(SELF.cluster(), SELF.voters()))).isEmpty();
    assertThat(rejection(moved.withConfiguredClusterId(Optional.of("ours")))).isEmpty();
    assertThat(rejection(empty(2, "y"))).isEmpty();
    assertThat(rejection(empty(4, "y", "x:1", "y:1", "z:1"))).isEmpty();
  }
}
