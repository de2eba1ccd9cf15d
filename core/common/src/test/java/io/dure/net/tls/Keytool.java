package io.dure.net.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.util.ArrayList;
import java.util.List;

/** Creates keys and certificates with the JDK's {@code keytool}, in one PKCS12 key store. */
record Keytool(Path store) {
  private static final String PASSWORD = "secret";
  private static final String CA = "ca";

  /** Creates the CA that signs the certificates of {@link #issue}. */
  PrivateKeyEntry newCa(String subject) throws Exception {
    return generate(CA, subject, 365, "-ext", "bc:c");
  }

  PrivateKeyEntry issue(String subject, int days) throws Exception {
    String alias = "key" + System.nanoTime();
    return generate(alias, subject, days, "-signer", CA, "-ext", "san=ip:127.0.0.1,dns:localhost");
  }

  private PrivateKeyEntry generate(String alias, String subject, int days, String... more)
      throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-keyalg", "EC"));
    command.addAll(List.of("-alias", alias, "-dname", subject, "-validity", "" + days));
    command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
    command.addAll(List.of(more));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException("keytool failed: " + output);
    }
    char[] password = PASSWORD.toCharArray();
    return (PrivateKeyEntry)
        KeyStore.getInstance(store.toFile(), password)
            .getEntry(alias, new KeyStore.PasswordProtection(password));
  }
}
