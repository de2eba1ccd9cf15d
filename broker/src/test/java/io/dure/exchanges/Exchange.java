package io.dure.exchanges;

import io.dure.it.RawConnection;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;

/**
 * Sends requests to one broker and keeps the responses, as text made by {@link Plain}. Used by one
 * thread.
 */
final class Exchange implements AutoCloseable {
  private static final String CLOSED = "closed the connection";
  private static final String SILENT = "did not answer";

  /**
   * The broker does not support the version, so the request is not sent: one broker may be newer
   * than the other.
   */
  static final String NOT_SERVED = "not served";

  private final int port;
  private final Users users;
  private final Map<String, RawConnection> connections = new HashMap<>();
  private String user = "";
  private final List<RawConnection> asides = new ArrayList<>();
  private final Plain plain = new Plain();
  private final Map<Question, String> answers = new LinkedHashMap<>();
  private final Map<ApiKeys, Short> announced = new EnumMap<>(ApiKeys.class);

  Exchange(int port) {
    this(port, Users.NONE);
  }

  /**
   * @param users of the broker
   */
  Exchange(int port, Users users) {
    this.port = port;
    this.users = users;
    ApiVersionsResponseData versions = ask(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
    for (ApiVersionsResponseData.ApiVersion each : versions.apiKeys()) {
      if (ApiKeys.hasId(each.apiKey())) {
        announced.put(ApiKeys.forId(each.apiKey()), each.maxVersion());
      }
    }
  }

  /** The responses by request, in the order of sending. */
  Map<Question, String> answers() {
    return answers;
  }

  /**
   * Restarts the names of ids at #1, so that earlier requests do not influence the text of later
   * responses.
   */
  void scene() {
    plain.forget();
  }

  /**
   * Says who sends what is told from now on. The requests of {@link #ask} are always sent by the
   * super user.
   *
   * @param name empty for the super user, or where nobody logs in
   */
  void as(String name) {
    user = name;
  }

  /**
   * Sends a request and keeps the response under {@code what}. A closed connection counts as a
   * response, but only messages are returned.
   */
  Optional<ApiMessage> tell(String what, ApiKeys api, int version, ApiMessage request) {
    var question = new Question(api, version, what, user);
    if (!serves(api, version)) {
      keep(question, NOT_SERVED);
      return Optional.empty();
    }
    try {
      ApiMessage answer = connection(user).ask(api, version, request);
      if (answer instanceof CreateTopicsResponseData made) {
        made.topics().forEach(Topics::leaveOutDefaults);
      } else if (answer instanceof GetTelemetrySubscriptionsResponseData told) {
        told.setSubscriptionId(Integer.signum(Math.abs(told.subscriptionId()))); // a hash
      }
      note(what, api, version, answer);
      return Optional.of(answer);
    } catch (SocketTimeoutException e) {
      keep(question, SILENT);
      disconnect();
    } catch (IOException e) {
      keep(question, CLOSED);
      disconnect();
    } catch (RuntimeException e) {
      cannotAsk(question, e);
    }
    return Optional.empty();
  }

  /** Keeps, in place of a response, why the request could not be built. */
  void cannotAsk(String what, ApiKeys api, int version, RuntimeException reason) {
    cannotAsk(new Question(api, version, what, user), reason);
  }

  private void cannotAsk(Question question, RuntimeException reason) {
    keep(question, "cannot be asked: " + reason.getMessage());
  }

  /** Keeps a response of {@link #ask} after the caller has removed what differs between brokers. */
  void note(String what, ApiKeys api, int version, ApiMessage answer) {
    keep(new Question(api, version, what, user), plain.of(api, version, answer));
  }

  private void keep(Question question, String answer) {
    if (answers.put(question, answer) != null) {
      throw new AssertionError("asked twice: " + question);
    }
  }

  /** Returns the newest version that the broker supports; -1 for an API that it does not have. */
  int newest(ApiKeys api) {
    return announced.getOrDefault(api, (short) -1);
  }

  boolean serves(ApiKeys api, int version) {
    return version <= announced.getOrDefault(api, Short.MAX_VALUE);
  }

  /** Sends a request without keeping the response. */
  <R extends ApiMessage> R ask(ApiKeys api, int version, ApiMessage request) {
    try {
      return connection("").ask(api, version, request);
    } catch (IOException e) {
      throw new AssertionError("no answer to " + api + " v" + version + " " + request, e);
    }
  }

  /**
   * Opens another connection, for a request whose response comes later. Closed with this exchange.
   */
  RawConnection aside() throws IOException {
    asides.add(users.connect(port, ""));
    return asides.getLast();
  }

  private RawConnection connection(String name) {
    return connections.computeIfAbsent(
        name,
        _ -> {
          try {
            return users.connect(port, name);
          } catch (IOException e) {
            throw new AssertionError("no connection to the broker", e);
          }
        });
  }

  private void disconnect() {
    try {
      connection(user).close();
      connections.remove(user);
    } catch (IOException e) {
      throw new AssertionError("the broker is gone", e);
    }
  }

  /** Creates a topic and waits until its partitions have leaders. */
  void topic(String name, int partitions, String... settings) {
    var topic =
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) 1);
    for (String setting : settings) {
      topic
          .configs()
          .add(
              new CreateTopicsRequestData.CreatableTopicConfig()
                  .setName(setting.substring(0, setting.indexOf('=')))
                  .setValue(setting.substring(setting.indexOf('=') + 1)));
    }
    var create = new CreateTopicsRequestData().setTimeoutMs(10_000);
    create.topics().add(topic);
    CreateTopicsResponseData made = ask(ApiKeys.CREATE_TOPICS, 7, create);
    short error = made.topics().find(name).errorCode();
    if (error != Errors.NONE.code()) {
      throw new AssertionError(name + " is not made: " + Errors.forCode(error));
    }
    until(name + " to have leaders", () -> Topics.ready(this, name, partitions));
  }

  /** Repeats {@code holds} until it is true, for at most a minute. */
  static void until(String what, Callable<Boolean> holds) {
    Awaitility.await(what)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .until(holds);
  }

  @Override
  public void close() throws IOException {
    for (RawConnection each : connections.values()) {
      each.close();
    }
    for (RawConnection aside : asides) {
      aside.close();
    }
  }
}
