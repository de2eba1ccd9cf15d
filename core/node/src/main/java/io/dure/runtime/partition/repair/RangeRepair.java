package io.dure.runtime.partition.repair;

import io.dure.base.DiskException;
import io.dure.log.Damage;
import io.dure.log.LogRepair;
import io.dure.log.LostRanges;
import io.dure.log.SegmentRewrite;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.storage.LogFileTask;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Repairs one corrupt range of a log with records from other replicas ({@link RangeRequest}).
 * Identical bytes are written in place. If no replica has identical bytes, because each compacts
 * its own log, or if the device rejects the write, the entire segment is rewritten, which requires
 * the records of all its corrupt ranges. A range that an operator has given up is rewritten without
 * its records if no replica has them. Accessed only from the partition's event loop.
 */
final class RangeRepair {
  /** The outcome of the repair. */
  enum Outcome {
    MENDED,
    /** The segment has been rewritten without the records of some ranges. */
    GIVEN_UP,
    /** No responding replica has the records, or the segment cannot be rewritten yet. */
    NOT_FOUND,
    /** The replica was closed, its disk failed, or the range has changed. */
    CANCELED
  }

  private final LoopContext context;
  private final BrokerRequests brokerRequests;
  private final ReplicaHost host;
  private final Damage damage;
  private final Predicate<Damage> isGivenUp;
  private final Consumer<Outcome> done;
  private final ArrayDeque<Damage> toRequest = new ArrayDeque<>();
  private final List<SegmentRewrite.Patch> patches = new ArrayList<>(1);
  private final List<Damage> lost = new ArrayList<>(0);

  /** A segment with uncommitted records may be truncated while it is rewritten. */
  private final long generation;

  /** The error with which the device rejected the in-place write. */
  private Optional<DiskException> rejection = Optional.empty();

  RangeRepair(
      LoopContext context,
      BrokerRequests brokerRequests,
      ReplicaHost host,
      Damage damage,
      Predicate<Damage> isGivenUp,
      Consumer<Outcome> done) {
    this.context = context;
    this.brokerRequests = brokerRequests;
    this.host = host;
    this.damage = damage;
    this.isGivenUp = isGivenUp;
    this.done = done;
    this.generation = host.log().generation();
  }

  void begin() {
    if (host.log().repair().dropIfDeleted(damage)) {
      host.onStartMoved(host.log().history().start());
    }
    request(damage, false, this::repairInPlace, this::requestForRewriting);
  }

  private void request(
      Damage range, boolean compacted, Predicate<ByteBuffer> acceptor, Runnable notFound) {
    new RangeRequest(context, brokerRequests, host, range, compacted, acceptor, notFound).begin();
  }

  private void end(Outcome outcome) {
    done.accept(host.isClosed() ? Outcome.CANCELED : outcome);
  }

  // ---- repair in place ----

  private boolean repairInPlace(ByteBuffer batches) {
    Optional<Runnable> writing = host.log().repair().prepareRepair(damage, batches);
    writing.ifPresent(task -> run(task, this::onWritten));
    return writing.isPresent();
  }

  private void onWritten(Optional<DiskException> failure) {
    if (failure.isEmpty()) {
      host.log().repair().markRepaired(damage);
      end(Outcome.MENDED);
    } else if (failure.get().isTransient()) {
      end(Outcome.NOT_FOUND);
    } else {
      rejection = failure;
      requestForRewriting();
    }
  }

  // ---- segment rewrite ----

  private void requestForRewriting() {
    if (host.isClosed()) {
      end(Outcome.CANCELED);
      return;
    }
    toRequest.addAll(host.log().repair().damagesIn(damage.segment()));
    if (toRequest.contains(damage)) {
      requestNext();
    } else {
      end(Outcome.CANCELED);
    }
  }

  private void requestNext() {
    Damage range = toRequest.removeFirst();
    request(range, true, batches -> acceptBatches(range, batches), () -> onNotFound(range));
  }

  private void onNotFound(Damage range) {
    if (!host.isClosed() && isGivenUp.test(range)) {
      lost.add(range);
      proceed();
    } else {
      end(Outcome.NOT_FOUND);
    }
  }

  private void proceed() {
    if (!toRequest.isEmpty()) {
      requestNext();
    } else if (!host.log().repair().damages().containsAll(lost)) {
      end(Outcome.CANCELED);
    } else if (lost.isEmpty() || !host.log().repair().isRewritable(damage)) {
      rewrite();
    } else {
      patchLost();
    }
  }

  private void patchLost() {
    LostRanges ranges;
    try {
      ranges = host.log().repair().prepareLoss(lost, patches);
    } catch (DiskException e) {
      onFailure(e);
      return;
    }
    run(ranges, failure -> failure.ifPresentOrElse(this::onFailure, () -> rewriteWithout(ranges)));
  }

  private void rewriteWithout(LostRanges ranges) {
    LogRepair log = host.log().repair();
    for (Damage range : lost) {
      if (log.damages().contains(range) && generation == host.log().generation()) {
        log.patch(range, ranges.batches(log.neededFrom(range), range.end()))
            .ifPresent(patches::add);
      }
    }
    patches.sort(Comparator.comparingInt(patch -> patch.damage().position()));
    rewrite();
  }

  private void onFailure(DiskException failure) {
    if (failure.isCorrupt()) {
      requestScrub();
    }
    end(Outcome.NOT_FOUND);
  }

  /** Finds the further corruption of the segment. A scrub of a known range would be skipped. */
  private void requestScrub() {
    long offset = damage.segment();
    for (Damage known : host.log().repair().damagesIn(damage.segment())) {
      offset = known.contains(offset) ? known.end() : offset;
    }
    host.requestScrub(offset);
  }

  private boolean acceptBatches(Damage range, ByteBuffer batches) {
    // A replica may have compacted the same records to the same bytes.
    if (rejection.isEmpty() && range.equals(damage) && repairInPlace(batches)) {
      return true;
    }
    Optional<SegmentRewrite.Patch> patch = host.log().repair().patch(range, batches);
    patch.ifPresent(fitting -> {
      patches.add(fitting);
      proceed();
    });
    return patch.isPresent();
  }

  private void rewrite() {
    if (host.groupCommitLog().isCompacting()) {
      end(Outcome.NOT_FOUND); // compaction writes a new segment with the same name; retry later
      return;
    }
    LogRepair log = host.log().repair();
    Optional<SegmentRewrite> rewrite =
        patches.isEmpty() ? Optional.empty() : log.prepareRewrite(patches);
    if (rewrite.isPresent()) {
      run(rewrite.get(), failure -> onRewritten(rewrite.get(), failure));
    } else {
      closeSegment();
      end(Outcome.NOT_FOUND);
    }
  }

  /** Rolls the segment for the next attempt, because only a closed segment can be rewritten. */
  private void closeSegment() {
    try {
      host.groupCommitLog().rollIfActive(damage.from());
    } catch (DiskException e) {
      if (!e.isTransient()) {
        host.diskFailed(e);
      }
    }
  }

  /** Replaces the segment after a rewrite. If the rewrite failed, only the new segment is lost. */
  private void onRewritten(SegmentRewrite rewrite, Optional<DiskException> failure) {
    var replaced = new boolean[1];
    if (failure.isEmpty() && generation == host.log().generation()) {
      context.runOrStop(host.id(), () -> replaced[0] = host.log().repair().replace(rewrite));
    } else if (failure.filter(DiskException::isCorrupt).isPresent()) {
      requestScrub();
    }
    if (!replaced[0]) {
      rewrite.abandon();
    }
    Outcome success = lost.isEmpty() ? Outcome.MENDED : Outcome.GIVEN_UP;
    end(replaced[0] ? success : Outcome.NOT_FOUND);
  }

  // ---- disk I/O ----

  /** Runs a task in the background and passes its failure, if any, to {@code then}. */
  private void run(Runnable task, Consumer<Optional<DiskException>> then) {
    if (!host.groupCommitLog().beginWork()) {
      abandon(task);
      end(Outcome.CANCELED);
      return;
    }
    var attempt = new LogFileTask(task);
    context
        .backgroundTasks()
        .submit(
            attempt,
            context.loop(),
            () -> {
              boolean closing = host.groupCommitLog().isClosing();
              if (closing) {
                abandon(task);
              } else {
                then.accept(attempt.failure());
              }
              host.groupCommitLog().endWork();
              if (closing) {
                done.accept(Outcome.CANCELED);
              }
            });
  }

  private static void abandon(Runnable task) {
    if (task instanceof SegmentRewrite rewrite) {
      rewrite.abandon();
    }
  }
}
