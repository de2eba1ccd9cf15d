package io.dure.cli.files;

import io.dure.admin.TeamClient;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.security.AclBindings;
import io.dure.cli.security.AclView;
import io.dure.cli.security.ScramUsers;
import io.dure.config.TopicKeys;
import io.dure.metadata.team.TeamChange;
import io.dure.rpc.OwnedTeam;
import io.dure.security.Acl;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;

/**
 * Reads the resources of a cluster, with one batch of requests for each type. It needs only the
 * permissions to describe.
 */
final class ClusterState {
  /** Completes a prefix to a name for which only ACLs on prefixes decide. */
  static final String PROBE = "dure-plan-probe";

  /**
   * @param settings the topic's own settings
   */
  record Topic(int partitions, int replicas, Map<String, String> settings, boolean isRestorable) {}

  /**
   * @param settings the group's own settings, which it can have before it exists
   * @param lags the unfinished records in each topic that the queue has started; empty if unknown
   */
  record Queue(
      boolean exists,
      int members,
      Map<String, String> settings,
      Map<String, Optional<Long>> lags) {}

  /** The resources that were read, and the failure for each that could not be. */
  record Found<T>(Map<String, T> found, Map<String, ExecutionException> failures) {
    Found() {
      this(new TreeMap<>(), new TreeMap<>());
    }
  }

  final ClusterOptions cluster;
  final Admin admin;
  private @Nullable Set<String> topicNames;
  private @Nullable Collection<GroupListing> groups;
  private @Nullable Set<AclOperation> clusterOperations;
  private @Nullable List<Acl> acls;
  private boolean hasAuthorizer;
  private Optional<OwnedTeam> owned = Optional.empty();

  ClusterState(ClusterOptions cluster, Admin admin) {
    this.cluster = cluster;
    this.admin = admin;
  }

  TeamClient teams() {
    return new TeamClient(cluster.connection().dureAdmin()::call);
  }

  /** From now on, reads and changes users, ACLs and quotas as the owner of this team. */
  void actAsOwnerOf(OwnedTeam team) {
    owned = Optional.of(team);
    acls = AclView.of(team.acls()).rules();
    hasAuthorizer = true;
  }

  Optional<OwnedTeam> owned() {
    return owned;
  }

  /** Returns whether the command has logged in as this principal. */
  boolean isSelf(String principal) {
    return cluster
        .settings()
        .loginName()
        .map(it -> AclSyntax.USER_TYPE + it)
        .equals(Optional.of(principal));
  }

  /** Returns the users that have a password, with their mechanisms. */
  Map<String, List<String>> users() throws ExecutionException, InterruptedException {
    return owned.isPresent()
        ? new TreeMap<>(owned.get().mechanisms())
        : new ScramUsers(admin).all();
  }

  Map<ClientQuotaEntity, Map<String, Double>> quotas()
      throws ExecutionException, InterruptedException {
    if (owned.isEmpty()) {
      return new HashMap<>(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
    }
    var quotas = new HashMap<ClientQuotaEntity, Map<String, Double>>();
    for (OwnedTeam.Quota each : owned.get().quotas()) {
      var entity = new HashMap<String, @Nullable String>();
      each.entity().forEach((type, name) -> entity.put(type, name.orElse(null)));
      quotas.put(new ClientQuotaEntity(entity), each.limits());
    }
    return quotas;
  }

  /** Sends a request that adds ACLs, and returns the result for each. */
  Function<Acl, @Nullable Future<?>> addAcls(List<Acl> added)
      throws ExecutionException, InterruptedException {
    if (owned.isPresent()) {
      return share(added, false);
    }
    var results = admin.createAcls(added.stream().map(AclBindings::binding).toList()).values();
    return it -> results.get(AclBindings.binding(it));
  }

  /** Like {@link #addAcls}. */
  Function<Acl, @Nullable Future<?>> removeAcls(List<Acl> removed)
      throws ExecutionException, InterruptedException {
    if (owned.isPresent()) {
      return share(removed, true);
    }
    Future<?> all =
        admin
            .deleteAcls(removed.stream().map(it -> AclBindings.binding(it).toFilter()).toList())
            .all();
    return _ -> all;
  }

  private Function<Acl, @Nullable Future<?>> share(List<Acl> shares, boolean isRevoked)
      throws ExecutionException, InterruptedException {
    teams().change(new TeamChange.Share(owned.orElseThrow().team().name(), shares, isRevoked));
    return _ -> CompletableFuture.completedFuture(true);
  }

  /** Returns the topics that the user may describe, without internal ones. */
  Set<String> topicNames() throws ExecutionException, InterruptedException {
    if (topicNames == null) {
      topicNames = new TreeSet<>(admin.listTopics().names().get());
      topicNames.removeIf(it -> it.startsWith("__") || it.equals("_schemas"));
    }
    return topicNames;
  }

  Collection<GroupListing> groups() throws ExecutionException, InterruptedException {
    if (groups == null) {
      groups = admin.listGroups().all().get();
    }
    return groups;
  }

  List<String> queueNames() throws ExecutionException, InterruptedException {
    return groups().stream()
        .filter(it -> it.type().equals(Optional.of(GroupType.SHARE)))
        .map(GroupListing::groupId)
        .toList();
  }

  boolean mayOnCluster(AclOperation operation) throws ExecutionException, InterruptedException {
    if (clusterOperations == null) {
      var options = new DescribeClusterOptions().includeAuthorizedOperations(true);
      clusterOperations =
          Objects.requireNonNullElse(
              admin.describeCluster(options).authorizedOperations().get(), Set.of());
    }
    return clusterOperations.contains(operation);
  }

  List<Acl> acls() throws ExecutionException, InterruptedException {
    if (acls == null) {
      Optional<AclView> view = AclView.find(admin);
      hasAuthorizer = view.isPresent();
      acls = view.map(AclView::rules).orElse(List.of());
    }
    return acls;
  }

  boolean hasAuthorizer() throws ExecutionException, InterruptedException {
    acls();
    return hasAuthorizer;
  }

  /**
   * Returns the prefixes under which listings omit topics, or may omit them. A listing does not say
   * that it was filtered, so this describes a name under each prefix and under each DENY ACL.
   */
  Set<String> hidingTopics(Collection<String> prefixes)
      throws ExecutionException, InterruptedException {
    var probes = new HashSet<String>();
    prefixes.forEach(it -> probes.add(it + PROBE));
    if (!prefixes.isEmpty() && (owned.isPresent() || mayOnCluster(AclOperation.DESCRIBE))) {
      acls().stream()
          .filter(it ->
              it.permission() == PermissionType.DENY && it.resource().type() == ResourceType.TOPIC)
          .map(it -> it.resource().name() + (it.resource().isSingle() ? "" : PROBE))
          .filter(it -> prefixes.stream().anyMatch(it::startsWith))
          .forEach(probes::add);
    }
    return denied(prefixes, admin.describeTopics(probes).topicNameValues());
  }

  /** Like {@link #hidingTopics}. A user that may describe the cluster sees all groups. */
  Set<String> hidingGroups(Collection<String> prefixes)
      throws ExecutionException, InterruptedException {
    if (prefixes.isEmpty() || mayOnCluster(AclOperation.DESCRIBE)) {
      return Set.of();
    }
    List<String> probes = prefixes.stream().map(it -> it + PROBE).toList();
    return denied(prefixes, admin.describeShareGroups(probes).describedGroups());
  }

  private static Set<String> denied(
      Collection<String> prefixes, Map<String, ? extends Future<?>> probes)
      throws ExecutionException, InterruptedException {
    var denied = new TreeSet<String>();
    for (var probe : probes.entrySet()) {
      try {
        probe.getValue().get();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof AuthorizationException) {
          prefixes.stream().filter(probe.getKey()::startsWith).forEach(denied::add);
        } else if (e.getCause() instanceof TimeoutException) {
          throw e;
        }
      }
    }
    return denied;
  }

  /** Reads topics by name, which tells a missing topic from one that the user may not see. */
  Found<Topic> topics(Collection<String> names) throws ExecutionException, InterruptedException {
    var configs = admin.describeConfigs(resources(ConfigResource.Type.TOPIC, names)).values();
    var result = new Found<Topic>();
    var described = new HashMap<String, Config>();
    for (var each : configs.entrySet()) {
      try {
        described.put(each.getKey().name(), each.getValue().get());
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
          result.failures().put(each.getKey().name(), e);
        }
      }
    }
    ClusterView.partitions(admin, described.keySet()).stream()
        .collect(Collectors.groupingBy(ClusterView.Partition::topic))
        .forEach((name, partitions) -> {
          Config config = Objects.requireNonNull(described.get(name));
          ConfigEntry window = config.get(TopicKeys.RESTORE_WINDOW_MS.key());
          int replicas =
              partitions.stream()
                  .mapToInt(it -> it.replicas().size() - it.removing().size())
                  .min()
                  .orElseThrow();
          Map<String, String> own = own(config, ConfigSource.DYNAMIC_TOPIC_CONFIG);
          result
              .found()
              .put(
                  name,
                  new Topic(
                      partitions.size(),
                      replicas,
                      own,
                      window != null && !"0".equals(window.value())));
        });
    return result;
  }

  Found<Queue> queues(Collection<String> names) throws InterruptedException {
    var result = new Found<Queue>();
    var configs = admin.describeConfigs(resources(ConfigResource.Type.GROUP, names)).values();
    var groups = admin.describeShareGroups(names).describedGroups();
    var offsets =
        admin.listShareGroupOffsets(
            names.stream()
                .collect(Collectors.toMap(it -> it, _ -> new ListShareGroupOffsetsSpec())));
    for (var each : configs.entrySet()) {
      String name = each.getKey().name();
      Map<String, String> settings = Map.of();
      try {
        settings = own(each.getValue().get(), ConfigSource.DYNAMIC_GROUP_CONFIG);
        int members = Objects.requireNonNull(groups.get(name)).get().members().size();
        var lags = ShareGroups.lags(offsets.partitionsToOffsetInfo(name).get());
        result.found().put(name, new Queue(true, members, settings, lags));
      } catch (ExecutionException e) {
        if (e.getCause() instanceof GroupIdNotFoundException) {
          result.found().put(name, new Queue(false, 0, settings, Map.of()));
        } else {
          result.failures().put(name, e);
        }
      }
    }
    return result;
  }

  private static List<ConfigResource> resources(
      ConfigResource.Type type, Collection<String> names) {
    return names.stream().map(it -> new ConfigResource(type, it)).toList();
  }

  private static Map<String, String> own(Config config, ConfigSource source) {
    var own = new TreeMap<String, String>();
    config.entries().stream()
        .filter(it -> it.source() == source && it.value() != null)
        .forEach(it -> own.put(it.name(), it.value()));
    return own;
  }

  /** Describes the failure of a request, with the grant that it needs if it was denied. */
  String describe(Throwable failure, String... grants) {
    return FailureText.of(failure, () -> new RequiredAccess(cluster, List.of(grants)));
  }
}
