/** The {@code user}, {@code acl}, {@code token}, and {@code ca} commands. */
@NullMarked
package io.dure.cli.security;

import org.jspecify.annotations.NullMarked;
