package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.first;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.acceptance.Child;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.tools.AclCommand;

/** The cases of {@link AclsScenario}. The source has the users mirror and app, and Dure has app. */
final class AclCases {
  private static final int PORT = 30;

  private static final String[] GRANTS = {
    "allow mirror read topic *",
    "allow mirror describe_configs topic *",
    "allow mirror describe group *",
    "allow mirror describe_configs group *",
    "allow mirror describe transactional_id *"
  };

  private AclCases() {}

  /** The application has no ACL, and one other topic has. The operator does what check prints. */
  static void printedSteps(Clusters c) throws Exception {
    String topic = "steps-open";
    String group = "steps";
    for (String name : List.of(topic, "steps-guarded")) {
      c.source().create(name);
      c.source().write(name, "0");
    }
    c.source().commit(group, topic, 1);
    c.source().setQuota("steps-client", 1e6);
    Acls.add(c.source(), "allow other read topic steps-guarded");
    Mirror mirror = c.named("steps");
    try (Side app = Side.of(clientFile(c, "app"))) {
      Mirror.Output check = mirror.check(from(c, "steps-.*"));
      c.check(
          check.status() == 1 && check.mentions("allow.everyone", "super.users", topic),
          "check fails, because Dure would deny the application",
          check);
      runCommands(c, check, "hides");
      app.write(topic, "1");
      app.commit(group, topic, 2);
      c.checks()
          .checkEqual(
              List.of("0", "1"), app.values(topic), "the printed grants deny no application");

      Acls.add(
          c.copy(),
          "allow app read topic " + topic,
          "allow app write topic " + topic,
          "allow app read group " + group);
      check = mirror.check(from(c, "steps-.*"));
      c.check(
          check.status() == 0 && check.mentions("steps-guarded", "steps-client"),
          "with ACLs on Dure, check passes, and lists the hidden topic and the quota",
          check);
      mirror.run("create", from(c, "steps-.*"));
      checkValues(c, "the topic is copied", topic, "steps-guarded");
      runCommands(c, check, "fence");
      c.checkEventually("the printed fence stops the producer", () -> isDenied(app, topic));
    }
    mirror.promote();
    checkValues(c, "the mirror has kept its access", topic);
    checkOnDure(c, topic, group);
    mirror.run("delete");
  }

  /** A DENY rule for all topics is their first ACL, and therefore also denies the mirror. */
  static void wrongFence(Clusters c) throws Exception {
    String topic = "fence";
    c.source().create(topic);
    c.source().write(topic, "0");
    Acls.add(c.copy(), "allow app all topic " + topic);
    Mirror mirror = c.named(topic);
    mirror.run("create", from(c, topic));
    c.awaitCopied(topic);
    Acls.add(c.source(), Acls.FENCE);
    Mirror.Output output = mirror.attemptPromotion();
    c.check(
        output.status() == 1
            && output.mentions("may no longer describe")
            && !output.mentions("deleted")
            && !output.mentions("failover"),
        "the promotion names the denial, and recommends no failover",
        output);
    Acls.remove(c.source(), Acls.FENCE);
    mirror.promote();
    mirror.run("delete");
  }

  /** An application has moved, and its ACLs are then removed from the source. */
  static void movedApplication(Clusters c) throws Exception {
    String topic = "moved-orders";
    String[] rights = {
      "allow app all topic " + topic,
      "allow app read group moved",
      "allow app write transactional_id moved"
    };
    String unrelated = "allow other read topic moved-later";
    c.source().create(topic);
    c.source().create("moved-later");
    c.source().write(topic, "0");
    c.source().commit("moved", topic, 1);
    Acls.add(c.source(), rights);
    Acls.add(c.source(), unrelated, "allow another read topic moved-later");
    Acls.add(c.source(), GRANTS);
    Mirror mirror = c.named("moved");
    mirror.run("create", from(c, "moved-.*", "--wide-acls"));
    c.awaitCopied(topic, "moved-later");
    mirror.run("promote", "--yes", "--topics", topic);
    Acls.remove(c.source(), rights);
    Acls.remove(c.source(), unrelated);
    c.checkEventually("the other topic's ACLs follow", () -> !Acls.has(c.copy(), unrelated));
    checkOnDure(c, topic, "moved");
    try (Side app = appOnDure(c)) {
      app.transactional("moved").close();
    }
    JsonNode problems = mirror.status().path("problemCodes");
    c.check(problems.toString().contains("ACLS_KEPT"), "status reports the kept ACLs", problems);
    mirror.erase();
  }

  /** The mirror's user may not read the ACLs, and the selection changes later. */
  static void options(Clusters c) throws Exception {
    for (String topic : List.of("options-a", "options-b")) {
      c.source().create(topic);
      c.source().write(topic, "0");
      c.source().commit(topic, topic, 1);
    }
    Acls.add(c.source(), "allow other describe cluster kafka-cluster");
    Mirror mirror = c.named("options");
    Mirror.Output output = mirror.attempt("create", from(c, "options-.*"));
    c.check(output.status() == 1 && output.mentions("--no-acls"), "create fails", output);
    output = mirror.check(from(c, "options-.*", "--no-acls"));
    c.check(output.status() == 0, "with --no-acls, the check passes", output);
    mirror.run(
        "create",
        from(c, "options-.*", "--skip-check", "--exclude", ".*-b", "--groups", "options-a"));
    c.awaitCopied("options-a");
    c.checkBlocked(mirror, "the denial of DescribeAcls", "ACLs");
    mirror.run("promote", "--cancel");
    mirror.run("alter", "--no-acls", "--exclude", "", "--groups", "options-.*");
    mirror.promote();
    checkValues(c, "alter lets the promotion complete", "options-a", "options-b");
    c.checks().checkEqual(1L, c.copy().committed("options-b", "options-b"), "alter adds a group");
    mirror.run("delete");
  }

  /** Compares the topics through consumers, because {@link RawLog} cannot authenticate. */
  private static void checkValues(Clusters c, String what, String... topics) throws Exception {
    c.awaitCopied(topics);
    for (String topic : topics) {
      c.checks().checkEqual(c.source().values(topic), c.copy().values(topic), what + ": " + topic);
    }
  }

  /** Checks that the application can write, consume and commit on Dure. */
  private static void checkOnDure(Clusters c, String topic, String group) throws Exception {
    try (Side app = appOnDure(c)) {
      app.write(topic, "on Dure");
      app.commit(group, topic, app.values(topic).size());
      c.checks()
          .checkEqual(
              c.copy().offsets(first(topic)).end(),
              app.committed(group, topic),
              "the application works on Dure");
    }
  }

  private static boolean isDenied(Side app, String topic) throws Exception {
    try {
      app.write(topic, "before the fence");
      return false;
    } catch (ExecutionException e) {
      return e.getCause() instanceof TopicAuthorizationException;
    }
  }

  /** Runs the commands of the finding whose message has the word, with Kafka's tool. */
  private static void runCommands(Clusters c, Mirror.Output check, String word) throws Exception {
    List<String> commands =
        check
            .json()
            .path("findings")
            .valueStream()
            .filter(it -> it.path("message").asText().contains(word))
            .flatMap(it -> it.path("remedy").asText().lines())
            .filter(it -> it.startsWith("kafka-acls.sh"))
            .toList();
    c.check(!commands.isEmpty(), "check prints commands (" + word + ")", check);
    String file = clientFile(c, "admin").toString();
    for (String command : commands) {
      String[] words = command.replace("'", "").replace("admin.properties", file).split(" ");
      List<String> arguments = Stream.of(words).skip(1).toList();
      try (var tool =
          Child.start(c.context().directory(), "acls", _ -> {}, AclCommand.class, arguments)) {
        c.check(tool.awaitExit(120) == 0, command, tool.errorTail());
      }
    }
  }

  private static String[] from(Clusters c, String topics, String... more) throws IOException {
    String file = clientFile(c, "mirror").toString();
    return Stream.concat(Stream.of("--source-config", file, "--topics", topics), Stream.of(more))
        .toArray(String[]::new);
  }

  /** Writes the client file of a user of the source. */
  private static Path clientFile(Clusters c, String user) throws IOException {
    return Files.write(
        c.context().directory().resolve("source-" + user + ".properties"),
        List.of(
            "bootstrap.servers=" + address(c.context()),
            "security.protocol=SASL_PLAINTEXT",
            "sasl.mechanism=PLAIN",
            "sasl.jaas.config=%s required username=%s password=secret;"
                .formatted(PlainLoginModule.class.getName(), user)));
  }

  private static Side appOnDure(Clusters c) throws IOException {
    return Side.of(c.dure().data(1).resolveSibling("app.properties"));
  }

  static void createUser(Clusters c) throws Exception {
    String files = c.dure().data(1).getParent().toString();
    Mirror.Output output = c.named("any").dure("user", "create", "app", "--files", files);
    c.check(output.status() == 0, "the application has a user on Dure", output);
  }

  /** Returns the address at which the source authenticates its clients. */
  static String address(ScenarioContext context) {
    return "127.0.0.1:" + context.port(PORT);
  }
}
