package io.dure.console.http;

import io.dure.base.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * A response to an HTTP request.
 *
 * @param headers those that only this response has
 */
public record Answer(int status, String contentType, byte[] body, Map<String, String> headers) {
  private static final String JSON = "application/json; charset=utf-8";
  private static final String TEXT = "text/plain; charset=utf-8";

  public Answer {
    headers = Map.copyOf(headers);
  }

  public Answer(int status, String contentType, byte[] body) {
    this(status, contentType, body, Map.of());
  }

  public Answer with(String header, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(header, value);
    return new Answer(status, contentType, body, more);
  }

  public static Answer json(String body) {
    return new Answer(200, JSON, body.getBytes(StandardCharsets.UTF_8));
  }

  public static Answer text(int status, String body) {
    return new Answer(status, TEXT, body.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Creates an error response: JSON with an {@code error} that says what is wrong and what to do.
   */
  public static Answer refused(int status, String error) {
    String body = new JsonWriter().begin().put("error", error).end().toString();
    return new Answer(status, JSON, body.getBytes(StandardCharsets.UTF_8));
  }
}
