package io.dure.sim.backup;

import static io.dure.sim.Violation.require;
import static io.dure.sim.backup.Deployment.requireEqual;

import io.dure.backup.format.RestorePoint;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.broker.request.InternalTopics;
import io.dure.log.format.LogRecord;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.RestoredTopic;
import io.dure.model.BackupStatus;
import io.dure.model.PartitionBackup;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions;
import io.dure.sim.SimClient;
import io.dure.sim.broker.ObservedLogs;
import io.dure.sim.broker.RecordLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Requests one restore, and checks its topics while it runs and when it has finished. */
final class RestoreRun {
  private final Deployment site;
  private final StoredPoint from;
  private final RestoreOptions options;
  private final Map<PartitionId, Original> originals = new LinkedHashMap<>();
  private Optional<Boolean> wasExpiredAtStart = Optional.empty();
  private boolean isCanceled;
  private boolean isFinished;

  private record Original(RestorePoint.Topic topic, PartitionBackup range, RecordLog records) {}

  RestoreRun(Deployment site, StoredPoint from, RestoreOptions options) {
    this.site = site;
    this.from = from;
    this.options = options;
  }

  /**
   * Requests the restore until it has begun.
   *
   * @param isWanted whether a request that has failed is repeated
   */
  void start(BooleanSupplier isWanted) {
    site.afterEachTurn(this::afterTurn);
    request(isWanted);
    probe();
  }

  private void request(BooleanSupplier isWanted) {
    if (site.image().backup().restore().isEmpty() && isWanted.getAsBoolean()) {
      Runnable again = () -> site.scheduler.afterMs(100, () -> request(isWanted));
      site.brokers
          .call(new BackupAdminRequest.RestoreBackup(from.ref(), options, false))
          .onFailure(e -> site.log(() -> "the restore is rejected: " + e.text()))
          .run(_ -> {}, _ -> again.run());
    }
  }

  boolean isFinished() {
    return isFinished;
  }

  /**
   * Waits for a restore from the cluster's own backup. The deletion of an expired point may already
   * be in flight when its restore begins. The status must then report it, and the operator cancels.
   */
  void awaitOrCancel() {
    site.await("the topic is restored", () -> isFinished || isReportedAsExpired());
    if (isFinished) {
      checkLeaders();
      return;
    }
    isCanceled = true;
    var cancel =
        new BackupAdminRequest.CancelRestore(site.image().backup().restore().orElseThrow().id());
    site.await(
        "the restore is canceled",
        () -> {
          site.brokers.call(cancel).run(_ -> {}, _ -> {});
          site.scheduler.runForMs(100);
          return site.image().backup().runningRestore().isEmpty();
        });
    site.count("restores of an expired point");
  }

  private boolean isReportedAsExpired() {
    return wasExpiredAtStart.orElse(false)
        && site.health
            .status()
            .flatMap(BackupStatus::restore)
            .flatMap(BackupStatus.Restore::problem)
            .filter(it -> it.isPermanent() && it.text().contains("may have expired"))
            .isPresent();
  }

  /** Tries to use a topic early. */
  private void probe() {
    List<RestoredTopic> topics = site.image().backup().restoringTopics();
    if (!topics.isEmpty()) {
      TopicImage topic = site.image().topic(site.rng.pick(topics).id()).orElseThrow();
      PartitionId id = site.rng.pick(topic.partitions()).id();
      site.brokers
          .leaderOf(id)
          .ifPresent(leader -> {
            Partitions partitions = leader.sim().node().partitions();
            var read =
                new Partitions.ReadRequest(0, 100, -1, -1, Partitions.Isolation.READ_UNCOMMITTED);
            partitions.read(
                id,
                read,
                Runnable::run,
                it -> requireLate(it instanceof Partitions.ReadOutcome.Found, "readable"));
            // A frozen leader may accept this after the restore, so it must be recognizable.
            if (Deployment.isCompacted(topic.configs())) {
              partitions.append(
                  id,
                  SimClient.batch(RecordLog.PROBE),
                  -1,
                  site.scheduler.nowMs() + 500,
                  Runnable::run,
                  it ->
                      requireLate(!(it instanceof Partitions.AppendOutcome.Rejected), "writable"));
            }
          });
    }
    if (!isFinished) {
      site.scheduler.afterMs(site.rng.between(5, 50), this::probe);
    }
  }

  private void requireLate(boolean hasHappened, String what) {
    require(
        !hasHappened || site.image().backup().runningRestore().isEmpty(),
        "no topic is available before the restore has finished",
        () -> "one is " + what);
  }

  private void afterTurn() {
    if (wasExpiredAtStart.isEmpty() && site.image().backup().restore().isPresent()) {
      wasExpiredAtStart =
          Optional.of(from.point().timeMs() < site.wallMs() - site.profile.retentionMs());
    }
    if (isFinished
        || isCanceled
        || site.image().backup().restore().filter(it -> !it.isRunning()).isEmpty()) {
      return;
    }
    isFinished = true;
    site.log(() -> "the restore has finished");
    for (RestorePoint.Topic topic : from.point().topics()) {
      if (topic.kind() == RestorePoint.Kind.USER
          && !from.isPurged(topic.id())
          && options.topic().map(topic.name()::equals).orElse(true)) {
        String name = options.newName().orElse(topic.name());
        require(site.image().topic(name).isPresent(), "all topics are restored", () -> name);
        for (int i = 0; i < topic.partitions().size(); i++) {
          originals.put(
              site.partition(name, i),
              new Original(topic, topic.partitions().get(i), from.records(topic, i)));
        }
      }
    }
    requireEqual(
        originals.keySet().stream().map(PartitionId::topic).distinct().count(),
        (long) site.image().backup().restored().size(),
        "no other topic is restored",
        "the cluster");
    originals.forEach(this::checkRecords);
    if (options.topic().isEmpty()) {
      requireEqual(from.offsets(), offsets(site), "the groups are restored", "the cluster");
    }
  }

  static Map<Applications.Source, Long> offsets(Deployment site) {
    return ApplicationState.offsetsIn(
        List.of(
            site.committed(site.partition(InternalTopics.OFFSETS, 0)),
            site.committed(site.partition(InternalTopics.OFFSETS, 1))));
  }

  private void checkRecords(PartitionId id, Original original) {
    RecordLog log = site.committed(id);
    PartitionBackup range = original.range();
    String subject = original.topic().name() + "-" + id.index();
    require(log.end() >= range.end(), "a restore finishes with all records", () -> subject);
    requireEqual(
        original.records().all(range.start(), range.end()),
        log.all(range.start(), range.end()),
        "a restore keeps the records and their offsets",
        subject);
    require(
        log.all(range.end(), log.end()).stream()
            .allMatch(it -> it.marker().filter(marker -> !marker.commit()).isPresent()),
        "a restore adds only abort markers",
        () -> subject);
    requireEqual(log.end(), log.lastStable(), "no transaction is open after a restore", subject);
  }

  /** Reads each partition from its leader, before any client has written to it. */
  void checkLeaders() {
    originals.forEach((id, original) -> {
      var isDone = new AtomicBoolean();
      var reading = new Reading(original.range().start());
      site.await(
          original.topic().name() + " is read",
          () -> {
            site.brokers
                .leaderOf(id)
                .filter(_ -> !isDone.get())
                .map(it -> it.sim().node().partitions())
                .ifPresent(it ->
                    it.loopOf(id)
                        .execute(() ->
                            it.leaderLog(id)
                                .filter(
                                    log -> !isDone.get() && checkLeader(log, id, original, reading))
                                .ifPresent(_ -> isDone.set(true))));
            return isDone.get();
          });
    });
  }

  /** A consumer keeps its position, since a broker does not keep what it has loaded. */
  private static final class Reading {
    final List<LogRecord> visible = new ArrayList<>();
    long next;

    Reading(long start) {
      next = start;
    }
  }

  /** Returns false if the disk is damaged, or records are being loaded. */
  private boolean checkLeader(LeaderLog log, PartitionId id, Original original, Reading reading) {
    String subject = original.topic().name() + "-" + id.index();
    long end = site.committed(id).end();
    Partitions.Isolation isolation = Partitions.Isolation.READ_COMMITTED;
    requireEqual(end, log.visibleEnd(isolation), "no transaction is open after a restore", subject);
    if (original.topic().settings().containsKey("retention.bytes")) {
      return true;
    }
    long start = original.range().start();
    requireEqual(start, log.startOffset(), "a restore keeps the log start offset", subject);
    List<LogRecord> visible = reading.visible;
    try {
      while (reading.next < end) {
        if (!(log.read(reading.next, 1 << 20, isolation)
            instanceof Partitions.ReadOutcome.Found found)) {
          return false;
        }
        ByteBuffer bytes = ObservedLogs.bytesOf(found.slice());
        for (LogRecord record : LogRecord.in(bytes)) {
          if (record.offset() >= reading.next
              && record.marker().isEmpty()
              && !RecordLog.isProbe(record)
              && !isAborted(found, record)) {
            visible.add(record);
          }
        }
        reading.next = LogRecord.endOf(bytes);
      }
    } catch (DiskException _) {
      return false;
    }
    List<LogRecord> expected = original.records().visible(start, original.range().end());
    require(
        Deployment.isCompacted(original.topic().settings())
            ? expected.containsAll(visible)
            : expected.equals(visible),
        "consumers read the committed transactions",
        () ->
            subject
                + " has the offsets "
                + offsetsOf(visible)
                + " instead of "
                + offsetsOf(expected));
    return true;
  }

  private static List<Long> offsetsOf(List<LogRecord> records) {
    return records.stream().map(LogRecord::offset).toList();
  }

  private static boolean isAborted(Partitions.ReadOutcome.Found found, LogRecord record) {
    return found.aborted().stream()
        .anyMatch(it ->
            it.producerId() == record.producerId()
                && it.firstOffset() <= record.offset()
                && record.offset() <= it.lastOffset());
  }

  /** Checks a point of the restoring cluster. */
  void checkOwnPoint(StoredPoint own) {
    Map<PartitionId, PartitionBackup> sources = from.point().partitions();
    for (RestorePoint.Topic topic : own.point().topics()) {
      Optional<RestoredTopic> restored = site.image().backup().restored().get(topic.id());
      if (topic.kind() != RestorePoint.Kind.USER || restored.isEmpty()) {
        continue;
      }
      for (int i = 0; i < topic.partitions().size(); i++) {
        var source = new PartitionId(restored.get().sourceId(), i);
        require(
            topic.partitions().get(i).end() >= Objects.requireNonNull(sources.get(source)).end(),
            "a point hides a topic that is not yet restored",
            () -> topic.name() + " of " + own.point().name());
      }
    }
  }

  /** Checks that no producer of this cluster has had an ID that the restored records have. */
  void checkProducerIds() {
    Set<Long> restored = new HashSet<>();
    originals
        .values()
        .forEach(
            it -> it.records().entries().forEach(entry -> restored.add(entry.record.producerId())));
    originals.forEach((id, original) -> {
      for (LogRecord record : site.committed(id).all(original.range().end(), Long.MAX_VALUE)) {
        require(
            !record.transactional()
                || record.marker().isPresent()
                || !restored.contains(record.producerId()),
            "new producers have new IDs",
            () -> record.producerId() + " is in " + original.topic().name());
      }
    });
  }
}
