package io.dure.schema.rules;

/**
 * How a schema is parsed.
 *
 * @param lenient whether to skip the checks that another registry may not have made, such as those
 *     of Avro's names and defaults
 * @param normalize the request's parameter, which affects only the stored text of Protobuf schemas
 */
public record ParseOptions(boolean lenient, boolean normalize) {
  /** For a schema that a client registers. */
  public static final ParseOptions STRICT = new ParseOptions(false, false);

  /** For a schema that is imported or already stored. */
  public static final ParseOptions LENIENT = new ParseOptions(true, false);
}
