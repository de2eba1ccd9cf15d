/**
 * The HTTP server: limits, TLS, origin checks, and authentication by cookie or header. The entry
 * point is {@link io.dure.http.HttpGateway}.
 */
@NullMarked
package io.dure.http;

import org.jspecify.annotations.NullMarked;
