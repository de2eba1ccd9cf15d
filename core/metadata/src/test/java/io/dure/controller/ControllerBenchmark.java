package io.dure.controller;

import io.dure.controller.LargeClusterScenarios.Costs;
import io.dure.controller.api.ControllerSettings;
import java.util.Map;

/**
 * {@code ./dev bench controller [PARTITIONS_PER_TOPIC]}: prints the longest step of the controller
 * with 200,000 partitions on 100 brokers, in racks of 34, 33 and 33.
 */
public final class ControllerBenchmark {
  private static final int BROKERS = 100;

  private ControllerBenchmark() {}

  public static void main(String[] args) {
    if (args.length > 1 || (args.length == 1 && !args[0].matches("[1-9][0-9]{0,3}|10000"))) {
      System.err.println("usage: ./dev bench controller [PARTITIONS_PER_TOPIC (1 to 10000)]");
      System.exit(2);
    }
    int perTopic = args.length == 0 ? 1_000 : Integer.parseInt(args[0]);
    Map<String, Costs> cold = run(perTopic);
    Map<String, Costs> warm = run(perTopic);
    System.out.println(
        "| Scenario | Longest step, first run | Second run | All steps, second run |");
    System.out.println("|---|---|---|---|");
    warm.forEach((scenario, costs) ->
        System.out.printf(
            "| %s | %.0f ms | %.0f ms | %.1f s |%n",
            scenario,
            cold.get(scenario).longestNs() / 1e6,
            costs.longestNs() / 1e6,
            costs.totalNs() / 1e9));
  }

  private static Map<String, Costs> run(int perTopic) {
    ControllerSettings settings = ControllerSettings.DEFAULTS;
    return LargeClusterScenarios.run(
        settings, BROKERS, settings.maxPartitions(), perTopic, settings.maxPartitionsPerRequest());
  }
}
