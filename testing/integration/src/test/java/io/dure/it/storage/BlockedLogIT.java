package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a broker whose standard error is a full pipe that is not read. */
class BlockedLogIT {
  /** Enough to fill the queue of the log, with entries of about 3,600 characters. */
  private static final int CHANGES = 700;

  @TempDir Path directory;

  @Tag("soak")
  @Test
  void writesContinueWhenAPeerStops() throws Exception {
    try (var pipe = new Pipe(directory.resolve("pipe"));
        var cluster = ClusterFork.start(3, directory)) {
      pipe.receiveLogOf(cluster.broker(1));
      try (var writes = new TimedWrites(cluster, 3)) {
        pipe.fill();

        cluster.broker(3).stop();

        writes.assertSucceedInTime();
        cluster.broker(3).restart();
        writes.awaitRecovery();
        assertThat(cluster.broker(1).stop()).as("the exit does not wait for the pipe").isZero();
      }
    }
  }

  @Test
  void droppedLinesAreCountedAndTheAuditLogIsComplete() throws Exception {
    try (var pipe = new Pipe(directory.resolve("pipe"));
        var cluster = ClusterFork.start(1, directory, "console=127.0.0.1:0")) {
      BrokerFork broker = cluster.broker(1);
      pipe.receiveLogOf(broker);
      cluster.create("t", List.of(1), Map.of());
      pipe.fill();

      try (Admin admin = cluster.admin()) {
        for (int i = 0; i < CHANGES; i++) {
          var entry =
              new ConfigEntry(
                  "leader.replication.throttled.replicas", "0:1,".repeat(900) + "1:" + i);
          admin
              .incrementalAlterConfigs(
                  Map.of(
                      new ConfigResource(ConfigResource.Type.TOPIC, "t"),
                      List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
              .all()
              .get(10, TimeUnit.SECONDS);
        }
      }

      assertThat(broker.metrics()).containsPattern("dure_log_lines_dropped_total [1-9]");
      assertThat(Files.readAllLines(cluster.data(1).resolve("audit.log")))
          .filteredOn(line -> line.contains("configured topic t"))
          .hasSize(CHANGES);
      pipe.readUntil("log lines because the log's output was blocked");
      pipe.readUntil(",1:" + (CHANGES - 1));
      assertThat(broker.stop()).isZero();
      pipe.readUntil("shutting down broker 1");
    }
  }

  private static final class Pipe implements AutoCloseable {
    private final Path path;
    private final RandomAccessFile file;
    private final FileInputStream in;
    private final StringBuilder read = new StringBuilder();

    Pipe(Path path) throws Exception {
      this.path = path;
      assertThat(new ProcessBuilder("mkfifo", path.toString()).start().waitFor()).isZero();
      file = new RandomAccessFile(path.toFile(), "rw"); // opens without waiting for a writer
      in = new FileInputStream(file.getFD());
    }

    void receiveLogOf(BrokerFork broker) {
      broker.stop();
      broker.restartWithWrapper(List.of("sh", "-c", "exec \"$@\" 2>\"$0\"", path.toString()));
      broker.awaitReady();
    }

    void fill() throws Exception {
      var dd =
          new ProcessBuilder(
              "dd", "if=/dev/zero", "of=" + path, "bs=1", "count=2000000", "oflag=nonblock");
      assertThat(dd.start().waitFor()).as("the pipe rejects a write").isOne();
    }

    void readUntil(String text) {
      Awaitility.await(text)
          .atMost(Duration.ofSeconds(30))
          .pollInterval(Duration.ofMillis(5))
          .until(() -> {
            var bytes = new byte[in.available()];
            read.append(new String(bytes, 0, in.read(bytes), StandardCharsets.UTF_8));
            return read.indexOf(text) >= 0;
          });
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
