/**
 * Who uses the console of a secured cluster: logins with the passwords of the cluster's users, and
 * the sessions of browsers. It knows nothing of HTTP, and the cluster only by {@link
 * io.dure.console.login.Accounts}.
 */
@NullMarked
package io.dure.console.login;

import org.jspecify.annotations.NullMarked;
