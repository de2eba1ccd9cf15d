package io.dure.metadata.team;

import static io.dure.security.AclOperation.ALL;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;
import static io.dure.security.ResourcePattern.prefixed;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What a member may do with the resources of its team. Each role includes the preceding ones. */
public enum TeamRole {
  READER,
  WRITER,
  OWNER;

  /** Parses a role. Throws {@link IllegalArgumentException} with a message for the user. */
  public static TeamRole parse(String text) {
    return Stream.of(values())
        .filter(it -> it.text().equalsIgnoreCase(text.strip()))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is not a role; use owner, writer or reader".formatted(text)));
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the ACLs of a member with this role. */
  public List<Acl> acls(Team team, String principal) {
    List<ResourcePattern> resources = new ArrayList<>();
    team.topicPrefixes().forEach(it -> resources.add(prefixed(ResourceType.TOPIC, it)));
    resources.add(prefixed(ResourceType.GROUP, team.prefix()));
    resources.add(prefixed(ResourceType.TRANSACTIONAL_ID, team.prefix()));
    List<Acl> acls = new ArrayList<>();
    for (ResourcePattern resource : resources) {
      for (AclOperation operation : operations(resource.type())) {
        acls.add(new Acl(resource, principal, Acl.ANY_HOST, operation, PermissionType.ALLOW));
      }
    }
    return acls;
  }

  private List<AclOperation> operations(ResourceType type) {
    if (type == ResourceType.TRANSACTIONAL_ID) {
      return this == READER ? List.of() : List.of(WRITE);
    } else if (this == OWNER) {
      return List.of(ALL);
    }
    return this == WRITER && type == ResourceType.TOPIC
        ? List.of(READ, WRITE, DESCRIBE_CONFIGS)
        : List.of(READ, DESCRIBE_CONFIGS);
  }
}
