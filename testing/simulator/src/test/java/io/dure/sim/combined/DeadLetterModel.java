package io.dure.sim.combined;

import static io.dure.sim.Violation.require;

import io.dure.log.format.LogRecord;
import io.dure.share.core.Acknowledgement;
import io.dure.sim.Violation;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.queue.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The committed dead letters, by the record that they refer to. Checks each one's content. */
final class DeadLetterModel {
  private static final String PREFIX = "__dlq.errors.";
  private static final Partition LETTERS = new Partition(Profile.DEAD_LETTERS, 0);

  /**
   * A dead letter.
   *
   * @param offset its own offset, or -1 if a failover has lost it
   * @param topicId the ID of the record's topic, unless a move may have lost the state that has it
   * @param seenNs a time at or after its commit
   */
  record Letter(History.RecordId record, long offset, Optional<String> topicId, long seenNs) {}

  private final Run run;
  private final RecordModel records;
  private final List<Letter> letters = new ArrayList<>();
  private long readEnd;

  DeadLetterModel(Run run, RecordModel records) {
    this.run = run;
    this.records = records;
  }

  /** Reads and checks the dead letters that were committed since the last call. */
  void update() {
    if (run.profile().has(Feature.QUEUES)) {
      RecordLog log = records.log(LETTERS);
      log.visible(readEnd, log.end()).forEach(this::add);
      readEnd = log.end();
    }
  }

  private void add(LogRecord letter) {
    var partition = new Partition(Profile.JOBS, Integer.parseInt(header(letter, "partition")));
    long offset = Long.parseLong(header(letter, "offset"));
    History.RecordId id = QueueModel.idOf(partition, offset);
    boolean hasCause =
        header(letter, "message").contains("rejected")
            ? run.history().of(id).acks().stream()
                .anyMatch(it -> it.type() == Acknowledgement.Type.REJECT)
            : Integer.parseInt(header(letter, "delivery.count"))
                == run.profile().queue().deliveryLimit();
    Predicate<LogRecord> hasContent =
        it ->
            RecordLog.header(letter, PREFIX + "copy.error").isPresent()
                ? records.mayBeCompacted(partition, it)
                : it.key().equals(letter.key()) && it.value().equals(letter.value());
    require(
        hasCause && records.visibleAt(partition, offset).filter(hasContent).isPresent(),
        "a dead letter describes its record and the failure",
        () -> "letter %d for %s: %s".formatted(letter.offset(), id, run.history().of(id)));
    letters.add(
        new Letter(id, letter.offset(), Optional.of(header(letter, "topic.id")), run.nowNs()));
    run.coverage().count(Coverage.Case.DEAD_LETTERS);
  }

  private static String header(LogRecord letter, String name) {
    return RecordLog.header(letter, PREFIX + name)
        .orElseThrow(() -> new Violation("a dead letter has no header " + PREFIX + name));
  }

  List<Letter> all() {
    update();
    return letters;
  }

  /** Returns the dead letters of a record, oldest first. */
  List<Letter> of(History.RecordId record) {
    return all().stream().filter(it -> it.record().equals(record)).toList();
  }

  /** Only a failover can keep a dead record without its letter. */
  void rewind(Cut cut, Predicate<History.RecordId> exists) {
    readEnd = cut.endOf(LETTERS);
    letters.removeIf(
        it -> !exists.test(it.record()) || (cut.isConsistent() && it.offset() >= readEnd));
    letters.replaceAll(it ->
        it.seenNs() <= cut.sinceNs()
            ? it
            : new Letter(
                it.record(),
                it.offset() < readEnd ? it.offset() : -1,
                Optional.empty(),
                it.seenNs()));
  }
}
