package io.dure.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.format.ChunkScan;
import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.store.Bucket;
import io.dure.base.DiskFile;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.InternalTopics;
import io.dure.group.GroupRecord;
import io.dure.group.OffsetSlot;
import io.dure.group.RecordCodec;
import io.dure.group.StoredOffset;
import io.dure.log.LogView;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.format.MetadataCodec;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.PartitionBackup;
import io.dure.model.PointRef;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A restore point with one record in the topic {@code saved}, and an offset of the fixture's group
 * for it.
 */
final class SavedPoint {
  static final PointRef REF = new PointRef("file:///backup", Keys.pointName(0));
  static final String TOPIC = "saved";
  static final TopicId TOPIC_ID = new TopicId(new UUID(5, 5));

  private SavedPoint() {}

  /** Stores the point with these settings, ACLs and quotas. */
  static void write(Bucket bucket, List<MetadataRecord> metadata) {
    var offset =
        new GroupRecord.OffsetStored(
            AuthorizationFixture.GROUP,
            TOPIC,
            0,
            new StoredOffset(1, -1, "", 0, -1, TOPIC_ID),
            OffsetSlot.OWN);
    List<RestorePoint.Topic> topics =
        List.of(
            topic(bucket, TOPIC_ID, TOPIC, "key".getBytes(UTF_8), Optional.empty()),
            topic(
                bucket,
                new TopicId(new UUID(6, 6)),
                InternalTopics.OFFSETS,
                RecordCodec.key(offset),
                RecordCodec.value(offset)));
    var records = metadata.stream().map(it -> ByteBuffer.wrap(MetadataCodec.encode(it))).toList();
    var source = new BackupChange.Source("old", 0, false);
    new RestorePoint(
            source,
            0,
            -1,
            1,
            0,
            topics,
            Map.of(),
            records,
            Optional.empty(),
            List.of(),
            List.of(),
            List.of(),
            Map.of())
        .write(bucket);
  }

  private static RestorePoint.Topic topic(
      Bucket bucket, TopicId id, String name, byte[] key, Optional<byte[]> value) {
    ByteBuffer batch = new BatchBuilder().add(key, value, 0).build();
    BatchFormat.stamp(batch, 0, 0, 0);
    DiskFile file = new SimDisk(new SimRng(1)).open("segment");
    file.write(0, batch.duplicate());
    EpochHistory history = EpochHistory.emptyAt(0).append(0, 1);
    var extent = new LogView.Extent(file, 0, batch.remaining(), 1);
    var scan = new ChunkScan(List.of(extent), 0, history, Integer.MAX_VALUE);
    var state = new ChunkFooter.SeriesState(history, 0, scan.batchBytes(), Optional.empty());
    Chunk chunk =
        scan.upload(bucket, new PartitionId(id, 0), ChunkSeries.NONE, state, 1, List.of(), 0);
    var kind = name.equals(TOPIC) ? RestorePoint.Kind.USER : RestorePoint.Kind.GROUP_OFFSETS;
    var partition = new PartitionBackup(0, 1, Optional.of(chunk));
    return new RestorePoint.Topic(id, name, name, kind, -1, Map.of(), List.of(partition));
  }
}
