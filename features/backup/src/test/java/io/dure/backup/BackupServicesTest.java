package io.dure.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.host.BackupServices;
import io.dure.backup.store.TestSettings;
import io.dure.broker.BrokerParts;
import io.dure.broker.FakeCluster;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicImage;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupServicesTest {
  private final FakeCluster cluster = new FakeCluster();

  @Test
  void excludedTopicIsNotBackedUp() {
    cluster.topic("orders", 1);
    cluster.write(
        new MetadataRecord.TopicConfigured(
            cluster.topic("logs", 1), "backup.enable", Optional.of("false")));
    var services =
        new BackupServices(
            cluster,
            null,
            TestSettings.DISABLED,
            BrokerParts.SETTINGS,
            null,
            null,
            null,
            null,
            null,
            null);

    assertThat(services.backedUpTopics(cluster.image()))
        .map(TopicImage::name)
        .containsExactly("orders");
  }
}
