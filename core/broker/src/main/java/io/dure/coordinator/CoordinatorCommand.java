package io.dure.coordinator;

/**
 * A command for a coordinator.
 *
 * @param <A> the response type
 */
public interface CoordinatorCommand<A> {}
