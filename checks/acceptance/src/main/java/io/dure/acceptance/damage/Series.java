package io.dure.acceptance.damage;

import java.util.BitSet;
import java.util.Optional;

/**
 * The records written to one partition: each holds the next number, and bytes that follow from it.
 * Knows which were acknowledged, refused and read. Any thread.
 */
final class Series {
  private static final int MOST_FILLING = 100;

  private final String topic;
  private final int partition;
  private final BitSet acknowledged = new BitSet();
  private final BitSet refused = new BitSet();
  private final BitSet read = new BitSet();
  private int next;
  private int lastRead = -1;

  Series(String topic, int partition) {
    this.topic = topic;
    this.partition = partition;
  }

  String topic() {
    return topic;
  }

  int partition() {
    return partition;
  }

  synchronized int next() {
    return next++;
  }

  String value(int number) {
    char letter = (char) ('a' + number % 26);
    return topic
        + "-"
        + partition
        + ":"
        + number
        + ":"
        + Character.toString(letter).repeat(Math.floorMod(number * 31, MOST_FILLING));
  }

  synchronized void acknowledge(int number) {
    acknowledged.set(number);
  }

  /** Its transaction was aborted, so nobody may read it. */
  synchronized void refuse(int number) {
    refused.set(number);
  }

  /** Notes a record that was read, the next of its partition; returns what is wrong with it. */
  synchronized Optional<String> read(String value) {
    int number;
    try {
      number = Integer.parseInt(value.split(":", 3)[1]);
    } catch (ArrayIndexOutOfBoundsException | NumberFormatException e) {
      return Optional.of("%s holds a record that nobody wrote: %s".formatted(this, value));
    }
    if (number < 0 || !value.equals(value(number))) {
      return Optional.of("%s: wrong bytes in record %d: %s".formatted(this, number, value));
    }
    if (number <= lastRead) {
      return Optional.of("%s: record %d comes after %d".formatted(this, number, lastRead));
    }
    lastRead = number;
    read.set(number);
    return refused.get(number)
        ? Optional.of("%s: record %d was aborted and is read".formatted(this, number))
        : Optional.empty();
  }

  /** To read it from its beginning once more. */
  synchronized void forgetReading() {
    read.clear();
    lastRead = -1;
  }

  /** What was acknowledged and not read. */
  synchronized BitSet missing() {
    BitSet missing = (BitSet) acknowledged.clone();
    missing.andNot(read);
    return missing;
  }

  /** Removes from {@code numbers} what was read. */
  synchronized void removeRead(BitSet numbers) {
    numbers.andNot(read);
  }

  synchronized boolean wasRead(int number) {
    return read.get(number);
  }

  synchronized int acknowledgedCount() {
    return acknowledged.cardinality();
  }

  synchronized int count() {
    return next;
  }

  @Override
  public String toString() {
    return topic + "-" + partition;
  }
}
