package io.dure.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.doctor.SampleBackup;
import io.dure.model.BackupHealth;
import io.dure.model.BackupStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HealthLinesTest {
  private final SampleBackup backup = new SampleBackup().withPoint(5_000);

  private static List<String> lines(BackupStatus status) {
    List<String> lines = new ArrayList<>();
    new HealthLines("", (label, text) -> lines.add(label + ": " + text)).print(status);
    return lines;
  }

  private List<String> lines() {
    return lines(backup.reported().orElseThrow());
  }

  @Test
  void healthyBackupNeedsNoOtherLocation() {
    assertThat(lines())
        .containsExactly(
            "objects checked: 5s ago", "damage: none found", "other locations: none is needed");
  }

  @Test
  void damageIsUnknownWithoutACheck() {
    backup.checkAgeMs = Optional.empty();
    backup.checkProblem = SampleBackup.problem(true, 0);
    assertThat(lines())
        .contains("damage: unknown", "other locations: unknown")
        .anyMatch(it -> it.startsWith("check failing: Denied"));
  }

  @Test
  void damageIsShownWithItsEffectCauseAndRemedy() {
    backup.damaged("logs", true).damaged("orders", false).damaged("salaries", true);

    assertThat(
            String.join(
                "\n",
                lines(backup.reported().orElseThrow().visibleFor(it -> !it.equals("salaries")))))
        .containsSubsequence(
            "damage: logs-2, offsets 100 to 199: consumers cannot read them",
            "cause: It is missing",
            "accept-damage --topic=logs --partition 2",
            "damage: orders-2, offsets 100 to 199: restore points lack them; consumers are not",
            "damage: 1 unlisted range (1 unreadable)")
        .doesNotContain("salaries");
  }

  @Test
  void otherLocationsAndPendingPurgesAreListed() {
    backup.otherLocations = List.of(new BackupHealth.Location("s3://old/id", 3, 500));
    backup.pendingPurges = List.of(TopicId.METADATA);

    assertThat(lines())
        .contains(
            "other location: s3://old/id is still needed for 3 partitions; 500 B left to copy")
        .doesNotContain("other locations: none is needed")
        .last()
        .asString()
        .contains("pending purges", TopicId.METADATA.toString());
  }

  @Test
  void missingPointsAreShownWithTheirRemedy() {
    backup.missingPoints = 3;

    assertThat(lines())
        .anyMatch(it -> it.startsWith("missing points: 3") && it.endsWith("--take-over"));
  }
}
