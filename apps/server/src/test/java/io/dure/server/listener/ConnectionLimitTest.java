package io.dure.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.NetworkKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Verifies that the connection limit reserves file descriptors for segments. */
class ConnectionLimitTest {
  @Test
  void oneThirdOfFileDescriptorsIsReservedForSegments() {
    var limit = new ConnectionLimit(OptionalLong.of(1_024), 1L << 30);

    assertThat(limit.limitFor(10_000)).isEqualTo(683);
    assertThat(limit.limitFor(683)).isEqualTo(683);
    assertThat(limit.limitFor(0)).isZero();
    assertThat(limit.limitFor(Integer.MAX_VALUE)).isEqualTo(683);
  }

  @Test
  void connectionsAreNotCappedWithoutOpenFileLimit() {
    assertThat(new ConnectionLimit(OptionalLong.empty(), 1L << 30).limitFor(90_000))
        .isEqualTo(90_000);
  }

  @Test
  void defaultGrowsWithTheHeap() {
    int standard = NetworkKeys.MAX_CONNECTIONS.parsedDefault();
    OptionalLong files = OptionalLong.of(1 << 20);

    assertThat(new ConnectionLimit(files, 64 << 20).limitFor(standard)).isEqualTo(10_000);
    assertThat(new ConnectionLimit(files, 1 << 30).limitFor(standard)).isEqualTo(43_690);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void jvmReportsSameLimitAsProc() throws IOException {
    assertThat(ConnectionLimit.openFilesFromJvm())
        .isEqualTo(ConnectionLimit.openFiles(Files.readAllLines(Path.of("/proc/self/limits"))));
  }

  @Test
  void softOpenFileLimitIsParsed() {
    String processes =
        "Max processes             127235               127235               processes ";
    assertThat(
            ConnectionLimit.openFiles(
                List.of(
                    processes,
                    "Max open files            1024                 524288               files  "
                        + "   ")))
        .hasValue(1_024);
    assertThat(
            ConnectionLimit.openFiles(
                List.of(
                    "Max open files            unlimited            unlimited            files  "
                        + "   ")))
        .isEmpty();
  }
}
