package io.dure.cli.container;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The arguments of one of Kafka's tools.
 *
 * @param options the values of each option, in order; a flag has none
 * @param operands the arguments that belong to no option
 */
record ToolArguments(Map<String, List<String>> options, List<String> operands) {
  /**
   * Parses {@code --option VALUE} and {@code --option=VALUE}.
   *
   * @param known the accepted options; those that take a value end with {@code =}
   */
  static ToolArguments parse(List<String> words, Set<String> known) throws UnsupportedCall {
    Map<String, List<String>> options = new LinkedHashMap<>();
    List<String> operands = new ArrayList<>();
    Deque<String> rest = new ArrayDeque<>(words);
    while (!rest.isEmpty()) {
      String word = rest.removeFirst();
      String[] parts = word.split("=", 2);
      if (!word.startsWith("-")) {
        operands.add(word);
      } else if (known.contains(word) && parts.length == 1) {
        options.put(word, List.of());
      } else if (!known.contains(parts[0] + "=")) {
        throw new UnsupportedCall(parts[0] + " is not supported");
      } else if (parts.length == 1 && (rest.isEmpty() || rest.getFirst().startsWith("--"))) {
        throw new UnsupportedCall(word + " requires a value");
      } else {
        options
            .computeIfAbsent(parts[0], _ -> new ArrayList<>())
            .add(parts.length == 2 ? parts[1] : rest.removeFirst());
      }
    }
    return new ToolArguments(options, operands);
  }

  boolean has(String option) {
    return options.containsKey(option);
  }

  List<String> all(String option) {
    return options.getOrDefault(option, List.of());
  }

  /** Returns the value of an option that may be given once, under any of its names. */
  Optional<String> optional(String... names) throws UnsupportedCall {
    List<String> values = Stream.of(names).flatMap(name -> all(name).stream()).toList();
    if (values.size() > 1) {
      throw new UnsupportedCall(names[0] + " may be given only once");
    }
    return values.stream().findFirst();
  }

  String required(String... names) throws UnsupportedCall {
    return optional(names).orElseThrow(() -> new UnsupportedCall(names[0] + " is required"));
  }
}
