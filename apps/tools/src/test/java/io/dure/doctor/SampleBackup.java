package io.dure.doctor;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.model.BackupHealth;
import io.dure.model.BackupStatus;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Builds the status of a backup with an interval of a minute, which initially has no point. */
public final class SampleBackup {
  private static final long NOW_MS = 1_000_000;

  public Optional<BackupStatus.Problem> problem = Optional.empty();
  public Optional<BackupStatus.Problem> expiryProblem = Optional.empty();
  public Optional<BackupStatus.Problem> checkProblem = Optional.empty();
  public Optional<Long> checkAgeMs = Optional.empty();
  public List<BackupHealth.Location> otherLocations = List.of();
  public List<TopicId> pendingPurges = List.of();
  public long purgeAgeMs;
  public int missingPoints;
  public int unavailableTopics;
  private final List<BackupHealth.Damage> damage = new ArrayList<>();
  private Optional<String> url = Optional.of("s3://bucket/id");
  private Optional<BackupStatus.Point> newest = Optional.empty();
  private Optional<BackupStatus.Restore> restore = Optional.empty();

  public static SampleBackup disabled() {
    var sample = new SampleBackup();
    sample.url = Optional.empty();
    return sample;
  }

  public static Optional<BackupStatus.Problem> problem(boolean isPermanent, long forMs) {
    return Optional.of(
        new BackupStatus.Problem("Denied\u001b.", isPermanent, NOW_MS - forMs, NOW_MS));
  }

  /** Adds a point, and a check of the objects that is as old. */
  public SampleBackup withPoint(long ageMs, String... notices) {
    newest =
        Optional.of(
            new BackupStatus.Point(
                "point", NOW_MS - ageMs, 20, List.of(notices), unavailableTopics));
    checkAgeMs = Optional.of(ageMs);
    return this;
  }

  /** Adds damage to the offsets 100 to 199 of partition 2. */
  public SampleBackup damaged(String topic, boolean isUnreadable) {
    var id = new TopicId(new UUID(2, 2));
    damage.add(
        new BackupHealth.Damage(id, topic, 2, 100, 200, isUnreadable, "It is missing\u001b."));
    return this;
  }

  private BackupHealth health() {
    return new BackupHealth(
        checkAgeMs.map(ms -> NOW_MS - ms),
        checkProblem,
        damage.size(),
        (int) damage.stream().filter(BackupHealth.Damage::isUnreadable).count(),
        List.copyOf(damage),
        otherLocations,
        pendingPurges,
        pendingPurges.stream().findAny().map(_ -> NOW_MS - purgeAgeMs),
        missingPoints);
  }

  public SampleBackup restoring(BackupStatus.Phase phase, Optional<BackupStatus.Problem> failure) {
    var progress = new BackupStatus.Progress(1, 2, 0, 100, 40, false);
    restore =
        Optional.of(
            new BackupStatus.Restore(
                new UUID(1, 1),
                new PointRef("s3://bucket/other", "point"),
                RestoreOptions.CLUSTER,
                phase,
                List.of(),
                Optional.of(progress).filter(_ -> phase == BackupStatus.Phase.RUNNING),
                failure,
                List.of(),
                List.of()));
    return this;
  }

  public Optional<BackupStatus> reported() {
    return Optional.of(
        new BackupStatus(
            NodeId.of(1),
            NOW_MS,
            0,
            url,
            60_000,
            600_000,
            newest.isPresent(),
            newest.isPresent() ? 1 : 0,
            newest.map(BackupStatus.Point::timeMs),
            newest,
            Optional.empty(),
            problem,
            expiryProblem,
            restore,
            List.of(),
            url.map(_ -> health())));
  }
}
