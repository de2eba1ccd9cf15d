package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.first;
import static io.dure.acceptance.mirror.Side.send;

import io.dure.acceptance.Brokers;
import io.dure.acceptance.Clients;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * A mirror reads the source over SASL_SSL with SCRAM and the documented permissions, and copies its
 * ACLs. The scenario's own clients are anonymous: a super user on the source, but not on Dure.
 */
final class SecurityCase {
  /** Dure's options. */
  static final String[] AUTHORIZER = {
    "-c",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "-c",
    "allow.everyone.if.no.acl.found=true"
  };

  private static final String PASSWORD = "password-of-the-source";
  private static final String MECHANISM = "SCRAM-SHA-512";
  private static final int PORT = 30;

  private final Clusters c;
  private final String address;

  private SecurityCase(Clusters clusters) {
    this.c = clusters;
    this.address = address(clusters.context());
  }

  /** Restarts the source's broker with an authorizer and a secure listener, and runs the case. */
  static void run(Clusters c) throws Exception {
    c.kafka().kill(1);
    c.kafka().configure(sourceSettings(c));
    c.kafka().start(1);
    c.dure().close();
    Brokers dure = c.context().singleBroker("secure", AUTHORIZER);
    new SecurityCase(Clusters.of(c.context(), c.kafka(), dure)).all();
  }

  private void all() throws Exception {
    Side source = c.source();
    for (String topic : List.of("secure-near", "secure-far", "secure-hidden")) {
      source.create(topic);
      source.write(topic, "0", "1");
    }
    source
        .admin()
        .alterConsumerGroupOffsets("secure", Map.of(first("secure-far"), new OffsetAndMetadata(1)))
        .all()
        .get();
    createUsers();
    String near = "deny ANONYMOUS read topic secure-near 127.0.0.0/8";
    String revoked = "allow app delete topic secure-far";
    Acls.add(
        source,
        "allow mirror read topic *",
        "allow mirror describe_configs topic *",
        "allow mirror describe group *",
        "allow mirror describe_configs group *",
        "allow mirror describe transactional_id *",
        "allow mirror describe cluster kafka-cluster",
        "allow mirror describe_configs cluster kafka-cluster",
        "allow ANONYMOUS all topic *",
        "allow ANONYMOUS all group *",
        "allow app write topic secure-far",
        "deny ANONYMOUS read topic secure-far 10.0.0.0/8",
        "deny mirror read topic secure-hidden",
        near,
        revoked);

    Mirror mirror = c.named("secure");
    Mirror.Output wrong = mirror.check(options("wrong", "secure-.*"));
    c.checks()
        .check(
            wrong.status() == 1
                && wrong.toString().toLowerCase(Locale.ROOT).contains("authenticat"),
            "check reports a wrong password",
            wrong.toString());
    Mirror.Output denied = mirror.check(options(PASSWORD, "secure-.*"));
    c.checks()
        .check(
            denied.status() == 1
                && denied.json().path("findings").toString().contains("secure-hidden"),
            "check reports a topic that cannot be read",
            denied.toString());
    Mirror.Output check = mirror.check(options(PASSWORD, "secure-(near|far)"));
    c.checks()
        .check(
            check.status() == 0 && check.json().path("users").toString().contains("\"app\""),
            "check passes and lists the users that need a password",
            check.toString());

    mirror.run("create", options(PASSWORD, "secure-(near|far)"));
    c.checkCopied("records are copied over SASL_SSL", "secure-far");
    c.checkEventually(
        "ACLs are copied", () -> Acls.has(c.copy(), near) && Acls.has(c.copy(), revoked));
    c.checkRejected(
        "a DENY for the client's network applies",
        TopicAuthorizationException.class,
        this::readNear);
    LossCases.checkKept(c, "secure-far", "0", "1");
    // Verification requires READ, which is denied on the other topic.
    c.checkVerified(mirror, "--topics", "secure-far");
    promoteBehindFence(mirror, revoked);
    checkPasswordIsSecret();
  }

  private Object readNear() {
    try (var consumer = Clients.consumer(c.copy().bootstrap(), Map.of())) {
      consumer.assign(List.of(first("secure-near")));
      return consumer.poll(Side.TIMEOUT).count() + " records";
    }
  }

  private void promoteBehindFence(Mirror mirror, String revoked) throws Exception {
    try (var app = c.source().producer(new HashMap<>(clientSettings("app", PASSWORD)))) {
      send(app, "secure-far", "k", "2");
      Acls.remove(c.source(), revoked);
      Acls.add(c.source(), Acls.FENCE);
      c.checkRejected(
          "DENY WRITE fences the source",
          TopicAuthorizationException.class,
          () -> send(app, "secure-far", "k", "fenced"));
    }
    mirror.promote();
    Collection<AclBinding> acls = Acls.of(c.copy());
    c.checks()
        .check(
            !acls.contains(Acls.parse(Acls.FENCE)) && !acls.contains(Acls.parse(revoked)),
            "neither the fence nor a deleted ACL exists on Dure",
            acls.toString());
    c.copy().write("secure-far", "3");
    LossCases.checkKept(c, "secure-far", "0", "1", "2", "3");
    c.checks()
        .checkEqual(
            1L,
            c.copy().committed("secure").get(first("secure-far")).offset(),
            "the group's offset is copied");
  }

  private void checkPasswordIsSecret() throws IOException {
    for (Path file : List.of(c.dure().log(1), Mirror.transcript(c.context()))) {
      c.checks()
          .check(
              !Files.readString(file).contains(PASSWORD),
              "the password is not in " + file.getFileName(),
              "it is");
    }
  }

  private void createUsers() throws Exception {
    var credential = new ScramCredentialInfo(ScramMechanism.fromMechanismName(MECHANISM), 4096);
    for (String user : List.of("mirror", "app")) {
      c.source()
          .admin()
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion(user, credential, PASSWORD)))
          .all()
          .get();
    }
  }

  private String[] options(String password, String topics) throws IOException {
    Path file = c.context().directory().resolve("source.properties");
    Files.write(
        file,
        clientSettings("mirror", password).entrySet().stream().map(Object::toString).toList());
    return new String[] {"--from", address, "--source-config", file.toString(), "--topics", topics};
  }

  private Map<String, String> clientSettings(String user, String password) {
    return Map.of(
        "bootstrap.servers",
        address,
        "security.protocol",
        "SASL_SSL",
        "sasl.mechanism",
        MECHANISM,
        "sasl.jaas.config",
        "%s required username=\"%s\" password=\"%s\";"
            .formatted(ScramLoginModule.class.getName(), user, password),
        "ssl.truststore.type",
        "PKCS12",
        "ssl.truststore.location",
        store(c.context()).toString(),
        "ssl.truststore.password",
        "changeit");
  }

  private static Map<String, String> sourceSettings(Clusters c) throws Exception {
    String store = store(c.context()).toString();
    var keytool =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-keystore",
                store));
    keytool.addAll(
        List.of("-storepass changeit -keyalg EC -dname CN=kafka -ext san=ip:127.0.0.1".split(" ")));
    Process process = new ProcessBuilder(keytool).redirectErrorStream(true).start();
    String output = process.inputReader().readAllAsString();
    if (process.waitFor() != 0) {
      throw new IOException("keytool failed to generate a certificate: " + output);
    }
    return Map.of(
        "listeners",
        "PLAINTEXT://" + c.kafka().address(1) + ",SASL_SSL://" + address(c.context()),
        "authorizer.class.name",
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users",
        "User:ANONYMOUS",
        "sasl.enabled.mechanisms",
        MECHANISM,
        "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config",
        ScramLoginModule.class.getName() + " required;",
        "ssl.keystore.type",
        "PKCS12",
        "ssl.keystore.location",
        store,
        "ssl.keystore.password",
        "changeit");
  }

  private static Path store(ScenarioContext context) {
    return context.directory().resolve("kafka.p12");
  }

  private static String address(ScenarioContext context) {
    return "127.0.0.1:" + context.port(PORT);
  }
}
