package io.dure.runtime.clients;

import io.dure.rpc.ClientStatus;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.stream.Stream;

/** The rows of one user, which share its part of the table. Guarded by the table's lock. */
final class UserRows {
  /**
   * Failed logins have a part of their own, because they need only the user's name, and must not
   * displace that user's rows.
   */
  record Id(String principal, boolean isAuthenticated) {}

  final Id id;
  final long sequence;

  /** The sum of the evicted rows. */
  final ClientRow other;

  /** The rows with connections, in the order in which they got their first. */
  final SequencedMap<ClientStatus.Key, ClientRow> connected = new LinkedHashMap<>();

  /** The remaining rows, least recently used first. */
  final SequencedMap<ClientStatus.Key, ClientRow> idle = new LinkedHashMap<>();

  long sizeBytes;

  /** The monotonic time up to which uses of topics and groups may be missing. */
  volatile long forgottenMs;

  UserRows(Id id, long sequence, long forgottenMs, long nowMs) {
    this.id = id;
    this.sequence = sequence;
    this.forgottenMs = forgottenMs;
    this.other = new ClientRow(ClientStatus.Key.other(id.principal()), this, nowMs);
  }

  Stream<ClientRow> rows() {
    return Stream.concat(
        Stream.concat(connected.values().stream(), idle.values().stream()), Stream.of(other));
  }

  void forget(long untilMs) {
    if (untilMs > forgottenMs) {
      forgottenMs = untilMs;
    }
  }
}
