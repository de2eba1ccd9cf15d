package io.dure.acceptance.mirror;

import io.dure.acceptance.Brokers;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.security.plain.PlainLoginModule;

/**
 * Mirrors a source that allows everything for which it has no ACL, as Amazon MSK does by default,
 * into a secure cluster. The scenario's own clients are super users on both.
 */
public final class AclsScenario implements Scenario {
  private static final List<Case> CASES =
      List.of(
          new Case("steps", AclCases::printedSteps),
          new Case("fence", AclCases::wrongFence),
          new Case("moved", AclCases::movedApplication),
          new Case("options", AclCases::options));

  @Override
  public String name() {
    return "mirror-acls";
  }

  @Override
  public String description() {
    return "migrations from Apache Kafka with allow.everyone.if.no.acl.found to a secure cluster";
  }

  @Override
  public List<String> cases() {
    return Case.names(CASES);
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    List<Case> cases = Case.selected(CASES, context);
    List<String> versions = List.of(Kafka.currentVersion(), "2.8.2");
    for (String version : versions) {
      try (var kafka = new Kafka(context, version, 1);
          Brokers dure = context.singleBroker("dure-" + version, "--secure")) {
        kafka.configure(settings(context, kafka));
        kafka.startAll();
        try (var source = new Side(kafka.bootstrap());
            var copy = Side.of(Clusters.adminFile(dure))) {
          var clusters = new Clusters(context, kafka, dure, source, copy);
          AclCases.createUser(clusters);
          for (Case one : cases) {
            Acls.removeAll(source);
            Acls.removeAll(copy);
            one.run(clusters);
          }
        }
      }
    }
    context
        .checks()
        .summary("%d cases with Kafka %s", cases.size(), String.join(" and ", versions));
  }

  private static Map<String, String> settings(ScenarioContext context, Kafka kafka) {
    return Map.of(
        "listeners",
        "PLAINTEXT://" + kafka.address(1) + ",SASL_PLAINTEXT://" + AclCases.address(context),
        "authorizer.class.name",
        kafka.usesZooKeeper()
            ? "kafka.security.authorizer.AclAuthorizer"
            : "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found",
        "true",
        "super.users",
        "User:ANONYMOUS;User:admin",
        "sasl.enabled.mechanisms",
        "PLAIN",
        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
        PlainLoginModule.class.getName()
            + " required user_admin=secret user_mirror=secret user_app=secret;");
  }
}
