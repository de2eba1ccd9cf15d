package io.dure.share.host;

import io.dure.codec.MalformedData;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.memory.Reservation;
import io.dure.rpc.ShareKey;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.share.core.ShareError;
import io.dure.share.core.SharePartition;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to take over a share-partition from its coordinator and to load its state. Confined
 * to the partition's event loop.
 */
final class StateLoader {
  private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);

  /** Receives the result. Exactly one method is called, once. */
  interface Listener {
    /** The stored state needs a larger reservation than is available now. */
    void onOutOfMemory(long neededBytes);

    /**
     * @param choseStart whether no start offset was stored
     */
    void onLoaded(SharePartition core, long owner, boolean choseStart);

    /**
     * @param error empty if the failure is temporary
     */
    void onLoadFailed(Optional<ShareError> error);
  }

  private final ShareServices services;
  private final ShareKey key;
  private final StartOffset startOffset;
  private final Listener listener;
  private final Reservation memory;
  private final long owner;
  private final List<SharePage> pages = new ArrayList<>();
  private long pagesBytes;

  StateLoader(
      ShareServices services,
      ShareKey key,
      StartOffset startOffset,
      Reservation memory,
      Listener listener) {
    this.memory = memory;
    this.services = services;
    this.key = key;
    this.startOffset = startOffset;
    this.listener = listener;
    this.owner = services.rng().nextLong();
  }

  void start(int leaderEpoch) {
    request(new ShareRequest.Open(key, leaderEpoch, owner));
  }

  private void request(ShareRequest<ShareRequest.Stored> request) {
    services.requestCoordinator(
        key.groupId(),
        request,
        response -> response.ifPresentOrElse(this::onStored, this::retryLater));
  }

  private void onStored(ShareRequest.Stored stored) {
    if (stored.errorCode() != WireError.NONE.code()) {
      listener.onLoadFailed(permanentError(stored.errorCode()));
      return;
    }
    pagesBytes += stored.pages().stream().mapToLong(SharePartition::sizeBytes).sum();
    int archiving = stored.summary().map(ShareSummary::archiving).orElse(0);
    if (!reserve(pagesBytes + SharePartition.sizeBytes(archiving, services.settingsOf(key)), 0)) {
      return;
    }
    pages.addAll(stored.pages());
    if (stored.hasMore()) {
      request(new ShareRequest.ReadPages(key, owner, pages.getLast().from()));
    } else if (stored.summary().isPresent()) {
      restore(stored.summary().get());
    } else {
      startOffset.choose(offset -> finish(ShareSummary.at(offset), true), this::retryLater);
    }
  }

  /** Ends the attempt if the reservation cannot grow to hold a core of this size. */
  private boolean reserve(long coreBytes, long shelfBytes) {
    long bytes = Math.max(memory.bytes(), WindowFeed.reservationFor(coreBytes, shelfBytes));
    boolean fits = memory.tryResize(Growth.EXTENSION, bytes);
    if (!fits) {
      listener.onOutOfMemory(bytes);
    }
    return fits;
  }

  private static Optional<ShareError> permanentError(short code) {
    if (code == WireError.GROUP_ID_NOT_FOUND.code()) {
      return unknown("The share group does not exist. Join it before fetching.");
    }
    return code == WireError.POLICY_VIOLATION.code()
        ? unknown(
            "The group's coordinator has no memory for another partition. Delete unused groups, or"
                + " increase the heap size of all brokers.")
        : Optional.empty();
  }

  /** Returns an error after which a client retries, as for an uninitialized partition in Kafka. */
  private static Optional<ShareError> unknown(String message) {
    return Optional.of(new ShareError(WireError.UNKNOWN_TOPIC_OR_PARTITION, message));
  }

  private void retryLater() {
    listener.onLoadFailed(Optional.empty());
  }

  /**
   * Restores a summary, which is beyond the log end if an operator has reset the offset to there or
   * has recovered the partition without its last records. Those offsets will be used by new
   * records, so they must be scanned again.
   */
  private void restore(ShareSummary stored) {
    services.locate(
        key,
        new Locate.Latest(Isolation.READ_UNCOMMITTED),
        logEnd -> {
          if (logEnd < stored.end()) {
            LOG.warn(
                "{} continues at the log end offset {} instead of offset {}",
                services.nameOf(key),
                logEnd,
                stored.end());
          }
          finish(stored.truncatedTo(logEnd), false);
        },
        this::retryLater);
  }

  private void finish(ShareSummary summary, boolean choseStart) {
    SharePartition core;
    try {
      core =
          new SharePartition(services.settingsOf(key), summary, pages, services.rng().nextLong());
    } catch (MalformedData e) {
      listener.onLoadFailed(
          Optional.of(
              new ShareError(
                  WireError.UNKNOWN_SERVER_ERROR,
                  "The stored state of the share group is invalid (%s). Reset the group's offsets."
                      .formatted(e.getMessage()))));
      return;
    }
    // After an interrupted write, the pages can hold more records than the summary counts.
    if (reserve(core.sizeBytes(), core.shelfBytes())) {
      listener.onLoaded(core, owner, choseStart);
    }
  }
}
