package io.dure.cli.group;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.PartitionLag;
import io.dure.admin.Total;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DescribedGroup;
import io.dure.cli.client.DescribedGroup.Member;
import io.dure.cli.client.GroupExplanation;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.PartitionStats;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.text.JsonWriter.Inline;
import io.dure.text.QuotaWait;
import io.dure.text.SimilarName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** A snapshot of a group's members and offsets, as reported by the Admin client. */
record GroupView(
    String id,
    String state,
    String type,
    int members,
    List<PartitionState> partitionStates,
    Optional<StreamsView> streams,
    GroupExplanation explanation) {
  static final Comparator<TopicPartition> PARTITION_ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

  /**
   * A partition that is assigned to the group, is an input of its topology, has a committed offset,
   * or may have records in a topic for which the group has offsets.
   *
   * @param committed the next offset to read; empty before the first commit
   * @param start the log start offset; empty like {@code end}
   * @param end the offset after the last readable record (exclusive); empty if the partition has no
   *     leader or its topic was deleted
   */
  record PartitionState(
      TopicPartition partition,
      Optional<Long> committed,
      Optional<Long> start,
      Optional<Long> end,
      Optional<Member> reader) {
    /** Returns the lag in records, if known. */
    Optional<Long> lag() {
      return PartitionLag.of(committed, start, end).map(PartitionLag::records);
    }

    /** Returns the number of records that are known to have been deleted unread. */
    long deleted() {
      return PartitionLag.of(committed, start, end).map(PartitionLag::deleted).orElse(0L);
    }
  }

  /** Returns a host for display. Brokers report it with a leading slash. */
  static String withoutSlash(String host) {
    return host.startsWith("/") ? host.substring(1) : host;
  }

  /** Returns the sum of the lags, whose unknown parts are partitions. */
  Total lag() {
    return Total.of(partitionStates.stream().map(PartitionState::lag))
        .plus(new Total(0, explanation.hiddenPartitions()));
  }

  long deleted() {
    return partitionStates.stream().mapToLong(PartitionState::deleted).sum();
  }

  static List<String> names(Admin admin) throws ExecutionException, InterruptedException {
    return DescribedGroup.ids(admin.listGroups().all().get());
  }

  /** Returns the groups with these names, in the same order. */
  static List<GroupView> read(Admin admin, Collection<String> names)
      throws ExecutionException, InterruptedException {
    DescribedGroup.Results described = DescribedGroup.read(admin, names);
    var groups = new ArrayList<DescribedGroup>();
    for (String name : names) {
      ExecutionException failure = described.failures().get(name);
      if (failure != null && failure.getCause() instanceof TopicAuthorizationException) {
        throw new CommandException(
            "describing group %s requires DESCRIBE on all of its topics; an administrator can grant it with %s acl add USER describe topic NAME"
                .formatted(name, DURE));
      }
      Optional<DescribedGroup> group = described.find(name);
      if (group.isEmpty()) {
        requireNoQueue(admin, name);
        throw missing(admin, name);
      }
      groups.add(group.get());
    }
    return withOffsets(admin, groups);
  }

  static List<GroupView> withOffsets(Admin admin, Collection<DescribedGroup> groups)
      throws ExecutionException, InterruptedException {
    if (groups.isEmpty()) {
      return List.of();
    }
    var specs = new HashMap<String, ListConsumerGroupOffsetsSpec>();
    groups.forEach(it -> specs.put(it.id(), new ListConsumerGroupOffsetsSpec()));
    var offsets = admin.listConsumerGroupOffsets(specs);
    Map<String, Map<TopicPartition, OffsetAndMetadata>> committed = offsets.all().get();
    Set<TopicPartition> all = new HashSet<>();
    for (DescribedGroup group : groups) {
      all.addAll(committed.getOrDefault(group.id(), Map.of()).keySet());
      all.addAll(group.inputs());
    }
    Map<String, List<TopicPartition>> topics = new HashMap<>();
    var topicNames = all.stream().map(TopicPartition::topic).distinct().toList();
    for (KafkaFuture<TopicDescription> topic :
        admin.describeTopics(topicNames).topicNameValues().values()) {
      OptionalDetails.await(topic)
          .ifPresent(it -> topics.put(it.name(), Topics.partitions(it, List.of())));
    }
    topics.values().forEach(all::addAll);
    // Without this, the requests for the partitions of a deleted topic would time out.
    all.removeIf(it -> !topics.containsKey(it.topic()));
    Map<TopicPartition, PartitionStats> ranges = PartitionStats.ranges(admin, all);
    return groups.stream()
        .map(group -> of(group, committed.getOrDefault(group.id(), Map.of()), topics, ranges))
        .toList();
  }

  /** Adds what is hidden from the user, and optionally the quotas that delay each group. */
  static List<GroupView> explained(
      ClusterOptions cluster, List<GroupView> groups, boolean withQuotas)
      throws InterruptedException {
    var all = GroupExplanation.of(cluster, groups.stream().map(GroupView::id).toList(), withQuotas);
    return groups.stream()
        .map(it ->
            new GroupView(
                it.id,
                it.state,
                it.type,
                it.members,
                it.partitionStates,
                it.streams,
                all.getOrDefault(it.id, GroupExplanation.NONE)))
        .toList();
  }

  /** Fails if the name belongs to a share group. */
  static void requireNoQueue(Admin admin, String name) throws InterruptedException {
    if (OptionalDetails.await(admin.describeShareGroups(List.of(name)).all()).isPresent()) {
      throw new CommandException(
          "%s is a queue (share group), not a consumer group; see %s queue describe %s"
              .formatted(name, DURE, CommandWords.last(name)));
    }
  }

  /** Returns the error for a group that does not exist, with a similar name if there is one. */
  static CommandException missing(Admin admin, String name)
      throws ExecutionException, InterruptedException {
    return new CommandException(
        "no such group: %s; %s group list shows all groups%s"
            .formatted(
                name,
                DURE,
                SimilarName.of(name, names(admin))
                    .map(it -> "\nDid you mean " + it + "?")
                    .orElse("")));
  }

  private static GroupView of(
      DescribedGroup group,
      Map<TopicPartition, OffsetAndMetadata> committed,
      Map<String, List<TopicPartition>> topics,
      Map<TopicPartition, PartitionStats> ranges) {
    Map<TopicPartition, Member> readers = new HashMap<>();
    group.members().forEach(member -> member.partitions().forEach(p -> readers.put(p, member)));
    Map<TopicPartition, PartitionState> partitionStates = new TreeMap<>(PARTITION_ORDER);
    Set<TopicPartition> known = new HashSet<>(group.inputs());
    Set<String> consumed = new HashSet<>();
    committed.forEach((partition, offset) -> {
      if (offset != null) {
        known.add(partition);
        consumed.add(partition.topic());
      }
    });
    consumed.stream()
        .flatMap(topic -> topics.getOrDefault(topic, List.of()).stream())
        .filter(it -> ranges.getOrDefault(it, PartitionStats.UNKNOWN).end().orElse(-1L) != 0)
        .forEach(known::add);
    for (TopicPartition partition : known) {
      OffsetAndMetadata offset = committed.get(partition);
      PartitionStats range = ranges.getOrDefault(partition, PartitionStats.UNKNOWN);
      partitionStates.put(
          partition,
          new PartitionState(
              partition,
              Optional.ofNullable(offset).map(OffsetAndMetadata::offset),
              range.start(),
              range.end(),
              Optional.ofNullable(readers.get(partition))));
    }
    return new GroupView(
        group.id(),
        group.state(),
        group.type(),
        group.members().size(),
        List.copyOf(partitionStates.values()),
        group.streams().map(StreamsView::of),
        GroupExplanation.NONE);
  }

  /**
   * The JSON fields that {@code list} and {@code describe} have in common.
   *
   * @param unmeasured the number of partitions that the lag omits
   * @param hidden those among them whose topics the user may not describe
   */
  record Summary(
      String id,
      String state,
      String type,
      int members,
      Optional<Long> lag,
      long unmeasured,
      int hidden,
      long deleted) {}

  record Details(
      @Inline Summary summary,
      List<?> partitions,
      Optional<Long> timeLagMs,
      GroupDiagnosis diagnosis,
      List<QuotaWait> quotas,
      Optional<StreamsView> streams) {}

  Summary summary() {
    return new Summary(
        id,
        state,
        type,
        members,
        lag().atLeast(),
        lag().unknownParts(),
        explanation.hiddenPartitions(),
        deleted());
  }

  Details details(TimeLags timeLags, GroupDiagnosis diagnosis) {
    var partitions = partitionStates.stream().map(it -> partitionMap(it, timeLags)).toList();
    Total timeLag = timeLags.max(this).plus(new Total(0, explanation.hiddenPartitions()));
    return new Details(
        summary(), partitions, timeLag.atLeast(), diagnosis, explanation.quotas(), streams);
  }

  private static Map<String, Object> partitionMap(PartitionState share, TimeLags timeLags) {
    return object(
        "topic", share.partition().topic(),
        "partition", share.partition().partition(),
        "committed", share.committed(),
        "end", share.end(),
        "lag", share.lag(),
        "deleted", share.deleted(),
        "member", share.reader().map(Member::memberId),
        "client", share.reader().map(Member::clientId),
        "host", share.reader().map(Member::host),
        "timeLagMs", timeLags.of(share.partition()));
  }
}
