package io.dure.security;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The ACLs of one principal. Immutable. */
final class PrincipalAcls {
  static final PrincipalAcls EMPTY = new PrincipalAcls(PatternMap.empty());

  private final PatternMap<List<Acl>> byPattern;

  private PrincipalAcls(PatternMap<List<Acl>> byPattern) {
    this.byPattern = byPattern;
  }

  boolean isEmpty() {
    return byPattern.isEmpty();
  }

  /** Returns the ACLs with exactly this pattern. */
  List<Acl> on(ResourcePattern pattern) {
    return byPattern.get(pattern).orElse(List.of());
  }

  /** Returns the ACLs whose patterns cover the resource, grouped by pattern. */
  List<List<Acl>> covering(ResourceType type, String resource) {
    return byPattern.covering(type, resource);
  }

  void forEach(Consumer<Acl> visitor) {
    byPattern.forEach(acls -> acls.forEach(visitor));
  }

  PrincipalAcls with(Acl acl) {
    List<Acl> acls = new ArrayList<>(on(acl.resource()));
    acls.add(acl);
    return new PrincipalAcls(byPattern.with(acl.resource(), List.copyOf(acls)));
  }

  PrincipalAcls without(Acl acl) {
    List<Acl> acls = on(acl.resource()).stream().filter(each -> !each.equals(acl)).toList();
    return new PrincipalAcls(
        acls.isEmpty() ? byPattern.without(acl.resource()) : byPattern.with(acl.resource(), acls));
  }
}
