package io.dure.wire;

import io.dure.base.TopicId;
import java.util.Optional;

/**
 * Counts what a connection does, in its client's row of the broker's table of clients. The methods
 * take no lock and allocate nothing, except for a row's first use of a topic, a group or an error.
 * Thread-safe.
 */
public interface ClientActivity {
  ClientActivity NONE = new ClientActivity() {};

  /** The length to which the names that a client chooses are shortened. */
  int MAX_NAME_LENGTH = 128;

  /**
   * The origin of a connection.
   *
   * @param principal the user in Kafka's notation; empty for the failed login of an unknown user
   * @param host the IP address; empty for a console without login
   */
  record Source(String principal, String clientId, ClientSoftware software, String host, int port) {
    public Source {
      clientId = shorten(clientId);
    }
  }

  static String shorten(String name) {
    return name.length() <= MAX_NAME_LENGTH ? name : name.substring(0, MAX_NAME_LENGTH);
  }

  /**
   * @param passwordId the ID of the stored password that the client has proved, or 0
   */
  default void onLogin(int passwordId) {}

  default void onRequest(RequestKind kind, int bytes) {}

  default void onResponse(long bytes) {}

  default void onThrottled(long ms) {}

  /**
   * Counts the error of a request, or of one of its partitions or other entries.
   *
   * @param topic empty if it is unknown or does not apply
   */
  default void onError(WireError error, String api, String topic) {}

  default void onProducerId() {}

  default void onBatchCommitted(TopicId topic, int records, int bytes) {}

  /**
   * Also counts the error.
   *
   * @param topic empty if the topic does not exist
   */
  default void onBatchRejected(Optional<TopicId> topic, String name, WireError error) {}

  /** Counts the records of a batch that do not meet the topic's policy, stored or not. */
  default void onInvalidRecords(TopicId topic, int records, String reason) {}

  /** Counts a successful fetch, which may have found no records. */
  default void onRead(TopicId topic, long bytes) {}

  /** Counts a successful heartbeat or offset commit. */
  default void onGroupUsed(String groupId) {}

  /** Ends the connection. Responses that are still pending may be counted afterwards. */
  default void close() {}
}
