package io.dure.security;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;

/**
 * Generates ACLs from a small set of names, so that many of them apply to the same resources and
 * principals.
 */
final class RandomAcls {
  static final List<ResourceType> TYPES =
      List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.CLUSTER);
  static final List<String> PRINCIPALS = List.of("User:ann", "User:bob", "User:*", "Group:ann");
  static final List<String> HOSTS = List.of("*", "*", "10.0.0.1", "10.0.0.2");
  static final List<AclOperation> OPERATIONS =
      List.of(
          AclOperation.ALL,
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.DESCRIBE,
          AclOperation.ALTER,
          AclOperation.ALTER_CONFIGS,
          AclOperation.DESCRIBE_CONFIGS);

  private RandomAcls() {}

  static <T> T one(Random random, List<T> of) {
    return of.get(random.nextInt(of.size()));
  }

  /** Returns a name of up to four characters, which is often a prefix of another name. */
  static String name(Random random) {
    int length = 1 + random.nextInt(4);
    var name = new StringBuilder();
    for (int i = 0; i < length; i++) {
      name.append("ab*".charAt(random.nextInt(10) == 0 ? 2 : random.nextInt(2)));
    }
    return name.toString();
  }

  static Acl acl(Random random) {
    return new Acl(
        new ResourcePattern(
            one(random, TYPES),
            one(random, List.of(PatternType.values())),
            random.nextInt(8) == 0 ? "*" : name(random)),
        one(random, PRINCIPALS),
        one(random, HOSTS),
        one(random, OPERATIONS),
        random.nextInt(3) == 0 ? PermissionType.DENY : PermissionType.ALLOW);
  }

  /** Returns up to {@code most} distinct ACLs. */
  static List<Acl> some(Random random, int most) {
    var acls = new LinkedHashSet<Acl>();
    for (int i = 0; i < most; i++) {
      acls.add(acl(random));
    }
    return new ArrayList<>(acls);
  }

  static AclSet set(List<Acl> acls) {
    AclSet set = AclSet.EMPTY;
    for (Acl acl : acls) {
      set = set.with(acl);
    }
    return set;
  }
}
