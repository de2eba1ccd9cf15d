package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorPhase;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests a promotion while a transaction on the source has the first offset of a group. */
class PendingOffsetsTest {
  @Test
  void promotionWaitsForTheTransactionAndCopiesTheOffset() {
    var node = new MirrorFixture();
    node.source.create("orders", 10);
    node.source.create("other", 5);
    node.source.commit("app", "other", 1);
    node.source.firstPending.put("app", Set.of(new SourcePartition("orders", 0)));
    node.loop.advance(100);
    node.promote("orders");
    node.loop.advance(45_000);
    assertThat(node.status().blockerCodes())
        .extracting(it -> it.code() + ":" + it.name())
        .containsExactly("OPEN_TRANSACTION:app");

    node.source.firstPending.clear();
    node.source.commit("app", "orders", 9);
    node.loop.advance(45_000);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
    assertThat(node.offset("app", "orders").orElseThrow().offset()).isEqualTo(9);
  }

  @Test
  void copiedGroupThatIsDeniedLaterBlocksUntilItIsDeleted() {
    var node = new MirrorFixture();
    node.source.create("orders", 10);
    node.source.commit("app", "orders", 1);
    node.loop.advance(45_000);
    node.source.commit("app", "orders", 9);
    node.source.deniedGroups.add("app");
    node.promote("orders");
    node.loop.advance(45_000);
    assertThat(node.status().blockerCodes())
        .extracting(it -> it.code() + ":" + it.name())
        .containsExactly("GROUPS_UNKNOWN:app");

    node.source.deniedGroups.clear();
    node.source.groups.clear();
    node.source.groupOffsets.clear();
    node.loop.advance(45_000);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
  }
}
