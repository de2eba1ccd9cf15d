package io.dure.broker.admin;

import static io.dure.broker.operation.Permission.cluster;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.READ;

import io.dure.base.TopicId;
import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.MetadataLag;
import io.dure.broker.request.RequestContext;
import io.dure.config.TopicKeys;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.backup.BackupRetention;
import io.dure.metadata.backup.EarlierLocations;
import io.dure.metadata.backup.RemoteRange;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.PurgeTopic;
import io.dure.rpc.AdminRequest.RestoreTopic;
import io.dure.rpc.PeerRequest;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lists, restores and erases deleted topics. Permissions are checked on the name that a topic had
 * when it was deleted. Stateless.
 */
public final class DeletedTopicRequests {
  private final Cluster cluster;
  private final BrokerSettings settings;

  public DeletedTopicRequests(Cluster cluster, BrokerSettings settings) {
    this.cluster = cluster;
    this.settings = settings;
  }

  public void addTo(Operations table) {
    table
        .read(
            ListDeletedTopics.class,
            topic(DESCRIBE),
            (request, context, done, _) -> done.accept(list(request, context.access())))
        .change(
            RestoreTopic.class,
            topic(READ, DELETE).and(topic(CREATE).when("new name").or(cluster(CREATE))),
            (it, _, image) ->
                nameOf(it.topic(), image).map(old -> "restored topic " + old + " as " + it.name()),
            this::restore)
        .change(
            PurgeTopic.class,
            topic(DELETE).when("erasing it from the backup also requires ALTER on the cluster"),
            (it, result, image) ->
                nameOf(it.topic(), image)
                    .map(name -> "erased the deleted topic " + name + backupNote(result, image)),
            (it, context, done, rejected) ->
                purge(it, table.isAdministrator(context), context, done, rejected));
  }

  private String backupNote(Optional<PurgeTopic.Response> result, ClusterImage image) {
    String backup = "the backup" + ownUrl(image).map(it -> " " + it).orElse("");
    if (result.isEmpty()) {
      return hasBackup(image) ? ", possibly also from " + backup : "";
    } else if (result.get().fromBackup()) {
      return ", also from " + backup;
    }
    return result.get().keptInBackupMs().isPresent() ? ", but not from the backup" : "";
  }

  private Optional<String> ownUrl(ClusterImage image) {
    return settings.backup().url().map(it -> it + "/" + image.clusterIdText());
  }

  /** A backup that begins later has no point from which a topic that is deleted now is restored. */
  private static boolean hasBackup(ClusterImage image) {
    return image.backup().claim().isPresent();
  }

  /** Returns the name of a topic whose deletion may not have reached this broker yet. */
  private static Optional<String> nameOf(TopicId id, ClusterImage image) {
    return image.deletedTopic(id).or(() -> image.topic(id)).map(TopicImage::name);
  }

  /** Lists the topics on which the client has DESCRIBE. */
  private ListDeletedTopics.Response list(ListDeletedTopics request, Access access) {
    ClusterImage image = cluster.image();
    return new ListDeletedTopics.Response(
        image.deletedTopics().reversed().stream()
            .filter(topic -> request.name().map(topic.name()::equals).orElse(true))
            .filter(it -> access.allowsQuietly(DESCRIBE, ResourceType.TOPIC, it.name()))
            .filter(it -> !isWithheld(it, access))
            .limit(ListDeletedTopics.MAX_TOPICS)
            .map(topic -> describe(topic, image))
            .toList(),
        Optional.empty());
  }

  /** The ACLs of a later team cover the name of a former team's topic, but not its records. */
  private boolean isWithheld(TopicImage deleted, Access access) {
    return cluster.image().teams().isOfFormerTeam(deleted.name(), deleted.deletedMs().orElseThrow())
        && !access.allowsQuietlyOnCluster(AclOperation.ALTER);
  }

  private ListDeletedTopics.Topic describe(TopicImage topic, ClusterImage image) {
    long deletedMs = topic.deletedMs().orElseThrow();
    long windowMs =
        TopicSettings.effective(topic, image, cluster.self(), settings.staticDefaults())
            .get(TopicKeys.RESTORE_WINDOW_MS);
    return new ListDeletedTopics.Topic(
        topic.id(), topic.name(), topic.partitions().size(), deletedMs, deletedMs + windowMs);
  }

  /**
   * Restores a topic. This requires READ and DELETE on the old name, because the records become
   * readable under the new name, and CREATE on the new name or on the cluster.
   */
  private void restore(
      RestoreTopic request,
      RequestContext context,
      Consumer<RestoreTopic.Response> done,
      Consumer<Denial> rejected) {
    Optional<TopicImage> topic =
        cluster
            .image()
            .deletedTopic(request.topic())
            .filter(it -> !isWithheld(it, context.access()));
    if (topic.isEmpty()) {
      rejected.accept(
          new Denial(
              WireError.UNKNOWN_TOPIC_ID,
              "The deleted topic has already been erased or restored."));
      return;
    }
    Access access = context.access();
    Optional<Denial> denial =
        denial(access, READ, topic.get().name())
            .or(() -> denial(access, DELETE, topic.get().name()))
            .or(() ->
                access.allowsQuietlyOnCluster(CREATE)
                    ? Optional.empty()
                    : denial(access, CREATE, request.name()));
    if (denial.isPresent()) {
      rejected.accept(denial.get());
      return;
    }
    change(
        new PeerRequest.RestoreTopic(deletion(topic.get()), request.name()),
        topic.get(),
        context,
        () -> done.accept(new RestoreTopic.Response()),
        rejected);
  }

  /**
   * Erases a topic, which requires DELETE. It may just have been deleted through another broker.
   *
   * @param isAdministrator whether the topic also leaves the backup, which must survive the misuse
   *     of an application's password
   */
  private void purge(
      PurgeTopic request,
      boolean isAdministrator,
      RequestContext context,
      Consumer<PurgeTopic.Response> done,
      Consumer<Denial> rejected) {
    Runnable purge = () -> purgeNow(request, isAdministrator, context, done, rejected);
    Predicate<ClusterImage> isDeleted = image -> image.topic(request.topic()).isEmpty();
    // An unauthorized client must not cause a timeout, which is audited.
    nameOf(request.topic(), cluster.image())
        .flatMap(name -> denial(context.access(), DELETE, name))
        .ifPresentOrElse(
            rejected, () -> MetadataLag.await(cluster, context.loop(), isDeleted, purge));
  }

  private void purgeNow(
      PurgeTopic request,
      boolean isAdministrator,
      RequestContext context,
      Consumer<PurgeTopic.Response> done,
      Consumer<Denial> rejected) {
    ClusterImage image = cluster.image();
    Optional<TopicImage> topic = image.deletedTopic(request.topic());
    if (!settings.deleteTopics()) {
      rejected.accept(new Denial(WireError.TOPIC_DELETION_DISABLED, "Topic deletion is disabled."));
    } else if (!cluster.isCurrent()) {
      rejected.accept(
          new Denial(
              WireError.REQUEST_TIMED_OUT, "This broker is not in contact with the controller."));
    } else if (image.topic(request.topic()).isPresent()) {
      rejected.accept(
          new Denial(
              WireError.INVALID_REQUEST, "Only a deleted topic can be erased. Delete it first."));
    } else if (topic.isEmpty()) {
      boolean isPending = image.backup().purged().get(request.topic()).isPresent();
      done.accept(response(request.topic(), isPending, isAdministrator, image));
    } else {
      Optional<String> cause =
          Optional.of("purge by a user without ALTER on the cluster")
              .filter(_ -> hasBackup(image) && !isAdministrator);
      var purge = new PeerRequest.PurgeTopics(List.of(deletion(topic.get())), cause);
      Runnable respond =
          () -> done.accept(response(request.topic(), isAdministrator, isAdministrator, image));
      denial(context.access(), DELETE, topic.get().name())
          .ifPresentOrElse(rejected, () -> change(purge, topic.get(), context, respond, rejected));
    }
  }

  /**
   * @param image the metadata from before the erasure
   */
  private PurgeTopic.Response response(
      TopicId id, boolean leavesBackup, boolean isAdministrator, ClusterImage image) {
    List<RemoteRange> ranges =
        image.deletedTopic(id).stream()
            .flatMap(it -> it.partitions().stream())
            .map(it -> image.backup().remoteOf(it.id()))
            .toList();
    return new PurgeTopic.Response(
        hasBackup(image) && leavesBackup,
        Optional.of(BackupRetention.of(image, settings.backup().retentionMs()))
            .filter(_ -> hasBackup(image) && !leavesBackup),
        isAdministrator
            ? EarlierLocations.of(id, ranges, image.backup(), ownUrl(image).orElse(""))
            : List.of());
  }

  private static Optional<Denial> denial(Access access, AclOperation operation, String topic) {
    return Denial.of(access, operation, ResourceType.TOPIC, topic);
  }

  private static PeerRequest.Deletion deletion(TopicImage topic) {
    return new PeerRequest.Deletion(topic.id(), topic.deletedMs().orElseThrow());
  }

  /** Sends a change to the controller, and waits briefly until this node's image reflects it. */
  private void change(
      PeerRequest<PeerRequest.Outcome> request,
      TopicImage topic,
      RequestContext context,
      Runnable done,
      Consumer<Denial> rejected) {
    cluster
        .requests()
        .requestController(
            request,
            cluster.nowMs() + ControllerForwarder.MIN_WAIT_MS,
            context.loop(),
            outcome -> {
              WireError error =
                  outcome
                      .map(it -> WireError.of(it.errorCode()))
                      .orElse(WireError.REQUEST_TIMED_OUT);
              if (error == WireError.NONE) {
                MetadataLag.await(
                    cluster,
                    context.loop(),
                    image -> image.deletedTopic(topic.id()).isEmpty(),
                    done);
              } else {
                String message =
                    outcome
                        .flatMap(PeerRequest.Outcome::message)
                        .orElse("Timed out waiting for the active controller.");
                rejected.accept(new Denial(error, message));
              }
            });
  }
}
