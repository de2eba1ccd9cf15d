package io.dure.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.operation.Operation;
import io.dure.log.PartitionLog;
import io.dure.sim.SimScheduler;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each {@link Scenario} with one log and with ten times as much, and compares the costs. */
@Tag("slow")
class CostTest {
  /** The server's console handles these, with other requests or from the audit file. */
  private static final Set<String> OF_THE_CONSOLE = Set.of("DescribeLagHistory", "ReadAuditLog");

  private static final Set<String> SAMPLE =
      Set.of(
          "reads TRANSACTIONS",
          "retention WITHOUT_TIMESTAMPS",
          "compaction TRANSACTIONS",
          "restarts TRANSACTIONS",
          "failover PLAIN");

  static Stream<Scenario> sample() {
    return Scenario.all().stream().filter(it -> SAMPLE.contains(it.toString()));
  }

  static Stream<Scenario> others() {
    return Scenario.all().stream().filter(it -> !SAMPLE.contains(it.toString()));
  }

  @ParameterizedTest
  @MethodSource("sample")
  void costsDoNotGrow(Scenario scenario) {
    assertThat(scenario.excess(Size.MANY_SEGMENTS, Size.MANY_SEGMENTS.withMoreSegments()))
        .as("with more segments")
        .isEmpty();
    assertThat(scenario.excess(Size.LARGE_SEGMENTS, Size.LARGE_SEGMENTS.withLargerSegments()))
        .as("with larger segments")
        .isEmpty();
  }

  @Tag("soak")
  @ParameterizedTest
  @MethodSource("others")
  void otherCostsDoNotGrow(Scenario scenario) {
    costsDoNotGrow(scenario);
  }

  @Test
  void everyOperationIsMeasured() {
    Set<String> measured = new HashSet<>(OF_THE_CONSOLE);
    Scenario.all().stream()
        .filter(it -> it.content() == Content.TRANSACTIONS && it.nodes() == 1)
        .forEach(it -> measured.addAll(it.run(Size.MANY_SEGMENTS).names()));
    var empty = new SizedCluster(Size.MANY_SEGMENTS, 1, new SimScheduler(), 1, new Steps());

    assertThat(empty.brokers.any().orElseThrow().handlers().operations().rows())
        .map(Operation::name)
        .isNotEmpty()
        .filteredOn(it -> !measured.contains(it))
        .as("operations that no scenario sends")
        .isEmpty();
  }

  @Test
  void taskThatReadsEverySegmentInOneTurnIsReported() {
    var scenario =
        new Scenario(
            "scan",
            1,
            Content.PLAIN,
            site -> {
              PartitionLog log = site.log();
              site.measure(
                  "scan",
                  () -> site.cluster.sim(SizedCluster.FIRST).loop().execute(() -> readAll(log)),
                  Allowance.EACH_RECORD);
            });

    assertThat(scenario.excess(Size.MANY_SEGMENTS, Size.MANY_SEGMENTS.withMoreSegments()))
        .allMatch(it -> it.contains("in one turn"))
        .anyMatch(it -> it.contains("OPERATIONS"))
        .anyMatch(it -> it.contains("UNCACHED_READS"));
  }

  private static void readAll(PartitionLog log) {
    long offset = 0;
    while (offset < log.endOffset()) {
      offset = log.read(offset, 1 << 20, log.endOffset()).end();
    }
  }
}
