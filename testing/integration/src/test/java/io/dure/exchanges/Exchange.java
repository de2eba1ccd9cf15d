package io.dure.exchanges;

import io.dure.it.fixture.RawConnection;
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
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;

/**
 * Sends requests to one broker and stores the responses as text formatted by {@link
 * ResponseFormatter}. Not thread-safe.
 */
final class Exchange implements AutoCloseable {
  private static final String CLOSED = "closed the connection";
  private static final String NO_RESPONSE = "did not answer";

  /**
   * Marks a request that was not sent because the broker does not support its version. One broker
   * may be newer than the other.
   */
  static final String UNSUPPORTED = "not served";

  private final int port;
  private final Users users;
  private final Map<String, RawConnection> connections = new HashMap<>();
  private String user = "";
  private final List<RawConnection> extraConnections = new ArrayList<>();
  private final ResponseFormatter plain = new ResponseFormatter();
  private final Map<RequestKey, String> responses = new LinkedHashMap<>();
  private final Map<ApiKeys, Short> announced = new EnumMap<>(ApiKeys.class);

  Exchange(int port) {
    this(port, Users.NONE);
  }

  /**
   * @param users the users configured on the broker
   */
  Exchange(int port, Users users) {
    this.port = port;
    this.users = users;
    ApiVersionsResponseData versions = send(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
    for (ApiVersionsResponseData.ApiVersion each : versions.apiKeys()) {
      if (ApiKeys.hasId(each.apiKey())) {
        announced.put(ApiKeys.forId(each.apiKey()), each.maxVersion());
      }
    }
  }

  /** Returns the responses by request, in the order in which the requests were sent. */
  Map<RequestKey, String> answers() {
    return responses;
  }

  /**
   * Restarts ID numbering at #1 so that earlier requests do not affect the text of later responses.
   */
  void resetIds() {
    plain.resetIds();
  }

  /**
   * Sets the user for subsequent recorded requests. {@link #send} always sends as the super user.
   *
   * @param name the user name; empty for the super user or if authentication is disabled
   */
  void as(String name) {
    user = name;
  }

  /**
   * Sends a request and stores the response under {@code what}. A closed connection is stored as a
   * response, but only an actual response message is returned.
   */
  Optional<ApiMessage> sendAndRecord(String what, ApiKeys api, int version, ApiMessage request) {
    var question = new RequestKey(api, version, what, user);
    if (!supports(api, version)) {
      store(question, UNSUPPORTED);
      return Optional.empty();
    }
    try {
      ApiMessage response = connection(user).sendAndReceive(api, version, request);
      recordResponse(what, api, version, BrokerSpecificValues.remove(request, response));
      return Optional.of(response);
    } catch (SocketTimeoutException e) {
      store(question, NO_RESPONSE);
      disconnect();
    } catch (IOException e) {
      store(question, CLOSED);
      disconnect();
    } catch (RuntimeException e) {
      recordBuildFailure(question, e);
    }
    return Optional.empty();
  }

  /** Stores the reason why the request could not be built in place of a response. */
  void recordBuildFailure(String what, ApiKeys api, int version, RuntimeException reason) {
    recordBuildFailure(new RequestKey(api, version, what, user), reason);
  }

  private void recordBuildFailure(RequestKey request, RuntimeException reason) {
    store(request, "cannot build the request: " + reason.getMessage());
  }

  /**
   * Stores a response from {@link #send} after the caller has removed the broker-specific values.
   */
  void recordResponse(String what, ApiKeys api, int version, ApiMessage response) {
    store(new RequestKey(api, version, what, user), plain.of(api, version, response));
  }

  private void store(RequestKey request, String response) {
    if (responses.put(request, response) != null) {
      throw new AssertionError("duplicate request: " + request);
    }
  }

  /** Returns the latest version that the broker supports, or -1 if it does not support the API. */
  int newest(ApiKeys api) {
    return announced.getOrDefault(api, (short) -1);
  }

  boolean supports(ApiKeys api, int version) {
    return version <= announced.getOrDefault(api, Short.MAX_VALUE);
  }

  /** Sends a request without storing the response. */
  <R extends ApiMessage> R send(ApiKeys api, int version, ApiMessage request) {
    try {
      return connection("").sendAndReceive(api, version, request);
    } catch (IOException e) {
      throw new AssertionError("no response to " + api + " v" + version + " " + request, e);
    }
  }

  /**
   * Opens an additional connection for a request with a delayed response. The connection is closed
   * with this exchange.
   */
  RawConnection openConnection() throws IOException {
    extraConnections.add(users.connect(port, ""));
    return extraConnections.getLast();
  }

  private RawConnection connection(String name) {
    return connections.computeIfAbsent(
        name,
        _ -> {
          try {
            return users.connect(port, name);
          } catch (IOException e) {
            throw new AssertionError("cannot connect to the broker", e);
          }
        });
  }

  private void disconnect() {
    try {
      connection(user).close();
      connections.remove(user);
    } catch (IOException e) {
      throw new AssertionError("failed to close the broker connection", e);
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
    CreateTopicsResponseData made = send(ApiKeys.CREATE_TOPICS, 7, create);
    short error = made.topics().find(name).errorCode();
    if (error != Errors.NONE.code()) {
      throw new AssertionError(name + " could not be created: " + Errors.forCode(error));
    }
    until(name + " to have leaders", () -> Topics.ready(this, name, partitions));
  }

  /** Polls {@code condition} until it returns true, for at most one minute. */
  static void until(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .until(condition);
  }

  @Override
  public void close() throws IOException {
    for (RawConnection each : connections.values()) {
      each.close();
    }
    for (RawConnection openConnection : extraConnections) {
      openConnection.close();
    }
  }
}
