package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.client.ClientTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;

/** One URL of a schema registry. Redirects are not followed, so credentials go only to this URL. */
final class RegistryEndpoint {
  static final int MAX_RESPONSE_BYTES = 2 << 20;

  /**
   * An HTTP response.
   *
   * @param body one byte longer than the limit if it exceeds it
   */
  record Response(int status, byte[] body) {}

  /** The URL without credentials and without a trailing slash. */
  private final String base;

  /** The URL of Confluent's API. */
  final String confluentApi;

  /** The URL of Apicurio's own API, if the URL has the path of one of Apicurio's APIs. */
  final Optional<String> apicurioApi;

  private final Optional<String> authorization;
  private final Optional<ClientTls> tls;

  RegistryEndpoint(String url, RegistrySettings settings) {
    tls = settings.tls();
    URI uri = parse(url);
    base =
        uri.getScheme()
            + "://"
            + uri.getRawAuthority().substring(uri.getRawAuthority().lastIndexOf('@') + 1)
            + uri.getRawPath().replaceFirst("/+$", "");
    confluentApi =
        base.replaceFirst("/apis/registry/v2$", "/apis/ccompat/v6")
            .replaceFirst("/apis/registry/v3$", "/apis/ccompat/v7");
    apicurioApi =
        Optional.of(confluentApi.replaceFirst("/apis/ccompat/v\\d$", "/apis/registry/v2"))
            .filter(api -> api.endsWith("/apis/registry/v2"));
    authorization =
        Optional.ofNullable(uri.getUserInfo())
            .or(settings::userInfo)
            .map(login -> "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
  }

  private static URI parse(String url) {
    // The message omits the URL because it may contain a password.
    String invalid =
        "the schema registry URL must have the form http[s]://[USER:PASSWORD@]HOST[:PORT][/PATH]";
    try {
      var uri = new URI(url);
      if (!String.valueOf(uri.getScheme()).matches("https?")
          || uri.getHost() == null
          || uri.getPort() > 0xffff
          || uri.getRawQuery() != null
          || uri.getRawFragment() != null) {
        throw new IllegalArgumentException(invalid);
      }
      return uri;
    } catch (URISyntaxException malformed) {
      throw new IllegalArgumentException(invalid);
    }
  }

  /**
   * Sends a GET request. It runs on a virtual thread, where an interrupt closes the socket, because
   * socket timeouts do not limit the total time of a response that arrives slowly.
   *
   * @throws IOException with a message for the user if there is no response in time
   */
  Response get(String url, long timeoutMs) throws IOException {
    var request = new FutureTask<>(() -> send(url));
    Thread.ofVirtual().name("schema-registry").start(request);
    try {
      return request.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException slow) {
      throw new IOException("the schema registry at " + base + " did not respond in time", slow);
    } catch (ExecutionException failed) {
      Throwable cause = failed.getCause();
      String detail =
          cause == null || cause instanceof UnknownHostException
              ? "unknown host"
              : String.valueOf(cause.getMessage()).replaceAll("[\\w.]+Exception: ", "");
      throw new IOException("cannot reach the schema registry at " + base + ": " + detail, failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("the request to the schema registry was interrupted", interrupted);
    } finally {
      request.cancel(true);
    }
  }

  private Response send(String url) throws IOException {
    var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    try {
      if (connection instanceof HttpsURLConnection https && tls.isPresent()) {
        https.setSSLSocketFactory(tls.get().factory().sslContext().getSocketFactory());
        if (tls.get().identification().isEmpty()) {
          https.setHostnameVerifier((_, _) -> true);
        }
      }
      connection.setInstanceFollowRedirects(false);
      connection.setRequestProperty(
          "Accept", "application/vnd.schemaregistry.v1+json, application/json, */*;q=0.1");
      authorization.ifPresent(value -> connection.setRequestProperty("Authorization", value));
      int status = connection.getResponseCode();
      try (InputStream body =
          status == HttpURLConnection.HTTP_OK
              ? connection.getInputStream()
              : connection.getErrorStream()) {
        return new Response(
            status, body == null ? new byte[0] : body.readNBytes(MAX_RESPONSE_BYTES + 1));
      }
    } finally {
      connection.disconnect();
    }
  }
}
