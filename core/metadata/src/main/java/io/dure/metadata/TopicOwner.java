package io.dure.metadata;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.TopicId;
import io.dure.metadata.TopicOwner.Action;
import io.dure.wire.WireError;
import java.util.Map;
import java.util.Optional;

/**
 * The component that controls a topic, and the actions that it forbids. Derived from the image.
 *
 * <p>A topic has at most one owner: a mirror, a running restore, or the coordinators of groups or
 * transactions. One table lists the actions that each owner forbids, and supplies their errors.
 */
public enum TopicOwner {
  NONE,
  /** A mirror, until the topic is promoted or failed over. */
  MIRROR,
  /** A restore, while it runs. */
  RESTORE,
  GROUPS,
  TRANSACTIONS,
  /** The schema registry; see {@link RegistryTopic}. */
  REGISTRY,
  /** An internal topic of Kafka that Dure does not use. */
  RESERVED;

  public enum Action {
    READ,
    /** A client's write, which is checked on arrival. It also needs {@link #APPEND}. */
    PRODUCE,
    /** Any write but that of a copied batch, even by a broker. The leader checks it. */
    APPEND,
    DELETE_RECORDS,
    ADD_PARTITIONS,
    DELETE;

    /** Returns the response to this action on a topic, if its owner forbids it. */
    public Optional<Rejection> rejection(ClusterImage image, TopicId id) {
      TopicOwner owner = of(image, id);
      return owner.forbids(this)
          ? Optional.of(new Rejection(owner.error(image, id, this), owner.reason(image, id, this)))
          : Optional.empty();
    }
  }

  public record Rejection(WireError error, String reason) {}

  public static TopicOwner of(ClusterImage image, TopicId id) {
    if (image.mirrors().isReadOnly(id)) {
      return MIRROR;
    }
    return image.backup().restoring(id).isPresent()
        ? RESTORE
        : image.topic(id).map(it -> of(it.name(), it.configs())).orElse(NONE);
  }

  private static TopicOwner of(String name, Map<String, String> overrides) {
    return RegistryTopic.isEnabled(name, overrides) ? REGISTRY : ofName(name);
  }

  private static TopicOwner ofName(String name) {
    return switch (name) {
      case "__consumer_offsets" -> GROUPS;
      case "__transaction_state" -> TRANSACTIONS;
      case "__share_group_state" -> RESERVED;
      default -> NONE;
    };
  }

  public static boolean isInternal(String name) {
    return ofName(name) != NONE;
  }

  public boolean forbids(Action action) {
    return switch (action) {
      // An application that read a part of the log would take it for the whole.
      case READ -> this == RESTORE;
      case PRODUCE ->
          this == GROUPS || this == TRANSACTIONS || this == RESERVED || this == REGISTRY;
      case APPEND -> this == MIRROR || this == RESTORE;
      case DELETE -> this == MIRROR || this == RESTORE || this == REGISTRY;
      // The partition of a group or a transaction depends on the number of partitions.
      case ADD_PARTITIONS, DELETE_RECORDS -> this != NONE;
    };
  }

  private WireError error(ClusterImage image, TopicId id, Action action) {
    return switch (action) {
      case READ -> WireError.OFFSET_NOT_AVAILABLE;
      case ADD_PARTITIONS, DELETE -> WireError.POLICY_VIOLATION;
      case PRODUCE, APPEND, DELETE_RECORDS -> {
        if (!forbids(Action.APPEND)) {
          yield WireError.INVALID_TOPIC_EXCEPTION;
        }
        // A switch or restore may have completed without this broker knowing, so clients retry.
        yield image.mirrors().topic(id).filter(it -> it.phase().isCopying()).isPresent()
            ? WireError.POLICY_VIOLATION
            : WireError.NOT_ENOUGH_REPLICAS;
      }
    };
  }

  private String reason(ClusterImage image, TopicId id, Action action) {
    String name = image.topic(id).map(TopicImage::name).orElse("");
    return switch (this) {
      case MIRROR ->
          "Topic '%s' is a read-only copy in mirror '%s'. Write to the source cluster, or make the topic writable: %s mirror promote %2$s"
              .formatted(name, image.mirrors().ownerOf(id).orElse(""), DURE);
      case RESTORE ->
          "The topic is being restored from a backup. Wait until this is complete: %s backup status"
              .formatted(DURE);
      case REGISTRY ->
          "Topic '%s' belongs to the built-in schema registry. Use the registry's API, or first set registry.enable=false."
              .formatted(name);
      case NONE, GROUPS, TRANSACTIONS, RESERVED ->
          action == Action.ADD_PARTITIONS
              ? "Cannot add partitions to internal topic %s: its coordinators would lose their state."
                  .formatted(name)
              : "Cannot append to internal topic " + name;
    };
  }
}
