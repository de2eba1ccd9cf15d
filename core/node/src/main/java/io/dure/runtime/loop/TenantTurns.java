package io.dure.runtime.loop;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Lets tenants take turns at some threads. A tenant has a limited number of tasks there, and its
 * others wait here, so that many connections give it no larger share. Thread-safe.
 */
public final class TenantTurns {
  private static final class Tenant {
    /** A connection has at most one task. */
    final Queue<Runnable> waiting = new ArrayDeque<>();

    int started;
  }

  private final Executor threads;
  private final int maxPerTenant;
  private final Map<String, Tenant> tenants = new HashMap<>();

  /**
   * @param threads runs its tasks in order, and accepts all
   */
  public TenantTurns(Executor threads, int maxPerTenant) {
    this.threads = threads;
    this.maxPerTenant = maxPerTenant;
  }

  public void execute(String name, Runnable task) {
    synchronized (this) {
      Tenant tenant = tenants.computeIfAbsent(name, _ -> new Tenant());
      if (tenant.started == maxPerTenant) {
        tenant.waiting.add(task);
        return;
      }
      tenant.started++;
    }
    start(name, task);
  }

  private void start(String name, Runnable task) {
    threads.execute(() -> {
      try {
        task.run();
      } finally {
        next(name).ifPresent(it -> start(name, it));
      }
    });
  }

  private synchronized Optional<Runnable> next(String name) {
    Tenant tenant = Objects.requireNonNull(tenants.get(name));
    if (tenant.waiting.isEmpty() && --tenant.started == 0) {
      tenants.remove(name);
    }
    return Optional.ofNullable(tenant.waiting.poll());
  }
}
