/**
 * Decodes Avro, Protobuf and JSON Schema records to JSON text, with schemas from an external schema
 * registry. The library of a format is loaded when the first record of that format is decoded.
 */
@NullMarked
package io.dure.schema;

import org.jspecify.annotations.NullMarked;
