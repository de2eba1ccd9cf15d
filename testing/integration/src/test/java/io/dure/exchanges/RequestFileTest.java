package io.dure.exchanges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.dure.exchanges.RequestFile.Written;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RequestFileTest {
  @TempDir private Path directory;

  private List<Written> read(String text) throws IOException {
    return file(text).requests();
  }

  private RequestFile file(String text) throws IOException {
    return RequestFile.read(Files.writeString(directory.resolve("requests.txt"), text));
  }

  @Test
  void versionsDescriptionAndBodyAreOptional() throws Exception {
    List<Written> requests =
        read(
            """
            # a remark
            HEARTBEAT v0-2,4 no such group {"groupId": "g",
              "memberId": "m"
            }

            ListGroups
            """);

    assertThat(requests)
        .extracting(Written::line, Written::api, Written::versions, Written::what)
        .containsExactly(
            tuple(2, ApiKeys.HEARTBEAT, List.of(0, 1, 2, 4), "no such group"),
            tuple(6, ApiKeys.LIST_GROUPS, List.of(), "{}"));
    assertThat(RequestBody.of(requests.getFirst(), 4, EarlierResponses.none()))
        .isEqualTo(new HeartbeatRequestData().setGroupId("g").setMemberId("m"));
  }

  @Test
  void loopRepeatsItsRequestsForEachVersion() throws Exception {
    List<Written> requests =
        read(
            """
            for v2-3
            DELETE_GROUPS v0 setup %v
            HEARTBEAT v%v static {"groupId": "g%v", "groupInstanceId": "i"}
            end
            LIST_GROUPS v1 after
            """);

    assertThat(requests)
        .extracting(Written::line, Written::versions, Written::what)
        .containsExactly(
            tuple(2, List.of(0), "setup 2"),
            tuple(3, List.of(2), "static"),
            tuple(2, List.of(0), "setup 3"),
            tuple(3, List.of(3), "static"),
            tuple(5, List.of(1), "after"));
    assertThat(RequestBody.of(requests.get(1), 2, EarlierResponses.none()))
        .isEqualTo(new HeartbeatRequestData().setGroupId("g2"));
    assertThatThrownBy(() -> read("LIST_GROUPS\nfor v0-1\nLIST_GROUPS"))
        .hasMessageContaining(":2: \"for\" has no \"end\"");
  }

  @Test
  void omittedFieldsHaveDefaultsAtEveryDepth() throws Exception {
    Written request = read("CREATE_TOPICS {\"topics\": [{\"name\": \"t\"}]}").getFirst();

    var body = (CreateTopicsRequestData) RequestBody.of(request, 7, EarlierResponses.none());

    var expected = new CreateTopicsRequestData();
    expected.topics().add(new CreateTopicsRequestData.CreatableTopic().setName("t"));
    assertThat(body).isEqualTo(expected);
  }

  @Test
  void recordsAreBuiltFromListOfValues() throws Exception {
    Written request =
        read("""
        PRODUCE v9 {"topicData": [{"name": "t", "partitionData": [{"records": ["a", "b"]}]}]}
        """)
            .getFirst();

    var body = (ProduceRequestData) RequestBody.of(request, 9, EarlierResponses.none());

    var records =
        (MemoryRecords) body.topicData().iterator().next().partitionData().getFirst().records();
    assertThat(records.records()).hasSize(2);
  }

  @Test
  void referenceResolvesToFieldOfLatestResponse() throws Exception {
    Written request = read("FETCH v13 {\"topics\": [{\"topicId\": \"$topicId\"}]}").getFirst();
    var id = new Uuid(1, 2);
    var response = new MetadataResponseData();
    response.topics().add(new MetadataResponseTopic().setName("t").setTopicId(id));
    EarlierResponses earlier = EarlierResponses.none();

    assertThatThrownBy(() -> RequestBody.of(request, 13, earlier)).hasMessageContaining("topicId");
    earlier.add(response, 12);

    var body = (FetchRequestData) RequestBody.of(request, 13, earlier);
    assertThat(body.topics().getFirst().topicId()).isEqualTo(id);
  }

  @Test
  void qualifiedReferenceResolvesToFieldOfNamedEntry() throws Exception {
    Written request =
        read("FETCH v13 {\"topics\": [{\"topicId\": \"$first.topicId\"}]}").getFirst();
    var response = new MetadataResponseData();
    response.topics().add(new MetadataResponseTopic().setName("first").setTopicId(new Uuid(1, 2)));
    response.topics().add(new MetadataResponseTopic().setName("other").setTopicId(new Uuid(3, 4)));
    var denied = new MetadataResponseData();
    denied.topics().add(new MetadataResponseTopic().setName("first"));
    EarlierResponses earlier = EarlierResponses.none();
    earlier.add(response, 12);
    earlier.add(denied, 12);

    var body = (FetchRequestData) RequestBody.of(request, 13, earlier);

    assertThat(body.topics().getFirst().topicId()).isEqualTo(new Uuid(1, 2));
  }

  @Test
  void asDirectiveSelectsUsersAndConsecutiveRulesAreMerged() throws Exception {
    Files.writeString(directory.resolve("rules.txt"), "allow may-read READ topic t\n");

    RequestFile file =
        file(
            """
            include rules.txt
            allow may-write WRITE topic t
            set allow.everyone.if.no.acl.found=true
            LIST_GROUPS v0 the super user
            as nobody may-*
            LIST_GROUPS v0 others
            """);

    assertThat(file.steps()).hasSize(3);
    assertThat(((AccessRules) file.steps().getFirst()).rules()).hasSize(2);
    assertThat(file.settings()).containsExactly("allow.everyone.if.no.acl.found=true");
    assertThat(file.requests())
        .extracting(Written::users)
        .containsExactly(List.of(), List.of("nobody", "may-read", "may-write"));
    assertThat(file.users().names()).containsExactly("may-read", "may-write", "nobody");
  }

  @Test
  void fileWithoutUsersNeedsNoAuthentication() throws Exception {
    assertThat(file("LIST_GROUPS v0").users()).isEqualTo(Users.NONE);
  }

  @Test
  void errorsAreReportedWithLineNumber() {
    assertInvalid("\nBEAT {}", ":2:", "unknown API BEAT");
    assertInvalid("HEARTBEAT {\"group\": \"g\"}", ":1:", "unknown field group", "groupId");
    assertInvalid(
        "HEARTBEAT v1 {\"groupInstanceId\": \"i\"}", ":1:", "v1 has no field groupInstanceId");
    assertInvalid("HEARTBEAT v9 {}", ":1:", "unknown version v9; valid versions are v0 to v4");
    assertInvalid("HEARTBEAT {\"groupId\": 7}", ":1:", "expected a string type");
    assertInvalid("HEARTBEAT {\"groupId\": \"g\"", ":1:");
    assertInvalid("HEARTBEAT {} {}", ":1:");
    assertInvalid("allow ann SEE topic t", ":1:", "unknown operation SEE");
  }

  private void assertInvalid(String text, String... expected) {
    assertThatThrownBy(() -> read(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(expected);
  }
}
