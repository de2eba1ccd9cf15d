package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.SteadyLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code log.io.uring.enable}. A broker logs the outcome of every attempt to use a ring. */
@Tag("soak")
class IoUringSettingIT {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void directWritesTryIoUringOnlyIfEnabled(boolean enabled, @TempDir Path directory)
      throws Exception {
    try (var cluster = ClusterFork.start(1, directory, "log.io.uring.enable=" + enabled);
        Admin admin = cluster.admin()) {
      admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
      var load = new SteadyLoad(cluster.bootstrap(), Map.of(), "t", 1, 5, 100 << 10);
      try (load) {
        Awaitility.await()
            .atMost(Duration.ofSeconds(60))
            .until(() -> PowerLossIT.isPreallocated(cluster.data(1), "t"));
        load.awaitMore(10);
      }
      assertThat(load.errors()).isEmpty();
      assertThat(cluster.broker(1).logTail().contains("io_uring")).isEqualTo(enabled);
    }
  }
}
