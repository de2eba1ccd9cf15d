package io.dure.mirror.coordinator;

import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.CopiedGroupSettings;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.ShareRequest.OfferedState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The groups of a source that have offsets for certain partitions.
 *
 * @param groups by ID, in order
 * @param unreadable the reason for each group whose offsets could not be read
 * @param incomplete the reason why groups may be missing, if any may
 * @param listed the IDs of all groups that the source lists
 * @param unselected the findings about groups that the mirror does not select
 * @param owners the owners of the IDs in this cluster. A group without an entry is the mirror's
 */
record SourceGroups(
    Map<String, SourceGroups.Positions> groups,
    Map<String, String> unreadable,
    Optional<String> incomplete,
    Set<String> listed,
    List<MirrorFinding> unselected,
    Map<String, GroupOwner> owners) {

  /**
   * The offsets and settings of one group.
   *
   * @param active whether the group has members
   * @param committed for a share group, the start offsets that its copy gets
   * @param pending the partitions whose offsets an open transaction may change
   * @param lags see {@link Source.GroupOffsets}
   * @param states the delivery states that the source offers
   */
  record Positions(
      boolean isShare,
      boolean active,
      Map<SourcePartition, MirrorRequest.CopiedOffset> committed,
      Set<SourcePartition> pending,
      Map<SourcePartition, Long> lags,
      Map<SourcePartition, OfferedState> states,
      SourceResult<CopiedGroupSettings> settings) {

    /** Returns whether a share group has no members, and has completed all of the partition. */
    boolean hasDrained(SourcePartition partition) {
      return !active && lags.getOrDefault(partition, -1L) == 0;
    }

    /** Returns whether the group has an offset for the partition, or may get one. */
    boolean has(SourcePartition partition) {
      return committed.containsKey(partition) || pending.contains(partition);
    }

    /** Returns the topics that the group has offsets for, in order. */
    List<String> topics() {
      return committed.keySet().stream().map(SourcePartition::topic).distinct().sorted().toList();
    }

    /** Returns the offsets for the given partitions, or empty if there are none. */
    Optional<Positions> of(Set<SourcePartition> partitions) {
      Map<SourcePartition, MirrorRequest.CopiedOffset> offsets = new HashMap<>(committed);
      offsets.keySet().removeIf(it -> !partitions.contains(it));
      Set<SourcePartition> open = new HashSet<>(pending);
      open.removeIf(it -> !partitions.contains(it));
      Map<SourcePartition, Long> remaining = new HashMap<>(lags);
      remaining.keySet().retainAll(offsets.keySet());
      Map<SourcePartition, OfferedState> offered = new HashMap<>(states);
      offered.keySet().retainAll(offsets.keySet());
      return offsets.isEmpty() && open.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new Positions(isShare, active, offsets, open, remaining, offered, settings));
    }
  }

  /** Returns the groups that have offsets for the given partitions. */
  SourceGroups of(Set<SourcePartition> partitions) {
    Map<String, Positions> found = new TreeMap<>();
    groups.forEach((id, positions) -> positions.of(partitions).ifPresent(it -> found.put(id, it)));
    return new SourceGroups(found, unreadable, incomplete, listed, unselected, owners);
  }

  SourceGroups with(Map<String, GroupOwner> found) {
    return new SourceGroups(groups, unreadable, incomplete, listed, unselected, found);
  }

  /** Returns the groups whose IDs have this owner. */
  SourceGroups ownedBy(GroupOwner wanted) {
    Map<String, Positions> found = new TreeMap<>(groups);
    found.keySet().removeIf(id -> owner(id) != wanted);
    return new SourceGroups(found, unreadable, incomplete, listed, unselected, owners);
  }

  private GroupOwner owner(String id) {
    return owners.getOrDefault(id, GroupOwner.MIRROR);
  }

  /**
   * Returns whether a selected group has no other offsets than these, and its ID is the mirror's.
   */
  boolean isKnown(String id) {
    return incomplete.isEmpty() && !unreadable.containsKey(id) && owner(id) == GroupOwner.MIRROR;
  }

  /** Returns whether all groups were read, and the owner of each is known. */
  boolean isComplete() {
    return incomplete.isEmpty()
        && unreadable.isEmpty()
        && ownedBy(GroupOwner.UNKNOWN).groups.isEmpty();
  }

  /** Returns the reasons why offsets may be missing, and why groups are not copied. */
  List<MirrorFinding> failures() {
    List<MirrorFinding> failures = new ArrayList<>(unselected);
    incomplete.ifPresent(it -> failures.add(Code.GROUPS_UNKNOWN.of("", it)));
    unreadable.forEach((id, reason) ->
        failures.add(
            Code.GROUPS_UNKNOWN.of(
                id,
                Messages.because(
                    "The offsets of group %s cannot be read from the source"
                        .formatted(Messages.quoted(id)),
                    reason))));
    groups.forEach(
        (id, group) -> owner(id).finding(id).ifPresent(it -> failures.add(it.in(group.topics()))));
    return failures;
  }
}
