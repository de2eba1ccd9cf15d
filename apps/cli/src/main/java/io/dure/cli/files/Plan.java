package io.dure.cli.files;

import io.dure.admin.AclText;
import io.dure.cli.client.OwnPermissions;
import io.dure.cli.client.Previews;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.rpc.Consequence;
import io.dure.rpc.OwnedTeam;
import io.dure.rpc.ProposedChange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * The changes that make a cluster match the files, and the requests that make them. There is no
 * state besides the cluster, and each request leaves it in a state from which the next plan
 * continues. Removals come last and in reverse order, so a replacement exists before the original
 * is removed. The user's own permissions are revoked after everything else.
 */
final class Plan {
  enum Mode {
    /** Shows all changes. A user that may only describe gets no validation by the brokers. */
    SHOW,
    APPLY,
    APPLY_AND_PRUNE
  }

  final ClusterState state;
  final Ownership ownership;
  final Mode mode;

  /** The reasons why the files cannot be compared with the cluster. */
  final Problems problems = new Problems();

  final List<Change> changes = new ArrayList<>();
  final Set<String> warnings = new LinkedHashSet<>();
  private final List<Step<?>> steps = new ArrayList<>();
  private final List<Step<?>> removals = new ArrayList<>();
  private final List<Step<?>> lastSteps = new ArrayList<>();
  private final Map<Change, Set<Item>> required = new LinkedHashMap<>();

  /** The client files that have been written for new users. */
  final List<Path> clientFiles = new ArrayList<>();

  Plan(ClusterState state, Ownership ownership, Mode mode) {
    this.state = state;
    this.ownership = ownership;
    this.mode = mode;
  }

  Change add(Change.Action action, String kind, String name, Location at) {
    var change = new Change(action, kind, name, at);
    changes.add(change);
    return change;
  }

  <T> Step<T> step(Step<T> step) {
    steps.add(step);
    return step;
  }

  <T> Step<T> removal(Step<T> step) {
    removals.addFirst(step);
    return step;
  }

  /**
   * Adds a step that takes permissions from the user itself. It may have only changes that the plan
   * {@linkplain #includes includes}.
   */
  <T> Step<T> last(Step<T> step) {
    lastSteps.add(step);
    return step;
  }

  /** Returns whether this run makes the change, or would make it. */
  boolean includes(Change change) {
    return mode != Mode.APPLY || !change.isRemoval();
  }

  /** Checks the permission for a request that cannot be validated. */
  void requireOnCluster(Change change, AclOperation operation)
      throws ExecutionException, InterruptedException {
    if (mode != Mode.SHOW && !state.mayOnCluster(operation)) {
      change.reject("the change requires %s on the cluster".formatted(operation));
    }
  }

  /** Like {@link #requireOnCluster}, for a change that an owner may make in its team. */
  void requireToManage(Change change, Function<OwnedTeam, Optional<String>> obstacleForOwner)
      throws ExecutionException, InterruptedException {
    if (state.owned().isEmpty()) {
      requireOnCluster(change, AclOperation.ALTER);
    } else if (mode != Mode.SHOW) {
      state.owned().flatMap(obstacleForOwner).ifPresent(change::reject);
    }
  }

  /** Calls {@link #requireToManage} for the password or the role of a principal. */
  void requireToManageUser(Change change, String principal)
      throws ExecutionException, InterruptedException {
    requireToManage(change, it -> Optional.ofNullable(it.obstacles().get(principal)));
  }

  /** Like {@link #requireOnCluster}, but for a topic or group. {@link #validate} checks it. */
  void require(Change change, Item permission) {
    if (mode != Mode.SHOW && includes(change)) {
      required.computeIfAbsent(change, _ -> new LinkedHashSet<>()).add(permission);
    }
  }

  /** Reports the prefixes under which a listing may be incomplete. */
  void rejectHidden(String section, Set<String> hidden) {
    ownership
        .prefixes(section)
        .forEach((prefix, at) -> {
          if (hidden.contains(prefix)) {
            problems.add(
                at.error(
                    "the user may not describe all %s%s, so they cannot be compared; grant DESCRIBE, or list the prefix under ignore"
                        .formatted(section, prefix.isEmpty() ? "" : " that start with " + prefix)));
          }
        });
  }

  /** Adds the consequences of all changes that this run makes, which a broker judges together. */
  void preview() throws InterruptedException {
    List<Change> owners = new ArrayList<>();
    List<ProposedChange> parts = new ArrayList<>();
    changes.stream()
        .filter(this::includes)
        .sorted(
            Comparator.comparing(Change::isRemoval)
                .thenComparing(it -> it.isRemoval() && it.kind.equals("team")))
        .forEach(change ->
            change.parts.forEach(it -> {
              owners.add(change);
              parts.add(it);
            }));
    for (Consequence each : Previews.of(state.cluster, parts)) {
      Change change = owners.get(each.change());
      String text = Previews.text(each);
      if (each.kind() == Consequence.Kind.OBSTACLE) {
        if (!Previews.isDenial(each) || (mode != Mode.SHOW && change.obstacles.isEmpty())) {
          change.reject(text);
        }
      } else if (each.kind() == Consequence.Kind.LOSS) {
        change.loses(text);
      } else {
        change.consequences.add(text);
      }
    }
  }

  /** Sends the validate-only requests, and adds their rejections to the changes. */
  void validate() throws ExecutionException, InterruptedException {
    checkPermissions();
    for (Step<?> step : steps) {
      step.validate((change, failure) -> {
        if (mode == Mode.SHOW && failure.orElse(null) instanceof AuthorizationException) {
          warnings.add("the brokers have not validated the changes that this user may not make");
        } else if (!(change.hasNewPolicy
            && failure.orElse(null) instanceof PolicyViolationException)) {
          failure.ifPresent(it -> change.reject(state.describe(it)));
        }
      });
    }
  }

  private void checkPermissions() throws ExecutionException, InterruptedException {
    Optional<Set<Item>> missing =
        OwnPermissions.missing(
            state.cluster, required.values().stream().flatMap(Set::stream).toList());
    if (missing.isEmpty()) {
      warnings.add("these brokers cannot check the permissions for queues in advance");
      return;
    }
    required.forEach((change, permissions) ->
        permissions.stream()
            .filter(missing.get()::contains)
            .forEach(it -> change.reject("the change requires " + AclText.describe(it))));
  }

  /** Fails if a change cannot be made. A plan only shows why a removal could not. */
  void requireValid() {
    changes.stream()
        .filter(it -> mode == Mode.APPLY_AND_PRUNE || !it.isRemoval())
        .forEach(it -> it.obstacles.forEach(problems::add));
    problems.requireNone();
  }

  /** Makes the changes, up to the first batch that has a failure. */
  void apply(LongConsumer progress) throws InterruptedException {
    var all = new ArrayList<>(steps);
    if (mode == Mode.APPLY_AND_PRUNE) {
      all.addAll(removals);
    }
    all.addAll(lastSteps);
    var pending = new HashMap<Change, Integer>();
    all.forEach(step -> step.changes().forEach(it -> pending.merge(it, 1, Integer::sum)));
    var failed = new HashSet<Change>();
    for (Step<?> step : all) {
      step.apply(
          (change, failure) -> {
            if (failure.isPresent()) {
              failed.add(change);
              change.reject(state.describe(failure.get()));
              change.obstacles.forEach(problems::add);
            } else if (pending.merge(change, -1, Integer::sum) == 0) {
              pending.remove(change);
              change.isApplied = true;
              progress.accept(pending.size());
            }
          },
          failed::isEmpty);
    }
  }
}
