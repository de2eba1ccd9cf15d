package io.dure.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;

/** A page of the manual that {@code ./dev docs} writes from the code. */
public final class GeneratedPage {
  private GeneratedPage() {}

  /** Requires the page to have this text, after writing it if {@code docs.rewrite} is set. */
  public static void check(String path, String text) throws IOException {
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(Repository.file(path), text);
    }
    assertThat(Files.readString(Repository.file(path)))
        .as("%s (run ./dev docs to regenerate it)", path)
        .isEqualTo(text);
  }

  /** Returns the Markdown for a plain text, which may stand in a table. */
  public static String escape(String text) {
    return text.replaceAll("[\\\\*<|~]", "\\\\$0");
  }
}
