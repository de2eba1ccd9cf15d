package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.TopicPermissions;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Verifies that patterns are matched only against new topics, with a bounded amount of work per
 * tick.
 */
class PatternRefreshTest {
  private final LimitedShard shard = new LimitedShard(1L << 30);

  /** The topic names that a pattern has matched, in order. */
  private final List<String> matched = new ArrayList<>();

  private final TopicPermissions counting = _ -> matched::add;

  PatternRefreshTest() {
    shard.createTopics(1, IntStream.range(0, 1_000).mapToObj(i -> "app.service-" + i).toList());
  }

  private static String costlyPattern() {
    return IntStream.range(0, 45)
        .mapToObj(i -> ".*\\.service-" + i + ".*")
        .collect(Collectors.joining("|", "", "|app.*"));
  }

  @Test
  void onlyNewTopicsAreMatched() {
    shard.heartbeat("g", "a", 0, Set.of(), "app.*", counting);
    assertThat(shard.targetOf("a")).isEqualTo(1_000);
    matched.clear();

    shard.createTopics(1, List.of("app.new", "other"));
    var deleted = shard.image.topic("app.service-7").orElseThrow().id();
    shard.change(List.of(new MetadataRecord.TopicDeleted(deleted)));
    shard.createTopics(1, List.of("app.newer"));
    shard.advanceTime(1_000);

    assertThat(matched).containsExactly("app.new", "app.newer");
    assertThat(shard.targetOf("a")).isEqualTo(1_001);
  }

  @Test
  void expensivePatternIsMatchedIncrementallyWithoutBlockingOtherGroups() {
    shard.heartbeat("cheap", "b", 0, Set.of(), "app.new", TopicPermissions.ALL);
    HeartbeatResponse joined = shard.heartbeat("g", "a", 0, Set.of(), costlyPattern(), counting);
    assertThat(joined.error()).isEqualTo(WireError.NONE);
    assertThat(joined.memberEpoch()).isPositive();
    assertThat(matched).hasSizeLessThan(500);

    shard.createTopics(1, List.of("app.new"));
    shard.advanceTime(100);
    assertThat(shard.targetOf("b")).isOne();
    assertThat(shard.targetOf("a")).isZero();

    for (int turn = 0; turn < 100; turn++) {
      int before = matched.size();
      shard.advanceTime(50);
      assertThat(matched.size() - before).isLessThan(100);
    }
    assertThat(matched).hasSize(1_001).doesNotHaveDuplicates();
    assertThat(shard.targetOf("a")).isEqualTo(1_001);
  }

  @Test
  void offsetsDoNotExpireWhileThePatternIsBeingMatched() {
    long checkMs = GroupSettings.DEFAULTS.expiryCheckMs();
    shard.createTopics(1, List.of("t"));
    shard.commit("g", 1, "");
    shard.skipTime(GroupSettings.DEFAULTS.offsetRetentionMs() - 1);
    shard.skipTime(checkMs - 50);

    shard.heartbeat("g", "a", 0, Set.of(), costlyPattern() + "|t", counting);
    shard.advanceTime(50);

    assertThat(shard.log).noneMatch(GroupRecord.OffsetForgotten.class::isInstance);
  }
}
