package io.dure.group;

import java.util.Optional;

/**
 * The key under which an offset is stored, apart from its group and partition. In memory, an offset
 * always belongs to its topic's storage name. {@link OffsetSlots} chooses the slot.
 */
public sealed interface OffsetSlot {
  OffsetSlot OWN = new Own();
  OffsetSlot RETAINED = new Retained();

  /** Kafka's key, with the storage name. */
  record Own() implements OffsetSlot {
    @Override
    public Optional<String> nameInKey(String storageName) {
      return Optional.of(storageName);
    }
  }

  /** Kafka's key, with a topic name that differs from the storage name. */
  record Named(String name) implements OffsetSlot {
    @Override
    public Optional<String> nameInKey(String storageName) {
      return Optional.of(name);
    }
  }

  /** A key of Dure's own, with the storage name. Other programs skip it. */
  record Retained() implements OffsetSlot {
    @Override
    public Optional<String> nameInKey(String storageName) {
      return Optional.empty();
    }
  }

  /** Returns the slot with this topic name in Kafka's key. */
  static OffsetSlot of(String name, String storageName) {
    return name.equals(storageName) ? OWN : new Named(name);
  }

  /** Returns the topic name in the key, or empty if the key is not Kafka's. */
  Optional<String> nameInKey(String storageName);
}
