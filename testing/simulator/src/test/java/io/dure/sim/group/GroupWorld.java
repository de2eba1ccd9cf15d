package io.dure.sim.group;

import io.dure.base.Modified;
import io.dure.base.TopicId;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.group.GroupShard;
import io.dure.group.OffsetKey;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.ConsumerSettings;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicImage;
import io.dure.sim.SimRng;
import io.dure.sim.Trace;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A consumer group with its members and its coordinator. */
final class GroupWorld extends CoordinatorWorld<TopicId, GroupMember> {
  static final int REBALANCE_MS = 6_000;

  private static final GroupSettings SETTINGS =
      Modified.of(GroupSettings.DEFAULTS)
          .with(GroupSettings::initialDelayMs, 50)
          .with(GroupSettings::consumer, ConsumerSettings.DEFAULTS.withTimes(SESSION_MS, 1_000))
          .get();

  private int lastEpoch;

  GroupWorld(SimRng rng, long seed, int lostPerMille, Trace.Sink sink) {
    super(SETTINGS, rng, seed, lostPerMille, sink);
  }

  @Override
  void apply(MetadataRecord... records) {
    super.apply(records);
    members().forEach(m -> m.retainPartitions(existing(m.owned())));
  }

  @Override
  void maybeCommit(GroupMember member) {
    commits()
        .maybeSend(
            new Commits.Sender(
                member.incarnation(), member.committer(), member.epoch(), false, () -> false),
            existing(member.owned()),
            (topic, partition) -> List.of(new OffsetKey(nameOf(topic), topic, partition)),
            nowMs());
  }

  /** Checks that no other member owns a partition of the given member. */
  void checkOwners(GroupMember of) {
    trace(() -> of.name() + " owns " + of.owned());
    commits().recordOwner(of.incarnation(), of.owned());
    for (GroupMember other : members()) {
      check(
          other == of || !other.owned().overlaps(of.owned()),
          () ->
              of.name()
                  + " and "
                  + other.name()
                  + " own the same partition: "
                  + of.owned()
                  + " "
                  + other.owned());
    }
  }

  PartitionSet<TopicId> existing(PartitionSet<TopicId> partitions) {
    var draft = new PartitionSet.Builder<TopicId>();
    partitions.forEach((topic, p) -> {
      if (image().topic(topic).filter(t -> p < t.partitions().size()).isPresent()) {
        draft.add(topic, p);
      }
    });
    return draft.build();
  }

  Map<String, List<Integer>> named(PartitionSet<TopicId> partitions) {
    var byName = new TreeMap<String, List<Integer>>();
    for (TopicId topic : existing(partitions).keys()) {
      byName.put(nameOf(topic), partitions.partitionsOf(topic));
    }
    return byName;
  }

  String nameOf(TopicId topic) {
    return image().topic(topic).map(TopicImage::name).orElse("");
  }

  PartitionSet<TopicId> partitionsOf(Collection<Set<String>> names) {
    var draft = new PartitionSet.Builder<TopicId>();
    names.forEach(set ->
        set.forEach(name ->
            image()
                .topic(name)
                .ifPresent(t -> t.partitions().forEach(p -> draft.add(t.id(), p.id().index())))));
    return draft.build();
  }

  // ---- invariants

  @Override
  Object durableState(GroupShard of) {
    GroupResponse.ConsumerDescribed it = described(of);
    return List.of(
        it.error(), it.state(), it.epoch(), it.targetEpoch(), it.members(), it.targets());
  }

  void checkEpochs() {
    GroupResponse.ConsumerDescribed live = described(shard());
    int epoch = live.epoch();
    boolean forgotten = epoch == 0;
    check(
        forgotten || epoch >= lastEpoch || live.members().isEmpty(),
        "group epoch decreased to " + epoch);
    if (forgotten || isAllCommitted()) {
      lastEpoch = epoch;
    }
    PartitionSet<TopicId> taken = PartitionSet.none();
    for (ConsumerMember member : live.members()) {
      MemberAssignment<TopicId> memberAssignment = member.memberAssignment();
      check(!taken.overlaps(memberAssignment.held()), () -> "partition assigned twice: " + live);
      taken = taken.plus(memberAssignment.held());
      check(
          member.epoch() <= live.targetEpoch(),
          () -> "member epoch exceeds the target epoch: " + live);
    }
    check(live.targetEpoch() <= epoch, () -> "target epoch exceeds the group epoch: " + live);
  }

  GroupResponse.ConsumerDescribed described() {
    return described(shard());
  }

  private GroupResponse.ConsumerDescribed described(GroupShard of) {
    return (GroupResponse.ConsumerDescribed) query(of, new GroupCommand.ConsumerDescribe(GROUP));
  }
}
