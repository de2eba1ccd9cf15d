package io.dure.console.http;

import java.io.IOException;

/** Answers the requests under one path. Runs on a virtual thread of its own and may block. */
public interface Page {
  Answer answer(Query query) throws IOException;
}
