package io.dure.coordinator;

/**
 * A command for a coordinator.
 *
 * @param <A> the type of its answer
 */
public interface CoordinatorCommand<A> {}
