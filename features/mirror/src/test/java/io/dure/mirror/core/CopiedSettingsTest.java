package io.dure.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests which settings of a source's topic are copied. */
class CopiedSettingsTest {
  private static final String MAX = Long.toString(Long.MAX_VALUE);

  @Test
  void defaultsAreCopiedOnlyIfTheyDecideWhichRecordsAreKept() {
    var source =
        Map.of(
            "retention.ms",
            "-1",
            "cleanup.policy",
            "compact",
            "segment.ms",
            "5",
            "compression.type",
            "zstd");
    var copied = CopiedSettings.of(source, Set.of("compression.type"));

    assertThat(copied.values())
        .containsOnlyKeys("retention.ms", "cleanup.policy", "compression.type");
    assertThat(copied.isComplete()).isTrue();
  }

  @Test
  void replicationStorageAndUnknownSettingsAreOmitted() {
    List<String> keys =
        List.of(
            "confluent.tier.enable",
            "durability",
            "flush.ms",
            "leader.replication.throttled.replicas",
            "local.retention.ms",
            "message.format.version",
            "min.insync.replicas",
            "remote.storage.enable");
    var copied =
        CopiedSettings.of(
            keys.stream().collect(Collectors.toMap(it -> it, _ -> "1")), Set.copyOf(keys));

    assertThat(copied.values()).isEmpty();
    assertThat(copied.omitted()).isEqualTo(keys);
    assertThat(copied.isComplete()).isFalse();
    assertThat(copied.matches(Map.of("durability", "replicated"))).isTrue();
    assertThat(copied.matches(Map.of("segment.ms", "5"))).isFalse();
  }

  @Test
  void oldTimestampLimitAppliesWhereNoNewOneIsSet() {
    String old = "message.timestamp.difference.max.ms";
    String before = "message.timestamp.before.max.ms";
    String after = "message.timestamp.after.max.ms";

    assertThat(CopiedSettings.of(Map.of(old, MAX), Set.of()).values())
        .isEqualTo(Map.of(before, MAX, after, MAX));
    assertThat(CopiedSettings.of(Map.of(old, "5", before, MAX, after, "7"), Set.of(old)))
        .isEqualTo(new CopiedSettings(Map.of(before, "5", after, "7"), Map.of(), List.of()));
  }

  @Test
  void valuesThatOnlyKafkaAcceptsAreRaised() {
    var source = Map.of("segment.bytes", "1024", "retention.bytes", "-5");

    assertThat(CopiedSettings.of(source, source.keySet()).values())
        .isEqualTo(Map.of("segment.bytes", "1048576", "retention.bytes", "-1"));
  }
}
