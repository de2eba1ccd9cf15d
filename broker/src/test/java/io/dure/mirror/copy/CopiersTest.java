package io.dure.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.CopyStop;
import io.dure.model.CopyStop.Cause;
import io.dure.rpc.CopyProgress;
import org.junit.jupiter.api.Test;

/** Tests how the leaders of partitions react to a source that withholds or changes records. */
class CopiersTest {
  private final CopyFixture node = new CopyFixture();
  private final CopyFixture.Log a = node.source.get("a");
  private final CopyFixture.Log b = node.source.get("b");

  CopiersTest() {
    a.write("k=0", "k=1", "k=2");
    node.settle();
  }

  private void assertInSync(String topic) {
    assertThat(node.state(topic).stop()).isEmpty();
    assertThat(node.progress(topic).lag()).contains(0L);
    assertThat(node.progress(topic).end()).isEqualTo(node.source.get(topic).end);
  }

  private CopyStop assertStopped(Cause cause, long offset) {
    CopyStop stop = node.state("a").stop().orElseThrow();
    assertThat(stop.cause()).isEqualTo(cause);
    assertThat(stop.offset()).isEqualTo(offset);
    return stop;
  }

  @Test
  void throttledResponseConfirmsNothing() {
    node.throttled = true;
    b.write("k=0");
    node.loop.advance(30_000);

    CopyProgress progress = node.progress("b");
    assertThat(progress.lag()).isEmpty();
    assertThat(progress.problem().orElseThrow()).contains("quota");
    assertThat(progress.behindMs().orElseThrow()).isGreaterThanOrEqualTo(30_000);

    node.throttled = false;
    node.settle();
    assertInSync("a");
    assertInSync("b");
  }

  @Test
  void gapAtTheEndIsNamedUntilARecordFollows() {
    node.whilePaused(() -> a.end = 8);
    assertThat(node.progress("a").problem().orElseThrow()).contains("offsets 3 to 7", "Write");
    assertInSync("b");

    a.write("k=8");
    node.settle();
    assertInSync("a");
  }

  private void restoreAndWrite(int records) {
    a.truncate(1);
    for (int i = 0; i < records; i++) {
      a.write("other=" + i);
    }
  }

  @Test
  void sourceThatWasRestoredDuringAPauseStopsThePartition() {
    node.whilePaused(() -> restoreAndWrite(5));
    assertStopped(Cause.SOURCE_TRUNCATED, 2);
    assertThat(node.copies.get("a").end).isEqualTo(3);
  }

  @Test
  void restoredSourceWithTheSameEndIsDetectedByANewLeader() {
    node.whileDown(() -> restoreAndWrite(2));
    assertStopped(Cause.SOURCE_TRUNCATED, 2);
  }

  @Test
  void sourceThatWasRestoredWhileUnreachableStopsThePartition() {
    node.link.refusing.add(1);
    node.settle();
    restoreAndWrite(5);
    node.link.refusing.clear();
    node.settle();
    assertStopped(Cause.SOURCE_TRUNCATED, 2);
  }

  @Test
  void sourceThatLostOnlyTheLastRecordStopsThePartition() {
    node.whilePaused(() -> a.truncate(2));
    assertStopped(Cause.SOURCE_TRUNCATED, 2);
  }

  @Test
  void lastBatchThatTheSourceHasRemovedIsNoDifference() {
    node.whilePaused(() -> {
      a.batches.removeLast();
      a.write("k=3");
    });
    assertInSync("a");
    node.whileDown(() -> a.batches.removeLast());
    assertInSync("a");
    node.whilePaused(() -> a.start = 4);
    assertInSync("a");
  }
}
