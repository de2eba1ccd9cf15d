package io.dure.share.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.base.Moment;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareSummary;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** A share-partition with a log of single-record batches and a coordinator, both in memory. */
final class QueueFixture {
  static final int LOCK_MS = 30_000;

  record Entry(Optional<String> key, long dueMs) {}

  final List<Entry> log = new ArrayList<>();
  final TreeMap<Long, SharePage> pages = new TreeMap<>();
  ShareSummary summary = ShareSummary.at(0);
  ShareSettings settings;
  SharePartition core;
  long nowMs = 1_000_000;

  /** The number of records that fit the memory. */
  int maxTracked = Integer.MAX_VALUE;

  /** The number of records that scans have read from the log. */
  long reads;

  QueueFixture(ShareSettings settings) {
    this.settings = settings;
    this.core = load();
  }

  static ShareSettings settings(
      int deliveryLimit, int maxLocks, long retryDelayMs, boolean keyOrder, boolean deadLetters) {
    return new ShareSettings(
        45_000,
        5_000,
        LOCK_MS,
        deliveryLimit,
        true,
        maxLocks,
        true,
        false,
        new ShareSettings.OffsetReset.Earliest(),
        retryDelayMs,
        3 * retryDelayMs,
        keyOrder,
        deadLetters ? Optional.of("dlq.orders") : Optional.empty(),
        false);
  }

  static ShareSettings changed(ShareSettings it, boolean keyOrder) {
    return new ShareSettings(
        it.sessionTimeoutMs(),
        it.heartbeatIntervalMs(),
        it.lockMs(),
        it.deliveryLimit(),
        it.isLimitFinal(),
        it.maxLocks(),
        it.allowsRenewal(),
        it.readCommitted(),
        it.offsetReset(),
        it.retryDelayMs(),
        it.retryDelayMaxMs(),
        keyOrder,
        it.deadLetterTopic(),
        it.copiesRecord());
  }

  Moment now() {
    return new Moment(nowMs, nowMs);
  }

  void advance(long ms) {
    nowMs += ms;
    core.onTime(now());
  }

  /** Appends a record for each character, which is its key. A dash is a record without a key. */
  void produce(String keys) {
    keys.chars()
        .mapToObj(
            key -> key == '-' ? Optional.<String>empty() : Optional.of(Character.toString(key)))
        .forEach(key -> log.add(new Entry(key, 0)));
  }

  void scan() {
    core.onTime(now());
    Window window = core.window();
    for (long offset = window.scanOffset(); offset < log.size(); offset = window.scanOffset()) {
      Entry entry = log.get((int) offset);
      Optional<ByteBuffer> key = entry.key().filter(_ -> settings.keyOrder()).map(UTF_8::encode);
      reads++;
      window.allow(maxTracked > core.trackedRecords() ? 1 : 0, 1);
      if (!window.onRecord(offset, key, entry.dueMs()) && !window.shelveDelayed(true)) {
        break;
      }
    }
    core.endScanStep();
  }

  List<AcquiredRange> acquireRanges(String member, int maxRecords, int members) {
    scan();
    Selection selection = core.select(maxRecords, true, Integer.MAX_VALUE, members);
    for (OptionalLong next = selection.nextOffset();
        next.isPresent();
        next = selection.nextOffset()) {
      selection.take(next.getAsLong(), next.getAsLong() + 1);
    }
    if (!selection.isEmpty()) {
      core.acquire(member, selection, now());
    }
    return selection.ranges();
  }

  List<Long> acquire(String member, int maxRecords) {
    return acquireRanges(member, maxRecords, 1).stream()
        .flatMap(range -> LongStream.rangeClosed(range.first(), range.last()).boxed())
        .toList();
  }

  Optional<ShareError> acknowledge(String member, Acknowledgement.Type type, List<Long> offsets) {
    return core.acknowledge(
        member,
        offsets.stream().map(it -> new Acknowledgement(it, it, List.of(type))).toList(),
        now());
  }

  /** Returns the records that the coordinator appends for the current changes, in order. */
  List<Runnable> takeWrites() {
    List<Runnable> writes = new ArrayList<>();
    for (SharePage page : core.takeChanges()) {
      writes.add(() -> pages.put(page.from(), page));
      for (long replaced : pages.subMap(page.from(), false, page.to(), false).keySet()) {
        writes.add(() -> pages.remove(replaced));
      }
    }
    ShareSummary current = core.summary();
    writes.add(() -> summary = current);
    return writes;
  }

  void store() {
    takeWrites().forEach(Runnable::run);
  }

  SharePartition load() {
    return new SharePartition(settings, summary, List.copyOf(pages.values()), 7);
  }

  void failOver() {
    store();
    core = load();
  }
}
