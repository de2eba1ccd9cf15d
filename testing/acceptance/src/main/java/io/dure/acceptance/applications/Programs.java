package io.dure.acceptance.applications;

import io.dure.acceptance.Await;
import io.dure.acceptance.Child;
import io.dure.acceptance.ScenarioContext;
import io.dure.acceptance.connect.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Installs and starts the applications, which stop with the scenario. Each has its own client. */
record Programs(ScenarioContext context, String bootstrap) {
  /** The default of a producer's {@code transaction.timeout.ms}. */
  static final int DEFAULT_TIMEOUT_MS = 60_000;

  /** Runs a command to its end, and returns its output. */
  static String output(ScenarioContext context, String name, List<String> command)
      throws Exception {
    var lines = new StringJoiner("\n");
    Child child = Child.start(context.directory(), name, lines::add, command);
    if (child.awaitExit(900) != 0) {
      throw new IOException(command + " failed: " + lines + child.errorTail());
    }
    return lines.toString();
  }

  /** Installs an application, and returns its directory. */
  static String install(ScenarioContext context, String name) throws Exception {
    return output(
        context,
        "install",
        List.of(System.getenv("DURE_HOME") + "/testing/acceptance/applications/install", name));
  }

  private Child start(String name, String application, String main, List<String> args)
      throws Exception {
    String lib = install(context, application);
    return context.register(
        Child.start(
            context.directory(), name, _ -> {}, main, args, lib + "/classes:" + lib + "/*"));
  }

  Child spring(String input, String output, int timeoutMs, int pauseMs) throws Exception {
    return start(
        output,
        "spring",
        "SpringCopy",
        List.of(bootstrap, input, output, "" + timeoutMs, "" + pauseMs));
  }

  /** Starts a Flink job, from its latest checkpoint if it has one. */
  Child flink(String input, String output, int timeoutMs, int pauseMs) throws Exception {
    Path state = Files.createDirectories(context.directory().resolve(output));
    var args = new ArrayList<>(List.of(bootstrap, input, output, "" + timeoutMs, "" + pauseMs));
    args.add("execution.checkpointing.dir=" + state.toUri());
    args.add("io.tmp.dirs=" + state);
    try (Stream<Path> files = Files.walk(state)) {
      files
          .filter(it -> it.endsWith("_metadata"))
          .max(Comparator.comparingLong(it -> it.toFile().lastModified()))
          .ifPresent(it -> args.add("execution.state-recovery.path=" + it.toUri()));
    }
    return start(output, "flink", "FlinkCopy", args);
  }

  /** Starts MirrorMaker 2, which copies a topic to {@code source.TOPIC} in the same cluster. */
  Child mirrorMaker(String topic) throws Exception {
    String settings =
        """
        clusters=source,target
        source.bootstrap.servers=%s
        target.bootstrap.servers=%s
        source->target.enabled=true
        source->target.topics=%s
        """
            .formatted(bootstrap, bootstrap, topic);
    return connect("mirrormaker", "org.apache.kafka.connect.mirror.MirrorMaker", settings);
  }

  /** Starts a Connect worker with Debezium, which copies each table to {@code db.public.TABLE}. */
  Child debezium(int restPort, int databasePort) throws Exception {
    String settings =
        """
        bootstrap.servers=%s
        listeners=http://127.0.0.1:%d
        group.id=debezium
        config.storage.topic=debezium-configs
        offset.storage.topic=debezium-offsets
        status.storage.topic=debezium-status
        key.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter=org.apache.kafka.connect.json.JsonConverter
        plugin.discovery=service_load
        """
            .formatted(bootstrap, restPort);
    String connector =
        """
        {"connector.class": "io.debezium.connector.postgresql.PostgresConnector",
         "database.hostname": "127.0.0.1", "database.port": "%d", "database.user": "postgres",
         "database.dbname": "postgres", "plugin.name": "pgoutput", "topic.prefix": "db"}
        """
            .formatted(databasePort);
    Child worker = connect("debezium", "org.apache.kafka.connect.cli.ConnectDistributed", settings);
    try (var rest = new RestClient()) {
      Await.until(
          "Debezium's connector is created",
          Output.TIMEOUT,
          () -> rest.request("PUT", restPort, "/connectors/db/config", connector).has("name"),
          worker::errorTail);
    }
    return worker;
  }

  private Child connect(String name, String main, String settings) throws Exception {
    Path file = Files.writeString(context.directory().resolve(name + ".properties"), settings);
    return start(name, "connect", main, List.of(file.toString()));
  }
}
