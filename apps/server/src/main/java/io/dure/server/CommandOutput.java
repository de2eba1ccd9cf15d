package io.dure.server;

import io.dure.base.NodeId;
import io.dure.text.JsonWriter;
import java.io.PrintStream;
import java.util.List;

/**
 * The output of a command: lines of text, or one JSON object if requested. Callers supply both
 * forms; only one is printed.
 */
final class CommandOutput {
  private final PrintStream out;
  private final boolean json;
  private final JsonWriter facts = new JsonWriter().begin();

  CommandOutput(PrintStream out, boolean json) {
    this.out = out;
    this.json = json;
  }

  /** Prints a formatted line in text mode. */
  CommandOutput line(String text, Object... values) {
    if (!json) {
      out.printf(text + "%n", values);
    }
    return this;
  }

  CommandOutput fact(String name, Object value) {
    switch (value) {
      case Number number -> facts.put(name, number.longValue());
      case Boolean flag -> facts.put(name, flag);
      default -> facts.put(name, value.toString());
    }
    return this;
  }

  CommandOutput fact(String name, List<NodeId> nodes) {
    facts.array(name, list -> nodes.forEach(node -> list.value(node.value())));
    return this;
  }

  /** Ends the output and, in JSON mode, prints the object. */
  void end() {
    facts.end();
    if (json) {
      out.println(facts);
    }
  }
}
