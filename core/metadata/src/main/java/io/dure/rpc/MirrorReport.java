package io.dure.rpc;

import io.dure.base.NodeId;
import io.dure.codec.Tag;
import io.dure.model.CopySeal;
import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import java.util.List;
import java.util.Optional;

/**
 * The state of a mirror. It contains no credentials.
 *
 * @param switchPhase the phase of the promotion or failover in progress
 * @param finished whether the whole mirror has been promoted or failed over
 * @param sync empty if the coordinator did not respond
 * @param topics sorted by name
 * @param remaining the findings with which topics have become writable
 */
public record MirrorReport(
    String name,
    String bootstrap,
    String sourceClusterId,
    MirrorOptions options,
    boolean paused,
    Optional<MirrorPhase> switchPhase,
    boolean finished,
    Optional<SyncStatus> sync,
    List<Topic> topics,
    @Tag(1) List<MirrorFinding> remaining) {

  /** Returns how much of the records is copied, in percent. Only a lag of 0 is 100%. */
  public int percentCopied(long lag) {
    double copied =
        topics.stream()
            .flatMap(topic -> topic.partitions().stream())
            .flatMap(partition -> partition.progress().stream())
            .mapToDouble(it -> (double) Math.max(0, it.end() - it.start()))
            .sum();
    return lag == 0 ? 100 : (int) Math.min(99, 100 * copied / (copied + (double) lag));
  }

  /** A topic that the mirror has created, with its partitions by index. */
  public record Topic(String name, MirrorPhase phase, List<Partition> partitions) {}

  /**
   * A partition of a mirrored topic.
   *
   * @param progress empty if the topic is writable or no leader responded
   * @param seal present once the partition is sealed for the current or a completed switch
   */
  public record Partition(
      int index,
      Optional<NodeId> leader,
      Optional<CopyProgress> progress,
      Optional<CopyStop> stop,
      Optional<CopySeal> seal) {}
}
