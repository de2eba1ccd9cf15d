package io.dure.security;

import io.dure.base.SortedTree;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * All ACLs of the cluster. Immutable; a changed copy shares nearly everything with the original.
 * What it costs to ask for a principal and a resource hardly depends on the number of ACLs.
 */
public final class AclSet {
  public static final AclSet EMPTY =
      new AclSet(SortedTree.empty(Comparator.<String>naturalOrder()), PatternMap.empty(), 0);

  private record Owned(String principal, PrincipalAcls acls) {}

  private final SortedTree<String, Owned> byPrincipal;

  /** The principals with an ACL on a pattern. */
  private record Touching(ResourcePattern pattern, SortedTree<String, String> principals) {
    static Touching nobody(ResourcePattern pattern) {
      return new Touching(pattern, SortedTree.empty(Comparator.<String>naturalOrder()));
    }

    Touching with(String principal) {
      return new Touching(pattern, principals.with(principal, principal));
    }

    Touching without(String principal) {
      return new Touching(pattern, principals.without(principal));
    }
  }

  private final PatternMap<Touching> byPattern;

  private final int size;

  private AclSet(SortedTree<String, Owned> byPrincipal, PatternMap<Touching> byPattern, int size) {
    this.byPrincipal = byPrincipal;
    this.byPattern = byPattern;
    this.size = size;
  }

  public int size() {
    return size;
  }

  public boolean contains(Acl acl) {
    return of(acl.principal()).on(acl.resource()).contains(acl);
  }

  /** A set that also has {@code acl}. */
  public AclSet with(Acl acl) {
    if (contains(acl)) {
      return this;
    }
    String principal = acl.principal();
    ResourcePattern pattern = acl.resource();
    Touching touching = byPattern.get(pattern).orElseGet(() -> Touching.nobody(pattern));
    return new AclSet(
        byPrincipal.with(principal, new Owned(principal, of(principal).with(acl))),
        byPattern.with(pattern, touching.with(principal)),
        size + 1);
  }

  /** A set that does not have {@code acl}. */
  public AclSet without(Acl acl) {
    if (!contains(acl)) {
      return this;
    }
    String principal = acl.principal();
    PrincipalAcls left = of(principal).without(acl);
    return new AclSet(
        left.isEmpty()
            ? byPrincipal.without(principal)
            : byPrincipal.with(principal, new Owned(principal, left)),
        left.on(acl.resource()).isEmpty() ? untouchedBy(principal, acl.resource()) : byPattern,
        size - 1);
  }

  private PatternMap<Touching> untouchedBy(String principal, ResourcePattern pattern) {
    Touching left = byPattern.get(pattern).orElseThrow().without(principal);
    return left.principals().size() == 0
        ? byPattern.without(pattern)
        : byPattern.with(pattern, left);
  }

  /** The ACLs that name exactly this principal. */
  PrincipalAcls of(String principal) {
    return byPrincipal.get(principal).map(Owned::acls).orElse(PrincipalAcls.EMPTY);
  }

  /** Whether any ACL covers the resource, of whichever principal. */
  boolean touches(ResourceType type, String resource) {
    return !byPattern.covering(type, resource).isEmpty();
  }

  /** Passes all ACLs, by principal and pattern. */
  public void forEach(Consumer<Acl> visitor) {
    byPrincipal.values().forEach(each -> each.acls().forEach(visitor));
  }

  /** The ACLs that a filter selects. Only a filter without name and principal looks at all. */
  public List<Acl> matching(AclFilter filter) {
    List<Acl> found = new ArrayList<>();
    Consumer<Acl> check =
        acl -> {
          if (filter.matches(acl)) {
            found.add(acl);
          }
        };
    if (filter.name().isPresent()) {
      for (ResourceType type : filter.type().map(List::of).orElse(List.of(ResourceType.values()))) {
        for (ResourcePattern pattern : patterns(type, filter.name().get(), filter.match())) {
          owners(pattern, filter.principal())
              .forEach(principal -> of(principal).on(pattern).forEach(check));
        }
      }
    } else if (filter.principal().isPresent()) {
      of(filter.principal().get()).forEach(check);
    } else {
      forEach(check);
    }
    return found;
  }

  private Collection<String> owners(ResourcePattern pattern, Optional<String> wanted) {
    if (wanted.isPresent()) {
      return List.of(wanted.get());
    }
    return byPattern.get(pattern).map(each -> each.principals().values()).orElse(List.of());
  }

  /** The patterns with ACLs that a filter with this name may select. */
  private List<ResourcePattern> patterns(
      ResourceType type, String name, AclFilter.NameMatch match) {
    return switch (match) {
      case LITERAL -> List.of(ResourcePattern.literal(type, name));
      case PREFIXED -> List.of(ResourcePattern.prefixed(type, name));
      case ANY_TYPE ->
          List.of(ResourcePattern.literal(type, name), ResourcePattern.prefixed(type, name));
      case COVERING -> byPattern.covering(type, name).stream().map(Touching::pattern).toList();
    };
  }
}
