package io.dure.mirror.check;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.SourceErrors;
import io.dure.mirror.source.SourcePartition;
import io.dure.mirror.source.SourceRequests;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Reads the sizes of the source's partitions from their leaders. */
final class SizeCheck {
  private static final int PARTITIONS_PER_REQUEST = 5_000;
  private static final String PERMISSION = "DESCRIBE on the cluster";

  private final Inspection inspection;
  private final Map<SourcePartition, Long> sizes = new HashMap<>();

  SizeCheck(Inspection inspection) {
    this.inspection = inspection;
  }

  Optional<Long> of(SourcePartition partition) {
    return Optional.ofNullable(sizes.get(partition));
  }

  Async<Unit> run() {
    var byLeader = inspection.metadata().byLeader(inspection.partitions());
    return Async.all(byLeader.entrySet(), it -> ask(it.getKey(), it.getValue()));
  }

  private Async<Unit> ask(Endpoint leader, List<SourcePartition> partitions) {
    return SourceRequests.inBatches(
        partitions,
        PARTITIONS_PER_REQUEST,
        batch -> inspection.requests().ask(leader, query(batch)),
        (_, reason) ->
            inspection
                .findings()
                .note(
                    "The sizes of topics cannot be read: " + reason + ".",
                    "The mirror does not need them. Make sure that the disks of this cluster can hold the topics."));
  }

  private SourceRequests.Query<Integer> query(List<SourcePartition> batch) {
    var indexes = new LinkedHashMap<String, List<Integer>>();
    batch.forEach(
        it -> indexes.computeIfAbsent(it.topic(), _ -> new ArrayList<>()).add(it.index()));
    var request = new DescribeLogDirsRequestData();
    indexes.forEach((topic, partitions) ->
        request
            .topics()
            .add(
                new DescribeLogDirsRequestData.DescribableLogDirTopic()
                    .setTopic(topic)
                    .setPartitions(partitions)));
    return new SourceRequests.Query<>(
        ApiKeys.DESCRIBE_LOG_DIRS,
        1,
        4,
        _ -> request,
        it -> read(batch, (DescribeLogDirsResponseData) it.body()));
  }

  private SourceResult<Integer> read(
      List<SourcePartition> batch, DescribeLogDirsResponseData response) {
    if (response.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(response.errorCode(), PERMISSION);
    }
    if (response.results().isEmpty()) {
      // Before version 3, the response has no error code.
      return SourceErrors.failure(WireError.CLUSTER_AUTHORIZATION_FAILED.code(), PERMISSION);
    }
    var requested = new HashSet<>(batch);
    for (var directory : response.results()) {
      for (var topic : directory.topics()) {
        for (var replica : topic.partitions()) {
          var partition = new SourcePartition(topic.name(), replica.partitionIndex());
          if (requested.contains(partition)
              && !replica.isFutureKey()
              && replica.partitionSize() >= 0) {
            sizes.put(partition, replica.partitionSize());
          }
        }
      }
    }
    return new SourceResult.Ok<>(batch.size());
  }
}
