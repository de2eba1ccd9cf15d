package io.dure.broker.replica;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.DataVolume;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Failure;
import io.dure.runtime.partition.api.Partitions.LocalReplica;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;

/**
 * DescribeLogDirs (API key 35): returns the size of each replica on this node's disk. A node has a
 * single data directory, so replicas never move between directories.
 */
public final class DescribeLogDirsHandler
    implements Handler<DescribeLogDirsRequestData, DescribeLogDirsResponseData> {
  private final Cluster cluster;
  private final Partitions partitions;
  private final DataVolume volume;

  public DescribeLogDirsHandler(Cluster cluster, Partitions partitions, DataVolume volume) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.volume = volume;
  }

  @Override
  public void handle(
      DescribeLogDirsRequestData request,
      RequestContext context,
      Reply<DescribeLogDirsResponseData> reply) {
    partitions.listReplicas(
        context.loop(),
        replicas ->
            partitions.failures(
                context.loop(), failures -> reply.send(response(request, replicas, failures))));
  }

  private DescribeLogDirsResponseData response(
      DescribeLogDirsRequestData request, List<LocalReplica> replicas, List<Failure> failures) {
    var directory =
        new DescribeLogDirsResult()
            .setErrorCode(WireError.NONE.code())
            .setLogDir(volume.path())
            .setTotalBytes(volume.totalBytes())
            .setUsableBytes(volume.usableBytes());
    topics(cluster.image(), request, replicas).forEach((name, of) -> directory.topics().add(of));
    List<DescribeLogDirsResult> results = new ArrayList<>(List.of(directory));
    for (Failure failure : failures) {
      results.add(
          new DescribeLogDirsResult()
              .setErrorCode(WireError.KAFKA_STORAGE_ERROR.code())
              .setLogDir(volume.path() + "/" + failure.directory()));
    }
    return new DescribeLogDirsResponseData().setResults(results);
  }

  private static Map<String, DescribeLogDirsTopic> topics(
      ClusterImage image, DescribeLogDirsRequestData request, List<LocalReplica> replicas) {
    Map<String, DescribeLogDirsTopic> topics = new TreeMap<>();
    for (LocalReplica replica : replicas) {
      Optional<String> name = image.topic(replica.partition().topic()).map(TopicImage::name);
      if (name.isPresent() && requested(request, name.get()).test(replica.partition().index())) {
        topics
            .computeIfAbsent(name.get(), topic -> new DescribeLogDirsTopic().setName(topic))
            .partitions()
            .add(
                new DescribeLogDirsPartition()
                    .setPartitionIndex(replica.partition().index())
                    .setPartitionSize(replica.sizeBytes())
                    .setOffsetLag(replica.lag()));
      }
    }
    return topics;
  }

  /**
   * Returns a filter for the requested partitions. A null topic list selects all partitions, and an
   * empty list selects none.
   */
  private static Predicate<Integer> requested(DescribeLogDirsRequestData request, String topic) {
    if (request.topics() == null) {
      return _ -> true;
    }
    DescribableLogDirTopic named = request.topics().find(topic);
    return named == null ? _ -> false : named.partitions()::contains;
  }
}
