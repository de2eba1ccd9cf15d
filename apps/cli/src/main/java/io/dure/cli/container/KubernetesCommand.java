package io.dure.cli.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.base.Endpoint;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.text.ErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Reads what a pod cannot learn from its own specification. The Helm chart runs this command in an
 * init container, which Kubernetes restarts after a failure.
 */
@Command(name = "kubernetes", hidden = true, description = "Query the Kubernetes API from a pod.")
public final class KubernetesCommand {
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final int TIMEOUT_MS = 20_000;
  private static final int MAX_RESPONSE_BYTES = 4 << 20;

  /** A cloud provider needs up to a few minutes to create a load balancer. */
  private static final int ADDRESS_ATTEMPTS = 150;

  private static final int RETRY_BACKOFF_MS = 2_000;

  @Command(name = "node-label", description = "Print a label of a node.")
  void printLabel(
      @Parameters(paramLabel = "NODE", description = "Node name.") String node,
      @Parameters(paramLabel = "LABEL", description = "Label key.") String label) {
    TerminalOutput.standard().line(label(get("nodes/" + node), label));
  }

  @Command(name = "load-balancer", description = "Wait for the address of a service, and print it.")
  void printAddress(
      @Parameters(paramLabel = "NAMESPACE", description = "Namespace.") String namespace,
      @Parameters(paramLabel = "SERVICE", description = "Service name.") String service)
      throws InterruptedException {
    for (int attempt = 0; attempt < ADDRESS_ATTEMPTS; attempt++) {
      Optional<String> address = address(get("namespaces/" + namespace + "/services/" + service));
      if (address.isPresent()) {
        TerminalOutput.standard().line(address.get());
        return;
      }
      if (attempt == 0) {
        TerminalOutput.standardError().line("waiting for the load balancer of " + service);
      }
      Thread.sleep(RETRY_BACKOFF_MS);
    }
    throw new CommandException(
        "the service %s has no external address; see kubectl -n %s describe service %s"
            .formatted(service, namespace, service));
  }

  static String label(JsonNode node, String label) {
    String value = node.path("metadata").path("labels").path(label).asText();
    if (value.isEmpty()) {
      throw new CommandException(
          "the node %s has no label %s; add the label, or change the value racks.nodeLabel"
              .formatted(node.path("metadata").path("name").asText(), label));
    }
    return value;
  }

  /** Prefers the host name, because the IP addresses behind it may change. */
  static Optional<String> address(JsonNode service) {
    JsonNode first = service.path("status").path("loadBalancer").path("ingress").path(0);
    return Stream.of("hostname", "ip")
        .map(field -> first.path(field).asText())
        .filter(address -> !address.isEmpty())
        .findFirst();
  }

  private static JsonNode get(String resource) {
    String host = System.getenv("KUBERNETES_SERVICE_HOST");
    String port = System.getenv("KUBERNETES_SERVICE_PORT");
    if (host == null || port == null) {
      throw new CommandException("this command runs only in a Kubernetes pod");
    }
    URI uri =
        URI.create(
            "https://%s/api/v1/%s".formatted(new Endpoint(host, Integer.parseInt(port)), resource));
    try {
      var connection = (HttpsURLConnection) uri.toURL().openConnection();
      connection.setSSLSocketFactory(trustClusterCa().getSocketFactory());
      connection.setConnectTimeout(TIMEOUT_MS);
      connection.setReadTimeout(TIMEOUT_MS);
      connection.setInstanceFollowRedirects(false);
      connection.setRequestProperty("Accept", "application/json");
      connection.setRequestProperty(
          "Authorization", "Bearer " + Files.readString(ACCOUNT.resolve("token")).strip());
      if (connection.getResponseCode() != HttpsURLConnection.HTTP_OK) {
        throw new CommandException(
            "%s returned status %d; check that it exists, and that the service account may get it"
                .formatted(uri, connection.getResponseCode()));
      }
      try (InputStream body = connection.getInputStream()) {
        return new ObjectMapper().readTree(body.readNBytes(MAX_RESPONSE_BYTES));
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new CommandException("cannot read %s: %s".formatted(uri, ErrorText.of(e)));
    }
  }

  private static SSLContext trustClusterCa() throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream file = Files.newInputStream(ACCOUNT.resolve("ca.crt"))) {
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
        trusted.setCertificateEntry("ca-" + trusted.size(), each);
      }
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
