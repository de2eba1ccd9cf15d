/** An object store with faults, in virtual time. */
@NullMarked
package io.dure.sim.store;

import org.jspecify.annotations.NullMarked;
