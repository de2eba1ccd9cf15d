package io.dure.backup.format;

import static io.dure.backup.format.Chunks.PARTITION;
import static io.dure.backup.format.Chunks.SERIES;
import static io.dure.backup.format.DamagedChunkTest.assertDamage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.backup.MemoryBuckets;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.Content;
import io.dure.base.Modified;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.BackupChange;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.PartitionBackup;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RestorePointTest {
  private static final long TIME_MS = 1_700_000_000_000L;
  private static final String KEY = Keys.POINTS + Keys.pointName(TIME_MS);
  private static final Optional<Chunk> LAST = Optional.of(new Chunk(SERIES, 5, 9, 1, 0, 100));

  private final MemoryBuckets store = new MemoryBuckets();
  private final Bucket bucket = store.open("file:///backup");
  private final String url = bucket.urlOf(KEY);
  private final RestorePoint point =
      pointWith(new PartitionBackup(3, 9, LAST), new PartitionBackup(4, 4, Optional.empty()));

  private static RestorePoint pointWith(PartitionBackup... partitions) {
    var topic =
        new RestorePoint.Topic(
            PARTITION.topic(),
            "t",
            "t",
            RestorePoint.Kind.USER,
            3,
            Map.of("retention.ms", "-1"),
            List.of(partitions));
    return new RestorePoint(
        new BackupChange.Source("source", 2_000, false),
        TIME_MS,
        -1,
        120,
        4,
        List.of(topic),
        Map.of("cleanup.policy", "delete"),
        List.of(ByteBuffer.allocate(3)),
        Optional.of(ByteBuffer.allocate(50)),
        List.of("A notice."),
        List.of(),
        List.of(),
        Map.of());
  }

  private RestorePoint read() {
    return RestorePoint.read(bucket, TIME_MS);
  }

  private RestorePoint withRecords(List<ByteBuffer> records) {
    return Modified.of(point).with(RestorePoint::records, records).get();
  }

  @Test
  void smallAndLargePointsAreReadAsWritten() {
    byte[] noise = new byte[100_000];
    new Random(1).nextBytes(noise);
    for (RestorePoint each : List.of(point, withRecords(List.of(ByteBuffer.wrap(noise))))) {
      each.write(bucket);
      assertThat(read()).isEqualTo(each);
    }
  }

  @Test
  void everyFlippedBitAndTruncationNamesThePoint() {
    assertDamage(this::read, url, "missing");
    point.write(bucket);
    byte[] object = store.objects.get(url);
    for (int bit = 0; bit < 8 * object.length; bit++) {
      byte[] changed = object.clone();
      changed[bit / 8] ^= (byte) (1 << (bit % 8));
      store.objects.put(url, changed);
      assertDamage(this::read, url, "bit " + bit);
    }
    for (int size = 0; size < object.length; size++) {
      store.objects.put(url, Arrays.copyOf(object, size));
      assertDamage(this::read, url, "the first " + size);
      store.objects.put(url, Arrays.copyOfRange(object, size + 1, object.length));
      assertDamage(this::read, url, "without the first " + size);
    }
  }

  @Test
  void renamedPointAndForeignPayloadAreDamage() {
    Modified.of(point).with(RestorePoint::timeMs, 5L).get().write(bucket);
    store.objects.put(url, store.objects.firstEntry().getValue());
    assertDamage(this::read, url, "renamed");

    bucket.put(KEY, Content.of(Trailer.append(ByteBuffer.allocate(20))));
    assertDamage(this::read, url, "not deflated");
  }

  @Test
  void laterVersionAsksForAnUpgradeAndIsNoDamage() {
    point.write(bucket);
    ByteBuffer object = ByteBuffer.wrap(store.objects.get(url));
    object.put(object.limit() - 9, (byte) 2);
    var crc = new CRC32C();
    crc.update(object.slice(0, object.limit() - 8));
    object.putInt(object.limit() - 8, (int) crc.getValue());

    assertThatThrownBy(this::read)
        .hasMessageContainingAll(url, "version 2", "Upgrade")
        .isInstanceOfSatisfying(
            BackupException.class, e -> assertThat(e.isPermanent() && !e.isDamage()).isTrue());
  }

  @Test
  void inconsistentPointWithCorrectChecksumIsDamage() {
    for (RestorePoint each :
        List.of(
            pointWith(),
            pointWith(new PartitionBackup(10, 9, LAST)),
            pointWith(new PartitionBackup(-1, 9, LAST)),
            pointWith(new PartitionBackup(3, 8, LAST)),
            pointWith(new PartitionBackup(3, 9, Optional.empty())),
            Modified.of(point)
                .with(RestorePoint::source, new BackupChange.Source("s", Long.MAX_VALUE, false))
                .get())) {
      each.write(bucket);
      assertDamage(this::read, url, each.toString());
    }
  }

  @Test
  @Tag("slow")
  void smallObjectThatWouldFillTheHeapIsRejected() {
    int maxEntries = Trailer.MAX_BYTES / 128;
    var none = ByteBuffer.allocate(0);
    withRecords(Collections.nCopies(4_000, none)).write(bucket);
    assertThat(read().records()).hasSize(4_000);

    for (List<ByteBuffer> records :
        List.of(
            Collections.nCopies(maxEntries, none),
            Collections.nCopies(Trailer.MAX_BYTES / 4_096 + 1, ByteBuffer.allocate(4_096)))) {
      withRecords(records).write(bucket);
      assertThat(store.objects.get(url)).hasSizeLessThan(Trailer.MAX_BYTES / 100);
      assertThatThrownBy(this::read)
          .isInstanceOf(BackupException.class)
          .hasMessageContainingAll(url, "heap");
    }
  }

  @Test
  void partitionWithoutChunksNeedsALaterSeries() {
    var later = new BackupFloor(new ChunkSeries(120, 0), 0);

    assertThat(List.of(0, 1, 2))
        .map(it -> point.needs().floorOf(new PartitionId(PARTITION.topic(), it)))
        .containsExactly(new BackupFloor(SERIES, 3), later, later);
  }
}
