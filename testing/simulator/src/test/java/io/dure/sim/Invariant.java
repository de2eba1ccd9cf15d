package io.dure.sim;

import java.util.Optional;

/**
 * A condition that must be true throughout a run. It receives every fact as it occurs.
 *
 * @param <F> the fact type of the simulation
 */
public interface Invariant<F> {
  String name();

  /** Records a fact. Returns a description of the violation, if the fact violates the invariant. */
  Optional<String> check(F fact);
}
