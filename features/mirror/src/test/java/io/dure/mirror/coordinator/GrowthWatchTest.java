package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.MirrorFinding;
import io.dure.model.MirrorPhase;
import org.junit.jupiter.api.Test;

/** Tests when the source counts as checked for writes after a promotion. */
class GrowthWatchTest {
  private static final long ENOUGH_MS = 45_000;

  private final MirrorFixture node = new MirrorFixture();

  private void promote() {
    node.source.create("orders", 10);
    node.loop.advance(100);
    node.promote();
    node.loop.advance(ENOUGH_MS);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
  }

  @Test
  void deniedTopicDoesNotCountAsChecked() {
    promote();
    node.source.denied.add("orders");
    node.loop.advance(ENOUGH_MS);

    assertThat(node.status().grownAgeMs().orElseThrow()).isGreaterThanOrEqualTo(ENOUGH_MS);
    assertThat(node.status().problemCodes())
        .extracting(MirrorFinding::code)
        .containsExactly(MirrorFinding.Code.TOPIC_DENIED);
  }

  @Test
  void deletedTopicCountsAsChecked() {
    promote();
    node.source.topics.remove("orders");
    node.loop.advance(ENOUGH_MS);

    assertThat(node.status().grownAgeMs().orElseThrow()).isLessThan(ENOUGH_MS);
    assertThat(node.status().problemCodes()).isEmpty();
  }
}
