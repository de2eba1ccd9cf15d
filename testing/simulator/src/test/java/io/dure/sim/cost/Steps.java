package io.dure.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.SimDisk;
import io.dure.sim.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Assigns the costs of the disks of one run to its current step. */
final class Steps {
  private final List<Step> all = new ArrayList<>();
  private Optional<Step> current = Optional.empty();

  /** Counts the costs of a new process. */
  void observe(SimNode process, SimDisk disk) {
    disk.setMeter((cost, file, amount) ->
        current.ifPresent(it -> it.count(cost, file, amount, process.isInTurn())));
    process.afterEachTurn(() -> current.ifPresent(Step::onTurnEnded));
  }

  void measure(Step step, Runnable task) {
    all.add(step);
    current = Optional.of(step);
    task.run();
    current = Optional.empty();
  }

  List<String> names() {
    return all.stream().map(it -> it.name).toList();
  }

  /** See {@link Step#excessOver}. */
  List<String> excessOver(Steps small, Size size, boolean comparesTotals) {
    assertThat(names()).isNotEmpty().isEqualTo(small.names());
    return IntStream.range(0, all.size())
        .mapToObj(i -> all.get(i).excessOver(small.all.get(i), size, comparesTotals))
        .flatMap(List::stream)
        .toList();
  }
}
