package io.dure.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.Grant;
import io.dure.cli.security.AclView;
import io.dure.cli.security.ObservedClients;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientStatus;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AccessLossesTest {
  private static final long NOW_MS = TimeUnit.DAYS.toMillis(100);
  private static final long MINUTE_MS = 60_000;
  private static final Acl READ = allow(AclOperation.READ, "orders");

  private static Acl allow(AclOperation operation, String topic) {
    return new Acl(
        Grant.pattern(ResourceType.TOPIC, topic), "User:etl", "*", operation, PermissionType.ALLOW);
  }

  private static ListClients.Response reading(String topic, long ageMs) {
    var one = new ClientStatus.Count(1, 0);
    var use =
        new ClientStatus.Use(
            ClientStatus.Use.Kind.READ, topic, NOW_MS - ageMs, one, one, 0, 0, "", 0);
    var key = new ClientStatus.Key("User:etl", "etl-3", "kcat", "10.0.0.1");
    var client =
        new ClientStatus(
            key,
            0,
            NOW_MS - ageMs,
            one,
            one,
            one,
            one,
            one,
            one,
            one,
            one,
            Map.of(),
            List.of(),
            List.of(use));
    return new ListClients.Response(List.of(client), false, List.of(), false, 0);
  }

  private static String remove(Acl acl, ListClients.Response clients, Acl... kept) {
    var change = new Change(Change.Action.REMOVE, "acl", "", new Location(Path.of("a"), 1));
    var after = AclView.of(List.of(kept)).asSet();
    new AccessLosses(after.with(acl), after, new Authorizer(Set.of(), false))
        .ofRestriction(change, List.of(acl), ObservedClients.of(clients, List.of(), NOW_MS));
    return (change.isLoss() ? "loss: " : "") + String.join("; ", change.consequences);
  }

  @Test
  void recentUseIsALossUnlessAnotherAclAllowsIt() {
    var clients = reading("orders", 2 * MINUTE_MS);
    assertThat(remove(READ, clients))
        .isEqualTo("loss: in use: client etl-3 at 10.0.0.1 read orders 2m ago");
    assertThat(remove(READ, clients, allow(AclOperation.READ, "ord*")))
        .isEqualTo("the user's permissions stay the same");
    assertThat(remove(allow(AclOperation.READ, "orders*"), reading("orders-eu", 0), READ))
        .startsWith("loss: in use");
  }

  @Test
  void oldOrUnrelatedUseIsNoLoss() {
    assertThat(remove(READ, reading("orders", TimeUnit.DAYS.toMillis(2))))
        .isEqualTo("not used in the last 1d 1h");
    assertThat(remove(READ, reading("other", 0))).startsWith("not used");
  }

  @Test
  void unknownUseIsALoss() {
    assertThat(remove(allow(AclOperation.DELETE, "orders"), reading("other", 0)))
        .startsWith("loss: may be in use");
    for (var clients :
        List.of(
            new ListClients.Response(List.of(), true, List.of(), false, 0),
            new ListClients.Response(List.of(), false, List.of(2), false, 0),
            new ListClients.Response(List.of(), false, List.of(), true, 0),
            new ListClients.Response(List.of(), false, List.of(), false, NOW_MS - MINUTE_MS))) {
      assertThat(remove(READ, clients)).startsWith("loss: may be in use");
    }
  }
}
