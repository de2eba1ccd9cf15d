package io.dure.cli.backup;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.base.PartitionId;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.ProgressLines;
import io.dure.model.BackupHealth;
import io.dure.model.BackupHealth.Damage;
import io.dure.model.BackupStatus;
import io.dure.rpc.BackupAdminRequest.AcceptDamage;
import io.dure.text.JsonWriter.Inline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code dure backup accept-damage}: gives up the damaged offsets that it has shown. */
@Command(
    name = "accept-damage",
    description = "Give up the offsets of lost objects, so that consumers skip them.")
final class AcceptDamageCommand extends BackupClient {
  @Option(names = "--topic", paramLabel = "TOPIC", description = "Only the damage of this topic.")
  Optional<String> topic = Optional.empty();

  @Option(
      names = "--partition",
      paramLabel = "N",
      description = "With --topic, only this partition.")
  Optional<Integer> partition = Optional.empty();

  @Option(names = "--dry-run", description = "Only show what would be given up.")
  boolean dryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  /**
   * @param offsets the number of offsets that were given up
   */
  private record Accepted(@Inline Damage damage, long offsets) {}

  @Override
  public Integer call() throws Exception {
    if (partition.isPresent() && topic.isEmpty()) {
      CommandSpec command = Objects.requireNonNull(cluster.command);
      throw new ParameterException(command.commandLine(), "--partition requires --topic");
    }
    BackupHealth health = health();
    cluster.settings().announceFallback();
    List<Damage> selected = select(health);
    selected.forEach(new HealthLines(cluster.selectionOptions(), this::show)::printRange);
    if (health.unlistedRanges() > 0) {
      show("not included", HealthLines.unlisted(health));
    }
    if (selected.stream().anyMatch(Damage::isUnreadable)) {
      show("warning", "consumers will skip the unreadable offsets, even if their objects return");
    }
    if (dryRun || selected.isEmpty()) {
      cluster
          .format()
          .print(
              object("damage", selected, "accepted", List.of()),
              selected.isEmpty()
                  ? "the backup has no damage in any topic"
                  : "no changes were made");
      return 0;
    }
    if (!yes) {
      Confirmation.require("Give up these offsets?");
    }
    List<Accepted> accepted = acceptAll(selected);
    cluster
        .format()
        .print(
            object("damage", selected, "accepted", accepted),
            "gave up "
                + Plural.count(accepted.stream().mapToLong(Accepted::offsets).sum(), "offset"));
    requireNoneLeft(health());
    return 0;
  }

  private BackupHealth health() throws Exception {
    BackupStatus status = status();
    if (status.url().isEmpty()) {
      throw failure("the cluster has no backup");
    } else if (status.newest().isEmpty() && status.problem().isPresent()) {
      throw failure(
          "damage is unknown, because the backup fails: " + status.problem().get().text());
    }
    return status.health().orElseThrow();
  }

  /** Returns the ranges to give up. It is empty only if the backup is known to have no damage. */
  List<Damage> select(BackupHealth health) {
    List<Damage> selected = health.damage().stream().filter(this::isSelected).toList();
    if (selected.isEmpty() && health.damagedRanges() > 0) {
      throw failure(
          "none of the damage that %s backup status lists is selected; the backup has %s"
              .formatted(DURE, Plural.count(health.damagedRanges(), "damaged range")));
    } else if (selected.isEmpty() && health.checkedMs().isEmpty()) {
      throw failure(
          "damage is unknown, because the controller has not completed a check yet; wait for it, or run %s backup verify"
              .formatted(DURE));
    } else if (selected.isEmpty() && health.checkProblem().isPresent()) {
      throw failure(
          "damage is unknown, because the check fails: " + health.checkProblem().get().text());
    }
    return selected;
  }

  private boolean isSelected(Damage damage) {
    return topic.map(it -> it.equals(damage.topic())).orElse(true)
        && partition.map(it -> it == damage.partition()).orElse(true);
  }

  private List<Accepted> acceptAll(List<Damage> selected) throws Exception {
    List<Accepted> accepted = new ArrayList<>();
    try (var progress = new ProgressLines(messages(), "some damage may not be accepted")) {
      for (Damage damage : selected) {
        var id = new PartitionId(damage.topicId(), damage.partition());
        var request = new AcceptDamage(id, damage.from(), damage.end());
        long offsets = await(progress, () -> Optional.of(send(request))).offsets();
        accepted.add(new Accepted(damage, offsets));
        show(offsets > 0 ? "accepted" : "already repaired or accepted", HealthLines.range(damage));
      }
    }
    return accepted;
  }

  /** Damage that was not shown has not been confirmed, so it is left for another run. */
  void requireNoneLeft(BackupHealth health) {
    if (health.damage().stream().anyMatch(this::isSelected)
        || (topic.isEmpty() && health.damagedRanges() > 0)) {
      throw failure(
          "the backup still has %s; see %s backup status, and repeat the command"
              .formatted(Plural.count(health.damagedRanges(), "damaged range"), DURE));
    }
  }
}
