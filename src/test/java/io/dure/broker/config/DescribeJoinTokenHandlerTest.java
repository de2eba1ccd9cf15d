package io.dure.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.FakeCluster;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.JoinTokens;
import io.dure.broker.request.Right;
import io.dure.security.AclOperation;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which clients may manage join tokens. */
class DescribeJoinTokenHandlerTest {
  private static final List<String> OPERATIONS =
      List.of(
          "join.token.45",
          "join.token.45.uses.2",
          "join.token.list",
          "join.token.revoke.0123456789abcdef");

  private final FakeCluster cluster = new FakeCluster();
  private final List<String> calls = new ArrayList<>();

  private final class Recorder implements JoinTokens {
    @Override
    public String create(int minutes, OptionalInt maxUses, String client) {
      calls.add(minutes + " " + maxUses.orElse(0) + " " + client);
      return "token";
    }

    @Override
    public List<Listed> list() {
      calls.add("list");
      return List.of();
    }

    @Override
    public void revoke(String id, OptionalLong endMs, String client) {
      calls.add(id + " " + client);
    }
  }

  @BeforeEach
  void logIn() {
    cluster.principal = "User:ann";
  }

  private static DescribeConfigsRequestData asking(String name) {
    var request = new DescribeConfigsRequestData();
    request.resources().add(new DescribeConfigsResource().setResourceName(name));
    return request;
  }

  private DescribeConfigsResult ask(Optional<JoinTokens> tokens, String name) {
    var reply = new FakeReply<DescribeConfigsResponseData>(ApiKeys.DESCRIBE_CONFIGS, (short) 4);
    assertThat(DescribeJoinTokenHandler.isAsked(asking(name))).isTrue();
    new DescribeJoinTokenHandler(tokens, Runnable::run)
        .handle(asking(name), cluster.request(4), reply);
    return reply.get().results().getFirst();
  }

  private void assertAllReturn(WireError error) {
    for (String name : OPERATIONS) {
      assertThat(ask(Optional.of(new Recorder()), name).errorCode()).isEqualTo(error.code());
    }
  }

  @Test
  void clientWithAlterOnClusterIsServed() {
    cluster.access = FakeAccess.of(Right.onCluster(AclOperation.ALTER));
    assertAllReturn(WireError.NONE);
    assertThat(calls)
        .containsExactly(
            "45 0 User:ann at 127.0.0.1",
            "45 2 User:ann at 127.0.0.1",
            "list",
            "0123456789abcdef User:ann at 127.0.0.1");
  }

  @Test
  void clientWithoutAlterIsDenied() {
    cluster.access = FakeAccess.of(Right.onCluster(AclOperation.DESCRIBE_CONFIGS));
    assertAllReturn(WireError.CLUSTER_AUTHORIZATION_FAILED);
    assertThat(calls).isEmpty();
  }

  @Test
  void anonymousSuperUserIsDenied() {
    cluster.principal = Request.ANONYMOUS;
    assertAllReturn(WireError.CLUSTER_AUTHORIZATION_FAILED);
    assertThat(calls).isEmpty();
  }

  @Test
  void anOpenClusterHasNone() {
    assertThat(ask(Optional.empty(), "join.token.45").errorCode())
        .isEqualTo(WireError.INVALID_REQUEST.code());
    assertThat(DescribeJoinTokenHandler.isAsked(asking("balance.plan"))).isFalse();
  }
}
