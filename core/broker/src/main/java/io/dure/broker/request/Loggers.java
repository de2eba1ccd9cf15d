package io.dure.broker.request;

import java.util.List;
import java.util.Map;

/** The loggers of this process, whose levels can be changed at runtime. Thread-safe. */
public interface Loggers {
  /**
   * Returns the effective level of each existing logger, by name. The root logger is named {@code
   * root}.
   */
  Map<String, String> levels();

  /**
   * Sets the level of a logger. The logger must be in {@link #levels} and the level must be in
   * {@link #allowed}.
   */
  void set(String logger, String level);

  /** Removes the logger's own level, so that it inherits the level of its parent. */
  void unset(String logger);

  /** Returns Kafka's log level names, from least to most verbose. */
  static List<String> allowed() {
    return List.of("FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE");
  }
}
