package io.dure.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dure.sim.Simulation.Stats;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code ./dev sim} with fake simulations, which advance a fake clock. */
class SimRunnerTest {
  private final List<String> runs = new ArrayList<>();
  private final Properties properties = new Properties();
  private final Random random = new Random(1);
  private Duration runLimit = Duration.ofHours(1);
  private long nowNs;

  @Test
  void timeIsDividedByWeightFromTheStart() throws Exception {
    List<String> output =
        run(
            "--minutes 1.5 --from 0",
            Level.of("heavy", 4, passing("a", 2)),
            Level.of("light", 2, passing("b", 1), passing("c", 5)));

    assertThat(runs).startsWith("a 0", "b 0", "c 0").contains("a 29", "b 14", "c 2").hasSize(48);
    assertThat(output).anyMatch(line -> line.matches(" +0:30 +16 seeds, 0 failed"));
  }

  @Test
  void everySimulationRunsOnceEvenIfTimeIsUp() throws Exception {
    run("--minutes .1 --from 7", Level.of("x", 1, passing("a", 60), passing("b", 60)));

    assertThat(runs).containsExactly("a 7", "b 7");
  }

  @Test
  void eachTimedCommandStartsAtAnotherSeed() throws Exception {
    run("--minutes 1", Level.of("x", 1, passing("a", 60)));
    run("--minutes 1", Level.of("x", 1, passing("a", 60)));

    assertThat(runs).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void failuresArePrintedWithTheirCommandsAndLaterSeedsRun() throws Exception {
    properties.putAll(Map.of("dure.commit", "abc", "sim.stalls", "true"));
    LongConsumer body =
        seed -> {
          Violation.require(seed != 0, "rule", () -> "detail");
          if (seed == 1) {
            throw new StackOverflowError();
          }
        };

    assertThat(run("--seeds 3", Level.of("x", 1, fake("a", 1, body))))
        .containsSubsequence(
            "a: seed 0: VIOLATION: rule: detail",
            "repeat at commit abc with: JAVA_TOOL_OPTIONS='-Dsim.stalls=true' ./dev sim --only a --seed 0",
            "  step of 0",
            "a: seed 1: VIOLATION: java.lang.StackOverflowError",
            "3 seeds, 2 failed at commit abc");
  }

  @Test
  void failureThatDoesNotRepeatIsReportedAsSuch() throws Exception {
    Simulation once = fake("a", 1, _ -> Violation.require(runs.size() > 1, "rule", () -> ""));

    assertThat(run("--seeds 1", Level.of("x", 1, once)))
        .anyMatch(line -> line.contains("not deterministic"))
        .contains("  a: a seed that passed");
  }

  @Test
  @Tag("slow")
  void runThatCannotBeStoppedFailsAndOtherSimulationsContinue() throws Exception {
    runLimit = Duration.ofSeconds(2);
    var end = new Semaphore(0);
    Simulation stuck = fake("a", 1, _ -> end.acquireUninterruptibly());

    List<String> output = run("--seeds 2", Level.of("x", 1, stuck, passing("b", 1)));
    end.release();

    assertThat(runs).containsExactly("a 0", "b 0", "b 1");
    assertThat(output).anyMatch(line -> line.endsWith("the run did not end within 2 s"));
  }

  @Test
  void interruptStopsRunAtItsNextStep() throws Exception {
    LongConsumer body =
        _ -> {
          Thread.currentThread().interrupt();
          new SimScheduler().step();
        };

    assertThat(run("--seeds 1", Level.of("x", 1, fake("a", 1, body))))
        .anyMatch(line -> line.endsWith("the simulation was interrupted"));
  }

  @Test
  void reportNamesOnlyCountersThatStayZeroInAllSeeds() throws Exception {
    assertThat(run("--seeds 3", Level.of("x", 1, passing("a", 1))))
        .containsSequence("Never occurred:", "  a: floods", "");
  }

  @Test
  void replayPrintsTraceOfSelectedSimulation() throws Exception {
    assertThat(run("--only b --seed 5", Level.of("x", 1, passing("a", 1), passing("b", 1))))
        .contains("step of 5");
    assertThat(runs).containsExactly("b 5");
  }

  @ParameterizedTest
  @CsvSource({
    "--hours 1, unknown option --hours",
    "--minutes, --minutes requires a value",
    "--level --seeds 1, --level requires a value",
    "--minutes 0, --minutes requires a positive number",
    "--minutes NaN, --minutes requires a positive number",
    "--seeds 0, --seeds requires an integer from 1",
    "--seed 99999999999999999999, --seed requires an integer",
    "--seeds 1 --seeds 2, --seeds is given twice",
    "--minutes 1 --seeds 2, --minutes cannot be combined with --seeds",
    "--seed 1 --from 2, --seed cannot be combined with --from",
    "--level y, no level y in [x (a)]",
    "--level x --only b, no simulation b"
  })
  void invalidOptionsAreRejected(String args, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> run(args, Level.of("x", 1, passing("a", 1))))
        .withMessageStartingWith(message);
  }

  @Test
  void everyPatchNamesDeclaredSimulation() throws Exception {
    for (var patch : PatchSelection.all()) {
      assertThat(Level.simulationsOf(SabotageMain.simulationOf(patch)))
          .as("%s", patch)
          .isNotEmpty();
    }
  }

  private Simulation passing(String name, long seconds) {
    return fake(name, seconds, _ -> {});
  }

  private Simulation fake(String name, long seconds, LongConsumer body) {
    return Simulation.of(
        name,
        (seed, sink) -> {
          runs.add(name + " " + seed);
          nowNs += Duration.ofSeconds(seconds).toNanos();
          sink.line("step of " + seed);
          body.accept(seed);
          return new Stats(1, 0, 0, 0, 0, new TreeMap<>(Map.of("fires", seed % 2, "floods", 0L)));
        });
  }

  private List<String> run(String args, Level... levels) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var report = new SimReport(new PrintStream(bytes, true, UTF_8), properties);
    SimOptions options = SimOptions.parse(List.of(args.split(" ", -1)), List.of(levels), random);
    new SimRunner(options, report, () -> nowNs, runLimit).run();
    report.printResults();
    return bytes.toString(UTF_8).lines().toList();
  }
}
