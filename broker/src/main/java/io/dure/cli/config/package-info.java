/** The commands config and quota. */
@NullMarked
package io.dure.cli.config;

import org.jspecify.annotations.NullMarked;
