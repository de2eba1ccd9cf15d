package io.dure.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.CopyStop;
import io.dure.rpc.Verification;
import org.junit.jupiter.api.Test;

/** Tests copying and verifying while the records of either cluster are in tiered storage. */
class TieredCopyTest {
  private final CopyFixture node = new CopyFixture();
  private final CopyFixture.Log source = node.source.get("a");
  private final CopyFixture.Log copy = node.copies.get("a");

  TieredCopyTest() {
    source.write("k=0", "k=1", "k=2");
    node.settle();
  }

  private void restoreSource() {
    source.truncate(2);
    source.write("k=other", "k=3");
  }

  private void assertTruncated() {
    assertThat(node.state("a").stop().map(CopyStop::cause))
        .contains(CopyStop.Cause.SOURCE_TRUNCATED);
    assertThat(copy.end).isEqualTo(3);
  }

  @Test
  void deletionThatArrivesWithRecordsReachesTheRemoteOnes() {
    node.offload("a");
    source.write("k=3");
    source.start = 2;
    node.settle();
    assertThat(copy.start).isEqualTo(2);
  }

  @Test
  void newLeaderComparesALastBatchThatIsRemote() {
    node.offload("a");
    copy.isLoading = true;
    node.whileDown(this::restoreSource);
    assertThat(node.progress("a").problem()).get().asString().contains("tiered storage");
    copy.isLoading = false;
    node.settle();
    assertTruncated();
  }

  @Test
  void loadingSourceIsNoGap() {
    source.isLoading = true;
    source.write("k=3");
    node.settle();
    assertThat(node.progress("a").problem()).isEmpty();
    assertThat(node.progress("a").lag()).contains(1L);
    node.loop.advance(30_000);
    assertThat(node.progress("a").problem()).get().asString().contains("tiered storage");
    source.isLoading = false;
    node.settle();
    assertThat(node.progress("a").lag()).contains(0L);
  }

  @Test
  void lastBatchIsComparedHoweverLongTheSourceLoadsIt() {
    source.isLoading = true;
    node.whilePaused(this::restoreSource);
    node.loop.advance(60_000);
    source.isLoading = false;
    node.settle();
    assertTruncated();
  }

  @Test
  void failedStoreOfTheSourceDelaysItsLocalRecordsOnlyForSomeTime() {
    source.localStart = 3;
    source.hasFailedStore = true;
    node.whilePaused(() -> source.write("k=3"));
    assertThat(copy.end).isEqualTo(3);

    node.loop.advance(30_000);

    assertThat(copy.end).isEqualTo(4);
    assertThat(node.progress("a").lag()).contains(0L);
  }

  @Test
  void failedStoreDelaysRecordsOnlyForSomeTimeIfNoOtherPartitionIsFetched() {
    node.link.latencyMs = 30;
    node.source.get("b").write("k=0", "k=1", "k=2");
    node.settle();
    node.whilePaused(() ->
        node.source
            .values()
            .forEach(log -> {
              log.localStart = 3;
              log.hasFailedStore = true;
              log.write("k=3");
            }));

    node.loop.advance(40_000);

    assertThat(copy.end).isEqualTo(4);
  }

  @Test
  void lastBatchIsComparedAfterAShortFailureOfTheSourcesStore() {
    source.localStart = 3;
    source.hasFailedStore = true;
    node.whilePaused(this::restoreSource);
    source.hasFailedStore = false;
    node.settle();
    assertTruncated();
  }

  @Test
  void failedStoreOfTheCopyDelaysANewLeaderOnlyForSomeTime() {
    node.offload("a");
    copy.isLoading = true;
    node.whileDown(() -> source.write("k=3"));
    assertThat(copy.end).isEqualTo(3);

    node.loop.advance(60_000);

    assertThat(copy.end).isEqualTo(4);
  }

  @Test
  void verificationWaitsForALoadingSource() {
    source.isLoading = true;
    long loadedMs = node.loop.nowMs() + 3_000;
    Verification result = node.verify("a", () -> source.isLoading = node.loop.nowMs() < loadedMs);
    assertThat(result.state()).isEqualTo(Verification.State.EQUAL);
    assertThat(result.records()).isEqualTo(3);
  }

  @Test
  void verificationFailsIfTheSourceNeverLoads() {
    source.isLoading = true;
    Verification result = node.verify("a", () -> {});
    assertThat(result.state()).isEqualTo(Verification.State.FAILED);
    assertThat(result.detail()).contains("offset 0", "tiered storage");
  }
}
