package io.dure.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.broker.FakeCluster;
import io.dure.broker.operation.AdminFrames;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.AdminRejection;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.Denial;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.ResourcePermission;
import io.dure.codec.FieldWriter;
import io.dure.memory.Budget;
import io.dure.memory.MemoryUse;
import io.dure.pki.ClusterCa;
import io.dure.pki.JoinToken;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.NodeStatus;
import io.dure.rpc.ReplicaReport;
import io.dure.rpc.RequestCodec;
import io.dure.security.AclOperation;
import io.dure.wire.AdminFrame;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the audit entries, errors and routing of admin requests. */
class AdminApiTest {
  private static final NodeId SELF = NodeId.of(1);
  private static final NodeId OTHER = NodeId.of(3);

  private static final List<AdminRequest<?>> PRIVILEGED =
      List.of(
          new AdminRequest.CreateJoinToken(45, Optional.of(2)),
          new AdminRequest.ListJoinTokens(),
          new AdminRequest.RevokeJoinToken("0123456789abcdef", Optional.empty()),
          new AdminRequest.AddAuthority(),
          new AdminRequest.UseAuthority("1a2b"),
          new AdminRequest.DropAuthority("my-kafka.v2"));

  private final AdminFixture fixture = new AdminFixture();
  private final FakeCluster cluster = fixture.cluster;
  private Operations api = fixture.secureApi();

  private AdminFrame.Response send(ByteBuffer body) {
    List<AdminFrame.Response> responses = new ArrayList<>();
    new AdminFrames(api).handle(body, cluster.request(0), responses::add);
    cluster.loop.turn();
    assertThat(responses).hasSize(1);
    return responses.getFirst();
  }

  private <R> R call(AdminRequest<R> request) {
    return RequestCodec.decodeResponse(request, send(RequestCodec.encode(request)).orThrow());
  }

  private void assertAllReturn(List<AdminRequest<?>> requests, WireError error) {
    for (AdminRequest<?> request : requests) {
      assertThat(WireError.of(send(RequestCodec.encode(request)).errorCode()))
          .as("%s", request)
          .isEqualTo(error);
    }
  }

  @Test
  void alterOnClusterAllowsTokensAndCaChanges() {
    cluster.access = FakeAccess.of(ResourcePermission.onCluster(AclOperation.ALTER));

    assertAllReturn(PRIVILEGED, WireError.NONE);
    assertThat(fixture.executed)
        .containsExactly(
            "45 2 User:ann at 127.0.0.1",
            "list",
            "0123456789abcdef User:ann at 127.0.0.1",
            "ADD",
            "USE1a2b",
            "DROPmy-kafka.v2");
  }

  @Test
  void tokensAndCaChangesAreAuditedWithoutSecrets() throws GeneralSecurityException {
    var token =
        JoinToken.create(
            ClusterCa.create(Instant.EPOCH),
            Instant.EPOCH,
            Duration.ofMinutes(45),
            OptionalInt.empty());
    fixture.token = token.text();

    assertAllReturn(PRIVILEGED, WireError.NONE);

    assertThat(cluster.audited)
        .containsExactly(
            "created join token " + token.id() + " for 45 minutes and 2 uses",
            "revoked join token 0123456789abcdef",
            "added a CA; the trusted CAs are [new, old]",
            "switched the brokers to CA 1a2b",
            "dropped CA my-kafka.v2");
  }

  @Test
  void failedCaChangeIsAuditedOnlyIfItMayHaveChangedSomething() {
    api =
        fixture.table(
            Optional.of(fixture.tokens()),
            (step, _) -> {
              if (step == CertificateAuthorities.Step.ADD) {
                throw new IllegalStateException("failed");
              }
              boolean isPartial = step == CertificateAuthorities.Step.DROP;
              throw new AdminRejection(
                  new Denial(WireError.INVALID_REQUEST, "no response", isPartial));
            });

    assertAllReturn(List.of(new AdminRequest.AddAuthority()), WireError.UNKNOWN_SERVER_ERROR);
    assertAllReturn(
        List.of(new AdminRequest.UseAuthority("a"), new AdminRequest.DropAuthority("b")),
        WireError.INVALID_REQUEST);

    assertThat(cluster.audited)
        .containsExactly(
            "added a CA (incomplete: The request failed; see the broker's log.)",
            "dropped CA b (incomplete: no response)");
  }

  @Test
  void insecureClusterRejectsTokenAndCaRequests() {
    cluster.principal = Request.ANONYMOUS;
    api = fixture.openApi();

    assertAllReturn(PRIVILEGED, WireError.INVALID_REQUEST);
  }

  @Test
  void unknownAndMalformedRequestsReturnErrors() {
    AdminFrame.Response unknown = send(new FieldWriter().varint(199).toBuffer());
    ByteBuffer ofPeer = RequestCodec.encode(new MirrorRequest.DescribeSync(new UUID(1, 1)));
    ByteBuffer truncated = RequestCodec.encode(new DescribeNode(SELF)).limit(2);

    assertThat(unknown.errorCode()).isEqualTo(WireError.UNSUPPORTED_VERSION.code());
    assertThat(unknown.message()).contains("Upgrade the broker");
    assertThat(send(ofPeer).errorCode()).isEqualTo(WireError.UNSUPPORTED_VERSION.code());
    assertThat(send(truncated).errorCode()).isEqualTo(WireError.INVALID_REQUEST.code());
  }

  @Test
  void unknownMemoryBudgetIsSkipped() {
    var known = new MemoryUse(Budget.GROUPS, 100, 90, 7, 5, Optional.empty());
    var status =
        new NodeStatus(
            Map.of(),
            List.of(),
            List.of(),
            List.of(
                new NodeStatus.Share("future", 1, 1, 0, 0, Optional.empty()),
                NodeStatus.Share.of(known)),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            "0.5.0",
            List.of(),
            Optional.empty(),
            List.of(),
            0,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty());

    assertThat(status.memory()).containsExactly(known);
  }

  @Test
  void onlyOpenReplicasAreReported() {
    var open = new DescribeReplicas.Partition("my-topic", 0);
    List<DescribeReplicas.Partition> partitions =
        List.of(
            open,
            new DescribeReplicas.Partition("my-topic", 1),
            new DescribeReplicas.Partition("my-topic", -1),
            new DescribeReplicas.Partition("other", 0));

    assertThat(call(new DescribeReplicas(SELF, partitions)).replicas())
        .containsExactly(
            Map.entry(
                open, new ReplicaReport(5, 4, 1, 70, 700, Optional.empty(), Optional.empty())));
  }

  @Test
  void requestForAnotherNodeIsForwarded() {
    fixture.reports.registerWith(cluster.handlersOf(OTHER));

    assertThat(call(new DescribeNode(OTHER))).isEqualTo(AdminFixture.STATUS);
  }

  @Test
  void unreachableNodeTimesOut() {
    assertAllReturn(List.of(new DescribeNode(OTHER)), WireError.REQUEST_TIMED_OUT);
  }
}
