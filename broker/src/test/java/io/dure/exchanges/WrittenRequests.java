package io.dure.exchanges;

import io.dure.exchanges.RequestFile.Step;
import io.dure.exchanges.RequestFile.Written;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Sends the requests of a {@link RequestFile} to one broker, in order. Used by one thread. */
final class WrittenRequests {
  private static final Path FOLDER = Family.FOLDER.resolve("requests");

  private final Exchange exchange;
  private final ToIntFunction<ApiKeys> newest;
  private final Settling settling;
  private final EarlierAnswers earlier = EarlierAnswers.none();
  private final Map<ApiKeys, Map<String, Integer>> asked = new EnumMap<>(ApiKeys.class);

  /**
   * @param newest returns the version for requests without one
   */
  WrittenRequests(Exchange exchange, ToIntFunction<ApiKeys> newest) {
    this.exchange = exchange;
    this.newest = newest;
    this.settling = new Settling(exchange);
  }

  /** Sends the requests of all files in the folder. */
  static void askAll(Exchange exchange) throws IOException {
    WrittenRequests asking = recorded(exchange);
    try (Stream<Path> files = Files.list(FOLDER)) {
      for (Path file : files.sorted().toList()) {
        exchange.scene();
        asking.ask(RequestFile.read(file));
      }
    }
  }

  /** For requests whose responses are recorded. */
  static WrittenRequests recorded(Exchange exchange) {
    return new WrittenRequests(exchange, WrittenRequests::unnamed);
  }

  /** Recorded requests need a version: the newest one changes with the brokers. */
  private static int unnamed(ApiKeys api) {
    throw new IllegalArgumentException("recorded requests need a version, such as those to " + api);
  }

  void ask(RequestFile file) {
    for (Step step : file.steps()) {
      switch (step) {
        case AccessRules rules -> set(rules);
        case Written request -> ask(request, titled(request));
      }
    }
  }

  private void set(AccessRules rules) {
    CreateAclsResponseData answer = exchange.ask(ApiKeys.CREATE_ACLS, 3, rules.request());
    if (answer.results().stream().anyMatch(each -> each.errorCode() != Errors.NONE.code())) {
      throw new AssertionError("the rules are refused: " + answer);
    }
    settling.after(ApiKeys.CREATE_ACLS);
  }

  private void ask(Written request, String what) {
    List<Integer> versions =
        request.versions().isEmpty()
            ? List.of(newest.applyAsInt(request.api()))
            : request.versions();
    if (request.users().isEmpty()) {
      for (int version : versions) {
        ask(request, what, version);
        settling.after(request.api());
      }
      return;
    }
    for (String user : request.users()) {
      exchange.scene(); // users with the same rights get the same text
      exchange.as(user);
      for (int version : versions) {
        ask(request, what, version);
      }
    }
    exchange.as("");
    settling.after(request.api());
  }

  private void ask(Written request, String what, int version) {
    settling.before(request.api());
    try {
      ApiMessage body = RequestBody.of(request, version, earlier);
      Optional<ApiMessage> answer = exchange.tell(what, request.api(), version, body);
      answer.ifPresent(it -> earlier.add(it, version));
    } catch (IllegalArgumentException e) {
      exchange.cannotAsk(what, request.api(), version, e);
    }
  }

  /** Returns a unique description: the same request may be sent more than once. */
  private String titled(Written request) {
    int times =
        asked
            .computeIfAbsent(request.api(), _ -> new HashMap<>())
            .merge(request.what(), 1, Integer::sum);
    return times == 1 ? request.what() : request.what() + " (" + times + ")";
  }
}
