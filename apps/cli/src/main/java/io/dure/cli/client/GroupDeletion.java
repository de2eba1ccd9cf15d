package io.dure.cli.client;

import io.dure.admin.QueueTotals;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.security.AclOperation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Predicts the outcome of deleting groups, whose request applies to a group of any type.
 *
 * @param queues the share groups
 * @param groups all others
 */
public record GroupDeletion(
    ClusterOptions cluster, Admin admin, List<String> queues, List<String> groups) {

  /** Returns false for a dry run, which fails if the deletion would. */
  public boolean confirm(Consequences consequences)
      throws ExecutionException, InterruptedException, IOException {
    if (consequences.isDryRun()) {
      requireAllowed();
    }
    var losses = new ArrayList<String>(lostOffsets());
    for (String queue : queues) {
      lostRecords(queue).forEach(it -> losses.add("deleting queue " + queue + " " + it));
    }
    return consequences.confirm(cluster, losses);
  }

  private void requireAllowed() throws ExecutionException, InterruptedException {
    OwnPermissions.require(
        cluster,
        Stream.concat(queues.stream(), groups.stream())
            .map(it -> Item.onGroup(AclOperation.DELETE, it))
            .toList());
    for (String queue : queues) {
      requireNoMembers(queue, ShareGroups.describe(admin, queue).members().size());
    }
    DescribedGroup.Results described = DescribedGroup.read(admin, groups);
    for (String group : groups) {
      DescribedGroup found =
          described.find(group).orElseThrow(() -> new CommandException("no such group: " + group));
      requireNoMembers(group, found.members().size());
    }
  }

  private static void requireNoMembers(String group, int members) {
    if (members > 0) {
      throw new CommandException(
          "%s cannot be deleted, because it has %s"
              .formatted(group, Plural.count(members, "active member")));
    }
  }

  private List<String> lostOffsets() throws InterruptedException {
    if (groups.isEmpty()) {
      return List.of();
    }
    var result =
        admin.listConsumerGroupOffsets(
            groups.stream()
                .distinct()
                .collect(Collectors.toMap(it -> it, _ -> new ListConsumerGroupOffsetsSpec())),
            new ListConsumerGroupOffsetsOptions().timeoutMs(OptionalDetails.timeoutMs(cluster)));
    var losses = new ArrayList<String>();
    for (String group : new TreeSet<>(groups)) {
      Optional<List<String>> topics =
          OptionalDetails.await(result.partitionsToOffsetAndMetadata(group))
              .map(it ->
                  it.keySet().stream().map(TopicPartition::topic).distinct().sorted().toList());
      if (!topics.equals(Optional.of(List.<String>of()))) {
        losses.add(
            "deleting group %s forgets its offsets in %s"
                .formatted(
                    group, topics.map(it -> Plural.shortList("topic", it)).orElse("any topic")));
      }
    }
    return losses;
  }

  private List<String> lostRecords(String queue) throws InterruptedException {
    Map<String, Optional<Long>> lags;
    try {
      lags = ShareGroups.lags(ShareGroups.offsets(admin, queue));
    } catch (ExecutionException _) {
      lags = Map.of("its topics", Optional.empty());
    }
    var losses = new ArrayList<String>();
    lags.forEach((topic, lag) -> ShareGroups.forgotten(topic, lag).ifPresent(losses::add));
    if (!lags.isEmpty()) {
      deadRecords(queue).ifPresent(it -> losses.add("makes it impossible to redrive " + it));
    }
    return losses;
  }

  /** Describes the dead records, unless there are known to be none. */
  private Optional<String> deadRecords(String queue) throws InterruptedException {
    var request = new AdminRequest.DescribeQueue(queue);
    try {
      DureAdmin dure = cluster.connection().dureAdmin();
      long dead =
          QueueTotals.of(dure.call(request, OptionalDetails.timeoutMs(cluster)).partitions())
              .dead();
      return dead > 0 ? Optional.of(Plural.count(dead, "dead record")) : Optional.empty();
    } catch (UnsupportedVersionException _) {
      return Optional.empty(); // Apache Kafka cannot redrive records
    } catch (ExecutionException | KafkaException _) {
      return Optional.of("any dead records");
    }
  }
}
