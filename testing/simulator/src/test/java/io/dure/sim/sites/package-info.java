/** Measurements and tests of clusters whose brokers are far apart, in virtual time. */
@NullMarked
package io.dure.sim.sites;

import org.jspecify.annotations.NullMarked;
