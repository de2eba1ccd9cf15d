package io.dure.runtime.partition;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.durability.OpenedLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.states.UnreadableFileRewrite;
import io.dure.runtime.storage.PartitionDirectories;
import java.util.Optional;

/**
 * Opens and recovers the log of one replica, on a thread that may block. Its event loop takes the
 * result afterward, and does not use the directory or the replica's stored state until then.
 */
final class LogOpening implements Runnable {
  private final LoopContext context;
  private final PartitionId partition;
  private final String directory;
  private final LogSettings settings;
  private Optional<OpenedLog> log = Optional.empty();
  private Optional<DiskException> failure = Optional.empty();

  LogOpening(LoopContext context, PartitionId partition, String directory, LogSettings settings) {
    this.context = context;
    this.partition = partition;
    this.directory = directory;
    this.settings = settings;
  }

  @Override
  public void run() {
    try {
      log = Optional.of(UnreadableFileRewrite.opening(context.disk(), this::open));
    } catch (DiskException e) {
      failure = Optional.of(e);
    }
  }

  private OpenedLog open() {
    long leastEnd = context.states().minEnd(partition);
    long wallMs = context.clock().plausibleWallMs();
    PartitionDirectories.clearForTopic(
            context.disk(), directory, partition.topic(), leastEnd > 0, wallMs)
        .map(old -> new PartitionId(old, partition.index()))
        .ifPresent(old -> context.states().forget(old, context.loop(), () -> {}));
    return context
        .logOpener()
        .open(partition, directory, settings, context.states().of(partition), leastEnd);
  }

  Optional<OpenedLog> log() {
    return log;
  }

  Optional<DiskException> failure() {
    return failure;
  }
}
