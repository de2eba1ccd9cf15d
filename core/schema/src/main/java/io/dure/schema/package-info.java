/**
 * Converts Avro, Protobuf and JSON Schema records to and from JSON, with schemas from a schema
 * registry. The library of a format is loaded when the first record of that format is converted.
 */
@NullMarked
package io.dure.schema;

import org.jspecify.annotations.NullMarked;
