package io.dure.acceptance;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.util.List;

/** Formats results as text or JSON. */
final class Report {
  private Report() {}

  static String line(ScenarioResult verdict) {
    return "%s: %s, %d checks in %.0f s: %s"
        .formatted(
            verdict.look(), outcome(verdict), verdict.claims(), verdict.seconds(), verdict.told());
  }

  private static String outcome(ScenarioResult verdict) {
    return verdict.held() ? "passed" : "FAILED";
  }

  static String table(List<ScenarioResult> verdicts) {
    var table =
        new StringBuilder(
            "| scenario | result | checks | failed | seconds | summary"
                + " |\n|---|---|---|---|---|---|\n");
    for (ScenarioResult v : verdicts) {
      table.append(
          "| %s | %s | %d | %d | %.0f | %s |%n"
              .formatted(v.look(), outcome(v), v.claims(), v.broken(), v.seconds(), v.told()));
    }
    return table.toString();
  }

  static String json(List<ScenarioResult> verdicts) throws IOException {
    return new ObjectMapper()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .writeValueAsString(verdicts)
        + "\n";
  }
}
