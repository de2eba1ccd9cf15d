package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.broker.admin.AdminFixture;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.security.AccessLog;
import io.dure.broker.security.Authorization;
import io.dure.broker.security.DeniedOperation;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.Access;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.RequestCodec;
import io.dure.runtime.clients.ClientTable;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.wire.AdminFrame;
import io.dure.wire.ClientCall;
import io.dure.wire.ClientSoftware;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.Request;
import io.dure.wire.Responder;
import io.dure.wire.WireError;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/**
 * Tests which permissions handlers see for the sender of a request, and when requests wait for the
 * ACLs.
 */
class DispatcherTest {
  private static final Authorizer AUTHORIZER = new Authorizer(Set.of("User:root"), false);

  private final FakeCluster cluster = new FakeCluster();
  private final List<Access> seen = new ArrayList<>();
  private final List<String> outcomes = new ArrayList<>();
  private AccessLog log = new AccessLog(cluster::wallMs);

  private Dispatcher dispatcher(Optional<Authorizer> authorizer) {
    log = new AccessLog(cluster::wallMs);
    Operations table = new AdminFixture().secureApi();
    table
        .read(
            ApiKeys.API_VERSIONS, Permission.NONE, new ApiVersionsHandler(cluster, table.served()))
        .<DescribeClusterRequestData, DescribeClusterResponseData>read(
            ApiKeys.DESCRIBE_CLUSTER,
            Permission.NONE,
            (_, context, reply) -> {
              seen.add(context.access());
              reply.send(new DescribeClusterResponseData());
            })
        .<ProduceRequestData, ProduceResponseData>traffic(
            ApiKeys.PRODUCE,
            Permission.NONE,
            (_, context, reply) -> {
              seen.add(context.access());
              reply.send(new ProduceResponseData());
            });
    return new Dispatcher(
        table,
        new Authorization(authorizer, cluster, log),
        cluster.quotas(),
        new ClientTable(MemoryBudget.unlimited(), cluster::nowMs),
        _ -> true);
  }

  private final class RecordingResponder implements Responder.Admin {
    @Override
    public void respond(AdminFrame.Response response) {
      outcomes.add(WireError.of(response.errorCode()).name());
    }

    @Override
    public void respond(ApiMessage response) {
      outcomes.add("answered");
    }

    @Override
    public void completeWithoutResponse() {
      outcomes.add("nothing");
    }

    @Override
    public void closeConnection(String reason) {
      outcomes.add("closed: " + reason);
    }
  }

  private void send(Dispatcher dispatcher, String principal, ApiKeys api, ApiMessage body) {
    dispatcher.dispatch(
        new Request(
            api,
            (short) 0,
            body,
            "client",
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000),
            new Endpoint("host1", 9091),
            principal,
            ClientSoftware.UNKNOWN,
            ConnectionSignals.NONE,
            cluster.loop,
            100),
        new RecordingResponder());
    cluster.loop.turn();
  }

  private void send(Dispatcher dispatcher, String principal) {
    send(dispatcher, principal, ApiKeys.DESCRIBE_CLUSTER, new DescribeClusterRequestData());
  }

  private void allow(String principal, String topic) {
    cluster.write(
        new MetadataRecord.AclCreated(
            new Acl(
                ResourcePattern.literal(ResourceType.TOPIC, topic),
                principal,
                Acl.ANY_HOST,
                AclOperation.READ,
                PermissionType.ALLOW)));
  }

  @Test
  void adminRequestWaitsForAclsAndDenialIsRecorded() {
    cluster.caughtUp = false;
    dispatcher(Optional.of(AUTHORIZER))
        .dispatchAdmin(
            new ClientCall.Admin(
                RequestCodec.encode(new AdminRequest.AddAuthority()),
                "client",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000),
                new Endpoint("host1", 9091),
                "User:ann",
                ClientSoftware.UNKNOWN,
                ConnectionSignals.NONE,
                cluster.loop,
                100),
            new RecordingResponder());
    cluster.loop.advance(100);
    assertThat(outcomes).isEmpty();

    cluster.caughtUp = true;
    cluster.loop.advance(100);

    assertThat(outcomes).containsExactly("CLUSTER_AUTHORIZATION_FAILED");
    assertThat(log.denials())
        .extracting(it -> it.subject().operation())
        .containsExactly(AclOperation.ALTER);
  }

  @Test
  void requestIsAllowedImmediatelyWithoutAuthorizer() {
    cluster.caughtUp = false;

    send(dispatcher(Optional.empty()), "User:ANONYMOUS");

    assertThat(seen).containsExactly(Access.ALL);
  }

  @Test
  void requestIsAuthorizedAgainstLatestImage() {
    Dispatcher dispatcher = dispatcher(Optional.of(AUTHORIZER));
    send(dispatcher, "User:ann");
    allow("User:ann", "orders");
    send(dispatcher, "User:ann");
    send(dispatcher, "User:bob");
    send(dispatcher, "User:root");

    assertThat(seen)
        .extracting(access -> access.allows(AclOperation.READ, ResourceType.TOPIC, "orders"))
        .containsExactly(false, true, false, true);
    assertThat(seen.get(1).operations(ResourceType.TOPIC, "orders"))
        .isEqualTo(1 << AclOperation.READ.code() | 1 << AclOperation.DESCRIBE.code());
  }

  @Test
  void requestWaitsUntilAclsAreLoaded() {
    Dispatcher dispatcher = dispatcher(Optional.of(AUTHORIZER));
    cluster.caughtUp = false;

    send(dispatcher, "User:ann");
    cluster.loop.advance(1_000);
    assertThat(outcomes).isEmpty();

    allow("User:ann", "orders");
    cluster.caughtUp = true;
    cluster.loop.advance(100);
    assertThat(outcomes).containsExactly("answered");
    assertThat(seen.getFirst().allows(AclOperation.READ, ResourceType.TOPIC, "orders")).isTrue();
  }

  @Test
  void superUsersAndUnrestrictedApisDoNotWaitForAcls() {
    Dispatcher dispatcher = dispatcher(Optional.of(AUTHORIZER));
    cluster.caughtUp = false;

    send(dispatcher, "User:root");
    send(dispatcher, "User:ann", ApiKeys.API_VERSIONS, new ApiVersionsRequestData());

    assertThat(outcomes).containsExactly("answered", "answered");
  }

  @Test
  void connectionIsClosedIfAclsAreNotLoadedInTime() {
    Dispatcher dispatcher = dispatcher(Optional.of(AUTHORIZER));
    cluster.caughtUp = false;

    send(dispatcher, "User:ann", ApiKeys.PRODUCE, new ProduceRequestData());
    assertThat(outcomes).singleElement().asString().contains("cannot authorize User:ann yet");

    send(dispatcher, "User:ann");
    cluster.loop.advance(4_000);
    assertThat(outcomes).hasSize(2).allMatch(end -> end.startsWith("closed"));
    assertThat(seen).isEmpty();
    assertThat(cluster.loop.timers()).isZero();
  }

  @Test
  void recentDenialsAreRecorded() {
    Dispatcher dispatcher = dispatcher(Optional.of(AUTHORIZER));
    send(dispatcher, "User:ann");
    Access access = seen.getFirst();

    access.allows(AclOperation.READ, ResourceType.TOPIC, "orders");
    access.allows(AclOperation.READ, ResourceType.TOPIC, "orders");
    access.allowsQuietly(AclOperation.READ, ResourceType.TOPIC, "hidden");

    DeniedOperation denial = log.denials().getFirst();
    assertThat(log.denials()).hasSize(1);
    assertThat(denial.times()).isEqualTo(2);
  }
}
