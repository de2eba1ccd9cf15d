package io.dure.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.FakeCluster;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.CertificateAuthorities.Answer;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Right;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** Who sees and changes the certificate authorities by a request, and how steps are named. */
class DescribeAuthoritiesHandlerTest {
  private final FakeCluster cluster = new FakeCluster();
  private final List<String> taken = new ArrayList<>();
  private CertificateAuthorities authorities =
      (step, name) -> {
        taken.add(step + name);
        return new Answer.Trusted(new TreeMap<>(Map.of(1, List.of("new", "old"))), "PEM");
      };

  private static DescribeConfigsRequestData asking(String name) {
    var request = new DescribeConfigsRequestData();
    request.resources().add(new DescribeConfigsResource().setResourceName(name));
    return request;
  }

  private DescribeConfigsResult ask(String name) {
    var reply = new FakeReply<DescribeConfigsResponseData>(ApiKeys.DESCRIBE_CONFIGS, (short) 4);
    DescribeConfigsRequestData request = asking(name);
    assertThat(DescribeAuthoritiesHandler.isAsked(request)).isTrue();
    new DescribeAuthoritiesHandler(authorities, Runnable::run)
        .handle(request, cluster.request(4), reply);
    return reply.get().results().getFirst();
  }

  @Test
  void anonymousSuperUserTakesNoStep() {
    assertThat(ask("authorities.add").errorMessage()).contains("needs a login");
    assertThat(taken).isEmpty();
  }

  @Test
  void whoMayChangeTheClusterTakesSteps() {
    cluster.principal = "User:ann";
    cluster.access = FakeAccess.of(Right.onCluster(AclOperation.ALTER));

    DescribeConfigsResult result = ask("authorities.add");
    ask("authorities.use.1a2b");
    ask("authorities.drop.my-kafka.v2");

    assertThat(result.configs())
        .extracting(config -> config.name() + "=" + config.value())
        .containsExactly("node.1=new old", "certificates=PEM");
    assertThat(taken).containsExactly("ADD", "USE1a2b", "DROPmy-kafka.v2");
  }

  @Test
  void whoMaySeeTheClusterOnlySeesThem() {
    cluster.access = FakeAccess.of(Right.onCluster(AclOperation.DESCRIBE));

    assertThat(ask("authorities").errorCode()).isZero();
    assertThat(ask("authorities.drop.3c4d").errorCode())
        .isEqualTo(WireError.CLUSTER_AUTHORIZATION_FAILED.code());
    assertThat(taken).containsExactly("SHOW");
  }

  @Test
  void anOpenClusterHasNone() {
    authorities = CertificateAuthorities.NONE;

    assertThat(ask("authorities.add").errorCode()).isEqualTo(WireError.INVALID_REQUEST.code());
    assertThat(DescribeAuthoritiesHandler.isAsked(asking("authorities.use"))).isFalse();
  }
}
