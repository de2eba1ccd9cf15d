package io.dure.console;

import io.dure.console.node.UserQuotas;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Quotas with waits that a test sets, and a sum of what was counted. */
public final class FakeQuotas implements UserQuotas {
  final Map<Kind, Long> waitsMs = new ConcurrentHashMap<>();

  /** By KIND PRINCIPAL. */
  final Map<String, Long> counted = new ConcurrentHashMap<>();

  @Override
  public long waitMs(Kind kind, String principal) {
    return waitsMs.getOrDefault(kind, 0L);
  }

  @Override
  public void count(Kind kind, String principal, long amount) {
    counted.merge(kind + " " + principal, amount, Long::sum);
  }
}
