package io.dure.broker.request;

import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.text.PrintableText;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A permission that a client would need to do manually what its request makes the broker do. The
 * broker does not lend its own authority, so the request requires this permission too.
 *
 * @param resources all of them are required, including those that do not exist yet
 * @param excepted selects the names that the broker leaves alone
 */
public record ManualPermission(
    AclOperation operation, ResourcePattern resources, Predicate<String> excepted) {
  /** Extends a prefix to a name that no literal ACL has. */
  private static final String UNUSED_SUFFIX = "\0";

  public static ManualPermission of(AclOperation operation, ResourceType type, String name) {
    return new ManualPermission(operation, ResourcePattern.literal(type, name), _ -> false);
  }

  public static ManualPermission onTopic(AclOperation operation, String name) {
    return of(operation, ResourceType.TOPIC, name);
  }

  /** Returns the denial for the first permission that the client lacks. */
  public static Optional<Denial> denial(
      List<ManualPermission> required, Access access, AclSet acls) {
    return required.stream()
        .filter(it -> !it.isGranted(access, acls))
        .findFirst()
        .map(it ->
            new Denial(
                Denial.missingPermission(it.operation, it.resources.type()).error(),
                "Authorization failed: %s permission is required on %s, because the broker would act on the user's behalf."
                    .formatted(it.operation, it.subject())));
  }

  private boolean isGranted(Access access, AclSet acls) {
    if (operation == AclOperation.CREATE && access.allowsQuietlyOnCluster(operation)) {
      return true;
    }
    if (resources.isSingle()) {
      return excepted.test(resources.name())
          || access.allows(operation, resources.type(), resources.name());
    }
    // Names that the same ACLs cover have the same permissions, so one name per pattern suffices.
    Set<ResourcePattern> patterns = new TreeSet<>(Set.of(resources));
    acls.forEach(acl -> {
      if (resources.includes(acl.resource())) {
        patterns.add(acl.resource());
      }
    });
    return patterns.stream()
        .filter(it -> !it.isSingle() || !excepted.test(it.name()))
        .map(it -> it.isSingle() ? it.name() : it.name() + UNUSED_SUFFIX)
        .allMatch(name -> access.allowsQuietly(operation, resources.type(), name));
  }

  private String subject() {
    String type = resources.type().name().toLowerCase(Locale.ROOT);
    String name = PrintableText.escape(resources.name());
    if (resources.type() == ResourceType.CLUSTER) {
      return "the cluster";
    }
    return resources.isSingle()
        ? "%s '%s'".formatted(type, name)
        : "all %ss%s"
            .formatted(type, resources.isWildcard() ? "" : " that start with '" + name + "'");
  }
}
