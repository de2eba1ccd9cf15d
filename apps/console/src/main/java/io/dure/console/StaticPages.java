package io.dure.console;

import static io.dure.text.ProgramName.DURE;

import io.dure.http.Page;
import io.dure.http.Query;
import io.dure.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Serves the console's static files from the JAR. */
final class StaticPages implements Page {
  private static final String CHECKOUT_COMMAND = "./dure";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  @Override
  public Response handle(Query query) throws IOException {
    String name = query.path().equals("/") ? "index.html" : query.path().substring(1);
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    if (type == null || !name.matches("[a-z0-9-]+(/[a-z0-9-]+)?\\.[a-z]+")) {
      return notFound();
    }
    if (query.isPost()) {
      return Response.rejected(405, "static pages are read-only");
    }
    try (InputStream file = StaticPages.class.getResourceAsStream("/console/" + name)) {
      return file == null
          ? notFound()
          : new Response(200, type, withCommandName(file.readAllBytes()));
    }
  }

  /** Replaces {@code ./dure} in a file with the command name of this installation. */
  private static byte[] withCommandName(byte[] file) {
    return DURE.equals(CHECKOUT_COMMAND)
        ? file
        : new String(file, StandardCharsets.UTF_8)
            .replace(CHECKOUT_COMMAND, DURE)
            .getBytes(StandardCharsets.UTF_8);
  }

  private static Response notFound() {
    return Response.text(
        404,
        "not found; the console is at /. If a proxy serves it below a path prefix, add that URL"
            + " to the broker setting console.public.urls\n");
  }
}
