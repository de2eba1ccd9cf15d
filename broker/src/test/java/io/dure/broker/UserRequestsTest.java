package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.broker.quota.QuotaKind;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.ResourcePermission;
import io.dure.rpc.PeerRequest.UserKafka;
import io.dure.rpc.RequestCodec;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the quotas of console users, and their requests to brokers of this and earlier releases.
 */
class UserRequestsTest {
  private static final NodeId OTHER = new NodeId(2);
  private static final UserKafka.User ANN = new UserKafka.User("User:ann", "10.0.0.9");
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

  /** Returns the rules of the requests that the console sends to leaders and coordinators. */
  static List<PermissionsRule> remoteRules() {
    var apis =
        Set.of(
            ApiKeys.PRODUCE,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.DELETE_GROUPS);
    return PermissionsTable.rules().stream()
        .filter(it -> apis.contains(it.api()) && !it.what().equals("transactional"))
        .toList();
  }

  /**
   * Sends a request to a broker that knows only the requests of nodes, and responds with success.
   */
  private static Optional<UserKafka.Response> sendToEarlierRelease(
      ConsoleFixture console, PermissionsRule rule) {
    ApiMessage request = rule.request().apply(console.broker);
    var leader = new AuthorizationFixture();
    ApiMessage response = leader.call(rule.api(), rule.version(), rule.request().apply(leader));
    short version = (short) rule.version();
    console.cluster.nodes.put(
        OTHER,
        (_, respond) ->
            respond.accept(Optional.of(ForwardedRequestCodec.response(response, version))));
    console.broker.resign();
    console.broker.audited.clear();
    return console.nodes.sendAs(ANN, OTHER, version, request, 1_000);
  }

  @Test
  void earlierReleaseReceivesNoRequestThatLacksPermission() {
    assertThat(remoteRules()).hasSize(6).allSatisfy(UserRequestsTest::assertEachIsRequired);
  }

  private static void assertEachIsRequired(PermissionsRule rule) {
    for (ResourcePermission missing : rule.needs().keySet()) {
      var each = new ConsoleFixture(false);
      rule.needs().keySet().stream()
          .filter(it -> !it.equals(missing))
          .forEach(it -> each.allow("ann", it));

      assertThat(sendToEarlierRelease(each, rule))
          .contains(new UserKafka.Denied(missing.operation(), missing.type(), missing.name()));
      assertThat(each.cluster.sentToNodes).doesNotContainKey(OTHER);
    }
  }

  @ParameterizedTest
  @MethodSource("remoteRules")
  void earlierReleaseReceivesPermittedRequest(PermissionsRule rule) {
    rule.needs().keySet().forEach(it -> console.allow("ann", it));

    assertThat(sendToEarlierRelease(console, rule)).containsInstanceOf(UserKafka.Handled.class);

    assertThat(console.cluster.sentToNodes.get(OTHER)).hasSize(1);
  }

  @Test
  void senderAuditsTheChangeThatAnEarlierReleaseMakes() {
    PermissionsRule rule =
        remoteRules().stream()
            .filter(it -> it.api() == ApiKeys.OFFSET_COMMIT)
            .findFirst()
            .orElseThrow();
    rule.needs().keySet().forEach(it -> console.allow("ann", it));

    sendToEarlierRelease(console, rule);

    assertThat(console.broker.audited)
        .singleElement()
        .asString()
        .startsWith("User:ann, console at 10.0.0.9");
  }

  @Test
  void earlierReleaseReceivesNoListingThatItWouldNotFilter() {
    assertThat(console.nodes.sendAs(ANN, OTHER, (short) 5, new ListGroupsRequestData(), 1_000))
        .isEmpty();
    assertThat(console.cluster.sentToNodes).doesNotContainKey(OTHER);
  }

  @Test
  void currentReleaseReceivesTheUserAndDecides() {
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
