package io.dure.group.streams;

import io.dure.group.member.Hashes;
import io.dure.group.streams.Topology.Subtopology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps a group's epoch and its target assignment up to date with its members and topics. */
public final class TargetTasks {
  private static final long MEMORY_RETRY_MS = 10_000;

  private final StreamsGroup group;
  private final StreamsContext context;
  private final StreamsMembership membership;

  public TargetTasks(StreamsGroup group, StreamsContext context) {
    this.group = group;
    this.context = context;
    this.membership = new StreamsMembership(group, context);
  }

  /**
   * Starts an epoch. This precedes the records of the change that causes it, so that the change is
   * assigned even if only a part of the decision is committed.
   */
  void startEpoch() {
    context.store(
        new StreamsRecord.OfEpoch(
            group.id(),
            Optional.of(new StreamsRecord.GroupEpoch(group.epoch() + 1, inputsHash()))));
    membership.onEpochStarted();
  }

  /** Returns whether the tasks or the settings have changed since the epoch started. */
  boolean haveInputsChanged() {
    return inputsHash() != group.inputsHash();
  }

  private long inputsHash() {
    long hash = Hashes.mixed(context.settings().standbys());
    hash = Hashes.mixed(hash + context.settings().tags().hashCode());
    for (int count : group.layout(context.image()).assignableTasks().values()) {
      hash = Hashes.mixed(hash + count);
    }
    return hash;
  }

  /** Postpones the next assignment, and tells the members why. */
  void delay(long ms, String reason) {
    group.setNextAssignmentMs(context.nowMs() + ms);
    group.setDelayReason(Optional.of(reason));
    membership.scheduleCheck(group.nextAssignmentMs());
  }

  /** Removes members, and reassigns their tasks. */
  void remove(List<StreamsMember> gone) {
    startEpoch();
    gone.forEach(member -> membership.forget(member.id()));
    assignIfDue();
  }

  /** Removes the members if all of them are absent. */
  public void vacate() {
    if (!group.isEmpty()
        && group.members().stream().allMatch(it -> group.isAbsent(it, context.nowMs()))) {
      remove(List.copyOf(group.members()));
    }
  }

  /** Removes the members that have missed a deadline, and computes a deferred assignment. */
  public void onTime() {
    List<StreamsMember> overdue = group.overdue(context.nowMs());
    if (!overdue.isEmpty()) {
      remove(overdue);
    }
    assignIfDue();
    membership.scheduleDeadlines();
  }

  /**
   * Gives every member a full session on a new coordinator, and reassigns the tasks of a static
   * member whose replacement was interrupted.
   */
  public void onResume() {
    membership.resume(this::startEpoch);
    assignIfDue();
  }

  void assignIfDue() {
    if (!membership.isAssignmentDue()) {
      return;
    }
    if (haveInputsChanged()) {
      // The hash must describe what is assigned, because the inputs may change back before a
      // heartbeat sees them.
      startEpoch();
    }
    var stateful = new ArrayList<Task>();
    var stateless = new ArrayList<Task>();
    Map<String, Integer> counts =
        group.isEmpty() ? Map.of() : group.layout(context.image()).assignableTasks();
    for (Subtopology each : group.topology().subtopologies()) {
      for (int partition = 0; partition < counts.getOrDefault(each.id(), 0); partition++) {
        (each.changelogs().isEmpty() ? stateless : stateful).add(new Task(each.id(), partition));
      }
    }
    long processes =
        group.members().stream().map(it -> it.details().processId()).distinct().count();
    int standbys = Math.clamp(processes - 1, 0, context.settings().standbys());
    while (standbys >= 0
        && !hasMemoryFor(stateless.size() + stateful.size() * (standbys + 1L), counts.size())) {
      standbys--;
    }
    if (standbys < 0) {
      delay(
          MEMORY_RETRY_MS,
          "Assignment delayed because the group coordinator has no memory for the tasks. Delete unused groups, or increase the heap size of all brokers.");
      return;
    }
    List<TaskAssignor.Candidate> candidates =
        group.members().stream()
            .map(it ->
                new TaskAssignor.Candidate(
                    it.id(),
                    it.details().processId(),
                    it.details().tags(),
                    group.targetOf(it.id()),
                    group.localState(it.id()).offsets()))
            .toList();
    membership.storeTargets(
        TaskAssignor.assign(candidates, stateful, stateless, standbys, context.settings().tags()));
    context.store(
        new StreamsRecord.OfTargetEpoch(
            group.id(),
            Optional.of(new StreamsRecord.TargetEpoch(group.epoch(), context.wallMs()))));
    group.setDelayReason(Optional.empty());
  }

  private boolean hasMemoryFor(long tasks, int subtopologies) {
    long added = Math.max(tasks - group.targetTasks(), 0);
    long growth = StreamsSize.ofTasks(Math.min(added, 2L * subtopologies * group.size()), added);
    return context
        .memory()
        .admit(group.id(), context.memory().stepOf(group.sizeBytes() + growth), growth);
  }
}
