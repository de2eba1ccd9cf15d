package io.dure.console.api;

import static io.dure.base.JsonAssertions.assertJson;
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
import io.dure.console.metrics.MetricsPage;
import io.dure.console.node.Events;
import io.dure.http.Query;
import io.dure.http.login.FakeAccounts;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import io.dure.operations.GroupLag;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SampleMirrors;
import io.dure.rpc.SyncStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the pages and metrics of the mirror {@code old}, which copies the topic {@code orders}. */
class MirrorApiTest {
  private final FakeNode node = new FakeNode();
  private final ApiClient api = new ApiClient(node, true);

  @BeforeEach
  void addMirror() {
    node.brokers(1);
    node.topic("orders", 2, 1);
    node.topic("local", 1, 1);
    node.mirror("orders", MirrorPhase.FOLLOWING);
  }

  private String metrics() throws IOException {
    var page = new MetricsPage(node, new Events(node::wallMs), new GroupLag(node, node.admin));
    return new String(
        page.handle(Query.of("GET", "/metrics", "", "")).body(), StandardCharsets.UTF_8);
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
  void skippedRecordsAreNotCountedAsAProblem() throws IOException {
    var found = List.of(Code.RECORDS_SKIPPED.of("orders-0", "S."), Code.NO_ACL.of("orders", "N."));
    node.mirror = mirror(SampleMirrors.finding(found), orders(lagging(0, 0, 0)));

    assertThat(metrics()).contains("dure_mirror_problems{mirror=\"old\"} 1.0");
  }

  @Test
  void mirrorKeepsItsFields() {
    var grown = List.of(new SyncStatus.Growth("done", 0, 5, 6));
    var sync =
        new SyncStatus(
            Optional.empty(),
            Optional.empty(),
            List.of("B."),
            List.of("P."),
            2,
            Optional.of(4_000L),
            1,
            grown,
            List.of(),
            List.of(),
            Optional.of(0L));
    node.mirror =
        mirror(
            sync,
            orders(lagging(0, 20, 1_500)),
            topic("done", MirrorPhase.FAILED_OVER, sealed(0, 1)));

    assertJson(
        api.get("mirror", "mirror=old")
            .substring(4)
            .replaceFirst("\"findings\":.*,(\"abortedTotal)", "$1"),
        """
        {'name':'old', 'source':'127.0.0.1:1', 'topics':2, 'partitions':2, 'stopped':0,
        'state':'COPYING', 'bytesPerSecond':50, 'lag':20, 'behindMs':1500, 'contactAgeMs':200,
        'percent':81, 'sourceAhead':1, 'sourceClusterId':'source-id', 'rateLimit':104857600,
        'sync':{'groups':2, 'acls':1, 'offsetsAgeMs':4000, 'blockers':['B.'], 'problems':['P.'],
        'grown':[{'topic':'done', 'partition':0, 'end':5, 'sourceEnd':6}]}, 'abortedTotal':1,
        'aborted':[{'topic':'done', 'partition':0, 'producerId':'7', 'firstOffset':95}],
        'total':2, 'from':0, 'page':100, 'rows':[{'topic':'orders', 'partition':0, 'leader':1,
        'state':'COPYING', 'bytesPerSecond':50, 'lag':20, 'behindMs':1500, 'contactAgeMs':200,
        'end':100, 'sourceEnd':120},{'topic':'done', 'partition':0, 'leader':1,
        'state':'FAILED_OVER', 'bytesPerSecond':0, 'end':100, 'sourceEnd':120}]}
        """);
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
    var denied = new ApiClient(node, ApiClient.permissionsOf("ann", new FakeAccounts()), true);

    assertThat(denied.get("mirrors", "")).startsWith("403");
    assertThat(denied.get("mirror", "mirror=old")).startsWith("403");
    assertThat(denied.get("pulse", "")).contains("\"mirrors\":false");
    assertThat(api.get("pulse", "")).contains("\"mirrors\":true");
  }
}
