package io.dure.metadata;

import io.dure.codec.Tag;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A mirror, which copies topics from another cluster.
 *
 * @param id distinguishes the mirror from an earlier one with the same name
 * @param sourceClusterId the only cluster from which the mirror copies
 * @param step increases whenever a promotion or failover changes the phase of topics, and when
 *     topics are erased to be copied again. Decisions that were made in an earlier step are
 *     rejected
 * @param activeSwitch the promotion or failover in progress. It covers the topics whose phase
 *     {@linkplain MirrorPhase#isSwitching is switching}, which all have the same phase
 * @param finished whether a switch of the whole mirror has completed. A finished mirror copies
 *     nothing, and only watches the source for further writes
 * @param remaining the findings with which topics have become writable
 */
public record MirrorImage(
    String name,
    UUID id,
    String sourceClusterId,
    MirrorSource source,
    MirrorOptions options,
    boolean paused,
    long step,
    Optional<Switch> activeSwitch,
    boolean finished,
    @Tag(1) List<MirrorFinding> remaining) {

  /** A switch changes all topics in one batch, which must fit into an inter-broker message. */
  public static final int MAX_TOPICS = 10_000;

  /**
   * A promotion or failover.
   *
   * @param phase the phase of its topics
   * @param whole whether it covers all topics, including those that appear on the source before a
   *     promotion completes
   * @param allowActiveGroups whether groups with members on the source do not block a promotion
   * @param accepted the differences that do not block a promotion, as {@code CODE} or {@code
   *     CODE:NAME}
   */
  public record Switch(
      MirrorPhase phase, boolean whole, boolean allowActiveGroups, @Tag(1) List<String> accepted) {
    public boolean accepts(MirrorFinding.Code code, String name) {
      boolean isActivity =
          code == MirrorFinding.Code.GROUP_ACTIVE || code == MirrorFinding.Code.GROUP_ACTIVE_HERE;
      return code.kind() == MirrorFinding.Kind.DIFFERENCE
          && ((allowActiveGroups && isActivity)
              || accepted.contains(code.name())
              || accepted.contains(code + ":" + name));
    }
  }

  public MirrorImage with(MirrorSource nextSource, MirrorOptions nextOptions, boolean pause) {
    return new MirrorImage(
        name,
        id,
        sourceClusterId,
        nextSource,
        nextOptions,
        pause,
        step,
        activeSwitch,
        finished,
        remaining);
  }

  public MirrorImage nextStep(Optional<Switch> nextSwitch, boolean finish) {
    return new MirrorImage(
        name,
        id,
        sourceClusterId,
        source,
        options,
        paused,
        step + 1,
        nextSwitch,
        finish,
        remaining);
  }

  /** Adds to the findings that remain. */
  public MirrorImage leaving(List<MirrorFinding> findings) {
    var all = MirrorFinding.limited(Stream.concat(findings.stream(), remaining.stream()).toList());
    return new MirrorImage(
        name, id, sourceClusterId, source, options, paused, step, activeSwitch, finished, all);
  }
}
