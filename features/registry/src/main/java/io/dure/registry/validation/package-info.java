/**
 * The checks of produced records against the schemas of the registry. Start with {@link
 * io.dure.registry.validation.RegistryChecks}.
 */
@NullMarked
package io.dure.registry.validation;

import org.jspecify.annotations.NullMarked;
