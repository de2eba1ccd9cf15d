package io.dure.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.terminal.TerminalOutput;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GuaranteeResultsTest {
  private static final Observation FAILOVER =
      new Observation(true, "240 ms pause", "longest gap 240 ms; 0 producer errors");

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  private GuaranteeResults results(boolean verbose) {
    return new GuaranteeResults(new DemoOutput(TerminalOutput.to(printed), verbose));
  }

  private List<String> lines() {
    return printed.toString(UTF_8).lines().map(line -> line.strip().replaceAll(" +", " ")).toList();
  }

  @Test
  void guaranteeThatHeldHasOneLineWithoutItsLimit() {
    GuaranteeResults results = results(false);

    results.check(9, "producers continue", FAILOVER.within(240, 10_000));
    results.printViolations();

    assertThat(lines()).containsExactly("✓ producers continue 240 ms pause");
    assertThat(results.allHeld()).isTrue();
  }

  @Test
  void verboseOutputAddsTheDetails() {
    results(true).check(9, "producers continue", FAILOVER);

    assertThat(lines()).containsExactly("✓ producers continue 240 ms pause", FAILOVER.details());
  }

  @Test
  void exceededLimitIsShownAndViolatesTheGuarantee() {
    GuaranteeResults results = results(false);

    results.check(9, "producers continue", FAILOVER.within(12_300, 10_000));

    String details = FAILOVER.details() + "; 12.3 s exceeds the limit of 10.0 s";
    assertThat(lines()).containsExactly("✗ producers continue", details);
    assertThat(results.allHeld()).isFalse();
    assertThat(results.asList())
        .containsExactly(
            Map.of(
                "number",
                9,
                "promised",
                "producers continue",
                "seen",
                details,
                "outcome",
                "BROKEN"));
  }

  @Test
  void longDetailsAreWrappedAtSpaces() {
    String words = "lost ".repeat(60).strip();
    String path = "/" + "x".repeat(120);

    results(false).check(3, "records survive", new Observation(false, "", path + " " + words));

    List<String> lines = printed.toString(UTF_8).lines().toList();
    assertThat(lines.get(1).strip()).isEqualTo(path);
    assertThat(lines.subList(2, lines.size())).allMatch(line -> line.length() <= 100);
    assertThat(String.join(" ", lines())).endsWith(path + " " + words);
  }
}
