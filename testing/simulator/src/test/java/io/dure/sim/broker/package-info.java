/** Simulated brokers with the production handlers and coordinators, and access for clients. */
@NullMarked
package io.dure.sim.broker;

import org.jspecify.annotations.NullMarked;
