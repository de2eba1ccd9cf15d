package io.dure.server.config;

import java.util.List;
import java.util.stream.Stream;

/** Reads the settings without an effect from the notices that a broker logs at startup. */
public final class IgnoredKeys {
  private static final String PREFIX = "ignoring settings that have no effect: ";

  private IgnoredKeys() {}

  /** Returns the keys, sorted. */
  public static List<String> of(Config config) {
    return config.notices().stream()
        .filter(line -> line.startsWith(PREFIX))
        .map(line -> line.substring(PREFIX.length(), line.indexOf(": ", PREFIX.length())))
        .flatMap(keys -> Stream.of(keys.split(", ")))
        .sorted()
        .toList();
  }
}
