package io.dure.sim.backup;

import static io.dure.sim.backup.ScriptedCluster.valuesIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.InternalTopics;
import io.dure.model.RestoreOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores some topics of a point, with the offsets of their groups. */
class RestoreSelectionTest {
  private final ScriptedCluster source = ScriptedCluster.of(1);
  private final StoredPoint point;

  RestoreSelectionTest() {
    source.create(InternalTopics.OFFSETS, source.node(0));
    for (String topic : List.of("a", "b", "c")) {
      source.create(topic, source.node(0));
      source.produce(topic, "k=1", "k=2");
      commit(topic, 1);
    }
    point = source.point();
  }

  private void commit(String topic, long offset) {
    source.call(() -> source.client.commitOffset("group", topic, 0, offset));
  }

  /** Returns 0 if the group has no offset. */
  private static long offset(ScriptedCluster site, String topic) {
    return site.call(() -> site.client.fetchOffset("group", topic, 0));
  }

  private void restore(ScriptedCluster site, RestoreOptions options) {
    site.restore(point, options);
    site.awaitRestore();
  }

  @Test
  @Tag("slow")
  void selectedTopicsAndThenAllOthersAreRestoredWithTheirOffsets() {
    ScriptedCluster target = new ScriptedCluster(2, 1, source.store.objects()).start();
    List<String> first = List.of("a", "c");
    restore(target, RestoreOptions.of(first));
    assertThat(target.image().topic("b")).isEmpty();
    target.call(() -> target.client.commitOffset("group", "a", 0, 2));

    Optional<String> none = Optional.empty();
    restore(
        target,
        new RestoreOptions(none, none, Map.of(), false, List.of(), first, Optional.empty(), false));

    assertThat(List.of("a", "b", "c")).map(it -> offset(target, it)).containsExactly(2L, 1L, 1L);
    assertThat(valuesIn(target.point(), "b")).containsExactly("1", "2");
  }

  @Test
  @Tag("slow")
  void copyHasTheOffsetsOfThePointAndMovesNoGroupInTheOriginal() {
    commit("a", 2);

    restore(source, RestoreOptions.of(List.of("a")).as("copy"));
    restore(source, RestoreOptions.of(List.of("a")).as("bare").withoutGroups());

    assertThat(List.of("a", "copy", "bare"))
        .map(it -> offset(source, it))
        .containsExactly(2L, 1L, 0L);
  }
}
