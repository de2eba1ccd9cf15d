package io.dure.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.rpc.AdminRequest.RunCheckup;
import io.dure.rpc.RequestCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CheckupResponsesTest {
  private static final Finding OFFLINE =
      Finding.of(Code.BROKER_AWAY, Severity.MEDIUM, "broker", "2", "address", "b:9092");

  private static List<Finding> transmit(List<Finding> findings) {
    var request = new RunCheckup();
    var bytes = RequestCodec.encodeResponse(request, CheckupResponses.of(findings, 3, 6));
    return CheckupResponses.findings(RequestCodec.decodeResponse(request, bytes));
  }

  @Test
  void frequentCodeIsLimitedAndDoesNotDisplaceOthers() {
    List<Finding> findings = new ArrayList<>();
    for (int i = 0; i < CheckupResponses.MAX_PER_CODE + 500; i++) {
      findings.add(Finding.of(Code.GROUP_STUCK, Severity.MEDIUM, "group", "g" + i));
    }
    findings.add(OFFLINE);

    assertThat(transmit(findings))
        .hasSize(CheckupResponses.MAX_PER_CODE + 2)
        .startsWith(findings.getFirst())
        .endsWith(OFFLINE, Finding.of(Code.FINDINGS_OMITTED, Severity.LOW, "count", "500"));
  }

  @Test
  void longFactIsTruncatedBetweenCharacters() {
    var stuck = Finding.of(Code.GROUP_STUCK, Severity.MEDIUM, "group", "a" + "😀".repeat(8_000));

    assertThat(transmit(List.of(stuck)).getFirst().facts())
        .containsEntry("group", "a" + "😀".repeat(CheckupResponses.MAX_FACT_CHARS - 1) + "…");
  }

  @Test
  void findingOfALaterReleaseIsStillReported() {
    var response =
        new RunCheckup.Response(
            List.of(
                new RunCheckup.Finding("FAN_STOPPED", "MEDIUM", Map.of()),
                new RunCheckup.Finding("BROKER_AWAY", "FATAL", OFFLINE.facts())),
            3,
            6);

    assertThat(CheckupResponses.findings(response))
        .containsExactly(
            Finding.of(Code.FINDING_UNKNOWN, Severity.MEDIUM, "code", "FAN_STOPPED"),
            new Finding(Code.BROKER_AWAY, Severity.HIGH, OFFLINE.facts()));
  }
}
