/**
 * What a schema registry decides about a schema: whether it is valid, how it is stored, which texts
 * are equal, and whether one schema reads the data of another. Start with {@link
 * io.dure.schema.rules.ParsedSchema}.
 */
@NullMarked
package io.dure.schema.rules;

import org.jspecify.annotations.NullMarked;
