package io.dure.schema.rules;

/** A format of schemas, with the name that the registry's API uses. */
public enum SchemaType {
  AVRO,
  PROTOBUF,
  JSON
}
