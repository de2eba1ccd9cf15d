/**
 * The demo, which runs real broker processes on this machine and verifies the cluster's guarantees
 * with the standard Kafka clients. {@link io.dure.cli.demo.DemoScript} defines the steps, and
 * {@link io.dure.cli.demo.DemoBrokers} manages the processes. {@link io.dure.cli.demo.Load} writes
 * records, and {@link io.dure.cli.demo.Ledger} verifies that no record is lost.
 */
@NullMarked
package io.dure.cli.demo;

import org.jspecify.annotations.NullMarked;
