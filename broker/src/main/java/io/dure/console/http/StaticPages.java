package io.dure.console.http;

import static io.dure.base.ProgramName.DURE;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Serves the console's static files from the program's jar. */
public final class StaticPages implements Page {
  private static final String IN_A_CHECKOUT = "./dure";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  @Override
  public Answer answer(Query query) throws IOException {
    if (query.isPost()) {
      return Answer.refused(405, "pages are only read");
    }
    String name = query.path().equals("/") ? "index.html" : query.path().substring(1);
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    if (type == null || !name.matches("[a-z0-9-]+(/[a-z0-9-]+)?\\.[a-z]+")) {
      return notHere();
    }
    try (InputStream file = StaticPages.class.getResourceAsStream("/console/" + name)) {
      return file == null ? notHere() : new Answer(200, type, named(file.readAllBytes()));
    }
  }

  /** The files tell what to type as in a checkout. */
  private static byte[] named(byte[] file) {
    return DURE.equals(IN_A_CHECKOUT)
        ? file
        : new String(file, StandardCharsets.UTF_8)
            .replace(IN_A_CHECKOUT, DURE)
            .getBytes(StandardCharsets.UTF_8);
  }

  private static Answer notHere() {
    return Answer.text(404, "nothing is here; the console is at /\n");
  }
}
