package io.dure.cli.files;

import static io.dure.text.Json.object;

import io.dure.admin.AclText;
import io.dure.admin.Grant;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.terminal.CommandException;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The section {@code acls}, together with the permissions in the section {@code users}. */
final class AclSection {
  /** The types whose names a prefix does not cover. */
  private static final Set<ResourceType> UNOWNED =
      Set.of(ResourceType.CLUSTER, ResourceType.USER, ResourceType.DELEGATION_TOKEN);

  static final String ANONYMOUS = AclSyntax.USER_TYPE + "ANONYMOUS";

  final Map<Acl, Location> declared = new HashMap<>();

  AclSection(ResourceFiles files, Problems problems) {
    List<String> keys = new ArrayList<>(List.of("user", "allow", "deny", "from", "pattern"));
    Stream.of(ResourceType.values()).map(AclSection::key).forEach(keys::add);
    files.forEachItem(
        "acls",
        problems,
        item -> {
          item.entries(keys);
          List<ResourcePattern> resources = new ArrayList<>();
          for (ResourceType type : ResourceType.values()) {
            item.items(key(type))
                .forEach(name -> resources.add(resource(type, name, item.get("pattern"))));
          }
          if (resources.isEmpty()
              || (item.items("allow").isEmpty() && item.items("deny").isEmpty())) {
            throw item.at()
                .error(
                    "an ACL needs allow or deny, and a resource, as in {user: etl, allow: read, topic: orders}");
          }
          String principal = AclSyntax.principal(item.required("user").text());
          String host = item.get("from").map(Yaml::text).orElse(Acl.ANY_HOST);
          for (PermissionType permission : PermissionType.values()) {
            for (Yaml word : item.items(AclText.word(permission))) {
              AclOperation operation = word.parse(it -> constant(AclOperation.values(), it));
              resources.forEach(
                  it -> add(new Acl(it, principal, host, operation, permission), item.at()));
            }
          }
        });
  }

  private static String key(ResourceType type) {
    return type == ResourceType.USER ? "on-user" : AclText.word(type);
  }

  private static ResourcePattern resource(ResourceType type, Yaml name, Optional<Yaml> pattern) {
    if (pattern.isPresent()) {
      return new ResourcePattern(
          type, pattern.get().parse(it -> constant(PatternType.values(), it)), name.text());
    } else if (type == ResourceType.CLUSTER && !name.text().equalsIgnoreCase("true")) {
      throw name.at().error("write cluster: true");
    }
    return Grant.pattern(type, name.text());
  }

  static <E extends Enum<E>> E constant(E[] constants, String word) {
    return Stream.of(constants)
        .filter(it -> AclText.word(it).equalsIgnoreCase(word.replace('_', '-')))
        .findFirst()
        .orElseThrow(() ->
            new CommandException(
                "expected one of %s, but got %s"
                    .formatted(
                        Stream.of(constants).map(AclText::word).collect(Collectors.joining(", ")),
                        word)));
  }

  void add(Acl acl, Location at) {
    declared.putIfAbsent(acl, at);
  }

  void forEachDeclared(BiConsumer<Acl, Location> action) {
    declared.forEach(action);
  }

  /** Returns the name that decides to which prefix an ACL belongs. */
  static Optional<String> ownedName(Acl acl) {
    return Optional.of(acl.resource().name()).filter(_ -> !UNOWNED.contains(acl.resource().type()));
  }

  /** Applies the checks of {@code dure acl add}. */
  static Acl checked(Acl acl, Location at) {
    ResourcePattern resource = acl.resource();
    try {
      AclSyntax.operation(acl.operation().name(), resource.type());
    } catch (CommandException e) {
      throw at.error(String.valueOf(e.getMessage()));
    }
    if (resource.name().isEmpty() || Grant.isInvalidTopic(resource)) {
      throw at.error(
          "invalid %s name '%s'; write several names as [a, b], and a prefix as 'a*'"
              .formatted(key(resource.type()), resource.name()));
    }
    String host =
        acl.host().equals(Acl.ANY_HOST)
            ? acl.host()
            : Grant.host(acl.host())
                .orElseThrow(() ->
                    at.error(
                        "from expects an IP address or a network such as 10.0.0.0/8, but got "
                            + acl.host()));
    return new Acl(resource, acl.principal(), host, acl.operation(), acl.permission());
  }

  /** Writes one item for the operations that a principal has on a resource. */
  static void export(Collection<Acl> acls, Export export) {
    export.open("acls", Set.of());
    var operations = new LinkedHashMap<Acl, List<String>>();
    for (Acl acl : acls) {
      var row =
          new Acl(acl.resource(), acl.principal(), acl.host(), AclOperation.ALL, acl.permission());
      operations.computeIfAbsent(row, _ -> new ArrayList<>()).add(AclText.word(acl.operation()));
    }
    operations.forEach((acl, words) -> {
      ResourcePattern resource = acl.resource();

      Map<String, Object> item =
          object("user", user(acl.principal()), AclText.word(acl.permission()), words);
      if (Grant.pattern(resource.type(), name(resource)).equals(resource)) {
        item.put(
            key(resource.type()),
            resource.type() == ResourceType.CLUSTER ? "true" : name(resource));
      } else {
        item.putAll(
            object(
                key(resource.type()),
                resource.name(),
                "pattern",
                AclText.word(resource.patternType())));
      }
      if (!acl.host().equals(Acl.ANY_HOST)) {
        item.put("from", acl.host());
      }
      export.add("acls", export.ownerOfAcl(acl), item);
    });
  }

  /** Returns a principal without its type, unless that would change its meaning. */
  static String user(String principal) {
    String user = principal.replaceFirst("^" + AclSyntax.USER_TYPE, "");
    return AclSyntax.principal(user).equals(principal) ? user : principal;
  }

  static String name(ResourcePattern resource) {
    return resource.name() + (resource.patternType() == PatternType.PREFIXED ? "*" : "");
  }
}
