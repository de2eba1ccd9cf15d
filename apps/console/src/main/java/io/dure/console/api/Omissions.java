package io.dure.console.api;

import io.dure.text.JsonWriter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The counts of a JSON object that omit something, and are therefore lower bounds. They are named
 * in its member {@code partial}, with which the pages' {@code figures.js} marks the numbers
 * themselves.
 */
final class Omissions {
  /** Why a count omits something. */
  enum Reason {
    HIDDEN_TOPICS,
    HIDDEN_GROUPS,
    MISSING_COORDINATOR,
    UNMEASURED
  }

  private final Map<String, String> reasons = new TreeMap<>();

  /** Marks the counts if {@code applies}. The first reason of a count is kept. */
  Omissions mark(boolean applies, Reason reason, String... counts) {
    if (applies) {
      for (String count : counts) {
        reasons.putIfAbsent(count, reason.name().toLowerCase(Locale.ROOT));
      }
    }
    return this;
  }

  /** Returns the value of the member {@code partial}, which an object with exact counts lacks. */
  Optional<Map<String, String>> partial() {
    return reasons.isEmpty() ? Optional.empty() : Optional.of(reasons);
  }

  void write(JsonWriter json) {
    json.put("partial", partial());
  }
}
