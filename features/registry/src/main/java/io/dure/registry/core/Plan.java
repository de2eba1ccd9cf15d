package io.dure.registry.core;

import io.dure.rpc.RegistryResponse;
import java.util.List;

/**
 * The outcome of a job, which has not changed anything yet.
 *
 * @param warnings lines for the broker's log
 */
record Plan(RegistryResponse response, List<RegistryRecord> records, List<String> warnings) {
  Plan(RegistryResponse response, List<RegistryRecord> records) {
    this(response, records, List.of());
  }

  Plan(RegistryResponse response) {
    this(response, List.of());
  }
}
