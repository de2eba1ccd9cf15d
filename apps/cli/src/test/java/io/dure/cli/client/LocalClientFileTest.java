package io.dure.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.pki.AdminFiles;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a command uses the admin client file in the current directory. */
class LocalClientFileTest {
  private static final String CLOSED_ADDRESS = "127.0.0.1:1";

  @TempDir private Path directory;
  private List<Path> data = List.of();

  @BeforeEach
  void write() throws Exception {
    data = List.of(directory.resolve("none"), directory.resolve("one"), directory.resolve("two"));
    write("one", "127.0.0.1:1,127.0.0.1:2");
    write("two", "10.0.0.1:9092");
  }

  private void write(String name, String bootstrap) throws IOException {
    new AdminFiles(bootstrap, "secret", "a certificate", Optional.empty())
        .write(Files.createDirectories(directory.resolve(name)), directory.resolve(name));
  }

  private Path file(String name) {
    return directory.resolve(name).resolve("client/admin.properties");
  }

  @Test
  void fileMatchingBootstrapAddressIsUsed() {
    assertThat(LocalClientFile.find(data, CLOSED_ADDRESS, false)).contains(file("one"));
    assertThat(LocalClientFile.find(data, "127.0.0.1:3,127.0.0.1:2", false)).contains(file("one"));
    assertThat(LocalClientFile.find(data, "127.0.0.1:3", false)).isEmpty();
  }

  @Test
  void localFileIsUsedWithoutBootstrapOption() {
    assertThat(LocalClientFile.find(data, "127.0.0.1:3", true)).contains(file("one"));
    assertThat(LocalClientFile.find(data.subList(2, 3), "127.0.0.1:3", true)).contains(file("two"));
  }

  @Test
  void fileIsIgnoredForPlaintextClusterAtSameAddress() throws Exception {
    try (var open = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread.ofPlatform().daemon().start(() -> serveApiVersions(open));
      String address = "127.0.0.1:" + open.getLocalPort();
      write("one", address);

      assertThat(LocalClientFile.find(data, address, false)).isEmpty();
      assertThat(LocalClientFile.find(data, address, true)).isEmpty();
    }
  }

  /** Responds to ApiVersions requests with only the fields that the command reads. */
  private static void serveApiVersions(ServerSocket open) {
    while (!open.isClosed()) {
      try (Socket client = open.accept()) {
        var in = new DataInputStream(client.getInputStream());
        in.skipNBytes(8);
        var out = new DataOutputStream(client.getOutputStream());
        out.writeInt(6);
        out.writeInt(in.readInt());
        out.writeShort(0);
      } catch (IOException over) {
        // the test has closed the socket
      }
    }
  }
}
