package io.dure.group.consumer;

import io.dure.base.TopicId;
import io.dure.group.assignor.Assignor;
import io.dure.group.assignor.UniformAssignor;
import io.dure.group.member.PartitionSet;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a group's epoch and its target assignment up to date with its members and topics.
 *
 * <p>The next assignment is delayed by 1 ms per ten members and partitions, so that members that
 * start together share it. If new partitions do not fit in memory, a group keeps its assignment and
 * retries every 10 s.
 *
 * <p>Racks only break ties.
 */
public final class TargetAssignments {

  /**
   * The first epoch of a group, as in Kafka. The first member with a subscription starts the next
   * one.
   */
  private static final int FIRST_EPOCH = 1;

  /** The cost of checking one member or partition for changes; see {@link TopicRefresh}. */
  private static final long HASH_WORK = 30;

  private TargetAssignments() {}

  /** Starts a new epoch if a new or changed subscription affects the assignment. */
  static void onSubscriptionChange(
      ConsumerGroup group,
      MemberSubscription before,
      MemberSubscription now,
      GroupEnvironment environment,
      RecordSink recordSink) {
    if (now.regex().isPresent() && !group.patterns().containsKey(now.regex().get())) {
      group.scans().remove(now.regex().get());
      PatternMatches.update(group, now.regex().get(), environment, recordSink);
    }
    boolean affectsAssignment =
        !group.topicsOf(now).equals(group.topicsOf(before))
            || !now.assignor().equals(before.assignor())
            || !now.rackId().equals(before.rackId());
    if (affectsAssignment) {
      startEpoch(group, environment, recordSink);
    } else if (group.epoch() < FIRST_EPOCH) {
      startEpoch(group, FIRST_EPOCH, environment, recordSink);
    } else {
      forgetUnusedPatterns(group, recordSink);
    }
  }

  /**
   * Starts a new epoch and computes its target assignment. Does nothing for a group that is about
   * to be downgraded, because its members would not learn the new epoch and would lose their
   * partitions instead of being instructed to rejoin.
   */
  static void startEpoch(ConsumerGroup group, GroupEnvironment environment, RecordSink recordSink) {
    if (!shouldDowngrade(group, environment.settings())) {
      startEpoch(group, Math.max(group.epoch(), FIRST_EPOCH) + 1, environment, recordSink);
    }
  }

  /** Returns whether only classic members remain and the group may be downgraded. */
  public static boolean shouldDowngrade(ConsumerGroup group, ConsumerSettings settings) {
    return group.hasClassicMembersOnly() && settings.migration().allowsDowngrade();
  }

  private static void startEpoch(
      ConsumerGroup group, int epoch, GroupEnvironment environment, RecordSink recordSink) {
    forgetUnusedPatterns(group, recordSink);
    long hash = environment.topics().hash(AssignableTopics.of(group, environment).topics());
    long createdMs = group.createdMs() >= 0 ? group.createdMs() : recordSink.wallMs();
    recordSink.store(new ConsumerRecord.EpochStored(group.id(), epoch, hash, createdMs));
    new ConsumerMembership(group, environment, recordSink).onEpochStarted();
    assignIfDue(group, environment, recordSink);
  }

  /**
   * Continues matching the patterns, and starts a new epoch if the subscribed topics have changed.
   */
  public static void onTopics(
      ConsumerGroup group, GroupEnvironment environment, RecordSink recordSink) {
    for (String regex : group.patternsInUse()) {
      PatternMatches.update(group, regex, environment, recordSink);
    }
    startEpochIfTopicsChanged(group, environment, recordSink);
  }

  /** Matches a pattern again using the permissions of a different member. */
  static void onPermissions(
      ConsumerGroup group, String regex, GroupEnvironment environment, RecordSink recordSink) {
    group.scans().remove(regex);
    PatternMatches.update(group, regex, environment, recordSink);
    startEpochIfTopicsChanged(group, environment, recordSink);
  }

  private static void startEpochIfTopicsChanged(
      ConsumerGroup group, GroupEnvironment environment, RecordSink recordSink) {
    if (group.isEmpty()) {
      return;
    }
    AssignableTopics assignable = AssignableTopics.of(group, environment);
    environment.refresh().spend(HASH_WORK * (group.size() + (long) assignable.partitions()));
    if (environment.topics().hash(assignable.topics()) != group.metadataHash()) {
      startEpoch(group, environment, recordSink);
    }
  }

  private static void forgetUnusedPatterns(ConsumerGroup group, RecordSink recordSink) {
    Set<String> used = group.patternsInUse();
    group.scans().keySet().retainAll(used);
    for (String regex : List.copyOf(group.patterns().keySet())) {
      if (!used.contains(regex)) {
        recordSink.store(new ConsumerRecord.RegexForgotten(group.id(), regex));
      }
    }
  }

  /** Computes the target assignment unless it is current, or the last one is too recent. */
  static void assignIfDue(
      ConsumerGroup group, GroupEnvironment environment, RecordSink recordSink) {
    if (new ConsumerMembership(group, environment, recordSink).isAssignmentDue()) {
      assign(group, environment, recordSink);
    }
  }

  private static void assign(
      ConsumerGroup group, GroupEnvironment environment, RecordSink recordSink) {
    AssignableTopics assignable = AssignableTopics.of(group, environment);
    long hash = environment.topics().hash(assignable.topics());
    if (hash != group.metadataHash()) {
      // The hash describes what is assigned, so that a new epoch starts when memory becomes
      // available or the topics change back.
      recordSink.store(
          new ConsumerRecord.EpochStored(group.id(), group.epoch(), hash, group.createdMs()));
    }
    Map<TopicId, Assignor.Topic> topics = topics(assignable, environment.topics());
    Map<String, PartitionSet<TopicId>> dealt =
        assignor(group, environment.settings())
            .assign(memberSpecs(group, environment.topics(), topics.keySet()), topics);
    new ConsumerMembership(group, environment, recordSink).storeTargets(dealt);
    recordSink.store(
        new ConsumerRecord.TargetEpochStored(group.id(), group.epoch(), recordSink.wallMs()));
  }

  private static Map<TopicId, Assignor.Topic> topics(AssignableTopics assignable, Topics topics) {
    var all = new LinkedHashMap<TopicId, Assignor.Topic>();
    for (TopicImage topic : assignable.topics()) {
      var racks = new ArrayList<Set<String>>();
      for (PartitionImage partition : topic.partitions()) {
        racks.add(topics.racks(partition));
      }
      all.put(topic.id(), new Assignor.Topic(topic.id(), topic.name(), racks));
    }
    return all;
  }

  private static List<Assignor.MemberSpec> memberSpecs(
      ConsumerGroup group, Topics topics, Set<TopicId> assignable) {
    var shared = new HashMap<Set<String>, Set<TopicId>>();
    var memberSpecs = new ArrayList<Assignor.MemberSpec>();
    for (ConsumerMember member : group.members()) {
      Set<TopicId> ids =
          shared.computeIfAbsent(
              group.topicsOf(member.subscription()),
              names -> {
                var found = new LinkedHashSet<TopicId>();
                names.forEach(name -> topics.named(name).ifPresent(t -> found.add(t.id())));
                found.retainAll(assignable);
                return found;
              });
      memberSpecs.add(
          new Assignor.MemberSpec(
              member.id(),
              member.instanceId(),
              member.subscription().rackId(),
              ids,
              group.targetOf(member.id())));
    }
    return memberSpecs;
  }

  private static Assignor assignor(ConsumerGroup group, ConsumerSettings settings) {
    return Assignor.named(assignorName(group, settings)).orElseGet(UniformAssignor::new);
  }

  /**
   * Returns the assignor that most members request. A tie goes to the assignor that is listed first
   * in the settings.
   */
  public static String assignorName(ConsumerGroup group, ConsumerSettings settings) {
    var votes = new HashMap<String, Integer>();
    for (ConsumerMember member : group.members()) {
      member.subscription().assignor().ifPresent(name -> votes.merge(name, 1, Integer::sum));
    }
    String chosen = settings.assignors().getFirst();
    for (String name : settings.assignors()) {
      if (votes.getOrDefault(name, 0) > votes.getOrDefault(chosen, 0)) {
        chosen = name;
      }
    }
    return chosen;
  }
}
