package io.dure.mirror.core;

import static io.dure.mirror.core.Batches.data;
import static io.dure.mirror.core.Batches.emptiedMarker;
import static io.dure.mirror.core.Batches.join;
import static io.dure.mirror.core.Batches.marker;
import static io.dure.mirror.core.Batches.transactional;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.EmptyBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogComparisonTest {
  private final LogComparison plain = new LogComparison(0, false, 100);
  private final LogComparison compacted = new LogComparison(0, true, 100);

  private static LogComparison.Side side(ByteBuffer... batches) {
    return new LogComparison.Side(join(batches), List.of());
  }

  private static LogComparison.Side withAborted(long producer, long first, ByteBuffer... batches) {
    return new LogComparison.Side(
        join(batches), List.of(new LogComparison.Aborted(producer, first)));
  }

  @Test
  void epochsAndEmptyBatchesAreIgnored() {
    assertThat(
            plain.compare(
                side(data(0, 7, "a=1"), data(5, 8, "b=1", "c=1")),
                side(data(0, 0, "a=1"), EmptyBatch.of(1, 5, 0), data(5, 0, "b=1", "c=1")),
                7))
        .isEmpty();
    assertThat(plain.position()).isEqualTo(7);
    assertThat(plain.records()).isEqualTo(3);
  }

  @Test
  void emptyResponseIsNoDifferenceWithinABatch() {
    plain.skipTo(1);
    assertThat(plain.compare(side(), side(data(0, 0, "a=1", "b=1")), 2)).isEmpty();
    assertThat(plain.position()).isEqualTo(1);
  }

  @Test
  void comparisonAdvancesOnlyAsFarAsBothSides() {
    assertThat(
            plain.compare(side(data(0, 0, "a=1")), side(data(0, 0, "a=1"), data(1, 0, "b=1")), 2))
        .isEmpty();
    assertThat(plain.position()).isEqualTo(1);

    assertThat(plain.compare(side(data(1, 0, "b=2")), side(data(1, 0, "b=1")), 2))
        .contains("The batches at offset 1 differ.");
  }

  @Test
  void missingBatchIsADifference() {
    assertThat(plain.compare(side(data(0, 0, "a=1")), side(EmptyBatch.of(0, 1, 0)), 1))
        .contains("Only the source has a batch at offset 0.");
  }

  @Test
  void corruptBatchIsADifference() {
    ByteBuffer corrupt = data(0, 0, "a=1");
    corrupt.put(corrupt.limit() - 2, (byte) 'x');

    assertThat(plain.compare(side(corrupt), side(corrupt), 1).orElseThrow()).contains("corrupt");
  }

  @Test
  void laterRecordExplainsWhatOneSideHasCompacted() {
    assertThat(
            compacted.compare(
                side(data(1, 0, "b=1"), data(3, 0, "a=2", "b=2")),
                side(data(0, 0, "a=1"), EmptyBatch.of(1, 3, 0), data(3, 0, "a=2", "b=2")),
                5))
        .isEmpty();
    assertThat(compacted.unmatched().isEmpty()).isTrue();
  }

  @Test
  void tombstoneExplainsADeletedKey() {
    assertThat(
            compacted.compare(
                side(data(2, 0, "z=1")), side(data(0, 0, "a=1", "a"), data(2, 0, "z=1")), 3))
        .isEmpty();
    assertThat(compacted.unmatched().isEmpty()).isTrue();
  }

  @Test
  void missedTombstoneLeavesAKeyInTheCopyOnly() {
    assertThat(
            compacted.compare(
                side(data(2, 0, "z=1")), side(data(0, 0, "a=1"), data(2, 0, "z=1")), 3))
        .isEmpty();
    assertThat(compacted.unmatched().firstOnCopy()).contains(0L);
    assertThat(compacted.unmatched().firstOnSource()).isEmpty();
  }

  @Test
  void differentValueInACompactedTopicIsADifference() {
    assertThat(compacted.compare(side(data(0, 0, "a=1", "b=1")), side(data(0, 0, "a=1", "b=2")), 2))
        .contains("The records at offset 1 differ.");
  }

  @Test
  void abortedRecordsAndEmptiedMarkersMayBeOnOneSide() {
    assertThat(
            compacted.compare(
                side(emptiedMarker(1, 0, 5)),
                withAborted(5, 0, transactional(0, 0, 5, "a=1"), marker(1, 0, 5, false)),
                2))
        .isEmpty();
    assertThat(compacted.unmatched().isEmpty()).isTrue();
  }

  @Test
  void abortedRecordDoesNotExplainAMissingValue() {
    ByteBuffer aborted = join(transactional(1, 0, 5, "a=2"), marker(2, 0, 5, false));

    assertThat(
            compacted.compare(
                withAborted(5, 1, data(0, 0, "a=1"), aborted), withAborted(5, 1, aborted), 3))
        .isEmpty();
    assertThat(compacted.unmatched().firstOnSource()).contains(0L);
  }

  @Test
  void tooManyKeysAreSampled() {
    String[] records = IntStream.range(0, 2_000).mapToObj(key -> key + "=1").toArray(String[]::new);

    assertThat(
            compacted.compare(side(data(0, 0, records)), side(EmptyBatch.of(0, 2_000, 0)), 2_000))
        .isEmpty();
    assertThat(compacted.unmatched().sampling()).isBetween(16L, 64L);
    assertThat(compacted.unmatched().firstOnSource()).isPresent();
  }
}
