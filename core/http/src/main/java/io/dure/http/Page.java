package io.dure.http;

import java.io.IOException;

/**
 * Handles the requests under one path. Each request runs on its own virtual thread and may block.
 */
public interface Page {
  Response handle(Query query) throws IOException;
}
