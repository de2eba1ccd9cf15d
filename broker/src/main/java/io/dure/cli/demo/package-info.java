/**
 * The demonstration: runs real broker processes on this machine, and checks the promises of a
 * cluster with the ordinary Kafka clients. {@link io.dure.cli.demo.DemoScript} has the steps,
 * {@link io.dure.cli.demo.DemoBrokers} the processes. {@link io.dure.cli.demo.Load} writes records,
 * and {@link io.dure.cli.demo.Ledger} checks that none is lost.
 */
@NullMarked
package io.dure.cli.demo;

import org.jspecify.annotations.NullMarked;
