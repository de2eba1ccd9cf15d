package io.dure.search;

import io.dure.search.Verdict.Reason;
import io.dure.search.Verdict.Unexamined;

/** Ends the test of one condition. It may occur for every record, so it has no stack trace. */
final class UnexaminedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  final transient Unexamined verdict;

  UnexaminedException(Reason reason, String detail) {
    super(detail, null, false, false);
    verdict = new Unexamined(reason, detail);
  }
}
