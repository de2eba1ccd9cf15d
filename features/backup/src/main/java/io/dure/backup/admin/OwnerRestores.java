package io.dure.backup.admin;

import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.metadata.FeatureLevel;
import io.dure.metadata.team.TeamOwner;
import io.dure.metadata.team.TeamsImage;
import io.dure.model.BackupStatus;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest.DescribeRestorePoint;
import io.dure.rpc.BackupAdminRequest.ListRestorePoints;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides what the owner of a team may do with the backup: restore topics of its team from the
 * cluster's own points. The broker reads with its own credentials, so an owner names no location.
 *
 * <p>Each obstacle says why a request is not allowed, and is empty if it is.
 */
record OwnerRestores(BackupServices services) {
  Optional<String> obstacleToList(ListRestorePoints request) {
    return request.url().flatMap(this::obstacleAt);
  }

  Optional<String> obstacleToRead(TeamOwner owner, PointRef point) {
    TeamsImage teams = owner.image().teams();
    return obstacleAt(point.url())
        .or(() ->
            Keys.pointTimeMs(point.name())
                .filter(timeMs -> teams.isOfFormerTeam(owner.team().prefix(), timeMs))
                .map(_ ->
                    "This point is older than team '%s', and has the records of a former team."
                        .formatted(owner.team().name())));
  }

  private Optional<String> obstacleAt(String url) {
    return Optional.of("An owner can restore only from the cluster's own backup.")
        .filter(_ -> !services.ownUrl().equals(Optional.of(url)));
  }

  Optional<String> obstacleToRestore(TeamOwner owner, PointRef point, RestoreOptions options) {
    boolean isConfined =
        !options.hasMetadata()
            && Stream.concat(options.topics().stream(), options.newName().stream())
                .allMatch(owner.team()::ownsTopic);
    return isConfined
        ? FeatureLevel.RELEASE_0_6.rejection(owner.image()).or(() -> obstacleToRead(owner, point))
        : Optional.of(
            "An owner can restore only topics of its team, with --team or --topic, and without --with-metadata.");
  }

  /** Covers canceling a restore and accepting its gaps. */
  Optional<String> obstacleToSteer(TeamOwner owner, UUID restore) {
    boolean isOwn =
        owner
            .image()
            .backup()
            .restore()
            .filter(it -> it.id().equals(restore))
            .filter(it -> obstacleToRestore(owner, it.from(), it.options()).isEmpty())
            .isPresent();
    return Optional.of("This is not a restore of the team's topics.").filter(_ -> !isOwn);
  }

  /** Omits everything but the location, the newest point's time and a restore of the team. */
  BackupStatus visible(TeamOwner owner, BackupStatus status) {
    return new BackupStatus(
        status.controller(),
        status.nowMs(),
        status.requestedMs(),
        status.url(),
        status.intervalMs(),
        status.retentionMs(),
        status.isKnown(),
        status.points(),
        status.oldestMs(),
        status
            .newest()
            .map(it ->
                new BackupStatus.Point(
                    it.name(), it.timeMs(), it.holdMs(), List.of(), it.unavailableTopics())),
        status.attempt(),
        status
            .problem()
            .map(it ->
                new BackupStatus.Problem(
                    "An administrator can see the cause.",
                    it.isPermanent(),
                    it.sinceMs(),
                    it.attemptMs())),
        Optional.empty(),
        status.restore().filter(it -> obstacleToRestore(owner, it.from(), it.options()).isEmpty()),
        List.of(),
        status.health().map(it -> it.visibleFor(owner.team()::ownsTopic)));
  }

  DescribeRestorePoint.Response visible(TeamOwner owner, DescribeRestorePoint.Response point) {
    return new DescribeRestorePoint.Response(
        point.clusterId(),
        point.timeMs(),
        point.topics().stream().filter(it -> owner.team().ownsTopic(it.name())).toList(),
        List.of(),
        point.unavailable().stream().filter(owner.team()::ownsTopic).toList());
  }
}
