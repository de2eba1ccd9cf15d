/**
 * Authentication for the console of a secured cluster: password logins of cluster users, and
 * browser sessions. This package is independent of HTTP, and accesses the cluster only through
 * {@link io.dure.http.login.Accounts}.
 */
@NullMarked
package io.dure.http.login;

import org.jspecify.annotations.NullMarked;
