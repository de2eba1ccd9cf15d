package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.MirrorFinding;
import io.dure.model.MirrorPhase;
import io.dure.rpc.Verification;
import org.junit.jupiter.api.Test;

/** Tests the comparison of the last records before a promotion. */
class TailCheckTest {
  @Test
  void differenceStillBlocksAfterEqualRecordsFollowIt() {
    var node = new MirrorFixture();
    node.source.create("orders", 10);
    node.loop.advance(100);
    node.verification = Verification.State.DIFFERENT;
    node.promote();
    node.loop.advance(45_000);
    assertThat(node.status().blockers()).asString().contains("differs from the source", "offset 3");

    node.source.writeTo("orders", 0, 100);
    node.verification = Verification.State.EQUAL;
    node.loop.advance(120_000);

    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.CATCHING_UP);
    assertThat(node.status().blockerCodes())
        .extracting(MirrorFinding::code)
        .contains(MirrorFinding.Code.PARTITION_STOPPED);
  }
}
