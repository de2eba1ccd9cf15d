/**
 * The command line tools: all {@code ./dure} commands except the broker itself. They use Kafka's
 * public client API.
 *
 * <p>{@link io.dure.cli.DureCommand} lists the commands. The options of a command are the annotated
 * fields of its class; {@link io.dure.cli.client.ClusterOptions} declares the options shared by all
 * commands that connect to a cluster. The options of {@code ./dure start} are in {@code
 * io.dure.server.config.Arguments}.
 */
@NullMarked
package io.dure.cli;

import org.jspecify.annotations.NullMarked;
