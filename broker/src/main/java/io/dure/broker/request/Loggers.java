package io.dure.broker.request;

import java.util.List;
import java.util.Map;

/** The loggers of this process, whose levels can be changed at run time. Thread-safe. */
public interface Loggers {
  /** The effective level of each existing logger, by name; the root logger is {@code root}. */
  Map<String, String> levels();

  /** The logger must be one of {@link #levels} and the level one of {@link #allowed}. */
  void set(String logger, String level);

  /** Removes the logger's own level, so that it inherits the level of its parent. */
  void unset(String logger);

  /** Kafka's names of log levels, the least verbose first. */
  static List<String> allowed() {
    return List.of("FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE");
  }
}
