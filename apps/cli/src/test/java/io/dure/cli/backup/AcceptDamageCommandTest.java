package io.dure.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.doctor.SampleBackup;
import io.dure.model.BackupHealth;
import io.dure.model.BackupHealth.Damage;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AcceptDamageCommandTest {
  private final AcceptDamageCommand command = new AcceptDamageCommand();
  private final SampleBackup backup = new SampleBackup().withPoint(0);

  private BackupHealth health() {
    return backup.reported().orElseThrow().health().orElseThrow();
  }

  @Test
  void topicAndPartitionLimitTheSelection() {
    backup.damaged("logs", true).damaged("orders", false);

    assertThat(command.select(health())).map(Damage::topic).containsExactly("logs", "orders");
    command.topic = Optional.of("orders");
    command.partition = Optional.of(2);
    assertThat(command.select(health())).map(Damage::topic).containsExactly("orders");
    command.partition = Optional.of(1);
    assertThatThrownBy(() -> command.select(health())).hasMessageContaining("2 damaged ranges");
  }

  @Test
  void absenceOfDamageIsReportedOnlyAfterACheck() {
    assertThat(command.select(health())).isEmpty();

    backup.checkAgeMs = Optional.empty();
    assertThatThrownBy(() -> command.select(health())).hasMessageContaining("damage is unknown");
  }

  @Test
  void commandFailsIfDamageRemainsWithinItsSelection() {
    backup.damaged("logs", true);
    BackupHealth hidden = health().visibleFor(_ -> false);

    assertThatThrownBy(() -> command.requireNoneLeft(hidden)).hasMessageContaining("still has 1");
    command.topic = Optional.of("logs");
    assertThatThrownBy(() -> command.requireNoneLeft(health())).hasMessageContaining("still has 1");
    command.topic = Optional.of("orders");
    command.requireNoneLeft(health());
  }
}
