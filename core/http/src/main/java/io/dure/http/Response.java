package io.dure.http;

import io.dure.text.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A response to an HTTP request.
 *
 * @param headers the headers specific to this response
 * @param reason the text of a {@linkplain #rejected rejection}; otherwise empty
 */
public record Response(
    int status, String contentType, byte[] body, Map<String, String> headers, String reason) {
  private static final String JSON = "application/json; charset=utf-8";
  private static final String TEXT = "text/plain; charset=utf-8";

  public Response {
    headers = Map.copyOf(headers);
  }

  public Response(int status, String contentType, byte[] body) {
    this(status, contentType, body, Map.of(), "");
  }

  public Response with(String header, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(header, value);
    return new Response(status, contentType, body, more, reason);
  }

  public static Response json(String body) {
    return new Response(200, JSON, body.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a record or a map as a JSON object. */
  public static Response of(Object value) {
    return json(new JsonWriter().value(value).toString());
  }

  public static Response text(int status, String body) {
    return new Response(status, TEXT, body.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Creates a JSON error response whose {@code error} field explains what is wrong and what to do.
   */
  public static Response rejected(int status, String error) {
    return rejected(status, error, Optional.empty());
  }

  /** Creates a JSON error response that may also have a {@code code} for programs. */
  public static Response rejected(int status, String error, Optional<String> code) {
    String body = new JsonWriter().begin().put("error", error).put("code", code).end().toString();
    return new Response(status, JSON, body.getBytes(StandardCharsets.UTF_8), Map.of(), error);
  }
}
