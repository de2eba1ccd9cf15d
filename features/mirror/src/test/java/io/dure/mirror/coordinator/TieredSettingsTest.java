package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.MetadataRecord;
import io.dure.metadata.backup.BackupClaim;
import io.dure.mirror.source.Source;
import io.dure.model.ChunkSeries;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests which settings for tiered storage and deletion protection a copy gets. */
class TieredSettingsTest {
  private static final String TIERED = "remote.storage.enable";
  private static final String LOCAL_BYTES = "local.retention.bytes";
  private static final String PROTECTION = "deletion.protection";

  private final MirrorFixture node = new MirrorFixture();

  TieredSettingsTest() {
    node.source.create("clicks", 10);
    set(TIERED, "true");
    set(LOCAL_BYTES, "2000");
    set(PROTECTION, "true");
  }

  private void set(String key, String value) {
    node.source.settings.get("clicks").put(key, new Source.SettingValue(value, true));
  }

  private void setHere(String key, String value) {
    node.controller.configure(
        new MetadataRecord.TopicConfigured(
            node.controller.topic("clicks").id(), key, Optional.of(value)));
  }

  private void startBackup() {
    var claim =
        new BackupClaim(
            1, new UUID(1, 1), List.of(), ChunkSeries.NONE, Set.of(), 0, Optional.empty());
    node.controller.configure(new MetadataRecord.BackupClaimed(claim));
  }

  private Map<String, String> copied() {
    node.loop.advance(45_000);
    return node.controller.topic("clicks").configs();
  }

  @Test
  void copyGetsTheSettingsOnceAndThenKeepsItsOwn() {
    startBackup();
    assertThat(copied())
        .containsAllEntriesOf(Map.of(TIERED, "true", LOCAL_BYTES, "2000", PROTECTION, "true"));
    setHere(LOCAL_BYTES, "500");
    set(TIERED, "false");
    assertThat(copied()).containsEntry(TIERED, "true").containsEntry(LOCAL_BYTES, "500");
    assertThat(node.status().problems()).isEmpty();
  }

  @Test
  void clusterWithoutABackupReportsTheTopicUntilItHasOne() {
    assertThat(copied()).containsKey(PROTECTION).doesNotContainKeys(TIERED, LOCAL_BYTES);
    assertThat(node.status().unresolved()).singleElement().asString().contains("backup.url");
    startBackup();
    assertThat(copied()).containsEntry(TIERED, "true");
    assertThat(node.status().problems()).isEmpty();
  }

  @Test
  void operatorCanKeepTheCopyOnTheDisks() {
    node.loop.advance(1_000);
    setHere(TIERED, "false");
    assertThat(copied()).containsEntry(TIERED, "false");
    assertThat(node.status().problems()).isEmpty();
  }

  @Test
  void tieredCopyIsNeverCompacted() {
    startBackup();
    node.loop.advance(1_000);
    set(TIERED, "false");
    set("cleanup.policy", "compact");
    assertThat(copied()).containsEntry("cleanup.policy", "delete");
    assertThat(node.status().unresolved()).singleElement().asString().contains("cleanup.policy");
  }
}
