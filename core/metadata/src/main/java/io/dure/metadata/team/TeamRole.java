package io.dure.metadata.team;

import static io.dure.security.AclOperation.ALL;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;
import static io.dure.security.ResourcePattern.prefixed;

import io.dure.metadata.FeatureLevel;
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
  /** Reads only in groups of its own, so it cannot move the offsets of other members. */
  ANALYST,
  READER,
  WRITER,
  /** Also creates topics, and deletes those of its own, as Kafka Streams does. */
  CREATOR,
  OWNER;

  private static final List<AclOperation> READING = List.of(READ, DESCRIBE_CONFIGS);

  /** Parses a role. Throws {@link IllegalArgumentException} with a message for the user. */
  public static TeamRole parse(String text) {
    return Stream.of(values())
        .filter(it -> it.text().equalsIgnoreCase(text.strip()))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is not a role; use owner, creator, writer, reader or analyst"
                    .formatted(text)));
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the level from which the metadata can store this role. */
  public FeatureLevel level() {
    return this == ANALYST || this == CREATOR ? FeatureLevel.RELEASE_0_6 : FeatureLevel.BASE;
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
        acls.add(allow(principal, operation, resource));
      }
    }
    String own = team.prefix() + principal.substring(principal.indexOf(':') + 1);
    if (this == ANALYST) {
      acls.add(allow(principal, READ, prefixed(ResourceType.GROUP, own + "/")));
    } else if (this == CREATOR) {
      acls.add(allow(principal, DELETE, prefixed(ResourceType.TOPIC, own + "-")));
    }
    return acls;
  }

  private static Acl allow(String principal, AclOperation operation, ResourcePattern resource) {
    return new Acl(resource, principal, Acl.ANY_HOST, operation, PermissionType.ALLOW);
  }

  private List<AclOperation> operations(ResourceType type) {
    if (type == ResourceType.TRANSACTIONAL_ID) {
      return this == ANALYST || this == READER ? List.of() : List.of(WRITE);
    }
    boolean isTopic = type == ResourceType.TOPIC;
    return switch (this) {
      case OWNER -> List.of(ALL);
      case CREATOR -> isTopic ? List.of(READ, WRITE, CREATE, DESCRIBE_CONFIGS) : READING;
      case WRITER -> isTopic ? List.of(READ, WRITE, DESCRIBE_CONFIGS) : READING;
      case READER -> READING;
      case ANALYST -> isTopic ? READING : List.of(DESCRIBE, DESCRIBE_CONFIGS);
    };
  }
}
