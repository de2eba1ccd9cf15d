package io.dure.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.http.ConsoleSettings;
import io.dure.http.ConsoleSettings.Write;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the pages for programs with a host name that a website could direct to the broker. */
class RebindingTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, site.example,     Accept,          false",
    "127.0.0.1, localhost,        Accept-Language, true",
    "127.0.0.1, broker-1.example, Accept,          true",
    "0.0.0.0,   site.example,     Accept-Language, false",
    "0.0.0.0,   dure-0.dure.svc,  Accept,          true"
  })
  void onlyProgramsOnOtherMachinesMayUseAnyName(
      String address, String name, String header, boolean isServed) throws IOException {
    var node = new FakeNode();
    node.waitsFor = List.of("no leader is known");
    try (var console = new Console(node, node, node)) {
      var settings =
          new ConsoleSettings(
              new Endpoint(address, 0),
              0,
              Write.LOCAL,
              List.of("broker-1.example"),
              List.of(),
              Optional.empty(),
              Optional.empty());
      int port = console.open(settings).port();
      String headers = "Host: %s:%d\r\n%s: *\r\n".formatted(name, port, header);

      assertThat(get(port, "/metrics", headers)).startsWith("HTTP/1.1 " + (isServed ? 200 : 421));
      assertThat(get(port, "/health/live", headers)).startsWith("HTTP/1.1 200");
      String ready = get(port, "/health/ready", headers);
      assertThat(ready).startsWith("HTTP/1.1 503");
      assertThat(ready.contains("no leader is known")).isEqualTo(isServed);
    }
  }

  private static String get(int port, String path, String headers) throws IOException {
    try (var socket = new Socket("127.0.0.1", port)) {
      String request = "GET " + path + " HTTP/1.1\r\n" + headers + "Connection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
