package io.dure.mirror.verify;

import io.dure.base.PartitionId;
import io.dure.base.RateLimit;
import io.dure.memory.Budget;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.MirrorsImage;
import io.dure.mirror.core.LogComparison;
import io.dure.mirror.core.UnmatchedKeys;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.Verification;
import io.dure.text.Units;
import io.dure.wire.WireRecords;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * One comparison of a partition with its source. The first part determines the range and checks the
 * source's leader epoch at the end of the copy. Each further part compares one fetch.
 */
final class VerifyRun {
  private static final int PART_BYTES = 1 << 20;
  private static final int TAIL_OFFSETS = 16;
  private static final long MAX_DELAY_MS = 500;

  private static final long MIN_RELOAD_MS = 20;

  private final MirrorServices services;
  private final Function<MirrorImage, RateLimit> rateLimits;
  private final PartitionId id;
  private final boolean tailOnly;
  private Consumer<Verification> done = _ -> {};
  private Optional<Range> range = Optional.empty();

  /** The time of the first response that had no records at the current position. */
  private Optional<Long> emptySinceMs = Optional.empty();

  /**
   * The offsets that are compared, and the state of their comparison.
   *
   * @param end the end (exclusive) of the copied records that the isolation level allows to read
   */
  private record Range(
      SourceReader reader, boolean compacted, long from, long end, LogComparison comparison) {}

  VerifyRun(
      MirrorServices services,
      Function<MirrorImage, RateLimit> rateLimits,
      PartitionId id,
      boolean tailOnly) {
    this.services = services;
    this.rateLimits = rateLimits;
    this.id = id;
    this.tailOnly = tailOnly;
  }

  /** Executes the next part. */
  void next(Consumer<Verification> onPart) {
    done = onPart;
    range.ifPresentOrElse(this::compareNext, this::begin);
  }

  private void begin() {
    MirrorsImage mirrors = services.cluster().image().mirrors();
    Optional<MirroredTopic> topic = mirrors.topic(id.topic());
    Optional<MirrorImage> mirror = topic.flatMap(it -> mirrors.mirror(it.mirror()));
    if (topic.isEmpty() || mirror.isEmpty()) {
      fail("The topic does not belong to a mirror.");
      return;
    }
    // The copy is described first, so that the source's metadata is at least as recent.
    readCopy(
        -1,
        0,
        false,
        local -> {
          Source source = services.sources().of(mirror.get());
          source.metadata(
              Optional.of(Set.of(topic.get().name())),
              result ->
                  result.handle(
                      metadata -> locate(source, metadata, mirror.get(), topic.get(), local),
                      this::fail));
        });
  }

  private void locate(
      Source source,
      SourceMetadata metadata,
      MirrorImage mirror,
      MirroredTopic topic,
      CopyPart local) {
    var partition = new SourcePartition(topic.name(), id.index());
    SourceMetadata.Topic onSource = metadata.topics().get(topic.name());
    Optional<SourceMetadata.Leader> leader = metadata.leader(partition);
    if (onSource != null && topic.isReplacedBy(onSource.id())) {
      differ("The topic was deleted on the source and created again.");
    } else if (leader.isEmpty() || leader.get().epoch() < local.lastEpoch()) {
      fail("The source lacks the topic, or a current leader for the partition.");
    } else {
      var reader = new SourceReader(services, mirror, topic, id.index(), leader.get());
      source.offsets(
          metadata,
          List.of(partition),
          Source.Boundary.LOG_START,
          starts ->
              Objects.requireNonNull(starts.get(partition))
                  .handle(start -> checkEnd(reader, local, start), this::fail));
    }
  }

  private void checkEnd(SourceReader reader, CopyPart local, long sourceStart) {
    long end = local.compacted() ? local.lastStable() : local.end();
    long from =
        Math.min(
            end, Math.max(Math.max(local.start(), sourceStart), tailOnly ? end - TAIL_OFFSETS : 0));
    long maxKeys =
        services.memory().of(Budget.MIRRORS).limitBytes()
            / 2
            / Verifier.MAX_FULL_RUNS
            / UnmatchedKeys.ENTRY_BYTES;
    var comparison =
        new LogComparison(from, local.compacted(), Math.clamp(maxKeys, 1_000, 1_000_000));
    var begun = new Range(reader, local.compacted(), from, end, comparison);
    range = Optional.of(begun);
    if (local.end() <= sourceStart) {
      compareNext(begun);
      return;
    }
    reader.fetch(
        local.end(),
        local.lastEpoch(),
        1,
        false,
        data -> {
          if (data.errorCode() != 0) {
            fail("The source has no offset %d, at which the copy ends.".formatted(local.end()));
          } else if (data.divergingEpoch().epoch() >= 0 || data.divergingEpoch().endOffset() >= 0) {
            confirmDivergence(local, data.divergingEpoch().endOffset());
          } else if (local.start() > sourceStart && !reader.topic().phase().isWritable()) {
            differ("The copy lacks offsets %d to %d.".formatted(sourceStart, local.start() - 1));
          } else {
            compareNext(begun);
          }
        },
        this::fail);
  }

  /** The copy can be ahead of this broker's metadata, from which its last epoch was taken. */
  private void confirmDivergence(CopyPart local, long offset) {
    // The controller rejects a state that is not the next, and responds with the current one.
    var query = new MirrorChange.PartitionUpdate(id, -1, MirroredPartition.INITIAL);
    services
        .cluster()
        .requests()
        .requestController(
            new MirrorRequest.UpdatePartitions(List.of(query)),
            services.cluster().nowMs() + VerifiedStops.TIMEOUT_MS,
            services.home(),
            response -> {
              if (response
                  .filter(it ->
                      it.states().getFirst().epochs().lastAt(local.end()) == local.lastEpoch())
                  .isPresent()) {
                differ("The source has truncated its log near offset %d.".formatted(offset));
              } else {
                fail("The controller has not confirmed the leader epoch at which the copy ends.");
              }
            });
  }

  private void compareNext(Range current) {
    LogComparison comparison = current.comparison();
    if (!tailOnly && current.from() == current.end()) {
      current.reader().fetch(current.end(), -1, 1, false, it -> onEmpty(current, it), this::fail);
      return;
    } else if (comparison.position() >= current.end()) {
      conclude(current);
      return;
    }
    RateLimit rateLimit = rateLimits.apply(current.reader().mirror());
    long delayMs = tailOnly ? 0 : rateLimit.delayMs(services.cluster().nowMs());
    // While copying uses the whole rate, a comparison still proceeds slowly.
    services
        .home()
        .schedule(
            Math.min(delayMs, MAX_DELAY_MS),
            () -> {
              int maxBytes = delayMs > MAX_DELAY_MS ? 1 : PART_BYTES;
              readCopy(
                  comparison.position(),
                  maxBytes,
                  current.compacted(),
                  local -> {
                    comparison.skipTo(local.start());
                    if (comparison.position() >= current.end()) {
                      conclude(current);
                      return;
                    }
                    current
                        .reader()
                        .fetch(
                            comparison.position(),
                            -1,
                            maxBytes,
                            current.compacted(),
                            data -> {
                              rateLimit.take(
                                  WireRecords.bytes(data).remaining(), services.cluster().nowMs());
                              compare(current, data, local);
                            },
                            this::fail);
                  });
            });
  }

  private void onEmpty(Range current, FetchResponseData.PartitionData source) {
    if (source.errorCode() == 0 && source.highWatermark() <= current.end()) {
      conclude(current);
    } else {
      fail("The copy has no records to compare yet: it lags, or starts with an open transaction.");
    }
  }

  private void compare(Range current, FetchResponseData.PartitionData data, CopyPart local) {
    LogComparison comparison = current.comparison();
    long before = comparison.position();
    List<LogComparison.Aborted> aborted =
        Objects.requireNonNullElse(
                data.abortedTransactions(), List.<FetchResponseData.AbortedTransaction>of())
            .stream()
            .map(it -> new LogComparison.Aborted(it.producerId(), it.firstOffset()))
            .toList();
    Optional<String> difference =
        comparison.compare(
            new LogComparison.Side(WireRecords.bytes(data), aborted), local.side(), current.end());
    if (comparison.position() > before) {
      emptySinceMs = Optional.empty();
    }
    if (difference.isPresent()) {
      differ(difference.get());
    } else if (comparison.position() == before) {
      onNoRecords(current, data, before);
    } else if (comparison.position() < current.end()) {
      finish(Verification.State.RUNNING, "");
    } else {
      conclude(current);
    }
  }

  /** A source responds without records while it loads them from tiered storage or from a disk. */
  private void onNoRecords(Range current, FetchResponseData.PartitionData data, long offset) {
    long nowMs = services.cluster().nowMs();
    long waitedMs = nowMs - emptySinceMs.orElse(nowMs);
    emptySinceMs = Optional.of(nowMs - waitedMs);
    if (data.errorCode() != 0 || offset >= data.highWatermark()) {
      fail(
          "The source has no offset %d. It may have deleted the records meanwhile."
              .formatted(offset));
    } else if (current.compacted() && data.lastStableOffset() <= offset) {
      // The copy's last stable offset is higher if it never had the start of an open transaction.
      fail(
          "An open transaction on the source blocks reading at offset %d. Try again when it has ended."
              .formatted(offset));
    } else if (waitedMs >= services.timing().requestTimeoutMs()) {
      fail(
          "The source has returned no records at offset %d for %s. Check its disks and its tiered storage."
              .formatted(offset, Units.formatDuration(waitedMs)));
    } else {
      services
          .home()
          .schedule(
              Math.clamp(waitedMs / 2, MIN_RELOAD_MS, MAX_DELAY_MS),
              () -> finish(Verification.State.RUNNING, ""));
    }
  }

  private void conclude(Range current) {
    UnmatchedKeys unmatched = current.comparison().unmatched();
    if (tailOnly || unmatched.isEmpty()) {
      finish(
          Verification.State.EQUAL,
          unmatched.sampling() == 1
              ? ""
              : "Of the keys whose records only one side has compacted, one in %d was compared."
                  .formatted(unmatched.sampling()));
      return;
    }
    // Either side may have compacted with records after the range, which would explain the keys.
    readCopy(
        -1,
        0,
        false,
        local -> {
          if (local.lastStable() > current.end()) {
            range =
                Optional.of(
                    new Range(
                        current.reader(),
                        true,
                        current.from(),
                        local.lastStable(),
                        current.comparison()));
            finish(Verification.State.RUNNING, "");
          } else {
            current
                .reader()
                .fetch(
                    current.end(),
                    -1,
                    1,
                    true,
                    data -> judgeKeys(current, data.highWatermark(), local),
                    this::fail);
          }
        });
  }

  private void judgeKeys(Range current, long sourceEnd, CopyPart local) {
    UnmatchedKeys unmatched = current.comparison().unmatched();
    Optional<Long> onSource =
        unmatched.firstOnSource().filter(it -> it >= local.start() && !local.writtenSince());
    Optional<Long> onCopy = unmatched.firstOnCopy().filter(it -> it >= local.start());
    if (onSource.isPresent()) {
      differ(
          "The last value of the key at offset %d is on the source only."
              .formatted(onSource.get()));
    } else if (onCopy.isEmpty()) {
      finish(Verification.State.EQUAL, "");
    } else if (sourceEnd != current.end()) {
      fail(
          "The source may have compacted the record at offset %d because of records that are not copied yet."
              .formatted(onCopy.get()));
    } else {
      differ("The last value of the key at offset %d is in the copy only.".formatted(onCopy.get()));
    }
  }

  private void readCopy(long offset, int maxBytes, boolean readCommitted, Consumer<CopyPart> then) {
    CopyPart.read(services, id, offset, maxBytes, readCommitted).run(then, e -> fail(e.text()));
  }

  private void differ(String detail) {
    finish(Verification.State.DIFFERENT, detail);
  }

  private void fail(String reason) {
    finish(Verification.State.FAILED, reason);
  }

  private void finish(Verification.State state, String detail) {
    done.accept(
        range
            .map(it ->
                new Verification(
                    state,
                    it.from(),
                    Math.min(it.comparison().position(), it.end()),
                    it.end(),
                    it.comparison().records(),
                    it.comparison().bytes(),
                    detail))
            .orElseGet(() -> new Verification(state, 0, 0, 0, 0, 0, detail)));
  }
}
