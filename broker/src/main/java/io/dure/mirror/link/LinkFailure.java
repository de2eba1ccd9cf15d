package io.dure.mirror.link;

import java.io.IOException;

/** A failure of a connection, with a message for operators that contains no secret. */
final class LinkFailure extends IOException {
  private static final long serialVersionUID = 1L;

  LinkFailure(String reason) {
    super(reason);
  }
}
