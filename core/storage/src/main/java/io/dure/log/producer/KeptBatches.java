package io.dure.log.producer;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;

/**
 * The last batches of a producer, oldest first. They are stored as numbers, because the garbage
 * collector would otherwise copy an object for each append of many quiet producers.
 */
final class KeptBatches extends AbstractList<Producer.Batch> {
  private static final int FIELDS = 3;

  private long[] fields = new long[FIELDS];
  private int size;

  @Override
  public int size() {
    return size;
  }

  @Override
  public Producer.Batch get(int index) {
    int at = Objects.checkIndex(index, size) * FIELDS;
    return new Producer.Batch(
        (int) (fields[at] >> Integer.SIZE), fields[at + 1], (int) fields[at], fields[at + 2]);
  }

  @Override
  public boolean add(Producer.Batch batch) {
    int at = size++ * FIELDS;
    if (at == fields.length) {
      fields = Arrays.copyOf(fields, Math.max(size, Producer.KEPT_BATCHES) * FIELDS);
    }
    fields[at] =
        ((long) batch.lastSequence() << Integer.SIZE) | Integer.toUnsignedLong(batch.offsetDelta());
    fields[at + 1] = batch.lastOffset();
    fields[at + 2] = batch.timestampMs();
    return true;
  }

  @Override
  public Producer.Batch remove(int index) {
    Producer.Batch removed = get(index);
    size--;
    System.arraycopy(fields, (index + 1) * FIELDS, fields, index * FIELDS, (size - index) * FIELDS);
    return removed;
  }
}
