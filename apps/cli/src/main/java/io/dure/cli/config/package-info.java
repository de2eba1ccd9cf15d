/** The {@code config} and {@code quota} commands. */
@NullMarked
package io.dure.cli.config;

import org.jspecify.annotations.NullMarked;
