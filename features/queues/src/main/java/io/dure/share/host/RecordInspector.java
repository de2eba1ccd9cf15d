package io.dure.share.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.rpc.QueuedRecord;
import io.dure.rpc.QueuedRecord.Reason;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.ListRecords;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.LogReading;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome.Loading;
import io.dure.share.core.DeliveryTime;
import io.dure.share.core.RecordRemedies;
import io.dure.share.core.RecordRemedies.Entry;
import io.dure.share.core.RecordRemedies.Standing;
import io.dure.share.core.ShareSettings;
import io.dure.share.host.BatchIterator.Batch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Completes what a share-partition knows of its records with their keys and times from the log.
 * Used for one step on the partition's event loop, which may wait for the records.
 *
 * <p>The oldest waiting record is the one that has been due for the longest time. It is unknown if
 * the next 1,024 unexamined records are all delayed.
 */
final class RecordInspector implements RecordWalk.Reader {
  static final int MAX_EXAMINED = 1_024;
  private static final int MAX_READ_BYTES = 8 << 20;

  /** A request can have two reads, and its sender waits for 12 s. */
  private static final int TIMEOUT_MS = 6_000;

  /** A report does not wait longer for an age. */
  private static final int AGE_TIMEOUT_MS = 800;

  private static final int KEY_BYTES = 256;

  /**
   * A record that is pending or has not been scanned.
   *
   * @param keyHash empty unless the record is subject to key order
   * @param dueMs its retry time or delivery time, or 0
   */
  private record Found(
      Entry entry,
      Optional<String> key,
      Optional<Long> keyHash,
      Optional<Long> timestampMs,
      long dueMs) {}

  private final ShareKey queue;
  private final Partitions partitions;
  private final String topic;
  private final boolean keyOrder;
  private final boolean readsTimes;
  private final Isolation isolation;
  private final long wallMs;
  private final TreeMap<Long, Entry> wanted = new TreeMap<>();
  private Predicate<Found> visitor = _ -> true;
  private long position;
  private long readBytes;
  private boolean isStopped;

  RecordInspector(ShareServices services, ShareKey queue) {
    var image = services.cluster().image();
    var source = image.topic(queue.partition().topic());
    ShareSettings settings = services.defaults().forGroup(image, queue.groupId());
    this.queue = queue;
    this.partitions = services.partitions();
    this.topic = source.map(it -> it.name()).orElse("");
    this.keyOrder = settings.keyOrder();
    this.readsTimes =
        source.filter(it -> DeliveryTime.isEnabled(services.settingsOf(image, it))).isPresent();
    this.isolation = LogScanner.isolationOf(settings);
    this.wallMs = services.now().wallMs();
  }

  /** Returns whether the offset holds a record that the group can receive. */
  Async<Boolean> holdsRecord(Entry entry) {
    wanted.put(entry.offset(), entry);
    return read(TIMEOUT_MS, _ -> false).map(_ -> isStopped);
  }

  /**
   * Lists the first records that are not completed, or only those that block their key. After a
   * failure, the response has the earlier ones.
   */
  Async<ListRecords.Response> list(RecordRemedies core, long end, boolean onlyBlocking, int max) {
    want(core.pending(0, MAX_EXAMINED), end);
    if (onlyBlocking) {
      core.blocking(max).forEach(it -> wanted.put(it.offset(), it));
    }
    List<Found> all = new ArrayList<>();
    Map<Long, Long> firstOfKey = new HashMap<>();
    Set<Long> blocking = new HashSet<>();
    Predicate<Found> collect =
        found -> {
          all.add(found);
          found
              .keyHash()
              .map(hash -> firstOfKey.putIfAbsent(hash, found.entry().offset()))
              .ifPresent(blocking::add);
          return keyOrder || all.size() < max;
        };
    Function<Found, QueuedRecord> describe =
        it ->
            describe(it, it.keyHash().map(firstOfKey::get), blocking.contains(it.entry().offset()));
    return read(TIMEOUT_MS, collect)
        .map(_ -> Optional.<String>empty())
        .recover(e -> Async.of(Optional.of(e.text())))
        .map(problem -> {
          List<QueuedRecord> listed =
              all.stream()
                  .map(describe)
                  .filter(it -> it.isBlocking() || !onlyBlocking)
                  .limit(max)
                  .toList();
          return new ListRecords.Response(problem.filter(_ -> listed.size() < max), listed);
        });
  }

  private QueuedRecord describe(Found found, Optional<Long> firstOfKey, boolean isFollowed) {
    Entry entry = found.entry();
    Optional<Long> behind = firstOfKey.filter(it -> it != entry.offset());
    Optional<Long> dueMs = Optional.of(found.dueMs()).filter(it -> it > wallMs);
    Reason reason;
    if (entry.standing() == Standing.IN_FLIGHT || entry.standing() == Standing.ARCHIVING) {
      reason = entry.holder().isPresent() ? Reason.IN_FLIGHT : Reason.ARCHIVING;
    } else if (behind.isPresent() || entry.standing() == Standing.BLOCKED) {
      reason = Reason.BLOCKED;
    } else if (dueMs.isPresent()) {
      reason = entry.failures() > 0 ? Reason.RETRY_DELAY : Reason.DELIVERY_TIME;
    } else {
      reason = Reason.WAITING;
    }
    return new QueuedRecord(
        topic,
        queue.partition().index(),
        entry.offset(),
        found.key(),
        found.timestampMs(),
        entry.failures() + (reason == Reason.IN_FLIGHT ? 1 : 0),
        reason,
        dueMs,
        behind,
        entry.holder(),
        isFollowed || entry.blocksKey());
  }

  /** Returns whether any of the pending records of a summary may be due. */
  static boolean isAnyDue(ShareSummary stored, long wallMs) {
    return stored.pending() > stored.delayed()
        || (stored.pending() > 0 && stored.nextDueMs().orElse(0L) <= wallMs);
  }

  /** Returns for how long a pending record has been due, if the log shows that it is. */
  Async<Optional<Long>> waitingMs(long offset) {
    return oldestWaitingMs(List.of(Entry.of(offset, Standing.SHELVED)), Long.MAX_VALUE)
        .map(age -> age.filter(it -> it > 0));
  }

  /**
   * Returns for how long a record has been due without being held: 0 if none is, and empty if the
   * examined records do not tell.
   *
   * @param pending the first pending records that may be due
   * @param end the offset that the scan has reached
   */
  Async<Optional<Long>> oldestWaitingMs(List<Entry> pending, long end) {
    boolean isAll = want(pending, end);
    wanted.values().removeIf(it -> it.dueMs().orElse(0L) > wallMs);
    List<Long> ages = new ArrayList<>();
    Predicate<Found> collect =
        found -> {
          long timestampMs = found.timestampMs().orElse(wallMs);
          if (found.dueMs() <= wallMs) {
            ages.add(Math.max(0, wallMs - Math.max(timestampMs, found.dueMs())));
          }
          // Later records can have waited longer only if this one was delayed.
          return found.dueMs() > timestampMs;
        };
    return read(AGE_TIMEOUT_MS, collect)
        .accept(_ -> {
          if (isAll && (isStopped || wanted.ceilingKey(position) == null)) {
            ages.add(0L);
          }
        })
        .recover(_ -> Async.DONE)
        .map(_ -> ages.stream().max(Long::compare));
  }

  /** Selects the pending records and those from {@code end} on. Returns whether that is all. */
  private boolean want(List<Entry> pending, long end) {
    pending.forEach(it -> wanted.put(it.offset(), it));
    partitions
        .leaderLog(queue.partition())
        .ifPresent(log ->
            LongStream.range(Math.max(end, log.startOffset()), log.visibleEnd(isolation))
                .limit(MAX_EXAMINED - pending.size())
                .forEach(offset -> wanted.put(offset, Entry.of(offset, Standing.NOT_READ))));
    return wanted.size() < MAX_EXAMINED;
  }

  /** Visits the wanted records in order, until the visitor returns false or too much is read. */
  private Async<Async.Unit> read(int timeoutMs, Predicate<Found> proceeds) {
    visitor = proceeds;
    return LogReading.run(partitions, queue.partition(), timeoutMs, this::proceed);
  }

  private Optional<Loading> proceed(LeaderLog log) {
    var batches = new BatchIterator(log, isolation);
    position = Math.max(position, log.startOffset());
    for (Long next = wanted.ceilingKey(position);
        next != null && !isStopped && readBytes < MAX_READ_BYTES;
        next = wanted.ceilingKey(position)) {
      switch (batches.at(next)) {
        case BatchIterator.Waiting(Loading loading) -> {
          return Optional.of(loading);
        }
        case BatchIterator.End _ -> position = Long.MAX_VALUE;
        case Batch batch -> {
          if (!batch.isAborted()) {
            readBytes += batch.slice().sizeBytes();
            RecordWalk.walkBounded(batch.read(), next, this);
          }
          position = batch.slice().end();
        }
      }
    }
    return Optional.empty();
  }

  @Override
  public boolean record(LogRecord record) {
    readBytes += record.contentBytes();
    Entry entry = wanted.get(record.offset());
    if (entry != null) {
      isStopped =
          !visitor.test(
              new Found(
                  entry,
                  record.key().map(RecordInspector::excerpt),
                  record.key().filter(_ -> keyOrder).map(RecordRemedies::keyHash),
                  Optional.of(record.timestampMs()).filter(it -> it >= 0),
                  entry
                      .dueMs()
                      .orElseGet(() -> readsTimes ? LogScanner.deliveryTimeMs(record) : 0)));
    }
    return !isStopped && record.offset() < wanted.lastKey();
  }

  @Override
  public boolean unreadable(long from, long to) {
    readBytes += MAX_READ_BYTES / 4; // the attempt may have been expensive
    for (Entry entry : wanted.subMap(from, to).values()) {
      long dueMs = entry.dueMs().orElse(0L);
      var found = new Found(entry, Optional.empty(), Optional.empty(), Optional.empty(), dueMs);
      isStopped = isStopped || !visitor.test(found);
    }
    return false;
  }

  private static String excerpt(ByteBuffer key) {
    return UTF_8.decode(key.slice(key.position(), Math.min(key.remaining(), KEY_BYTES))).toString();
  }
}
