package io.dure.console.api;

import static io.dure.rpc.SampleMirrors.HEALTHY;
import static io.dure.rpc.SampleMirrors.TRUNCATED;
import static io.dure.rpc.SampleMirrors.lagging;
import static io.dure.rpc.SampleMirrors.mirror;
import static io.dure.rpc.SampleMirrors.orders;
import static io.dure.rpc.SampleMirrors.sealed;
import static io.dure.rpc.SampleMirrors.stopped;
import static io.dure.rpc.SampleMirrors.topic;
import static io.dure.rpc.SampleMirrors.unreachable;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.console.FakeNode;
import io.dure.console.http.Query;
import io.dure.console.login.Permissions;
import io.dure.console.metrics.MetricsPage;
import io.dure.console.node.Events;
import io.dure.console.node.GroupLag;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorReport;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the pages and metrics of the mirror {@code old}, which copies the topic {@code orders}. */
class MirrorApiTest {
  private final FakeNode node = new FakeNode();
  private final ApiClient api = new ApiClient(node, Permissions.ALL, true);

  @BeforeEach
  void addMirror() {
    node.brokers(1);
    node.topic("orders", 2, 1);
    node.topic("local", 1, 1);
    node.mirror("orders", MirrorPhase.FOLLOWING);
  }

  private String metrics() throws IOException {
    var page = new MetricsPage(node, node, new Events(node::wallMs), new GroupLag(node, node));
    return new String(
        page.answer(Query.of("GET", "/metrics", "", "")).body(), StandardCharsets.UTF_8);
  }

  @Test
  void knownLagIsShownWithProgress() throws IOException {
    node.mirror = mirror(HEALTHY, orders(lagging(0, 0, 0), lagging(1, 20, 1_500)));

    assertThat(api.get("mirrors", ""))
        .contains("\"state\":\"COPYING\"", "\"lag\":20", "\"percent\":90");
    assertThat(metrics())
        .contains(
            "dure_mirror_lag_records{mirror=\"old\"} 20.0",
            "dure_mirror_lag_seconds{mirror=\"old\"} 1.5",
            "dure_mirror_group_offsets_age_seconds{mirror=\"old\"} 4.0",
            "dure_mirror_source_unreachable{mirror=\"old\"} 0.0");
  }

  @Test
  void unreachableSourceHasNoLag() throws IOException {
    node.mirror = mirror(unreachable(), orders(lagging(0, 0, 0)));

    assertThat(api.get("mirrors", ""))
        .contains("\"state\":\"WAITING\"")
        .doesNotContain("\"lag\"", "\"percent\"");
    assertThat(api.get("mirror", "mirror=old")).contains("MIRROR_SOURCE_UNREACHABLE");
    assertThat(metrics())
        .contains("dure_mirror_source_unreachable{mirror=\"old\"} 1.0")
        .doesNotContain("dure_mirror_lag_records{", "dure_mirror_lag_seconds{");
  }

  @Test
  void finishedMirrorDoesNotReportItsSourceAsUnreachable() throws IOException {
    node.mirror = mirror(unreachable(), topic("orders", MirrorPhase.PROMOTED, sealed(0, 0)));

    assertThat(metrics())
        .contains("dure_mirror_source_ahead_records{")
        .doesNotContain("dure_mirror_source_unreachable{");
  }

  @Test
  void partitionsArePagedWithStoppedOnesFirst() {
    node.mirror =
        mirror(
            HEALTHY,
            orders(
                IntStream.range(0, 10_000)
                    .mapToObj(i -> i == 9_000 ? stopped(i, TRUNCATED) : lagging(i, 0, 0))
                    .toArray(MirrorReport.Partition[]::new)));

    assertThat(api.get("mirror", "mirror=old"))
        .contains("\"total\":10000", "\"rows\":[{\"topic\":\"orders\",\"partition\":9000,")
        .hasSizeLessThan(30_000);
    assertThat(api.get("mirror", "mirror=old&from=9999"))
        .contains("\"rows\":[{\"topic\":\"orders\",\"partition\":9999,");
    assertThat(api.get("mirror", "mirror=old&filter=x")).contains("\"rows\":[]");
    assertThat(api.get("mirror", "mirror=other")).startsWith("404");
  }

  @Test
  void transactionsAreListedOnlyOnceTheyAreAborted() {
    node.mirror = mirror(HEALTHY, topic("orders", MirrorPhase.SEALING, sealed(0, 1)));
    assertThat(api.get("mirror", "mirror=old")).contains("\"abortedTotal\":0,\"aborted\":[]");

    node.mirror = mirror(HEALTHY, topic("orders", MirrorPhase.FAILED_OVER, sealed(0, 30)));
    assertThat(api.get("mirror", "mirror=old"))
        .contains("\"abortedTotal\":30", "\"producerId\":\"7\",\"firstOffset\":95");
  }

  @Test
  void readOnlyTopicOffersNoWritesUntilPromoted() {
    assertThat(api.get("rights", "topic=orders"))
        .contains(
            "\"mirror\":\"old\"",
            "\"read\":true",
            "\"write\":false",
            "\"delete\":false",
            "\"alter\":false");
    assertThat(api.get("topics", "")).containsOnlyOnce("\"mirror\":\"old\"");

    node.mirror("orders", MirrorPhase.PROMOTED);

    assertThat(api.get("rights", "topic=orders"))
        .contains("\"write\":true")
        .doesNotContain("mirror");
  }

  @Test
  void mirrorsRequireDescribeOnCluster() {
    var denied =
        new ApiClient(
            node,
            new Permissions() {
              @Override
              public boolean allows(AclOperation operation, ResourceType type, String name) {
                return type != ResourceType.CLUSTER;
              }

              @Override
              public boolean shows(AclOperation operation, ResourceType type, String name) {
                return allows(operation, type, name);
              }

              @Override
              public boolean showsOnAny(AclOperation operation, ResourceType type) {
                return allows(operation, type, "");
              }
            },
            true);

    assertThat(denied.get("mirrors", "")).startsWith("403");
    assertThat(denied.get("mirror", "mirror=old")).startsWith("403");
    assertThat(denied.get("pulse", "")).contains("\"mirrors\":false");
    assertThat(api.get("pulse", "")).contains("\"mirrors\":true");
  }
}
