package io.dure.console.api;

import static io.dure.base.JsonAssertions.assertJson;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.console.FakeNode;
import io.dure.console.node.LocalNode;
import io.dure.console.records.LocalRecordReader;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.QuotaEntity;
import io.dure.operations.GroupReader;
import io.dure.rpc.Denial;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares responses with {@code console-responses.txt}, whose fields programs may rely on. Each
 * line of the file is a request, a tab, and the response.
 */
class ResponseFieldsTest {
  private final FakeNode node = new FakeNode();

  static List<String> lines() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/console-responses.txt"));
  }

  @BeforeEach
  void addOneOfEverything() {
    node.brokers(4);
    node.topic("orders", 2, 3);
    node.topic("large", 601, 1);
    var entity = QuotaEntity.of(Map.of(QuotaEntity.Kind.USER, Optional.of("app")));
    var acl =
        new Acl(
            ResourcePattern.literal(ResourceType.TOPIC, "orders"),
            "User:app",
            Acl.ANY_HOST,
            AclOperation.READ,
            PermissionType.ALLOW);
    var credential = Optional.of(new ScramCredential("salt", "key", "", 4_096));
    node.apply(
        new MetadataRecord.TargetSet(
            FakeNode.partition("orders", 0), List.of(new NodeId(4), new NodeId(2), new NodeId(3))),
        new MetadataRecord.QuotaChanged(entity, "request_percentage", Optional.of(0.0005)),
        new MetadataRecord.AclCreated(acl),
        new MetadataRecord.ScramCredentialChanged("app", ScramMechanism.values()[0], credential));
    node.replicas = List.of(new LocalNode.LocalReplica(FakeNode.partition("orders", 0), 300, 2));
    node.groups =
        List.of(
            node.groups.getFirst(),
            new GroupReader.Group("workers", "share", "Stable", "share", node.self()));
    var summary = new ShareSummary(10, 90, 20, 2, 1, Optional.of(node.wallMs + 4_000), 6, 5);
    var holders = List.of(new ShareStatus.Holder("m-1", 4, 11, 900));
    var status = Optional.of(new ShareStatus(summary, 3, holders, Optional.of("A problem.")));
    node.queue =
        List.of(
            new QueueReport.Partition(
                "orders",
                0,
                Optional.of(node.self()),
                Optional.of(100L),
                status,
                true,
                Optional.empty()),
            new QueueReport.Partition(
                "orders",
                1,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                true,
                Optional.empty()));
    node.denials =
        List.of(
            new Denial(
                "User:bob",
                "10.0.0.7",
                AclOperation.WRITE,
                ResourceType.TOPIC,
                "orders",
                Optional.empty(),
                3,
                1,
                2));
    var record =
        new LocalRecordReader.Entry(
            0, 5, Optional.empty(), Optional.empty(), List.of(), LocalRecordReader.Visible.YES);
    node.stored.put(FakeNode.partition("orders", 0), new TreeMap<>(Map.of(0L, record)));
  }

  @ParameterizedTest
  @MethodSource("lines")
  void responseHasTheReleasedFields(String line) {
    String[] parts = line.split("\t", 2);

    String response = new ApiClient(node, true).send(parts[0]);

    assertThat(response).startsWith("200 ");
    assertJson(response.substring(4), parts[1]);
  }
}
