package io.dure.group;

import io.dure.group.share.ShareTable;
import io.dure.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The groups of a shard, each with the time of its next check. Confined to its shard. */
public final class GroupTable {
  private record Alarm(long atMs, String groupId) {}

  private final Map<String, Group> groups = new TreeMap<>();
  private final Map<Long, Set<String>> groupsInTransactions = new HashMap<>();
  private final Map<String, Alarm> alarmOf = new TreeMap<>();
  private final NavigableSet<Alarm> alarms =
      new TreeSet<>(Comparator.comparingLong(Alarm::atMs).thenComparing(Alarm::groupId));
  private final MemoryBudget memory;
  private final ShareTable shares;
  private long applied;

  GroupTable(MemoryBudget memory) {
    this.memory = memory;
    this.shares = new ShareTable(memory);
  }

  /** Returns the share groups, which {@link #find} and {@link #all} do not include. */
  ShareTable shares() {
    return shares;
  }

  public GroupAdmission admission() {
    return new GroupAdmission(this, memory);
  }

  /** Updates the memory accounting for a group whose members may have changed without a record. */
  void recountMembers(String groupId) {
    find(groupId).ifPresent(Group::measureMembers);
    recount(groupId);
  }

  private void recount(String groupId) {
    find(groupId).ifPresent(group -> memory.add(groupId, group.recount()));
  }

  public Optional<Group> find(String groupId) {
    return Optional.ofNullable(groups.get(groupId));
  }

  /** Returns the group, creating it without a record if it does not exist. */
  public Group getOrCreate(String groupId, long wallMs) {
    return groups.computeIfAbsent(groupId, id -> new Group(id, wallMs));
  }

  /**
   * Drops a group that has no state and no record, such as a group created for a join that was
   * rejected.
   */
  public void dropIfUnused(Group group) {
    if (group.isEmpty()
        && group.generation() == 0
        && group.roster().isEmpty()
        && group.offsets().isEmpty()
        && group.pendingCount() == 0) {
      drop(group.id());
    }
  }

  Collection<Group> all() {
    return List.copyOf(groups.values());
  }

  /** Returns the number of groups of all types. */
  public int size() {
    return groups.size() + shares.size();
  }

  /**
   * Applies a record. Durable state changes only here and in {@link #complete}: once when the
   * record is produced, and again on every replay.
   */
  void apply(GroupRecord record) {
    applied++;
    switch (record) {
      case GroupRecord.OffsetStored r ->
          getOrCreate(r.groupId(), r.offset().commitMs()).offsets().store(applied, r);
      case GroupRecord.OffsetPending r -> {
        GroupRecord.OffsetStored o = r.offset();
        getOrCreate(o.groupId(), o.offset().commitMs())
            .offsets()
            .storePending(applied, r.producer().id(), o);
        groupsInTransactions
            .computeIfAbsent(r.producer().id(), _ -> new TreeSet<>())
            .add(o.groupId());
      }
      case GroupRecord.OffsetForgotten r ->
          find(r.groupId()).ifPresent(g -> g.offsets().forget(r.topic(), r.partition()));
      case GroupRecord.RetainedOffsetForgotten r ->
          find(r.groupId())
              .ifPresent(g -> g.offsets().remove(r.topic(), r.partition(), OffsetSlot.RETAINED));
      case GroupRecord.GroupStored r -> getOrCreate(r.groupId(), r.settledMs()).restore(r);
      case GroupRecord.GroupForgotten r -> {
        Optional<Group> group = find(r.groupId());
        drop(r.groupId());
        group
            .map(Group::withoutMembers)
            .filter(g -> !g.offsets().isEmpty() || g.roster().isPresent())
            .ifPresent(g -> groups.put(r.groupId(), g));
      }
      case GroupRecord.OfConsumer r -> {
        Group group = getOrCreate(r.groupId(), 0);
        group.apply(r.change());
        dropIfUnused(group);
      }
      case GroupRecord.OfStreams r -> {
        Group group = getOrCreate(r.groupId(), 0);
        group.apply(r.change());
        dropIfUnused(group);
      }
      case GroupRecord.OfShare r -> shares.apply(r.change());
    }
    recount(record.groupId());
  }

  /**
   * Completes a producer's transaction by committing or dropping its pending offsets. The marker in
   * the log makes this as durable as a record.
   */
  void complete(long producerId, boolean commit) {
    Set<String> concerned = groupsInTransactions.remove(producerId);
    if (concerned != null) {
      for (String groupId : concerned) {
        find(groupId).ifPresent(g -> g.offsets().complete(producerId, commit));
        recount(groupId);
      }
    }
  }

  private void drop(String groupId) {
    Group dropped = groups.remove(groupId);
    if (dropped != null) {
      memory.add(groupId, -dropped.countedBytes());
    }
    Alarm alarm = alarmOf.remove(groupId);
    if (alarm != null) {
      alarms.remove(alarm);
    }
  }

  /** Schedules the group's next check for {@code atMs}, unless an earlier one is scheduled. */
  public void arm(Group group, long atMs) {
    arm(group.id(), atMs);
  }

  public void arm(String groupId, long atMs) {
    Alarm current = alarmOf.get(groupId);
    if (atMs == Long.MAX_VALUE || (current != null && current.atMs() <= atMs)) {
      return;
    }
    if (current != null) {
      alarms.remove(current);
    }
    Alarm next = new Alarm(atMs, groupId);
    alarmOf.put(groupId, next);
    alarms.add(next);
  }

  /**
   * Removes and returns the groups whose check is due. The caller must schedule their next check.
   */
  List<Group> due(long nowMs) {
    var due = new ArrayList<Group>();
    while (!alarms.isEmpty() && alarms.getFirst().atMs() <= nowMs) {
      Alarm alarm = alarms.removeFirst();
      alarmOf.remove(alarm.groupId());
      find(alarm.groupId()).ifPresent(due::add);
    }
    return due;
  }
}
