package io.dure.bench;

import java.util.List;

/** A measurement. {@code before} runs once for each system, {@code after} after every turn. */
record Row(String what, String name, Step before, Load load, Step after) {
  interface Step {
    void run(Subject subject) throws Exception;
  }

  interface Load {
    Figures run(Subject subject) throws Exception;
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
            "consume",
            "readers",
            "transactions",
            "commits",
            "queue",
            "loops")
        .contains(what);
  }
}
