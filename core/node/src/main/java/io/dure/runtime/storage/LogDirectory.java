package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.StoredFile;
import io.dure.base.TopicId;
import io.dure.runtime.states.ReplicaStates;
import java.util.List;
import java.util.Optional;

/**
 * The disk as one log sees it. The log's directory is created when the log first opens a file, so a
 * replica that has never stored anything costs no I/O. Until then the directory appears to be
 * missing, and flushing it does nothing.
 *
 * <ul>
 *   <li>The topic ID is written before any other file, and is flushed before the directory is.
 *       Without it, the next startup would attribute the records to a deleted topic.
 *   <li>The first flush of the directory includes its entry in the data directory, because an
 *       earlier flush by the log may have preceded the creation.
 *   <li>A missing directory proves nothing. Only the end offset in {@link ReplicaStates} shows
 *       whether the log was never written or has been lost.
 * </ul>
 *
 * <p>Only the thread that opens the log, and then its event loop, creates the directory. Flushes
 * may run on any thread.
 *
 * <p>A directory of another topic with the same name is durably removed or set aside when the
 * replica is opened, so that its records are never attributed to the new topic. A directory whose
 * first write was interrupted is deleted at startup, because none of its records was acknowledged.
 */
public final class LogDirectory extends ForwardingDisk {
  private enum State {
    ABSENT,
    /** The directory was created, but writing its topic ID failed. */
    UNMARKED,
    /** This process has written the topic ID and has not tried to flush it. */
    CREATED,
    /** An earlier flush of the topic ID may have failed. */
    FOUND,
    /** The directory and its topic ID survive a power loss. */
    DURABLE
  }

  private final NewDirectories newDirectories;
  private final String directory;
  private final TopicId topic;
  private volatile State state = State.ABSENT;

  /** The result of {@link NewDirectories#add}; published by the write to {@link #state}. */
  private int number;

  /**
   * Looks for the directory. If it exists, it must belong to {@code topic} (see {@link
   * PartitionDirectories#clearForTopic}), and a missing or corrupt topic ID is rewritten.
   */
  public LogDirectory(Disk disk, NewDirectories newDirectories, String directory, TopicId topic) {
    super(disk);
    this.newDirectories = newDirectories;
    this.directory = directory;
    this.topic = topic;
    if (disk.exists(directory)) {
      PartitionDirectories.mark(disk, directory, topic);
      state = State.FOUND;
    }
  }

  /** Creates the directory with its topic ID, unless it exists. Nothing is flushed. */
  public void create() {
    if (state == State.ABSENT) {
      if (disk.exists(directory)) {
        throw new DiskException(
            "the directory %s was added while the broker was running".formatted(directory));
      }
      disk.createDirectory(directory);
      state = State.UNMARKED;
    }
    if (state == State.UNMARKED) {
      PartitionDirectories.writeMark(disk, directory, topic);
      number = newDirectories.add();
      state = State.CREATED;
    }
  }

  /** Returns whether {@link #create} has anything left to do. */
  public boolean needsCreation() {
    return isAbsent() || state == State.UNMARKED;
  }

  private boolean isAbsent() {
    return state == State.ABSENT;
  }

  @Override
  public DiskFile open(String name) {
    create();
    return disk.open(name);
  }

  @Override
  public void flushDirectory(String name) {
    switch (state) {
      case ABSENT, UNMARKED -> {} // the log has no files
      case CREATED -> {
        state = State.FOUND;
        newDirectories.beforeFirstFlush(number);
        PartitionDirectories.flushMark(disk, directory);
        flushWithParent();
      }
      case FOUND -> {
        PartitionDirectories.makeMarkDurable(disk, directory);
        flushWithParent();
      }
      case DURABLE -> {
        if (!name.isEmpty()) { // the log's only entry in the data directory is already durable
          disk.flushDirectory(name);
        }
      }
    }
  }

  private void flushWithParent() {
    disk.flushDirectory(directory);
    disk.flushDirectory("");
    state = State.DURABLE;
  }

  /** Does nothing: the directory is created together with its first file. */
  @Override
  public void createDirectory(String name) {}

  @Override
  public Optional<StoredFile> openStored(String name) {
    return isAbsent() ? Optional.empty() : disk.openStored(name);
  }

  @Override
  public boolean exists(String name) {
    return !isAbsent() && disk.exists(name);
  }

  @Override
  public List<String> list(String name) {
    return isAbsent() ? List.of() : disk.list(name);
  }

  @Override
  public void delete(String name) {
    if (!isAbsent()) {
      disk.delete(name);
    }
  }
}
