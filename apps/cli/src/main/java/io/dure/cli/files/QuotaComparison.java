package io.dure.cli.files;

import io.dure.cli.client.AclSyntax;
import io.dure.cli.config.QuotaTarget;
import io.dure.cli.files.Change.Action;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Plans the changes that give the cluster the declared quotas. */
final class QuotaComparison {
  private final Plan plan;
  private final QuotaSection section;

  QuotaComparison(Plan plan, QuotaSection section) {
    this.plan = plan;
    this.section = section;
  }

  void compare() throws ExecutionException, InterruptedException {
    Map<String, Location> ownUsers = plan.ownership.users();
    if (section.declared.isEmpty()
        && ownUsers.isEmpty()
        && plan.ownership.prefixes("quotas").isEmpty()) {
      return;
    }
    Admin admin = plan.state.admin;
    Map<ClientQuotaEntity, Map<String, Double>> actual = plan.state.quotas();
    Function<Boolean, Step.Sender<ClientQuotaAlteration>> sender =
        only ->
            batch -> {
              var results =
                  admin
                      .alterClientQuotas(batch, new AlterClientQuotasOptions().validateOnly(only))
                      .values();
              return it -> results.get(it.entity());
            };
    Step<ClientQuotaAlteration> alterations = plan.step(Step.validated(sender));
    Step<ClientQuotaAlteration> removals = plan.removal(Step.batched(sender.apply(false)));
    var entities = new ArrayList<>(actual.keySet());
    section.declared.keySet().stream().filter(it -> !actual.containsKey(it)).forEach(entities::add);
    entities.sort(Comparator.comparing(QuotaTarget::describe));
    for (ClientQuotaEntity entity : entities) {
      QuotaSection.Declared wanted = section.declared.get(entity);
      Map<String, Double> before = actual.getOrDefault(entity, Map.of());
      Map<String, Double> after = wanted == null ? Map.of() : wanted.limits();
      Optional<Location> at =
          wanted != null
              ? Optional.of(wanted.at())
              : Optional.ofNullable(ownUsers.get(AclSyntax.USER_TYPE + QuotaSection.user(entity)))
                  .or(() -> plan.ownership.ofUser("quotas", QuotaSection.owner(entity)));
      if (at.isPresent() && !before.equals(after)) {
        Action action =
            wanted == null ? Action.REMOVE : before.isEmpty() ? Action.CREATE : Action.UPDATE;
        Change change = plan.add(action, "quota", QuotaTarget.describe(entity), at.get());
        change.fields.addAll(
            Change.differences(QuotaSection.fields(before), QuotaSection.fields(after)));
        var operations =
            Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .map(key -> new ClientQuotaAlteration.Op(key, after.get(key)))
                .toList();
        (wanted == null ? removals : alterations)
            .add(change, new ClientQuotaAlteration(entity, operations));
        plan.requireOnCluster(change, org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS);
      }
    }
  }
}
