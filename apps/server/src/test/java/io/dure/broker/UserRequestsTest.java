package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.broker.quota.QuotaKind;
import io.dure.rpc.PeerRequest.UserKafka;
import io.dure.rpc.RequestCodec;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the quotas of console users, and their requests to other brokers. */
class UserRequestsTest {
  private static final NodeId OTHER = new NodeId(2);
  private static final String WRITE = "POST messages?topic=" + TOPIC + "&partition=0&value=";

  private final ConsoleFixture console = new ConsoleFixture(false);

  private void limit(QuotaKind kind) {
    assertThat(
            console.send(
                "root",
                "POST security/quotas/set?user=root&client-id=dure-console&" + kind.key() + "=1"))
        .startsWith("200");
  }

  @Test
  void writeAfterExceededQuotaIsRejected() {
    limit(QuotaKind.PRODUCE);

    assertThat(console.send("root", WRITE + "x".repeat(1_000))).startsWith("200");
    assertThat(console.send("root", WRITE + "x"))
        .startsWith("429")
        .contains("producer_byte_rate quota of User:root", "Retry-After");

    assertThat(console.broker.partitions.appended).hasSize(1);
    assertThat(console.broker.handlers.quotas().recentWaits()).hasSize(1);
  }

  @Test
  void partitionChangesAfterExceededQuotaAreRejected() {
    limit(QuotaKind.PARTITIONS);

    assertThat(console.send("root", "POST topics?topic=a&partitions=100")).startsWith("200");

    assertThat(
            List.of(
                "topics?topic=b",
                "topic/partitions?topic=a&to=101",
                "topic/delete?topic=a&confirm=a"))
        .allSatisfy(it ->
            assertThat(console.send("root", "POST " + it))
                .startsWith("429")
                .contains("controller_mutation_rate", "Retry-After"));
    assertThat(console.broker.handlers.quotas().recentWaits()).hasSize(1);
  }

  @Test
  void brokerThatHasNotLoadedTheAclsExecutesNothing() {
    console.cluster.caughtUp = false;

    assertThat(console.send("root", "POST topics?topic=a")).startsWith("503");
    assertThat(console.send("root", "GET deleted")).startsWith("503");
    assertThat(console.cluster.sentToController).isEmpty();
  }

  @Test
  void otherBrokerReceivesTheUserAndDecides() {
    List<UserKafka.User> received = new ArrayList<>();
    console
        .cluster
        .handlersOf(OTHER)
        .register(
            UserKafka.class,
            (request, respond) -> {
              var decoded = (UserKafka) RequestCodec.decode(RequestCodec.encode(request));
              received.add(decoded.user());
              var denied = new UserKafka.Denied(AclOperation.WRITE, ResourceType.TOPIC, TOPIC);
              respond.accept(
                  Optional.of(
                      RequestCodec.decodeResponse(
                          request, RequestCodec.encodeResponse(request, denied))));
            });

    assertThat(console.send("root", WRITE.replace("partition=0", "partition=1"))).startsWith("403");

    assertThat(received).containsExactly(new UserKafka.User("User:root", "10.0.0.9"));
    assertThat(console.cluster.sentToNodes).doesNotContainKey(OTHER);
  }
}
