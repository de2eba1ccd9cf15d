/**
 * The HTTP server: limits, TLS, origin checks, authentication by cookie or header, and static
 * files. The entry point is {@link io.dure.console.http.HttpGateway}.
 */
@NullMarked
package io.dure.console.http;

import org.jspecify.annotations.NullMarked;
