package io.dure.metadata;

import io.dure.base.Check;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The entity that client quotas apply to: a user, a client ID, both together, or an IP address.
 * Each part either names an entity of its kind or is the default for entities without specific
 * quotas.
 *
 * @param parts at most one of each kind, sorted by kind
 */
public record QuotaEntity(List<Part> parts) implements Comparable<QuotaEntity> {
  /** The codes are used in metadata records, the names in Kafka's requests. */
  public enum Kind {
    USER(1, "user"),
    CLIENT_ID(2, "client-id"),
    IP(3, "ip");

    private final int code;
    private final String kafkaName;

    Kind(int code, String kafkaName) {
      this.code = code;
      this.kafkaName = kafkaName;
    }

    public int code() {
      return code;
    }

    public String kafkaName() {
      return kafkaName;
    }

    public static Optional<Kind> find(String kafkaName) {
      for (Kind kind : values()) {
        if (kind.kafkaName.equals(kafkaName)) {
          return Optional.of(kind);
        }
      }
      return Optional.empty();
    }

    public static Optional<Kind> find(int code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return Optional.of(kind);
        }
      }
      return Optional.empty();
    }
  }

  /**
   * @param name empty for the default entity of the kind
   */
  public record Part(Kind kind, Optional<String> name) implements Comparable<Part> {
    private static final Comparator<Part> ORDER =
        Comparator.comparing(Part::kind)
            .thenComparing(part -> part.name().isPresent())
            .thenComparing(part -> part.name().orElse(""));

    @Override
    public int compareTo(Part other) {
      return ORDER.compare(this, other);
    }
  }

  public QuotaEntity {
    parts = parts.stream().sorted().toList();
    Check.that(
        parts.stream().map(Part::kind).distinct().count() == parts.size(),
        "a quota entity has two parts of the same kind: %s",
        parts);
  }

  public static QuotaEntity of(Map<Kind, Optional<String>> names) {
    return new QuotaEntity(
        new EnumMap<>(names)
            .entrySet().stream().map(each -> new Part(each.getKey(), each.getValue())).toList());
  }

  @Override
  public int compareTo(QuotaEntity other) {
    for (int i = 0; i < Math.min(parts.size(), other.parts.size()); i++) {
      int way = parts.get(i).compareTo(other.parts.get(i));
      if (way != 0) {
        return way;
      }
    }
    return Integer.compare(parts.size(), other.parts.size());
  }
}
