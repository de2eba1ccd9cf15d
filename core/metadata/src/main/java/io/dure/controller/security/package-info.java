/** Commands that change ACLs, credentials, quotas and join tokens. */
@NullMarked
package io.dure.controller.security;

import org.jspecify.annotations.NullMarked;
