package io.dure.broker.config;

import io.dure.broker.request.ControllerErrors;
import io.dure.broker.request.Denial;
import io.dure.config.ShareGroupKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.Access;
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

/** Kafka's config resource type codes, and helpers shared by the APIs that alter settings. */
public final class ConfigTypes {
  public static final byte TOPIC = 2;
  static final byte BROKER = 4;
  static final byte BROKER_LOGGER = 8;
  static final byte CLIENT_METRICS = 16;
  static final byte GROUP = 32;

  /** The requested change to a resource, or the reason it was rejected. */
  record RequestedChange(
      byte type, String name, Optional<Command.Alteration> alteration, String rejection) {
    static RequestedChange of(byte type, String name, Command.Alteration alteration) {
      return new RequestedChange(type, name, Optional.of(alteration), "");
    }

    static RequestedChange rejected(byte type, String name, String rejection) {
      return new RequestedChange(type, name, Optional.empty(), rejection);
    }

    Key key() {
      return new Key(type, name);
    }
  }

  record Key(byte type, String name) {}

  private ConfigTypes() {}

  /**
   * Returns the controller's representation of the resource, or empty if the controller does not
   * store this type.
   */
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
   * Checks that the client may read or change the settings of a resource. Returns empty if it is
   * authorized or if the type is unknown, since every API rejects unknown types.
   */
  static Optional<Denial> denial(Access access, AclOperation operation, byte type, String name) {
    return switch (type) {
      case TOPIC -> Denial.of(access, operation, ResourceType.TOPIC, name);
      case GROUP -> Denial.of(access, operation, ResourceType.GROUP, name);
      case BROKER, BROKER_LOGGER, CLIENT_METRICS -> Denial.onCluster(access, operation);
      default -> Optional.empty();
    };
  }

  /** Rejects all occurrences of resources that appear more than once in a request. */
  static List<RequestedChange> rejectDuplicates(List<RequestedChange> requested) {
    Set<Key> seen = new HashSet<>();
    Set<Key> repeated = new HashSet<>();
    for (RequestedChange each : requested) {
      if (!seen.add(each.key())) {
        repeated.add(each.key());
      }
    }
    List<RequestedChange> result = new ArrayList<>();
    for (RequestedChange each : requested) {
      result.add(
          repeated.contains(each.key())
              ? RequestedChange.rejected(
                  each.type(), each.name(), "Each resource must appear at most once.")
              : each);
    }
    return result;
  }

  /** Returns one result for each entry of {@code requested}, in the same order. */
  static List<CommandResult.Result> results(
      List<RequestedChange> requested, CommandResult commandResult) {
    List<CommandResult.Result> decided =
        commandResult instanceof CommandResult.ConfigsAltered altered
            ? altered.resources()
            : List.of();
    List<CommandResult.Result> results = new ArrayList<>();
    int next = 0;
    for (RequestedChange each : requested) {
      if (each.alteration().isEmpty()) {
        results.add(
            new CommandResult.Result(WireError.INVALID_REQUEST, Optional.of(each.rejection())));
      } else if (next < decided.size()) {
        results.add(decided.get(next++));
      } else {
        results.add(ControllerErrors.of(commandResult));
      }
    }
    return results;
  }

  /**
   * Returns true if the image contains the requested changes. APPEND and SUBTRACT operations are
   * not checked.
   */
  static boolean isVisible(RequestedChange requested, ClusterImage image) {
    if (requested.alteration().isEmpty()) {
      return true;
    }
    Map<String, String> left =
        new HashMap<>(overrides(requested.alteration().get().target(), image));
    for (Command.ConfigChange change : requested.alteration().get().changes()) {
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
    left.remove(ShareGroupKeys.DEAD_LETTER_AUTHOR.key());
    return !requested.alteration().get().replace() || left.isEmpty();
  }

  static Map<String, String> overrides(Command.ConfigTarget target, ClusterImage image) {
    return switch (target) {
      case Command.ConfigTarget.Topic(String name) ->
          image.topic(name).map(TopicImage::configs).orElse(Map.of());
      case Command.ConfigTarget.Of(ConfigResource resource) -> image.configs().of(resource);
    };
  }
}
