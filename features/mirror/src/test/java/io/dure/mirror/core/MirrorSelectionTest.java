package io.dure.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.MirrorOptions;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which topics and groups a mirror copies. */
class MirrorSelectionTest {
  private static MirrorOptions options(List<String> topics, List<String> excluded) {
    return new MirrorOptions(topics, excluded, List.of("app-.*"), true, 1, false, false);
  }

  @Test
  void topicsOfApplicationsAreCopiedAndThoseOfBrokersAreNot() {
    var all = MirrorSelection.of(MirrorOptions.DEFAULTS);

    assertThat(List.of("_schemas", "connect-offsets", "app-counts-changelog"))
        .allMatch(it -> all.copiesTopic(it, false));
    assertThat(List.of("__consumer_offsets", "__remote_log_metadata"))
        .noneMatch(it -> all.copiesTopic(it, false));
    assertThat(all.copiesTopic("other", true)).isFalse();
  }

  @Test
  void patternsMatchWholeNamesAndExclusionsWin() {
    var some = MirrorSelection.of(options(List.of("a", "orders.*"), List.of(".*-test")));

    assertThat(
            Stream.of("a", "ab", "orders", "orders-test").filter(it -> some.copiesTopic(it, false)))
        .containsExactly("a", "orders");
    assertThat(Stream.of("app-1", "my-app-1").filter(some::copiesGroup)).containsExactly("app-1");
  }

  @Test
  void invalidAndExpensivePatternsAreRejected() {
    assertThat(options(List.of("a.*"), List.of()).rejection()).isEmpty();
    assertThat(options(List.of(), List.of("(")).rejection().orElseThrow()).contains("'('");
    assertThat(options(Collections.nCopies(100, "a{400}"), List.of()).rejection().orElseThrow())
        .contains("fewer");
  }
}
