package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.MirrorChange;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The groups {@code app} and {@code audit} have offsets for {@code orders} on the source. */
class UnselectedGroupsTest {
  private static final long ENOUGH_MS = 45_000;

  private final MirrorFixture node = new MirrorFixture();
  private final FakeSource source = node.source;

  UnselectedGroupsTest() {
    node.controller.create("__consumer_offsets", 1, 1);
    source.create("orders", 10);
    source.create("pay", 10);
    source.commit("app", "orders", 7);
    source.commit("audit", "orders", 3);
  }

  private void select(String... groups) {
    var options = new MirrorOptions(List.of(), List.of(), List.of(groups), true, 1, false, false);
    node.change(
        new MirrorChange.Alter(
            node.mirror().id(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(options)));
    node.loop.advance(ENOUGH_MS);
  }

  private void promote(String... topics) {
    node.promote(topics);
    node.loop.advance(ENOUGH_MS);
  }

  private static List<String> names(List<MirrorFinding> findings) {
    return findings.stream().map(it -> it.code() + ":" + it.name()).toList();
  }

  private void assertBlockedBy(String finding) {
    assertThat(node.phase("orders").isSwitching()).isTrue();
    assertThat(names(node.status().blockerCodes())).containsExactly(finding);
  }

  private void assertPromotedWith(String... findings) {
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
    assertThat(names(node.mirror().remaining())).containsExactly(findings);
  }

  @Test
  void mistypedPatternBlocksUntilItIsCorrected() {
    select("app", "aduit");
    promote();
    assertBlockedBy("GROUP_NOT_SELECTED:audit");
    assertThat(node.status().blockers().getFirst()).contains("'aduit'", "alter old --groups");

    select("app", "audit");
    assertPromotedWith();
    assertThat(node.offset("audit", "orders")).isPresent();
  }

  @Test
  void deselectedGroupBlocksUntilItIsAccepted() {
    select(".*");
    select("app");
    source.commit("audit", "orders", 9);
    promote();
    assertBlockedBy("GROUP_NOT_SELECTED:audit");

    node.change(
        new MirrorChange.BeginSwitch(
            node.mirror().id(),
            node.mirror().step(),
            false,
            Optional.empty(),
            false,
            List.of("GROUP_NOT_SELECTED:audit")));
    node.loop.advance(ENOUGH_MS);
    assertPromotedWith("GROUP_NOT_SELECTED:audit");
  }

  @Test
  void deliberatelyOmittedGroupIsOnlyNamed() {
    source.setActive("audit", true);
    select("app");
    assertThat(node.status().problemCodes()).isEmpty();
    promote();
    assertPromotedWith("GROUP_OMITTED:audit");
    assertThat(node.offset("audit", "orders")).isEmpty();
  }

  @Test
  void unreadableGroupDoesNotBlock() {
    select(".*");
    select("app");
    source.deniedGroups.add("audit");
    promote();
    assertPromotedWith("GROUP_OMITTED:audit");
  }

  @Test
  void groupOfOtherTopicsDoesNotBlock() {
    select("typo");
    promote("pay");
    assertThat(node.phase("pay")).isEqualTo(MirrorPhase.PROMOTED);
    assertThat(node.mirror().remaining()).isEmpty();
  }
}
