package io.dure.exchanges;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.wire.Apis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordingTest {
  private static final Recording NOTHING = new Recording(Map.of());

  private static RequestKey question(int version) {
    return new RequestKey(ApiKeys.HEARTBEAT, version, "no such group");
  }

  @Test
  void versionsWithSameResponseAreGrouped(@TempDir Path directory) throws Exception {
    var responses = new LinkedHashMap<RequestKey, String>();
    for (int v : new int[] {0, 1, 2, 4}) {
      responses.put(question(v), "{a: 1}");
    }
    responses.put(question(3), "{a: 1, b: 'x: y'}");
    responses.put(new RequestKey(ApiKeys.FETCH, 12, ""), "closed the connection");
    Path file = directory.resolve("recorded.txt");

    new Recording(responses).write(file, "A head.");

    assertThat(Files.readAllLines(file))
        .containsExactly(
            "# A head.",
            "",
            "HEARTBEAT no such group",
            "  v0-2,4: {a: 1}",
            "  v3: {a: 1, b: 'x: y'}",
            "FETCH",
            "  v12: closed the connection");
    assertThat(Recording.read(file).responses()).isEqualTo(responses);
  }

  @Test
  void unsentOrUnrecordedRequestIsReportedAsDifference() throws Exception {
    Map<RequestKey, String> one = Map.of(question(1), "{a: 1}");

    assertThat(Comparison.of(one, Map.of(), NOTHING).different()).hasSize(1);
    assertThat(Comparison.of(Map.of(), one, NOTHING).different())
        .singleElement()
        .asString()
        .contains("./dev exchanges");
    assertThat(Comparison.of(one, one, NOTHING).different()).isEmpty();
  }

  @Test
  void onlyErrorMessagesMayDiffer() throws Exception {
    Map<RequestKey, String> theirs =
        Map.of(question(1), "{error_code: X, error_message: \"one\", other_message: \"one\"}");
    Map<RequestKey, String> worded =
        Map.of(question(1), "{error_code: X, error_message: \"two\", other_message: \"one\"}");
    Map<RequestKey, String> other =
        Map.of(question(1), "{error_code: X, error_message: \"one\", other_message: \"two\"}");

    assertThat(Comparison.of(theirs, worded, NOTHING).different()).isEmpty();
    assertThat(Comparison.of(theirs, worded, NOTHING).wordings()).hasSize(1);
    assertThat(Comparison.of(theirs, other, NOTHING).different()).hasSize(1);
  }

  @Test
  void intendedDifferenceMustMatchListedResponse() throws Exception {
    Map<RequestKey, String> theirs = Map.of(question(1), "{a: 1}", question(2), "{a: 1}");
    Map<RequestKey, String> ours = Map.of(question(1), "{a: 2}", question(2), "{a: 2}");

    Recording first = new Recording(Map.of(question(1), "{a: 2}"));
    assertThat(Comparison.of(theirs, ours, first).different()).hasSize(1);
    assertThat(Comparison.of(theirs, ours, first).intended()).isEqualTo(1);

    Recording another = new Recording(Map.of(question(1), "{a: 3}", question(2), "{a: 2}"));
    assertThat(Comparison.of(theirs, ours, another).different()).hasSize(1);

    Recording needless = new Recording(ours);
    assertThat(Comparison.of(theirs, theirs, needless).different()).hasSize(2);
  }

  @Test
  void usersWithSameResponseAreGrouped(@TempDir Path directory) throws Exception {
    var responses = new LinkedHashMap<RequestKey, String>();
    for (String user : new String[] {"ann", "bob", "cid"}) {
      for (int v = 0; v < 3; v++) {
        String response = user.equals("cid") && v == 2 ? "{a: 2}" : "{a: 1}";
        responses.put(new RequestKey(ApiKeys.HEARTBEAT, v, "a group", user), response);
      }
    }
    Path file = directory.resolve("recorded.txt");

    new Recording(responses).write(file, "A head.");

    assertThat(Files.readAllLines(file))
        .containsExactly(
            "# A head.",
            "",
            "HEARTBEAT a group",
            "  v0-2 as ann, bob: {a: 1}",
            "  v0-1 as cid: {a: 1}",
            "  v2 as cid: {a: 2}");
    assertThat(Recording.read(file).responses()).isEqualTo(responses);
  }

  @Test
  void everySupportedApiIsRecordedForUnauthorizedUser() throws Exception {
    var asked = EnumSet.noneOf(ApiKeys.class);
    for (FileFamily family : FileFamily.authorization()) {
      family.recorded().responses().keySet().stream()
          .filter(request -> request.user().equals("nobody"))
          .forEach(request -> asked.add(request.api()));
    }

    assertThat(asked).containsAll(Apis.table().keySet());
  }

  @Test
  void everySupportedVersionHasRecordedKafkaResponse() throws Exception {
    var recordings = new ArrayList<>(List.of(FileFamily.EVERY_VERSION.recorded()));
    for (Family family : Family.values()) {
      recordings.add(family.recorded());
    }
    var missing = new TreeSet<String>();
    Apis.table()
        .forEach((api, range) ->
            IntStream.rangeClosed(range.min(), range.max())
                .forEach(version -> missing.add(api + " v" + version)));

    for (Recording recording : recordings) {
      recording
          .responses()
          .forEach((request, response) -> {
            // Other entries state that the request was not sent or received no response.
            if (response.startsWith("{")) {
              missing.remove(request.api() + " v" + request.version());
            }
          });
    }

    assertThat(missing)
        .as("versions without a recorded response; add requests to every-version.txt")
        .isEmpty();
  }
}
