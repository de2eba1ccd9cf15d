package io.dure.bench;

import java.util.List;

/**
 * A measurement. {@code before} and {@code last} run once for each system, and {@code after} after
 * every turn.
 */
record Row(String what, String name, Step before, Load load, Step after, Step last) {
  interface Step {
    void run(Subject subject) throws Exception;
  }

  interface Load {
    Figures run(Subject subject) throws Exception;
  }

  Row(String what, String name, Step before, Load load, Step after) {
    this(what, name, before, load, after, _ -> {});
  }

  Row(String what, String name, Load load) {
    this(what, name, _ -> {}, load, _ -> {});
  }

  /** Whether the load runs for {@code --seconds}, so that its turns can be repeated. */
  boolean isSteady() {
    return List.of(
            "encoded",
            "compressed",
            "small",
            "latency",
            "produce",
            "keys",
            "consume",
            "readers",
            "transactions",
            "commits",
            "queue",
            "loops")
        .contains(what);
  }
}
