package io.dure.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.QueueProblem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QueueCheckTest {
  @Test
  void eachGroupHasOneFindingOfEachKind() {
    var first = new QueueProblem("a\nb", "jobs-0", Optional.of("Create the topic."), 2);
    var second = new QueueProblem("a\nb", "jobs-1", Optional.of("Create the topic."), 3);
    var observations =
        new Observations(
            List.of(),
            List.of(),
            Optional.empty(),
            Map.of(),
            Map.of(),
            false,
            List.of(first, second, first),
            List.of(),
            Observations.Racks.NONE,
            Observations.Nodes.NONE);

    List<Finding> findings = Checkup.of(observations);

    assertThat(findings)
        .map(FindingTexts.ENGLISH::description)
        .containsExactly(
            "Share group a\\nb has a problem on partition jobs-0.",
            "5 records were deleted before share group a\\nb completed them.");
    assertThat(FindingTexts.ENGLISH.remedy(findings.getFirst())).isEqualTo("Create the topic.");
    assertThat(FindingTexts.ENGLISH.remedy(findings.getLast()))
        .contains("set or raise share.retention.bytes");
  }
}
