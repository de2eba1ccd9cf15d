/**
 * Client authorization, the log of denials, and the APIs that manage ACLs, credentials, delegation
 * tokens and quotas.
 */
@NullMarked
package io.dure.broker.security;

import org.jspecify.annotations.NullMarked;
