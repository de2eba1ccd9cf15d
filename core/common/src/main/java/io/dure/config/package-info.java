/**
 * The registry of settings. Each setting is declared once, in one of the {@code *Keys} classes, and
 * is read through that typed key. Validation, DescribeConfigs, the help and the manual are derived
 * from the declarations. This package performs no I/O.
 *
 * <p>The entry points are {@link io.dure.config.Setting} and {@link io.dure.config.TopicKeys}.
 */
@NullMarked
package io.dure.config;

import org.jspecify.annotations.NullMarked;
