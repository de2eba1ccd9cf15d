package io.dure.security;

/** The resources that an ACL applies to. Ordered by type, pattern type and name. */
public record ResourcePattern(ResourceType type, PatternType patternType, String name)
    implements Comparable<ResourcePattern> {
  /** The literal name that matches all resources of a type. */
  public static final String ANY_NAME = "*";

  public static ResourcePattern literal(ResourceType type, String name) {
    return new ResourcePattern(type, PatternType.LITERAL, name);
  }

  public static ResourcePattern prefixed(ResourceType type, String name) {
    return new ResourcePattern(type, PatternType.PREFIXED, name);
  }

  /** Returns whether the pattern matches the resource of its type named {@code resource}. */
  public boolean covers(String resource) {
    return switch (patternType) {
      case LITERAL -> name.equals(resource) || name.equals(ANY_NAME);
      case PREFIXED -> resource.startsWith(name);
    };
  }

  public boolean isWildcard() {
    return patternType == PatternType.LITERAL && name.equals(ANY_NAME);
  }

  /** Returns whether the pattern matches exactly one resource. */
  public boolean isSingle() {
    return patternType == PatternType.LITERAL && !isWildcard();
  }

  /** Returns whether this pattern matches every resource that {@code other} matches. */
  public boolean includes(ResourcePattern other) {
    return type == other.type
        && (isWildcard()
            || (isSingle() ? equals(other) : !other.isWildcard() && covers(other.name)));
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
