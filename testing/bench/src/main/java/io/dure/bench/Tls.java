package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One certificate for 127.0.0.1 that all brokers present and all brokers and clients trust, so that
 * both systems do the same TLS work.
 */
record Tls(Path store) {
  private static final String PASSWORD = "benchmark";

  /** Generates the certificate with keytool, in a new file under {@code directory}. */
  static Tls generate(Path directory) throws IOException, InterruptedException {
    Path store = Files.createTempDirectory(directory, "bench-tls-").resolve("store.p12");
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-genkeypair",
            "-alias",
            "broker",
            "-keyalg",
            "EC",
            "-groupname",
            "secp256r1",
            "-dname",
            "CN=bench",
            "-ext",
            "san=ip:127.0.0.1",
            "-storetype",
            "PKCS12",
            "-keystore",
            store.toString(),
            "-storepass",
            PASSWORD);
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes());
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool failed to generate a certificate: " + output);
    }
    return new Tls(store);
  }

  Map<String, String> brokerSettings() {
    var settings = new TreeMap<>(trust());
    settings.put("ssl.keystore.type", "PKCS12");
    settings.put("ssl.keystore.location", store.toString());
    settings.put("ssl.keystore.password", PASSWORD);
    return settings;
  }

  Map<String, String> clientSettings() {
    var settings = new TreeMap<>(trust());
    settings.put("security.protocol", "SSL");
    return settings;
  }

  private Map<String, String> trust() {
    return Map.of(
        "ssl.truststore.type",
        "PKCS12",
        "ssl.truststore.location",
        store.toString(),
        "ssl.truststore.password",
        PASSWORD);
  }

  void delete() throws IOException {
    Files.deleteIfExists(store);
    Files.deleteIfExists(store.getParent());
  }
}
