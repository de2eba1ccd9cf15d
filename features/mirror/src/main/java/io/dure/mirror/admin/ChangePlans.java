package io.dure.mirror.admin;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.Denial;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.MirrorsImage;
import io.dure.metadata.PartitionImage;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorRecovery;
import io.dure.rpc.MirrorAdminRequest.AlterMirror;
import io.dure.rpc.MirrorAdminRequest.CreateMirror;
import io.dure.rpc.MirrorAdminRequest.DeleteMirror;
import io.dure.rpc.MirrorAdminRequest.RecoverMirror;
import io.dure.rpc.MirrorAdminRequest.SwitchMirror;
import io.dure.rpc.TopicSelection;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Resolves the names and patterns of admin requests. The controller decides whether the resulting
 * change is valid.
 *
 * @param mayEraseTopics the value of {@code delete.topic.enable}
 */
record ChangePlans(boolean mayEraseTopics) {
  private static final int MAX_LISTED_NAMES = 20;

  ChangePlan create(CreateMirror request, UUID id, String sourceClusterId) {
    MirrorOptions options = request.options();
    return new ChangePlan.Accepted(
        new MirrorChange.Create(id, request.name(), sourceClusterId, request.source(), options),
        List.of(),
        mirrors -> mirrors.mirror(id).isPresent());
  }

  /**
   * @param sourceClusterId the ID of the cluster at the new address, if the request has one
   */
  ChangePlan alter(AlterMirror request, MirrorImage mirror, Optional<String> sourceClusterId) {
    if (sourceClusterId.isPresent() && !sourceClusterId.get().equals(mirror.sourceClusterId())) {
      return rejected(
          WireError.INCONSISTENT_CLUSTER_ID,
          "Mirror '%s' copies cluster %s, but the new address belongs to cluster %s. To copy that cluster, create another mirror."
              .formatted(mirror.name(), mirror.sourceClusterId(), sourceClusterId.get()));
    }
    if (MirrorEntries.of(request).isEmpty()) {
      return invalid("The request contains no change.");
    }
    return new ChangePlan.Accepted(
        new MirrorChange.Alter(
            mirror.id(),
            request.source(),
            request.bytesPerSecond(),
            request.paused(),
            request.options()),
        List.of(),
        mirrors ->
            mirrors.mirror(mirror.id()).stream()
                .allMatch(now ->
                    request.source().stream().allMatch(now.source()::equals)
                        && request.bytesPerSecond().stream()
                            .allMatch(it -> it == now.options().bytesPerSecond())
                        && request.options().stream()
                            .allMatch(it ->
                                it.withRate(now.options().bytesPerSecond()).equals(now.options()))
                        && request.paused().stream().allMatch(it -> it == now.paused())));
  }

  ChangePlan recover(RecoverMirror request, MirrorImage mirror, ClusterImage image) {
    boolean recopy = request.recovery() == MirrorRecovery.RECOPY;
    if (recopy && !mayEraseTopics) {
      return deletionDisabled();
    }
    return select(
        mirror,
        image,
        request.topics(),
        selected -> {
          List<MirroredTopic> topics =
              recopy && !request.topics().isEmpty()
                  ? selected
                  : selected.stream()
                      .filter(it -> stopped(it, image).findAny().isPresent())
                      .toList();
          if (topics.isEmpty()) {
            return invalid(
                "%s has no stopped partition, so there is nothing to resume.%s"
                    .formatted(
                        request.topics().isEmpty()
                            ? "Mirror '" + mirror.name() + "'"
                            : "The selection of topics",
                        recopy ? " To copy a topic again, name it with --topics." : ""));
          }
          return new ChangePlan.Accepted(
              new MirrorChange.Recover(mirror.id(), ids(topics), request.recovery()),
              names(topics),
              mirrors ->
                  recopy
                      ? topics.stream().noneMatch(it -> mirrors.isReadOnly(it.id()))
                      : topics.stream()
                          .flatMap(it -> stopped(it, image))
                          .anyMatch(
                              it -> !mirrors.partition(it).equals(image.mirrors().partition(it))));
        });
  }

  ChangePlan delete(DeleteMirror request, MirrorImage mirror, ClusterImage image) {
    List<String> erased =
        request.eraseTopics() ? names(readOnly(image.mirrors().topicsOf(mirror))) : List.of();
    if (!erased.isEmpty() && !mayEraseTopics) {
      return deletionDisabled();
    }
    return new ChangePlan.Accepted(
        new MirrorChange.Delete(mirror.id(), request.eraseTopics() && mayEraseTopics),
        erased,
        mirrors -> mirrors.mirror(mirror.id()).isEmpty());
  }

  ChangePlan beginSwitch(SwitchMirror request, MirrorImage mirror, ClusterImage image) {
    boolean whole = request.topics().isEmpty();
    return select(
        mirror,
        image,
        request.topics(),
        topics ->
            new ChangePlan.Accepted(
                new MirrorChange.BeginSwitch(
                    mirror.id(),
                    mirror.step(),
                    request.failover(),
                    whole ? Optional.empty() : Optional.of(ids(topics)),
                    request.allowActiveGroups(),
                    request.accepted()),
                names(topics),
                mirrors -> isPast(mirror, mirrors)));
  }

  ChangePlan cancel(MirrorImage mirror, ClusterImage image) {
    return new ChangePlan.Accepted(
        new MirrorChange.CancelPromotion(mirror.id(), mirror.step()),
        names(
            image.mirrors().topicsOf(mirror).stream()
                .filter(it -> it.phase().isSwitching())
                .toList()),
        mirrors -> isPast(mirror, mirrors));
  }

  private static boolean isPast(MirrorImage before, MirrorsImage mirrors) {
    return mirrors.mirror(before.id()).stream().allMatch(now -> now.step() > before.step());
  }

  /** Passes the read-only topics that the patterns select to {@code then}. */
  private static ChangePlan select(
      MirrorImage mirror,
      ClusterImage image,
      List<String> patterns,
      Function<List<MirroredTopic>, ChangePlan> then) {
    List<MirroredTopic> all = image.mirrors().topicsOf(mirror);
    return switch (TopicSelection.of(mirror.name(), names(all), patterns)) {
      case TopicSelection.Rejected(String message) -> invalid(message);
      case TopicSelection.Selected(List<String> names) -> {
        Set<String> selected = Set.copyOf(names);
        List<MirroredTopic> topics =
            readOnly(all).stream().filter(it -> selected.contains(it.name())).toList();
        yield topics.isEmpty() && !patterns.isEmpty()
            ? invalid("The selected topics are already writable: " + list(names) + ".")
            : then.apply(topics);
      }
    };
  }

  private static Stream<PartitionId> stopped(MirroredTopic topic, ClusterImage image) {
    return image.topic(topic.id()).stream()
        .flatMap(it -> it.partitions().stream())
        .map(PartitionImage::id)
        .filter(it -> image.mirrors().partition(it).stop().isPresent());
  }

  private static List<MirroredTopic> readOnly(List<MirroredTopic> topics) {
    return topics.stream().filter(it -> !it.phase().isWritable()).toList();
  }

  private static List<TopicId> ids(List<MirroredTopic> topics) {
    return topics.stream().map(MirroredTopic::id).toList();
  }

  private static List<String> names(List<MirroredTopic> topics) {
    return topics.stream().map(MirroredTopic::name).sorted().toList();
  }

  /** Joins the first names for a message. */
  static String list(List<String> names) {
    int listed = Math.min(names.size(), MAX_LISTED_NAMES);
    return String.join(", ", names.subList(0, listed))
        + (listed < names.size() ? " and " + (names.size() - listed) + " more" : "");
  }

  private static ChangePlan deletionDisabled() {
    return rejected(
        WireError.TOPIC_DELETION_DISABLED,
        "The topics cannot be erased because topic deletion is disabled (delete.topic.enable).");
  }

  private static ChangePlan invalid(String message) {
    return rejected(WireError.INVALID_REQUEST, message);
  }

  private static ChangePlan rejected(WireError error, String message) {
    return new ChangePlan.Rejected(new Denial(error, message));
  }
}
