package io.dure.rpc;

import io.dure.codec.Tag;
import io.dure.model.MirrorFinding;
import io.dure.text.ProgramName;
import java.util.List;
import java.util.Optional;

/**
 * The findings of a mirror's coordinator. They are not stored, so they are empty for a moment after
 * the controller changes.
 *
 * @param sourceProblem the reason why the source's metadata cannot be read, if it cannot
 * @param contactAgeMs the time since the source's metadata was last read
 * @param blockers the conditions that block the promotion in progress, each with its remedy
 * @param problems the topics, settings, offsets and ACLs that could not be copied
 * @param groups the number of groups whose offsets are copied
 * @param offsetsAgeMs the time since the offsets of all groups were last copied; empty if this is
 *     unknown or the mirror has finished
 * @param grown the writable partitions for which the source has further records. After a failover,
 *     these include the lag that was lost
 * @param blockerCodes the findings whose messages are {@code blockers}
 * @param problemCodes the findings whose messages are {@code problems}
 * @param grownAgeMs the time since the source's ends of all writable partitions were last read
 */
public record SyncStatus(
    Optional<String> sourceProblem,
    Optional<Long> contactAgeMs,
    List<String> blockers,
    List<String> problems,
    int groups,
    Optional<Long> offsetsAgeMs,
    int acls,
    List<Growth> grown,
    @Tag(1) List<MirrorFinding> blockerCodes,
    @Tag(2) List<MirrorFinding> problemCodes,
    @Tag(3) Optional<Long> grownAgeMs) {

  /** The maximum length of each list. */
  public static final int MAX_ENTRIES = MirrorFinding.MAX_ENTRIES;

  /** Describes a report that has no status. */
  public static final String UNKNOWN =
      "The controller did not respond, so the state of topics, settings, group offsets and ACLs is unknown.";

  /** Describes what a failover means for a group whose offsets were not copied. */
  public static final String WITHOUT_OFFSETS =
      "Without copied offsets, a group starts at its auto.offset.reset, and a queue by default at the end, which skips its backlog. Before starting its application, set its position with '%s group reset --create', '%1$s queue create --start earliest' or, if the queue exists, '%1$s queue reset'."
          .formatted(ProgramName.DURE);

  /** Returns the problems before those that need no action. */
  public List<String> unresolved() {
    int first = (int) problemCodes.stream().takeWhile(MirrorFinding::needsAction).count();
    return first == problemCodes.size() ? problems : problems.subList(0, first);
  }

  /** A partition that has offsets on the source from {@code copiedEnd} to {@code sourceEnd}. */
  public record Growth(String topic, int partition, long copiedEnd, long sourceEnd) {}
}
