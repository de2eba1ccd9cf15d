package io.dure.acceptance.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** A client for the REST API of Connect workers. */
public final class RestClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int MAX_RETRIES = 60;
  private static final long PAUSE_MS = 250;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http = HttpClient.newHttpClient();

  /**
   * Sends a request, and retries while the workers reject it because of a pending rebalance.
   *
   * @return the response body; a missing node if the body is empty
   * @throws IOException if the request is rejected, with the worker's error message
   */
  public JsonNode request(String method, int port, String path, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body))
            .build();
    for (int times = 0; ; times++) {
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
      if (response.statusCode() < 300) {
        return JSON.readTree(response.body());
      }
      if (times == MAX_RETRIES || !response.body().contains("rebalance")) {
        throw new IOException(
            method + " " + path + ": " + response.statusCode() + " " + response.body());
      }
      Thread.sleep(PAUSE_MS);
    }
  }

  JsonNode get(int port, String path) throws IOException, InterruptedException {
    return request("GET", port, path, "");
  }

  @Override
  public void close() {
    http.close();
  }
}
