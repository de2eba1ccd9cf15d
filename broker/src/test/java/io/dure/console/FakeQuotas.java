package io.dure.console;

import io.dure.console.node.UserQuotas;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Fake quotas with configurable throttle times that sum up the recorded usage. */
public final class FakeQuotas implements UserQuotas {
  public final Map<Kind, Long> waitsMs = new ConcurrentHashMap<>();

  /** The recorded usage, keyed by "KIND PRINCIPAL". */
  public final Map<String, Long> counted = new ConcurrentHashMap<>();

  @Override
  public long waitMs(Kind kind, String principal) {
    return waitsMs.getOrDefault(kind, 0L);
  }

  @Override
  public void count(Kind kind, String principal, long amount) {
    counted.merge(kind + " " + principal, amount, Long::sum);
  }
}
