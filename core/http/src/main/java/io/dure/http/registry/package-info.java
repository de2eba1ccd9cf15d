/**
 * Confluent's HTTP API for schema registries, translated into admin requests. The entry point is
 * {@link io.dure.http.registry.RegistryRoutes}.
 */
@NullMarked
package io.dure.http.registry;

import org.jspecify.annotations.NullMarked;
