package io.dure.log;

import io.dure.base.DiskException;
import io.dure.log.files.Loader;
import io.dure.log.producer.ProducerTable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** The producer state at the start of a log, which can be almost a segment past its snapshot. */
final class StartProducers extends ReplayLoad {
  private final long start;
  private byte[] encoded = {};
  private boolean hasSkippedDamage;

  private StartProducers(LogState log, long start) {
    super(log, log.indexOf(start), List.of(StartProducers.class, start));
    this.start = start;
  }

  static StartProducers of(LogState log) {
    long start = log.history().start();
    if (log.producersAtStart.filter(it -> it.start == start && it.isCurrent()).isEmpty()) {
      var load = new StartProducers(log, start);
      if (start > log.segments.getFirst().base()) {
        log.files.loader().require(load);
      } else {
        Loader.run(load); // it only reads a snapshot
      }
    }
    StartProducers loaded = log.producersAtStart.orElseThrow();
    log.producersAtStart = Optional.empty();
    return loaded;
  }

  /** Returns the encoded table, or an empty buffer if there were no producers. */
  ByteBuffer snapshot() {
    return ByteBuffer.wrap(encoded);
  }

  /** Returns whether the state of corrupt batches is missing. */
  boolean hasSkippedDamage() {
    return hasSkippedDamage;
  }

  @Override
  public boolean step() {
    try {
      ProducerTable table = replay.skippingDamage(hasSkippedDamage).until(start);
      encoded = table.isEmpty() ? encoded : table.encode();
      return true;
    } catch (DiskException e) {
      if (!e.isCorrupt() || hasSkippedDamage) {
        throw e;
      }
      hasSkippedDamage = true;
      return false;
    }
  }

  @Override
  public void complete() {
    log.producersAtStart = Optional.of(this);
  }
}
