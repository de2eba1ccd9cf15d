package io.dure.runtime.metadata;

import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import java.util.Optional;

/**
 * Advances the image to the end of the committed records, a bounded amount in each turn. After a
 * restart, these are all records since the last snapshot, and applying them at once could outlast
 * the election timeout. Accessed only from the metadata loop.
 *
 * <p>A turn applies 160 KB.
 */
final class CommitApplier {
  /** Not 0, because the loop must serve its connections in between. */
  private static final long RESUME_DELAY_MS = 1;

  private final MetadataHost host;
  private final LoopContext context;
  private final GroupCommitLog groupCommitLog;
  private final MetadataSnapshotter snapshotter;
  private final int bytesPerStep;

  /** The end offset (exclusive) of the committed records in the local log. */
  private long committedEnd;

  private boolean applying;
  private Optional<Runnable> waiting = Optional.empty();
  private boolean closed;

  CommitApplier(
      MetadataHost host,
      LoopContext context,
      GroupCommitLog groupCommitLog,
      MetadataSnapshotter snapshotter,
      int bytesPerStep) {
    this.host = host;
    this.context = context;
    this.groupCommitLog = groupCommitLog;
    this.snapshotter = snapshotter;
    this.bytesPerStep = bytesPerStep;
  }

  void onCommitted(long end) {
    committedEnd = end;
    if (!applying) {
      applying = true;
      applyNext();
    }
  }

  /** Runs the task once the image contains all committed records. Replaces a waiting task. */
  void whenApplied(Runnable task) {
    if (applying) {
      waiting = Optional.of(task);
    } else {
      task.run();
    }
  }

  private void applyNext() {
    if (closed) {
      return;
    }
    if (host.committed().applyNext(groupCommitLog.log(), committedEnd, bytesPerStep)
        && snapshotter.takeIfDue()) {
      // A voter whose log has lost records that its snapshot covers must not be elected.
      groupCommitLog.durability().storeEnd();
    }
    long appliedEnd = host.published().image().endOffset();
    host.controller().onCommitted(Math.min(committedEnd, appliedEnd));
    if (appliedEnd < committedEnd) {
      context
          .loop()
          .schedule(RESUME_DELAY_MS, () -> context.runOrStop("the metadata", this::applyNext));
      return;
    }
    applying = false;
    Optional<Runnable> task = waiting;
    waiting = Optional.empty();
    task.ifPresent(Runnable::run);
  }

  void close() {
    closed = true;
  }
}
