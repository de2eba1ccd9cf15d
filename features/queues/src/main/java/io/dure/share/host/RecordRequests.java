package io.dure.share.host;

import io.dure.base.DiskException;
import io.dure.rpc.QueuedRecord;
import io.dure.rpc.QueuedRecord.Remedy;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.ApplyRemedy;
import io.dure.rpc.ShareRequest.ListRecords;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.share.core.RecordRemedies;
import io.dure.share.core.RecordRemedies.Entry;
import io.dure.share.core.RecordRemedies.Standing;
import io.dure.share.core.ShareError;
import io.dure.share.core.SharePartition;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;

/** Serves one request of an operator for single records, on the partition's event loop. */
record RecordRequests(
    ShareServices services, ShareKey key, SharePartition core, WindowFeed feed, LeaderLog log) {
  static final ShareError UNREADABLE =
      new ShareError(WireError.KAFKA_STORAGE_ERROR, "The partition's log cannot be read.");

  private static final int MAX_SCAN_STEPS = 4;

  ListRecords.Response list(ListRecords request) {
    try {
      List<QueuedRecord> records =
          inspector().list(core.remedies(), end(), request.onlyBlocking(), request.max());
      return new ListRecords.Response(Optional.empty(), records);
    } catch (DiskException _) {
      return notListed(UNREADABLE);
    }
  }

  static ListRecords.Response notListed(ShareError error) {
    return new ListRecords.Response(Optional.of(error.message()), List.of());
  }

  Optional<Long> oldestWaitingMs() {
    return inspector().oldestWaitingMs(core.remedies().due(RecordInspector.MAX_EXAMINED), end());
  }

  /** Applies a remedy, or returns why it does not apply. The caller must confirm either result. */
  Optional<ShareError> apply(ApplyRemedy request) {
    long offset = request.offset();
    try {
      for (int i = 0; i < MAX_SCAN_STEPS && offset >= end(); i++) {
        feed.scan(log, Integer.MAX_VALUE);
      }
      RecordRemedies remedies = core.remedies();
      Optional<ShareError> rejection =
          rejection(request, remedies.describe(List.of(offset)).getFirst());
      if (rejection.isEmpty()) {
        switch (request.remedy()) {
          case RETRY -> remedies.retry(offset);
          case SKIP -> remedies.skip(offset);
          case REJECT -> remedies.discard(offset);
        }
      }
      return rejection;
    } catch (DiskException _) {
      return Optional.of(UNREADABLE);
    }
  }

  private Optional<ShareError> rejection(ApplyRemedy request, Entry entry) {
    if (!core.settings().isUpgraded()) {
      // The broker that received the request has seen the level, but this one has not yet.
      return Optional.of(
          new ShareError(WireError.UNSUPPORTED_VERSION, "The upgrade is not finalized."));
    }
    Optional<String> reason = obstacle(entry, request.force());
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

  private Optional<String> obstacle(Entry entry, boolean force) {
    if (entry.standing() == Standing.IN_FLIGHT && !force) {
      return Optional.of(
          "is held by worker %s, which may be processing it. Use --force to end its lock."
              .formatted(entry.holder().orElseThrow()));
    }
    return switch (entry.standing()) {
      case SHELVED, BLOCKED, DELAYED, AVAILABLE, IN_FLIGHT ->
          inspector().holdsRecord(entry)
              ? Optional.empty()
              : Optional.of("holds no record: it is a transaction marker, aborted or deleted.");
      case NOT_READ ->
          Optional.of(
              entry.offset() >= log.highWatermark()
                  ? "is not in the partition, which ends before " + log.highWatermark() + "."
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
    return new RecordInspector(services, key, log);
  }
}
