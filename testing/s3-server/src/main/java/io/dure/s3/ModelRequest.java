package io.dure.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The head of a path-style request.
 *
 * @param method the HTTP method, or LIST
 * @param headers by their names in lower case
 */
record ModelRequest(
    String method,
    String bucket,
    String key,
    Map<String, String> query,
    Map<String, String> headers) {

  static ModelRequest read(InputStream in) throws IOException {
    String[] line = readLine(in).split(" ", 3);
    if (line.length < 3 || !line[1].startsWith("/")) {
      throw new IOException("not an HTTP request");
    }
    Map<String, String> headers = new HashMap<>();
    for (String header = readLine(in); !header.isEmpty(); header = readLine(in)) {
      String[] parts = split(header, ':');
      headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1].strip());
    }
    String[] target = split(line[1].substring(1), '?');
    Map<String, String> query = new HashMap<>();
    for (String parameter : target[1].split("&", -1)) {
      String[] parts = split(parameter, '=');
      query.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
    }
    String[] path = split(URLDecoder.decode(target[0], UTF_8), '/');
    String method = query.containsKey("list-type") ? "LIST" : line[0];
    return new ModelRequest(method, path[0], path[1], query, headers);
  }

  /** Returns the text before the first separator, and the text after it, which may be empty. */
  private static String[] split(String text, char separator) {
    int at = text.indexOf(separator);
    return at < 0
        ? new String[] {text, ""}
        : new String[] {text.substring(0, at), text.substring(at + 1)};
  }

  private static String readLine(InputStream in) throws IOException {
    var line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      } else if (next < ' ' && next != '\r') {
        throw new IOException("not an HTTP request");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  /** Returns a header's value, or an empty string. */
  String header(String name) {
    return headers.getOrDefault(name, "");
  }

  long contentLength() {
    return Long.parseLong(headers.getOrDefault("content-length", "0"));
  }
}
