package io.dure.model;

import io.dure.codec.Tag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A way in which a mirror's copy differs from its source, or may differ. Components only report
 * findings; their {@link Kind} determines whether they block a promotion.
 *
 * <p>An {@code OBSTACLE} blocks a promotion, a {@code DIFFERENCE} blocks it until accepted, and a
 * {@code NOTE} is only shown. The codes are stored by name, so a new one needs the next feature
 * level.
 *
 * @param name the topic, partition, group, transactional ID or principal concerned, by which an
 *     operator accepts the finding; empty if there is none
 * @param amount the number that the code defines, or 0
 * @param topics the topics whose promotion the finding concerns; empty if it concerns all
 * @param message what was found and its remedy, in complete sentences
 * @param isAdvisory whether it is a note although its code is not, because the condition may end
 *     when the applications stop. Never stored
 */
public record MirrorFinding(
    Code code,
    String name,
    long amount,
    List<String> topics,
    String message,
    @Tag(0) boolean isAdvisory) {

  /** The maximum length of a list of findings in a response or in the metadata log. */
  public static final int MAX_ENTRIES = 100;

  /** The effect of a finding on a promotion. */
  public enum Kind {
    /** Blocks a promotion, and cannot be accepted. */
    OBSTACLE,
    /** Blocks a promotion until it is removed or the operator accepts it. */
    DIFFERENCE,
    /** Is only shown. */
    NOTE
  }

  /** The kinds of findings. Their names appear in JSON, in commands and in the metadata log. */
  public enum Code {
    // The mirror

    MIRROR_PAUSED(Kind.OBSTACLE),
    SOURCE_UNREACHABLE(Kind.OBSTACLE),
    SOURCE_NOT_IDLE(Kind.OBSTACLE),
    /** The controller has not confirmed the next phase. */
    PHASE_REJECTED(Kind.OBSTACLE),
    /** A reading is {@code amount} ms old, or is missing. */
    READING_OLD(Kind.DIFFERENCE),
    /** The source has changed since the topic became writable. */
    SOURCE_CHANGED(Kind.NOTE),
    /** Ends a list from which {@code amount} findings are omitted. */
    MORE(Kind.NOTE),

    // Partitions

    /** The partition cannot be read from the source, or cannot be compared with it. */
    PARTITION_UNKNOWN(Kind.OBSTACLE),
    /** Copying has stopped at offset {@code amount}. */
    PARTITION_STOPPED(Kind.OBSTACLE),
    NO_LEADER(Kind.OBSTACLE),
    NOT_SEALED(Kind.OBSTACLE),
    SOURCE_WRITTEN(Kind.OBSTACLE),
    /** An open transaction has records in the partition, or offsets for the group. */
    OPEN_TRANSACTION(Kind.OBSTACLE),
    /** The copy lacks the last {@code amount} offsets. */
    LAG(Kind.OBSTACLE),
    /** The copy has {@code amount} offsets beyond the source's end. */
    COPY_AHEAD(Kind.OBSTACLE),
    /** The copy has yet to delete the records before offset {@code amount}. */
    DELETION_PENDING(Kind.OBSTACLE),
    RECORDS_DIFFER(Kind.OBSTACLE),

    // Topics

    /** The source no longer has the topic that was copied. */
    TOPIC_GONE(Kind.OBSTACLE),
    /** The mirror's user may no longer describe the topic. */
    TOPIC_DENIED(Kind.OBSTACLE),
    PARTITIONS_MISSING(Kind.OBSTACLE),
    /** A selected topic has no copy. */
    TOPIC_NOT_COPIED(Kind.DIFFERENCE),
    SETTINGS_NOT_COPIED(Kind.DIFFERENCE),

    // Records, as the leaders of partitions report them

    /** The source deleted {@code amount} offsets before they were copied. */
    RECORDS_SKIPPED(Kind.NOTE),
    /** The copy was compacted up to offset {@code amount}, and the source no longer compacts. */
    RECORDS_COMPACTED(Kind.DIFFERENCE),

    // Groups

    /** The groups of the source, or the offsets of the named one, cannot be read. */
    GROUPS_UNKNOWN(Kind.DIFFERENCE),
    /** The group's offsets have yet to be stored in this cluster. */
    OFFSETS_PENDING(Kind.OBSTACLE),
    /** This cluster has its own group with the ID. */
    GROUP_NOT_COPIED(Kind.DIFFERENCE),
    /** A group is not selected, after a typo or a change. Otherwise it is only omitted. */
    GROUP_NOT_SELECTED(Kind.DIFFERENCE),
    GROUP_OMITTED(Kind.NOTE),
    /** The offsets were not stored, or {@code amount} of them are beyond the source's end. */
    OFFSETS_NOT_COPIED(Kind.DIFFERENCE),
    /** The group has committed a later offset in this cluster, so it would skip records. */
    OFFSETS_AHEAD(Kind.DIFFERENCE),
    /** The group has members or commits offsets on the source. */
    GROUP_ACTIVE(Kind.DIFFERENCE),
    /** The group has members in this cluster, so its offsets are not copied. */
    GROUP_ACTIVE_HERE(Kind.DIFFERENCE),
    GROUP_SETTINGS_NOT_COPIED(Kind.DIFFERENCE),
    /** A share group would receive up to {@code amount} records that it has completed. */
    RECORDS_REDELIVERED(Kind.DIFFERENCE),

    // ACLs

    /** The ACLs cannot be read or stored. */
    ACLS_NOT_COPIED(Kind.DIFFERENCE),
    /** This cluster has no authorizer, or cannot represent some ACLs. */
    ACLS_NOT_ENFORCED(Kind.DIFFERENCE),
    /** This cluster would deny the principal what an ACL of the source allows. */
    ACCESS_DENIED(Kind.DIFFERENCE),
    /** No ACL of either cluster lets an application use the topic or group. */
    NO_ACL(Kind.DIFFERENCE),
    /** The source has deleted ACLs that remain, because moved applications may use them. */
    ACLS_KEPT(Kind.NOTE),
    /** {@code amount} ACLs are deliberately narrowed, omitted or retained. */
    ACLS_ADAPTED(Kind.NOTE);

    private final Kind kind;

    Code(Kind kind) {
      this.kind = kind;
    }

    public Kind kind() {
      return kind;
    }

    /** Returns a finding that concerns all topics. */
    public MirrorFinding of(String name, String message) {
      return new MirrorFinding(this, name, 0, List.of(), message, false);
    }

    /** Returns a finding that is named after a topic, and concerns only that topic. */
    public MirrorFinding ofTopic(String topic, String message) {
      return of(topic, message).in(List.of(topic));
    }

    /** Returns a finding that is named after a partition, and concerns only its topic. */
    public MirrorFinding ofPartition(String topic, int index, String message) {
      return of(topic + "-" + index, message).in(List.of(topic));
    }
  }

  public MirrorFinding {
    topics = List.copyOf(topics);
  }

  /** Returns this finding, restricted to the promotion of these topics. */
  public MirrorFinding in(List<String> concerned) {
    return new MirrorFinding(code, name, amount, concerned, message, isAdvisory);
  }

  public MirrorFinding withAmount(long value) {
    return new MirrorFinding(code, name, value, topics, message, isAdvisory);
  }

  public MirrorFinding saying(String text) {
    return new MirrorFinding(code, name, amount, topics, text, isAdvisory);
  }

  public MirrorFinding advisory(boolean value) {
    return new MirrorFinding(code, name, amount, topics, message, value);
  }

  public Kind kind() {
    return isAdvisory ? Kind.NOTE : code.kind;
  }

  /** Returns whether an operator should act on the finding. */
  public boolean needsAction() {
    return !isAdvisory && code != Code.RECORDS_SKIPPED;
  }

  /**
   * Returns at most {@link #MAX_ENTRIES} distinct findings, with the blocking ones first and those
   * that need no action last.
   */
  public static List<MirrorFinding> limited(List<MirrorFinding> findings) {
    List<MirrorFinding> all =
        findings.stream()
            .filter(it -> it.code != Code.MORE)
            .distinct()
            .sorted(
                Comparator.comparing((MirrorFinding it) -> !it.blocking())
                    .thenComparing(it -> !it.needsAction())
                    .thenComparing(it -> it.code == Code.RECORDS_SKIPPED))
            .toList();
    long omitted =
        findings.stream().filter(it -> it.code == Code.MORE).mapToLong(it -> it.amount).sum();
    if (omitted == 0 && all.size() <= MAX_ENTRIES) {
      return all;
    }
    List<MirrorFinding> shown = new ArrayList<>(all.stream().limit(MAX_ENTRIES - 1).toList());
    omitted += all.size() - shown.size();
    shown.add(Code.MORE.of("", omitted + " more are not shown.").withAmount(omitted));
    return shown;
  }

  /** Returns whether the finding blocks a promotion that it concerns, unless it is accepted. */
  public boolean blocking() {
    return kind() != Kind.NOTE;
  }
}
