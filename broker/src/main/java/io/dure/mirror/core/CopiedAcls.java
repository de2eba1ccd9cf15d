package io.dure.mirror.core;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which ACLs of a source a mirror copies: those for its topics, for groups and for
 * transactional IDs, and IDEMPOTENT_WRITE. No copied ACL grants the administration of this cluster.
 */
public final class CopiedAcls {
  private final MirrorSelection selection;
  private final NavigableSet<String> copiedTopics;
  private final NavigableSet<String> writableTopics;

  /**
   * Creates the rules for one state of the topics.
   *
   * @param copiedTopics the mirror's read-only topics, and those that it is about to create
   * @param writableTopics the other topics of this cluster, including promoted topics
   */
  public CopiedAcls(
      MirrorSelection selection,
      Collection<String> copiedTopics,
      Collection<String> writableTopics) {
    this.selection = selection;
    this.copiedTopics = new TreeSet<>(copiedTopics);
    this.writableTopics = new TreeSet<>(writableTopics);
  }

  /**
   * Returns whether the ACL denies all writes to topics. Operators create it on the source before a
   * promotion, and its copy would reject the producers that move to this cluster.
   */
  public static boolean isFence(Acl acl) {
    return acl.resource().type() == ResourceType.TOPIC
        && acl.permission() == PermissionType.DENY
        && acl.operation() == AclOperation.WRITE
        && acl.principal().equals(Acl.EVERYONE)
        && acl.host().equals(Acl.ANY_HOST);
  }

  public boolean copies(Acl acl) {
    return switch (acl.resource().type()) {
      case TOPIC -> !isFence(acl) && follows(acl.resource());
      case GROUP, TRANSACTIONAL_ID -> true;
      case CLUSTER -> acl.operation() == AclOperation.IDEMPOTENT_WRITE;
      case DELEGATION_TOKEN, USER -> false;
    };
  }

  /** Returns whether the pattern covers a copied topic, or only topics that would be copied. */
  public boolean follows(ResourcePattern topics) {
    return coversAny(topics, copiedTopics)
        || (!coversAny(topics, writableTopics) && selection.copiesTopic(topics.name(), false));
  }

  private static boolean coversAny(ResourcePattern pattern, NavigableSet<String> names) {
    String next = names.ceiling(pattern.name());
    return !names.isEmpty() && pattern.covers(next == null ? names.first() : next);
  }

  /**
   * The changes that make the ACLs of this cluster follow the source.
   *
   * @param copied the number of the source's ACLs that this cluster has afterwards
   */
  public record Changes(List<Acl> added, List<Acl> removed, int copied) {}

  /**
   * Compares the ACLs of the source with those of this cluster.
   *
   * @param owned the ACLs that the mirror has created
   */
  public Changes changes(List<Acl> source, AclSet local, AclSet owned) {
    Set<Acl> onSource = new LinkedHashSet<>(source);
    List<Acl> wanted = onSource.stream().filter(this::copies).toList();
    List<Acl> removed = new ArrayList<>();
    owned.forEach(acl -> {
      if (!onSource.contains(acl) && !appliesOnlyToWritableTopics(acl.resource())) {
        removed.add(acl);
      }
    });
    return new Changes(
        wanted.stream().filter(acl -> !local.contains(acl)).toList(), removed, wanted.size());
  }

  private boolean appliesOnlyToWritableTopics(ResourcePattern pattern) {
    return pattern.type() == ResourceType.TOPIC
        && coversAny(pattern, writableTopics)
        && !coversAny(pattern, copiedTopics);
  }
}
