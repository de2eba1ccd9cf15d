package io.dure.exchanges;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Shortens recordings with many users. If most users with the same name prefix received the same
 * response, it is recorded once. For example, the response for "only-*" applies to every user with
 * the prefix "only-" that is not listed separately. Stateless.
 */
final class SharedResponses {
  /** The minimum number of users for a shared response. Fewer users are listed individually. */
  private static final int MIN_USERS = 4;

  private SharedResponses() {}

  static Map<RequestKey, String> fold(Map<RequestKey, String> responses) {
    var counts = new HashMap<RequestKey, Map<String, Integer>>();
    responses.forEach((request, response) ->
        counts
            .computeIfAbsent(sharedKey(request), _ -> new LinkedHashMap<>())
            .merge(response, 1, Integer::sum));
    var folded = new LinkedHashMap<RequestKey, String>();
    responses.forEach((request, response) -> {
      RequestKey sharedKey = sharedKey(request);
      Map<String, Integer> given = counts.get(sharedKey);
      boolean isShared =
          given.values().stream().mapToInt(Integer::intValue).sum() >= MIN_USERS
              && response.equals(mostFrequent(given));
      folded.put(isShared ? sharedKey : request, response);
    });
    return folded;
  }

  /** Expands the shared responses into one response for each user that sent the request. */
  static Map<RequestKey, String> unfold(Map<RequestKey, String> recorded, Set<RequestKey> sent) {
    var responses = new LinkedHashMap<>(recorded);
    for (RequestKey request : sent) {
      RequestKey sharedKey = sharedKey(request);
      if (recorded.containsKey(sharedKey)) {
        responses.remove(sharedKey);
        responses.putIfAbsent(request, recorded.get(sharedKey));
      }
    }
    return responses;
  }

  /** Returns the request key that is shared by all users with the same name prefix. */
  private static RequestKey sharedKey(RequestKey request) {
    int end = request.user().indexOf('-');
    return end < 0
        ? request
        : new RequestKey(
            request.api(),
            request.version(),
            request.what(),
            request.user().substring(0, end) + "-*");
  }

  /** Returns the most frequent response, or the first of them if there is a tie. */
  private static String mostFrequent(Map<String, Integer> given) {
    int most = Collections.max(given.values());
    return given.entrySet().stream()
        .filter(each -> each.getValue() == most)
        .findFirst()
        .orElseThrow()
        .getKey();
  }
}
