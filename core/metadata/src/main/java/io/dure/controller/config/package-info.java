/** Commands that change settings and feature levels. */
@NullMarked
package io.dure.controller.config;

import org.jspecify.annotations.NullMarked;
