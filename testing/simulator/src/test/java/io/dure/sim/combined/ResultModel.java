package io.dure.sim.combined;

import static io.dure.sim.Violation.require;

import io.dure.log.format.LogRecord;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The rule that each job has a result: exactly one with transactions, otherwise at least one. */
final class ResultModel {
  private final Profile profile;
  private final RecordModel records;
  private final OffsetModel offsets;

  /** The jobs whose results a failover may have lost or repeated. */
  private final Set<String> uncertain = new HashSet<>();

  ResultModel(Profile profile, RecordModel records, OffsetModel offsets) {
    this.profile = profile;
    this.records = records;
    this.offsets = offsets;
  }

  /** Must be called after the offsets have been rewound, and before the records have moved. */
  void rewind(Cut cut) {
    if (!cut.isConsistent()) {
      for (Partition jobs : profile.partitionsOf(Profile.JOBS)) {
        records
            .log(jobs)
            .visible(offsets.confirmed(Processor.GROUP, jobs), Long.MAX_VALUE)
            .forEach(it -> uncertain.add(RecordModel.valueOf(it)));
      }
    }
  }

  /** Returns the sum of the offsets that the processors have committed. */
  long processedOffsets() {
    return profile.partitionsOf(Profile.JOBS).stream()
        .mapToLong(it -> offsets.confirmed(Processor.GROUP, it))
        .sum();
  }

  boolean isFinished() {
    return profile.partitionsOf(Profile.JOBS).stream()
        .allMatch(it -> offsets.confirmed(Processor.GROUP, it) == records.log(it).end());
  }

  /** Checks the logs of an application that has finished. */
  void check() {
    boolean isExact = profile.has(Feature.TRANSACTIONS);
    for (Partition jobs : profile.partitionsOf(Profile.JOBS)) {
      Map<String, Integer> counts = new TreeMap<>();
      records
          .visible(new Partition(Profile.RESULTS, jobs.index()))
          .forEach(it -> counts.merge(RecordModel.valueOf(it), 1, Integer::sum));
      for (LogRecord job : records.visible(jobs)) {
        String value = RecordModel.valueOf(job);
        int count = Objects.requireNonNullElse(counts.remove(value), 0);
        if (!uncertain.contains(value)) {
          require(count > 0 || records.mayBeCompacted(jobs, job), "no result is lost", () -> value);
          require(count <= 1 || !isExact, "a job is processed exactly once", () -> value);
        }
      }
      counts.keySet().removeAll(uncertain);
      require(counts.isEmpty() || !isExact, "each result has its job", counts::toString);
    }
  }
}
