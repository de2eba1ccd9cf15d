package io.dure.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Commands whose broker closes connections, while another broker of its local cluster responds. */
@Tag("slow")
class WithdrawnBrokerTest {
  private final List<AutoCloseable> resources = new ArrayList<>();
  private String withdrawn;
  private String healthy;

  @BeforeEach
  void startBrokers() throws IOException {
    withdrawn = listen(false);
    healthy = listen(true);
    // Commands recognize a local broker by its command line.
    Process broker =
        new ProcessBuilder(
                "sh",
                "-c",
                "echo; read line",
                "io.dure.server.Main",
                "--listen",
                healthy,
                "--join",
                withdrawn)
            .start();
    resources.add(broker::destroy);
    assertThat(broker.getInputStream().read()).isEqualTo('\n');
  }

  @AfterEach
  void stopBrokers() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private String listen(boolean responds) throws IOException {
    var server = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    resources.add(server);
    Thread.startVirtualThread(() -> {
      while (!server.isClosed()) {
        try (Socket client = server.accept()) {
          if (responds) {
            respondToApiVersions(client);
          }
        } catch (IOException _) {
          // The client has disconnected, or the test has ended.
        }
      }
    });
    return "127.0.0.1:" + server.getLocalPort();
  }

  /** The response has the request's correlation ID, no error, and an empty list. */
  private static void respondToApiVersions(Socket client) throws IOException {
    var in = new DataInputStream(client.getInputStream());
    int correlationId = ByteBuffer.wrap(in.readNBytes(in.readInt())).getInt(4);
    client
        .getOutputStream()
        .write(ByteBuffer.allocate(14).putInt(10).putInt(correlationId).array());
  }

  @Test
  void withdrawnDefaultBrokerIsReplacedByTheOthers() {
    var options = new ClusterOptions();
    options.bootstrap = withdrawn;

    assertThat(ConnectionProbe.responding(options.connection().probeBootstrap()))
        .containsExactly(healthy);
  }

  @Test
  void errorForAnExplicitAddressNamesTheOthers() {
    var command = new CommandLine(CommandLine.Model.CommandSpec.create());
    var options = new ClusterOptions();
    options.command = command.getCommandSpec();
    command
        .addMixin("cluster", options)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .parseArgs("-b", withdrawn);

    assertThatThrownBy(options.connection()::client)
        .hasMessageContaining("closed without a response")
        .hasMessageContaining("Use -b " + healthy);
  }
}
