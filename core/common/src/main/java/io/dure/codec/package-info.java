/**
 * Binary encoding. {@link io.dure.codec.FieldWriter} and {@link io.dure.codec.FieldReader} provide
 * the primitive types of all formats; {@link io.dure.codec.Schema} derives the format of a message
 * or a stored record from its declaration.
 */
@NullMarked
package io.dure.codec;

import org.jspecify.annotations.NullMarked;
