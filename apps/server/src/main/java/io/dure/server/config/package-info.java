/**
 * Converts options, files and environment variables, including those written for Kafka and its
 * images, into the validated settings of one broker. {@link io.dure.config.Settings} declares the
 * settings.
 *
 * <p>Start reading at {@link io.dure.server.config.Arguments} and {@link
 * io.dure.server.config.Config}.
 */
@NullMarked
package io.dure.server.config;

import org.jspecify.annotations.NullMarked;
