package io.dure.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.GeneratedPage;
import io.dure.base.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the reference of findings and alerts, and requires a procedure for each. */
class FindingsPageTest {
  private static final String INTRODUCTION =
      """
      # Findings and alerts

      `./dev docs` generates this page from the texts of `./dure doctor` and from [alerts.yml](../monitoring/alerts.yml). Each entry has
      the message, its remedy and a link to the procedure. A word in *italics* stands for a value.

      A finding is *critical* if a part of the cluster does not work, a *warning* if the cluster is degraded or at risk, and otherwise
      *info*. The console's Health view shows the same findings. The codes of mirrors are [on their own page](mirror.md#promotion).

      ## Findings
      """;

  private final StringBuilder page = new StringBuilder(INTRODUCTION);

  @Test
  void pageMatchesTheFindingsAndAlerts() throws IOException {
    for (Finding.Code code :
        Stream.of(Finding.Code.values()).sorted(Comparator.comparing(Enum::name)).toList()) {
      Finding finding = Finding.of(code, Finding.Severity.LOW);
      entry(
          code.name(),
          FindingTexts.ENGLISH.description(finding),
          Stream.of(Finding.of(code, Finding.Severity.LOW, "onDisk", "1"), finding)
              .map(FindingTexts.ENGLISH::remedy)
              .distinct()
              .map(it ->
                  it.replaceFirst("^\\{(detail|why|problem)}", "The finding gives the cause."))
              .collect(Collectors.joining("\n\nFor the object store: ")),
          Procedures.of(code));
    }
    page.append("\n## Alerts\n");
    String rules = Files.readString(Repository.file("docs/monitoring/alerts.yml"));
    for (String rule : Stream.of(rules.split("(?=- alert: )")).skip(1).sorted().toList()) {
      entry(
          field(rule, "alert"),
          "%s: %s."
              .formatted(
                  rule.contains("severity: critical") ? "Critical" : "Warning",
                  field(rule, "summary")),
          field(rule, "what_to_do"),
          field(rule, "procedure"));
    }

    GeneratedPage.check("docs/reference/findings.md", page.toString());
  }

  private static String field(String rule, String name) {
    Matcher found = Pattern.compile("(?m) " + name + ": \"?(.*?)\"?$").matcher(rule);
    assertThat(found.find()).as("%s of %s", name, rule).isTrue();
    return found.group(1).replaceAll("\\{\\{ \\$(?:labels\\.)?(\\w+) }}", "{$1}");
  }

  private void entry(String name, String message, String remedy, String procedure) {
    page.append(
        "\n### %s\n\n> %s\n\n%s ([Procedure](%s))\n"
            .formatted(
                name, markdown(message), markdown(remedy), procedure.replace("docs/", "../")));
  }

  private static String markdown(String template) {
    return GeneratedPage.escape(template).replaceAll("\\{(\\w+)}", "*$1*");
  }
}
