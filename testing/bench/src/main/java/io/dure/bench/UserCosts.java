package io.dure.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.DureAdmin;
import io.dure.client.JaasEntry;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import java.io.IOException;
import java.io.Reader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs a command or loads a console page, as the admin if the cluster is secure, and returns its
 * cost. The brokers' CPU time includes their background work. A command's logins and requests come
 * from the brokers' table of clients. Only the elapsed time requires an idle machine.
 */
final class UserCosts {
  static final String CLIENT_FILE = "node-1/client/admin.properties";

  private static final Pattern REST_OF_SEARCH = Pattern.compile("\"rest\":\"([^\"]+)\"");

  private final Cluster cluster;
  private final String connected;
  private final Path launcher;
  private final DureAdmin observer;
  private final Optional<String> authorization;
  private final HttpClient http = HttpClient.newHttpClient();

  UserCosts(Cluster cluster, Path launcher) throws IOException {
    this.cluster = cluster;
    this.launcher = launcher.toAbsolutePath();
    Path clientFile = cluster.directory().resolve(CLIENT_FILE);
    Map<String, String> settings = new HashMap<>();
    if (Files.exists(clientFile)) {
      var properties = new Properties();
      try (Reader in = Files.newBufferedReader(clientFile)) {
        properties.load(in);
      }
      properties.forEach((key, value) -> settings.put(key.toString(), value.toString()));
    }
    connected =
        (settings.isEmpty() ? "" : " --command-config " + CLIENT_FILE)
            + " -b "
            + cluster.bootstrap();
    authorization = Optional.ofNullable(settings.get(JaasEntry.KEY)).map(UserCosts::basicLogin);
    settings.put("bootstrap.servers", cluster.bootstrap());
    settings.put("client.id", "observer");
    observer = DureAdmin.of(settings, 60_000);
  }

  private static String basicLogin(String jaas) {
    String credentials = "admin:" + JaasEntry.parse(jaas).orElseThrow().options().get("password");
    return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
  }

  /** Runs the arguments of {@code dure} with a shell, in the cluster's directory. */
  Figures ofCommand(String arguments) throws IOException, InterruptedException, ExecutionException {
    Path log = cluster.directory().resolve("command.log");
    var builder =
        new ProcessBuilder("sh", "-c", "exec \"$0\" " + arguments + connected, launcher.toString())
            .directory(cluster.directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("XDG_STATE_HOME", cluster.directory().toAbsolutePath().toString());
    List<ClientStatus> before = commandClients();
    double commandSeconds = ProcStat.exitedChildrenCpuSeconds();
    double brokerSeconds = ProcStat.cpuSeconds(cluster.pids());
    long startNs = System.nanoTime();
    if (builder.start().waitFor() != 0) {
      throw new IOException(arguments + " failed:\n" + Files.readString(log));
    }
    Figures figures =
        new Figures()
            .put("elapsed s", (System.nanoTime() - startNs) / 1e9)
            .put("command CPU s", ProcStat.exitedChildrenCpuSeconds() - commandSeconds)
            .put("broker CPU s", ProcStat.cpuSeconds(cluster.pids()) - brokerSeconds);
    List<ClientStatus> after = commandClients();
    return figures
        .put("logins", growth(before, after, ClientStatus::newConnections))
        .put("requests", growth(before, after, ClientStatus::requests));
  }

  private List<ClientStatus> commandClients() throws InterruptedException, ExecutionException {
    var commands = new Selection(Optional.empty(), Optional.of("dure-cli"), Optional.empty());
    return observer
        .call(new ListClients(commands, Scope.ALL, Optional.empty(), false, Order.RECENT))
        .clients();
  }

  private static double growth(
      List<ClientStatus> before,
      List<ClientStatus> after,
      Function<ClientStatus, ClientStatus.Count> count) {
    return after.stream().map(count).mapToDouble(ClientStatus.Count::total).sum()
        - before.stream().map(count).mapToDouble(ClientStatus.Count::total).sum();
  }

  /** Loads a page, and continues a search from the earliest record until it is complete. */
  Figures ofPage(String page) throws IOException, InterruptedException {
    double brokerSeconds = ProcStat.cpuSeconds(cluster.pids());
    long startNs = System.nanoTime();
    int requests = 0;
    double chars = 0;
    for (Optional<String> next = Optional.of(page); next.isPresent(); requests++) {
      String body = get(next.get());
      chars += body.length();
      Matcher rest = REST_OF_SEARCH.matcher(body);
      next =
          page.contains("from=earliest") && rest.find()
              ? Optional.of(page + "&at=" + URLEncoder.encode(rest.group(1), UTF_8))
              : Optional.empty();
    }
    return new Figures()
        .put("elapsed s", (System.nanoTime() - startNs) / 1e9)
        .put("broker CPU s", ProcStat.cpuSeconds(cluster.pids()) - brokerSeconds)
        .put("requests", requests)
        .put("KiB", chars / 1024);
  }

  private String get(String page) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + cluster.secondAddress(1) + "/" + page));
    authorization.ifPresent(login -> request.header("Authorization", login));
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
      throw new IOException(
          page + " failed with status " + response.statusCode() + ": " + response.body());
    }
    return response.body();
  }
}
