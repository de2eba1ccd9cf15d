package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The kernel keeps the lock of a killed broker of release 0.4.0 until its writes have ended. */
@Timeout(60)
class WritesLockTest {
  private static final Path LOCKS = Path.of("/proc/locks");
  private static final String HOLDER =
      """
      void main(String[] args) throws Exception {
        var file = new RandomAccessFile(args[0], "rw");
        file.getChannel().lock();
        IO.println("locked");
        IO.readln();
        file.close();
      }
      """;

  @Test
  void directoryOpensOnlyAfterTheLockIsReleased(@TempDir Path directory, @TempDir Path sources)
      throws IOException {
    assumeTrue(Files.exists(LOCKS), "the system is Linux");
    Process holder =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                Files.writeString(sources.resolve("Holder.java"), HOLDER).toString(),
                directory.resolve(WritesLock.NAME).toString())
            .start();
    CompletableFuture<FileDisk> open;
    try {
      assertThat(holder.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("locked");
      open = CompletableFuture.supplyAsync(() -> FileDisk.open(directory));
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> open.isDone() || isWaitingForLock());
      assertThat(open).isNotDone();
    } finally {
      holder.destroyForcibly();
    }
    open.join().close();
  }

  private static boolean isWaitingForLock() throws IOException {
    String pid = " " + ProcessHandle.current().pid() + " ";
    return Files.readAllLines(LOCKS).stream()
        .anyMatch(line -> line.contains("->") && line.contains(pid));
  }
}
