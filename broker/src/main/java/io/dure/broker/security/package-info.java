/**
 * Rights of clients: what each may do, denials, and the APIs that manage access lists, credentials,
 * delegation tokens and quotas.
 */
@NullMarked
package io.dure.broker.security;

import org.jspecify.annotations.NullMarked;
