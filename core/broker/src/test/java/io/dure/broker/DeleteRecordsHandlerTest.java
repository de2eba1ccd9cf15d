package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.FakeReply;
import io.dure.broker.topic.DeleteRecordsHandler;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.backup.RestoreImage;
import io.dure.metadata.backup.RestoredTopic;
import io.dure.model.BackupStatus;
import io.dure.model.MirrorPhase;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that DeleteRecords is accepted or rejected according to the topic's state. */
class DeleteRecordsHandlerTest {
  private final FakeCluster cluster = new FakeCluster();
  private final FakePartitions partitions = new FakePartitions();

  @ParameterizedTest
  @CsvSource({
    "delete, , NONE",
    "'compact, delete', , NONE",
    "'', , NONE",
    "'', compact, NONE",
    "compact, , POLICY_VIOLATION",
    "compact, delete, POLICY_VIOLATION",
    ", compact, POLICY_VIOLATION",
    ", delete, NONE"
  })
  void deleteRecordsIsRejectedOnlyForCompactOnlyTopics(
      String own, String started, WireError response) {
    TopicId topic = cluster.topic("t", 1);
    partitions.lead(new PartitionId(topic, 0), 5);
    if (own != null) {
      cluster.write(new MetadataRecord.TopicConfigured(topic, "cleanup.policy", Optional.of(own)));
    }
    assertThat(delete(started == null ? Map.of() : Map.of("log.cleanup.policy", started)))
        .isEqualTo(response.code());
  }

  @ParameterizedTest
  @EnumSource(MirrorPhase.class)
  void deleteRecordsIsRejectedUntilMirroredTopicIsWritable(MirrorPhase phase) {
    TopicId topic = cluster.topic("t", 1);
    partitions.lead(new PartitionId(topic, 0), 5);
    cluster.write(
        new MetadataRecord.MirroredTopicChanged(
            new MirroredTopic(topic, "t", new UUID(1, 1), TopicId.ZERO, phase)));

    WireError error =
        phase.isCopying() ? WireError.POLICY_VIOLATION : WireError.NOT_ENOUGH_REPLICAS;
    assertThat(delete(Map.of())).isEqualTo((phase.isWritable() ? WireError.NONE : error).code());
  }

  @ParameterizedTest
  @CsvSource({"RUNNING, NOT_ENOUGH_REPLICAS", "FINISHED, NONE"})
  void deleteRecordsIsRejectedDuringARestore(BackupStatus.Phase phase, WireError response) {
    TopicId topic = cluster.topic("t", 1);
    partitions.lead(new PartitionId(topic, 0), 5);
    var id = new UUID(1, 1);
    var point = new PointRef("file:///backup", "19700101T000000.000Z");
    cluster.write(
        new MetadataRecord.RestoreChanged(
            new RestoreImage(id, point, RestoreOptions.CLUSTER, 0, phase, List.of(), List.of())),
        new MetadataRecord.TopicRestoredFromBackup(
            new RestoredTopic(topic, TopicId.ZERO, id, 0, List.of())));

    assertThat(delete(Map.of())).isEqualTo(response.code());
  }

  private short delete(Map<String, String> staticDefaults) {
    var request = new DeleteRecordsRequestData().setTimeoutMs(1_000);
    request
        .topics()
        .add(
            new DeleteRecordsTopic()
                .setName("t")
                .setPartitions(List.of(new DeleteRecordsPartition().setOffset(3))));

    var reply = new FakeReply<DeleteRecordsResponseData>(ApiKeys.DELETE_RECORDS, 2);
    new DeleteRecordsHandler(cluster, partitions, staticDefaults)
        .handle(request, cluster.request(2), reply);
    cluster.loop.turn();

    return reply.get().topics().iterator().next().partitions().iterator().next().errorCode();
  }
}
