package io.dure.runtime.partition.repair;

import io.dure.base.DiskException;
import io.dure.log.compaction.Compaction;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.storage.LogFileTask;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one compaction. Background tasks read, write and delete the files in steps with a pause in
 * between, so that flushes are not delayed. Only the swap of a finished segment runs on the loop.
 * The log does not close until the run has ended. Accessed only from the log's event loop.
 *
 * <p>If writing a compacted segment fails, only the new segment is lost and the log is left
 * unchanged. A failed swap takes the replica offline.
 */
final class CompactionRun {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionRun.class);

  /** The pause after each step. It limits the share of disk bandwidth used by compaction. */
  static final long PAUSE_MS = 5;

  private static final long FREED_CHECK_MS = 50;

  /**
   * The disk space of a run.
   *
   * @param claimedBytes its claim, which it releases once the replaced files are freed
   * @param groupBytes the part of the claim that the next segment may need
   * @param preferredBytes what it would claim on a disk that is not nearly full
   */
  record Space(long claimedBytes, long groupBytes, long preferredBytes) {}

  enum Outcome {
    COMPLETED,
    /** The log may be compacted again at the next check. */
    POSTPONED,
    /** The disk has failed, so the log is not compacted for some time. */
    FAILED
  }

  private final LoopContext context;
  private final ReplicaHost host;
  private final Compaction compaction;
  private Space space;
  private final Consumer<Outcome> done;

  /** The size of the new segments whose sources may still occupy the disk. */
  private long addedBytes;

  CompactionRun(
      LoopContext context,
      ReplicaHost host,
      Compaction compaction,
      Space space,
      Consumer<Outcome> done) {
    this.context = context;
    this.host = host;
    this.compaction = compaction;
    this.space = space;
    this.done = done;
  }

  void begin() {
    if (host.groupCommitLog().beginWork()) {
      host.groupCommitLog().compacting(true);
      step();
    } else {
      report(Outcome.POSTPONED);
    }
  }

  private void step() {
    if (host.groupCommitLog().isClosing()) {
      end(Outcome.POSTPONED);
    } else if (addedBytes > space.claimedBytes() - space.groupBytes() && !tryClaimMore()) {
      addedBytes = 0;
      whenFreed(this::step);
    } else if (!context.diskSpace().acceptsReplication(0)) {
      postpone("the broker is short of disk space or file descriptors");
    } else {
      inBackground(compaction::work, this::onStepCompleted);
    }
  }

  /**
   * A run that began on a nearly full disk would otherwise wait after each segment until its end.
   */
  private boolean tryClaimMore() {
    long more = space.preferredBytes() - space.claimedBytes();
    boolean isClaimed =
        more > 0 && context.diskSpace().hasRoomFor(more) && context.diskSpace().tryClaim(more);
    if (isClaimed) {
      space = new Space(space.preferredBytes(), space.groupBytes(), space.preferredBytes());
    }
    return isClaimed && addedBytes <= space.claimedBytes() - space.groupBytes();
  }

  private void inBackground(Runnable work, Consumer<Optional<DiskException>> then) {
    var task = new LogFileTask(work);
    context.backgroundTasks().submit(task, context.loop(), () -> then.accept(task.failure()));
  }

  private void onStepCompleted(Optional<DiskException> failure) {
    if (host.groupCommitLog().isClosing()) {
      end(Outcome.POSTPONED);
      return;
    }
    if (failure.isPresent()) {
      onWriteFailed(failure.get());
      return;
    }
    host.log().skipDeleted(compaction);
    if (compaction.isReady() && !swap()) {
      end(Outcome.POSTPONED);
    } else if (compaction.isDone()) {
      onDone();
    } else {
      context.loop().schedule(PAUSE_MS, this::step);
    }
  }

  private void onWriteFailed(DiskException failure) {
    if (failure.isTransient() || failure.isCorrupt()) {
      postpone(String.valueOf(failure.getMessage()));
    } else {
      LOG.error(
          "compaction of partition {} has failed, and is repeated in ten minutes: {}",
          host.id(),
          failure.getMessage());
      end(Outcome.FAILED);
    }
  }

  /** Swaps in the compacted segment. Returns false if the disk failed. */
  private boolean swap() {
    addedBytes += compaction.written().segment().sizeBytes();

    // After a transient failure, the node stops and completes the swap at the next startup.
    var task = new LogFileTask(() -> host.log().swap(compaction), DiskException::isTransient);
    context.runOrStop(host.id(), task);
    task.failure().ifPresent(host::diskFailed);
    return task.failure().isEmpty();
  }

  private void onDone() {
    host.log().compacted(compaction);
    compaction
        .unreadable()
        .ifPresent(batch ->
            LOG.warn(
                "partition {}: cannot decode the records of the batch at offset {} ({});"
                    + " compaction retains it and all later tombstones",
                host.id(),
                batch.offset(),
                batch.reason()));
    compaction
        .failure()
        .ifPresent(why -> {
          LOG.warn(
              "postponing compaction of partition {} until it is repaired: {}", host.id(), why);
          host.requestScrub(compaction.failedSegment());
        });
    end(compaction.isComplete() ? Outcome.COMPLETED : Outcome.POSTPONED);
  }

  private void postpone(String why) {
    LOG.warn("postponing compaction of partition {}: {}", host.id(), why);
    end(Outcome.POSTPONED);
  }

  /** Deletes the temporary files. If that fails, they are deleted when the log is next opened. */
  private void end(Outcome outcome) {
    inBackground(
        compaction::close,
        failure -> {
          failure.ifPresent(e ->
              LOG.warn(
                  "partition {}: failed to delete a temporary file of compaction: {}",
                  host.id(),
                  e.getMessage()));
          host.groupCommitLog().compacting(false);
          host.groupCommitLog().endWork();
          report(outcome);
        });
  }

  private void report(Outcome outcome) {
    whenFreed(() -> context.diskSpace().releaseClaim(space.claimedBytes()));
    done.accept(outcome);
  }

  /** Runs a task once the replaced files are freed. Recent readers delay this by ten seconds. */
  private void whenFreed(Runnable task) {
    if (!host.groupCommitLog().isClosing() && host.log().isFreeingFiles()) {
      context.loop().schedule(FREED_CHECK_MS, () -> whenFreed(task));
    } else {
      task.run();
    }
  }
}
