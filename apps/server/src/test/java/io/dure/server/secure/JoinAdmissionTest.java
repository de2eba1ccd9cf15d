package io.dure.server.secure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.NodeId;
import io.dure.broker.ControllerRequestHandler;
import io.dure.broker.FakeCluster;
import io.dure.broker.RealController;
import io.dure.broker.request.AdminRejection;
import io.dure.metadata.MetadataRecord;
import io.dure.pki.ClusterCa;
import io.dure.pki.JoinToken;
import io.dure.pki.PendingToken;
import io.dure.pki.TrustedCas;
import io.dure.rpc.AdminRequest.CreateJoinToken;
import io.dure.rpc.AdminRequest.ListJoinTokens;
import io.dure.rpc.AdminRequest.RevokeJoinToken;
import io.dure.runtime.loop.SystemClock;
import io.dure.runtime.loop.SystemRng;
import io.dure.runtime.storage.PinnedDirectory;
import io.dure.wire.JoinRequest.Response;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests join tokens on one broker, with and without a controller. */
class JoinAdmissionTest {
  @TempDir private Path data;
  private final FakeCluster cluster = new FakeCluster();

  @SuppressWarnings("NullAway.Init")
  private NodeSecurity security;

  @SuppressWarnings("NullAway.Init")
  private NodeJoinTokens tokens;

  @BeforeEach
  void start() throws Exception {
    voters(3);
    security =
        NodeSecurity.open(
            PinnedDirectory.open(data), Optional.empty(), List.of(), true, new SystemClock());
    tokens = new NodeJoinTokens(security, cluster, cluster.audit.audit());
  }

  private void voters(int count) {
    cluster.write(
        new MetadataRecord.VotersChanged(
            IntStream.rangeClosed(1, count).mapToObj(NodeId::new).toList()));
    RealController.attach(cluster);
  }

  private void loseController() {
    cluster.controllerRequests =
        new ControllerRequestHandler((_, done) -> done.accept(Optional.empty()), new SystemRng());
  }

  private Response join(String token) {
    return new JoinAdmission(security, Optional.of(cluster)).decide(token, "10.0.0.2");
  }

  private String create(int minutes, Optional<Integer> maxUses) throws AdminRejection {
    return tokens.create(new CreateJoinToken(minutes, maxUses), "ann").token();
  }

  private List<ListJoinTokens.State> states() {
    return tokens.list().tokens().stream().map(ListJoinTokens.Token::state).toList();
  }

  @Test
  void limitedTokenIsRejectedAfterLastUse() throws Exception {
    String token = create(30, Optional.of(1));
    assertThat(states()).containsExactly(ListJoinTokens.State.ACTIVE);

    assertThat(join(token)).isInstanceOf(Response.Accepted.class);
    assertThat(join(token)).isInstanceOf(Response.Rejected.class);
    assertThat(states()).containsExactly(ListJoinTokens.State.USED);
  }

  @Test
  void revokingUnrecordedTokenDoesNotAffectNextToken() throws Exception {
    JoinToken token = security.joinToken(JoinToken.DEFAULT_LIFETIME, OptionalInt.empty());
    tokens.revoke(
        new RevokeJoinToken(token.id(), Optional.of(token.expiry().toEpochMilli())), "ann");

    assertThat(join(token.text())).isInstanceOf(Response.Rejected.class);
    assertThat(join(create(30, Optional.empty()))).isInstanceOf(Response.Accepted.class);
  }

  @Test
  void withoutControllerOnlyUnreportedLocalTokenWithoutLimitIsAccepted() throws Exception {
    String reported = create(60, Optional.empty());
    loseController();
    JoinToken local = security.joinToken(JoinToken.DEFAULT_LIFETIME, OptionalInt.empty());
    JoinToken limited = security.joinToken(JoinToken.DEFAULT_LIFETIME, OptionalInt.of(1));
    PendingToken.of(data, local).store();
    PendingToken.of(data, limited).store();
    tokens.recordPending();

    assertThat(join(reported)).isInstanceOf(Response.Undecided.class);
    assertThat(join(limited.text())).isInstanceOf(Response.Undecided.class);
    assertThat(join(local.text())).isInstanceOf(Response.Accepted.class);

    RealController.attach(cluster);
    tokens.recordPending();
    assertThat(PendingToken.in(data)).isEmpty();
    assertThat(tokens.list().tokens()).hasSize(3);
    assertThat(cluster.audited)
        .map(it -> it.split(",")[0])
        .containsExactlyInAnyOrder(
            "created join token " + local.id(), "created join token " + limited.id());
  }

  @Test
  void oneOfTwoVotersAdmitsTheOtherOnceItHasCaughtUp() throws Exception {
    voters(2);
    String token = create(30, Optional.empty());
    loseController();

    assertThat(join(token)).isInstanceOf(Response.Accepted.class);
    cluster.caughtUp = false;
    assertThat(join(token)).isInstanceOf(Response.Undecided.class);
  }

  @Test
  void brokerValidatesLifetimeAndUseLimit() {
    assertThatThrownBy(() -> create(43_201, Optional.empty()))
        .hasMessageContaining("1 to 43200 minutes");
    assertThatThrownBy(() -> create(30, Optional.of(0))).isInstanceOf(AdminRejection.class);
  }

  @Test
  void tokenOfReplacedCaIsRejected() throws Exception {
    String token = create(30, Optional.empty());
    ClusterCa first = security.authorities().current();
    ClusterCa second = ClusterCa.create(Instant.now());
    while (JoinToken.idPrefix(second).equals(JoinToken.idPrefix(first))) {
      second = ClusterCa.create(Instant.now());
    }
    List<String> hosts = List.of("localhost");
    assertThat(security.install(new TrustedCas(first, Optional.of(second)), hosts, () -> {}))
        .isEmpty();
    assertThat(security.install(new TrustedCas(second, Optional.of(first)), hosts, () -> {}))
        .isEmpty();

    assertThat(join(token)).isInstanceOf(Response.Rejected.class);
    assertThat(states()).containsExactly(ListJoinTokens.State.SUPERSEDED);
  }
}
