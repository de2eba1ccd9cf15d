package io.dure.registry.core;

import io.dure.rpc.RegistryResponse.Failure;

/** Ends a request with a {@link Failure}, before anything is changed. */
final class Rejection extends Exception {
  private static final long serialVersionUID = 1L;

  private final int code;

  Rejection(int code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  Failure failure() {
    return new Failure(code, String.valueOf(getMessage()));
  }

  static Rejection noSubject(String subject) {
    return new Rejection(Failure.NO_SUBJECT, "Subject '" + subject + "' not found.");
  }

  static Rejection noVersion(int version) {
    return new Rejection(Failure.NO_VERSION, "Version " + version + " not found.");
  }

  static Rejection forbidden(String what) {
    return new Rejection(
        Failure.FORBIDDEN,
        "Topic authorization failed: reading %s requires DESCRIBE permission on the topic of a subject that uses it."
            .formatted(what));
  }
}
