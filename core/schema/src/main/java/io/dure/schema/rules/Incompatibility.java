package io.dure.schema.rules;

/**
 * A reason why one schema, the reader, cannot read all data of another, the writer. Only the new
 * schema can be corrected, and it may be either of them, so there are two remedies.
 *
 * @param field the path of the field, or an empty string for the schema as a whole
 * @param problem a clause that calls the schemas "the reader" and "the writer"
 * @param readerRemedy what to do if the reader is the new schema, as a command in lower case
 * @param writerRemedy what to do if the writer is the new schema
 */
public record Incompatibility(
    String field, String problem, String readerRemedy, String writerRemedy) {
  /** The most problems or warnings that one comparison returns. */
  static final int MAX_REPORTED = 10;

  private static final int MAX_CHARS = 300;

  public Incompatibility {
    field = Limits.abbreviate(field, MAX_CHARS);
    problem = Limits.abbreviate(problem, MAX_CHARS);
    readerRemedy = Limits.abbreviate(readerRemedy, MAX_CHARS);
    writerRemedy = Limits.abbreviate(writerRemedy, MAX_CHARS);
  }

  /** Creates a problem whose remedy is the same in both directions. */
  public Incompatibility(String field, String problem, String remedy) {
    this(field, problem, remedy, remedy);
  }

  /** Returns the message for the user, where {@code version} is the registered schema's. */
  public String message(boolean readerIsNew, int version) {
    String heading =
        readerIsNew
            ? "The new schema (the reader) cannot read data of version " + version + " (the writer)"
            : "Version "
                + version
                + " (the reader) cannot read data of the new schema (the writer)";
    String remedy = readerIsNew ? readerRemedy : writerRemedy;
    return heading
        + (field.isEmpty() ? "" : " at '" + field + "'")
        + ": "
        + problem
        + ". "
        + Character.toUpperCase(remedy.charAt(0))
        + remedy.substring(1)
        + ".";
  }
}
