/** The commands user, acl, token and ca. */
@NullMarked
package io.dure.cli.security;

import org.jspecify.annotations.NullMarked;
