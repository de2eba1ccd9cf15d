package io.dure.console.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.Grant;
import io.dure.console.FakeNode;
import io.dure.doctor.ConsequenceCode;
import io.dure.doctor.FindingTexts;
import io.dure.metadata.Access;
import io.dure.metadata.MetadataRecord;
import io.dure.model.MirrorPhase;
import io.dure.operations.preview.Previewer;
import io.dure.operations.preview.Sender;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.Consequence;
import io.dure.rpc.ProposedChange;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PreviewerTest {
  private static final long MINUTE_MS = 60_000;
  private static final Acl READ = allow(AclOperation.READ, "orders");

  private final FakeNode node = new FakeNode();

  PreviewerTest() {
    node.wallMs = TimeUnit.DAYS.toMillis(100);
  }

  private static Acl allow(AclOperation operation, String topic) {
    return new Acl(
        Grant.pattern(ResourceType.TOPIC, topic), "User:etl", "*", operation, PermissionType.ALLOW);
  }

  private void read(String topic, long ageMs) {
    var one = new ClientStatus.Count(1, 0);
    long atMs = node.wallMs - ageMs;
    var use =
        new ClientStatus.Use(
            ClientStatus.Use.Kind.READ, topic, atMs, one, one, 0, 0, "", 0, Optional.empty());
    var key = new ClientStatus.Key("User:etl", "etl-3", "kcat", "10.0.0.1");
    var client =
        new ClientStatus(
            key,
            0,
            atMs,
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
    node.clients = new ListClients.Response(List.of(client), false, List.of(), false, 0);
  }

  private List<Consequence> preview(ProposedChange... changes) {
    return new Previewer(node, node.admin, new Previewer.Startup(Map.of(), 0, true))
        .preview(List.of(changes), new Sender("User:root", "", Access.ALL, Optional.empty()));
  }

  private List<String> remove(Acl acl, Acl... added) {
    if (!node.image.acls().contains(acl)) {
      node.apply(new MetadataRecord.AclCreated(acl));
    }
    return preview(
            Stream.concat(
                    Stream.of(new ProposedChange.RemoveAcl(acl)),
                    Stream.of(added).map(ProposedChange.AddAcl::new))
                .toArray(ProposedChange[]::new))
        .stream()
        .map(it -> it.kind() + " " + ConsequenceCode.text(it, FindingTexts.ENGLISH))
        .toList();
  }

  @Test
  void recentUseIsALossUnlessAnotherChangeAllowsIt() {
    read("orders", 2 * MINUTE_MS);
    assertThat(remove(READ))
        .containsExactly(
            "LOSS etl loses a permission in use: client etl-3 at 10.0.0.1 read orders 2m ago");
    assertThat(remove(READ, allow(AclOperation.READ, "ord*")))
        .containsExactly("NOTE still allowed by another ACL: etl may read topic ord*");
  }

  @Test
  void oldOrUnrelatedUseIsNoLoss() {
    read("orders", TimeUnit.DAYS.toMillis(2));
    assertThat(remove(READ)).containsExactly("NOTE etl has not used this access in the last 1d 1h");
    read("other", 0);
    assertThat(remove(READ)).singleElement().asString().startsWith("NOTE");
  }

  @Test
  void unknownUseIsALoss() {
    read("other", 0);
    assertThat(remove(allow(AclOperation.DELETE, "orders")))
        .singleElement()
        .asString()
        .startsWith("LOSS");
    for (var clients :
        List.of(
            new ListClients.Response(List.of(), true, List.of(), false, 0),
            new ListClients.Response(List.of(), false, List.of(2), false, 0),
            new ListClients.Response(
                List.of(), false, List.of(), false, node.wallMs - MINUTE_MS))) {
      node.clients = clients;
      assertThat(remove(READ))
          .singleElement()
          .asString()
          .startsWith("LOSS")
          .contains("may be in use");
    }
  }

  @Test
  void deletionWithoutLeaderOrCoordinatorIsALoss() {
    node.brokers(1);
    node.topic("orders", 2, 1);
    var deletion = new ProposedChange.DeleteTopic("orders", false);
    assertThat(preview(deletion))
        .map(Consequence::code)
        .containsExactly("DELETES_RECORDS", "UNREAD");

    node.listingError = WireError.COORDINATOR_LOAD_IN_PROGRESS;
    assertThat(preview(deletion)).map(Consequence::code).contains("READERS_UNKNOWN");

    node.admin.ends.put("orders", -1L);
    assertThat(preview(deletion)).map(Consequence::code).containsExactly("UNEXAMINED");
  }

  @Test
  void copyOfAMirrorCannotBeDeleted() {
    node.brokers(1);
    node.topic("orders", 1, 1);
    node.mirror("orders", MirrorPhase.values()[0]);

    assertThat(preview(new ProposedChange.DeleteTopic("orders", false)))
        .singleElement()
        .satisfies(it -> assertThat(it.kind()).isEqualTo(Consequence.Kind.OBSTACLE))
        .satisfies(it -> assertThat(it.facts().get("reason")).contains("mirror 'old'"));
  }
}
