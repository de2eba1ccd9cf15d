package io.dure.security;

/** The resources that an ACL is about. Ordered by type, pattern type and name. */
public record ResourcePattern(ResourceType type, PatternType patternType, String name)
    implements Comparable<ResourcePattern> {
  /** As a literal name: all resources of the type. */
  public static final String ANY_NAME = "*";

  public static ResourcePattern literal(ResourceType type, String name) {
    return new ResourcePattern(type, PatternType.LITERAL, name);
  }

  public static ResourcePattern prefixed(ResourceType type, String name) {
    return new ResourcePattern(type, PatternType.PREFIXED, name);
  }

  /** Whether the pattern selects the resource {@code resource} of its type. */
  public boolean covers(String resource) {
    return switch (patternType) {
      case LITERAL -> name.equals(resource) || name.equals(ANY_NAME);
      case PREFIXED -> resource.startsWith(name);
    };
  }

  @Override
  public int compareTo(ResourcePattern other) {
    if (type != other.type) {
      return type.compareTo(other.type);
    }
    if (patternType != other.patternType) {
      return patternType.compareTo(other.patternType);
    }
    return name.compareTo(other.name);
  }
}
