package io.dure.rpc;

import io.dure.codec.Id;
import io.dure.codec.Tag;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorRecovery;
import io.dure.model.MirrorSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The admin requests for mirrors. Their IDs are 150 to 159. Lists of topics contain patterns as in
 * {@link MirrorOptions}, and an empty list selects all topics of the mirror.
 */
public sealed interface MirrorAdminRequest<R> extends AdminRequest<R> {
  /** Reads the source and changes nothing. */
  @Id(150)
  record CheckSource(MirrorSource source, MirrorOptions options)
      implements MirrorAdminRequest<SourceReport> {}

  @Id(151)
  record CreateMirror(String name, MirrorSource source, MirrorOptions options)
      implements MirrorAdminRequest<Changed> {}

  /** Describes one mirror, or all of them. */
  @Id(152)
  record DescribeMirrors(Optional<String> name)
      implements MirrorAdminRequest<DescribeMirrors.Response> {
    public record Response(List<MirrorReport> mirrors) {
      /** Returns the name of the mirror for each topic that is still a read-only copy. */
      public Map<String, String> mirrorsByCopy() {
        Map<String, String> names = new TreeMap<>();
        for (MirrorReport mirror : mirrors) {
          mirror.topics().stream()
              .filter(topic -> !topic.phase().isWritable())
              .forEach(topic -> names.put(topic.name(), mirror.name()));
        }
        return names;
      }
    }
  }

  /** Replaces the values that are present. A new source must have the same cluster ID. */
  @Id(153)
  record AlterMirror(
      String name,
      Optional<MirrorSource> source,
      Optional<Long> bytesPerSecond,
      Optional<Boolean> paused,
      @Tag(1) Optional<MirrorOptions> options)
      implements MirrorAdminRequest<Changed> {}

  /** Resumes stopped partitions. Topics without one are unchanged, unless copied again by name. */
  @Id(154)
  record RecoverMirror(String name, List<String> topics, MirrorRecovery recovery)
      implements MirrorAdminRequest<Changed> {}

  @Id(155)
  record DeleteMirror(String name, boolean eraseTopics) implements MirrorAdminRequest<Changed> {}

  /** Starts a promotion or a failover, which the cluster completes without further requests. */
  @Id(156)
  record SwitchMirror(
      String name,
      List<String> topics,
      boolean failover,
      boolean allowActiveGroups,
      @Tag(1) List<String> accepted)
      implements MirrorAdminRequest<Changed> {}

  @Id(157)
  record CancelPromotion(String name) implements MirrorAdminRequest<Changed> {}

  /** Compares the next part of a partition with the source; see {@link MirrorRequest.Verify}. */
  @Id(158)
  record VerifyMirror(String name, String topic, int partition, UUID run, int part)
      implements MirrorAdminRequest<Verification> {}

  /** Lists the source's topics now, and returns why selected ones may have no complete copy. */
  @Id(159)
  record ListMissingCopies(String name) implements MirrorAdminRequest<ListMissingCopies.Response> {
    public record Response(List<String> reasons) {}
  }

  /** The names of the topics that a change affects. The responding broker has applied it. */
  record Changed(List<String> topics) {}
}
