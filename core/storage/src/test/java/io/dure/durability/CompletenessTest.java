package io.dure.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import io.dure.durability.Evidence.Unflushed;
import io.dure.replication.ReplicaState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Compares the decision table with the one in the design page, for every combination of evidence.
 */
class CompletenessTest {
  private static final Path PAGE = Repository.file("docs/design/durability.md");
  private static final ReplicaState JOINED = new ReplicaState(3, 2);

  /** A combination of evidence and its table cells in the design page. */
  private record Case(Evidence evidence, List<String> cells) {}

  private static List<Case> cases() {
    var cases = new ArrayList<Case>();
    List<ReplicaState> states = List.of(JOINED, JOINED.withLostTail(), JOINED.incomplete());
    List<String> stateCells = List.of("complete", "tail lost", "incomplete");
    List<String> markCells = List.of("none", "replayed", "journal damaged", "memory");
    for (int bits = 0; bits < 8; bits++) {
      boolean damaged = (bits & 1) != 0;
      boolean tooShort = (bits & 2) != 0;
      boolean clean = (bits & 4) != 0;
      for (ReplicaState state : states) {
        for (Unflushed unflushed : Unflushed.values()) {
          Optional<String> damage = damaged ? Optional.of("damage") : Optional.empty();
          cases.add(
              new Case(
                  new Evidence(state, 10, clean, damage, unflushed, tooShort ? 9 : 10),
                  List.of(
                      damaged ? "damaged" : "sound",
                      tooShort ? "no" : "yes",
                      stateCells.get(states.indexOf(state)),
                      markCells.get(List.of(Unflushed.values()).indexOf(unflushed)),
                      clean ? "clean" : "unclean")));
        }
      }
    }
    return cases;
  }

  /** Returns the cells of each row: the name, five conditions and the verdict. */
  private static List<List<String>> rows() throws IOException {
    return Files.readAllLines(PAGE).stream()
        .filter(line -> line.matches("\\| `[A-Z_]+` \\|.*\\| `[A-Z_]+` \\|"))
        .map(line -> Arrays.stream(line.replace("`", "").split("\\|")).skip(1))
        .map(cells -> cells.map(String::strip).toList())
        .toList();
  }

  private static boolean matches(List<String> row, Case each) {
    for (int i = 0; i < each.cells().size(); i++) {
      String cell = row.get(i + 1);
      if (!cell.equals("any") && !List.of(cell.split(", ")).contains(each.cells().get(i))) {
        return false;
      }
    }
    return true;
  }

  @Test
  void exactlyOneRowOfDesignPageMatchesAndAgreesWithCode() throws IOException {
    List<List<String>> rows = rows();
    assertThat(rows).hasSameSizeAs(Completeness.values());
    for (Case each : cases()) {
      Completeness decided = Completeness.of(each.evidence());
      assertThat(rows.stream().filter(row -> matches(row, each)))
          .as("%s", each.cells())
          .map(row -> row.getFirst() + " " + row.getLast())
          .containsExactly(decided + " " + decided.verdict());
    }
  }

  @Test
  void replicaIsExcludedExactlyWhenLossIsReported() {
    for (Case each : cases()) {
      Evidence evidence = each.evidence();
      ReplicaState state = Completeness.of(evidence).verdict().applyTo(evidence.state());
      assertThat(state.isIncomplete())
          .as("%s", each.cells())
          .isEqualTo(Completeness.loss(evidence).isPresent());
    }
  }
}
