package io.dure.acceptance.applications;

import io.dure.acceptance.Await;
import io.dure.acceptance.Child;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A PostgreSQL server with the table {@code numbers}. It stops with the scenario. */
final class Postgres {
  private final Child session;

  Postgres(ScenarioContext context, int port) throws Exception {
    String bin = Programs.install(context, "postgresql") + "/";
    // The server's user cannot enter the scenario's directory.
    Path data = Files.createTempDirectory("accept-postgres-");
    context.<AutoCloseable>register(() -> ScenarioContext.delete(data));
    if (isRoot()) {
      Files.setOwner(
          data,
          data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    }
    Programs.output(
        context,
        "initdb",
        unprivileged(
            bin + "initdb",
            "--no-sync",
            "--auth=trust",
            "--username=postgres",
            "--pgdata=" + data));
    List<String> start =
        unprivileged(
            bin + "postgres",
            "-D" + data,
            "-k" + data,
            "-h127.0.0.1",
            "-p" + port,
            "--wal_level=logical");
    Child server = Child.start(context.directory(), "postgres", _ -> {}, start);
    context.<AutoCloseable>register(server::stop);
    String url = "postgresql://postgres@127.0.0.1:" + port;
    List<String> create =
        List.of(bin + "psql", "-Xc", "CREATE TABLE numbers (n int PRIMARY KEY)", url);
    Await.until(
        "PostgreSQL is ready",
        Output.TIMEOUT,
        () -> Programs.output(context, "psql", create).contains("CREATE"),
        server::errorTail);
    session =
        context.register(
            Child.start(context.directory(), "psql", _ -> {}, List.of(bin + "psql", "-X", url)));
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  /** PostgreSQL does not run as root. */
  private static List<String> unprivileged(String... command) {
    Stream<String> prefix =
        isRoot()
            ? Stream.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups")
            : Stream.empty();
    return Stream.concat(prefix, Stream.of(command)).toList();
  }

  void insert(int number) throws IOException {
    session.sendLine("INSERT INTO numbers VALUES (" + number + ");");
  }
}
