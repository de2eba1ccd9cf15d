package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.config.Setting;
import io.dure.config.StorageKeys;
import io.dure.config.TopicKeys;
import io.dure.log.PartitionLog;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.sim.SimNode;
import io.dure.sim.history.SettingHistory.View;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What retention must keep and must remove in one topic, on the disks and in tiered storage. */
final class RetentionRules {
  /** The time that a deletion may take from its decision until it is visible. */
  private static final long DELAY_MS = 3_000;

  private final Run run;
  private final Ledger ledger;
  private final CompactionRules compaction;
  private final Uploads uploads;

  /** The highest log start offset so far, of both tiers together. */
  private long start;

  private long localStart;

  RetentionRules(Run run, Ledger ledger, CompactionRules compaction) {
    this.run = run;
    this.ledger = ledger;
    this.compaction = compaction;
    uploads = new Uploads(run, ledger);
  }

  long start() {
    return start;
  }

  long localStart() {
    return localStart;
  }

  /** Checks the records that a replica has given up. Must be called after each of its turns. */
  void observe(SimNode sim, PartitionLog log) {
    long nextLocal = Math.max(localStart, log.startOffset());
    if (nextLocal == start) {
      return;
    }
    long next = Math.max(start, remoteAt(sim).logStart(nextLocal));
    ledger.between(start, next).forEach(it -> checkDeleted(it, next));
    ledger
        .between(Math.max(next, localStart), nextLocal)
        .forEach(it -> checkOffloaded(it, nextLocal));
    if (next > start || nextLocal > localStart) {
      run.log(
          () -> "%s starts at %d, and on the disks at %d".formatted(ledger.topic, next, nextLocal));
    }
    start = next;
    localStart = nextLocal;
  }

  private RemoteRange remote() {
    return run.image().backup().remoteOf(ledger.partition);
  }

  /**
   * A leader deletes both tiers if it passes the range that it knows, even if a longer one is being
   * committed.
   */
  private RemoteRange remoteAt(SimNode sim) {
    ClusterImage own = sim.node().image();
    boolean leads =
        sim.node().hasCaughtUp()
            && own.partition(ledger.partition)
                .filter(it -> it.leader().equals(Optional.of(sim.id())))
                .map(PartitionImage::epoch)
                .equals(Optional.of(run.image().partition(ledger.partition).orElseThrow().epoch()));
    return leads ? own.backup().remoteOf(ledger.partition) : remote();
  }

  private List<View> recentViews() {
    return run.settings.since(ledger.topic, run.wallMs() - DELAY_MS);
  }

  private void checkDeleted(Entry entry, long end) {
    List<View> views = recentViews();
    long ageMs = run.wallMs() - ledger.earliestTimeMs(entry, end);
    if (views.stream()
        .anyMatch(it -> it.deletes() && exceeds(ageMs, it.get(TopicKeys.RETENTION_MS)))) {
      run.events.count(
          entry.hasTimestamp()
              ? Event.RECORDS_EXPIRED_BY_TIME
              : Event.RECORDS_EXPIRED_WITHOUT_TIMESTAMP);
    } else if (views.stream()
        .anyMatch(it ->
            it.deletes()
                && reaches(ledger.maxBytesAfter(entry), it.get(TopicKeys.RETENTION_BYTES)))) {
      run.events.count(Event.RECORDS_EXPIRED_BY_SIZE);
    } else if (views.getFirst().isTiered()
        && !views.getLast().isTiered()
        && mayOffload(entry, end)) {
      run.events.count(Event.RECORDS_DELETED_WITH_THEIR_TIER);
      return;
    } else {
      require(
          views.stream().anyMatch(View::deletes) && compaction.mayRemove(entry),
          "retention keeps the records within its limits",
          () ->
              "%s has lost %s, which is %d ms old and precedes at most %d bytes"
                  .formatted(ledger.topic, entry, ageMs, ledger.maxBytesAfter(entry)));
    }
    if (entry.offset() < localStart) {
      run.events.count(Event.REMOTE_RECORDS_EXPIRED);
    }
  }

  private void checkOffloaded(Entry entry, long end) {
    require(
        mayOffload(entry, end),
        "the disks keep the records within the local limits",
        () -> ledger.topic + " has offloaded " + entry);
    run.events.count(Event.RECORDS_OFFLOADED);
  }

  /** As in Kafka, a segment with a timestamp in the future has the age of its file. */
  private boolean mayOffload(Entry entry, long end) {
    long ageMs = run.wallMs() - Math.min(entry.sentMs(), ledger.earliestTimeMs(entry, end));
    return entry.offset() < localStart
        || compaction.mayRemove(entry)
        || recentViews().stream()
            .filter(View::isTiered)
            .anyMatch(it ->
                exceeds(ageMs, localLimit(it, TopicKeys.LOCAL_RETENTION_MS, TopicKeys.RETENTION_MS))
                    || reaches(
                        ledger.maxBytesAfter(entry),
                        localLimit(
                            it, TopicKeys.LOCAL_RETENTION_BYTES, TopicKeys.RETENTION_BYTES)));
  }

  /** The brokers' defaults can change so that the local limit exceeds the total one. */
  private static long localLimit(View view, Setting<Long> local, Setting<Long> total) {
    return Stream.of(local, total)
        .map(view::get)
        .filter(it -> it >= 0)
        .min(Long::compare)
        .orElse(-1L);
  }

  /** Names records that a leader still has, although they had expired at the end of a pause. */
  Optional<String> overdue(Replica leader, Pause pause) {
    View view = run.settings.latest(ledger.topic);
    List<Replica.Segment> segments = leader.segments();
    long diskStart = leader.log().startOffset();
    List<Entry> remote = ledger.between(remote().logStart(diskStart), diskStart);
    if (!remote.isEmpty()) {
      long newestMs = uploads.newestMsAround(remote.getFirst().offset());
      long remoteBytes = ledger.minBytes(uploads.endAround(remote.getFirst().offset()), diskStart);
      long localBytes =
          segments.stream()
              .filter(it -> it.base() >= diskStart)
              .mapToLong(Replica.Segment::sizeBytes)
              .sum();
      if (!view.isTiered()
          || mustDelete(view, pause.untilMs() - newestMs, remoteBytes + localBytes)) {
        return Optional.of(ledger.topic + " has remote records from " + remote.getFirst());
      }
    }
    // A gap has the age of the segment after it.
    Optional<Replica.Segment> oldest = segments.stream().filter(it -> !it.isGap()).findFirst();
    if (oldest.isEmpty() || oldest.get().end() > ledger.end()) {
      return Optional.empty();
    }
    Replica.Segment first = segments.getFirst();
    long laterBytes = segments.stream().skip(1).mapToLong(Replica.Segment::sizeBytes).sum();
    long writtenMs = pause.latestWriteMs(run, leader, ledger.at(oldest.get().end() - 1));
    long timeMs = oldest.get().largestTimestampMs().orElse(writtenMs);
    if (remote.isEmpty()
        && run.isFrequent(StorageKeys.RETENTION_CHECK_MS)
        && mustDelete(view, pause.untilMs() - timeMs, laterBytes)) {
      return Optional.of(
          "%s has the segment at %d on %s".formatted(ledger.topic, first.base(), leader));
    }
    long localAgeMs = pause.untilMs() - (timeMs > run.wallMs() ? writtenMs : timeMs);
    return first.end() <= ledger.lastStable() && mustOffload(view, localAgeMs, laterBytes)
        ? Optional.of(
            "%s has not offloaded the segment at %d on %s"
                .formatted(ledger.topic, first.base(), leader))
        : Optional.empty();
  }

  private static boolean mustDelete(View view, long ageMs, long laterBytes) {
    return view.deletes()
        && laterBytes >= view.sparedBytes()
        && (exceeds(ageMs, view.get(TopicKeys.RETENTION_MS))
            || reaches(laterBytes, view.get(TopicKeys.RETENTION_BYTES)));
  }

  private static boolean mustOffload(View view, long ageMs, long laterBytes) {
    return view.isTiered()
        && !view.get(TopicKeys.REMOTE_LOG_COPY_DISABLE)
        && (exceeds(ageMs, view.get(TopicKeys.LOCAL_RETENTION_MS))
            || reaches(laterBytes, view.get(TopicKeys.LOCAL_RETENTION_BYTES)));
  }

  private static boolean exceeds(long ageMs, long limitMs) {
    return limitMs >= 0 && ageMs > limitMs;
  }

  private static boolean reaches(long bytes, long limitBytes) {
    return limitBytes >= 0 && bytes >= limitBytes;
  }
}
