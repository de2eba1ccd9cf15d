package io.dure.sim.combined;

import static io.dure.sim.Violation.require;

import io.dure.log.format.LogRecord;
import io.dure.sim.broker.RecordLog;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The records that {@code read_committed} clients must get. After a move, they are those of the
 * former cluster up to the cut, whatever the new cluster has stored.
 */
final class RecordModel {
  private final Run run;

  /** The values that compaction may have removed because of records that a failover has lost. */
  private final Set<String> supersededByLost = new HashSet<>();

  private Site site;

  RecordModel(Run run, Site site) {
    this.run = run;
    this.site = site;
  }

  RecordLog log(Partition partition) {
    return site.committed(partition);
  }

  List<LogRecord> visible(Partition partition) {
    return log(partition).visible(0, Long.MAX_VALUE);
  }

  Optional<LogRecord> visibleAt(Partition partition, long offset) {
    RecordLog log = log(partition);
    return log.at(offset).filter(it -> it.isVisible(log.end())).map(it -> it.record);
  }

  boolean hasOpenTransaction() {
    return run.profile().partitions().stream()
        .map(this::log)
        .anyMatch(it -> it.lastStable() < it.end());
  }

  /** Returns the value of a record, which is unique within {@link Profile#JOBS}. */
  static String valueOf(LogRecord record) {
    return RecordLog.text(record.value()).strip();
  }

  boolean mayBeCompacted(Partition partition, LogRecord record) {
    return run.profile().compacted().contains(partition.topic())
        && (supersededByLost.contains(valueOf(record))
            || log(partition).visible(record.offset() + 1, Long.MAX_VALUE).stream()
                .anyMatch(it -> it.key().equals(record.key())));
  }

  /** Checks one record that a client has received, and returns whether no disk has it. */
  boolean checkRecord(Partition partition, LogRecord record) {
    Optional<LogRecord> expected = visibleAt(partition, record.offset());
    require(
        expected
            .filter(it -> it.key().equals(record.key()) && it.value().equals(record.value()))
            .filter(it -> it.timestampMs() == record.timestampMs())
            .isPresent(),
        "clients receive only committed records",
        () ->
            "offset %d of %s is %s instead of %s"
                .formatted(
                    record.offset(),
                    partition,
                    valueOf(record),
                    expected.map(RecordModel::valueOf)));
    if (record.transactional()) {
      run.coverage().count(Feature.TRANSACTIONS);
    }
    boolean isRemote =
        run.profile().has(Feature.TIERING) && record.offset() < site.localStart(partition);
    if (isRemote) {
      run.coverage().count(Feature.TIERING);
    }
    return isRemote;
  }

  /** Checks the records that a consumer has received for the offsets up to {@code end}. */
  void checkFetch(Partition partition, long from, long end, List<LogRecord> received) {
    RecordLog log = log(partition);
    require(
        end <= log.lastStable(),
        "a fetch ends at the last stable offset",
        () -> "%s is read up to %d instead of %d".formatted(partition, end, log.lastStable()));
    received.forEach(it -> checkRecord(partition, it));
    List<Long> offsets = received.stream().map(LogRecord::offset).toList();
    for (LogRecord record : log.all(from, end)) {
      if (!offsets.contains(record.offset()) && visibleAt(partition, record.offset()).isPresent()) {
        require(
            mayBeCompacted(partition, record),
            "a consumer receives all committed records",
            () -> "%s lacks offset %d in %s".formatted(partition, record.offset(), offsets));
        run.coverage().count(Feature.COMPACTION);
      }
    }
  }

  void move(Site target, Cut cut) {
    for (Partition partition : run.profile().partitions()) {
      long end = cut.endOf(partition);
      RecordLog copy = target.committed(partition);
      require(
          end <= log(partition).end() && end <= copy.end(),
          "a move copies committed records",
          () ->
              "%s is cut at %d of %d, and has %d"
                  .formatted(partition, end, log(partition).end(), copy.end()));
      if (end < log(partition).end()) {
        run.coverage().count(Coverage.Case.RECORDS_LOST_IN_A_MOVE);
      }
      if (!cut.isConsistent()) {
        visible(partition).stream()
            .filter(it -> mayBeCompacted(partition, it))
            .forEach(it -> supersededByLost.add(valueOf(it)));
      }
      copy.inherit(log(partition), end);
      require(
          copy.lastStable() == copy.end(),
          "no transaction is open after a move",
          () -> partition + " is stable up to " + copy.lastStable());
    }
    site = target;
  }
}
