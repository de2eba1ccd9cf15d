package io.dure.sim.backup;

import static io.dure.sim.Violation.require;
import static io.dure.sim.backup.Deployment.requireEqual;

import io.dure.backup.format.Keys;
import io.dure.backup.store.BackupException;
import io.dure.log.format.LogRecord;
import io.dure.metadata.backup.RemoteRange;
import io.dure.sim.Violation;
import io.dure.sim.broker.RecordLog;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that the spans of the committed ranges and of the points have the committed records. An
 * object that was lost after its upload counts as present, but one that was never intact does not.
 */
final class RangeChecks {
  private final Deployment site;
  private final Set<String> givenUp = new HashSet<>();
  private List<Need> checked = List.of();

  RangeChecks(Deployment site) {
    this.site = site;
    // A violation inside a turn would only stop that node.
    site.onImage(() -> site.scheduler.afterUs(0, this::checkChangedRanges));
  }

  private void checkChangedRanges() {
    List<Need> current = Need.ofRanges(site);
    current.stream()
        .filter(it -> !checked.contains(it))
        .forEach(it -> check(it, "a range has only records that were read back"));
    checked = current;
  }

  /** Checks the ranges after a chunk has been stored or deleted. */
  void onChunk(Keys.ChunkKey key) {
    Need.ofRanges(site).stream()
        .filter(it -> it.mayUse(key))
        .forEach(it -> check(it, "every remote record stays readable"));
  }

  /**
   * Checks the ranges after an operator has removed a backup. The earlier points may lose the
   * records there that have been deleted since.
   */
  void onGivenUp(String url) {
    givenUp.add(url);
    for (Need need : Need.ofRanges(site)) {
      require(
          need.isReadable(site.store.contents()::open),
          "the status lists every location that is needed",
          need::toString);
    }
  }

  /** Checks a span of a point. */
  void checkInPoint(Need need) {
    if (need.span().urls().stream().noneMatch(givenUp::contains)) {
      check(need, "every point is readable");
    }
  }

  /** Another cluster does not know which of its objects this one reads. */
  private void check(Need need, String rule) {
    RemoteRange.Span span = need.span();
    if (!span.urls().stream().allMatch(it -> it.endsWith(site.image().clusterIdText()))) {
      return;
    }
    RecordLog committed = site.committed(need.partition(), span.last().epoch());

    try {
      List<LogRecord> found = need.read(site.store.contents()::asUploaded);
      requireEqual(
          committed.all(span.from(), span.end()),
          committed.withoutSkipped(found),
          "a span has the committed records",
          need);
      checkIndex(need, found);
      span.size()
          .filter(_ -> committed.isKnownFrom(span.from()) && !span.isRestored())
          .ifPresent(it ->
              requireEqual(
                  committed.bytesBefore(it.end()) - committed.bytesBefore(it.from()),
                  it.bytes(),
                  "a measured size is exact",
                  need));
    } catch (BackupException e) {
      throw new Violation("%s: %s: %s".formatted(rule, need, e.text()));
    }
  }

  private static void checkIndex(Need need, List<LogRecord> records) {
    for (LogRecord record : records) {
      need.span().times().stream()
          .filter(it -> record.offset() < it.end())
          .findFirst()
          .ifPresent(it ->
              require(
                  record.timestampMs() <= it.maxTimestampMs(),
                  "the index bounds every timestamp",
                  need::toString));
    }
  }
}
