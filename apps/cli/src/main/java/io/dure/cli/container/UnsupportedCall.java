package io.dure.cli.container;

/** Thrown when a call of one of Kafka's tools is invalid or has no translation. */
public final class UnsupportedCall extends Exception {
  private static final long serialVersionUID = 1L;

  UnsupportedCall(String message) {
    super(message);
  }
}
