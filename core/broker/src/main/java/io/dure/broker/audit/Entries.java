package io.dure.broker.audit;

import io.dure.broker.request.Denial;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Collects the audit entries of one request. They are formatted when they are written, because a
 * large request would otherwise delay an event loop.
 */
public final class Entries {
  private final List<Supplier<String>> entries = new ArrayList<>();

  /** Returns false if the change was rejected. A change that timed out may have taken effect. */
  static boolean mayHaveChanged(short errorCode) {
    return errorCode == WireError.NONE.code() || errorCode == WireError.REQUEST_TIMED_OUT.code();
  }

  /** Adds a change unless it was rejected. */
  public void add(short errorCode, String format, Object... arguments) {
    if (mayHaveChanged(errorCode)) {
      String suffix = errorCode == 0 ? "" : " (timed out; the outcome is unknown)";
      entries.add(() -> format.formatted(arguments) + suffix);
    }
  }

  /** Adds a change that was made. */
  public void add(String change) {
    entries.add(() -> change);
  }

  /** Adds the change of a failed admin request, unless the request has changed nothing. */
  public void add(Denial failure, String change) {
    if (failure.isPartial()) {
      add(change + " (incomplete: " + failure.text() + ")");
    } else {
      add(failure.error().code(), "%s", change);
    }
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns each entry once, even if the request repeats a resource. */
  List<String> list() {
    return entries.stream().map(Supplier::get).distinct().toList();
  }
}
