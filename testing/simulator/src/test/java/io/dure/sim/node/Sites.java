package io.dure.sim.node;

import io.dure.sim.SimLinks;
import io.dure.sim.SimRng;
import java.util.ArrayList;
import java.util.List;

/**
 * The racks of a run. In a third of the runs the nodes have racks, often of unequal size. In two
 * thirds of those, each pair of racks has a link with its own delay and bandwidth.
 */
final class Sites {
  private static final List<String> RACKS = List.of("a", "b", "c");
  private static final List<Integer> ROUND_TRIPS_MS = List.of(2, 10, 30);
  private static final List<Integer> BYTES_PER_SECOND = List.of(500_000, 100_000_000);

  private final SimLinks links = new SimLinks();
  private final List<String> description = new ArrayList<>();

  Sites(SimRng rng, int nodeCount) {
    if (rng.below(3) > 0) {
      return;
    }
    boolean isEven = rng.below(2) == 0;
    List<String> byNode = new ArrayList<>();
    for (int i = 0; i < nodeCount; i++) {
      byNode.add(isEven ? RACKS.get(i % RACKS.size()) : rng.pick(RACKS));
    }
    links.withRacks(byNode);
    description.add("racks " + byNode);
    if (rng.below(3) > 0) {
      for (int i = 0; i < RACKS.size(); i++) {
        link(RACKS.get(i), RACKS.get((i + 1) % RACKS.size()), rng);
      }
    }
  }

  private void link(String one, String other, SimRng rng) {
    int roundTripMs = rng.pick(ROUND_TRIPS_MS);
    int bytesPerSecond = rng.pick(BYTES_PER_SECOND);
    links.withLink(one, other, roundTripMs, bytesPerSecond);
    description.add("%s-%s %d ms %d B/s".formatted(one, other, roundTripMs, bytesPerSecond));
  }

  SimLinks links() {
    return links;
  }

  @Override
  public String toString() {
    return description.isEmpty() ? "no racks" : String.join(", ", description);
  }
}
