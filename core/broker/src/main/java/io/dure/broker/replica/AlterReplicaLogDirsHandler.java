package io.dure.broker.replica;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.DataVolume;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.controller.state.TopicNames;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.LocalReplica;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;

/**
 * AlterReplicaLogDirs (API key 34): moves replicas between the log directories of a broker. A Dure
 * broker has only one log directory, so a request specifies either the replica's current directory
 * or one that does not exist.
 */
public final class AlterReplicaLogDirsHandler
    implements Handler<AlterReplicaLogDirsRequestData, AlterReplicaLogDirsResponseData> {
  private final Cluster cluster;
  private final Partitions partitions;
  private final DataVolume volume;

  public AlterReplicaLogDirsHandler(Cluster cluster, Partitions partitions, DataVolume volume) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.volume = volume;
  }

  @Override
  public void handle(
      AlterReplicaLogDirsRequestData request,
      RequestContext context,
      Reply<AlterReplicaLogDirsResponseData> reply) {
    partitions.listReplicas(
        context.loop(),
        replicas -> {
          Set<PartitionId> localPartitions =
              replicas.stream()
                  .map(LocalReplica::partition)
                  .collect(Collectors.toUnmodifiableSet());
          reply.send(response(request, cluster.image(), localPartitions));
        });
  }

  private AlterReplicaLogDirsResponseData response(
      AlterReplicaLogDirsRequestData request, ClusterImage image, Set<PartitionId> local) {
    Map<String, AlterReplicaLogDirTopicResult> results = new LinkedHashMap<>();
    for (AlterReplicaLogDir dir : request.dirs()) {
      for (AlterReplicaLogDirTopic topic : dir.topics()) {
        for (int index : topic.partitions()) {
          WireError error =
              error(image, topic.name(), index, dir.path().equals(volume.path()), local);
          results
              .computeIfAbsent(
                  topic.name(), name -> new AlterReplicaLogDirTopicResult().setTopicName(name))
              .partitions()
              .add(
                  new AlterReplicaLogDirPartitionResult()
                      .setPartitionIndex(index)
                      .setErrorCode(error.code()));
        }
      }
    }
    var response = new AlterReplicaLogDirsResponseData();
    results.values().forEach(response.results()::add);
    return response;
  }

  private static WireError error(
      ClusterImage image,
      String topic,
      int index,
      boolean isDataDirectory,
      Set<PartitionId> localPartitions) {
    if (!TopicNames.isValid(topic)) {
      return WireError.INVALID_TOPIC_EXCEPTION;
    }
    if (!isDataDirectory) {
      return WireError.LOG_DIR_NOT_FOUND;
    }
    Optional<PartitionId> id = image.topic(topic).map(known -> new PartitionId(known.id(), index));
    if (id.flatMap(image::partition).isEmpty()) {
      return WireError.UNKNOWN_TOPIC_OR_PARTITION;
    }
    return localPartitions.contains(id.get()) ? WireError.NONE : WireError.NOT_LEADER_OR_FOLLOWER;
  }
}
