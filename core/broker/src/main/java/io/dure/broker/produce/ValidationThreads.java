package io.dure.broker.produce;

import io.dure.memory.MemoryBudget;
import io.dure.runtime.loop.TenantTurns;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The threads that validate batches which would occupy an event loop for too long.
 *
 * @param large runs tasks that take some milliseconds, in order. It accepts every task; a
 *     connection has at most one
 * @param oversized runs one task at a time, because each can need much time and memory. It rejects
 *     a task if too many are waiting
 * @param contents runs the tasks that decode records with their schemas
 * @param nowNs the monotonic clock by which their time is charged to quotas
 * @param growth limits the bytes by which they have enlarged batches that await their response
 */
public record ValidationThreads(
    Executor large,
    Executor oversized,
    TenantTurns contents,
    LongSupplier nowNs,
    MemoryBudget growth) {}
