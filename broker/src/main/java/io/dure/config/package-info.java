/**
 * The registry of settings. Each setting is declared once, in one of the {@code *Keys} classes, and
 * is read by that typed key. Validation, DescribeConfigs, the help and the manual are derived from
 * the declarations. This package does no I/O.
 *
 * <p>Start reading at {@link io.dure.config.Setting} and {@link io.dure.config.TopicKeys}.
 */
@NullMarked
package io.dure.config;

import org.jspecify.annotations.NullMarked;
