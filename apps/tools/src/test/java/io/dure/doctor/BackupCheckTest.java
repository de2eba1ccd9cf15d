package io.dure.doctor;

import static io.dure.doctor.SampleBackup.disabled;
import static io.dure.doctor.SampleBackup.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.model.BackupHealth;
import io.dure.model.BackupStatus.Phase;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupCheckTest {
  private static List<String> findings(SampleBackup backup) {
    List<Finding> found = BackupCheck.of(backup.reported().orElseThrow());
    for (FindingTexts texts : FindingTexts.values()) {
      assertThat(found)
          .allSatisfy(it ->
              assertThat(texts.description(it) + texts.remedy(it)).doesNotContain("{", "\u001b"));
    }
    return found.stream()
        .map(it ->
            it.severity()
                + " "
                + FindingTexts.ENGLISH.description(it)
                + " "
                + FindingTexts.ENGLISH.remedy(it))
        .toList();
  }

  @Test
  void clusterWithoutBackupHasNoFindings() {
    assertThat(findings(disabled())).isEmpty();
  }

  @Test
  void backupWithoutKnownPointIsReported() {
    assertThat(findings(new SampleBackup()))
        .singleElement()
        .asString()
        .startsWith("MEDIUM No restore point");
  }

  @Test
  void pointIsOldAfterThreeIntervals() {
    assertThat(findings(new SampleBackup().withPoint(180_000))).isEmpty();
    assertThat(findings(new SampleBackup().withPoint(181_000)))
        .singleElement()
        .asString()
        .startsWith("MEDIUM The newest restore point is 3m 1s old.");
  }

  @Test
  void failureIsReportedIfItIsPermanentOrPersists() {
    var backup = new SampleBackup().withPoint(0);

    backup.problem = problem(false, 29_000);
    assertThat(findings(backup)).isEmpty();
    backup.problem = problem(false, 30_000);
    assertThat(findings(backup))
        .singleElement()
        .asString()
        .startsWith("MEDIUM The backup is failing. Denied");
    backup.problem = Optional.empty();
    backup.expiryProblem = problem(true, 0);
    assertThat(findings(backup))
        .singleElement()
        .asString()
        .contains("remains in the backup. Denied");
  }

  @Test
  void damageIsCriticalOnlyIfConsumersCannotReadIt() {
    var backup = new SampleBackup().withPoint(0).damaged("logs", true).damaged("orders", false);

    assertThat(findings(backup))
        .satisfiesExactly(
            it ->
                assertThat(it)
                    .startsWith(
                        "HIGH Consumers cannot read the offsets 100 to 199 of logs-2. It is missing")
                    .endsWith("backup accept-damage --topic=logs --partition 2"),
            it ->
                assertThat(it)
                    .startsWith("MEDIUM Restore points lack the offsets 100 to 199 of orders-2."));
  }

  @Test
  void damageBeyondTheFirstRangesIsCounted() {
    var backup = new SampleBackup().withPoint(0);
    for (int i = 0; i < 5; i++) {
      backup.damaged("logs" + i, true);
    }
    backup.damaged("orders", false);

    assertThat(findings(backup))
        .hasSize(6)
        .last()
        .asString()
        .startsWith("MEDIUM The backup has 1 damaged range that is");
    assertThat(findings(backup.damaged("clicks", true)))
        .last()
        .asString()
        .startsWith("HIGH The backup has 2 damaged ranges");
  }

  @Test
  void backupWithoutRecentCheckIsNotHealthy() {
    var backup = new SampleBackup().withPoint(0);

    backup.checkAgeMs = Optional.empty();
    assertThat(findings(backup))
        .singleElement()
        .asString()
        .startsWith("MEDIUM The controller has not yet checked");
    backup.checkAgeMs = Optional.of(7 * 3_600_000L);
    assertThat(findings(backup)).singleElement().asString().contains("MEDIUM", "7h ago");
  }

  @Test
  void checkIsReportedIfItKeepsFailing() {
    var backup = new SampleBackup().withPoint(0);

    backup.checkProblem = problem(false, 29_000);
    assertThat(findings(backup)).isEmpty();
    backup.checkProblem = problem(false, 30_000);
    assertThat(findings(backup)).singleElement().asString().contains("MEDIUM The check", "Denied");
  }

  @Test
  void purgeIsReportedIfItStaysPending() {
    var backup = new SampleBackup().withPoint(0);
    backup.pendingPurges = List.of(TopicId.METADATA);

    backup.purgeAgeMs = 14 * 60_000;
    assertThat(findings(backup)).isEmpty();
    backup.purgeAgeMs = 15 * 60_000;
    assertThat(findings(backup))
        .singleElement()
        .asString()
        .startsWith("MEDIUM The backup still has the records of 1 purged topic after 15m.");
  }

  @Test
  void otherLocationIsOnlyInformation() {
    var backup = new SampleBackup().withPoint(0);
    backup.otherLocations = List.of(new BackupHealth.Location("s3://old/id", 3, 1_000));

    assertThat(findings(backup))
        .singleElement()
        .asString()
        .startsWith("LOW s3://old/id is still needed for 3 partitions.");
  }

  @Test
  void onlyTheNoticeOfOmittedUsersIsAFinding() {
    assertThat(findings(new SampleBackup().withPoint(0, "Mirrors are omitted."))).isEmpty();
    assertThat(findings(new SampleBackup().withPoint(0, "The brokers have no backup.secret.")))
        .singleElement()
        .asString()
        .startsWith("LOW The backup omits the users.");
  }

  @Test
  void restoreIsReportedUntilItEnds() {
    assertThat(findings(disabled().restoring(Phase.RUNNING, problem(false, 0))))
        .singleElement()
        .asString()
        .startsWith("MEDIUM Topics are unavailable");
    assertThat(findings(disabled().restoring(Phase.RUNNING, problem(true, 0))))
        .singleElement()
        .asString()
        .contains("HIGH A restore is failing. Denied", "--cancel");
    assertThat(findings(disabled().restoring(Phase.FINISHED, Optional.empty()))).isEmpty();
    assertThat(findings(disabled().restoring(Phase.CANCELED, Optional.empty()))).isEmpty();
  }

  @Test
  void missingPointsAreReported() {
    SampleBackup sample = new SampleBackup().withPoint(5_000);
    sample.missingPoints = 3;

    assertThat(BackupCheck.of(sample.reported().orElseThrow()))
        .map(Finding::code)
        .containsExactly(Finding.Code.BACKUP_POINTS_MISSING);
  }

  @Test
  void pointThatOmitsAnUnavailableTopicIsReported() {
    var sample = new SampleBackup();
    sample.unavailableTopics = 1;

    assertThat(BackupCheck.of(sample.withPoint(5_000).reported().orElseThrow()))
        .map(Finding::code)
        .containsExactly(Finding.Code.BACKUP_OMITS_TOPICS);
  }
}
