package io.dure.cli.config;

import static io.dure.text.ProgramName.DURE;

import io.dure.admin.AclText;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.config.Scope;
import io.dure.rpc.ProposedChange;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A configurable resource, as specified on the command line.
 *
 * @param name the name of a topic, group, or subscription; for brokers, the broker ID, or empty for
 *     all brokers
 */
record ConfigTarget(Kind kind, String name) {
  enum Kind {
    TOPIC("topic", ConfigResource.Type.TOPIC),
    BROKER("broker", ConfigResource.Type.BROKER),
    GROUP("group", ConfigResource.Type.GROUP),
    CLIENT_METRICS("client-metrics", ConfigResource.Type.CLIENT_METRICS);

    private final String word;
    private final ConfigResource.Type type;

    Kind(String word, ConfigResource.Type type) {
      this.word = word;
      this.type = type;
    }

    String word() {
      return word;
    }

    Scope scope() {
      return switch (this) {
        case TOPIC -> Scope.TOPIC;
        case BROKER -> Scope.BROKER;
        case GROUP -> Scope.GROUP;
        case CLIENT_METRICS -> Scope.CLIENT_METRICS;
      };
    }
  }

  private static final String ALL_BROKERS = "all";

  static Kind kind(String word) {
    for (Kind kind : Kind.values()) {
      if (kind.word.equals(word)) {
        return kind;
      }
    }
    throw new CommandException(
        "invalid resource type '" + word + "'; valid types: topic, broker, group, client-metrics");
  }

  static ConfigTarget of(String word, String name) {
    Kind kind = kind(word);
    if (kind == Kind.BROKER && !name.equals(ALL_BROKERS) && !name.matches("\\d{1,9}")) {
      throw new CommandException("expected a broker ID or 'all', but got " + name);
    }
    return new ConfigTarget(kind, kind == Kind.BROKER && name.equals(ALL_BROKERS) ? "" : name);
  }

  /** Returns the changes that give these settings to the named resources of this kind. */
  List<ProposedChange> proposals(List<String> names, Map<String, Optional<String>> settings) {
    return names.stream()
        .<ProposedChange>mapMulti((each, changes) -> {
          switch (kind) {
            case TOPIC -> changes.accept(new ProposedChange.ConfigureTopic(each, settings));
            case GROUP -> changes.accept(new ProposedChange.ConfigureGroup(each, settings));
            case BROKER ->
                changes.accept(
                    new ProposedChange.ConfigureBrokers(
                        Optional.of(each).filter(it -> !it.isEmpty()).map(Integer::valueOf),
                        settings));
            case CLIENT_METRICS -> {}
          }
        })
        .toList();
  }

  /** Returns the permission for an operation on the settings of this target. */
  RequiredAccess access(ClusterOptions cluster, AclOperation operation) {
    return switch (kind) {
      case TOPIC -> RequiredAccess.to(cluster, operation, ResourceType.TOPIC, List.of(name));
      case GROUP -> RequiredAccess.to(cluster, operation, ResourceType.GROUP, List.of(name));
      case BROKER, CLIENT_METRICS ->
          new RequiredAccess(cluster, List.of(AclText.word(operation) + " cluster"));
    };
  }

  /**
   * Returns a resource of the given kind from which all settings can be read, or empty if no such
   * resource exists yet.
   */
  static Optional<ConfigTarget> example(Kind kind, Admin admin) throws Exception {
    return switch (kind) {
      case TOPIC -> {
        List<String> topics =
            new ArrayList<>(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get());
        yield topics.stream().min(Comparator.naturalOrder()).map(t -> new ConfigTarget(kind, t));
      }
      case BROKER ->
          admin.describeCluster().nodes().get().stream()
              .min(Comparator.comparing(Node::id))
              .map(node -> new ConfigTarget(kind, node.idString()));
      // Groups and subscriptions have settings even if they do not exist.
      case GROUP, CLIENT_METRICS -> Optional.of(new ConfigTarget(kind, "any"));
    };
  }

  /**
   * Fails if the target is a broker that is not running. Only the broker itself can describe its
   * settings, so the client would otherwise wait for its timeout.
   */
  void requireRunning(Admin admin) throws Exception {
    if (kind != Kind.BROKER || name.isEmpty()) {
      return;
    }
    List<String> running =
        admin.describeCluster().nodes().get().stream()
            .sorted(Comparator.comparing(Node::id))
            .map(Node::idString)
            .toList();
    if (!running.contains(name)) {
      throw new CommandException(
          ("broker %s is not running; running brokers: %s (see " + DURE + " broker list)")
              .formatted(name, String.join(", ", running)));
    }
  }

  ConfigResource resource() {
    return new ConfigResource(kind.type, name);
  }

  @Override
  public String toString() {
    return kind.word + " " + (kind == Kind.BROKER && name.isEmpty() ? ALL_BROKERS : name);
  }
}
