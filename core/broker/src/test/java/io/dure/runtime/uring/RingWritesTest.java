package io.dure.runtime.uring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dure.base.DiskException;
import io.dure.net.SocketLoop;
import io.dure.runtime.loop.AsyncWrites;
import io.dure.runtime.storage.FileDisk;
import io.dure.runtime.storage.LinuxCalls;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests writes through the kernel's io_uring. The test's thread acts as the event loop. */
@Timeout(60)
class RingWritesTest {
  private static final int BLOCK = 4_096;
  private static final int BLOCKS = Ring.SLOTS + 10;

  /** Longer than the test's timeout, so a poll must be ended by a completion. */
  private static final long POLL_MS = 600_000;

  @TempDir private Path directory;
  private final SocketLoop sockets = new SocketLoop();
  private final AtomicInteger ended = new AtomicInteger();
  private final List<Long> durationsNs = new ArrayList<>();
  private FileDisk disk;
  private RingWrites writes;
  private AsyncWrites.File file;
  private ByteBuffer memory;

  @BeforeEach
  void open() {
    disk = FileDisk.open(directory);
    writes = new RingWrites(sockets, sockets.selector(), disk, durationsNs::add);
    disk.open("a").close();
    assertThat(writes.open("a")).as("before the ring exists").isEmpty();
    assumeTrue(
        LinuxCalls.IF_SUPPORTED.isPresent() && disk.directBlockBytes().isPresent(),
        "the system is Linux, and the file system supports direct I/O");
    assertThat(SelectorEvent.descriptor(sockets.selector())).as("this JDK's selector").isPresent();
    writes.prepare();
    file = writes.open("a").orElse(null);
    assumeTrue(file != null, "the kernel allows io_uring");
    memory = disk.allocateBlocks(BLOCKS * BLOCK).orElseThrow();
    for (int i = 0; i < memory.capacity(); i++) {
      memory.put(i, (byte) (1 + (i % 251)));
    }
  }

  @AfterEach
  void close() {
    writes.close();
    if (file != null) {
      file.close();
    }
    disk.close();
  }

  private ByteBuffer block(int index) {
    return memory.slice(index * BLOCK, BLOCK);
  }

  private AsyncWrites.Write write(int index) {
    return file.write((long) index * BLOCK, List.of(block(index)), ended::incrementAndGet);
  }

  private void pollUntilEnded(int count) {
    while (ended.get() < count) {
      writes.poll(POLL_MS);
    }
  }

  private ByteBuffer contents() throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(directory.resolve("a")));
  }

  @Test
  @Tag("slow")
  void completionEndsThePollAndRunsTheCallbackOnce() throws IOException {
    AsyncWrites.Write write =
        file.write(0, List.of(block(0), block(1), block(2)), ended::incrementAndGet);
    pollUntilEnded(1);
    writes.poll(0);
    assertThat(ended).hasValue(1);
    assertThat(write.await()).isTrue();
    assertThat(durationsNs).hasSize(1);
    assertThat(contents()).isEqualTo(memory.slice(0, 3 * BLOCK));
  }

  @Test
  void anotherThreadCanWaitForAWriteAndLeavesTheCallbackToTheLoop() throws Exception {
    AsyncWrites.Write write = write(0);
    assertThat(CompletableFuture.supplyAsync(write::await).get()).isTrue();
    assertThat(ended).hasValue(0);
    pollUntilEnded(1);
    assertThat(contents()).isEqualTo(block(0));
  }

  @Test
  void writesBeyondTheSlotsAreDeclinedAndSlotsAreReused() throws IOException {
    for (int round = 1; round <= 3; round++) {
      List<AsyncWrites.Write> all = new ArrayList<>();
      for (int i = 0; i < BLOCKS; i++) {
        all.add(write(i));
      }
      pollUntilEnded(round * BLOCKS);
      assertThat(all.subList(0, Ring.SLOTS)).allMatch(AsyncWrites.Write::await);
      assertThat(all.subList(Ring.SLOTS, BLOCKS)).noneMatch(AsyncWrites.Write::await);
    }
    assertThat(contents()).isEqualTo(memory.slice(0, Ring.SLOTS * BLOCK));
  }

  @Test
  void invalidWriteIsDeclined() {
    assertThat(file.write(-BLOCK, List.of(block(0)), ended::incrementAndGet).await()).isFalse();
  }

  @Test
  void failedWriteThrowsWithTheNameOfTheFile() {
    ByteBuffer unmapped = MemorySegment.ofAddress(BLOCK).reinterpret(BLOCK).asByteBuffer();
    assertThatThrownBy(file.write(0, List.of(unmapped), ended::incrementAndGet)::await)
        .isInstanceOf(DiskException.class)
        .hasMessageStartingWith("cannot write to " + disk.path() + "/a");
  }

  @Test
  void closeWaitsForWritesInProgressAndDeclinesLaterOnes() throws IOException {
    write(0);
    writes.close();
    assertThat(contents()).isEqualTo(block(0));
    assertThat(write(1).await()).isFalse();
  }
}
