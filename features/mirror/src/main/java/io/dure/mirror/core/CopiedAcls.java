package io.dure.mirror.core;

import io.dure.model.MirrorOptions;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which ACLs a mirror creates and deletes. A mirror changes the permissions only of what it
 * copies, so an ACL of the source is narrowed to one ACL for each copied topic or group that it
 * covers. With {@link MirrorOptions#wideAcls}, it is copied unchanged. In both cases, the source's
 * denials apply wherever the mirror allows something, and no copied ACL grants the administration
 * of this cluster.
 *
 * <p>Narrowing and deleting keep the ACLs that the applications of promoted topics may use.
 * Narrowing also keeps wide denials, and deleting after a promotion keeps all denials.
 */
public final class CopiedAcls {
  /** Limits the memory for narrowing, which multiplies ACLs by resources. */
  public static final int MAX_ACLS = 100_000;

  /**
   * The resources by which ACLs are selected.
   *
   * @param topics the mirror's read-only topics, and those that it is about to create
   * @param groups the groups whose offsets are copied
   * @param allGroups false if {@code groups} may be incomplete
   * @param promoted the mirror's topics that have become writable
   * @param local the names of all topics of this cluster
   */
  public record Resources(
      Collection<String> topics,
      Collection<String> groups,
      boolean allGroups,
      Collection<String> promoted,
      Collection<String> local) {}

  /**
   * The changes that make the ACLs of this cluster follow the source.
   *
   * @param copied the number of ACLs that follow the source afterwards
   * @param narrowed the source's ACLs that this cluster has only in part, or not at all
   * @param retained the mirror's wildcard and prefix ACLs that remain although it would narrow them
   * @param deleted the ACLs that the source has deleted, and that remain for moved applications
   * @param tooMany whether {@link #MAX_ACLS} is exceeded, in which case nothing is added
   */
  public record Changes(
      List<Acl> added,
      List<Acl> removed,
      int copied,
      List<Acl> narrowed,
      List<Acl> retained,
      List<Acl> deleted,
      boolean tooMany) {
    /** Returns the ACLs of this cluster after these changes. */
    public AclSet applyTo(AclSet local) {
      AclSet result = local;
      for (Acl acl : added) {
        result = result.with(acl);
      }
      for (Acl acl : removed) {
        result = result.without(acl);
      }
      return result;
    }
  }

  private final MirrorSelection selection;
  private final boolean wide;
  private final boolean allGroups;
  private final NavigableSet<ResourcePattern> copied = new TreeSet<>();
  private final NavigableSet<ResourcePattern> promoted = new TreeSet<>();
  private final NavigableSet<ResourcePattern> writable = new TreeSet<>();

  /** Creates the rules for one state of the resources. */
  public CopiedAcls(MirrorSelection selection, boolean wide, Resources resources) {
    this.selection = selection;
    this.wide = wide;
    this.allGroups = resources.allGroups();
    add(copied, ResourceType.TOPIC, resources.topics());
    add(copied, ResourceType.GROUP, resources.groups());
    add(promoted, ResourceType.TOPIC, resources.promoted());
    add(writable, ResourceType.TOPIC, resources.local());
    writable.removeAll(copied);
  }

  /** Omits a group that is named {@code *}, because an ACL for it would apply to all groups. */
  private static void add(Set<ResourcePattern> set, ResourceType type, Collection<String> names) {
    names.stream()
        .map(name -> ResourcePattern.literal(type, name))
        .filter(ResourcePattern::isSingle)
        .forEach(set::add);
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

  /** Returns whether the applications of the copied topics may depend on the ACL. */
  public boolean isRelevant(Acl acl) {
    return switch (acl.resource().type()) {
      case TOPIC -> !isFence(acl) && follows(acl.resource());
      case GROUP, TRANSACTIONAL_ID -> true;
      case CLUSTER -> acl.operation() == AclOperation.IDEMPOTENT_WRITE;
      case DELEGATION_TOKEN, USER -> false;
    };
  }

  /** Returns the topics and groups that are copied. */
  Set<ResourcePattern> resources() {
    return copied;
  }

  /** Returns the names of the copied resources that the pattern covers. */
  Stream<String> copiedBy(ResourcePattern pattern) {
    return covered(pattern, copied).map(ResourcePattern::name);
  }

  /** Returns whether the pattern may cover a group or transactional ID that moves here. */
  boolean mayMove(ResourcePattern pattern) {
    return pattern.type() == ResourceType.TRANSACTIONAL_ID
        || (pattern.type() == ResourceType.GROUP
            && (!pattern.isSingle() || selection.copiesGroup(pattern.name())));
  }

  /** Returns whether the pattern covers a copied topic, or only topics that would be copied. */
  public boolean follows(ResourcePattern topics) {
    return coversAny(topics, copied)
        || (!coversAny(topics, writable) && selection.copiesTopic(topics.name(), false));
  }

  /**
   * Compares the ACLs of the source with those of this cluster.
   *
   * @param owned the ACLs that the mirror has created
   */
  public Changes changes(List<Acl> source, AclSet local, AclSet owned) {
    Set<Acl> onSource = new LinkedHashSet<>(source);
    List<Acl> general = onSource.stream().filter(it -> !it.resource().isSingle()).toList();
    Set<Acl> wanted =
        limited(onSource.stream().filter(this::isRelevant).flatMap(it -> copies(it, copied)));
    boolean truncated = wanted.size() > MAX_ACLS;
    List<Acl> removed = new ArrayList<>();
    List<Acl> kept = new ArrayList<>();
    List<Acl> deleted = new ArrayList<>();
    owned.forEach(acl -> {
      ResourcePattern pattern = acl.resource();
      if (wanted.contains(acl) || isPromotedOnly(pattern)) {
        return;
      }
      boolean exists = onSource.contains(acl) || general.stream().anyMatch(it -> implies(it, acl));
      if (mayHaveMoved(pattern) && (exists || pattern.type() != ResourceType.TOPIC)) {
        (exists ? kept : deleted).add(acl);
      } else if (mayHaveMoved(pattern)) {
        // The promoted topics get their own ACLs, after which the deletion applies to the others.
        List<Acl> own =
            covered(pattern, promoted).map(acl::on).filter(it -> !local.contains(it)).toList();
        own.stream().takeWhile(_ -> wanted.size() <= MAX_ACLS).forEach(wanted::add);
        (own.isEmpty() ? removed : deleted).add(acl);
      } else if (truncated || (pattern.type() == ResourceType.GROUP && !allGroups)) {
        (exists ? kept : removed).add(acl);
      } else {
        (onSource.contains(acl) && acl.permission() == PermissionType.DENY ? kept : removed)
            .add(acl);
      }
    });
    // A new denial for a moved group, which keeps its members off the source, is not copied.
    Stream<Acl> following =
        Stream.concat(kept.stream(), deleted.stream())
            .filter(it -> !it.resource().isSingle() || !mayHaveMoved(it.resource()));
    wanted.addAll(limited(denials(onSource, Stream.concat(wanted.stream(), following))));
    removed.removeIf(wanted::contains);
    boolean tooMany = wanted.size() > MAX_ACLS;
    return new Changes(
        wanted.stream().filter(it -> !tooMany && !local.contains(it)).toList(),
        removed.stream().filter(it -> !tooMany || it.permission() != PermissionType.DENY).toList(),
        tooMany ? owned.size() : wanted.size(),
        onSource.stream()
            // A producer that may write to a topic does not need IDEMPOTENT_WRITE.
            .filter(it -> it.resource().type() != ResourceType.CLUSTER)
            .filter(it -> isRelevant(it) && !wanted.contains(it) && !local.contains(it))
            .toList(),
        kept.stream().filter(it -> !wide && !it.resource().isSingle()).toList(),
        deleted,
        tooMany);
  }

  private static Set<Acl> limited(Stream<Acl> acls) {
    return acls.distinct().limit(MAX_ACLS + 1).collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private Stream<Acl> copies(Acl acl, NavigableSet<ResourcePattern> resources) {
    return wide && isRelevant(acl)
        ? Stream.of(acl)
        : covered(acl.resource(), resources).map(acl::on);
  }

  /** Returns the source's denials for the resources on which these ACLs allow something. */
  private Stream<Acl> denials(Set<Acl> source, Stream<Acl> acls) {
    NavigableSet<ResourcePattern> allowed = new TreeSet<>();
    acls.filter(it -> it.permission() == PermissionType.ALLOW)
        .forEach(it -> allowed.add(it.resource()));
    List<ResourcePattern> general = allowed.stream().filter(it -> !it.isSingle()).toList();
    return source.stream()
        .filter(it -> it.permission() == PermissionType.DENY && !isFence(it))
        .flatMap(denial ->
            general.stream().anyMatch(it -> it.includes(denial.resource()))
                ? Stream.of(denial)
                : Stream.concat(
                    copies(denial, allowed),
                    general.stream()
                        .filter(it -> !wide && denial.resource().includes(it))
                        .map(denial::on)))
        .filter(it -> !isPromotedOnly(it.resource()));
  }

  private static boolean implies(Acl general, Acl acl) {
    return general.resource().includes(acl.resource()) && general.on(acl.resource()).equals(acl);
  }

  /** Returns whether an application of a promoted topic may use the resources. */
  private boolean mayHaveMoved(ResourcePattern pattern) {
    return pattern.type() == ResourceType.TOPIC
        ? coversAny(pattern, promoted)
        : !promoted.isEmpty();
  }

  /** The ACLs of promoted topics belong to this cluster, and no longer follow the source. */
  private boolean isPromotedOnly(ResourcePattern pattern) {
    return coversAny(pattern, promoted) && !coversAny(pattern, copied);
  }

  private static boolean coversAny(ResourcePattern pattern, NavigableSet<ResourcePattern> all) {
    return covered(pattern, all).findAny().isPresent();
  }

  /** Returns the single resources among {@code all} that the pattern covers. */
  private static Stream<ResourcePattern> covered(
      ResourcePattern pattern, NavigableSet<ResourcePattern> all) {
    var first = ResourcePattern.literal(pattern.type(), pattern.isWildcard() ? "" : pattern.name());
    return all.tailSet(first, true).stream()
        .filter(ResourcePattern::isSingle)
        .takeWhile(pattern::includes);
  }
}
