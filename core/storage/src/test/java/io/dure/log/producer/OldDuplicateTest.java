package io.dure.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.BatchFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * Tests that a batch older than the last five is a duplicate only if the log has received its
 * sequence numbers.
 */
class OldDuplicateTest {
  private static final long ID = 42;

  private final ProducerTable table = new ProducerTable();
  private long nextOffset;

  /** Returns a batch header, which is all that the table reads. */
  private static ByteBuffer batch(int epoch, int sequence, int records) {
    return ByteBuffer.allocate(BatchFormat.HEADER_BYTES)
        .putInt(23, records - 1)
        .putLong(43, ID)
        .putShort(51, (short) epoch)
        .putInt(53, sequence & Integer.MAX_VALUE);
  }

  /** Appends {@code batches} consecutive batches, starting at {@code sequence}. */
  private void append(int epoch, int sequence, int batches, int recordsEach) {
    for (int i = 0; i < batches; i++) {
      table.apply(batch(epoch, sequence + i * recordsEach, recordsEach).putLong(0, nextOffset), 0);
      nextOffset += recordsEach;
    }
  }

  private static boolean isOldDuplicate(ProducerTable table, int epoch, int sequence, int records) {
    return table.check(batch(epoch, sequence, records)) instanceof ProducerVerdict.OldDuplicate;
  }

  @Test
  void batchMustLieBetweenFirstSequenceAndKeptBatches() {
    append(0, 10, 10, 2);

    assertThat(isOldDuplicate(table, 0, 10, 10)).isTrue();
    assertThat(isOldDuplicate(table, 0, 9, 2)).as("starts too early").isFalse();
    assertThat(isOldDuplicate(table, 0, 19, 2)).as("overlaps a kept batch").isFalse();
    assertThat(isOldDuplicate(table, 0, 31, 2)).as("is ahead").isFalse();
  }

  /** A follower sees such a gap after compaction, or after its leader expired the producer. */
  @Test
  void sequencesInGapAreNotDuplicates() {
    append(0, 0, 10, 1);
    append(0, 12, 10, 1);

    assertThat(isOldDuplicate(table, 0, 12, 1)).isTrue();
    assertThat(isOldDuplicate(table, 0, 11, 1)).isFalse();
  }

  @Test
  void sequencesOfAnotherEpochAreNotDuplicates() {
    append(0, 0, 10, 1);
    assertThat(isOldDuplicate(table, 1, 1, 1)).isFalse();

    append(1, 10, 10, 1);
    assertThat(isOldDuplicate(table, 0, 1, 1)).isFalse();
    assertThat(isOldDuplicate(table, 1, 1, 1)).isFalse();
  }

  @Test
  void duplicateIsRecognizedAcrossWrapAround() {
    append(0, Integer.MAX_VALUE - 2, 10, 2);

    assertThat(isOldDuplicate(table, 0, Integer.MAX_VALUE - 2, 2)).isTrue();
    assertThat(isOldDuplicate(table, 0, Integer.MAX_VALUE, 2)).isTrue();
    assertThat(isOldDuplicate(table, 0, Integer.MAX_VALUE - 4, 2)).isFalse();
  }

  @Test
  void batchAheadIsNotDuplicateAfterAllSequencesWereUsed() {
    append(0, 0, 4_096, 1 << 20);

    assertThat(table.check(batch(0, 0, 1))).isInstanceOf(ProducerVerdict.Accepted.class);
    assertThat(table.check(batch(0, 1_000, 1))).isInstanceOf(ProducerVerdict.Rejected.class);
    assertThat(isOldDuplicate(table, 0, -(10 << 20), 1)).isTrue();
  }

  @Test
  void snapshotKeepsContiguousSequences() {
    append(0, 3, 10, 1);
    var restored = new ProducerTable();

    assertThat(restored.decode(table.encode())).isTrue();
    assertThat(isOldDuplicate(restored, 0, 3, 1)).isTrue();
    assertThat(isOldDuplicate(restored, 0, 2, 1)).isFalse();
  }

  @Test
  void snapshotOfEarlierReleaseProvesOnlyItsKeptBatches() {
    append(0, 0, 10, 1);
    byte[] current = table.encode();
    byte[] earlier = Arrays.copyOf(current, current.length - Integer.BYTES - Long.BYTES);
    var crc = new CRC32C();
    crc.update(earlier, 6, earlier.length - 6);
    ByteBuffer.wrap(earlier).putInt(2, (int) crc.getValue());
    table.clear();

    assertThat(table.decode(earlier)).isTrue();
    append(0, 10, 10, 1);
    assertThat(isOldDuplicate(table, 0, 5, 1)).isTrue();
    assertThat(isOldDuplicate(table, 0, 4, 1)).isFalse();
  }
}
