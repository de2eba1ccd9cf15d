package io.dure.exchanges;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Identifies a recorded request.
 *
 * @param what a description, unique in its recording for each API, version and user
 * @param user who sends the request; empty where nobody else does
 */
record Question(ApiKeys api, int version, String what, String user) {
  Question(ApiKeys api, int version, String what) {
    this(api, version, what, "");
  }

  /** The text without version and user. Recordings group requests by it. */
  String title() {
    return what.isEmpty() ? api.toString() : api + " " + what;
  }

  @Override
  public String toString() {
    return api + " v" + version + " " + what + (user.isEmpty() ? "" : " as " + user);
  }
}
