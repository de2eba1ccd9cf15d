package io.dure.sim.combined;

import static io.dure.sim.Violation.require;

import io.dure.log.format.LogRecord;
import io.dure.sim.queue.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The batches and transactions that producers have written to {@link Profile#JOBS}. */
final class WriteModel {
  /** Records that have been sent, or whose commit has been requested. */
  final class Write {
    private final List<String> values;
    private long confirmedNs = History.NEVER;
    private boolean isAtomic = true;

    private Write(List<String> values) {
      this.values = List.copyOf(values);
    }

    void confirm() {
      confirmedNs = run.nowNs();
    }
  }

  private final Run run;
  private final RecordModel records;
  private final List<Write> writes = new ArrayList<>();
  private int nextNumber;

  WriteModel(Run run, RecordModel records) {
    this.run = run;
    this.records = records;
  }

  /** Returns a number that no record has had in any cluster. */
  int nextNumber() {
    return nextNumber++;
  }

  Write begin(List<String> values) {
    writes.add(new Write(values));
    return writes.getLast();
  }

  void rewind(Cut cut) {
    for (Write write : writes) {
      if (write.confirmedNs > cut.sinceNs()) {
        write.confirmedNs = History.NEVER;
        write.isAtomic &= cut.isConsistent();
      }
    }
  }

  /** Checks the logs, which must have no open transaction. */
  void check() {
    Set<String> visible = new TreeSet<>();
    for (Partition partition : run.profile().partitionsOf(Profile.JOBS)) {
      for (LogRecord record : records.visible(partition)) {
        String value = RecordModel.valueOf(record);
        require(visible.add(value), "a record is stored once", () -> value);
      }
    }
    for (Write write : writes) {
      List<String> found = write.values.stream().filter(visible::remove).toList();
      Supplier<String> detail = () -> "%s of %s are visible".formatted(found, write.values);
      boolean isWhole = found.size() == write.values.size();
      require(isWhole || write.confirmedNs == History.NEVER, "no confirmed write is lost", detail);
      require(isWhole || found.isEmpty() || !write.isAtomic, "a write is atomic", detail);
    }
    require(visible.isEmpty(), "an aborted transaction is invisible", visible::toString);
  }
}
