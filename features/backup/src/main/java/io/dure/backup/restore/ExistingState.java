package io.dure.backup.restore;

import io.dure.backup.core.MetadataRules;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.request.InternalTopics;
import io.dure.config.SecurityKeys;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.BackupImage;
import io.dure.rpc.BackupRequest.DescribeSettings;
import io.dure.rpc.PeerRequest;
import io.dure.runtime.loop.Async;
import io.dure.security.Acl;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds what the cluster has that a restore must not change. Runs on the home event loop.
 *
 * <p>The metadata log shows neither startup settings nor groups, so both are requested from the
 * live brokers. The controller checks again for topics when it appends a cluster-wide setting.
 */
record ExistingState(BackupServices services, ClusterImage image) {
  /** Requests from the brokers only what these records of a point concern. */
  Async<MetadataRules.Existing> read(List<MetadataRecord> records) {
    NavigableSet<String> topics = BackupImage.topicsOutsideRestore(image);
    Set<ConfigResource> resources = new TreeSet<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.ConfigChanged setting) {
        resources.add(setting.resource());
      }
    }
    Async<Set<String>> startup =
        topics.isEmpty() && resources.contains(ConfigResource.ALL_BROKERS)
            ? startupKeys()
            : Async.of(Set.of());
    // Without topics, a group can only be waiting for the restored ones, and needs its metadata.
    List<ResourcePattern> groupPatterns =
        Stream.concat(
                resources.stream()
                    .filter(it -> it.kind() == ConfigResource.Kind.GROUP)
                    .map(it -> ResourcePattern.literal(ResourceType.GROUP, it.name())),
                MetadataRules.aclsIn(records)
                    .map(Acl::resource)
                    .filter(it -> it.type() == ResourceType.GROUP))
            .filter(_ -> !topics.isEmpty())
            .distinct()
            .toList();
    boolean isOpen = services.settings().values().get(SecurityKeys.ALLOW_EVERYONE);
    return startup.then(keys ->
        groupsCoveredBy(groupPatterns)
            .map(groups ->
                new MetadataRules.Existing(
                    image, topics, groups, isOpen, keys, services.retentionMs())));
  }

  private Async<Set<String>> startupKeys() {
    Set<String> keys = new HashSet<>();
    List<NodeId> live =
        image.brokers().stream().map(BrokerImage::node).filter(image::isLive).toList();
    return Async.all(
            live,
            node ->
                services
                    .request(node, new DescribeSettings())
                    .accept(it -> keys.addAll(it.startupKeys())))
        .map(_ -> keys);
  }

  /** Keeps only one group per pattern and coordinator partition. */
  private Async<NavigableSet<String>> groupsCoveredBy(List<ResourcePattern> patterns) {
    List<PartitionImage> shards =
        image
            .topic(InternalTopics.OFFSETS)
            .filter(_ -> !patterns.isEmpty())
            .map(TopicImage::partitions)
            .orElse(List.of());
    NavigableSet<String> found = new TreeSet<>();
    Consumer<List<PeerRequest.ListGroups.Entry>> add =
        groups -> {
          var names =
              new TreeSet<>(groups.stream().map(PeerRequest.ListGroups.Entry::groupId).toList());
          patterns.forEach(it -> MetadataRules.firstCovered(it, names).ifPresent(found::add));
        };
    return Async.each(shards, 1, it -> groupsIn(it.id()).accept(add)).map(_ -> found);
  }

  private Async<List<PeerRequest.ListGroups.Entry>> groupsIn(PartitionId shard) {
    Supplier<BackupException> unavailable =
        () -> BackupException.retriable("A group coordinator is not available.");
    NodeId leader = image.partition(shard).flatMap(PartitionImage::leader).orElseThrow(unavailable);
    return services
        .request(leader, new PeerRequest.ListGroups(shard.index(), List.of(), List.of()))
        .map(it -> it.entries().orElseThrow(unavailable));
  }
}
