package io.dure.metadata;

import io.dure.base.NodeId;
import io.dure.config.Scope;
import java.util.Comparator;

/**
 * A resource other than a topic that has overrides in the metadata log. The name of a broker is its
 * ID; the empty name means all brokers.
 */
public record ConfigResource(Kind kind, String name) implements Comparable<ConfigResource> {
  /** Kafka's resource type codes, used both in requests and in metadata records. */
  public enum Kind {
    BROKER(4),
    CLIENT_METRICS(16),
    GROUP(32);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }

    /** Returns the scope of the settings of such a resource. */
    public Scope scope() {
      return switch (this) {
        case BROKER -> Scope.BROKER;
        case CLIENT_METRICS -> Scope.CLIENT_METRICS;
        case GROUP -> Scope.GROUP;
      };
    }
  }

  /** The cluster-wide defaults, which apply to brokers without a per-broker override. */
  public static final ConfigResource ALL_BROKERS = new ConfigResource(Kind.BROKER, "");

  private static final Comparator<ConfigResource> ORDER =
      Comparator.comparing(ConfigResource::kind).thenComparing(ConfigResource::name);

  public static ConfigResource broker(NodeId node) {
    return new ConfigResource(Kind.BROKER, Integer.toString(node.value()));
  }

  public static ConfigResource group(String id) {
    return new ConfigResource(Kind.GROUP, id);
  }

  @Override
  public int compareTo(ConfigResource other) {
    return ORDER.compare(this, other);
  }
}
