package io.dure.s3;

/** An error response of {@link S3Model}. */
final class Rejection extends Exception {
  private static final long serialVersionUID = 1;

  final int status;

  /** Additional header lines, each with its line break. */
  final String headers;

  /** The XML element of the error. */
  final String xml;

  Rejection(int status, String code, String message) {
    this(status, code, message, "", "");
  }

  Rejection(int status, String code, String message, String elements, String headers) {
    super(code, null, false, false);
    this.status = status;
    this.headers = headers;
    this.xml =
        "<Error><Code>%s</Code><Message>%s</Message>%s</Error>".formatted(code, message, elements);
  }
}
