package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.rpc.BackupRequest.DescribeSettings.Response;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SettingRulesTest {
  private final Map<NodeId, Response> reported = new HashMap<>();
  private Optional<Long> clusterWideMs = Optional.empty();
  private Optional<Long> recordedMs = Optional.empty();

  private void report(int node, long retentionMs) {
    reported.put(NodeId.of(node), new Response(1_000, retentionMs, Optional.empty(), Set.of()));
  }

  private SettingRules.Readings readings() {
    return new SettingRules.Readings(
        clusterWideMs, recordedMs, Set.of(NodeId.of(1), NodeId.of(2)), reported, false);
  }

  @Test
  void longestRetentionAppliesUnlessTheClusterHasOne() {
    report(1, 10);
    report(2, 20);
    recordedMs = Optional.of(30L);
    assertThat(SettingRules.retentionMs(readings())).contains(20L);
    assertThat(SettingRules.notices(readings()))
        .singleElement()
        .asString()
        .contains("(10 on 1; 20 on 2)");

    clusterWideMs = Optional.of(5L);
    assertThat(SettingRules.retentionMs(readings())).contains(5L);
    assertThat(SettingRules.notices(readings())).isEmpty();
  }

  @Test
  void silentNodeCountsWithTheRecordedRetentionOrStopsTheExpiry() {
    report(1, 10);
    assertThat(SettingRules.retentionMs(readings())).isEmpty();
    assertThat(SettingRules.notices(readings()))
        .singleElement()
        .asString()
        .contains("broker(s) 2 is unknown");

    recordedMs = Optional.of(30L);
    assertThat(SettingRules.retentionMs(readings())).contains(30L);
  }

  @Test
  void differentSecretsAreReportedWithoutTheirDigests() {
    reported.put(NodeId.of(1), new Response(1_000, 10, Optional.of(777L), Set.of()));
    reported.put(NodeId.of(2), new Response(2_000, 10, Optional.of(888L), Set.of()));

    assertThat(SettingRules.notices(readings()))
        .satisfiesExactly(
            it -> assertThat(it).contains("backup.interval.ms (1000 on 1; 2000 on 2)"),
            it -> assertThat(it).contains("backup.secret (secret 1 on 1; secret 2 on 2)"));
  }
}
