package io.dure.compat;

import io.dure.compat.Protocol10Requests.Translation;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * The response translations for in-flight requests, which are needed because a {@link Protocol10}
 * response does not identify its type. Request IDs start at a random 63-bit number in each process,
 * so one table serves all peers. Thread-safe.
 */
final class OpenRequests {
  /**
   * The table size limit, far above the number of requests that a node has in flight. The oldest
   * entries belong to lost requests.
   */
  private static final int MAX_ENTRIES = 20_000;

  private final SequencedMap<Long, Function<ByteBuffer, Optional<ByteBuffer>>> responses =
      new LinkedHashMap<>();

  /** Returns the translated request. */
  synchronized ByteBuffer open(long id, Translation translation) {
    responses.putLast(id, translation.response());
    if (responses.size() > MAX_ENTRIES) {
      responses.pollFirstEntry();
    }
    return translation.request();
  }

  /**
   * Returns the translated response, or empty if the response is empty or its request is unknown.
   * The entry is retained, because a controller request may be retried and a frame may be encoded
   * twice.
   */
  Optional<ByteBuffer> translate(long id, Optional<ByteBuffer> response) {
    return response.flatMap(bytes -> find(id).flatMap(translation -> translation.apply(bytes)));
  }

  private synchronized Optional<Function<ByteBuffer, Optional<ByteBuffer>>> find(long id) {
    return Optional.ofNullable(responses.get(id));
  }
}
