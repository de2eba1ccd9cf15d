package io.dure.server;

import static io.dure.runtime.storage.PartitionDirectories.METADATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.backup.BackupClaim;
import io.dure.metadata.backup.RestoreImage;
import io.dure.model.BackupStatus;
import io.dure.model.ChunkSeries;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.runtime.metadata.MetadataRecovery;
import io.dure.runtime.metadata.TestSnapshots;
import io.dure.runtime.storage.FileDisk;
import io.dure.runtime.storage.StrayDirectories;
import io.dure.server.directory.MetaProperties;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the output and exit status of {@code dure recover-metadata}. {@code MetadataRecoveryTest}
 * tests the recovery itself.
 */
class RecoverMetadataTest {
  private static final UUID CLUSTER = new UUID(7, 7);

  @TempDir Path directory;
  private int status;

  @BeforeEach
  void createDataDirectory() {
    try (FileDisk disk = FileDisk.open(directory)) {
      List<NodeId> voters = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
      new MetaProperties(new NodeId(3), Optional.of(CLUSTER), voters, List.of()).write(disk);
    }
  }

  /** Runs the command and returns its standard output followed by its standard error. */
  private String run(String... more) {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    var args = new ArrayList<>(List.of("--data", directory.toString()));
    args.addAll(List.of(more));
    status = new RecoverMetadata(out).run(args, out);
    return bytes.toString(StandardCharsets.UTF_8).strip();
  }

  @Test
  void jsonOutputDescribesDataDirectory() {
    assertThat(run("-o", "json"))
        .isEqualTo(
            "{\"node\":3,\"cluster\":\"%s\",\"folder\":\"%s\",\"epoch\":-1,\"end\":0,\"brokers\":0,\"topics\":0,\"voters\":[1,2,3],\"complete\":true,\"logStart\":0,\"logEnd\":0,\"lastEpoch\":-1,\"sizeBytes\":0,\"done\":false}"
                .formatted(CLUSTER, directory));
    assertThat(status).isZero();
    assertThat(run())
        .startsWith("broker 3 of cluster AAAAAAAAAAcAAAAAAAAABw,")
        .endsWith("No changes were made.");
  }

  @Test
  void jsonOutputIncludesBrokerToFollow() {
    assertThat(run("--output", "json", "--yes-lose-data"))
        .startsWith("{\"node\":3,")
        .containsPattern("\"recoveredAs\":\"([-0-9a-f]{36})\",\"follow\":\"\\1,3@HOST:PORT\"")
        .endsWith("\"done\":true}");
  }

  @Test
  void recoveryKeepsTheBackupsClaimItsPurgesAndARunningRestore() {
    var id = new UUID(4, 1);
    var topic = new TopicId(id);
    var claim = new BackupClaim(3, id, List.of(), ChunkSeries.NONE, Set.of(), 0, Optional.empty());
    var point = new PointRef("file:///backup", "19700101T000000.000Z");
    var restore =
        new RestoreImage(
            id, point, RestoreOptions.CLUSTER, 0, BackupStatus.Phase.RUNNING, List.of(), List.of());
    List<MetadataRecord> records =
        List.of(
            new MetadataRecord.BackupClaimed(claim),
            new MetadataRecord.BackupPurgeChanged(topic, true),
            new MetadataRecord.RestoreChanged(restore));
    try (FileDisk disk = FileDisk.open(directory)) {
      MetadataRecovery.inspect(disk, List.of(new NodeId(3)));
      TestSnapshots.write(disk, ClusterImage.EMPTY.apply(records, 3));
    }

    assertThat(run("-o", "json", "--yes-lose-data")).endsWith("\"done\":true}");

    try (FileDisk disk = FileDisk.open(directory)) {
      assertThat(MetadataRecovery.inspect(disk, List.of(new NodeId(3))).image().toRecords())
          .containsAll(records);
    }
  }

  @Test
  void recoveryPausesMirrorsAndDoesNotPrintTheirCredentials() {
    var source = new MirrorSource("127.0.0.1:1", Map.of("sasl.jaas.config", "correct-horse"));
    var mirror =
        new MirrorImage(
            "old",
            new UUID(4, 1),
            "source",
            source,
            MirrorOptions.DEFAULTS,
            false,
            0,
            Optional.empty(),
            false,
            List.of());
    ClusterImage image =
        ClusterImage.EMPTY.apply(List.of(new MetadataRecord.MirrorChanged(mirror)), 1);
    try (FileDisk disk = FileDisk.open(directory)) {
      MetadataRecovery.inspect(disk, List.of(new NodeId(3)));
      TestSnapshots.write(disk, image);
    }

    assertThat(run("--yes-lose-data"))
        .contains("pauses these mirrors and cancels their promotions: old.")
        .doesNotContain("correct-horse");

    try (FileDisk disk = FileDisk.open(directory)) {
      assertThat(MetadataRecovery.inspect(disk, List.of(new NodeId(3))).image().mirrors().all())
          .containsExactly(
              new MirrorImage(
                  "old",
                  mirror.id(),
                  "source",
                  source,
                  mirror.options(),
                  true,
                  1_000_000,
                  Optional.empty(),
                  false,
                  List.of()));
    }
  }

  @Test
  void recoveryIsRefusedWhileTheOnlyMetadataIsSetAside() {
    List<MetadataRecord> records = List.of(new MetadataRecord.ClusterFormed(CLUSTER));
    Path setAside;
    try (FileDisk disk = FileDisk.open(directory)) {
      MetadataRecovery.inspect(disk, List.of(new NodeId(3)));
      TestSnapshots.write(disk, ClusterImage.EMPTY.apply(records, 5));
      StrayDirectories.setAside(disk, METADATA, 0, "corrupt");
      setAside = directory.resolve(StrayDirectories.newestOf(disk, METADATA).orElseThrow());
    }

    assertThat(run()).contains("end offset 0", "moved the damaged metadata to " + setAside);
    assertThat(status).isZero();
    assertThat(run("--yes-lose-data")).contains("would delete all topics");
    assertThat(status).isEqualTo(1);

    try (FileDisk disk = FileDisk.open(directory)) {
      disk.delete(METADATA);
      disk.rename(setAside.getFileName().toString(), METADATA);
    }
    assertThat(run("--yes-lose-data"))
        .contains("of cluster AAAAAAAAAAcAAAAAAAAABw", "end offset 5");
    assertThat(status).isZero();
  }

  @Test
  void lockedDirectoryIsRejectedWithHint() {
    try (FileDisk _ = FileDisk.open(directory)) {
      assertThat(run()).contains("is in use by another broker; stop that broker");
    }
    assertThat(status).isEqualTo(1);
  }

  @Test
  void missingDirectoryIsNotCreated() {
    directory = directory.resolve("misspelt");

    assertThat(run())
        .isEqualTo(
            "dure: %s/meta.properties does not exist; specify a broker's data directory with --data"
                .formatted(directory));
    assertThat(status).isEqualTo(1);
    assertThat(directory).doesNotExist();
  }

  @Test
  void unknownOutputFormatIsRejected() {
    assertThat(run("-o", "xml")).contains("--output", "TEXT, JSON", "xml");
    assertThat(status).isEqualTo(2);
  }
}
