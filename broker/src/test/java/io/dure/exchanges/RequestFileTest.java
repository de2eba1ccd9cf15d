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
  @TempDir private Path folder;

  private List<Written> read(String text) throws IOException {
    return file(text).requests();
  }

  private RequestFile file(String text) throws IOException {
    return RequestFile.read(Files.writeString(folder.resolve("requests.txt"), text));
  }

  @Test
  void aRequestHasVersionsWordsAndABodyOrNoneOfThem() throws Exception {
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
    assertThat(RequestBody.of(requests.getFirst(), 4, EarlierAnswers.none()))
        .isEqualTo(new HeartbeatRequestData().setGroupId("g").setMemberId("m"));
  }

  @Test
  void fieldsThatAreLeftOutHaveTheirDefaultsAtEveryDepth() throws Exception {
    Written request = read("CREATE_TOPICS {\"topics\": [{\"name\": \"t\"}]}").getFirst();

    var body = (CreateTopicsRequestData) RequestBody.of(request, 7, EarlierAnswers.none());

    var expected = new CreateTopicsRequestData();
    expected.topics().add(new CreateTopicsRequestData.CreatableTopic().setName("t"));
    assertThat(body).isEqualTo(expected);
  }

  @Test
  void recordsAreAListOfValues() throws Exception {
    Written request =
        read("""
        PRODUCE v9 {"topicData": [{"name": "t", "partitionData": [{"records": ["a", "b"]}]}]}
        """)
            .getFirst();

    var body = (ProduceRequestData) RequestBody.of(request, 9, EarlierAnswers.none());

    var records =
        (MemoryRecords) body.topicData().iterator().next().partitionData().getFirst().records();
    assertThat(records.records()).hasSize(2);
  }

  @Test
  void aNameWithADollarIsAFieldOfTheLatestAnswerThatHasIt() throws Exception {
    Written request = read("FETCH v13 {\"topics\": [{\"topicId\": \"$topicId\"}]}").getFirst();
    var id = new Uuid(1, 2);
    var answer = new MetadataResponseData();
    answer.topics().add(new MetadataResponseTopic().setName("t").setTopicId(id));
    EarlierAnswers earlier = EarlierAnswers.none();

    assertThatThrownBy(() -> RequestBody.of(request, 13, earlier)).hasMessageContaining("topicId");
    earlier.add(answer, 12);

    var body = (FetchRequestData) RequestBody.of(request, 13, earlier);
    assertThat(body.topics().getFirst().topicId()).isEqualTo(id);
  }

  @Test
  void aNameBeforeAFieldSaysBesideWhichNameItStands() throws Exception {
    Written request =
        read("FETCH v13 {\"topics\": [{\"topicId\": \"$first.topicId\"}]}").getFirst();
    var answer = new MetadataResponseData();
    answer.topics().add(new MetadataResponseTopic().setName("first").setTopicId(new Uuid(1, 2)));
    answer.topics().add(new MetadataResponseTopic().setName("other").setTopicId(new Uuid(3, 4)));
    var denied = new MetadataResponseData();
    denied.topics().add(new MetadataResponseTopic().setName("first"));
    EarlierAnswers earlier = EarlierAnswers.none();
    earlier.add(answer, 12);
    earlier.add(denied, 12);

    var body = (FetchRequestData) RequestBody.of(request, 13, earlier);

    assertThat(body.topics().getFirst().topicId()).isEqualTo(new Uuid(1, 2));
  }

  @Test
  void usersSendWhatFollowsTheirNamesAndRulesBesideEachOtherAreSetTogether() throws Exception {
    Files.writeString(folder.resolve("rules.txt"), "allow may-read READ topic t\n");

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
  void withoutUsersNobodyHasToLogIn() throws Exception {
    assertThat(file("LIST_GROUPS v0").users()).isEqualTo(Users.NONE);
  }

  @Test
  void mistakesAreToldWithTheirLine() {
    mistake("\nBEAT {}", ":2:", "no API BEAT");
    mistake("HEARTBEAT {\"group\": \"g\"}", ":1:", "no field group", "groupId");
    mistake("HEARTBEAT v1 {\"groupInstanceId\": \"i\"}", ":1:", "v1 has no field groupInstanceId");
    mistake("HEARTBEAT v9 {}", ":1:", "no v9, only v0 to v4");
    mistake("HEARTBEAT {\"groupId\": 7}", ":1:", "expected a string type");
    mistake("HEARTBEAT {\"groupId\": \"g\"", ":1:");
    mistake("HEARTBEAT {} {}", ":1:");
    mistake("allow ann SEE topic t", ":1:", "no operation SEE");
  }

  private void mistake(String text, String... told) {
    assertThatThrownBy(() -> read(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(told);
  }
}
