package io.dure.metadata;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.Id;
import io.dure.codec.Tag;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorRecovery;
import io.dure.model.MirrorSource;
import io.dure.security.Acl;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A change of a mirror that the controller decides. A change may arrive late or more than once, so
 * it identifies the mirror by ID, and by step if it depends on the phase of topics. A change from
 * another step is rejected with INVALID_UPDATE_VERSION, unless it has already taken effect.
 */
public sealed interface MirrorChange {
  UUID mirror();

  // ---- requested by an operator ----

  @Id(1)
  record Create(
      UUID mirror, String name, String sourceClusterId, MirrorSource source, MirrorOptions options)
      implements MirrorChange {}

  /** Replaces the values that are present. {@code bytesPerSecond} overrides {@code options}. */
  @Id(2)
  record Alter(
      UUID mirror,
      Optional<MirrorSource> source,
      Optional<Long> bytesPerSecond,
      Optional<Boolean> paused,
      @Tag(1) Optional<MirrorOptions> options)
      implements MirrorChange {}

  /** Resumes the stopped partitions of these topics, or erases the topics to copy them again. */
  @Id(3)
  record Recover(UUID mirror, List<TopicId> topics, MirrorRecovery recovery)
      implements MirrorChange {}

  /**
   * @param eraseTopics whether the read-only topics are erased; otherwise, none may exist
   */
  @Id(4)
  record Delete(UUID mirror, boolean eraseTopics) implements MirrorChange {}

  /**
   * Starts a promotion or a failover. Either replaces a promotion in progress.
   *
   * @param topics empty for the whole mirror
   */
  @Id(5)
  record BeginSwitch(
      UUID mirror,
      long step,
      boolean failover,
      Optional<List<TopicId>> topics,
      boolean allowActiveGroups,
      @Tag(1) List<String> accepted)
      implements MirrorChange {}

  @Id(6)
  record CancelPromotion(UUID mirror, long step) implements MirrorChange {}

  // ---- requested by the mirror's coordinator ----

  /** Creates topics, or adds partitions to them and replaces the settings that are copied. */
  @Id(7)
  record FollowTopics(UUID mirror, long step, List<FollowedTopic> topics) implements MirrorChange {}

  /**
   * The state of a topic on the source.
   *
   * @param id the ID of the local topic, or a new random ID if it is to be created
   * @param settings the effective values of the settings that are copied
   */
  record FollowedTopic(
      TopicId id, String name, TopicId sourceId, int partitions, Map<String, String> settings) {}

  /**
   * Creates and deletes ACLs. An ACL that already exists does not become the mirror's, and only the
   * mirror's ACLs are deleted.
   */
  @Id(8)
  record FollowAcls(UUID mirror, long step, List<Acl> added, List<Acl> removed)
      implements MirrorChange {}

  /** Changes the settings of a group. An empty value removes an override. */
  @Id(14)
  record FollowGroup(UUID mirror, long step, String group, Map<String, Optional<String>> settings)
      implements MirrorChange {}

  /**
   * Moves all topics of the switch to the next phase. They become writable only if each of their
   * partitions has a closed seal from this step.
   *
   * @param remaining the findings with which the topics become writable
   */
  @Id(9)
  record Advance(UUID mirror, long step, MirrorPhase phase, @Tag(1) List<MirrorFinding> remaining)
      implements MirrorChange {}

  /**
   * The result of a change.
   *
   * @param problems the parts of an otherwise successful change that were rejected, such as one
   *     setting or topic
   */
  record Result(short errorCode, Optional<String> message, List<Problem> problems) {}

  /** A topic or setting that could not be copied, with the name of its topic or group. */
  record Problem(String topic, String message) {}

  /** A new state that the leader of {@code leaderEpoch} requests for its partition. */
  record PartitionUpdate(PartitionId partition, int leaderEpoch, MirroredPartition state) {}
}
