package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Identity;
import io.dure.log.files.FileRemover;
import io.dure.runtime.loop.FlushQueue;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the obsolete files of a broker in the background. It runs one short task at a time, so it
 * needs one thread and one descriptor, however many files wait. The queue has an entry for each
 * request, which produces its names on demand. Thread-safe.
 *
 * <p>A file whose name may be used again, as after a truncation, is first renamed. When a log is
 * closed, its queued files are left to its next recovery.
 */
public final class FileReaper {
  private static final Logger LOG = LoggerFactory.getLogger(FileReaper.class);

  private static final int FILES_PER_TASK = 16;

  private final Disk disk;
  private final FlushQueue background;
  private final Executor loop;
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /** The names are accessed under the monitor of the owner. */
  private record Request(OfLog owner, Iterator<String> paths) {}

  /**
   * @param loop starts each task after the previous one
   */
  public FileReaper(Disk disk, FlushQueue background, Executor loop) {
    this.disk = disk;
    this.background = background;
    this.loop = loop;
  }

  public FileRemover forLog() {
    return new OfLog();
  }

  /**
   * Deletes a directory that is no longer in use, and whose name no other directory gets while it
   * exists.
   */
  public void removeDirectory(String directory) {
    Stream<String> files =
        Stream.of(directory).flatMap(it -> disk.list(it).stream()).map(it -> directory + "/" + it);
    forLog().removeLater(Stream.concat(files, Stream.of(directory)));
  }

  private void startIfIdle() {
    if (!requests.isEmpty() && isRunning.compareAndSet(false, true)) {
      background.submit(
          this::deleteSome,
          loop,
          () -> {
            isRunning.set(false);
            startIfIdle();
          });
    }
  }

  private void deleteSome() {
    for (int i = 0; i < FILES_PER_TASK && !requests.isEmpty(); i++) {
      try {
        deleteNext(requests.element());
      } catch (DiskException e) {
        LOG.warn("an obsolete file remains until the next start: {}", e.getMessage());
      }
    }
  }

  /**
   * Keeps the file open while it loses its name, so that its blocks are freed without the monitor.
   */
  private void deleteNext(Request request) {
    Optional<DiskFile> held = Optional.empty();
    try {
      synchronized (request.owner()) {
        if (request.owner().isStopped || !request.paths().hasNext()) {
          requests.remove();
          request.owner().pending.decrementAndGet();
          return;
        }
        String path = request.paths().next();
        held = tryOpen(path);
        disk.delete(path);
      }
    } finally {
      held.ifPresent(DiskFile::close);
    }
  }

  private Optional<DiskFile> tryOpen(String path) {
    try {
      return disk.openExisting(path);
    } catch (DiskException _) {
      return Optional.empty(); // the deletion itself needs no descriptor
    }
  }

  private final class OfLog implements FileRemover {
    private final AtomicInteger pending = new AtomicInteger();
    private boolean isStopped;
    private long hidden;

    @Override
    public void remove(String path) {
      if (!disk.exists(path)) {
        return;
      }
      String name;
      do {
        name = path + "." + hidden++ + HIDDEN;
      } while (disk.exists(name));
      try {
        disk.rename(path, name);
        removeLater(Stream.of(name));
      } catch (DiskException e) {
        if (!e.isFull()) {
          throw e;
        }
        disk.delete(path); // the directory has no room for the new name
      }
    }

    @Override
    public void removeLater(Stream<String> paths) {
      pending.incrementAndGet();
      requests.add(new Request(this, paths.iterator()));
      startIfIdle();
    }

    @Override
    public synchronized void removeQueued() {
      for (Request request : List.copyOf(requests)) {
        if (Identity.same(request.owner(), this)) {
          request.paths().forEachRemaining(this::removeOrRequeue);
        }
      }
    }

    private void removeOrRequeue(String path) {
      if (path.endsWith(HIDDEN)) {
        removeLater(Stream.of(path));
      } else {
        remove(path);
      }
    }

    @Override
    public void close(DiskFile file) {
      pending.incrementAndGet();
      background.submit(file::close, loop, pending::decrementAndGet);
    }

    @Override
    public boolean isIdle() {
      return pending.get() == 0;
    }

    @Override
    public synchronized void stop() {
      isStopped = true;
    }
  }
}
