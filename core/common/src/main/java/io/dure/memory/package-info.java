/**
 * The division of a broker's heap. {@link io.dure.memory.Budget} lists the budgets, and the owner
 * of any data whose size clients determine reserves it in a {@link io.dure.memory.MemoryBudget}
 * before allocating it. Nothing here blocks or reads a clock, so cores may use it.
 */
@NullMarked
package io.dure.memory;

import org.jspecify.annotations.NullMarked;
