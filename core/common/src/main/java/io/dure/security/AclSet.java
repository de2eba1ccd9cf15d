package io.dure.security;

import io.dure.base.SortedTree;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * All ACLs of the cluster. Immutable; a modified copy shares most of its structure with the
 * original. The cost of a lookup by principal and resource is nearly independent of the number of
 * ACLs.
 */
public final class AclSet {
  public static final AclSet EMPTY =
      new AclSet(SortedTree.empty(Comparator.<String>naturalOrder()), PatternMap.empty(), 0);

  private record PrincipalEntry(String principal, PrincipalAcls acls) {}

  private final SortedTree<String, PrincipalEntry> byPrincipal;

  /** The principals with an ACL on a pattern. */
  private record PatternPrincipals(ResourcePattern pattern, SortedTree<String, String> principals) {
    static PatternPrincipals empty(ResourcePattern pattern) {
      return new PatternPrincipals(pattern, SortedTree.empty(Comparator.<String>naturalOrder()));
    }

    PatternPrincipals with(String principal) {
      return new PatternPrincipals(pattern, principals.with(principal, principal));
    }

    PatternPrincipals without(String principal) {
      return new PatternPrincipals(pattern, principals.without(principal));
    }
  }

  private final PatternMap<PatternPrincipals> byPattern;

  private final int size;

  private AclSet(
      SortedTree<String, PrincipalEntry> byPrincipal,
      PatternMap<PatternPrincipals> byPattern,
      int size) {
    this.byPrincipal = byPrincipal;
    this.byPattern = byPattern;
    this.size = size;
  }

  public static AclSet of(Collection<Acl> acls) {
    AclSet set = EMPTY;
    for (Acl acl : acls) {
      set = set.with(acl);
    }
    return set;
  }

  public int size() {
    return size;
  }

  public boolean contains(Acl acl) {
    return of(acl.principal()).on(acl.resource()).contains(acl);
  }

  /** Returns this set with {@code acl} added. */
  public AclSet with(Acl acl) {
    if (contains(acl)) {
      return this;
    }
    String principal = acl.principal();
    ResourcePattern pattern = acl.resource();
    PatternPrincipals holders =
        byPattern.get(pattern).orElseGet(() -> PatternPrincipals.empty(pattern));
    return new AclSet(
        byPrincipal.with(principal, new PrincipalEntry(principal, of(principal).with(acl))),
        byPattern.with(pattern, holders.with(principal)),
        size + 1);
  }

  /** Returns this set with {@code acl} removed. */
  public AclSet without(Acl acl) {
    if (!contains(acl)) {
      return this;
    }
    String principal = acl.principal();
    PrincipalAcls left = of(principal).without(acl);
    return new AclSet(
        left.isEmpty()
            ? byPrincipal.without(principal)
            : byPrincipal.with(principal, new PrincipalEntry(principal, left)),
        left.on(acl.resource()).isEmpty() ? withoutPrincipal(principal, acl.resource()) : byPattern,
        size - 1);
  }

  private PatternMap<PatternPrincipals> withoutPrincipal(
      String principal, ResourcePattern pattern) {
    PatternPrincipals left = byPattern.get(pattern).orElseThrow().without(principal);
    return left.principals().size() == 0
        ? byPattern.without(pattern)
        : byPattern.with(pattern, left);
  }

  /** Returns the ACLs for exactly this principal. */
  PrincipalAcls of(String principal) {
    return byPrincipal.get(principal).map(PrincipalEntry::acls).orElse(PrincipalAcls.EMPTY);
  }

  /** Returns whether any ACL of any principal covers the resource. */
  public boolean hasAclFor(ResourceType type, String resource) {
    return !byPattern.covering(type, resource).isEmpty();
  }

  /** Visits all ACLs, ordered by principal and pattern. */
  public void forEach(Consumer<Acl> visitor) {
    byPrincipal.values().forEach(each -> each.acls().forEach(visitor));
  }

  /**
   * Returns the ACLs that match a filter. Only a filter with neither a name nor a principal scans
   * all ACLs.
   */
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

  /** Returns the patterns that a filter with this name can match. */
  private List<ResourcePattern> patterns(
      ResourceType type, String name, AclFilter.NameMatch match) {
    return switch (match) {
      case LITERAL -> List.of(ResourcePattern.literal(type, name));
      case PREFIXED -> List.of(ResourcePattern.prefixed(type, name));
      case ANY_TYPE ->
          List.of(ResourcePattern.literal(type, name), ResourcePattern.prefixed(type, name));
      case COVERING ->
          byPattern.covering(type, name).stream().map(PatternPrincipals::pattern).toList();
    };
  }
}
