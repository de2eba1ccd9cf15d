/** The data and the actions of the Security view: users, ACLs and quotas. */
@NullMarked
package io.dure.console.security;

import org.jspecify.annotations.NullMarked;
