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

      `./dev docs` generates this page from the texts of `./dure doctor` and from [alerts.yml](../monitoring/alerts.yml). Each finding has
      its message, its remedy and a link to the procedure. Many also give the cause when they appear. A word in *italics* stands for a value.

      A finding is *critical* if a part of the cluster does not work, a *warning* if the cluster is degraded or at risk, and otherwise
      *info*. The console's Health view shows the same findings. The codes of mirrors are [on their own page](mirror.md#promotion).

      ## Findings
      """;

  private static final String ALERTS =
      """

      ## Alerts

      Each name links to the procedure. A firing alert also has the first steps, in its annotation `what_to_do`.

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
              .map(it -> it.replaceFirst("^\\{(detail|why|problem)} *", ""))
              .collect(Collectors.joining("\n\nFor the object store: ")),
          Procedures.of(code));
    }
    page.append(ALERTS);
    String rules = Files.readString(Repository.file("docs/monitoring/alerts.yml"));
    for (String rule : Stream.of(rules.split("(?=- alert: )")).skip(1).sorted().toList()) {
      assertThat(field(rule, "what_to_do")).isNotBlank();
      page.append(
          "* [%s](%s) (%s): %s.\n"
              .formatted(
                  field(rule, "alert"),
                  link(field(rule, "procedure")),
                  rule.contains("severity: critical") ? "critical" : "warning",
                  markdown(field(rule, "summary"))));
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
        "\n### %s\n\n> %s\n\n%s([Procedure](%s))\n"
            .formatted(
                name,
                markdown(message),
                remedy.isEmpty() ? "" : markdown(remedy) + " ",
                link(procedure)));
  }

  private static String link(String procedure) {
    return procedure.replace("docs/", "../");
  }

  private static String markdown(String template) {
    return GeneratedPage.escape(template).replaceAll("\\{(\\w+)}", "*$1*");
  }
}
