package io.dure.broker.audit;

import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;

/** Collects the audit entries of one request. */
final class Entries {
  private final List<String> entries = new ArrayList<>();

  /** Adds a change unless it was rejected. A change that timed out may have taken effect. */
  void add(short errorCode, String change) {
    if (errorCode == WireError.NONE.code()) {
      entries.add(change);
    } else if (errorCode == WireError.REQUEST_TIMED_OUT.code()) {
      entries.add(change + " (timed out; the outcome is unknown)");
    }
  }

  List<String> list() {
    return entries;
  }
}
