package io.dure.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dure.base.Endpoint;
import io.dure.http.ConsoleSettings.Write;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the HTTP server with clients that send oversized, incomplete or no requests. */
@Timeout(60)
class HttpGatewayTest {
  private static final String PROBE = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final int MIB = 1 << 20;

  private final List<Socket> sockets = new ArrayList<>();
  private HttpGateway gateway;

  @BeforeEach
  void open() throws IOException {
    var address = new Endpoint("127.0.0.1", 0);
    gateway =
        HttpGateway.open(
            new ConsoleSettings(
                address, 0, Write.LOCAL, List.of(), List.of(), Optional.empty(), Optional.empty()));
    gateway.onProbe(
        "/health/",
        (_, query) -> Response.text(query.path().equals("/health/live") ? 200 : 404, "probe"));
    gateway.on("/", (_, _) -> Response.text(200, "page"));
    gateway.start();
  }

  @AfterEach
  void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    gateway.close();
  }

  private Socket send(String text) throws IOException {
    var socket = new Socket("127.0.0.1", gateway.listener().address().port());
    sockets.add(socket);
    socket.getOutputStream().write(text.getBytes(US_ASCII));
    return socket;
  }

  private static String statusLine(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
  }

  private static void sendBody(Socket socket, long bytes) throws IOException {
    var piece = new byte[MIB];
    for (long sent = 0; sent < bytes; sent += MIB) {
      socket.getOutputStream().write(piece);
    }
  }

  /**
   * The client writes its whole body before it reads, and the body is larger than the socket
   * buffers.
   */
  @ParameterizedTest
  @CsvSource({
    "POST /api/messages, localhost, X-Dure-Console, 413",
    "POST /api/messages, localhost, X-Other, 403",
    "POST /api/messages, other.example, X-Dure-Console, 421",
    "PUT /api/messages, localhost, X-Dure-Console, 405",
    "POST /health/other, localhost, X-Other, 404"
  })
  void clientReadsRejectionAfterSendingLargeBody(
      String request, String host, String header, int status) throws IOException {
    Socket socket =
        send(
            "%s HTTP/1.1\r\nHost: %s\r\n%s: 1\r\nContent-Length: %d\r\n\r\n"
                .formatted(request, host, header, 40 * MIB));
    sendBody(socket, 40 * MIB);

    assertThat(statusLine(socket)).startsWith("HTTP/1.1 " + status);
  }

  @Test
  void endlessBodyIsRejectedImmediatelyAndDisconnectedAtLimit() throws IOException {
    Socket socket =
        send("PUT / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000000000\r\n\r\n");

    assertThat(statusLine(socket)).startsWith("HTTP/1.1 405");
    assertThatThrownBy(() -> sendBody(socket, 2 * HttpReply.MAX_DISCARDED_BYTES))
        .isInstanceOf(IOException.class);
  }

  @Test
  void idleConnectionsDoNotLockOutProbes() throws IOException {
    for (int i = 0; i < 600; i++) {
      assertThat(statusLine(send(PROBE))).as("connection %d", i).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void unfinishedBodiesDoNotLockOutProbes() throws IOException {
    for (int i = 0; i < 20; i++) {
      Socket stalled =
          send("POST /health/live HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n");
      assertThat(statusLine(stalled)).startsWith("HTTP/1.1 200");
    }

    assertThat(statusLine(send(PROBE))).startsWith("HTTP/1.1 200");
  }

  @Test
  void oldestUnfinishedRequestIsEvicted() throws IOException {
    Socket oldest = send("PUT / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n");
    assertThat(statusLine(oldest)).startsWith("HTTP/1.1 405");
    for (int i = 0; i < 2 * RequestThreads.MAX_WAITING; i++) {
      send("GET /health/li");
    }

    assertThat(statusLine(send(PROBE))).startsWith("HTTP/1.1 200");
    oldest.setSoTimeout(1);
    // The server's request timeout is 30 s.
    await().atMost(Duration.ofSeconds(8)).until(() -> isClosed(oldest));
  }

  private static boolean isClosed(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read(new byte[1024]) < 0;
    } catch (SocketTimeoutException e) {
      return false;
    }
  }
}
