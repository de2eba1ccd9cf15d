package io.dure.exchanges;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Identifies a recorded request.
 *
 * @param what a description that is unique within its recording for each API, version, and user
 * @param user the user that sends the request; empty for the default user
 */
record RequestKey(ApiKeys api, int version, String what, String user) {
  RequestKey(ApiKeys api, int version, String what) {
    this(api, version, what, "");
  }

  /** Returns the description without version and user. Recordings group requests by this title. */
  String title() {
    return what.isEmpty() ? api.toString() : api + " " + what;
  }

  @Override
  public String toString() {
    return api + " v" + version + " " + what + (user.isEmpty() ? "" : " as " + user);
  }
}
