package io.dure.net;

import io.dure.memory.MemoryBudgets;

/**
 * The maximum sizes of a single request or response that the heap can hold. Thread-safe.
 *
 * <p>A request may have half of the heap, or three quarters of it minus the long-lived state. Its
 * fields, at 100 bytes each (800 for DescribeConfigs), may have a quarter of the heap.
 */
final class RequestSizes {

  private final MemoryBudgets budgets;
  private final long heapBytes;

  RequestSizes(MemoryBudgets budgets) {
    this.budgets = budgets;
    this.heapBytes = budgets.heapBytes();
  }

  /**
   * Returns the current maximum frame size. A frame may borrow memory that other budgets do not
   * use, but it is a single array and must fit in the old generation, which is two thirds of the
   * heap.
   */
  long frameBytes() {
    long stateBytes = budgets.state().usedBytes();
    return Math.clamp(heapBytes / 4 * 3 - stateBytes, heapBytes / 10, heapBytes / 2);
  }

  /** Returns the maximum estimated size of a decoded request. */
  long decodedBytes() {
    return heapBytes / 4;
  }

  /**
   * Returns the maximum size of an encoded response, excluding records that are sent from files.
   */
  long responseBytes() {
    return heapBytes / 8;
  }
}
