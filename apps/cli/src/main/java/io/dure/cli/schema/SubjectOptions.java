package io.dure.cli.schema;

import io.dure.admin.RegistryClient;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Topics;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.AuthorizationException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The cluster and the subject of a command. */
final class SubjectOptions {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      paramLabel = "SUBJECT",
      description = "Subject, or a topic for its subject TOPIC-value.")
  String name = "";

  RegistryClient registry() {
    return cluster.connection().registry();
  }

  /**
   * Returns the subject that the name denotes. The subject of a topic takes precedence, because it
   * is the one that serializers use.
   */
  String subject() throws ExecutionException, InterruptedException {
    Set<String> topics;
    try (Admin admin = cluster.connection().admin()) {
      topics = Topics.names(admin);
    }
    String ofValues = name + "-value";
    if (hasSuffix(name)) {
      // If both are topics, api-key is the only way to name the subject of the keys of api.
      boolean isSubject = topics.contains(name.substring(0, name.lastIndexOf('-')));
      return topics.contains(name) && !isSubject ? ofValues : name;
    }
    return topics.contains(name) || exists(ofValues) ? ofValues : name;
  }

  static boolean hasSuffix(String subject) {
    return subject.endsWith("-value") || subject.endsWith("-key");
  }

  private boolean exists(String subject) {
    try {
      return !registry().versions(subject).isEmpty();
    } catch (AuthorizationException denied) {
      return false; // the command's own request reports the denial
    }
  }
}
