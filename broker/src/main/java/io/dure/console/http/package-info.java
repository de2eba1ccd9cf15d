/**
 * The HTTP server: its limits, TLS, origin checks, logins by cookie or header, and static files.
 * Start reading at {@link io.dure.console.http.HttpGateway}.
 */
@NullMarked
package io.dure.console.http;

import org.jspecify.annotations.NullMarked;
