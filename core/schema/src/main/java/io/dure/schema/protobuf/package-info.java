/**
 * Converts Protobuf schemas between their two forms, text and descriptors, and links them with
 * their imports. The results are those of protoc. Invalid input causes an {@link
 * java.lang.IllegalArgumentException} whose message is shown to the user.
 */
@NullMarked
package io.dure.schema.protobuf;

import org.jspecify.annotations.NullMarked;
