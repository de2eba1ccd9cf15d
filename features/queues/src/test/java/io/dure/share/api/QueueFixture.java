package io.dure.share.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.FakeCluster;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.ResourcePermission;
import io.dure.metadata.MetadataRecord.FeatureLevelSet;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareRequest.DescribePartitions;
import io.dure.rpc.ShareRequest.ListSummaries;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.share.core.ShareDefaults;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The share group {@code workers} on the topic {@code jobs}, whose three partitions are led by
 * nodes 1, 2 and 3. Node 1 is the coordinator. Each log ends at offset 100.
 */
final class QueueFixture {
  static final ShareSummary STORED = new ShareSummary(10, 50, 5, 2, 0, Optional.empty(), 3, 0);

  final FakeCluster cluster = new FakeCluster();
  final QueueReports reports = new QueueReports(cluster, ShareDefaults.DEFAULTS);
  final Map<PartitionId, Optional<ShareSummary>> stored = new HashMap<>();
  final Map<PartitionId, List<TopicId>> earlierTopics = new HashMap<>();
  final Map<PartitionId, ShareStatus> loaded = new HashMap<>();
  final Set<Integer> silent = new HashSet<>();
  final List<ShareKey> resumed = new ArrayList<>();
  WireError coordinatorError = WireError.NONE;
  long logStart;
  long logEnd = 100;
  private final TopicId jobs = cluster.topic("jobs", 3);

  QueueFixture() {
    cluster.write(new FeatureLevelSet("share.version", 2));
    cluster.topic(InternalTopics.OFFSETS, 1);
    cluster
        .handlersOf(NodeId.of(1))
        .register(
            ListSummaries.class,
            (request, respond) -> {
              WireError error =
                  request.groupId().equals("workers")
                      ? coordinatorError
                      : WireError.GROUP_ID_NOT_FOUND;
              respond.accept(
                  Optional.of(new ListSummaries.Response(error.code(), stored, earlierTopics)));
            });
    for (int index = 0; index < 3; index++) {
      stored.put(partition(index), Optional.of(STORED));
      lead(index + 1, partition(index));
    }
  }

  private void lead(int node, PartitionId id) {
    RequestHandlers handlers = cluster.handlersOf(NodeId.of(node));
    handlers.register(
        DescribePartitions.class,
        (_, respond) -> {
          var state =
              new DescribePartitions.Partition(
                  logStart, logEnd, Optional.ofNullable(loaded.get(id)), Optional.empty());
          respond.accept(
              silent.contains(node)
                  ? Optional.empty()
                  : Optional.of(new DescribePartitions.Response(Map.of(id, state))));
        });
    handlers.register(
        ShareRequest.Resume.class,
        (request, respond) -> {
          assertThat(request.key().partition()).isEqualTo(id);
          resumed.add(request.key());
          respond.accept(Optional.empty());
        });
  }

  PartitionId partition(int index) {
    return new PartitionId(jobs, index);
  }

  ShareKey key(int index) {
    return new ShareKey("workers", partition(index));
  }

  static ResourcePermission onGroup(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.GROUP, "workers");
  }

  static ResourcePermission onTopic(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.TOPIC, "jobs");
  }
}
