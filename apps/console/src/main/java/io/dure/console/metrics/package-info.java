/** The routes for monitoring: {@code /metrics} and {@code /health}. */
@NullMarked
package io.dure.console.metrics;

import org.jspecify.annotations.NullMarked;
