package io.dure.conformance;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import io.dure.base.GeneratedPage;
import io.dure.broker.PermissionsTable;
import io.dure.wire.Apis;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/**
 * Verifies that {@code docs/reference/protocol.md} lists the supported APIs. {@code ./dev docs}
 * regenerates the page.
 */
class ProtocolPageTest {

  private static final String TEMPLATE =
      """
      # Protocol support

      `./dev docs` generates this page from `wire.Apis` and the table of operations. Tests compare the responses in every
      listed version with Apache Kafka's, and `OperationsTest` tests the permissions and the effect of each row.

      ## Permissions

      If an authorizer is configured, each request requires the permissions below, as in Apache Kafka. A request needs
      each of those that semicolons separate. READ, WRITE, DELETE and ALTER imply DESCRIBE, and ALTER_CONFIGS
      implies DESCRIBE_CONFIGS. A denial has the error of the resource type, such as TOPIC_AUTHORIZATION_FAILED.
      A request that lists resources omits those that the client may not describe.
      A cluster created with `--secure` denies an anonymous client the operations for an authenticated user, whatever its ACLs.

      A *read* changes nothing. *Traffic* changes records, memberships, transactions or client metrics, and is not audited. Each
      *change* is recorded in the [audit log](../secure/audit.md).

      ## Supported APIs

      Unless the table says otherwise, these are all versions that the Kafka client library of this release defines.

      | API (key) | Versions | Required permissions | Effect |
      |---|---|---|---|
      %s

      * Produce versions 0 to 2 are advertised but rejected, because librdkafka disables itself otherwise (KAFKA-18659).
      * InitProducerId version 6 (two-phase commit) is unstable in Kafka.
      * Fetch is for clients only; replication has its own protocol.
      * Requests for delegation tokens are always rejected.
      * As in Kafka, ACL requests return SECURITY_DISABLED without an authorizer, SASL requests return ILLEGAL_SASL_STATE outside
        an authentication, and an unsupported version of ApiVersions receives a version 0 response.
      * The telemetry APIs are always advertised, so that clients can obtain an instance ID.

      ## Unsupported APIs

      %s

      ## Permissions for Dure's admin API

      The `dure` command and the console use [an additional API](../design/api.md#the-admin-api) for operations that Kafka does
      not have. Join tokens and CAs exist only in a cluster created with `--secure`.

      | Requests | Required permissions | Effect |
      |---|---|---|
      %s
      """;

  @Test
  void pageIsUpToDate() throws IOException {
    GeneratedPage.check("docs/reference/protocol.md", page());
  }

  private static String page() {
    Map<String, ApiKeys> apis =
        Apis.table().keySet().stream().collect(toMap(it -> it.name, it -> it));
    String unsupported =
        Arrays.stream(ApiKeys.values())
            .filter(api -> api.inScope(ListenerType.BROKER) && !apis.containsKey(api.name))
            .map(api -> "* %s (%d)".formatted(api.name, api.id))
            .collect(joining("\n"));
    return TEMPLATE.formatted(
        PermissionsTable.kafkaRows(name -> nameAndVersions(apis.get(name))),
        unsupported,
        PermissionsTable.adminRows());
  }

  private static String nameAndVersions(ApiKeys api) {
    var range = Apis.table().get(api);
    String supported = versions(range.min(), range.max());
    String defined = versions(api.oldestVersion(), api.latestVersion());
    String note = supported.equals(defined) ? "" : " (Kafka: " + defined + ")";
    return "%s (%d) | %s%s".formatted(api.name, api.id, supported, note);
  }

  private static String versions(short min, short max) {
    return min == max ? "" + min : min + " to " + max;
  }
}
