package io.dure.sim;

import java.util.Optional;

/**
 * A condition that must hold at every moment of a run. It gets every fact when it happens.
 *
 * @param <F> the facts of the simulation
 */
public interface Invariant<F> {
  String name();

  /** Records a fact. Returns how the fact violates the invariant, if it does. */
  Optional<String> brokenBy(F fact);
}
