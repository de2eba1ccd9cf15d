package io.dure.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The version of this program. */
public final class Version {
  public static final String RELEASE = "0.5.0";

  /** The release, followed by the commit in parentheses. */
  public static final String TEXT = RELEASE + " (commit " + commit() + ")";

  private Version() {}

  /** A package contains its commit as a resource. In a checkout, the launcher passes it. */
  private static String commit() {
    try (InputStream packaged = Version.class.getResourceAsStream("/dure.commit")) {
      return packaged == null
          ? System.getProperty("dure.commit", "unknown")
          : new String(packaged.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
