package io.dure.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.BalanceOutlook;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BalanceCheckTest {
  @ParameterizedTest
  @EnumSource(BalanceOutlook.Kind.class)
  void everyProblemHasTextsThatOmitHiddenTopics(BalanceOutlook.Kind kind) {
    Finding finding =
        BalanceCheck.finding(
            BalanceOutlook.Problem.of(kind, List.of(1), List.of("top-secret-0", "open-1")),
            "open"::equals);

    assertThat(finding.code().name()).isEqualTo(kind.name());
    assertThat(finding.facts()).containsEntry("partitions", "open-1, …");
    assertThat(FindingTexts.values()).noneMatch(it -> it.description(finding).contains("{"));
  }

  @Test
  void missingOutlookIsNotHealthy() {
    assertThat(BalanceCheck.of(Optional.empty(), _ -> true))
        .map(Finding::code)
        .containsExactly(Finding.Code.BALANCE_UNKNOWN);
  }
}
