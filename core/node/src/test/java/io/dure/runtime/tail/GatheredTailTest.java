package io.dure.runtime.tail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.log.segment.BufferedTail;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GatheredTailTest {
  private static final int BUFFER_BYTES = 512;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final AtomicLong unwritten = new AtomicLong();
  private final GatherBuffers buffers =
      new GatherBuffers(BUFFER_BYTES, BUFFER_BYTES, unwritten::addAndGet);
  private final BufferedTail tail = buffers.begin(disk.open("log"), 0).orElseThrow();
  private final Random random = new Random(1);
  private final ByteArrayOutputStream expected = new ByteArrayOutputStream();

  private void append(int count) {
    var bytes = new byte[count + 3];
    random.nextBytes(bytes);
    assertThat(tail.append(expected.size(), ByteBuffer.wrap(bytes, 3, count))).isTrue();
    expected.write(bytes, 3, count);
  }

  @Test
  void smallAppendsReachTheFileInAlignedWrites() {
    for (int i = 0; i < 20; i++) {
      append(100);
      assertThat(disk.contents("log")).hasSize(expected.size() / BUFFER_BYTES * BUFFER_BYTES);
      assertThat(unwritten).hasValue(expected.size() % BUFFER_BYTES);
    }
  }

  @Test
  void readsAndFlushesIncludeEveryAppend() {
    for (int i = 0; i < 300; i++) {
      append(1 + random.nextInt(i % 5 == 0 ? 3 * BUFFER_BYTES : 100));
      int from = Math.max(0, expected.size() - 1 - random.nextInt(2 * BUFFER_BYTES));
      int count = 1 + random.nextInt(expected.size() - from);
      byte[] range = Arrays.copyOfRange(expected.toByteArray(), from, from + count);

      ByteBuffer read = ByteBuffer.allocate(count);
      assertThat(tail.read(from, read)).isEqualTo(count);
      assertThat(read.array()).isEqualTo(range);
      var sent = new ByteArrayOutputStream();
      assertThat(tail.transferTo(from, count, Channels.newChannel(sent))).isEqualTo(count);
      assertThat(sent.toByteArray()).isEqualTo(range);
      if (i % 17 == 0) {
        tail.flush();
        assertThat(disk.contents("log")).isEqualTo(expected.toByteArray());
      }
    }
  }

  @Test
  void stoppedTailHasWrittenEverythingAndLeavesItsBufferToAnother() {
    append(100);
    assertThat(buffers.begin(disk.open("other"), 0)).isEmpty();

    tail.stop();
    buffers.begin(disk.open("other"), 0).orElseThrow().append(0, ByteBuffer.allocate(200));

    ByteBuffer read = ByteBuffer.allocate(100);
    tail.read(0, read);
    assertThat(read.array()).isEqualTo(expected.toByteArray());
    assertThat(tail.append(100, ByteBuffer.allocate(1))).isFalse();
  }

  @Test
  void failedWriteAppendsNothingAndDoesNotPreventClosing() {
    append(100);
    disk.failWrites("log");

    assertThatThrownBy(() -> append(BUFFER_BYTES)).isInstanceOf(DiskException.class);
    assertThat(tail.size()).isEqualTo(100);
    assertThatThrownBy(tail::flush).isInstanceOf(DiskException.class);
    tail.close();
    assertThat(unwritten).hasValue(0);
  }

  @Test
  void laterLogsGetSmallerBuffersOfWholeSectors() {
    var four = new GatherBuffers(4_096, 1_024, _ -> {});

    assertThat(IntStream.range(0, 30).filter(i -> four.begin(disk.open("log" + i), 0).isPresent()))
        .hasSize(2 + 4);
  }
}
