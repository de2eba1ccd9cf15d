package io.dure.share.host;

import io.dure.rpc.QueuedRecord.Remedy;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.ApplyRemedy;
import io.dure.rpc.ShareRequest.ListRecords;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.LogReading;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.share.core.RecordRemedies.Entry;
import io.dure.share.core.RecordRemedies.Standing;
import io.dure.share.core.ShareError;
import io.dure.share.core.SharePartition;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Serves one request of an operator for single records, on the partition's event loop. No step
 * fails.
 *
 * @param isOwner whether the share-partition is still loaded, which can change while a step waits
 */
record RecordRequests(
    ShareServices services,
    ShareKey key,
    SharePartition core,
    WindowFeed feed,
    BooleanSupplier isOwner) {
  static final ShareError UNREADABLE =
      new ShareError(WireError.KAFKA_STORAGE_ERROR, "The partition's log cannot be read.");

  private static final int MAX_SCAN_STEPS = 4;
  private static final int SCAN_TIMEOUT_MS = 4_000;

  Async<ListRecords.Response> list(ListRecords request) {
    return inspector().list(core.remedies(), end(), request.onlyBlocking(), request.max());
  }

  static ListRecords.Response notListed(ShareError error) {
    return new ListRecords.Response(Optional.of(error.message()), List.of());
  }

  Async<Optional<Long>> oldestWaitingMs() {
    return inspector().oldestWaitingMs(core.remedies().due(RecordInspector.MAX_EXAMINED), end());
  }

  /** Applies a remedy, or returns why it does not apply. The caller must confirm either result. */
  Async<Optional<ShareError>> apply(ApplyRemedy request) {
    long offset = request.offset();
    return LogReading.run(services.partitions(), key.partition(), SCAN_TIMEOUT_MS, scanTo(offset))
        .then(_ -> {
          Entry entry = describe(offset);
          return isWaiting(entry) ? inspector().holdsRecord(entry) : Async.of(true);
        })
        .map(holdsRecord ->
            isOwner.getAsBoolean()
                ? apply(request, holdsRecord)
                : Optional.of(LoadedPartition.NOT_OWNER))
        .recover(
            e -> Async.of(Optional.of(new ShareError(WireError.KAFKA_STORAGE_ERROR, e.text()))));
  }

  private LogReading.Reader scanTo(long offset) {
    int[] steps = {0};
    return log -> {
      core.window().onLogStart(log.startOffset()); // it may have moved during a load
      Optional<ReadOutcome.Loading> awaited = Optional.empty();
      while (awaited.isEmpty()
          && steps[0] < MAX_SCAN_STEPS
          && offset >= end()
          && isOwner.getAsBoolean()) {
        awaited = feed.scan(log, Integer.MAX_VALUE);
        steps[0] += awaited.isEmpty() ? 1 : 0;
      }
      return awaited.filter(_ -> offset >= end());
    };
  }

  private Entry describe(long offset) {
    return core.remedies().describe(List.of(offset)).getFirst();
  }

  private static boolean isWaiting(Entry entry) {
    return switch (entry.standing()) {
      case SHELVED, BLOCKED, DELAYED, AVAILABLE, IN_FLIGHT -> true;
      case NOT_READ, ARCHIVING, DEAD, COMPLETED, UNKNOWN, DELETED -> false;
    };
  }

  /** The record's state is read again, because it may have changed while the log was read. */
  private Optional<ShareError> apply(ApplyRemedy request, boolean holdsRecord) {
    long offset = request.offset();
    Optional<ShareError> rejection = rejection(request, describe(offset), holdsRecord);
    if (rejection.isEmpty()) {
      switch (request.remedy()) {
        case RETRY -> core.remedies().retry(offset);
        case SKIP -> core.remedies().skip(offset);
        case REJECT -> core.remedies().discard(offset);
      }
    }
    return rejection;
  }

  private Optional<ShareError> rejection(ApplyRemedy request, Entry entry, boolean holdsRecord) {
    Optional<String> reason = obstacle(entry, request.force(), holdsRecord);
    if (reason.isEmpty() && request.remedy() == Remedy.REJECT) {
      if (core.settings().deadLetterTopic().isEmpty()) {
        reason = Optional.of("cannot become a dead letter: the queue has no dead-letter topic.");
      } else if (!feed.reserve(SharePartition.sizeBytes(1, core.settings()))) {
        return Optional.of(LoadedPartition.NO_MEMORY);
      }
    }
    return reason.map(
        text -> new ShareError(WireError.INVALID_REQUEST, "Offset " + entry.offset() + " " + text));
  }

  private Optional<String> obstacle(Entry entry, boolean force, boolean holdsRecord) {
    if (entry.standing() == Standing.IN_FLIGHT && !force) {
      return Optional.of(
          "is held by worker %s, which may be processing it. Use --force to end its lock."
              .formatted(entry.holder().orElseThrow()));
    }
    long logEnd =
        services
            .partitions()
            .leaderLog(key.partition())
            .map(LeaderLog::highWatermark)
            .orElse(end());
    return switch (entry.standing()) {
      case SHELVED, BLOCKED, DELAYED, AVAILABLE, IN_FLIGHT ->
          holdsRecord
              ? Optional.empty()
              : Optional.of("holds no record: it is a transaction marker, aborted or deleted.");
      case NOT_READ ->
          Optional.of(
              entry.offset() >= logEnd
                  ? "is not in the partition, which ends before " + logEnd + "."
                  : "is too far ahead: the queue has read up to offset %d. Try again when workers have completed earlier records."
                      .formatted(end()));
      case ARCHIVING -> Optional.of("is already becoming a dead letter.");
      case DEAD -> Optional.of("is dead. A redrive delivers it again.");
      case COMPLETED, UNKNOWN -> Optional.of("is already completed.");
      case DELETED -> Optional.of("has been deleted from the partition.");
    };
  }

  private long end() {
    return core.window().end();
  }

  private RecordInspector inspector() {
    return new RecordInspector(services, key);
  }
}
