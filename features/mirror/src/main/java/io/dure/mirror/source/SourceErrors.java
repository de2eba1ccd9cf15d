package io.dure.mirror.source;

import io.dure.mirror.link.SourceResult;
import io.dure.text.PrintableText;
import io.dure.wire.WireError;

/** Describes the errors in a source's responses. */
public final class SourceErrors {
  private static final int MAX_QUOTED_CHARS = 250;

  private SourceErrors() {}

  /**
   * Returns the failure for an error code.
   *
   * @param permission the permission that the request needs, such as {@code DESCRIBE on the topic}
   */
  public static <T> SourceResult<T> failure(short code, String permission) {
    WireError error = WireError.of(code);
    return new SourceResult.Failed<>(
        switch (error) {
          case TOPIC_AUTHORIZATION_FAILED,
              GROUP_AUTHORIZATION_FAILED,
              CLUSTER_AUTHORIZATION_FAILED ->
              "the source denied access; grant the mirror's user " + permission;
          default -> "the source responded with " + error;
        });
  }

  static <T> SourceResult<T> invalid(String what) {
    return new SourceResult.Failed<>("the source's response contains " + what);
  }

  static <T> SourceResult<T> omitted() {
    return new SourceResult.Failed<>("the source's response is incomplete");
  }

  static <T> SourceResult<T> tooMuch(String what) {
    return new SourceResult.Failed<>(
        "the source has more " + what + " than a mirror can read at once");
  }

  /** Returns text from the source in a form that is safe and short enough for a message. */
  public static String quote(String text) {
    return PrintableText.escape(
        text.length() > MAX_QUOTED_CHARS ? text.substring(0, MAX_QUOTED_CHARS) + "..." : text);
  }
}
