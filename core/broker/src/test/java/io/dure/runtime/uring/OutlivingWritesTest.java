package io.dure.runtime.uring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dure.net.SocketLoop;
import io.dure.runtime.loop.AsyncWrites;
import io.dure.runtime.storage.FileDisk;
import io.dure.runtime.storage.LinuxCalls;
import io.dure.runtime.storage.WritesLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The kernel keeps the ring of a killed process until the writes in it have ended. */
@Timeout(60)
class OutlivingWritesTest {
  @Test
  void directoryOpensOnlyAfterTheRingOfItsPreviousUserIsGone(@TempDir Path directory)
      throws IOException {
    var sockets = new SocketLoop();
    FileDisk previous = FileDisk.open(directory);
    var writes = new RingWrites(sockets, sockets.selector(), previous, _ -> {});
    CompletableFuture<FileDisk> next;
    try {
      try (previous) {
        previous.open("a").close();
        writes.prepare();
        Optional<AsyncWrites.File> file = writes.open("a");
        assumeTrue(file.isPresent(), "the kernel allows io_uring");
        file.get().close();
        assertThat(previous.list("")).containsExactly("a");
      }
      next = beginBlockedOpen(directory);
    } finally {
      writes.close();
    }
    next.join().close();
  }

  /** Unlike the test above, this one does not require io_uring. */
  @Test
  void directoryOpensOnlyAfterTheLockIsReleased() throws IOException {
    assumeTrue(LinuxCalls.IF_SUPPORTED.isPresent(), "the system is Linux");
    LinuxCalls linux = LinuxCalls.IF_SUPPORTED.get();
    Path directory = Files.createTempDirectory("dure");
    Path lock = WritesLock.create(directory).orElseThrow();
    int descriptor = linux.openLocked(lock);
    CompletableFuture<FileDisk> next;
    try {
      next = beginBlockedOpen(directory);
    } finally {
      linux.close(descriptor);
    }
    next.join().close();
    for (Path path : List.of(lock, directory.resolve(".lock"), directory)) {
      Files.delete(path);
    }
  }

  private static CompletableFuture<FileDisk> beginBlockedOpen(Path directory) {
    CompletableFuture<FileDisk> open =
        CompletableFuture.supplyAsync(() -> FileDisk.open(directory));
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> open.isDone() || isWaitingForLock());
    assertThat(open).isNotDone();
    return open;
  }

  private static boolean isWaitingForLock() throws IOException {
    String pid = " " + ProcessHandle.current().pid() + " ";
    return Files.readAllLines(Path.of("/proc/locks")).stream()
        .anyMatch(line -> line.contains("->") && line.contains(pid));
  }
}
