package io.dure.broker.config;

import io.dure.broker.request.Access;
import io.dure.broker.request.ControllerErrors;
import io.dure.broker.request.Denial;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.TopicImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Kafka's codes for the types of config resources, and code shared by the APIs that alter settings.
 */
public final class ConfigTypes {
  public static final byte TOPIC = 2;
  static final byte BROKER = 4;
  static final byte BROKER_LOGGER = 8;
  static final byte CLIENT_METRICS = 16;
  static final byte GROUP = 32;

  /** The requested change of one resource, or the reason for its refusal. */
  record Wanted(byte type, String name, Optional<Command.Alteration> alteration, String refusal) {
    static Wanted of(byte type, String name, Command.Alteration alteration) {
      return new Wanted(type, name, Optional.of(alteration), "");
    }

    static Wanted refused(byte type, String name, String refusal) {
      return new Wanted(type, name, Optional.empty(), refusal);
    }
  }

  record Key(byte type, String name) {}

  private ConfigTypes() {}

  /** The resource in the controller's terms; empty for types that the controller does not store. */
  static Optional<Command.ConfigTarget> target(byte type, String name) {
    return switch (type) {
      case TOPIC -> Optional.of(new Command.ConfigTarget.Topic(name));
      case BROKER -> of(ConfigResource.Kind.BROKER, name);
      case CLIENT_METRICS -> of(ConfigResource.Kind.CLIENT_METRICS, name);
      case GROUP -> of(ConfigResource.Kind.GROUP, name);
      default -> Optional.empty();
    };
  }

  private static Optional<Command.ConfigTarget> of(ConfigResource.Kind kind, String name) {
    return Optional.of(new Command.ConfigTarget.Of(new ConfigResource(kind, name)));
  }

  /**
   * What the client lacks to read or change the settings of a resource. Empty if it lacks nothing,
   * and for unknown types, which every API refuses.
   */
  static Optional<Denial> denial(Access access, AclOperation operation, byte type, String name) {
    return switch (type) {
      case TOPIC -> Denial.of(access, operation, ResourceType.TOPIC, name);
      case GROUP -> Denial.of(access, operation, ResourceType.GROUP, name);
      case BROKER, BROKER_LOGGER, CLIENT_METRICS -> Denial.onCluster(access, operation);
      default -> Optional.empty();
    };
  }

  /** Refuses all occurrences of resources that a request names more than once. */
  static List<Wanted> withoutRepeated(List<Wanted> wanted) {
    Set<Key> seen = new HashSet<>();
    Set<Key> repeated = new HashSet<>();
    for (Wanted each : wanted) {
      Key key = new Key(each.type(), each.name());
      if (!seen.add(key)) {
        repeated.add(key);
      }
    }
    List<Wanted> result = new ArrayList<>();
    for (Wanted each : wanted) {
      result.add(
          repeated.contains(new Key(each.type(), each.name()))
              ? Wanted.refused(each.type(), each.name(), "Each resource must appear at most once.")
              : each);
    }
    return result;
  }

  static Command command(List<Wanted> wanted, boolean validateOnly) {
    return new Command.AlterConfigs(
        wanted.stream().flatMap(each -> each.alteration().stream()).toList(), validateOnly);
  }

  /** One result for each entry of {@code wanted}, in the same order. */
  static List<CommandResult.Result> results(List<Wanted> wanted, CommandResult commandResult) {
    List<CommandResult.Result> decided =
        commandResult instanceof CommandResult.ConfigsAltered altered
            ? altered.resources()
            : List.of();
    List<CommandResult.Result> results = new ArrayList<>();
    int next = 0;
    for (Wanted each : wanted) {
      if (each.alteration().isEmpty()) {
        results.add(
            new CommandResult.Result(WireError.INVALID_REQUEST, Optional.of(each.refusal())));
      } else if (next < decided.size()) {
        results.add(decided.get(next++));
      } else {
        results.add(ControllerErrors.of(commandResult));
      }
    }
    return results;
  }

  /**
   * True if the image has the requested changes. Changes that append to or subtract from lists are
   * not checked.
   */
  static boolean isVisible(Wanted wanted, ClusterImage image) {
    if (wanted.alteration().isEmpty()) {
      return true;
    }
    Map<String, String> now =
        switch (wanted.alteration().get().target()) {
          case Command.ConfigTarget.Topic(String name) ->
              image.topic(name).map(TopicImage::configs).orElse(Map.of());
          case Command.ConfigTarget.Of(ConfigResource resource) -> image.configs().of(resource);
        };
    Map<String, String> left = new HashMap<>(now);
    for (Command.ConfigChange change : wanted.alteration().get().changes()) {
      String value = left.remove(change.key());
      boolean seen =
          switch (change.change()) {
            case SET -> change.value().equals(value);
            case DELETE -> value == null;
            case APPEND, SUBTRACT -> true;
          };
      if (!seen) {
        return false;
      }
    }
    return !wanted.alteration().get().replace() || left.isEmpty();
  }
}
