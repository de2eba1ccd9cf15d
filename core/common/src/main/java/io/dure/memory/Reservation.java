package io.dure.memory;

import io.dure.memory.MemoryBudget.Growth;

/** The memory that one owner holds in a budget, initially none. Confined to its owner. */
public final class Reservation {
  private final MemoryBudget budget;
  private long bytes;
  private boolean isClosed;

  public Reservation(MemoryBudget budget) {
    this.budget = budget;
  }

  public long bytes() {
    return bytes;
  }

  public MemoryBudget budget() {
    return budget;
  }

  /** Changes the size if the budget has room for it. Shrinking succeeds until it is closed. */
  public boolean tryResize(Growth growth, long newBytes) {
    boolean fits = !isClosed && budget.tryReserve(growth, newBytes - bytes);
    bytes = fits ? newBytes : bytes;
    return fits;
  }

  /** Changes the size to one that was admitted or cannot be refused. */
  public void resize(long newBytes) {
    budget.add(newBytes - bytes);
    bytes = newBytes;
  }

  /** Releases the memory permanently, so that a late callback of the owner cannot reserve more. */
  public void close() {
    resize(0);
    isClosed = true;
  }
}
