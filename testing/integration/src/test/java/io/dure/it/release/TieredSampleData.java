package io.dure.it.release;

import static io.dure.it.fixture.TieredTopics.RECORDS;
import static io.dure.it.fixture.TieredTopics.REMOTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.RawStreamThread;
import io.dure.it.fixture.TieredTopics;
import io.dure.model.PointRef;
import io.dure.rpc.BackupAdminRequest.ListRestorePoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * The data that releases since 3d4232ef store in addition to {@link FeatureSampleData}: a backup, a
 * tiered topic, and a streams group. None of it expires.
 */
final class TieredSampleData {
  /** Relative to the working directory, because the metadata has the URL of the remote records. */
  private static final Path LINK = Path.of("target", "released-store");

  static final List<String> OPTIONS =
      List.of(
          "-c",
          "backup.url=file:///proc/self/cwd/" + LINK,
          "-c",
          "backup.retention.ms=" + Long.MAX_VALUE / 2,
          "-c",
          "log.retention.check.interval.ms=500");

  private static final TopicPartition TIERED = new TopicPartition("tiered", 0);
  private static final String STREAMS = "shop";

  private TieredSampleData() {}

  /** Makes {@link #OPTIONS} use this directory. */
  static void link(Path store) throws IOException {
    Files.createDirectories(LINK.getParent());
    Files.deleteIfExists(LINK);
    Files.createSymbolicLink(LINK, store);
  }

  static void store(String bootstrap) throws Exception {
    try (var client = new BackupClient(bootstrap, Map.of())) {
      client.takePoint();
      TieredTopics.createTiered(client, TIERED.topic());
      TieredTopics.write(client, TIERED, TieredTopics.rows(0, RECORDS));
      client.takePoint();
      TieredTopics.awaitLocalStart(client, TIERED, REMOTE);
      try (var member = new RawStreamThread(bootstrap, STREAMS, "a", TIERED.topic())) {
        RawStreamThread.awaitTasks(1, 0, member);
        member.commit(TIERED.topic(), 4);
      }
      client.takePoint();
    }
  }

  /** Verifies the data, and continues the backup. */
  static void check(String bootstrap) throws Exception {
    try (var client = new BackupClient(bootstrap, Map.of())) {
      assertThat(TieredTopics.offset(client, TIERED, OffsetSpec.earliestLocal()))
          .isGreaterThanOrEqualTo(REMOTE);
      assertThat(TieredTopics.read(client, TIERED)).isEqualTo(TieredTopics.rows(0, RECORDS));
      assertThat(client.offsets(STREAMS)).isEqualTo(Map.of(TIERED, 4L));
      assertThat(client.admin().listGroups().all().get())
          .filteredOn(it -> it.type().equals(Optional.of(GroupType.STREAMS)))
          .singleElement()
          .matches(it -> it.groupId().equals(STREAMS));

      assertThat(client.verify(client.takePoint())).isEmpty();
      var backup = client.call(new ListRestorePoints(Optional.empty())).clusters().getFirst();
      assertThat(backup.points()).hasSizeGreaterThan(3);
      for (var point : backup.points().subList(0, 3)) {
        assertThat(client.verify(new PointRef(backup.url(), point.name()))).isEmpty();
      }
    }
  }
}
