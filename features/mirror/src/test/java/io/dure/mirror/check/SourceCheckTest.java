package io.dure.mirror.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.broker.request.Ids;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.ScriptedLink;
import io.dure.mirror.source.Sources;
import io.dure.model.GroupUse;
import io.dure.model.MirrorOptions;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SourceReport;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** The findings for the source's identity, topics, settings and groups, and the check's limits. */
class SourceCheckTest extends SourceCheckFixture {
  @Test
  void healthySourceHasNoFindings() {
    assertThat(identify()).isEqualTo("Ok[value=source]");
    var orders = new SourceReport.Topic("orders", 2, 2 * (END - START), Optional.of(1_000L), false);
    assertThat(report())
        .isEqualTo(
            new SourceReport(
                "source", "2.8", 2, List.of(orders), 0, Optional.of(0), List.of(), List.of()));
  }

  @Test
  void remedyForAnOmittedSettingDependsOnItsEffectHere() {
    overrides.putAll(Map.of("flush.ms", "5", "min.insync.replicas", "2", "x", "1"));

    assertThat(report().findings())
        .map(SourceReport.Finding::remedy)
        .contains(
            "If the topics need it, set it on the copies.",
            "This cluster does not have this setting.")
        .anyMatch(it -> it.contains("flush.ms has no effect"));
  }

  @Test
  void eachPatternThatMatchesNothingIsNamed() {
    link.shareGroup("jobs", "orders", new DescribeShareGroupOffsetsResponsePartition());
    options =
        new MirrorOptions(
            List.of("ord.*", "jbos", "a,b"), List.of("x"), List.of("job"), true, 1, false, false);

    assertThat(findings())
        .containsPattern(" Patterns of --topics match nothing.* Affected: jbos, a,b\\.")
        .containsPattern(" Patterns of --exclude match nothing.* Affected: x\\.")
        .containsPattern(" Patterns of --groups match nothing.* Affected: job\\.");
    assertThat(report().groups()).isZero();

    options = new MirrorOptions(List.of("ord.*"), List.of(), List.of("j.*"), true, 1, false, false);
    assertThat(findings()).doesNotContain("match nothing");
    assertThat(report().groups()).isOne();
  }

  @Test
  void selectionWithoutTheSchemasIsNoted() {
    link.topic("_schemas", 1);
    assertThat(findings()).doesNotContain("omits the topic _schemas");

    options = new MirrorOptions(List.of("orders"), List.of(), List.of(), true, 1, false, false);
    assertThat(findings()).contains("omits the topic _schemas");
  }

  @Test
  void invalidPatternWithAnAsteriskGetsAHint() {
    options = new MirrorOptions(List.of("*"), List.of(), List.of(), true, 1, false, false);
    assertThat(options.rejection().orElseThrow()).contains("use '.*'");
  }

  @Test
  void unusableSourcesAreRejected() {
    versions(9);
    assertThat(identify()).contains("older than Kafka 2.8");
    link.refusing.addAll(Set.of(1, 2));
    assertThat(identify()).contains("advertised.listeners");
    link.metadata.setClusterId(Ids.wire(cluster.image().clusterId().orElseThrow()).toString());
    assertThat(identify()).contains("same cluster ID");
    link.ignored = _ -> true;
    assertThat(identify()).contains("Cannot read the source: 127.0.0.1:9: timed out.");
  }

  @Test
  void conflictsAndMissingIdsAreReported() {
    cluster.topic("orders", 1);
    controller.create("a_b", 1, 1);
    link.topic("a.b", 1).setTopicId(Uuid.ZERO_UUID);
    assertThat(findings())
        .containsPattern("!Topic 'orders' is not copied, because this cluster has another")
        .containsPattern("!Topic 'a.b' .* collides")
        .containsPattern(" Topics have no ID .* a.b");
  }

  @Test
  void problematicSettingsAreReported() {
    overrides.putAll(
        Map.of(
            "cleanup.policy",
            "compact",
            "delete.retention.ms",
            "1000",
            "max.message.bytes",
            "50000000",
            "min.insync.replicas",
            "2",
            "compression.type",
            "brotli"));
    assertThat(findings())
        .contains(
            "!Topic 'orders' could not be copied completely",
            "Invalid value brotli",
            " The setting min.insync.replicas is not copied",
            " Compacted topics",
            " The max.message.bytes")
        .doesNotContain("flush.ms");
    assertThat(report().topics().getFirst().compacted()).isTrue();
  }

  @Test
  void offlineCoordinatorOfTheSourceBlocks() {
    link.metadata.topics().find("__consumer_offsets").partitions().getFirst().setLeaderId(-1);
    assertThat(findings()).contains("!Some groups of the source cannot be listed");
  }

  @Test
  void groupThatThisClusterUsesBlocks() {
    link.shareGroup("jobs", "orders", new DescribeShareGroupOffsetsResponsePartition());
    cluster.topic("__consumer_offsets", 1);
    var use = new AtomicReference<Optional<GroupUse>>(Optional.empty());
    cluster
        .handlersOf(new NodeId(1))
        .register(
            MirrorRequest.DescribeGroup.class,
            (_, done) -> done.accept(use.get().map(MirrorRequest.DescribeGroup.Response::new)));
    assertThat(findings()).contains("!Group 'jobs' is not copied yet");
    use.set(Optional.of(GroupUse.LOCAL));
    assertThat(findings())
        .contains("!Group 'jobs' is not copied, because this cluster has its own");
    use.set(Optional.of(GroupUse.MIRRORED));
    assertThat(findings()).doesNotContain("is not copied");
  }

  @Test
  void shareGroupThatCannotBeCopiedBlocks() {
    link.shareGroup("jobs\n", "orders", new DescribeShareGroupOffsetsResponsePartition());
    denied.add("jobs\n");
    assertThat(findings())
        .contains("!The settings of group 'jobs\\n'", "DESCRIBE_CONFIGS on the group");
    denied.clear();
    assertThat(findings()).containsPattern("!The settings of group .* It is a share group");
    var disabled =
        new DescribeShareGroupOffsetsResponseGroup()
            .setGroupId("jobs\n")
            .setErrorCode(WireError.UNSUPPORTED_VERSION.code());
    link.on(
        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        _ -> new DescribeShareGroupOffsetsResponseData().setGroups(List.of(disabled)));
    assertThat(findings()).contains("!The offsets of group 'jobs\\n' cannot be read");
  }

  @Test
  void firstOffsetInCurrentFormatIsFoundByBisection() {
    for (long offset : new long[] {START + 1, 123_456, END - 1}) {
      firstNewOffset = offset;
      link.sent.clear();
      assertThat(findings())
          .startsWith("!Partitions start with message format 0 or 1")
          .endsWith("orders-1 (can be copied from offset %d).".formatted(offset));
      assertThat(link.sent(ApiKeys.FETCH)).hasSizeLessThan(25);
    }
    firstNewOffset = END;
    assertThat(findings()).contains("orders-1 (all records");
  }

  @Test
  void largeSourceIsSampledWithinTheRateLimit() {
    link.topic("large", 3_000);
    assertThat(findings()).contains("checked for 2000 of 3002 partitions");
    options = new MirrorOptions(List.of(), List.of(), List.of(), true, 100, false, false);
    assertThat(findings()).contains("checked for 40 of 3002 partitions");
  }

  @Test
  void slowSourceYieldsPartialReportInTime() {
    link.topic("large", 1);
    var slow =
        new MirrorServices(
            cluster,
            services().partitions(),
            new Sources((_, _) -> link, cluster.loop, new MirrorTiming(1, 1, 1, 1, 60_000, 1)),
            services().settings(),
            Map.of(),
            Optional.empty(),
            services().memory(),
            services().timing(),
            services().rng(),
            cluster.loop);
    link.ignored = it -> it.api() == ApiKeys.LIST_GROUPS;
    SourceResult<SourceReport> result =
        await(done -> SourceCheck.run(slow, ScriptedLink.ADDRESS, options, done));
    assertThat(result.toString())
        .contains(
            "did not finish within its time limit. Affected: groups and ACLs.", "name=orders");
  }
}
