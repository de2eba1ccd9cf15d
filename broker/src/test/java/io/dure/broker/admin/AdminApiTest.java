package io.dure.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.broker.FakeCluster;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.ResourcePermission;
import io.dure.codec.FieldWriter;
import io.dure.memory.Budget;
import io.dure.memory.MemoryUse;
import io.dure.metadata.MetadataRecord.FeatureLevelSet;
import io.dure.metadata.MetadataRecord.TopicConfigured;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorRecovery;
import io.dure.model.MirrorSource;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.NodeStatus;
import io.dure.rpc.PeerRequest.Relay;
import io.dure.rpc.ReplicaReport;
import io.dure.rpc.RequestCodec;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.AdminFrame;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the permissions, errors and routing of admin requests. */
class AdminApiTest {
  private static final NodeId SELF = NodeId.of(1);
  private static final NodeId OTHER = NodeId.of(3);

  private static final List<AdminRequest<?>> READING =
      List.of(
          new DescribeNode(SELF),
          new AdminRequest.ListUnflushedTopics(SELF),
          new DescribeReplicas(SELF, List.of()),
          new AdminRequest.DescribeBalance(),
          new AdminRequest.ListTopicProducers(SELF, "my-topic"),
          new MirrorAdminRequest.DescribeMirrors(Optional.empty()),
          new AdminRequest.DescribeAuthorities());

  private static final List<AdminRequest<?>> PRIVILEGED =
      List.of(
          new AdminRequest.CreateJoinToken(45, Optional.of(2)),
          new AdminRequest.ListJoinTokens(),
          new AdminRequest.RevokeJoinToken("0123456789abcdef", Optional.empty()),
          new AdminRequest.AddAuthority(),
          new AdminRequest.UseAuthority("1a2b"),
          new AdminRequest.DropAuthority("my-kafka.v2"));

  private static final MirrorSource SOURCE = new MirrorSource("127.0.0.1:1", Map.of());
  private static final List<AdminRequest<?>> MIRRORING =
      List.of(
          new MirrorAdminRequest.CheckSource(SOURCE, MirrorOptions.DEFAULTS),
          new MirrorAdminRequest.CreateMirror("old", SOURCE, MirrorOptions.DEFAULTS),
          new MirrorAdminRequest.AlterMirror(
              "old", Optional.of(SOURCE), Optional.empty(), Optional.of(true), Optional.empty()),
          new MirrorAdminRequest.RecoverMirror("old", List.of(), MirrorRecovery.RETRY),
          new MirrorAdminRequest.DeleteMirror("old", false),
          new MirrorAdminRequest.SwitchMirror("old", List.of(), false, false),
          new MirrorAdminRequest.CancelPromotion("old"),
          new MirrorAdminRequest.VerifyMirror("old", "my-topic", 0, new UUID(1, 1), 0));

  private final AdminFixture fixture = new AdminFixture();
  private final FakeCluster cluster = fixture.cluster;
  private AdminApi api = fixture.secureApi();

  private AdminFrame.Response send(ByteBuffer body) {
    List<AdminFrame.Response> responses = new ArrayList<>();
    api.handleEncoded(body, cluster.request(0), responses::add);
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

  private static Stream<Class<?>> records(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(AdminApiTest::records)
        : Stream.of(type);
  }

  @Test
  void permissionOfEveryRequestIsTested() {
    assertThat(
            Stream.of(READING, PRIVILEGED, MIRRORING)
                .flatMap(List::stream)
                .<Class<?>>map(Object::getClass))
        .containsExactlyInAnyOrderElementsOf(
            records(AdminRequest.class)
                // DeletedTopicRequestsTest tests the permissions on topics.
                .filter(type -> !AdminRequest.DeletedTopicRequest.class.isAssignableFrom(type))
                // QueueRequestsTest tests the permissions on share groups.
                .filter(type ->
                    !List.of(AdminRequest.DescribeQueue.class, AdminRequest.RedriveRecords.class)
                        .contains(type))
                .toList());
  }

  @Test
  void clientWithoutPermissionsOnClusterIsDenied() {
    cluster.access = FakeAccess.of(ResourcePermission.onCluster(AclOperation.DESCRIBE_CONFIGS));

    assertAllReturn(READING, WireError.CLUSTER_AUTHORIZATION_FAILED);
    assertAllReturn(PRIVILEGED, WireError.CLUSTER_AUTHORIZATION_FAILED);
    assertThat(fixture.executed).isEmpty();
  }

  @Test
  void describeOnClusterAllowsOnlyReading() {
    cluster.access = FakeAccess.of(ResourcePermission.onCluster(AclOperation.DESCRIBE));
    assertAllReturn(
        List.of(new AdminRequest.ListTopicProducers(SELF, "my-topic")),
        WireError.TOPIC_AUTHORIZATION_FAILED);
    cluster.access =
        FakeAccess.of(
            ResourcePermission.onCluster(AclOperation.DESCRIBE),
            new ResourcePermission(AclOperation.DESCRIBE, ResourceType.TOPIC, "my-topic"));

    assertAllReturn(READING, WireError.NONE);
    assertAllReturn(PRIVILEGED, WireError.CLUSTER_AUTHORIZATION_FAILED);
    assertThat(fixture.executed).containsExactly("SHOW");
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
  void mirrorsRequireAlterOnCluster() {
    cluster.access = FakeAccess.of(ResourcePermission.onCluster(AclOperation.DESCRIBE));
    assertAllReturn(MIRRORING, WireError.CLUSTER_AUTHORIZATION_FAILED);

    cluster.access = FakeAccess.of(ResourcePermission.onCluster(AclOperation.ALTER));
    assertAllReturn(MIRRORING, WireError.RESOURCE_NOT_FOUND);
  }

  @Test
  void anonymousClientMayChangeMirrorsOnlyOnInsecureCluster() {
    cluster.principal = Request.ANONYMOUS;
    assertAllReturn(MIRRORING, WireError.CLUSTER_AUTHORIZATION_FAILED);

    api = fixture.openApi();
    assertAllReturn(MIRRORING, WireError.RESOURCE_NOT_FOUND);
  }

  @Test
  void anonymousSuperUserMayOnlyRead() {
    cluster.principal = Request.ANONYMOUS;

    assertAllReturn(READING, WireError.NONE);
    assertAllReturn(PRIVILEGED, WireError.CLUSTER_AUTHORIZATION_FAILED);
    assertThat(fixture.executed).containsExactly("SHOW");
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
    ByteBuffer ofPeer = RequestCodec.encode(new Relay(new DescribeNode(SELF)));
    ByteBuffer truncated = RequestCodec.encode(new DescribeNode(SELF)).limit(2);

    assertThat(unknown.errorCode()).isEqualTo(WireError.UNSUPPORTED_VERSION.code());
    assertThat(unknown.message()).contains("Upgrade the broker");
    assertThat(send(ofPeer).errorCode()).isEqualTo(WireError.UNSUPPORTED_VERSION.code());
    assertThat(send(truncated).errorCode()).isEqualTo(WireError.INVALID_REQUEST.code());
  }

  @Test
  void unknownMemoryBudgetIsSkipped() {
    var known = new MemoryUse(Budget.GROUPS, 100, 90, 7, 5);
    var status =
        new NodeStatus(
            Map.of(),
            List.of(),
            List.of(),
            List.of(new NodeStatus.Share("future", 1, 1, 0, 0), NodeStatus.Share.of(known)),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            List.of());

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
        .containsExactly(Map.entry(open, new ReplicaReport(5, 4, 1, 70, 700, Optional.empty())));
  }

  @Test
  void topicsThatSkipTheFlushAreListed() {
    var clicks = cluster.topic("clicks", 1);
    cluster.write(
        new FeatureLevelSet("dure.durability.version", 1),
        new TopicConfigured(clicks, "durability", Optional.of("replicated")));

    assertThat(call(new AdminRequest.ListUnflushedTopics(SELF)).topics()).containsExactly("clicks");
  }

  @Test
  void requestForAnotherNodeIsForwarded() {
    fixture.reports.registerWith(cluster.handlersOf(OTHER));

    assertThat(call(new DescribeNode(OTHER))).isEqualTo(AdminFixture.STATUS);
  }

  @Test
  void controllerRelaysRequestWhenLinkIsDown() {
    var controller = new AdminFixture();
    controller.reports.registerWith(controller.cluster.handlersOf(OTHER));
    var handlers = new RequestHandlers();
    controller.reports.registerWith(handlers);
    cluster
        .handlersOf(NodeId.of(2))
        .register(
            Relay.class,
            (relay, respond) -> {
              handlers.handle(relay, respond);
              controller.cluster.loop.turn();
            });

    assertThat(call(new DescribeNode(OTHER))).isEqualTo(AdminFixture.STATUS);
  }

  @Test
  void unreachableNodeTimesOut() {
    assertAllReturn(List.of(new DescribeNode(OTHER)), WireError.REQUEST_TIMED_OUT);
  }
}
