package io.dure.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.console.FakeNode;
import io.dure.http.login.FakeAccounts;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Member;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests resetting and deleting a group that has committed offset 90 in orders-0. */
class GroupActionsTest {
  private static final String UNDO = "group=billing&offsets.orders=0:90:10,1::10";

  private final FakeNode node = new FakeNode();
  private final ApiClient api = new ApiClient(node, true);

  @BeforeEach
  void addTopic() {
    node.brokers(1);
    node.topic("orders", 2, 1);
    node.members = List.of();
  }

  private List<Committed> committed() {
    return node.admin.committed("billing");
  }

  @Test
  void previewShowsOldAndNewOffsetsWithoutCommitting() {
    assertThat(api.get("group/reset", "group=billing&to=time:40000"))
        .contains(
            "\"total\":2,\"uncounted\":30",
            "\"partial\":{\"skipped\":\"unmeasured\"},\"skipped\":0,\"repeated\":50",
            "\"partition\":0,\"offset\":40,\"previous\":90,\"distance\":-50}",
            "\"partition\":1,\"offset\":40,\"uncounted\":30}");
    assertThat(committed()).isEqualTo(node.committed);
  }

  @Test
  void undoRestoresOffsetsAndRemovesThoseThatTheResetAdded() {
    assertThat(api.get("group", "group=billing")).contains("\"committed\":90");
    assertThat(api.post("group/reset", "group=billing&to=earliest"))
        .contains("\"undo\":{\"offsets.orders\":\"0:90:10,1::10\"}");
    assertThat(api.get("group", "group=billing")).contains("\"committed\":10");

    assertThat(api.post("group/undo", UNDO)).startsWith("200");

    assertThat(committed()).isEqualTo(node.committed);
  }

  @Test
  void undoIsRejectedAfterTheGroupHasCommitted() {
    var later = List.of(new Committed("orders", 0, 11), new Committed("orders", 1, 10));
    node.committed = later;

    assertThat(api.post("group/undo", UNDO)).contains("409", "have changed since the reset");
    assertThat(api.post("group/undo", "group=billing&offsets.orders=x")).startsWith("400");
    assertThat(committed()).isEqualTo(later);
  }

  @Test
  void offsetOutsideThePartitionIsRejected() {
    assertThat(api.post("group/reset", "group=billing&to=offset:9")).contains("out of range");
    assertThat(api.post("group/reset", "group=billing&to=offset:101")).contains("out of range");
    assertThat(committed()).isEqualTo(node.committed);
  }

  @Test
  void groupWithMembersIsNeitherResetNorDeleted() {
    node.members = List.of(new Member("m-1", "app", "/127.0.0.1", Map.of()));

    assertThat(api.get("group/reset", "group=billing&to=latest")).contains("\"members\":1");
    assertThat(api.post("group/reset", "group=billing&to=latest")).contains("active members");
    assertThat(api.post("group/delete", "group=billing&confirm=billing")).startsWith("409");
    assertThat(committed()).isEqualTo(node.committed);
    assertThat(node.operations).isEmpty();
  }

  @Test
  void deletionRequiresConfirmation() {
    assertThat(api.post("group/delete", "group=billing&confirm=bill")).startsWith("400");
    assertThat(api.post("group/delete", "group=billing&confirm=billing")).startsWith("200");
    assertThat(node.operations).containsExactly("delete group billing");
  }

  @Test
  void changeOfSeveralPartsIsNotStartedWithoutAllPermissions() {
    var accounts = new FakeAccounts();
    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
    var ann = new ApiClient(node, ApiClient.permissionsOf("ann", accounts), true);
    String reset = "group=billing&to=earliest";

    assertThat(ann.get("group/reset", reset)).contains("group billing does not exist");

    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.GROUP, "billing");
    assertThat(ann.get("group/reset", reset)).startsWith("200");
    assertThat(ann.get("group", "group=billing")).contains("{\"reset\":false,\"delete\":false}");
    assertThat(ann.post("group/reset", reset)).contains("403", "READ permission on group");
    assertThat(ann.post("group/undo", UNDO)).contains("403", "READ permission on group");

    accounts.allow("ann", AclOperation.READ, ResourceType.GROUP, "billing");
    assertThat(ann.post("group/reset", reset)).contains("403", "READ permission on topic");
    assertThat(ann.post("group/undo", UNDO)).contains("403", "READ permission on topic");
    assertThat(committed()).isEqualTo(node.committed);

    accounts.allow("ann", AclOperation.READ, ResourceType.TOPIC, "orders");
    assertThat(ann.post("group/reset", reset)).startsWith("200");
  }
}
